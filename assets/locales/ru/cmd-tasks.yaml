# Команды, решающие задачу за один вызов: status, backup, undelete и по одной на процедуру.
help.group.common: "Основные команды:"
help.group.inspect: "Диагностика:"
help.status.short: "Показать состояние кластера, причину и нужную команду"
help.status.long: |-
  Выводит состояние кластера, причину и команду для восстановления, а затем участников
  и главные факты. На работающем узле только обновляет запись, с которой сравнивает
  novatui changes.

  С -o wide выводит также все факты, последние изменения, другие варианты и снапшоты.
  Флаги, JSON и коды выхода такие же, как у diagnose.
help.backup.short: "Сделать и проверить бэкап (то же, что snapshot save)"
help.restore.short: "Восстановить кластер из снапшота и записей после него"
help.defrag.short: "Дефрагментировать базы после compaction, освободив место"
help.restart.short: "Перезапустить неработающих участников"
help.rejoin.short: "Заменить участника с непригодными данными"
help.salvage.short: "Восстановить кластер с уцелевшего узла при потере кворума"
help.join.short: "Добавить в кластер узел без etcd"
help.remove.short: "Удалить участников, чьи узлы потеряны навсегда"
help.readdress.short: "Обновить адреса участников после смены адресов узлов"
help.renew.short: "Обновить сертификаты: истекающие, пропавшие или неверные"
help.relieve.short: "Освободить диск или синхронизировать часы"
help.postrestore.short: "Завершить восстановление: рестарт kubelet, тест Kubernetes"
help.procedure.long: |-
  Это "novatui plan" и "novatui apply" в одной команде, с теми же проверками и
  блокировкой. Она показывает шаги и потери данных, запрашивает подтверждение и
  выполняет план. С --dry-run только выводятся все команды плана.

  План, который удаляет участника, заменяет каталог данных или удаляет объект Node
  (postrestore --delete-node), подтверждается именем кластера, любой другой — словом
  «да». Без терминала, с --batch или с -o json ничего не меняется, пока не указан
  --confirm. В K3s, RKE2 и k0s выводятся шаги для ручного выполнения, код выхода — 3.

  Вывод (-o): text, json (по событию на строку в stdout, схема novatui/event/v1).
  Сигналы и коды выхода те же, что у apply.
help.flag.confirm-repair: "полное имя кластера `CLUSTER`: выполнить без вопроса"
usage.hint.restore: "укажите файл, каталог или NODE:PATH. Список снапшотов: `novatui snapshot list`"
usage.hint.as-file: "{{.more}}\nесли это имя каталога, укажите ./{{.given}}"
cmd.confirm.yes: "Выполнить {{.procedure}} в кластере {{.cluster}}? Для подтверждения введите «да»:"
cmd.confirm.declined: "Не подтверждено; ничего не изменено."
cmd.confirm.unattended: "Ничего не изменено. Чтобы выполнить план без вопроса, добавьте --confirm={{.cluster}}"

cmd.left.stopped: "etcd остановлен на {{.nodes}}."
cmd.left.unseen: "Состояние etcd на {{.nodes}} неизвестно."
cmd.left.unknown: "Состояние кластера неизвестно: проверить его после операции не удалось. Проверить: `novatui diagnose`"

help.undelete.short: "Вернуть удалённый namespace или объект как YAML для kubectl"
help.undelete.long: |-
  Находит последнюю версию удалённого объекта или namespace со всем содержимым.
  novatui ищет в недавних ревизиях etcd, затем в WAL участников, затем в пяти самых
  новых снапшотах этого кластера и называет источник. С --from или --until читается
  только указанный источник, как в "novatui snapshot get". В терминале для
  существующего namespace подразумевается --deleted-only.

  Кластер только читается: объекты создаёте вы выведенными командами kubectl.
  В терминале YAML сохраняется в файл, доступный только вам, иначе идёт в stdout.
  Он содержит значения секретов. Данные томов в etcd не хранятся.

  Вывод (-o): yaml.
  Код выхода: 1, если вывод неполный; 2, если объект ещё существует, не найден или
  не расшифрован.
help.flag.undelete-from: "читать только источник `SOURCE`: снапшот, каталог бэкапов, NODE:PATH или live"
help.flag.undelete-deleted-only: "вернуть только объекты, недавно удалённые из namespace"
cmd.undelete.exists: "{{.object}} существует в кластере"
cmd.undelete.hint.exists: "{{if .namespace}}получить объекты, недавно удалённые из него:\n`{{.contents}}`\n{{end}}если объект удалили и создали заново, получите прежний:\n`{{.again}}`"
cmd.undelete.deleted-only.usage: "--deleted-only подходит только для namespace работающего кластера, без --from и --until"
cmd.undelete.nothing-deleted: "в недавних ревизиях etcd нет объектов namespace {{.name}}, которые нужно вернуть"
cmd.undelete.hint.older: "Объект, удалённый до последнего compaction, нужно запросить по имени. Если удалили и создали заново сам namespace, получите прежний:\n`{{.again}}`"
cmd.undelete.terminating: "{{.object}} ещё удаляется. Дождитесь конца удаления, прежде чем создавать объект заново."
cmd.undelete.not-live: "В недавних ревизиях etcd {{if .partly}}есть только часть{{else}}нет{{end}} {{.object}}."
cmd.undelete.no-replay: "Получить из WAL не удалось: {{.why}}"
cmd.undelete.from.live: "Источник: недавние ревизии etcd."
cmd.undelete.from.contents: "Источник: недавние ревизии etcd. В выводе только объекты, удалённые из namespace {{.name}} после последнего compaction."
cmd.undelete.from.wal: "Источник: WAL, непосредственно перед удалением (ревизия {{.revision}})."
cmd.undelete.from.snapshot: "Источник: снапшот {{.name}}{{if .dated}}, состояние на {{.time}} UTC{{end}}. Более поздних изменений в нём нет."
cmd.undelete.not-found: "объект {{.object}} не найден (просмотрено снапшотов: {{.count}})"
cmd.undelete.hint.not-found: "проверьте kind и NAMESPACE/NAME или укажите другой бэкап в --from. Список снапшотов: `novatui snapshot list`"
cmd.undelete.saved: "Сохранено в {{.path}} (объектов: {{.count}}).{{if .secret}} В файле есть секреты: удалите его, когда закончите.{{end}}"
cmd.undelete.not-done: "Данные томов не хранятся в etcd и не возвращаются. novatui не менял кластер: объекты вернутся, когда вы создадите их через kubectl."
cmd.undelete.lab: "На стенде нет API-сервера: kubectl работает только в тренировках, которые его запускают, например namespace-gone."
