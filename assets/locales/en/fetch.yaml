# novatui snapshot fetch: backups in a Kopia repository.
fetch.arg.repository: "a repository: s3://BUCKET or a directory"
fetch.no-endpoint: "an S3 repository needs --endpoint"
fetch.no-folder: "{{.path}} is not a directory"
fetch.no-time: "{{.given}} is not a valid local or UTC time"
fetch.hint.time: "for example: `--before '2026-06-11 14:00'`"
fetch.no-kopia: "kopia is not installed; it is needed to read Velero backups"
fetch.hint.kopia: "Install it from kopia.io. Or, on another machine that has it: `kopia repository connect s3 --readonly --bucket=BUCKET --endpoint=HOST --prefix=kopia/nova-cluster-backup/`, `kopia snapshot list --all`, `kopia snapshot restore ID`, `kopia repository disconnect`. Only one node's backup has the etcd snapshot. Copy it here, then: `novatui snapshot put FILE NODE`"
fetch.no-secrets: "the repository cannot be opened without {{.names}}"
fetch.hint.secrets: "set each in the environment, or run in a terminal to be prompted"
fetch.password-is: "The repository password is repository_password in StarVault, under nova-secrets, credentials, nova-velero. Outside Nova, Velero's default is \"static-passw0rd\"."
fetch.wrong-password: "wrong repository password"
fetch.nothing-there: "kopia found no repository at {{.repository}}"
fetch.hint.place: "A misspelt bucket or prefix gives the same error. Nova's repository is under {{.prefix}}, the default when s3://BUCKET has no prefix."
fetch.no-tls: "the storage does not use TLS: prefix the endpoint with http://"
fetch.sound: "Verified{{if .time}}; data as of {{.time}}{{end}}."
fetch.silent: "kopia timed out after {{.seconds}}s. Is the storage reachable from this machine?"
fetch.failed: "kopia failed: {{.said}}"
fetch.barren: "{{.count}} backups in a row have no etcd snapshot. Older ones were not searched; to search them, add: `--before '{{.time}}'`"
fetch.none: "the repository has no {{if .skipped}}readable {{end}}etcd snapshot{{if .name}} named {{.name}}{{end}}{{if .before}} from before {{.before}}{{end}}"
fetch.skipped: "Skipping {{if .name}}{{.name}}{{else}}the backup from {{.time}}{{end}}, which cannot be read: {{.why}}"
fetch.not-newest: "Warning: this may not be the newest snapshot. A backup from {{.time}} could not be read."
fetch.gave-up: "stopped after {{.count}} unreadable backups: check that the storage is available"
fetch.hint.region: "set the bucket's region with --region"
fetch.looking: "Searching the backups in {{.repository}}…"
fetch.fetching: "Fetching {{.name}} ({{.size}}, saved {{.time}})…"
fetch.older: "For older snapshots add: `--before '{{.time}}'`"
fetch.next: "Not verified yet. Add a node or a directory (./) to fetch the first one, or also `--name NAME` for another."

help.snapshot.fetch.short: "Fetch a snapshot from Velero backups"
help.snapshot.fetch.long: |-
  Read Velero's backups of the control-plane nodes, even while the cluster is
  down. Requires kopia. Nothing is written to the repository.

  REPOSITORY is s3://BUCKET[/PREFIX] or a directory. PREFIX defaults to Nova's,
  kopia/nova-cluster-backup. You are prompted for KOPIA_PASSWORD, and for S3
  AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, unless they are in the environment.

  Without TO, list the five newest etcd snapshots. With TO, fetch and verify the
  newest. TO is NODE[:PATH], as for "novatui snapshot put", or a directory on
  this machine, written with a slash: ./ or /mnt/backup.

  --full also fetches the node archives and StarVault's snapshot of the same backup
  into the directory. Exit status is then also 1 if a part is missing or unreadable.

  A backup that kopia cannot read is reported and skipped for the next older one.
  A snapshot that downloads but is corrupt is an error: --before selects an older one.

  Output (-o): table, json (schema novatui/repository/v1); with TO: path.
  Exit status: 1 if there is no such snapshot, or it is not valid.
help.flag.endpoint: "S3 `HOST[:PORT]`; prefix with http:// if it has no TLS"
help.flag.region: "`REGION` of the bucket, as in Velero's BackupStorageLocation"
help.flag.cacert: "`FILE` with the CA certificate for S3"
help.flag.before: "only backups from before `TIME`, by this machine's clock"
help.flag.snapshot-name: "fetch the snapshot with this `NAME` instead of the newest"
