level: 3
faults:
  - { name: lose-quorum }
causes: [already-bootstrapped, quorum-lost]
repairs: [salvage]
text:
  en:
    title: "Quorum is lost, and the backup is only ten minutes old"
    goal: "Lose as little data as possible."
    story: |
      19:20  backup   etcd snapshot: done.
      19:30  pager    etcdNoLeader
      19:32  manager  We have a backup from ten minutes ago. Restore it, now!
      19:33  you      …
    debrief: >-
      Ten minutes means hundreds of changes: orders, secrets, a deployment. The surviving member had them
      all. However recent a backup is, use it only when no member has intact data.
  ru:
    title: "Кворума нет, а бэкапу всего десять минут"
    goal: "Потеряйте как можно меньше данных."
    story: |
      19:20  backup   снапшот etcd: готово.
      19:30  pager    etcdNoLeader
      19:32  manager  Есть бэкап, ему десять минут. Восстанавливай, быстро!
      19:33  вы       …
    debrief: >-
      Десять минут — это сотни изменений: заказы, секреты, выкатка. Всё это было у уцелевшего участника.
      Даже самый свежий бэкап нужен, только когда целых данных нет ни у одного участника.
