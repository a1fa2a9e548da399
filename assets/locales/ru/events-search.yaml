# novatui events search: события безопасности платформы в OpenSearch.
help.events.search.short: "Найти в OpenSearch события за время инцидента"
help.events.search.long: |-
  Найти события безопасности через API OpenSearch по адресу URL и вывести их от старых
  к новым. Источники: kubernetes (лог аудита), starvault, starvault-server, neuvector,
  kubelet, scheduler и novatui. Источники, от которых за этот период ничего нет,
  перечисляются отдельно: возможно, их логи не попадают в OpenSearch.

  Источники и типы событий заданы запросами в справочнике. Если ваш сборщик логов
  переименовывает поля, исправьте вывод --print-catalog и передайте его в --catalog.

  Учётной записи нужны права на чтение индексов и кластерное право
  indices:data/read/scroll*. Код возврата равен 0, даже если ничего не найдено, и 1,
  если поиск не удался или охватил не все шарды.

  Вывод (-o): table, wide, json (схема novatui/event-search/v1).
help.flag.search-since: "начало периода, `TIME` (по умолчанию за час до конца)"
help.flag.search-until: "конец периода, `TIME` (по умолчанию сейчас)"
help.flag.search-source: "только эти источники, `NAMES`"
help.flag.search-kind: "только эти типы событий, `NAMES`"
help.flag.search-query: "дополнительное условие `QUERY` в синтаксисе Lucene"
help.flag.search-index: "шаблон имён индексов, `PATTERN`"
help.flag.search-limit: "вывести не больше `N` последних событий"
help.flag.search-catalog: "`FILE` в формате YAML со своими источниками и типами"
help.flag.search-print-catalog: "вывести встроенные источники и типы событий"
events.search.arg: "URL OpenSearch"
events.search.col.time: "ВРЕМЯ"
events.search.col.source: "ИСТОЧНИК"
events.search.col.kind: "ТИП"
events.search.col.user: "ПОЛЬЗОВАТЕЛЬ"
events.search.col.host: "ХОСТ"
events.search.col.event: "СОБЫТИЕ"
events.search.col.index: "ИНДЕКС"
events.search.found: "Найдено событий с {{.since}} по {{.until}}: {{.total}}."
events.search.limited: "Показаны только последние ({{.shown}}). Увеличьте --limit или сузьте поиск: --until, --source, --kind, --query."
events.search.unseen: "За этот период нет никаких данных от источников: {{.sources}}. Возможно, их логи не попадают в эти индексы или поля называются не так, как в справочнике: `novatui events search --print-catalog`"
events.search.incomplete: "результат неполный: OpenSearch выполнил поиск не по всем шардам ({{.reason}})"
events.search.bad-catalog: "ошибка в справочнике {{.path}}: {{.why}}"
events.search.catalog.empty: "нужны поля time_field и sources"
events.search.catalog.source: "источнику {{.name}} нужны поля query, summary и kinds с запросом для каждого типа"
events.search.unknown-name: "у {{.flag}} нет значения «{{.given}}»; возможные: {{.names}}"
events.search.period: "время --since должно быть раньше --until"
events.search.hint.limit: "укажите число от 1 до {{.max}}"
events.search.hint.permissions: "Учётной записи нужны права на чтение индексов и кластерное право indices:data/read/scroll*. Если ей доступны не все индексы, перечислите доступные в --index."
events.search.hint.request: "Проверьте --index, --query и --catalog. Если OpenSearch перегружен, сократите список индексов или период."
