level: 2
faults:
  - { name: dead-node, nodes: [master-3] }
causes: [host-crash, unknown]
repairs: [remove]
incident: https://github.com/etcd-io/etcd/issues/3493
text:
  en:
    title: "A node is on fire, literally"
    goal: "The node is permanently lost. Make the cluster healthy without it."
    story: |
      12:12  facilities  Smoke in rack 2. master-3 is unplugged and won't be back.
      12:13  pager       etcdMembersDown: 1 of 3
      12:15  ops         The replacement arrives on Thursday. Should I add it now?
    debrief: >-
      Two of three members still have quorum, but the dead one counts too: one more failure stops all
      writes. Remove the dead member first, then add the new one. Adding first makes four members, with a
      quorum of three.
  ru:
    title: "Узел сгорел, буквально"
    goal: "Узел потерян навсегда. Сделайте кластер исправным без него."
    story: |
      12:12  facilities  Дым в стойке 2. master-3 отключён навсегда.
      12:13  pager       etcdMembersDown: 1 of 3
      12:15  ops         Новый сервер будет в четверг. Добавить его уже сейчас?
    debrief: >-
      У двух участников из трёх есть кворум, но потерянный тоже учитывается: ещё один отказ, и запись
      остановится. Сначала удалите потерянного, потом добавляйте нового. Иначе участников станет четыре, а
      для кворума нужны три.
