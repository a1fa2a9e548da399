level: 3
script:
  nodes: 1
  changed: runtime-config
  everywhere: true
  needs_machines: true
  requires: |
    grep -qs SystemdCgroup /etc/containerd/config.toml || { echo 'containerd has no SystemdCgroup in its config' >&2; exit 1; }
    if crictl runtime-config >/dev/null 2>&1; then echo 'this kubelet takes its cgroup driver from the runtime' >&2; exit 1; fi
  inject: |
    edit /etc/containerd/config.toml 's/SystemdCgroup = true/SystemdCgroup = false/; t; s/SystemdCgroup = false/SystemdCgroup = true/'
    systemctl restart containerd
    reboot_pods
causes: [cgroup-driver-mismatch]
repairs: [fix-cause]
text:
  en:
    title: "The control plane does not stay up after a clean-up"
    goal: "Get kubectl working again."
    story: |
      09:10  infra   Tidying up the host, and bringing its config in line with our template.
      09:25  pager   KubeAPIDown
      09:31  oncall  The kubelet and containerd are both active. I have rebooted, and it is the same.
    debrief: >-
      The kubelet and the runtime must use the same cgroup driver, and SystemdCgroup in the config of containerd was
      flipped. Both services look healthy. Depending on the direction, no sandbox is created, or the pods are killed
      every few minutes. Compare SystemdCgroup with cgroupDriver in the config of the kubelet. From containerd 2 on,
      a recent kubelet asks the runtime instead.
  ru:
    title: "После уборки на хосте control plane не держится"
    goal: "Добейтесь, чтобы kubectl снова работал."
    story: |
      09:10  infra   Навожу порядок на хосте и привожу настройки к нашему шаблону.
      09:25  pager   KubeAPIDown
      09:31  oncall  И kubelet, и containerd активны. Перезагрузка ничего не дала.
    debrief: >-
      kubelet и среда выполнения должны использовать один драйвер cgroup, а в конфигурации containerd переключили
      SystemdCgroup. Обе службы выглядят исправными. Смотря в какую сторону переключить, либо не создаются
      песочницы, либо поды убиваются каждые несколько минут. Сравните SystemdCgroup с cgroupDriver в конфигурации
      kubelet. Начиная с containerd 2 новый kubelet сам спрашивает драйвер у среды выполнения.
