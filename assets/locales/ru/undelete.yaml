# snapshot get: объекты из снапшота в виде манифестов.
help.snapshot.get.short: "Вывести удалённый объект как YAML для kubectl"
help.snapshot.get.long: |-
  Выводит объект из снапшота или namespace со всем содержимым как YAML для
  "kubectl create -f -". В live находятся и объекты, удалённые за последние 5–10
  минут. Если kind есть в двух API-группах, укажите группу: databases.example.com.

  С --until на снапшот сначала накатываются WAL участников, и объект возвращается в
  последней версии, даже если его нет ни в одном бэкапе. Для live и каталога снапшот
  выбирает novatui. Кластер только читается.

  В stderr перечислено, что пропущено или изменено, какие права вернутся и какими
  командами восстановить объекты и подключить их тома. Для namespace сохраните вывод
  в файл и сначала прочитайте этот список. Завершённые Job пропускаются, остальные
  возвращаются приостановленными.

  Секреты выводятся со значениями. Зашифрованные объекты расшифровываются ключами из
  --encryption-config, из каталога снапшота или с узлов. KMS не поддерживается.

  Вывод (-o): yaml.
  Код выхода: 1, если вывод неполный; 2, если объект не найден, не расшифрован, его
  kind неоднозначен или WAL не доходят до POINT.
copies.encrypted: "объект зашифрован ключом «{{.key}}» ({{.provider}}) из конфигурации шифрования API-серверов"
copies.secret: "в выводе есть Secret, и его значения оказались бы на экране"
copies.unknown-kind: "novatui не умеет декодировать {{.kind}} версии {{.version}}"
copies.no-object: "в {{.copy}} нет {{.kind}} {{.name}}"
copies.hint.secret: "перенаправьте вывод в файл, доступный только вам, или передайте его в `kubectl create -f -`"
copies.hint.namespace: "объект с таким именем есть в другом namespace: `{{.name}}`\n{{.more}}"
copies.hint.no-object: "{{if .live}}кластер хранит удалённые объекты только 5–10 минут; более старые снапшоты найдёт `novatui snapshot list`{{else}}объекты снапшота покажет `novatui snapshot show SOURCE --namespace NAMESPACE`{{end}}"

undelete.ambiguous: "{{.kind}} неоднозначно: объект с таким именем есть в {{.kinds}}"
undelete.hint.ambiguous: "укажите нужную API-группу, например:\n`{{.command}}`"
undelete.unreadable: "восстановить нельзя: {{.why}}"
undelete.hint.unreadable: "прочитать его может только API-сервер: восстановите снапшот в запасной кластер с той же конфигурацией шифрования и выгрузите объект через kubectl"
undelete.incomplete: "вывод неполный: список недостающих объектов приведён выше"
undelete.hint.incomplete: "сначала создайте недостающие объекты, иначе оператор может сгенерировать вместо них новые пароли. Для зашифрованного объекта укажите конфиг шифрования того времени в --encryption-config; при KMS восстановите снапшот в запасной кластер"

undelete.note: "{{.object}}: {{.text}}"
undelete.bookkeeping: "Удалены поля, которые заполняет кластер: status, UID, метки времени, managedFields, сгенерированные селекторы и служебные аннотации."
undelete.title.recreated: "Пропущены объекты, которые создают контроллеры (их история не вернётся):"
undelete.title.skipped: "Пропущено намеренно:"
undelete.title.changed: "Изменено:"
undelete.title.warnings: "Проверьте перед восстановлением:"
undelete.title.steps: "Для восстановления сохраните вывод в FILE и выполните по порядку:"
undelete.title.missing: "В выводе не хватает:"

undelete.skip.finished: "уже завершился и запустился бы снова. Чтобы всё же вывести его:"
undelete.skip.finished.again: "тоже завершился:"

undelete.edit.owner: "удалены ownerReferences на {{.owners}}, иначе объект удалил бы сборщик мусора. Владельца не будет, пока объект не подхватит контроллер."
undelete.edit.owner.again: "удалены ownerReferences на {{.owners}}."
undelete.edit.suspended: "приостановлен, потому что {{if .finished}}уже завершился{{else}}с тех пор мог завершиться{{end}}. Чтобы запустить его заново:"
undelete.edit.suspended.again: "тоже приостановлен. Чтобы запустить заново:"
undelete.edit.gated: "удерживается через scheduling gate: он одноразовый и мог уже завершиться. Чтобы запустить его заново:"
undelete.edit.gated.again: "тоже удерживается. Чтобы запустить заново:"
undelete.edit.node: "убрано поле nodeName {{.node}}; узел выберет планировщик."
undelete.edit.node.again: "убрано поле nodeName {{.node}}."
undelete.edit.node.many: "Убрано поле nodeName (объектов: {{.count}}); узлы выберет планировщик."
undelete.edit.ephemeral: "удалены эфемерные контейнеры: в новом Pod они недопустимы."
undelete.edit.cluster-ip: "удалён clusterIP {{.ip}}. Адрес был выделен автоматически, кластер выделит новый."
undelete.edit.cluster-ip.again: "удалён clusterIP {{.ip}}."
undelete.edit.cluster-ip.many: "Удалён clusterIP (объектов Service: {{.count}}). Адреса были выделены автоматически, кластер выделит новые."
undelete.edit.token: "старый токен удалён: после удаления ServiceAccount или Secret он недействителен. Kubernetes выпустит новый; передайте его клиентам, которым доступ ещё нужен."
undelete.edit.token-references: "удалены ссылки на сгенерированные токены {{.names}}."
undelete.edit.claim: "из claimRef удалён UID, чтобы том привязался к заново созданному PVC {{.claim}}."
undelete.edit.version: "преобразован из v1beta1, в которой хранится, в v1."

