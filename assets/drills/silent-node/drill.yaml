level: 2
script:
  nodes: 1
  changed: kubelet-config
  everywhere: true
  inject: |
    mkdir "$kube/kubelet.d"
    edit "$root/var/lib/kubelet/config.yaml" "s#^staticPodPath: .*#staticPodPath: $kube/kubelet.d#"
    reboot_pods
causes: [manifest-missing, kubelet-down]
repairs: [fix-cause]
text:
  en:
    title: "The control plane is gone without an error"
    goal: "Get kubectl working again."
    story: |
      14:00  dev     I am studying for my certification, and did one exercise on this cluster.
      14:06  pager   KubeAPIDown
      14:15  oncall  The services are active, the manifests are all there, and I find no error anywhere.
    debrief: >-
      The kubelet runs whatever is in its staticPodPath, and that now pointed to another directory. For the kubelet
      this is no error: it has no pods to run. The manifests in /etc/kubernetes/manifests look perfect, but they are
      not read. When nothing fails and nothing runs, ask what has changed.
  ru:
    title: "Control plane исчез без единой ошибки"
    goal: "Добейтесь, чтобы kubectl снова работал."
    story: |
      14:00  dev     Готовлюсь к сертификации и сделал на этом кластере одно упражнение.
      14:06  pager   KubeAPIDown
      14:15  oncall  Службы активны, все манифесты на месте, ошибок нигде не нахожу.
    debrief: >-
      kubelet запускает то, что лежит в его staticPodPath, а там теперь указан другой каталог. Для kubelet это не
      ошибка: запускать ему нечего. Манифесты в /etc/kubernetes/manifests выглядят безупречно, но их никто не
      читает. Когда ничего не падает и ничего не работает, спросите, что изменилось.
