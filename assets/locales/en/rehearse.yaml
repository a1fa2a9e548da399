# novatui rehearse: a restore of a snapshot in a lab.
rehearse.starting: "Starting a lab of real etcd on this machine…"
rehearse.restoring: "Restoring the snapshot there…"
rehearse.ok: "The snapshot can be restored."
rehearse.failed: "The restored cluster is not what the snapshot has."
rehearse.when: "Rehearsed: {{.time}}, with novatui {{.version}}"
rehearse.file: "File: {{.path}}, sha256 {{.sha256}}"
rehearse.data: "Data: revision {{.revision}}, {{.keys}} keys, {{.n}} objects{{if .known}}, as of {{.time}}{{end}}"
rehearse.restored: "Restored: {{.n}} members of etcd {{.etcd}}, in {{.took}}"
rehearse.checked: "Checked: {{if .hash}}etcd's checksum, {{end}}the structure of the database, health and hashes of all members, every key against the file"
rehearse.differs: "Differs: {{.objects}}"
rehearse.differs-otherwise: "Differs: events, leases, keys outside Kubernetes, or the number of healthy members"
rehearse.signed: "Signed: {{.path}}"

help.flag.out-report: "write the report to `FILE` too"
help.flag.sign: "sign that file with an SSH `KEY`, by ssh-keygen: the signature is FILE.sig"
help.rehearse.short: "Prove that a snapshot can be restored, in a lab"
help.rehearse.long: |-
  Restore a snapshot with the same procedure that a real restore has, on three
  members of real etcd that are started on this machine for it. Then every key is
  compared with the file, and a report is printed. Nothing is changed in any cluster.

  FILE may be "-" for standard input, or ARCHIVE#MEMBER for one of several databases.
  Without FILE a snapshot is taken from the cluster first.

  To verify a signed report, list the public key of the expected signer in a file,
  and run "ssh-keygen -Y verify" as in the examples. It fails for any other key.

  Output (-o): text, json (schema novatui/rehearsal/v1).
  Exit status: 0 when the snapshot can be restored, 1 when it cannot.
