level: 2
faults:
  - { name: new-address, nodes: [master-3] }
causes: [listen-addr-absent]
repairs: [readdress]
incident: https://github.com/kubernetes/kubernetes/issues/89368
text:
  en:
    title: "After a reboot, a member cannot open its port"
    goal: "Bring the member back into the cluster."
    story: |
      07:30  network  DHCP moved to the new servers last night.
      07:41  pager    etcdMembersDown: 1 of 3
      07:44  oncall   bind: cannot assign requested address. Is the port in use?
    debrief: >-
      The node got a new address, but etcd was configured to listen on the old one. The other members and
      the certificates also have only the old address. The data is intact: update the member's peer URL in
      the cluster.
  ru:
    title: "После перезагрузки участник не может открыть порт"
    goal: "Верните участника в кластер."
    story: |
      07:30  network  Ночью DHCP переехал на новые серверы.
      07:41  pager    etcdMembersDown: 1 of 3
      07:44  oncall   bind: cannot assign requested address. Порт занят?
    debrief: >-
      Узел получил новый адрес, а etcd настроен слушать старый. У остальных участников и в сертификатах тоже
      указан только старый. Данные целы: нужно обновить peer URL участника в кластере.
