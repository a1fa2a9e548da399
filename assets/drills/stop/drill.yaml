level: 1
faults:
  - { name: stop, nodes: [master-3] }
causes: [stopped-by-supervisor]
repairs: [restart]
incident: https://github.com/etcd-io/etcd/issues/13670
text:
  en:
    title: "One of three members is down after maintenance"
    goal: "Find out why the member is down, and apply the least invasive fix."
    story: |
      22:40  change #4711  Kernel update on the control-plane nodes: done.
      23:05  pager         etcdMembersDown: 1 of 3
      23:06  oncall        Odd, the node is up and its disk is fine.
      23:08  oncall        The wiki says to wipe a broken member. Should I?
    debrief: >-
      The service was stopped and never started again. The log ends with a clean shutdown: every etcd logs
      the closed-connection error when it is stopped. The data is intact, so just start etcd. Wiping it
      would have left the cluster one member short for minutes.
  ru:
    title: "После работ не хватает одного участника из трёх"
    goal: "Выясните, почему участник не работает, и верните его с минимальным вмешательством."
    story: |
      22:40  работы #4711  Обновление ядра на узлах control plane: готово.
      23:05  pager         etcdMembersDown: 1 of 3
      23:06  oncall        Странно: узел работает, диск в порядке.
      23:08  oncall        В вики написано, что сломанного участника надо очистить. Очищать?
    debrief: >-
      Службу остановили и не запустили снова. Лог заканчивается штатным завершением: ошибку о закрытом
      соединении etcd пишет при каждой остановке. Данные целы, достаточно запустить etcd. Очистка на
      несколько минут оставила бы кластер без одного участника.
