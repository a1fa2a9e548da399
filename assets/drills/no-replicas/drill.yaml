level: 2
script:
  nodes: 1
  changed: controller-manifest
  everywhere: true
  inject: |
    edit "$manifests/kube-controller-manager.yaml" 's/^  hostNetwork: true/ hostNetwork: [true/'
    reboot_pods
causes: [manifest-invalid]
repairs: [fix-cause]
text:
  en:
    title: "Since this morning, scaling has no effect"
    goal: "Get Deployments working again."
    story: |
      08:05  infra   A quick bit of tuning before work. Saved in vim, and no error.
      08:31  dev     I scaled to five replicas. It still says 2/5, and there are no new pods.
      08:35  oncall  kubectl works. The pods that ran before still run.
    debrief: >-
      The controller manager turns Deployments into pods, and its manifest was no longer valid YAML. The kubelet
      takes a manifest that it cannot parse for a missing one, and soon removes the pod. There is no container and
      so no container log: only the journal of the kubelet names the file.
  ru:
    title: "С утра масштабирование не действует"
    goal: "Добейтесь, чтобы Deployment снова работали."
    story: |
      08:05  infra   Немного тюнинга до начала дня. Сохранил в vim, ошибок не было.
      08:31  dev     Я увеличил число реплик до пяти. По-прежнему 2/5, новых подов нет.
      08:35  oncall  kubectl работает. Прежние поды продолжают работать.
    debrief: >-
      Поды из Deployment создаёт controller manager, а его манифест перестал быть корректным YAML. Манифест, который
      не удалось разобрать, kubelet считает отсутствующим и вскоре удаляет под. Контейнера нет, а значит, нет и его
      лога: файл назван только в журнале kubelet.
