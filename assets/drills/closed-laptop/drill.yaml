level: 3
script:
  nodes: 1
  changed: images
  inject: |
    # What kubeadm leaves when it is killed at the API server. The new release is the same image, under a tag that none will have.
    old=$(sed -n 's/^ *image: //p' "$manifests/kube-apiserver.yaml")
    new=${old%.*}.$((${old##*.} + 100))
    backup=$kube/tmp/kubeadm-backup-manifests-$(date +%F-%H-%M-%S)
    if [ -z "$root" ]; then
      ctr -n k8s.io images tag "$old" "$new" >/dev/null
      echo "$new" >/var/lib/novatui/drill-image
    fi
    mkdir -p "$backup"
    cp -p "$manifests/kube-apiserver.yaml" "$backup/"
    mkdir "$kube/tmp/kubeadm-upgraded-manifests$$"
    edit "$manifests/kube-apiserver.yaml" "s#image: .*#image: $new#
      s#^\\( *\\)- kube-apiserver\$#&\\n\\1- --feature-gates=TTLAfterFinished=true#"
    restart_containers kube-apiserver
  repaired: |
    [ "$(grep image: "$manifests/kube-apiserver.yaml")" != "$(grep -h image: "$kube"/tmp/kubeadm-backup-manifests-*/kube-apiserver.yaml | tail -n 1)" ]
  undo: |
    if [ -s /var/lib/novatui/drill-image ]; then
      ctr -n k8s.io images rm "$(cat /var/lib/novatui/drill-image)" && rm /var/lib/novatui/drill-image
    fi
causes: [apiserver-down, unknown-flag]
repairs: [fix-cause]
text:
  en:
    title: "A maintenance window ends, and the cluster is not back"
    goal: "Get kubectl working again, without going back on the maintenance."
    story: |
      22:00  infra   Starting tonight's maintenance. It should take ten minutes.
      22:04  pager   KubeAPIDown
      22:30  oncall  The window is over, and kubectl is still refused. Is anybody working on it?
      22:41  infra   Sorry, my laptop went to sleep on the train. The terminal is gone.
    debrief: >-
      kubeadm upgrade had replaced the manifest of the API server when its terminal closed. It writes manifests from
      kubeadm-config, which still had a feature gate that Kubernetes removed long ago. kubeadm would have rolled
      back after five minutes, but only while it runs. novatui repairs such an upgrade forward, and prints the
      command that finishes it. Run upgrades in tmux, and fix kubeadm-config first.
  ru:
    title: "Окно работ закончилось, а кластер не вернулся"
    goal: "Добейтесь, чтобы kubectl снова работал, не отменяя проведённых работ."
    story: |
      22:00  infra   Начинаю вечерние работы. Это минут на десять.
      22:04  pager   KubeAPIDown
      22:30  oncall  Окно закончилось, а kubectl всё ещё получает отказ. Кто-нибудь этим занят?
      22:41  infra   Простите, ноутбук уснул в поезде. Терминал пропал.
    debrief: >-
      kubeadm upgrade успел заменить манифест API-сервера, и тут терминал закрылся. Манифесты он пишет по
      kubeadm-config, а там остался feature gate, давно удалённый из Kubernetes. Через пять минут kubeadm откатился
      бы сам, но только пока он запущен. novatui не откатывает такое обновление, а исправляет ошибку и выводит
      команду, которая его завершит. Обновляйтесь в tmux и сначала исправьте kubeadm-config.
