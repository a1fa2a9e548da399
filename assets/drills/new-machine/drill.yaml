level: 2
faults:
  - { name: new-machine, nodes: [master-2] }
causes: [new-machine]
repairs: [join]
incident: https://github.com/siderolabs/talos/issues/5350
text:
  en:
    title: "A node was reimaged"
    goal: "Make the node a member again."
    story: |
      15:00  infra   master-2 has a fresh OS. Nothing from the old install is left.
      15:10  pager   etcdMembersDown: 1 of 3
      15:12  oncall  There's no etcd to start.
    debrief: >-
      The cluster still counted the old member, which could never come back. Remove it, install etcd as on
      the other nodes, and add the node as a learner first, so that it does not affect quorum while it
      syncs.
  ru:
    title: "На узле переустановили систему"
    goal: "Снова сделайте узел участником кластера."
    story: |
      15:00  infra   На master-2 чистая ОС. От прежней ничего не осталось.
      15:10  pager   etcdMembersDown: 1 of 3
      15:12  oncall  Запускать нечего: etcd там нет.
    debrief: >-
      В кластере числился старый участник, которого уже не вернуть. Удалите его, установите etcd как на
      остальных узлах и добавьте узел сначала как learner: так он не влияет на кворум, пока получает данные.
