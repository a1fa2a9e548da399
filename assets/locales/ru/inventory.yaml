# Ошибки файла кластера: одно предложение о том, что не так, и одно о том, что
# сделать.
inventory.at-line: "{{.file}}:{{.line}}: {{.text}}"
inventory.at-file: "{{.file}}: {{.text}}"
inventory.top: "файле кластера"
inventory.a-node: "записи списка nodes"
inventory.no-such-file: "Такого файла нет. Проверьте путь в --cluster или создайте файл командой novatui init."
inventory.cannot-read: "Файл не читается: {{.error}}."
inventory.not-yaml: "Ошибка в YAML: {{.error}}. Проверьте отступы, кавычки и скобки возле этой строки."
inventory.tab: "Эта строка начинается с табуляции, а YAML её в отступах не допускает. Замените её пробелами."
inventory.empty: "Файл пуст. Нужны хотя бы ключи cluster и nodes."
inventory.second-document: "Здесь начинается второй документ YAML. В файле должен быть один кластер."
inventory.not-a-mapping: "В {{.where}} здесь должны быть ключи и значения. Известные ключи: {{.known}}."
inventory.not-a-list: "Значение {{.key}} должно быть списком: по одному «- …» на запись."
inventory.not-text: "Значение {{.key}} должно быть одним словом или числом, а не списком и не блоком."
inventory.empty-value: "Значение {{.key}} пусто. Укажите его или уберите ключ."
inventory.control: "В значении {{.key}} есть перевод строки или невидимый символ: «{{.value}}». Наберите его заново вручную."
inventory.not-utf8: "В значении {{.key}} есть буквы не в UTF-8: «{{.value}}». Сохраните файл в кодировке UTF-8."
inventory.spaces: "Значение {{.key}} начинается или кончается пробелом: «{{.value}}». Уберите пробел."
inventory.unknown-key: "Неизвестный ключ «{{.key}}» в {{.where}}. Уберите его или используйте один из: {{.known}}."
inventory.unknown-key-near: "Неизвестный ключ «{{.key}}» в {{.where}}. Может быть, «{{.near}}»?"
inventory.key-belongs: "Ключ «{{.key}}» не на том уровне. Перенесите его внутрь {{.block}}: {{.block}}: { {{.key}}: … }."
inventory.key-twice: "Ключ «{{.key}}» уже указан в строке {{.line}}. Оставьте один из двух."
inventory.bad-word: "Неизвестное значение «{{.value}}» ключа {{.key}}. Допустимы: {{.words}}."
inventory.bad-word-near: "Неизвестное значение «{{.value}}» ключа {{.key}}. Может быть, «{{.near}}»?"
inventory.no-cluster: "Нет ключа cluster. Укажите имя кластера, например cluster: nova-prod; им подтверждают опасные изменения."
inventory.too-large: "Файл слишком большой: предел {{.file}} МиБ, а для JSON из ansible-inventory --list — {{.list}} МиБ. Укажите вместо него один узел control plane в --nodes."
inventory.too-many-nodes: "Узлов в файле: {{.count}}, а предел — {{.max}}. Перечислите только узлы с etcd."
inventory.more-problems: "Остальные ошибки, начиная с этой строки, не показаны: {{.n}}."
inventory.no-nodes: "В кластере нет узлов. Перечислите в nodes все узлы с etcd."
inventory.no-dir: "В этой записи snapshots нет каталога. Напишите - dir: /путь."
inventory.dir-twice: "Каталог {{.dir}} указан в snapshots дважды. Уберите один."
inventory.node-without-name: "У этого узла нет ни имени, ни адреса. Укажите оба, например { name: master-1, address: 10.0.0.1 }."
inventory.name-twice: "Имя {{.name}} уже занято узлом в строке {{.line}}. Имена узлов должны быть уникальны."
inventory.address-twice: "Адрес {{.address}} с тем же портом уже есть в строке {{.line}}. Узел был бы учтён дважды; исправьте или уберите одну запись."
inventory.even:
  one: "Указан {{.n}} узел. Кластер чётного размера выдерживает не больше отказов, чем кластер на один узел меньше; проверьте, не пропущен ли узел."
  few: "Указано {{.n}} узла. Кластер чётного размера выдерживает не больше отказов, чем кластер на один узел меньше; проверьте, не пропущен ли узел."
  many: "Указано {{.n}} узлов. Кластер чётного размера выдерживает не больше отказов, чем кластер на один узел меньше; проверьте, не пропущен ли узел."
  other: "Указано {{.n}} узла. Кластер чётного размера выдерживает не больше отказов, чем кластер на один узел меньше; проверьте, не пропущен ли узел."
