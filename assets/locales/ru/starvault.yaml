# StarVault: обнаружение, состояние, секреты и распечатывание.
help.flag.token-file: "`FILE` с токеном StarVault"
help.flag.shares-file: "`FILE` с частями ключа, архив узла Nova или каталог с такими архивами"
starvault.command: "найти StarVault"
starvault.untrusted: "токен и части ключа не отправлены на {{.address}} ({{.node}}): сервер не проверен ({{.reason}}). Проверьте starvault.address и starvault.ca_file в файле кластера"
starvault.not-found: "StarVault не найден ни на одном доступном узле. Если он работает в контейнере, задайте starvault.address и starvault.ca_file в файле кластера"
starvault.no-active: "у StarVault нет активного узла: {{.states}}{{if .sealed}}. Распечатайте его: `novatui starvault unseal`{{end}}"
starvault.node-state: "{{.node}} {{.state}}"
starvault.list: "{{.items}}"
starvault.state.active: "активен"
starvault.state.standby: "в резерве"
starvault.state.no-leader: "без лидера"
starvault.state.sealed: "запечатан (частей ключа: {{.progress}}/{{.threshold}})"
starvault.state.not-initialized: "не инициализирован"
starvault.state.audit-failing: "активен, запросы не проходят"
starvault.state.not-running: "не запущен"
starvault.state.unknown: "неизвестно"
starvault.no-terminal: "без терминала или с --batch запросить секрет нельзя"
starvault.file.unreadable: "не удалось прочитать файл с секретом: {{.reason}}"
starvault.file.too-large: "файл с секретом больше 64 КиБ (для архива с частями ключа — 64 МиБ)"
starvault.token.prompt: "Токен StarVault (ввод скрыт):"
starvault.token.bad: "ожидается токен: одно слово из символов ASCII"
starvault.token.hint: "Укажите в --token-file путь к файлу, в котором есть только токен."
starvault.shares.prompt: "Часть ключа {{.number}} из {{.needed}} (ввод скрыт; пустая строка — закончить):"
starvault.shares.not-a-share: "Это не часть ключа: ожидается base64 или hex. Повторите ввод."
starvault.shares.repeated: "Эта часть уже введена. Введите другую."
starvault.shares.bad-line: "строка {{.line}} не является частью ключа в base64 или hex"
starvault.shares.none: "части ключа не заданы"
starvault.shares.not-in-archive: "в архиве не распознано ни одной части ключа. Nova сохраняет их, только если INCLUDE_STARVAULT_UNSEAL_TOKENS равно true"
starvault.shares.no-archive: "в каталоге нет архивов узлов Nova с именами вида NODE_kube*_TIME.tar.gz"
starvault.shares.skipped: "Архив {{.archive}} пропущен: {{.reason}}"
starvault.shares.found: "Частей ключа в {{.archive}}: {{.count}}{{if .files}} ({{.files}}){{end}}."
starvault.shares.hint: "Укажите в --shares-file путь к файлу с частями ключа, по одной в строке, или с выводом «operator init». Подойдёт и архив узла Nova или каталог с такими архивами."
starvault.states: "StarVault: {{.states}}."
starvault.outage: "{{if .healthy}}etcd исправен, но вход через StarVault не работает{{else}}Вход через StarVault не работает{{end}}: {{.cause}}. Если kubectl входит через него, используйте сертификат администратора."
starvault.outage.unused: "Внимание: {{.cause}}. API-серверы не используют его как OIDC issuer, поэтому затронуты только другие его клиенты."
starvault.cause.unavailable: "StarVault {{.causes}}"
starvault.cause.sealed:
  one: "запечатан на {{.count}} из {{.n}} узла"
  few: "запечатан на {{.count}} из {{.n}} узлов"
  many: "запечатан на {{.count}} из {{.n}} узлов"
  other: "запечатан на {{.count}} из {{.n}} узлов"
starvault.cause.not-running:
  one: "не запущен на {{.count}} из {{.n}} узла"
  few: "не запущен на {{.count}} из {{.n}} узлов"
  many: "не запущен на {{.count}} из {{.n}} узлов"
  other: "не запущен на {{.count}} из {{.n}} узлов"
