# Снапшоты, каталоги данных и объекты в них (novatui snapshot).
copies.member: "(live)"
copies.none: "Снапшоты и каталоги данных не найдены."
copies.none-here: "В {{.folders}} не найдено снапшотов и каталогов данных."
copies.many-here: "в {{.folder}} больше {{.n}} снапшотов: укажите каталог, где их меньше"
copies.unseen: "Поиск на {{.node}} не завершён: {{.why}}"
copies.silent: "ни один участник не отвечает, текущие данные прочитать нельзя"

copies.absent: "{{.path}} не существует"
copies.folder: "{{.path}} — это каталог. Укажите снапшот в нём{{if .file}}: {{.file}}{{end}}"
copies.no-file: "live — не файл: состояние кластера покажет novatui diagnose"

copies.col.as-of: "ДАННЫЕ НА"
copies.as-of.bound: "ДАННЫЕ НА — последний heartbeat Kubernetes в копии. Часть копий сохранена позже, и в них могут быть более поздние записи."
copies.col.copy: "СНАПШОТ"
copies.col.keys: "КЛЮЧЕЙ"
copies.col.size: "РАЗМЕР"
copies.col.differs: "ОТЛИЧИЯ ОТ LIVE"
copies.col.sealed: "НУЖЕН КЛЮЧ"
copies.col.beside: "СОХРАНЕНО ВМЕСТЕ"
copies.col.change: "ИЗМЕНЕНИЕ"
copies.col.kind: "KIND"
copies.col.n: "ОБЪЕКТОВ"
copies.col.namespaces: "ТОП NAMESPACE"
copies.col.namespace: "NAMESPACE"
copies.col.name: "ИМЯ"

copies.state.whole: "цел"
copies.state.torn: "обрезан"
copies.state.damaged: "повреждён"
copies.state.unreadable: "в таком виде не читается"
copies.state.growing: "ещё пишется"
copies.unread: "не прочитан"
copies.doubt: "недоверенный"

copies.differs.nothing: "те же объекты"
copies.differs.unknown: "не сравнивался"
copies.differs.foreign: "другой кластер"
copies.beside: "{{if .masters}}файлы узлов: {{.masters}}{{end}}{{if and .masters .starvault}}, {{end}}{{if .starvault}}StarVault{{end}}"

copies.sound: "{{.path}}: снапшот проверен. Ревизия {{.revision}}, ключей {{.keys}}, {{.size}}{{if .version}}, формат данных etcd {{.version}}{{end}}.{{if .kubernetes}} Кластер создан {{.created}}{{if .known}}, {{if .idle}}последний heartbeat Kubernetes{{else}}данные на{{end}} {{.time}}{{end}}.{{else}} Читаемых данных Kubernetes в нём нет.{{end}}{{if not .hash}} Контрольной суммы нет, как у любой скопированной базы: позднейшее повреждение на диске может остаться незамеченным.{{end}}"
copies.needs-key:
  one: "В нём зашифрован {{.n}} объект: API-серверам нужен ключ {{.key}} ({{.provider}}) в конфигурации шифрования."
  few: "В нём зашифрованы {{.n}} объекта: API-серверам нужен ключ {{.key}} ({{.provider}}) в конфигурации шифрования."
  many: "В нём зашифровано {{.n}} объектов: API-серверам нужен ключ {{.key}} ({{.provider}}) в конфигурации шифрования."
  other: "В нём зашифровано {{.n}} объекта: API-серверам нужен ключ {{.key}} ({{.provider}}) в конфигурации шифрования."
copies.pair.flawed: "Бэкап неполный: {{.why}}."
copies.pair.unseen: "Не удалось проверить файлы, сохранённые вместе со снапшотом: {{.why}}"

copies.there: "{{.path}} уже существует, а novatui не перезаписывает файлы"
copies.unsound: "снапшот с {{.node}} не прошёл проверку и не сохранён"
copies.saved: "Снапшот снят с {{.node}}."

copies.put: "Снапшот скопирован на {{.node}}. Чтобы восстановить из него:"

copies.holds:
  one: "{{.copy}}{{if .known}} (состояние на {{.time}}){{end}}: {{.n}} объект{{if .namespace}} в namespace {{.namespace}}{{end}}."
  few: "{{.copy}}{{if .known}} (состояние на {{.time}}){{end}}: {{.n}} объекта{{if .namespace}} в namespace {{.namespace}}{{end}}."
  many: "{{.copy}}{{if .known}} (состояние на {{.time}}){{end}}: {{.n}} объектов{{if .namespace}} в namespace {{.namespace}}{{end}}."
  other: "{{.copy}}{{if .known}} (состояние на {{.time}}){{end}}: {{.n}} объекта{{if .namespace}} в namespace {{.namespace}}{{end}}."
