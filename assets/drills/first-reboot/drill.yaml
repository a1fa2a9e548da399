level: 1
script:
  nodes: 1
  changed: host
  everywhere: true
  needs_machines: true
  inject: |
    file=/var/lib/novatui/drill-swap
    dd if=/dev/zero of=$file bs=1M count=4 2>/dev/null
    chmod 600 $file
    mkswap $file >/dev/null
    swapon $file
    printf '\n%s\n' "$file none swap sw 0 0" >>/etc/fstab
    reboot_pods
  repaired: |
    ! grep -q '^/var/lib/novatui/drill-swap' /etc/fstab
  undo: |
    if grep -q drill-swap /proc/swaps; then swapoff /var/lib/novatui/drill-swap; fi
    rm -f /var/lib/novatui/drill-swap
causes: [swap-on]
repairs: [fix-cause]
text:
  en:
    title: "A new cluster does not survive its first reboot"
    goal: "Get kubectl working again, also after the next reboot."
    story: |
      07:50  infra   The data centre had a short power cut. The nodes are back.
      07:58  pager   KubeAPIDown
      08:10  oncall  It has worked for three weeks, ever since it was installed. No file of Kubernetes is newer.
    debrief: >-
      The kubelet refuses to start while swap is on. The installation ran swapoff, which lasts only until
      the next boot, and left the line in /etc/fstab. So the cause is older than the incident, and is in no file of
      Kubernetes. A fix is complete only if that line is gone too.
  ru:
    title: "Новый кластер не пережил первую перезагрузку"
    goal: "Добейтесь, чтобы kubectl снова работал, в том числе после следующей перезагрузки."
    story: |
      07:50  infra   В дата-центре ненадолго пропало питание. Машины уже включились.
      07:58  pager   KubeAPIDown
      08:10  oncall  Три недели, с самой установки, всё работало. Файлы Kubernetes с тех пор не менялись.
    debrief: >-
      kubelet не стартует, пока включён swap. При установке узла выполнили swapoff, который действует лишь до
      перезагрузки, а строку в /etc/fstab оставили. Причина старше инцидента и лежит не в файлах Kubernetes.
      Исправление закончено, только когда убрана и эта строка.
