# snapshot get: objects from a snapshot, as manifests.
help.snapshot.get.short: "Напечатать удалённый объект как YAML для kubectl"
help.snapshot.get.long: |-
  Печатает объект таким, какой он в копии, или пространство имён со всем, что в нём
  есть, как YAML для "kubectl apply -f -". То, что кластер пишет сам, пропущено. В
  live находятся и удалённые объекты, если удалили их не раньше чем 5–10 минут назад.

  Секреты печатаются вместе со значениями. Зашифрованное в etcd прочитать нельзя.

  Вывод (-o): yaml.
  Код выхода: 2, если такого объекта в копии нет.
copies.encrypted: "он зашифрован: ключ «{{.key}}» ({{.provider}}) есть у API-серверов, в их настройках шифрования"
copies.secret: "среди объектов есть Secret, и его значения оказались бы на экране"
copies.unknown-kind: "записать {{.kind}} версии {{.version}} novatui не умеет"
copies.no-object: "в {{.copy}} нет {{.kind}} {{.name}}"
copies.left-out: "Пропущено: {{.key}}: {{.why}}."
copies.made-again:
  one: "Пропущен {{.n}} объект, который Kubernetes создаст сам."
  few: "Пропущены {{.n}} объекта, которые Kubernetes создаст сам."
  many: "Пропущены {{.n}} объектов, которые Kubernetes создаст сам."
  other: "Пропущены {{.n}} объекта, которые Kubernetes создаст сам."
copies.disks: "Данных с дисков в etcd нет. Эти заявки получат свои прежние диски, только если те ещё существуют: {{.claims}}"
copies.hint.encrypted: "его вернёт восстановление из всей копии, с теми же настройками шифрования"
copies.hint.secret: "запишите их в файл, который можете читать только вы, или передайте по конвейеру в `kubectl apply -f -`"
copies.hint.namespace: "объект с таким именем есть в другом пространстве имён: `{{.name}}`"
copies.hint.no-object: "{{if .live}}кластер помнит удалённое только пять–десять минут; копии старше найдёт `novatui snapshot list`{{else}}что в ней есть, покажет `novatui snapshot show КОПИЯ --namespace ПРОСТРАНСТВО`{{end}}"
