level: 3
faults:
  - { name: torn-backup }
causes: [db-corrupt, quorum-lost]
repairs: [restore]
text:
  en:
    title: "No member has usable data, and the newest backup looks odd"
    goal: "Choose the restore source carefully."
    story: |
      03:59  backup  etcd snapshot: started
      04:00  pager   KubeAPIDown
      04:04  oncall  All databases are corrupt. At least we have a fresh backup!
    debrief: >-
      The newest backup was still being written when everything went down, so it is truncated. Restoring it
      fails partway or gives a cluster with objects missing. Verify a snapshot before you rely on it, and
      use the newest valid one.
  ru:
    title: "Данных нет ни у кого, а последний бэкап странный"
    goal: "Внимательно выберите источник для восстановления."
    story: |
      03:59  backup  снапшот etcd: начат
      04:00  pager   KubeAPIDown
      04:04  oncall  Все базы повреждены. Хорошо, что есть совсем свежий бэкап!
    debrief: >-
      Последний бэкап ещё записывался, когда всё упало, и файл обрезан. Восстановление из него прервётся или
      даст кластер без части объектов. Проверяйте снапшот заранее и берите самый свежий из целых.
