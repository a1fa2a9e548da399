# What has changed on a node, and the trials that go back (etcdops/controlplane/baseline and candidate).
help.changes.short: "Показать, что изменилось на узлах с тех пор, как они работали"
help.changes.long: |-
  Сравнивает манифесты, конфигурацию kubelet, среды выполнения и etcd, их владельцев
  и права с последними работавшими версиями. Изменение, которое программа ещё не
  прочитала, помечено: оно вступит в силу при следующем перезапуске.

  status, repair, backup и интерфейс сохраняют эталон на каждом исправном узле. Если
  его нет, неисправный компонент сравнивается с его последним mirror pod в etcd.
  Значения, которые могут быть секретами, скрыты.
change.command.read: "прочитать файлы control plane"
change.command.record: "сохранить эталон файлов control plane"
change.source.record: "эталон узла"
change.source.mirror-pod: "последний готовый mirror pod"
change.source.upgrade-backup: "копия kubeadm в {{.from}}"
change.source.kubelet-config: "ConfigMap kubelet-config"
change.source.peer: "файл на {{.from}}"
change.source.copy: "{{.from}}"
change.source.upgrade: "манифест до обновления"
change.source.age: "юнит без этого файла"
change.source.error: "ошибка программы"
change.kind.edited: "изменён"
change.kind.added: "добавлен"
change.kind.removed: "удалён"
change.kind.replaced: "заменён"
change.kind.access: "владелец и права {{.old}} → {{.new}}"
change.file: "{{.path}} {{.what}}{{if .dated}} в {{.time}}{{end}}{{if .unread}}, {{.program}} его ещё не прочитал{{end}} (основа сравнения: {{.source}})"
change.file.unknown: "{{.path}} {{.what}}{{if .dated}} в {{.time}}{{end}}, {{.program}} его ещё не прочитал (прежней версии нет)"
change.on-node: "{{.node}}: {{.change}}{{if .lines}}: {{.lines}}{{end}}"
change.line: "строка {{.n}}"
change.none: "{{.node}}: без изменений с {{.time}}"
change.no-record: "{{.node}}: изменений не найдено, эталона для сравнения нет. Его сохраняет novatui status, пока узел исправен."
change.part-recorded: "{{.node}}: изменений не найдено, но в эталоне нет файлов для сравнения: {{.programs}}"
change.not-read: "{{.node}}: сравнение не выполнено"
change.cause.changed.title: "{{.name}} не работает после изменения {{.file}}"
change.cause.changed.why: "{{.path}} отличается от последней версии, с которой {{.name}} работал."
change.cause.changed.evidence: "{{.path}}, основа сравнения — {{.source}}{{if .lines}}: {{.lines}}{{end}}"
change.cause.differs.title: "{{.name}} не работает, а {{.file}} отличается"
change.cause.differs.why: "Версия {{.path}}, работавшая на этом узле, неизвестна. Другая версия: {{.source}}."
change.cause.differs.evidence: "{{.path}}, основа сравнения — {{.source}}{{if .lines}}: {{.lines}}{{end}}"
change.cause.error.title: "{{.name}} отвергает параметр в {{.file}}"
change.cause.error.why: "В ошибке, с которой завершается {{.name}}, назван параметр из {{.path}}."
change.cause.error.evidence: "в {{.path}} есть то, что названо в ошибке: {{.lines}}"
change.cause.age.title: "{{.name}} не работает, а {{.file}} изменён недавно"
change.cause.age.why: "{{.path}} записан за последние сутки, а {{.name}} может запуститься без него."
change.cause.age.evidence: "{{.path}} записан за последние сутки{{if .lines}}: {{.lines}}{{end}}"
change.cause.upgrade.title: "{{.name}} не работает после обновления"
change.cause.upgrade.why: "kubeadm заново записал {{.path}} без того, что было добавлено вручную, и новая версия с ним не заработала."
change.cause.upgrade.evidence: "{{.path}} после обновления: {{.lines}}"
