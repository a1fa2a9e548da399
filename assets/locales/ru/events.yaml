# novatui events: события аудита операций и их отправка в OpenSearch.
help.events.short: "Вывести события аудита, отправить их в OpenSearch или найти там"
help.events.long: |-
  Вывести события аудита строками JSON в формате Elastic Common Schema (ECS): кто
  какую операцию выполнил, что она изменила и какие проверки были обойдены. Команд,
  их вывода и значений в событиях нет. Оператор указан по данным его же процесса и
  ничем не подтверждён; в операциях прежних версий он не записан.

  Без RUN выводятся все операции, сохранённые на этой машине, начиная с самой старой.
  С --cluster или --nodes выводятся только операции этого кластера.

  Без RUN выводятся и события этой машины: каждый бэкап, каждый показ или сохранение
  Secret командой или в интерфейсе и каждый "starvault unseal". Чтение Secret командой
  из локального файла не относится ни к одному кластеру.

  С --send события не выводятся, а записываются в помесячные индексы novatui-YYYY.MM.
  Повторная отправка не создаёт дубликатов. Учётной записи нужно кластерное право
  indices:data/write/bulk и права на создание индексов novatui-* и запись в них. Если
  шаблона индекса нет, он сначала устанавливается. Если прав на это нет, администратор
  должен отправить вывод --template запросом PUT в /_index_template/novatui.

  Код возврата равен 1, если не удалось прочитать операцию или запись о команде либо
  событие не доставлено.

  Вывод (-o): json, по событию в строке (схема novatui/audit/v1).
help.flag.events-template: "вывести шаблон индекса OpenSearch"
help.flag.events-send: "отправить события в API OpenSearch по адресу `URL`"
help.flag.events-user: "имя пользователя OpenSearch (`NAME`)"
help.flag.events-password-file: "файл `FILE` с паролем этого пользователя в первой строке"
help.flag.events-token-file: "файл `FILE` с bearer-токеном"
help.flag.events-cacert: "PEM-файл `FILE` с CA OpenSearch (по умолчанию системные CA)"
help.flag.events-cert: "PEM-файл `FILE` с клиентским сертификатом"
help.flag.events-key: "PEM-файл `FILE` с его закрытым ключом (по умолчанию файл из --cert)"

# Поле message события; выгружается всегда на английском.
events.run-started: "Операция начата: {{.title}}"
events.run-resumed: "Операция продолжена: {{.title}}"
events.run-approved: "Операция подтверждена: {{.title}}"
events.run-done: "Операция завершена: {{.title}}"
events.run-stopped: "Операция не завершена (итог: {{.outcome}}): {{.title}}"
events.run-overtaken: "Операция закрыта, кластер восстановлен без неё: {{.title}}"
events.step-intent: "Начат разрушающий шаг: {{.title}}"
events.step-failed: "Шаг не завершён (итог: {{.outcome}}): {{.title}}"
events.check-overridden: "Предварительная проверка обойдена: {{.title}}"
events.check-blocked: "Предварительная проверка заблокировала операцию: {{.title}}"
events.check-warned: "Предупреждение предварительной проверки: {{.title}}"
events.command: "Команда {{if .completed}}завершена{{else}}не завершена и могла выполниться частично{{end}}: {{.title}}"
events.command.backup: "сохранение снапшота со всеми объектами Secret"
events.command.full-backup: "сохранение полного бэкапа с закрытыми ключами"
events.command.secret-read: "вывод объекта Secret из снапшота или etcd"
events.command.unseal: "отправка частей ключа в StarVault"

