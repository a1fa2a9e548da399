level: 3
faults:
  - { name: old-backup }
  - { name: old-database }
causes: [snap-missing, quorum-lost]
repairs: [restore]
incident: https://github.com/rancher/rancher/issues/30202
text:
  en:
    title: "No member starts, yet no file is corrupt"
    goal: "Lose as little data as possible."
    story: |
      06:20  pager   KubeAPIDown
      06:25  oncall  failed to find database snapshot file: … .snap.db
      06:27  oncall  The last backup is from yesterday. Restore it?
    debrief: >-
      The raft snapshot was ahead of the database, and the file that closes the gap was missing. etcd
      refuses to start, but the database itself is intact and newer than yesterday's backup. Restore from
      the database.
  ru:
    title: "Ни один участник не запускается, хотя файлы целы"
    goal: "Потеряйте как можно меньше данных."
    story: |
      06:20  pager   KubeAPIDown
      06:25  oncall  failed to find database snapshot file: … .snap.db
      06:27  oncall  Последний бэкап вчерашний. Восстановить из него?
    debrief: >-
      Снапшот raft опередил базу, а файла, который закрывает разрыв, нет. etcd не запускается, но сама база
      цела и новее вчерашнего бэкапа. Восстанавливайте из неё.
