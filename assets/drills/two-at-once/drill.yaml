level: 3
faults:
  - { name: corrupt-db, nodes: [master-2] }
  - { name: stop, nodes: [master-3] }
causes: [stopped-by-supervisor, db-corrupt, quorum-lost]
repairs: [restart]
text:
  en:
    title: "One member was down for days, and now a second is too"
    goal: "Restore quorum first, with the least invasive fix."
    story: |
      Mon 09:00  pager   etcdMembersDown: 1 of 3 (silenced)
      Thu 16:20  pager   etcdNoLeader
      Thu 16:22  oncall  Two of three are down. The wiki says to restore a backup.
    debrief: >-
      The two members were down for different reasons. One had only been stopped: starting it restores
      quorum in seconds, and the broken one can then be replaced from the cluster. A restore would have
      discarded data that was never lost.
  ru:
    title: "Один участник лежал несколько дней, теперь упал второй"
    goal: "Сначала верните кворум, с минимальным вмешательством."
    story: |
      пн 09:00  pager   etcdMembersDown: 1 of 3 (заглушено)
      чт 16:20  pager   etcdNoLeader
      чт 16:22  oncall  Два из трёх не работают. В вики написано восстанавливать из бэкапа.
    debrief: >-
      Участники не работали по разным причинам. Одного просто остановили: его запуск за секунды вернёт
      кворум, и тогда сломанного можно заменить. Восстановление из бэкапа отбросило бы данные, которые не
      были потеряны.
