# The planner that chooses the newest data.
newest.kept: "The plan keeps the writes after this source. To discard them, use --until or the override newer-data-exists."
guard.newer-data-exists.discarded: "the WALs, databases or backups may have later writes, which this plan discards"
newest.failed: "the WALs or databases may have later writes, but reading them failed: {{.why}}"
newest.other-history: "the cluster's files have {{if .foreign}}another Kubernetes{{else}}writes of another history{{end}} (revision {{.revision}}), which this plan discards{{if .rescued}}. To keep that data instead: `novatui plan restore --rescue`{{end}}"
newest.other-base: "The plan starts from {{.base}}, which leads to newer data than {{.named}}."
newest.openshift: "OpenShift restores only its own backups, so --replay, --rescue and --until are not supported there"
newest.nothing-later: "No write after this source could be read from the WALs or the databases."