undelete.warn.binding: "выдаёт {{.role}}; кому: {{if .subjects}}{{.subjects}}{{else}}никому{{end}}. Если с тех пор доступ отозвали, уберите привязку из вывода."
undelete.warn.binding.again: "выдаёт {{.role}}; кому: {{if .subjects}}{{.subjects}}{{else}}никому{{end}}."
undelete.warn.role: "содержит прежние правила, в том числе отозванные с тех пор."
undelete.warn.cluster-binding: "выдаёт ClusterRole {{.role}}; кому: {{.subjects}}. Это объект уровня кластера, в выводе его нет; если он ещё существует, доступ вернётся вместе с аккаунтом. Если его удалили по ошибке:"
undelete.warn.cluster-binding.again: "выдаёт ClusterRole {{.role}}; кому: {{.subjects}}. Если удалён по ошибке:"
undelete.warn.crd: "объект уровня кластера, в выводе его нет. Его ресурсы вернутся без status, и оператор сочтёт их новыми. Если CRD тоже удалён, сначала создайте его из вывода команды:"
undelete.warn.crd.again: "то же, если удалён:"
undelete.warn.retained: "том {{.volume}} сохраняется (Retain), его подключит один из шагов ниже. Если объект PersistentVolume тоже удалён, создайте его из вывода команды:"
undelete.warn.retained.again: "том {{.volume}} сохраняется. Если его объект удалён:"
undelete.warn.reclaimed: "{{if .known}}у тома {{.volume}} была политика {{.policy}}, поэтому данные, вероятно, удалены вместе с PVC{{else}}неизвестно, существует ли ещё том {{.volume}}{{end}}. Данных томов в etcd нет. Без этого тома PVC останется в Pending: восстановите том из его бэкапа или уберите spec.volumeName, чтобы получить пустой. Если том ещё есть и находится в состоянии Released:"
undelete.warn.reclaimed.again: "том {{.volume}}, {{if .known}}вероятно{{else}}возможно{{end}}, удалён. Если он в состоянии Released:"
undelete.warn.addresses: "оставлено без изменений: {{.addresses}}. Если kubectl сообщит, что значение занято или вне диапазона, уберите его из вывода."
undelete.warn.addresses.again: "оставлено без изменений: {{.addresses}}."
undelete.warn.addresses.many: "Адреса и порты оставлены без изменений (объектов Service: {{.count}}). Если kubectl сообщит, что значение занято или вне диапазона, уберите его из вывода."
undelete.warn.load-balancer: "новый балансировщик может получить другой внешний адрес."
undelete.warn.endpoints: "селектора нет, поэтому Kubernetes не создаст Endpoints заново. Чтобы вывести их:"
undelete.warn.finished: "уже завершился и после создания запустится снова."
undelete.warn.terminating: "на момент снапшота объект уже удалялся."
undelete.warn.shadowed: "объект с тем же именем в другой API-группе, в выводе его нет. Чтобы вывести его:"
undelete.warn.live: "в выводе есть существующие объекты и всё, что удалено после последнего compaction, даже намеренно. Удалённое раньше и прежнее состояние пересозданных объектов есть только в снапшотах."
undelete.warn.no-namespace: "объект Namespace не найден, его метки и аннотации неизвестны. Если его нет в кластере:"

undelete.missing.terminating: "на момент снапшота он уже удалялся, и части объектов могло не быть. Возьмите более старый снапшот:"
undelete.missing.compacted: "часть истории удаления уже стёрта (compaction), сколько объектов не хватает, неизвестно. Возьмите снапшот и WAL:"

undelete.step.release: "Освободите том {{.volume}} для его PVC. Патч сработает, только если том в состоянии Released:"
undelete.step.release.again: "Освободите том {{.volume}}:"
undelete.step.create: "Создайте объекты. Уже существующие не изменятся:"
undelete.step.namespace: "Создайте только namespace:"
undelete.step.account: "Верните настройки ServiceAccount default. Их получат только поды, созданные после этого:"
undelete.step.rest: "Создайте остальные объекты. Ошибка AlreadyExists для namespace и ServiceAccount default ожидаема:"
undelete.title.deleted: "Удалены из кластера и попали в YAML. Уберите из него те, что раньше удалили намеренно:"
undelete.title.deleted-last: "Удалены последними и попали в YAML:"
undelete.title.deleted-earlier: "Удалены раньше и тоже попали в YAML. Уберите из него те, что удалили намеренно:"
undelete.title.existing: "Ещё существуют в кластере и тоже есть в выводе (kubectl create их не изменит):"
cmd.undelete.uncompared: "Не удалось проверить, какие из объектов ещё существуют: {{.why}}"
