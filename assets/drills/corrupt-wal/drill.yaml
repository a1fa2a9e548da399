level: 2
faults:
  - { name: corrupt-wal, nodes: [master-3] }
causes: [wal-corrupt]
repairs: [rejoin]
incident: https://github.com/etcd-io/etcd/issues/11488
text:
  en:
    title: "After a hard reboot, a member crashes on startup"
    goal: "Bring the member back without data loss."
    story: |
      04:50  oncall  master-3 hung, so I hit reset.
      04:55  pager   etcdMembersDown: 1 of 3
      04:57  oncall  Its database file passes the check. So a restart should be enough?
    debrief: >-
      Besides its database, a member keeps a write-ahead log (member/wal). The reset corrupted the end of
      the WAL, and etcd refuses to guess what was there. The database alone is not enough: replace the
      member so that it resyncs from the others.
  ru:
    title: "После жёсткой перезагрузки участник падает при запуске"
    goal: "Верните участника без потери данных."
    story: |
      04:50  oncall  master-3 завис, пришлось нажать reset.
      04:55  pager   etcdMembersDown: 1 of 3
      04:57  oncall  Файл базы проверку проходит. Хватит перезапуска?
    debrief: >-
      Кроме базы участник хранит WAL (member/wal). Перезагрузка повредила его конец, а угадывать содержимое
      etcd не станет. Одной базы недостаточно: участника нужно заменить, и он получит все данные от
      остальных.
