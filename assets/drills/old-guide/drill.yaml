level: 1
script:
  nodes: 1
  changed: apiserver-manifest
  everywhere: true
  inject: |
    add_flag kube-apiserver --feature-gates=RemoveSelfLink=false
    restart_containers kube-apiserver
causes: [apiserver-down, unknown-flag]
repairs: [fix-cause]
text:
  en:
    title: "The control plane stops responding in the afternoon"
    goal: "Get kubectl working again."
    story: |
      15:12  dev     My volume claim has been Pending all day. I am trying a few things from a blog post.
      15:20  pager   KubeAPIDown
      15:24  oncall  kubectl gets "connection refused". SSH works, and so do the applications.
      15:26  dev     It can't be me. I only touched the storage.
    debrief: >-
      An old guide for an NFS provisioner says to add the feature gate RemoveSelfLink, which Kubernetes has removed.
      The kubelet applies an edited manifest at once, and the API server exits on a gate that it does not know. Its
      container log says so. A single node has no peer to compare with, but novatui changes shows what differs from
      the state that last worked.
  ru:
    title: "Control plane перестал отвечать днём"
    goal: "Добейтесь, чтобы kubectl снова работал."
    story: |
      15:12  dev     Мой PVC весь день в Pending. Пробую кое-что из статьи в блоге.
      15:20  pager   KubeAPIDown
      15:24  oncall  kubectl получает "connection refused". SSH работает, приложения тоже.
      15:26  dev     Это не я. Я трогал только хранилище.
    debrief: >-
      Старая инструкция для NFS-провижинера велит добавить feature gate RemoveSelfLink, которого в Kubernetes больше
      нет. kubelet сразу применяет изменённый манифест, а API-сервер с незнакомым gate завершается и пишет об этом в
      лог контейнера. Единственный узел сравнить не с чем, но novatui changes покажет отличия от последнего рабочего
      состояния.
