level: 1
script:
  nodes: 1
  changed: kubelet-flags
  everywhere: true
  inject: |
    edit "$root/var/lib/kubelet/kubeadm-flags.env" 's/^KUBELET_KUBEADM_ARGS="/&--network-plugin=cni /'
    reboot_pods
causes: [unknown-flag, kubelet-down]
repairs: [fix-cause]
text:
  en:
    title: "Nothing comes up after the monthly updates"
    goal: "Get kubectl working again."
    story: |
      04:00  infra   Unattended package updates and a reboot, as every month.
      04:09  pager   KubeAPIDown
      04:09  pager   EtcdMembersDown
      04:20  oncall  I can log in, but crictl ps shows no control plane at all. Is etcd's data lost?
    debrief: >-
      When no static pod runs, check the kubelet before etcd. A package update has brought a kubelet that no longer
      knows --network-plugin, and the flag was still in kubeadm-flags.env. The package does not touch that file. The
      journal of the kubelet names the flag. Hold the packages of Kubernetes, so that they change only in an
      upgrade.
  ru:
    title: "После ежемесячных обновлений ничего не поднимается"
    goal: "Добейтесь, чтобы kubectl снова работал."
    story: |
      04:00  infra   Автоматическое обновление пакетов и перезагрузка, как каждый месяц.
      04:09  pager   KubeAPIDown
      04:09  pager   EtcdMembersDown
      04:20  oncall  На узел пускает, но в crictl ps нет никакого control plane. Данные etcd пропали?
    debrief: >-
      Если не запущен ни один статический под, сначала смотрите на kubelet, а не на etcd. С обновлением пришёл
      kubelet, который больше не знает --network-plugin, а флаг остался в kubeadm-flags.env. Пакет этот файл не
      трогает. Флаг назван в журнале kubelet. Зафиксируйте версии пакетов Kubernetes, чтобы они менялись только при
      обновлении кластера.
