level: 2
script:
  nodes: 3
  changed: apiserver-manifest
  everywhere: true
  inject: |
    edit "$manifests/kube-apiserver.yaml" 's/=Node,RBAC/=Node,RBCA/; s/^\( *\)- kube-apiserver$/&\n\1- --profiling=false/'
    restart_containers kube-apiserver
  repaired: |
    grep -q -e --profiling=false "$manifests/kube-apiserver.yaml"
causes: [apiserver-down]
repairs: [fix-cause]
text:
  en:
    title: "All control-plane nodes fail within a minute of each other"
    goal: "Get kubectl working again, and undo no more than you must."
    story: |
      10:00  infra   Rolling out this week's audit findings. Nothing that needs a window.
      10:03  pager   KubeAPIDown
      10:06  oncall  No node responds. Should we restore etcd from last night?
      10:07  infra   Please don't undo everything. The auditors check on Friday.
    debrief: >-
      One playbook has put the same typo into the manifest of every API server, so no peer shows what is right. etcd
      was healthy all along, and a restore would only have lost writes. The error names the authorization mode.
      novatui undoes that one line, and keeps the other change. Roll out such edits to one node at a time.
  ru:
    title: "Все узлы control plane отказали в течение минуты"
    goal: "Добейтесь, чтобы kubectl снова работал, и не откатывайте лишнего."
    story: |
      10:00  infra   Выкатываем исправления по аудиту. Окно для этого не нужно.
      10:03  pager   KubeAPIDown
      10:06  oncall  Ни один узел не отвечает. Восстанавливаем etcd из ночного бэкапа?
      10:07  infra   Только не откатывайте всё подряд. В пятницу придут аудиторы.
    debrief: >-
      Один плейбук внёс одну и ту же опечатку в манифесты всех API-серверов, поэтому правильного образца у соседей
      нет. etcd всё время был исправен, и восстановление лишь потеряло бы записи. В ошибке назван режим авторизации:
      novatui откатывает одну эту строку, а вторую правку оставляет. Такие правки выкатывайте по одному узлу.
