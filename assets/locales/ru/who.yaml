# novatui who: аудит-логи API-серверов.
help.who.short: "Показать, кто удалил или изменил объект"
help.who.long: |-
  Ищет в аудит-логах API-серверов на всех узлах, включая ротированные файлы, и
  показывает, кто, когда и откуда удалил или изменил объект. Находит и удаление
  через namespace, владельца или селектор меток и выводит команду, которая
  восстановит объект. KIND задаётся так же, как в "snapshot get".

  Без объекта показывает, что люди изменили за последний час. Запросы сервисных
  аккаунтов и компонентов Kubernetes пропускаются.

  Работает и при недоступном etcd, ничего не меняет в кластере и никогда не
  выводит тела запросов.
help.flag.who.since: "искать с момента `TIME`: 04:30, yesterday, 90m или 2026-01-31T03:00:00Z (по умолчанию 1h без объекта, иначе все файлы)"
help.flag.who.reads: "показать, кто читал объект, а без объекта — кто из людей читал секреты"
help.flag.who.refused: "показать запросы всех пользователей, отклонённые с кодом 401 или 403"
who.usage.topic: "--reads и --refused нельзя указать вместе; отклонённые чтения показывает каждый из них"
who.usage.object: "«{{.given}}» не в формате KIND [NAMESPACE/]NAME"
who.usage.kind: "novatui who: перед именем нужен тип объекта (kind), например: `novatui who deployment {{.name}}`"
who.usage.slash: "тип объекта (kind) и имя указываются через пробел: `novatui who {{.example}}`"
who.command.config: "прочитать флаги аудита API-сервера"
who.command.search: "поиск в аудит-логе"
who.presence: '{{if eq .presence "exists"}}Объект {{.object}} существует.{{else if eq .presence "terminating"}}Объект {{.object}} удаляется.{{else if eq .presence "absent"}}Объекта {{.object}} нет в etcd.{{else}}etcd не удалось прочитать, поэтому неизвестно, существует ли {{.object}}.{{end}}'
who.user: "{{if .user}}{{.user}}{{else}}(без аутентификации){{end}}{{if .as}} (от имени {{.as}}){{end}}"
who.origin: "{{.time}}{{if .from}}, с адреса {{.from}}{{end}}{{if .client}}, через {{.client}}{{end}}"
who.via: '{{if eq .via "delete"}}его{{else if eq .via "eviction"}}его через eviction{{else if eq .via "collection"}}коллекцию {{.object}}{{else if eq .via "owner"}}его владельца {{.object}}{{else}}его {{.object}}{{end}}'
who.deleted: "Пользователь {{.user}} {{if .done}}удалил{{else}}отправил запрос удалить{{end}} {{.what}}: {{.origin}}."
who.recreated: "После этого объект создали заново."
who.still-exists: "Возможно, это был dry run или etcd с тех пор восстановили из снапшота."
who.maybe-dry-run: "Dry run может выглядеть в логе так же, как удаление."
who.no-response: "Из лога не видно, выполнен ли запрос."
who.uncertain: "Этот запрос — вероятная причина, но проверить это не удалось."
who.flux: "Это Flux: причина, вероятно, в Git, и Flux может удалить объект снова."
who.cause-missing: "Этот контроллер срабатывает при удалении владельца или namespace. Исходный запрос не найден."
who.attempt: "Пользователь {{.user}} {{if .refused}}получил отказ в удалении{{else}}выполнил dry run удаления{{end}} {{.object}}: {{.origin}}."
who.no-deletion: "Запрос на его удаление не найден. Возможно, удаление не попало в перечисленные ниже логи, объект удалили напрямую в etcd, потеряли при восстановлении или не создавали."
who.changed: "Последнее изменение: {{.verb}}, пользователь {{.user}}, {{.origin}}."
who.no-change: "В перечисленных ниже логах нет запросов, которые его изменили."
who.off: "Аудит выключен на всех узлах, запросы не записываются. Чтобы включить его, задайте kube-apiserver флаги --audit-policy-file и --audit-log-path. В static pod нужно смонтировать оба пути, после чего он перезапустится. В K3s и RKE2 флаги задаются в kube-apiserver-arg, в k0s — в spec.api.extraArgs. Шаги и пример политики: https://kubernetes.io/docs/tasks/debug/debug-cluster/audit/"
who.not-searched: "Не удалось прочитать ни один аудит-лог, поэтому запросы неизвестны."
who.recent: "Что люди изменили с {{.since}}:"
who.recent.none: "В перечисленных ниже логах нет изменений, сделанных людьми с {{.since}}."
who.access: "{{if .reads}}Запросов {{if .object}}на чтение {{.object}}{{else}}людей на чтение секретов{{end}}{{else}}Отклонённых запросов{{if .object}} к {{.object}}{{end}}{{end}}{{if .since}} с {{.since}}{{end}} в перечисленных ниже логах: {{.count}}.{{if and .object .count}} Запрос к коллекции (*) мог не затронуть этот объект.{{end}}"
who.access.user: "{{.user}}: {{if .reads}}выполнено{{else}}отклонено{{end}} {{.count}}, последний {{.last}}: {{.objects}}{{if .more}}, …{{end}}"
who.outcome: '{{if eq .outcome "succeeded"}}ok{{else if eq .outcome "dry-run"}}dry run{{else}}{{if eq .outcome "refused"}}отказ{{else if eq .outcome "failed"}}ошибка{{else}}неизвестно{{end}}{{if .code}} ({{.code}}){{end}}{{end}}'
who.more: "Не показано более ранних запросов: {{.count}}. Все выводит -o wide."
who.title.searched: "Где искали:"
who.node: "{{.node}}: {{.text}}"
who.searched: "{{.path}} (файлов: {{.files}}), {{if .from}}с {{.from}} по {{.to}}{{else}}период неизвестен{{end}}"
who.ends-earlier: "{{.path}} заканчивается {{.to}}, раньше запрошенного времени"
who.state: 'поиска не было: {{if eq .state "off"}}аудит выключен{{else if eq .state "not-in-file"}}события аудита идут в stdout, webhook или файл внутри контейнера{{else if eq .state "no-files"}}файла {{.path}} нет{{else if eq .state "no-api-server"}}не найден ни процесс, ни манифест kube-apiserver{{else if eq .state "unreachable"}}узел недоступен: {{.error}}{{else}}{{.error}}{{end}}'
who.incomplete: "поиск неполный: {{.error}}"
who.begins-later: "файлы начинаются с {{.from}}; более ранние запросы неизвестны"
who.policy: '{{if eq .policy "omitted"}}политика аудита исключает эти запросы{{else if eq .policy "may-omit"}}политика аудита может исключать часть этих запросов{{else}}политику аудита прочитать не удалось, она может исключать эти запросы{{end}}'
who.unauthenticated: "запросов с неверными учётными данными (401): {{.count}}"
who.skipped-lines: "подходящих строк, которые оборваны или слишком длинны: {{.count}}"
who.skipped-files: "похожие файлы, в которых поиска не было: {{.paths}}{{if .more}} и ещё {{.more}}{{end}}"
who.truncated: "слишком много совпадений; самые старые отброшены"
who.restore: "{{if .down}}Если объекта не окажется, когда etcd заработает, восстановите{{else}}Восстановите{{end}} {{.object}}{{if .namespace}} с содержимым{{end}} из {{if .live}}истории etcd, которая хранится лишь несколько минут{{else}}снапшота{{end}}{{if .namespace}}. Перед второй командой прочитайте предупреждения первой{{end}}:"
who.no-snapshot: "{{if .partial}}В прочитанных снапшотах объекта нет, но он может быть в других.{{else}}В найденных на узлах снапшотах объекта нет.{{end}} Список снапшотов:"
who.next: "Как отменить последнее удаление:"
who.column.time: "ВРЕМЯ"
who.column.user: "ПОЛЬЗОВАТЕЛЬ"
who.column.verb: "ЗАПРОС"
who.column.object: "ОБЪЕКТ"
who.column.result: "РЕЗУЛЬТАТ"
who.column.from: "ОТКУДА"
who.column.client: "КЛИЕНТ"
who.column.node: "УЗЕЛ"
ui.snapshots.key.who: "кто изменил"
ui.snapshots.busy.who: "Поиск в аудит-логах…"
ui.snapshots.failed.who: "Поиск в аудит-логах не удался"
ui.snapshots.title.who: "Кто это сделал"
ui.snapshots.who.searched: "Где искали:"
who.person:
  one: "{{.user}}: {{.n}} изменение{{if .deletions}} (удалений: {{.deletions}}){{end}}, последнее {{.last}}: {{.objects}}{{if .more}}, …{{end}}"
  few: "{{.user}}: {{.n}} изменения{{if .deletions}} (удалений: {{.deletions}}){{end}}, последнее {{.last}}: {{.objects}}{{if .more}}, …{{end}}"
  many: "{{.user}}: {{.n}} изменений{{if .deletions}} (удалений: {{.deletions}}){{end}}, последнее {{.last}}: {{.objects}}{{if .more}}, …{{end}}"
  other: "{{.user}}: {{.n}} изменения{{if .deletions}} (удалений: {{.deletions}}){{end}}, последнее {{.last}}: {{.objects}}{{if .more}}, …{{end}}"
who.more-people: "других пользователей: {{.count}}"
who.lost: "Узнать, чьи изменения пропадут (самые ранние могли попасть в снапшот): `novatui who --since {{.since}}`"
ui.plan.who.title: "Чьи изменения будут потеряны"
ui.plan.who.uncertain: "Возможно, будут потеряны. Снапшот сделан {{if .to}}между {{.from}} и {{.to}}{{else}}не раньше {{.from}}{{end}}, поэтому самые ранние из этих изменений могли в него попасть:"
ui.plan.who.all: "Изменения контроллеров и сервисных аккаунтов тоже будут потеряны, здесь их нет. Показать каждый запрос: `{{.command}}`"
