level: 1
faults:
  - { name: kill-loop, nodes: [master-2] }
causes: [stopped-by-supervisor, unknown, oom-killed]
repairs: [restart]
incident: https://github.com/etcd-io/etcd/issues/13526
text:
  en:
    title: "A member dies again and again, and then no more"
    goal: "Find out what ends it, and bring it back."
    story: |
      11:20  pager   etcdMemberCommunicationSlow
      11:22  pager   etcdMembersDown: 1 of 3
      11:25  pavel   systemctl start says: start request repeated too quickly
      11:26  pavel   There is not one error in etcd's log.
    debrief: >-
      Something outside killed etcd while it started, until systemd gave up. A log that ends in the middle
      of a sentence without an error is the sign of that. The data are whole: the counter of failed starts
      has to be reset, then it starts.
  ru:
    title: "Участник падает снова и снова, а потом молчит"
    goal: "Выясните, что его завершает, и верните его."
    story: |
      11:20  pager   etcdMemberCommunicationSlow
      11:22  pager   etcdMembersDown: 1 of 3
      11:25  павел   systemctl start отвечает: start request repeated too quickly
      11:26  павел   В журнале etcd ни одной ошибки.
    debrief: >-
      etcd убивали снаружи во время запуска, пока systemd не сдался. Журнал, который обрывается без
      ошибки, говорит именно об этом. Данные целы: надо сбросить счётчик неудачных запусков и запустить
      службу.
