level: 2
task: namespace-deleted
causes: [ci-cleanup]
repairs: [get-objects]
text:
  en:
    title: "A namespace is gone"
    goal: "Find out who deleted namespace shop, and bring it back without losing anything else."
    story: |
      14:00  backup    etcd snapshot: done.
      14:20  payments  Release 7.1 is out, with the new bank key.
      14:31  pager     shop is down: namespaces "shop" not found
      14:33  boris     Not me! I think anna ran some delete today.
      14:35  manager   We have today's backup. Just restore it!
    debrief: >-
      ci/cleanup deleted the namespace; boris was refused, and anna sent a dry run. Restoring etcd also loses the
      new bank key, while novatui snapshot get extracts only the deleted objects. In a real incident, stop the
      cleanup job first, or it deletes them again.
  ru:
    title: "Пропал namespace"
    goal: "Выясните, кто удалил namespace shop, и верните его, ничего больше не потеряв."
    story: |
      14:00  backup    снапшот etcd: готово.
      14:20  payments  Выкатили релиз 7.1 с новым ключом банка.
      14:31  pager     shop is down: namespaces "shop" not found
      14:33  boris     Это не я! Кажется, anna сегодня что-то удаляла.
      14:35  manager   Есть сегодняшний бэкап. Просто восстанови его!
    debrief: >-
      Удалил ci/cleanup: boris получил отказ, у anna был dry run. Восстановление etcd теряет новый ключ банка,
      а novatui snapshot get извлекает только удалённые объекты. В реальном инциденте сначала остановите задачу
      очистки, иначе она удалит их снова.
