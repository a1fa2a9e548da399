# snapshot get: objects from a snapshot, as manifests.
help.snapshot.get.short: "Print a deleted object as YAML for kubectl"
help.snapshot.get.long: |-
  Print an object as it is in a copy, or a namespace with everything in it, as YAML
  for "kubectl apply -f -". What the cluster writes itself is left out. In "live"
  the objects of the last five to ten minutes are found even when they were deleted.

  Secrets are printed with their values. What is encrypted in etcd cannot be read.

  Output (-o): yaml.
  Exit status: 2 when the copy has no such object.
copies.encrypted: "it is encrypted: the API servers have its key \"{{.key}}\" ({{.provider}}) in their encryption configuration"
copies.secret: "a Secret is among the objects, and its values would stand on your screen"
copies.unknown-kind: "novatui cannot write a {{.kind}} of {{.version}}"
copies.no-object: "{{.copy}} has no {{.kind}} {{.name}}"
copies.left-out: "Left out: {{.key}}: {{.why}}."
copies.made-again:
  one: "One object is left out that Kubernetes makes again by itself."
  other: "{{.n}} objects are left out that Kubernetes makes again by itself."
copies.disks: "Data on disks are not in etcd. These claims get their old disks back only where those still exist: {{.claims}}"
copies.hint.encrypted: "a restore of the whole copy brings it back, with the same encryption configuration"
copies.hint.secret: "write them to a file that only you can read, or pipe them into `kubectl apply -f -`"
copies.hint.namespace: "it has one of that name in another namespace: `{{.name}}`"
copies.hint.no-object: "{{if .live}}the cluster remembers what was deleted for five to ten minutes only; `novatui snapshot list` finds older copies{{else}}`novatui snapshot show COPY --namespace NAMESPACE` lists what it has{{end}}"
