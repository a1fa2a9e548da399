level: 3
faults:
  - { name: disks-back }
causes: [data-parted]
repairs: [salvage]
text:
  en:
    title: "Two nodes were restored from disk snapshots"
    goal: "Find out which member has the right data."
    story: |
      13:00  storage  Volumes of master-1 and master-2 restored from last night.
      13:05  pager    etcdMembersDown: 1 of 3
      13:07  oncall   Two are healthy and agree, so the third must be the broken one. Wipe it?
    debrief: >-
      The majority had the older data. Those two agreed with each other and served yesterday's state, while
      the odd member had every write since. Having quorum does not mean having the right data: compare the
      contents before you replace any.
  ru:
    title: "Два узла восстановили из снапшотов дисков"
    goal: "Выясните, у кого верные данные."
    story: |
      13:00  storage  Тома master-1 и master-2 восстановлены на прошлую ночь.
      13:05  pager    etcdMembersDown: 1 of 3
      13:07  oncall   Два исправны и совпадают, значит, сломан третий. Очистить его?
    debrief: >-
      Старые данные оказались у большинства. Два участника совпадали друг с другом и отдавали вчерашнее
      состояние, а все новые записи были у третьего. Кворум не гарантирует верных данных: сравните
      содержимое, прежде чем что-то заменять.
