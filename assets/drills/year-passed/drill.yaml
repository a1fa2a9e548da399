level: 2
platform: kubeadm
faults:
  - { name: year-passed }
causes: [kube-cert-expired, kubelet-cert-expired, cert-expired]
repairs: [renew]
text:
  en:
    title: "kubectl fails on a cluster with no recent changes"
    goal: "Get kubectl working again on every control-plane node."
    story: |
      03:02  pager   KubeAPIDown
      03:04  pager   KubeletDown: master-1, master-2, master-3
      03:15  oncall  kubectl gets "connection refused". Restarting the kubelets didn't help.
      03:17  infra   We changed nothing. No upgrade since kubeadm init, a year ago.
    debrief: >-
      kubeadm's certificates last a year, and expire together unless an upgrade renews them. Renewing only etcd's
      is not enough: the API servers, kubeconfigs and kubelets need new ones too, and kubeadm certs renew skips
      the kubelet's. novatui warns 30 days ahead.
  ru:
    title: "Кластер никто не трогал, а kubectl не работает"
    goal: "Добейтесь, чтобы kubectl снова работал на всех узлах control plane."
    story: |
      03:02  pager   KubeAPIDown
      03:04  pager   KubeletDown: master-1, master-2, master-3
      03:15  oncall  kubectl получает "connection refused". Рестарт kubelet не помог.
      03:17  infra   Ничего не меняли. Не обновлялись с самого kubeadm init, уже год.
    debrief: >-
      Сертификаты kubeadm действуют год и без апгрейда истекают все сразу. Новые нужны не только etcd, но и
      API-серверам, kubeconfig и kubelet, а сертификат kubelet команда kubeadm certs renew пропускает.
      novatui предупреждает за 30 дней.