copies.changed-last: "Последние изменения: {{.objects}}"

copies.foreign: "{{.from}} и {{.to}} — от разных кластеров Kubernetes: один создан {{.first}}, другой {{.second}}"
copies.diff.from: "Что изменится от {{.from}}{{if .known}} (состояние на {{.since}}){{end}} к {{.to}}{{if .known}} (состояние на {{.time}}){{end}}:"
copies.diff.from-revision: "Что изменится от {{.from}} (ревизия {{.first}}) к {{.to}} (ревизия {{.second}}):"
copies.diff.same: "Объекты Kubernetes не отличаются. Остальные ключи не сравниваются."
copies.diff.if-restored: "Если восстановить кластер из него, {{.changes}}"
copies.diff.parts: "{{.parts}}."
copies.diff.disks:
  one: "{{.parts}}. Среди них {{.n}} PersistentVolume: его диск и данные на нём останутся как есть."
  few: "{{.parts}}. Среди них {{.n}} PersistentVolume: их диски и данные на них останутся как есть."
  many: "{{.parts}}. Среди них {{.n}} PersistentVolume: их диски и данные на них останутся как есть."
  other: "{{.parts}}. Среди них {{.n}} PersistentVolume: их диски и данные на них останутся как есть."
copies.diff.back.removed:
  one: "{{.n}} объект будет удалён"
  few: "{{.n}} объекта будут удалены"
  many: "{{.n}} объектов будут удалены"
  other: "{{.n}} объекта будут удалены"
copies.diff.back.changed:
  one: "{{.n}} объект вернётся к прежнему состоянию"
  few: "{{.n}} объекта вернутся к прежнему состоянию"
  many: "{{.n}} объектов вернутся к прежнему состоянию"
  other: "{{.n}} объекта вернутся к прежнему состоянию"
copies.diff.back.added:
  one: "{{.n}} удалённый объект будет восстановлен"
  few: "{{.n}} удалённых объекта будут восстановлены"
  many: "{{.n}} удалённых объектов будут восстановлены"
  other: "{{.n}} удалённых объекта будут восстановлены"
copies.diff.forward.removed:
  one: "{{.n}} объект удалён"
  few: "{{.n}} объекта удалены"
  many: "{{.n}} объектов удалены"
  other: "{{.n}} объекта удалены"
copies.diff.forward.changed:
  one: "{{.n}} объект изменён"
  few: "{{.n}} объекта изменены"
  many: "{{.n}} объектов изменены"
  other: "{{.n}} объекта изменены"
copies.diff.forward.added:
  one: "{{.n}} объект создан"
  few: "{{.n}} объекта созданы"
  many: "{{.n}} объектов созданы"
  other: "{{.n}} объекта созданы"
restore.lost.objects: "Объекты Kubernetes в сравнении с самыми свежими найденными данными: {{.objects}}"
copies.diff.back.removed.done:
  one: "{{.n}} объект удалён"
  few: "{{.n}} объекта удалены"
  many: "{{.n}} объектов удалены"
  other: "{{.n}} объекта удалены"
copies.diff.back.changed.done:
  one: "{{.n}} объект вернулся к прежнему состоянию"
  few: "{{.n}} объекта вернулись к прежнему состоянию"
  many: "{{.n}} объектов вернулись к прежнему состоянию"
  other: "{{.n}} объекта вернулись к прежнему состоянию"
copies.diff.back.added.done:
  one: "{{.n}} удалённый объект восстановлен"
  few: "{{.n}} удалённых объекта восстановлены"
  many: "{{.n}} удалённых объектов восстановлены"
  other: "{{.n}} удалённых объекта восстановлены"
copies.change.forward.removed: "удалён"
copies.change.forward.changed: "изменён"
copies.change.forward.added: "добавлен"
copies.more:
  one: "… и ещё {{.n}} (все — в -o wide)"
  few: "… и ещё {{.n}} (все — в -o wide)"
  many: "… и ещё {{.n}} (все — в -o wide)"
  other: "… и ещё {{.n}} (все — в -o wide)"

