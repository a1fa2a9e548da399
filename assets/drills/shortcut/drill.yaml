level: 2
script:
  nodes: 1
  changed: images
  everywhere: true
  needs_machines: true
  inject: |
    for name in kube-apiserver kube-controller-manager kube-scheduler; do
      edit "$manifests/$name.yaml" 's/^ *image: .*/&-1.1/'
    done
causes: [image-missing]
repairs: [fix-cause]
text:
  en:
    title: "An urgent security fix takes the cluster down"
    goal: "Get kubectl working again."
    story: |
      17:30  infra   There is a CVE, and no time for the usual procedure. Doing it the quick way.
      17:33  pager   KubeAPIDown
      17:38  oncall  etcd is healthy. The API server has no new log at all.
    debrief: >-
      The version of a Debian package ends in a revision such as -1.1, and the tag of an image does not. The kubelet
      stopped the old pods, and cannot pull the new images. A container that never starts has no log, so the error
      is in the journal of the kubelet. Upgrade with kubeadm, which pulls the images before it changes anything.
  ru:
    title: "Срочное исправление безопасности уронило кластер"
    goal: "Добейтесь, чтобы kubectl снова работал."
    story: |
      17:30  infra   Вышла CVE, на обычную процедуру нет времени. Делаю по-быстрому.
      17:33  pager   KubeAPIDown
      17:38  oncall  etcd исправен. У API-сервера вообще нет нового лога.
    debrief: >-
      Версия пакета Debian кончается ревизией вроде -1.1, а тег образа — нет. kubelet остановил старые поды и не
      может скачать новые образы. У контейнера, который не стартовал, нет лога, поэтому ошибка в журнале kubelet.
      Обновляйтесь через kubeadm: он скачивает образы до любых изменений.
