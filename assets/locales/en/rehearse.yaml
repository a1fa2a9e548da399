# novatui rehearse: a test restore of a snapshot in a lab.
rehearse.starting: "Starting a lab with real etcd on this machine…"
rehearse.restoring: "Restoring the snapshot in the lab…"
rehearse.ok: "The snapshot can be restored."
rehearse.failed: "The restored cluster does not match the snapshot."
rehearse.when: "Rehearsed: {{.time}}, with novatui {{.version}}"
rehearse.file: "File: {{.path}}, sha256 {{.sha256}}"
rehearse.data: "Data: revision {{.revision}}, {{.keys}} keys, {{.n}} objects{{if .known}}, as of {{.time}}{{end}}"
rehearse.restored: "Restored: {{.n}} members, etcd {{.etcd}}, in {{.took}}"
rehearse.checked: "Checked: {{if .hash}}etcd's checksum, {{end}}database structure, health and hashes of all members, every key against the file"
rehearse.differs: "Differs: {{.objects}}"
rehearse.differs-otherwise: "Differs: events, leases, keys outside Kubernetes, or the number of healthy members"
rehearse.signed: "Signed: {{.path}}"

help.flag.out-report: "also write the report to `FILE`"
help.flag.sign: "sign the report with this SSH `KEY` (ssh-keygen); writes FILE.sig"
help.rehearse.short: "Test a snapshot by restoring it in a lab"
help.rehearse.long: |-
  Start three real etcd members on this machine and restore a snapshot to them,
  using the same procedure as a real restore. Then compare every key with the file
  and print a report. No existing cluster is changed.

  FILE may be "-" for standard input, or ARCHIVE#MEMBER for one of several databases.
  DIR stands for its newest intact snapshot.
  Without FILE, a snapshot is taken from the cluster first. For the snapshot of a full
  backup, the report also says whether its archives are enough for "novatui rebuild".
  A WAL archive beside it is replayed first. "novatui status" shows the last result.

  To verify a signed report, list the public key of the expected signer in a file,
  and run "ssh-keygen -Y verify" as in the examples. It fails for any other key.

  Output (-o): text, json (schema novatui/rehearsal/v1).
  Exit status: 0 when the snapshot can be restored, 1 when it cannot.
