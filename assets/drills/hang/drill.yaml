level: 2
faults:
  - { name: hang, nodes: [master-1] }
causes: [stopped-by-supervisor]
repairs: [restart]
text:
  en:
    title: "The process is running but not responding"
    goal: "Bring the unresponsive member back without touching its data."
    story: |
      14:31  pager   etcdMembersDown: 1 of 3
      14:33  oncall  systemctl status: active (running). So it's the network?
      14:36  oncall  ping is fine, and the port accepts connections.
    debrief: >-
      The process was suspended: it keeps its port open but never responds, and systemd reports it as
      running. The process state (T) gives it away. A restart fixes this without touching the data.
  ru:
    title: "Процесс работает, но не отвечает"
    goal: "Верните недоступного участника, не трогая данные."
    story: |
      14:31  pager   etcdMembersDown: 1 of 3
      14:33  oncall  systemctl status: active (running). Значит, сеть?
      14:36  oncall  ping проходит, порт принимает соединения.
    debrief: >-
      Процесс был приостановлен: порт открыт, но ответов нет, а systemd считает его работающим. Это видно по
      состоянию процесса (T). Помогает перезапуск, данные он не затрагивает.
