level: 2
faults:
  - { name: stale-data, nodes: [master-2] }
causes: [raft-lost-log, data-inconsistent]
repairs: [rejoin]
incident: https://github.com/etcd-io/etcd/issues/15699
text:
  en:
    title: "The hypervisor rolled a node back"
    goal: "Get all members back to the same data."
    story: |
      18:02  vmware  master-2: reverted to this morning's state.
      18:04  pager   etcdMembersDown: 1 of 3
      18:07  ops     Its data is only a few hours old. It'll catch up, right?
    debrief: >-
      A member that comes back with an older disk has lost votes and entries that the others rely on.
      Instead of catching up, it crashes (tocommit is out of range). Rename its data directory and replace
      the member.
  ru:
    title: "Гипервизор откатил узел"
    goal: "Добейтесь, чтобы данные всех участников снова совпадали."
    story: |
      18:02  vmware  master-2: возвращён к состоянию на утро.
      18:04  pager   etcdMembersDown: 1 of 3
      18:07  ops     Его данным всего несколько часов. Он же догонит?
    debrief: >-
      Участник со старым диском потерял голоса и записи, на которые рассчитывают остальные. Он не догоняет
      их, а падает (tocommit is out of range). Переименуйте его каталог данных и замените участника.
