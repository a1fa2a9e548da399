level: 3
faults:
  - { name: restored-alone }
causes: [data-parted]
repairs: [rejoin]
incident: https://github.com/gardener/etcd-backup-restore/issues/847
text:
  en:
    title: "Two clusters with one name"
    goal: "Get back to one cluster and report what is lost."
    story: |
      20:10  ops    master-3 was broken. I restored it from the backup.
      20:12  ops    It's healthy again!
      20:30  pager  KubeAPIErrorsHigh: one API server responds differently from the others
    debrief: >-
      A member restored alone forms a separate cluster, and its API server writes to that cluster. No other
      member has those writes: list them before you rejoin the member.
  ru:
    title: "Два кластера под одним именем"
    goal: "Оставьте один кластер и сообщите, что при этом пропадёт."
    story: |
      20:10  ops    master-3 сломался. Восстановили его из бэкапа.
      20:12  ops    Снова исправен!
      20:30  pager  KubeAPIErrorsHigh: один API-сервер отвечает иначе, чем остальные
    debrief: >-
      Участник, восстановленный в одиночку, образует отдельный кластер, и его API-сервер пишет туда. У
      остальных этих записей нет: составьте их список до замены участника.
