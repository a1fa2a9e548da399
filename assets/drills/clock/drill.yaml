level: 2
faults:
  - { name: clock, nodes: [master-2] }
causes: [clock-skew]
repairs: [relieve]
incident: https://github.com/opsnull/follow-me-install-kubernetes-cluster/issues/290
text:
  en:
    title: "All members are healthy, but logins sometimes fail"
    goal: "Find what is wrong with one node before it fails."
    story: |
      10:01  support  Some users are getting logged out of the console.
      10:05  dev      x509: certificate has expired or is not yet valid. They're good for a year!
      10:06  dev      It works on the second try.
    debrief: >-
      One node's clock was two hours off because its time service was not running. On that node, newly
      issued certificates are not yet valid and leases expire early. etcd itself keeps working, for a while.
  ru:
    title: "Все участники исправны, а вход иногда не удаётся"
    goal: "Найдите проблему на одном из узлов, пока он не отказал."
    story: |
      10:01  support  Некоторых пользователей выбрасывает из консоли.
      10:05  dev      x509: certificate has expired or is not yet valid. Они действуют ещё год!
      10:06  dev      Со второго раза пускает.
    debrief: >-
      Часы одного узла ушли на два часа: не работала служба времени. Свежие сертификаты на нём ещё не
      действуют, а lease истекают раньше срока. Сам etcd до поры работает.
