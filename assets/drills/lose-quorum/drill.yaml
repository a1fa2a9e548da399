level: 3
faults:
  - { name: lose-quorum }
causes: [already-bootstrapped, quorum-lost]
repairs: [salvage]
incident: https://github.com/etcd-io/etcd/issues/3329
text:
  en:
    title: "Two of three disks were replaced in one night"
    goal: "Save the surviving data before you restore anything."
    story: |
      01:30  storage  Firmware update: the disks of master-2 and master-3 were replaced.
      01:31  pager    etcdNoLeader
      01:33  oncall   One member is still running. It serves reads but rejects every write.
      01:35  oncall   Should I restart it?
    debrief: >-
      A lone member has no quorum, but it still has everything up to the last write. After a restart it
      would stop responding. Snapshot it first, then salvage the cluster from its data, which is newer than
      any backup.
  ru:
    title: "За ночь заменили два диска из трёх"
    goal: "Сохраните уцелевшие данные, прежде чем что-то восстанавливать."
    story: |
      01:30  storage  Обновление прошивки: диски master-2 и master-3 заменены.
      01:31  pager    etcdNoLeader
      01:33  oncall   Один участник жив: чтение работает, запись нет.
      01:35  oncall   Перезапустить его?
    debrief: >-
      У одного участника нет кворума, но есть все данные до последней записи. После перезапуска он перестал
      бы отвечать. Сначала сделайте с него снапшот, затем восстановите кластер из этих данных: они новее
      любого бэкапа.
