level: 3
platform: systemd
faults:
  - { name: blank-machine, nodes: [master-1, master-2, master-3] }
causes: [new-machine, quorum-lost]
repairs: [rebuild]
text:
  en:
    title: "All control-plane nodes are lost"
    goal: "Bring the cluster back from the backup directory."
    story: |
      02:10  infra   A Terraform run deleted all three control-plane VMs, with their disks.
      02:11  pager   KubeAPIDown
      02:40  infra   The VMs are back: same names and addresses, a fresh OS and the packages.
      02:42  oncall  All we have is the backup directory on this machine.
    debrief: >-
      A snapshot alone would not have been enough: the CA, the certificates and etcd's config were lost with
      the disks. A full backup (novatui backup --full) has them. A rebuild writes those files first,
      then restores the data, and starts etcd last, so that no empty cluster can start. Writes after the
      backup are lost. Keep full backups off the nodes, and test them with novatui rehearse.
  ru:
    title: "Потеряны все узлы control plane"
    goal: "Верните кластер из каталога с бэкапом."
    story: |
      02:10  infra   Terraform удалил все три ВМ control plane вместе с дисками.
      02:11  pager   KubeAPIDown
      02:40  infra   ВМ созданы заново: имена и адреса прежние, чистая ОС и пакеты.
      02:42  oncall  У нас остался только каталог с бэкапом на этой машине.
    debrief: >-
      Одного снапшота не хватило бы: вместе с дисками пропали CA, сертификаты и конфигурация etcd. Они есть
      в полном бэкапе (novatui backup --full). Сначала на узлы возвращаются эти файлы, затем данные,
      и только потом запускается etcd: так не может подняться пустой кластер. Записанное после бэкапа
      потеряно. Храните полные бэкапы вне узлов и проверяйте их командой novatui rehearse.