events.record.failed: "Внимание: не удалось записать событие аудита об этой команде: {{.error}}"
events.record.corrupt: "события выгружены не полностью: строка {{.line}} в {{.path}} повреждена; исправьте или удалите её"
events.summary: "События: всего {{.total}}, новых {{.stored}}, сохранено ранее {{.duplicates}}{{if .rejected}}, отклонено {{.rejected}}{{end}}{{if .unconfirmed}}, не подтверждено {{.unconfirmed}}{{end}}."
events.rejected: "Отклонено {{.id}}: {{.reason}}"
events.template-unknown: "У учётной записи нет прав проверить, установлен ли шаблон индекса. Без него не работают точный поиск и сортировка. Вывести шаблон для администратора: `novatui events --template`"
events.unreadable:
  one: "события выгружены не полностью: не удалось прочитать {{.n}} операцию"
  few: "события выгружены не полностью: не удалось прочитать {{.n}} операции"
  many: "события выгружены не полностью: не удалось прочитать {{.n}} операций"
  other: "события выгружены не полностью: не удалось прочитать {{.n}} операции"

events.usage.url: "для OpenSearch нужен URL вида https://opensearch.example.com:9200, без параметров запроса"
events.usage.secret-in-flag: "передайте учётные данные через --user NAME --password-file FILE: пароль в командной строке виден всем пользователям этой машины"
events.usage.plain-http: "для учётных данных и сертификатов нужен URL с https://; ничего не отправлено"
events.usage.requires: "для {{.flag}} нужен {{.other}}"
events.usage.conflict: "{{.flag}} несовместим с {{.other}}"
events.usage.no-password: "в первой строке {{.path}} нет пароля"
events.usage.no-token: "в {{.path}} должен быть только токен, одной строкой и без слова Bearer"
events.usage.no-ca: "в {{.path}} нет сертификата в формате PEM"
events.usage.key-pair: "не удалось загрузить клиентский сертификат {{.path}} ({{.error}}). Сертификат и его незашифрованный ключ должны быть в формате PEM"
events.usage.large-file: "{{.flag}}: {{.path}} слишком велик для такого файла"

events.send.no-response: "запрос к {{.host}} не удался: {{.error}}"
events.send.bad-response: "ответ {{.host}} не похож на ответ API OpenSearch"
events.send.redirect: "{{.host}} ответил перенаправлением, а novatui по ним не переходит ({{.reason}})"
events.send.unauthorized: "аутентификация на {{.host}} не прошла ({{.reason}})"
events.send.forbidden: "{{.host}} отказал в доступе ({{.reason}})"
events.send.blocked: "запись на {{.host}} заблокирована ({{.reason}})"
events.send.overloaded: "{{.host}} перегружен, повторные попытки не помогли ({{.reason}})"
events.send.failed: "{{.host}} вернул ошибку ({{.reason}})"
events.send.no-template: "шаблона индекса нет, и установить его не удалось, поэтому ничего не отправлено ({{.reason}})"
events.send.rejected:
  one: "отклонено {{.n}} событие"
  few: "отклонено {{.n}} события"
  many: "отклонено {{.n}} событий"
  other: "отклонено {{.n}} события"

events.hint.again: "Повторите ту же команду позже: дубликатов не будет."
events.hint.connection: "Проверьте URL и соединение, затем повторите команду: это безопасно."
events.hint.ca: "Укажите в --cacert CA, которым подписан сертификат сервера, и используйте имя хоста из этого сертификата."
events.hint.url: "Проверьте URL: нужен корень API OpenSearch (обычно порт 9200), а не Dashboards и не индекс."
events.hint.credentials: "Проверьте --user и --password-file, --token-file или --cert."
events.hint.permissions: "Учётной записи нужно кластерное право indices:data/write/bulk и права на создание индексов novatui-* и запись в них."
events.hint.blocked: "Обычно причина в заполненном диске OpenSearch. Освободите место или снимите блокировку и повторите ту же команду: дубликатов не будет."
events.hint.bug: "Запрос отклонён как некорректный. Если URL ведёт в API OpenSearch, сообщите об ошибке в novatui."
events.hint.template: "Попросите администратора отправить шаблон запросом PUT в /_index_template/novatui. Вывести шаблон: `novatui events --template`"
events.hint.rejected: "Пока причина не устранена, повторная отправка не поможет. При ошибке маппинга сравните индекс с шаблоном: `novatui events --template`"