starvault.cause.not-initialized:
  one: "не инициализирован на {{.count}} из {{.n}} узла"
  few: "не инициализирован на {{.count}} из {{.n}} узлов"
  many: "не инициализирован на {{.count}} из {{.n}} узлов"
  other: "не инициализирован на {{.count}} из {{.n}} узлов"
starvault.cause.no-leader: "у StarVault нет лидера"
starvault.cause.audit-failing: "StarVault на {{.nodes}} возвращает внутреннюю ошибку: скорее всего, он не может писать в лог аудита"
starvault.advice.audit-failing: "На {{.nodes}} найдите «failed to audit» в логе StarVault, затем освободите диск или исправьте файл лога аудита."
starvault.advice.not-running: "StarVault не запущен на {{.nodes}}. Запустите его там, затем распечатайте: `systemctl start starvault`"
starvault.advice.sealed: "StarVault запечатан на {{.nodes}}. Распечатайте его: `novatui starvault unseal`"
starvault.advice.not-initialized: "У StarVault нет данных на {{.nodes}}. Добавьте его к остальным узлам или восстановите из бэкапа. Не инициализируйте его, пока на другом узле есть данные."
starvault.advice.no-leader: "StarVault на {{.nodes}} не видит лидера и при повторной проверке. Выборы занимают до 20 с. Если это не пройдёт, проверьте, что большинство его узлов запущены, распечатаны и доступны друг другу по кластерному порту."
starvault.advice.unknown: "Состояние StarVault на {{.node}} неизвестно ({{.error}})."
starvault.advice.unconfirmed: "StarVault не выполнил пробный запрос, поэтому вход может не работать."
starvault.advice.renew: "В Nova новые сертификаты подписывает только StarVault, поэтому сначала он должен заработать."
starvault.rec.only: "etcd исправлять не нужно, но StarVault требует внимания."
starvault.unseal.argument: "starvault unseal не принимает аргументов: часть ключа в командной строке видна другим пользователям и остаётся в истории команд"
starvault.unseal.automatic: "StarVault на {{.node}} использует auto-unseal ({{.type}}), части ключа его не распечатают. Восстановите его доступ к сервису ключей и перезапустите"
starvault.unseal.rejected: "StarVault на {{.node}} отклонил части ключа: одна из них с опечаткой, от другого кластера или выдана до rekey. Узлу, который не работал во время rekey, нужны старые части"
starvault.unseal.rejected-together: "StarVault на {{.node}} отклонил части ключа: одна из этих или введённых ранее с опечаткой, от другого кластера или выдана до rekey. Все части сброшены: введите все {{.threshold}} заново"
starvault.unseal.none-sealed: "Запечатанных узлов не найдено; части ключа не запрашивались."
starvault.unseal.progress: "Уже принято частей ключа: {{.accepted}} из {{.threshold}}. Введите только недостающие."
starvault.unseal.waiting: "Части ключа отправлены. Проверка узлов…"
starvault.unseal.joining: "StarVault на {{.node}} принял достаточно частей ключа, но ещё запечатан. Только что добавленный сервер распечатывается, когда получит данные лидера. Прежде чем отправлять части снова, проверьте, что лидеру доступен его кластерный порт"
help.starvault.short: "Распечатать StarVault и разобраться со входом"
help.starvault.long: |-
  В Nova пользователи входят в Kubernetes через StarVault. Пока он запечатан, вход
  не работает даже при исправном etcd. Его состояние на узлах показывает "novatui
  diagnose".

  Эти команды используют API, общий для StarVault, HashiCorp Vault и OpenBao.
help.starvault.unseal.short: "Распечатать StarVault на всех узлах"
help.starvault.unseal.long: |-
  Отправляет части ключа на все запечатанные узлы по SSH, ждёт лидера и показывает
  состояние узлов. Части вводятся скрыто или читаются из --shares-file; они не
  сохраняются и не попадают в логи. Если частей мало, узел остаётся запечатанным и
  помнит их, поэтому каждый хранитель может запустить команду со своей частью.

  Части получает только сервер, который запущен на узле от root, своим юнитом
  systemd или статическим подом, либо сервер с проверенным сертификатом.

  Вывод (-o): table, json (схема novatui/unseal/v1).

  Код выхода: 0 все узлы активны или в резерве; 1 ошибка или части отклонены; 2
  нет пригодных частей; 4 части приняты, но не все узлы готовы.
