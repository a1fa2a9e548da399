level: 2
faults:
  - { name: cert-expired, nodes: [master-1, master-2, master-3] }
causes: [cert-expired]
repairs: [renew]
incident: https://github.com/etcd-io/etcd/issues/15740
text:
  en:
    title: "Everything stops exactly a year after installation"
    goal: "Restore communication between the members."
    story: |
      00:00  pager   etcdNoLeader
      00:01  pager   KubeAPIDown
      00:07  oncall  All three keep restarting and can't see each other. Do we have a backup?
    debrief: >-
      The certificates had expired. The data is intact, so no backup is needed: issue new certificates from
      the same CA and restart once. A restore would have lost a night of work.
  ru:
    title: "Ровно через год после установки встало всё"
    goal: "Восстановите связь между участниками."
    story: |
      00:00  pager   etcdNoLeader
      00:01  pager   KubeAPIDown
      00:07  oncall  Все три перезапускаются и не видят друг друга. Бэкап есть?
    debrief: >-
      Истекли сертификаты. Данные целы, бэкап не нужен: достаточно выпустить новые сертификаты от того же CA
      и перезапустить etcd. Восстановление из бэкапа стоило бы ночи работы.
