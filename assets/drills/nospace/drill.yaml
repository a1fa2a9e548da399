level: 2
faults:
  - { name: nospace }
causes: [nospace-alarm]
repairs: [defrag]
incident: https://github.com/k3s-io/k3s/issues/4787
text:
  en:
    title: "Deployments fail although all members are up"
    goal: "Find out what is full, and get Kubernetes writing again."
    story: |
      16:40  ci   deploy failed: etcdserver: mvcc: database space exceeded
      16:42  dev  The disks have 60 GB free.
      16:45  dev  I deleted 2,000 old objects. It didn't help.
    debrief: >-
      etcd has its own storage quota. Deleted objects stay in the history until compaction, and the file
      shrinks only with defragmentation. Then disarm the alarm: it does not clear automatically.
  ru:
    title: "Ничего не выкатить, хотя все участники работают"
    goal: "Выясните, что переполнено, и восстановите запись."
    story: |
      16:40  ci   deploy failed: etcdserver: mvcc: database space exceeded
      16:42  dev  На дисках свободно 60 ГБ.
      16:45  dev  Удалили 2000 старых объектов. Не помогло.
    debrief: >-
      У etcd своя квота. Удалённые объекты остаются в истории до compaction, а файл уменьшается только при
      дефрагментации. Затем нужно снять alarm: сам он не снимается.
