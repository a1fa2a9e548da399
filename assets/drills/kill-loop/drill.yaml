level: 1
faults:
  - { name: kill-loop, nodes: [master-2] }
causes: [stopped-by-supervisor, unknown, oom-killed]
repairs: [restart]
incident: https://github.com/etcd-io/etcd/issues/13526
text:
  en:
    title: "A member keeps dying, then stays down"
    goal: "Find out what kills the member, and bring it back."
    story: |
      11:20  pager   etcdMemberCommunicationSlow
      11:22  pager   etcdMembersDown: 1 of 3
      11:25  oncall  systemctl start fails: start request repeated too quickly
      11:26  oncall  There isn't a single error in the etcd log.
    debrief: >-
      Something kept killing etcd during startup until systemd gave up. The sign is a log that stops
      abruptly with no error. The data is intact: reset the unit's failed-start counter, then start it.
  ru:
    title: "Участник падает снова и снова, а потом не запускается"
    goal: "Выясните, что убивает процесс, и верните участника."
    story: |
      11:20  pager   etcdMemberCommunicationSlow
      11:22  pager   etcdMembersDown: 1 of 3
      11:25  oncall  systemctl start выдаёт: start request repeated too quickly
      11:26  oncall  В логе etcd ни одной ошибки.
    debrief: >-
      Что-то убивало etcd во время запуска, пока systemd не прекратил попытки. Признак — лог обрывается без
      ошибки. Данные целы: сбросьте счётчик неудачных запусков и запустите службу.