copies.hint.unread: "подробности о файле покажет `novatui snapshot verify`"
copies.hint.foreign: "какие снапшоты относятся к одному кластеру, покажет `novatui snapshot list`"

help.snapshot.short: "Проверить, сравнить и просмотреть снапшоты etcd"
help.snapshot.long: |-
  Проверяет и сравнивает снапшоты etcd, извлекает из них объекты: удалённое можно
  вернуть без восстановления всего кластера. Кластеры не меняются; put и fetch
  записывают файл на узел.

  SOURCE — это файл на этой машине, сжатый или нет; "-" — стандартный ввод;
  УЗЕЛ:ПУТЬ — файл на узле; live — текущие данные кластера. Подключение к кластеру
  нужно только в двух последних случаях. АРХИВ#ФАЙЛ выбирает одну из нескольких
  баз в архиве. Из каталога на этой машине берётся последний целый снапшот.
help.snapshot.list.short: "Показать снапшоты и каталоги данных на узлах"
help.snapshot.list.long: |-
  Ищет на всех узлах снапшоты, копии баз, переименованные и текущие каталоги
  данных. Для каждого показывает, на какой момент данные, целы ли они и чем
  отличаются. С DIR ищет в каталогах этой машины, например на смонтированном
  диске, и к узлам не подключается.

  ОТЛИЧИЯ ОТ LIVE — сколько объектов с тех пор добавлено (+), изменено (~) и
  удалено (-); если ни один участник не работает, сравнение идёт с новейшими данными.
  «недоверенный» — файл мог записать другой пользователь. -o wide показывает все
  столбцы и полные пути.

  В Nova показывает также, когда её задание бэкапа последний раз выполнилось
  успешно и куда оно пишет.

  Вывод (-o): table, wide, json (схема novatui/snapshots/v1).
  Код выхода: как у diagnose.
help.snapshot.verify.short: "Проверить, годится ли файл для восстановления"
help.snapshot.verify.long: |-
  Проверяет контрольную сумму etcd и каждую страницу базы, как bbolt check, и
  определяет кластер. Формат определяется по содержимому: без сжатия,
  gzip, zstd, xz, bzip2, lz4, zlib, zip и tar, в том числе вложенные. "-" читает
  стандартный ввод.

  У снапшота StarVault проверяет контрольные суммы и показывает, сколько нужно
  частей ключа. С --shares-file или --ask-shares проверяет без сервера, открывают
  ли они его: если нет, код выхода 1. В JSON результат лежит в "starvault".

  Лимиты на файл: 16 ГиБ после распаковки (NOVATUI_MAX_UNPACKED_SIZE) и 10000
  файлов в архиве (NOVATUI_MAX_ARCHIVE_ENTRIES).

  Вывод (-o): text, json (схема novatui/verify/v1).
  Код выхода: 0, если все файлы прошли проверку; 1, если хотя бы один не прошёл;
  2, если файл не читается.
help.snapshot.put.short: "Проверить снапшот и скопировать на узел для восстановления"
help.snapshot.put.long: |-
  Копирует снапшот с этой машины на узел для восстановления. Снапшот проверяется до
  и после передачи. FILE может быть "-": стандартный ввод, например от клиента
  объектного хранилища. Файлы не перезаписываются, новый доступен только root.

  По умолчанию PATH — первый из каталогов, где ищутся снапшоты.

  Вывод (-o): path.
help.snapshot.show.short: "Показать объекты Kubernetes в снапшоте"
help.snapshot.show.long: |-
  Считает объекты в SOURCE по kind и показывает изменённые последними. С --namespace
  выводит объекты одного namespace.

  Вывод (-o): table, wide, json (схема novatui/objects/v1, все объекты).
help.snapshot.diff.short: "Сравнить объекты в двух снапшотах"
help.snapshot.diff.long: |-
  Показывает, как меняются объекты Kubernetes от первого SOURCE ко второму.
  "diff live ФАЙЛ" покажет, что сделает восстановление из файла. Event и Lease
  в таблицу не входят: они меняются постоянно.
  Пометки: - удалён, + добавлен, ~ изменён. Объект, который только перешифрован, не
  выводится, если его ключи найдены (как в "snapshot get"). Значения не выводятся.
  --until относится ко второму SOURCE, а если live указан только вторым, то к первому.

  Вывод (-o): table, wide, json (схема novatui/diff/v1: removed, added и changed, все
  объекты).
help.flag.namespace: "показать объекты этого `NAMESPACE`"
cmd.snapshot.status.other-history: "другая история"
