level: 1
script:
  nodes: 1
  changed: runtime-config
  needs_machines: true
  requires: |
    systemctl is-active containerd >/dev/null || { echo 'the runtime is not containerd' >&2; exit 1; }
  inject: |
    echo 'endpoint = ["https://mirror.example.com"' >>/etc/containerd/config.toml
    systemctl restart containerd || true
causes: [runtime-down]
repairs: [fix-cause]
text:
  en:
    title: "A node turns NotReady, although its pods still respond"
    goal: "Get the node Ready again."
    story: |
      13:05  dev     Our builds keep hitting the pull limit. Can infra do something about that?
      13:40  infra   Done, on one node for a start.
      13:42  pager   KubeNodeNotReady
      13:47  oncall  The pods there still respond, but nothing can be started or stopped.
    debrief: >-
      A bracket is missing in the config of containerd, so it did not come back after its restart. Containers
      outlive containerd, which is why the pods kept responding. The kubelet can then neither start nor check
      anything. The journal of containerd has the line. Test such a file with containerd config dump before you
      restart.
  ru:
    title: "Узел стал NotReady, хотя его поды отвечают"
    goal: "Верните узел в состояние Ready."
    story: |
      13:05  dev     Наши сборки упираются в лимит на скачивание образов. Можно что-то сделать?
      13:40  infra   Готово, для начала на одном узле.
      13:42  pager   KubeNodeNotReady
      13:47  oncall  Поды там отвечают, но ничего нельзя ни запустить, ни остановить.
    debrief: >-
      В конфигурации containerd пропущена скобка, и после перезапуска он не поднялся. Контейнеры переживают
      containerd, поэтому поды продолжали отвечать. Но kubelet не может ни запустить, ни проверить их. Строка
      названа в журнале containerd. Перед перезапуском проверяйте файл командой containerd config dump.
