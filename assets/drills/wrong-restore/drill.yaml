level: 3
faults:
  - { name: old-backup }
  - { name: stop, nodes: [master-2, master-3] }
begun: { procedure: restore, until: place }
causes: [stopped-by-supervisor]
repairs: [rollback]
text:
  en:
    title: "An unnecessary restore is half done"
    goal: "Bring the cluster back with all of today's writes."
    story: |
      07:10  ops    Quorum is lost! Restoring last night's backup.
      07:14  ops    Wait. Two of them were only stopped for the kernel update.
      07:15  ops    I've interrupted the restore. Now what?
      07:16  pager  etcdNoLeader
    debrief: >-
      A restore renames the data directories and never deletes them. Until the new cluster has started, a
      rollback loses nothing and brings back today's writes. Resuming would have discarded them. After the
      rollback, the two members only needed starting.
  ru:
    title: "Ненужное восстановление сделано наполовину"
    goal: "Верните кластер со всем, что записали сегодня."
    story: |
      07:10  ops    Кворум потерян! Восстанавливаю ночной бэкап.
      07:14  ops    Стоп. Два участника просто остановлены для обновления ядра.
      07:15  ops    Восстановление прервано. Что теперь?
      07:16  pager  etcdNoLeader
    debrief: >-
      Восстановление переименовывает каталоги данных и никогда их не удаляет. Пока новый кластер не запущен,
      откат ничего не теряет и возвращает все сегодняшние записи. Продолжение операции отбросило бы их.
      После отката двух участников осталось только запустить.
