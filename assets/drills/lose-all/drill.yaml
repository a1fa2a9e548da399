level: 3
faults:
  - { name: lose-all }
causes: [db-corrupt, quorum-lost]
repairs: [restore]
incident: https://github.com/etcd-io/etcd/issues/11949
text:
  en:
    title: "The entire site lost power"
    goal: "Bring the cluster back and report what was lost."
    story: |
      05:00  facilities  The generator didn't start. Everything was off for an hour.
      05:10  pager       KubeAPIDown
      05:14  oncall      All three nodes are up, but etcd is down on all of them.
    debrief: >-
      Every database was corrupt, so no member could resync from another. This is what backups are for:
      restore the newest valid one, the same file on all nodes, and start the members together with a new
      cluster token. Writes after the backup are lost, and you need to report that.
  ru:
    title: "Без питания осталась вся площадка"
    goal: "Верните кластер и сообщите, что потеряно."
    story: |
      05:00  facilities  Генератор не запустился. Всё было выключено час.
      05:10  pager       KubeAPIDown
      05:14  oncall      Все три узла поднялись, etcd не работает ни на одном.
    debrief: >-
      Повреждены все базы, и получить данные друг от друга участники не могут. Для этого и нужны бэкапы:
      восстановите самый свежий целый, один и тот же файл на всех узлах, и запустите участников вместе с
      новым токеном кластера. Записанное после бэкапа потеряно, и об этом нужно сообщить.
