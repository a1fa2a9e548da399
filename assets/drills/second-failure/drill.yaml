level: 3
faults:
  - { name: corrupt-db, nodes: [master-2] }
  - { name: stop, nodes: [master-3], after: copy }
causes: [db-corrupt]
repairs: [rejoin]
text:
  en:
    title: "One member is broken, and the night is not over"
    goal: "Get the cluster back to three healthy members, whatever happens."
    story: |
      03:20  pager  etcdMembersDown: 1 of 3
      03:22  ops    The other two are fine. We can take our time with this one.
      03:23  ops    By the way, the nodes are being patched tonight, one at a time.
    debrief: >-
      A second member went down while the first was being replaced. Removing the broken member then would
      have cost quorum, so the run stopped just before: the preflight checks run again before every
      dangerous step. Start the member that was only stopped, then resume.
  ru:
    title: "Один участник сломан, а ночь ещё не кончилась"
    goal: "Доведите кластер до трёх исправных участников, что бы ни случилось."
    story: |
      03:20  pager  etcdMembersDown: 1 of 3
      03:22  ops    Остальные два в порядке. С этим можно не спешить.
      03:23  ops    Кстати, ночью обновляют узлы, по одному.
    debrief: >-
      Пока заменяли первого участника, остановился второй. Удаление сломанного в этот момент стоило бы
      кворума, поэтому операция остановилась прямо перед ним: проверки повторяются перед каждым опасным
      шагом. Запустите участника, которого просто остановили, и продолжите операцию.
