level: 2
script:
  nodes: 1
  changed: object
  requires: |
    [ -z "$(kubectl get validatingwebhookconfiguration policy-agent --ignore-not-found)" ] || { echo 'policy-agent exists already' >&2; exit 1; }
  inject: |
    kubectl create -f - <<'end'
    apiVersion: admissionregistration.k8s.io/v1
    kind: ValidatingWebhookConfiguration
    metadata: {name: policy-agent}
    webhooks:
    - name: validate.policy.example.com
      admissionReviewVersions: [v1]
      sideEffects: None
      clientConfig: {service: {namespace: default, name: policy-agent}}
      rules: [{operations: [CREATE], apiGroups: ["", apps], apiVersions: [v1], resources: [configmaps, pods, deployments]}]
    end
  undo: |
    kubectl --kubeconfig "$1/etc/kubernetes/admin.conf" --request-timeout=10s delete validatingwebhookconfiguration policy-agent --ignore-not-found
causes: [write-refused]
repairs: [fix-cause]
text:
  en:
    title: "Everything is green, and every deploy fails"
    goal: "Get deploys working again."
    story: |
      18:02  infra   Last month's trial of a vendor's product is over. I have deleted its pods.
      18:20  dev     The pipeline fails with "Internal error occurred". kubectl get works.
      18:26  oncall  No alert fires. etcd is healthy, and has plenty of space. Should I restart the API server?
    debrief: >-
      An admission webhook has outlived the service behind it, and by default a webhook that cannot be called
      refuses the request. It is an object in etcd, so no restart helps, and reads keep working. If it covers pods,
      not even its own service can come back. novatui saves the configuration before it deletes it, and asks first,
      because that switches a check off.
  ru:
    title: "Всё зелёное, а задеплоить никто не может"
    goal: "Добейтесь, чтобы деплои снова проходили."
    story: |
      18:02  infra   Пробный период у продукта вендора закончился. Я удалил его поды.
      18:20  dev     Пайплайн падает с "Internal error occurred". kubectl get работает.
      18:26  oncall  Алертов нет. etcd исправен, места полно. Перезапустить API-сервер?
    debrief: >-
      Admission webhook пережил сервис, который на него отвечал, а недоступный webhook по умолчанию отклоняет
      запрос. Это объект в etcd, поэтому перезапуски не помогают, а чтение работает. Если он проверяет поды, не
      поднимется даже его собственный сервис. novatui сохраняет конфигурацию перед удалением и сначала спрашивает,
      потому что это отключает проверку.
