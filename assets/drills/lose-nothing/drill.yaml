level: 3
faults:
  - { name: old-backup }
  - { name: lose-databases }
causes: [db-corrupt, quorum-lost]
repairs: [restore]
lose_nothing: true
incident: https://github.com/etcd-io/etcd/issues/11949
text:
  en:
    title: "The power failed, and the backup is a day old"
    goal: "Lose nothing."
    story: |
      17:40  facilities  The rack lost power for two minutes.
      17:45  pager       KubeAPIDown
      17:48  oncall      etcd crashes on all three nodes. The last backup is from yesterday.
      17:49  manager     We shipped the release today. We can't lose that.
    debrief: >-
      The databases were corrupt, but the WALs were intact, and every acknowledged write is in the WALs of a
      majority. Replaying them onto yesterday's snapshot brings back the last write. The snapshot alone would have
      lost a day. So never delete a data directory, even a corrupt one.
  ru:
    title: "Пропало питание, а бэкапу уже сутки"
    goal: "Ничего не потеряйте."
    story: |
      17:40  facilities  Стойка две минуты была без питания.
      17:45  pager       KubeAPIDown
      17:48  oncall      etcd падает на всех трёх узлах. Последний бэкап вчерашний.
      17:49  manager     Сегодня выкатили релиз. Терять его нельзя.
    debrief: >-
      Базы были повреждены, но WAL уцелели, а каждая подтверждённая запись есть в WAL большинства участников.
      Если накатить их на вчерашний снапшот, вернётся всё до последней записи. С одним снапшотом пропали бы сутки.
      Поэтому никогда не удаляйте каталог данных, даже если он повреждён.
