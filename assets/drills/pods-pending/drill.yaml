level: 2
script:
  nodes: 1
  changed: scheduler-manifest
  everywhere: true
  inject: |
    printf '%s\n' 'apiVersion: kubescheduler.config.k8s.io/v1' 'kind: KubeSchedulerConfiguration' >"$kube/tuning.yaml"
    edit "$manifests/kube-scheduler.yaml" "s#^\\( *\\)- --leader-elect=true\$#\\1- --config=$kube/tuning.yaml\\n&#
      s#\\([pP]ath: /etc/kubernetes\\)/scheduler.conf\$#\\1#; s#type: FileOrCreate#type: Directory#"
    restart_containers kube-scheduler
causes: [scheduler-down]
repairs: [fix-cause]
text:
  en:
    title: "Deploys are accepted, but nothing new starts"
    goal: "Get new pods running again."
    story: |
      11:40  infra   We are trying to pack the pods more tightly, to save two nodes.
      12:15  dev     My rollout has hung for half an hour. kubectl apply said "configured".
      12:18  oncall  kubectl works, and every node is Ready. The new pods have no events at all.
    debrief: >-
      A pod that is Pending without any event has not been seen by a scheduler. With --config, the scheduler ignores
      its --kubeconfig flag, and this config file names no kubeconfig. So it exits at each start, while kubectl and
      the running pods are fine. Add clientConnection.kubeconfig to the file before you try again.
  ru:
    title: "Деплои принимаются, но ничего нового не запускается"
    goal: "Добейтесь, чтобы новые поды снова запускались."
    story: |
      11:40  infra   Пробуем упаковать поды плотнее, чтобы сэкономить две машины.
      12:15  dev     Моя выкатка висит полчаса. kubectl apply ответил "configured".
      12:18  oncall  kubectl работает, все узлы Ready. У новых подов нет ни одного события.
    debrief: >-
      Если под в Pending и событий у него нет, его не видел планировщик. С флагом --config планировщик игнорирует
      --kubeconfig, а в этом файле kubeconfig не указан. Он завершается при каждом запуске, хотя kubectl и
      запущенные поды в порядке. Перед новой попыткой добавьте в файл clientConnection.kubeconfig.
