# What has changed on a node, and the trials that go back (etcdops/controlplane/baseline and candidate).
help.changes.short: "Show what has changed on the nodes since they last worked"
help.changes.long: |-
  Compares the manifests, the config of the kubelet, the runtime and etcd, and their
  owners and modes with the last versions that worked. A change that its program has
  not read yet is marked, because the next restart will meet it.

  status, repair, backup and the wizard keep a record on each node that works. Without
  one, a component that fails is compared with its last mirror pod in etcd.
  Values that may be secrets are masked.
change.command.read: "read the control plane's files"
change.command.record: "record the control plane's files"
change.source.record: "the node's record"
change.source.mirror-pod: "the last ready mirror pod"
change.source.upgrade-backup: "kubeadm's backup in {{.from}}"
change.source.kubelet-config: "the ConfigMap kubelet-config"
change.source.peer: "the file on {{.from}}"
change.source.copy: "{{.from}}"
change.source.upgrade: "the manifest from before the upgrade"
change.source.age: "the unit without that file"
change.source.error: "the program's error"
change.kind.edited: "edited"
change.kind.added: "added"
change.kind.removed: "deleted"
change.kind.replaced: "replaced"
change.kind.access: "owner and mode {{.old}} → {{.new}}"
change.file: "{{.path}} {{.what}}{{if .dated}} at {{.time}}{{end}}{{if .unread}}, not read by {{.program}} yet{{end}} (compared with {{.source}})"
change.file.unknown: "{{.path}} {{.what}}{{if .dated}} at {{.time}}{{end}}, not read by {{.program}} yet (no earlier version)"
change.on-node: "{{.node}}: {{.change}}{{if .lines}}: {{.lines}}{{end}}"
change.line: "line {{.n}}"
change.none: "{{.node}}: no changes since {{.time}}"
change.no-record: "{{.node}}: no changes found, and no record to compare with. novatui status writes one while the node works."
change.part-recorded: "{{.node}}: no changes found, but the record has nothing of {{.programs}} to compare with"
change.not-read: "{{.node}}: not compared"
change.cause.changed.title: "{{.name}} fails since {{.file}} was changed"
change.cause.changed.why: "{{.path}} differs from the last version with which {{.name}} worked."
change.cause.changed.evidence: "{{.path}}, compared with {{.source}}{{if .lines}}: {{.lines}}{{end}}"
change.cause.differs.title: "{{.name}} fails, and {{.file}} differs"
change.cause.differs.why: "No version of {{.path}} is known to have worked on this node. Another version: {{.source}}."
change.cause.differs.evidence: "{{.path}}, compared with {{.source}}{{if .lines}}: {{.lines}}{{end}}"
change.cause.error.title: "{{.name}} rejects a setting in {{.file}}"
change.cause.error.why: "The error with which {{.name}} exits names a setting in {{.path}}."
change.cause.error.evidence: "{{.path}} has what the error names: {{.lines}}"
change.cause.age.title: "{{.name}} fails, and {{.file}} is new"
change.cause.age.why: "{{.path}} was written within the last day, and {{.name}} can start without it."
change.cause.age.evidence: "{{.path}} was written within the last day{{if .lines}}: {{.lines}}{{end}}"
change.cause.upgrade.title: "{{.name}} fails after an upgrade"
change.cause.upgrade.why: "kubeadm has written {{.path}} anew, without what was added by hand, and the new version has not worked with it."
change.cause.upgrade.evidence: "{{.path}} since the upgrade: {{.lines}}"
