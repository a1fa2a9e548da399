level: 1
faults:
  - { name: corrupt-db, nodes: [master-2] }
causes: [db-corrupt]
repairs: [rejoin]
incident: https://github.com/etcd-io/etcd/issues/10722
text:
  en:
    title: "A node is back after a power cut, but its etcd is not"
    goal: "Bring the member back without data loss."
    story: |
      03:02  facilities  Rack 4 lost power for 40 seconds.
      03:07  pager       etcdMembersDown: 1 of 3
      03:09  oncall      All nodes are up again. etcd won't start on one of them.
      03:10  oncall      Restarted it four times. Should I copy the data from another node?
    debrief: >-
      etcd writes its database in pages, and a power loss can leave only some of them on disk. A restart
      won't fix this. The other members have the same data, so remove the member and add it back with an
      empty data directory. Copying another member's directory would give two members the same ID.
  ru:
    title: "После сбоя питания узел поднялся, а etcd нет"
    goal: "Верните участника без потери данных."
    story: |
      03:02  facilities  Стойка 4 была без питания 40 секунд.
      03:07  pager       etcdMembersDown: 1 of 3
      03:09  oncall      Все узлы поднялись. На одном не стартует etcd.
      03:10  oncall      Четыре перезапуска не помогли. Скопировать данные с другого узла?
    debrief: >-
      etcd пишет базу страницами, и при сбое питания на диск может попасть только часть. Перезапуск не
      поможет. У остальных те же данные, поэтому участника удаляют и добавляют с пустым каталогом данных.
      Если скопировать чужой каталог, у двух участников окажется один ID.
