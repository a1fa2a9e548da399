level: 3
faults:
  - { name: corrupt-db, nodes: [master-2] }
begun: { procedure: rejoin, until: remove }
causes: [removed-member, db-corrupt]
repairs: [resume]
text:
  en:
    title: "A colleague's shift ended in the middle of a repair"
    goal: "Take over and get the cluster back to three healthy members."
    story: |
      05:40  oncall  The database on master-2 was corrupt. I've started rejoining the member.
      05:52  oncall  Phone's ringing, back in a minute.
      06:00  rota    The night shift has ended. You are now on call.
      06:02  pager   etcdMembersDown: 1 of 3
    debrief: >-
      The member had already been removed and its etcd blocked from starting: what looks like a new fault is
      a half-finished repair. Resuming checks on the nodes what is done and runs the rest. Starting another
      procedure would repeat steps.
  ru:
    title: "Смена коллеги кончилась посреди восстановления"
    goal: "Примите смену и доведите кластер до трёх исправных участников."
    story: |
      05:40  oncall  База на master-2 повреждена. Заменяю участника.
      05:52  oncall  Звонят, вернусь через минуту.
      06:00  rota    Ночная смена закончилась. Теперь дежурите вы.
      06:02  pager   etcdMembersDown: 1 of 3
    debrief: >-
      Участник уже удалён из кластера, а запуск его etcd заблокирован: это не новая поломка, а незавершённая
      операция. Если её продолжить, novatui проверит на узлах, что уже сделано, и выполнит остальное. Другая
      процедура повторила бы часть шагов.
