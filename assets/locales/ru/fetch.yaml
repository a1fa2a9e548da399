# novatui snapshot fetch: бэкапы в репозитории Kopia.
fetch.arg.repository: "репозиторий: s3://BUCKET или каталог"
fetch.no-endpoint: "для репозитория в S3 нужен --endpoint"
fetch.no-folder: "{{.path}} — не каталог"
fetch.no-time: "{{.given}} — не местное время и не время в UTC"
fetch.hint.time: "пример: `--before '2026-06-11 14:00'`"
fetch.no-kopia: "не установлена kopia: она нужна для чтения бэкапов Velero"
fetch.hint.kopia: "Установите её с kopia.io. Или выполните на другой машине, где она есть: `kopia repository connect s3 --readonly --bucket=BUCKET --endpoint=HOST --prefix=kopia/nova-cluster-backup/`, `kopia snapshot list --all`, `kopia snapshot restore ID`, `kopia repository disconnect`. Снапшот etcd есть в бэкапе только одного узла. Скопируйте его сюда и выполните: `novatui snapshot put FILE NODE`"
fetch.no-secrets: "репозиторий не открыть без {{.names}}"
fetch.hint.secrets: "задайте значения в окружении или введите их по запросу в терминале"
fetch.password-is: "Пароль репозитория — это repository_password в StarVault: nova-secrets, credentials, nova-velero. Вне Nova пароль Velero по умолчанию — «static-passw0rd»."
fetch.wrong-password: "неверный пароль репозитория"
fetch.nothing-there: "kopia не нашла репозиторий в {{.repository}}"
fetch.hint.place: "Та же ошибка бывает при опечатке в имени бакета или префиксе. Репозиторий Nova находится в {{.prefix}}: это префикс по умолчанию, если в s3://BUCKET не указан другой."
fetch.no-tls: "хранилище отвечает без TLS: добавьте http:// перед его адресом"
fetch.sound: "Снапшот проверен{{if .time}}, данные в нём на {{.time}}{{end}}."
fetch.silent: "kopia не завершилась за {{.seconds}} с. Доступно ли хранилище с этой машины?"
fetch.failed: "ошибка kopia: {{.said}}"
fetch.barren: "в {{.count}} бэкапах подряд нет снапшота etcd. Более ранние не просмотрены; для них добавьте: `--before '{{.time}}'`"
fetch.none: "в репозитории нет {{if .skipped}}читаемого {{end}}снапшота etcd{{if .name}} с именем {{.name}}{{end}}{{if .before}}, сделанного до {{.before}}{{end}}"
fetch.skipped: "{{if .name}}Файл {{.name}}{{else}}Бэкап от {{.time}}{{end}} не читается и пропущен: {{.why}}"
fetch.not-newest: "Внимание: возможно, это не самый новый снапшот. Бэкап от {{.time}} прочитать не удалось."
fetch.gave-up: "поиск остановлен после {{.count}} нечитаемых бэкапов: проверьте, доступно ли хранилище"
fetch.hint.region: "укажите регион бакета в --region"
fetch.looking: "Поиск по бэкапам в {{.repository}}…"
fetch.fetching: "Скачивается {{.name}} ({{.size}}, сохранён {{.time}})…"
fetch.older: "Для более ранних снапшотов добавьте: `--before '{{.time}}'`"
fetch.next: "Снапшоты ещё не проверены. Добавьте узел или каталог (./), чтобы скачать первый, и `--name NAME`, чтобы выбрать другой."

help.snapshot.fetch.short: "Скачать снапшот из бэкапов Velero"
help.snapshot.fetch.long: |-
  Читает бэкапы узлов control plane, сделанные Velero, даже если кластер не
  работает. Нужна kopia. В репозиторий ничего не записывается.

  REPOSITORY — это s3://BUCKET[/PREFIX] или каталог. Без PREFIX берётся префикс
  Nova, kopia/nova-cluster-backup. KOPIA_PASSWORD, а для S3 ещё AWS_ACCESS_KEY_ID
  и AWS_SECRET_ACCESS_KEY запрашиваются, если их нет в окружении.

  Без TO выводятся пять последних снапшотов etcd. С TO последний скачивается
  и проверяется. TO — это NODE[:PATH], как в "novatui snapshot put", или каталог
  на этой машине, записанный со слешем: ./ или /mnt/backup.

  --full скачивает в каталог также архивы узлов и снапшот StarVault из того же
  бэкапа. Если какой-то части нет или она не читается, код выхода тоже 1.

  Если kopia не может прочитать бэкап, выводится сообщение и берётся предыдущий.
  Скачанный, но повреждённый снапшот — ошибка: более ранний выбирается через --before.

  Вывод (-o): table, json (схема novatui/repository/v1); с TO: path.
  Код выхода: 1, если такого снапшота нет или он не прошёл проверку.
help.flag.endpoint: "`HOST[:PORT]` хранилища S3; с http:// впереди, если оно без TLS"
help.flag.region: "регион бакета, `REGION`, как в BackupStorageLocation у Velero"
help.flag.cacert: "`FILE` с сертификатом CA для S3"
help.flag.before: "только бэкапы, сделанные до `TIME` по часам этой машины"
help.flag.snapshot-name: "снапшот с именем `NAME` вместо последнего"
