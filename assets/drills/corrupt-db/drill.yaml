level: 1
faults:
  - { name: corrupt-db, nodes: [master-2] }
causes: [db-corrupt]
repairs: [rejoin]
incident: https://github.com/etcd-io/etcd/issues/10722
text:
  en:
    title: "A master is back after a power cut, its etcd is not"
    goal: "Bring the member back without losing anything."
    story: |
      03:02  facilities  The feed of rack 4 was off for 40 seconds.
      03:07  pager       etcdMembersDown: 1 of 3
      03:09  maria       All machines run again. On one master etcd does not come up.
      03:10  maria       I have restarted it four times. Shall I copy the data over from another master?
    debrief: >-
      etcd writes its database in pages, and a disk that loses power may keep half of them. No restart
      repairs that. The others have the same data, so the member is taken out and joins again empty.
      Copying another member's directory would give two members one identity.
  ru:
    title: "Мастер после отключения питания поднялся, а etcd на нём нет"
    goal: "Верните участника, ничего не потеряв."
    story: |
      03:02  дата-центр  Стойка 4 была без питания 40 секунд.
      03:07  pager       etcdMembersDown: 1 of 3
      03:09  мария       Все машины работают. На одном мастере etcd не поднимается.
      03:10  мария       Перезапускала четыре раза. Скопировать данные с другого мастера?
    debrief: >-
      etcd пишет базу страницами, и диск, потерявший питание, может сохранить половину. Перезапуск этого
      не исправит. У остальных данные те же, поэтому участника исключают, и он входит заново с пустым
      каталогом. Скопированный каталог дал бы двум участникам один идентификатор.
