level: 2
faults:
  - { name: wipe-data, nodes: [master-1] }
causes: [already-bootstrapped]
repairs: [rejoin]
incident: https://github.com/bitnami/charts/issues/15783
text:
  en:
    title: "A member won't start on its new disk"
    goal: "Bring the member back. Do not simply start it."
    story: |
      09:15  storage  The disk of master-1 has been replaced. It's empty, as expected.
      09:20  pager    etcdMembersDown: 1 of 3
      09:22  oncall   It says it has already been bootstrapped. Should I set the state to new?
    debrief: >-
      A member that has lost its data has no record of its votes. Started under its old ID, it could vote
      twice, and acknowledged writes could be lost. Remove it and add it as a new member.
  ru:
    title: "Участник не запускается на новом диске"
    goal: "Верните участника. Просто запускать его нельзя."
    story: |
      09:15  storage  Диск master-1 заменён. Он пустой, как и должно быть.
      09:20  pager    etcdMembersDown: 1 of 3
      09:22  oncall   Пишет already bootstrapped. Поставить state в new?
    debrief: >-
      Участник без данных не помнит, за кого голосовал. Со старым ID он мог бы проголосовать дважды, и
      подтверждённые записи могли бы пропасть. Поэтому его удаляют и добавляют как нового.
