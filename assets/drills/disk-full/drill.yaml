level: 2
faults:
  - { name: disk-full, nodes: [master-3] }
causes: [disk-full]
repairs: [relieve]
incident: https://github.com/etcd-io/etcd/issues/2819
text:
  en:
    title: "A member has crashed and cannot even write its log"
    goal: "Bring the member back with all its data."
    story: |
      02:10  pager   NodeFilesystemAlmostOutOfSpace: master-3
      02:31  pager   etcdMembersDown: 1 of 3
      02:35  oncall  No space left. Should I delete etcd's oldest files?
    debrief: >-
      etcd shared its disk with packages and logs. Package caches and old logs are safe to delete. etcd's
      files never are: it needs all of them. Once there is free space, etcd starts automatically or after
      one restart.
  ru:
    title: "Участник упал, и даже лог не пишется"
    goal: "Верните участника со всеми его данными."
    story: |
      02:10  pager   NodeFilesystemAlmostOutOfSpace: master-3
      02:31  pager   etcdMembersDown: 1 of 3
      02:35  oncall  Места нет. Удалить самые старые файлы etcd?
    debrief: >-
      etcd делил диск с пакетами и логами. Кэш пакетов и старые логи удалять можно, файлы etcd — нельзя:
      нужен каждый. Когда место появится, etcd запустится сам или после одного перезапуска.