inventory.no-identity-file: "Файла ключа {{.path}} из ssh.identity_files нет, или он не читается. Исправьте путь или положите ключ туда."
inventory.bad-name: "Значение «{{.value}}» ключа {{.key}} — недопустимое имя. Используйте до 63 латинских букв, цифр, точек, дефисов и подчёркиваний; первый знак — буква или цифра."
inventory.bad-address: "Адрес «{{.value}}» — не имя хоста, не IP-адрес и не псевдоним из ssh_config. Исправьте его."
inventory.user-in-address: "В адресе «{{.value}}» есть пользователь. Перенесите его в ssh: { user: … }."
inventory.port-in-address: "В адресе «{{.value}}» есть порт. Перенесите его в ssh: { port: … }."
inventory.bad-user: "«{{.value}}» — недопустимое имя пользователя. Используйте латинские буквы, цифры, точку, дефис и подчёркивание."
inventory.bad-port: "Значение «{{.value}}» ключа {{.key}} — не порт. Нужно число от 1 до 65535."
inventory.bad-jump: "«{{.value}}» — недопустимый jump host. Укажите user@host:port, список через запятую или none."
inventory.bad-unit: "«{{.value}}» — не имя службы systemd. Напишите как в systemctl, например etcd.service."
inventory.not-absolute: "Путь «{{.value}}» ключа {{.key}} должен быть абсолютным. Начните его с /."
inventory.slash: "Путь ключа {{.key}} не может быть корнем /. Укажите каталог или файл."
inventory.dots: "В пути «{{.value}}» ключа {{.key}} есть «..». Укажите прямой путь."
inventory.tilde: "Путь «{{.value}}» ключа {{.key}} не раскрывается: поддерживается только ~/ для вашего домашнего каталога. Укажите полный путь."
inventory.quoted-path: "В пути «{{.value}}» ключа {{.key}} есть кавычка или обратный слеш: такой путь нельзя передать ssh. Выберите другое имя."
inventory.bad-url: "Значение «{{.value}}» ключа {{.key}} — не URL. Укажите, например, https://127.0.0.1:6443/readyz."
inventory.empty-node: "В списке узлов пустая запись. Пишите user@host1,host2,host3 без лишних запятых и пробелов."
inventory.node-twice: "Узел {{.node}} указан дважды. Укажите каждый узел один раз."
inventory.not-found: "Кластер не указан, и файла кластера нет: ни {{.file}} в этом каталоге, ни файлов в {{.dir}}."
inventory.several: "Файлов кластера несколько. Выберите один через --cluster: {{.files}}."

# Комментарии в файле, который пишет novatui init. В последнем блоке можно включить каждую
# строку, где за «#» сразу идёт ключ.
clusterfile.head: |-
  Файл кластера для novatui. Сохраните его как novatui.yaml в текущем каталоге или в
  ~/.config/novatui/clusters либо передайте через --cluster ФАЙЛ.
clusterfile.name: "Это имя вводят целиком, чтобы подтвердить опасные изменения."
clusterfile.environment: "production, staging или lab"
clusterfile.nodes: |-
  Все узлы, на которых работает etcd. Адрес — это имя хоста, IP-адрес или
  псевдоним из ssh_config; по умолчанию адресом служит имя узла.
clusterfile.rest: |-
  # Остальное необязательно. Чтобы включить строку, раскомментируйте её.

  # Параметры SSH, которых нет в ssh_config; допустимы также known_hosts и
  # identity_files. Эта строка действует на все узлы; такой же блок в записи nodes
  # действует только на этот узел.
  #ssh: { user: ops, port: 22, jump: ops@bastion.example.com, sudo: auto }
  # Как развёрнут etcd; auto — определить автоматически:
  #platform: auto
  # auto, en или ru:
  #language: auto
  # Юнит и пути etcd на узлах:
  #etcd: { unit: etcd.service, env_file: /etc/etcd.env, bin_dir: /opt/etcd }
  # В каких каталогах на узлах искать снапшоты:
  #snapshots: [ { dir: /tmp }, { dir: /mnt/backup } ]
  # URL проверки готовности API-сервера, доступный с узла:
  #kubernetes: { readyz: "https://127.0.0.1:6443/readyz" }
