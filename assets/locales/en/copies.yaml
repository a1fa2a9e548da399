# Snapshots, data directories and the objects in them (novatui snapshot).
copies.member: "(live)"
copies.none: "No snapshot or data directory was found."
copies.none-here: "No snapshot or data directory found in {{.folders}}."
copies.many-here: "more than {{.n}} snapshots under {{.folder}}: choose a directory with fewer"
copies.unseen: "Search incomplete on {{.node}}: {{.why}}"
copies.silent: "no member is responding, so live data cannot be read"

copies.absent: "{{.path}} does not exist"
copies.folder: "{{.path}} is a directory. Specify a snapshot in it{{if .file}}: {{.file}}{{end}}"
copies.no-file: "\"live\" is not a file: use novatui diagnose to check the cluster"

copies.col.as-of: "AS OF"
copies.as-of.bound: "AS OF is the last Kubernetes heartbeat in a copy. Some were saved later, and may have later writes."
copies.col.copy: "SNAPSHOT"
copies.col.keys: "KEYS"
copies.col.size: "SIZE"
copies.col.differs: "VS LIVE"
copies.col.sealed: "NEEDS KEY"
copies.col.beside: "SAVED WITH"
copies.col.change: "CHANGE"
copies.col.kind: "KIND"
copies.col.n: "OBJECTS"
copies.col.namespaces: "TOP NAMESPACES"
copies.col.namespace: "NAMESPACE"
copies.col.name: "NAME"

copies.state.whole: "valid"
copies.state.torn: "truncated"
copies.state.damaged: "corrupt"
copies.state.unreadable: "not readable as is"
copies.state.growing: "still being written"
copies.unread: "not read"
copies.doubt: "untrusted"

copies.differs.nothing: "same objects"
copies.differs.unknown: "not compared"
copies.differs.foreign: "other cluster"
copies.beside: "{{if .masters}}files of {{.masters}} {{if eq .masters 1}}node{{else}}nodes{{end}}{{end}}{{if and .masters .starvault}}, {{end}}{{if .starvault}}StarVault{{end}}"

copies.sound: "{{.path}}: verified. Revision {{.revision}}, {{.keys}} keys, {{.size}}{{if .version}}, etcd {{.version}} format{{end}}.{{if .kubernetes}} Cluster created {{.created}}{{if .known}}, {{if .idle}}last Kubernetes heartbeat{{else}}data as of{{end}} {{.time}}{{end}}.{{else}} No readable Kubernetes data.{{end}}{{if not .hash}} Like any copied database, it has no checksum, so later disk corruption can go undetected.{{end}}"
copies.needs-key:
  one: "One object is encrypted: the API servers need the key {{.key}} ({{.provider}}) in their encryption configuration."
  other: "{{.n}} objects are encrypted: the API servers need the key {{.key}} ({{.provider}}) in their encryption configuration."
copies.pair.flawed: "The backup is incomplete: {{.why}}."
copies.pair.unseen: "The files saved with the snapshot could not be checked: {{.why}}"

copies.there: "{{.path}} already exists, and novatui does not overwrite files"
copies.unsound: "{{.node}} sent an invalid snapshot; it was discarded"
copies.saved: "Taken from {{.node}}."

copies.put: "Copied to {{.node}}. To restore from it:"

copies.holds:
  one: "{{.copy}}{{if .known}} (as of {{.time}}){{end}}: one object{{if .namespace}} in namespace {{.namespace}}{{end}}."
  other: "{{.copy}}{{if .known}} (as of {{.time}}){{end}}: {{.n}} objects{{if .namespace}} in namespace {{.namespace}}{{end}}."
copies.changed-last: "Last changed: {{.objects}}"

copies.foreign: "{{.from}} and {{.to}} are from different Kubernetes clusters, created {{.first}} and {{.second}}"
copies.diff.from: "From {{.from}}{{if .known}} (as of {{.since}}){{end}} to {{.to}}{{if .known}} (as of {{.time}}){{end}}:"
copies.diff.from-revision: "From {{.from}} (revision {{.first}}) to {{.to}} (revision {{.second}}):"
copies.diff.same: "No Kubernetes objects differ. Other keys are not compared."
copies.diff.if-restored: "If you restore it, {{.changes}}"
copies.diff.parts: "{{.parts}}."
copies.diff.disks:
  one: "{{.parts}}. This includes a PersistentVolume: its disk and contents are unchanged."
  other: "{{.parts}}. This includes {{.n}} PersistentVolumes: their disks and contents are unchanged."
copies.diff.back.removed:
  one: "{{.n}} object will be deleted"
  other: "{{.n}} objects will be deleted"
copies.diff.back.changed:
  one: "{{.n}} object will be reverted"
  other: "{{.n}} objects will be reverted"
copies.diff.back.added:
  one: "{{.n}} deleted object will be restored"
  other: "{{.n}} deleted objects will be restored"
copies.diff.forward.removed:
  one: "{{.n}} object was deleted"
  other: "{{.n}} objects were deleted"
copies.diff.forward.changed:
  one: "{{.n}} object was changed"
  other: "{{.n}} objects were changed"
copies.diff.forward.added:
  one: "{{.n}} object is new"
  other: "{{.n}} objects are new"
restore.lost.objects: "Kubernetes objects, compared with the newest data found: {{.objects}}"
copies.diff.back.removed.done:
  one: "{{.n}} object was deleted"
  other: "{{.n}} objects were deleted"
copies.diff.back.changed.done:
  one: "{{.n}} object was reverted"
  other: "{{.n}} objects were reverted"
copies.diff.back.added.done:
  one: "{{.n}} deleted object was restored"
  other: "{{.n}} deleted objects were restored"
copies.change.forward.removed: "deleted"
copies.change.forward.changed: "changed"
copies.change.forward.added: "added"
copies.more:
  one: "… and one more (-o wide shows all)"
  other: "… and {{.n}} more (-o wide shows all)"

copies.hint.unread: "`novatui snapshot verify` shows details of a file"
copies.hint.foreign: "`novatui snapshot list` shows which snapshots are from the same cluster"

help.snapshot.short: "Verify, compare and inspect etcd snapshots"
help.snapshot.long: |-
  Verify and compare etcd snapshots, and extract objects from them to recover
  deleted ones without a full restore. No cluster is changed; put and fetch
  write a file to a node.

  SOURCE is a FILE on this machine, compressed or not; "-" for standard input;
  NODE:PATH for a file on a node; or "live" for the cluster's current data. Only
  the last two connect to a cluster. ARCHIVE#MEMBER selects one of several
  databases in an archive. A directory on this machine stands for its newest
  intact snapshot.
help.snapshot.list.short: "List snapshots and data directories on the nodes"
help.snapshot.list.long: |-
  Search every node for snapshots, copied databases, and renamed or current data
  directories. For each, show the time of its data, whether it is intact, and how
  it differs. With DIR, search directories on this machine instead, such as a
  mounted share, without connecting to any node.

  VS LIVE counts the objects added (+), changed (~) and deleted (-) since then;
  it becomes VS NEWEST when no member is serving. "untrusted" means that another
  user could have written the file. -o wide shows all columns and full paths.

  On Nova, also show when its own backup job last succeeded and where it writes.

  Output (-o): table, wide, json (schema novatui/snapshots/v1).
  Exit status: same as diagnose.
help.snapshot.verify.short: "Check whether a file can be restored"
help.snapshot.verify.long: |-
  Verify etcd's checksum and every page of the database, as bbolt check does, and
  identify the cluster. Files are recognised by content: plain, gzip, zstd,
  xz, bzip2, lz4, zlib, zip and tar, also nested. "-" reads standard input.

  For a StarVault snapshot, verify its checksums and show how many unseal shares
  it needs. With --shares-file or --ask-shares, check offline that they open it:
  exit status is 1 if they do not. In JSON, the result is under "starvault".

  Limits per file: 16 GiB unpacked (NOVATUI_MAX_UNPACKED_SIZE) and 10000 archive
  entries (NOVATUI_MAX_ARCHIVE_ENTRIES).

  Output (-o): text, json (schema novatui/verify/v1).
  Exit status: 0 when every file is valid, 1 when one is not, 2 for a file that
  cannot be read.
help.snapshot.put.short: "Verify a snapshot and copy it to a node for a restore"
help.snapshot.put.long: |-
  Copy a snapshot from this machine to a node for a restore. It is verified before
  and after the transfer. FILE may be "-" to read standard input, for example from
  an object store client. No file is overwritten, and only root can read the new one.

  PATH defaults to the first directory that is searched for snapshots.

  Output (-o): path.
help.snapshot.show.short: "Show the Kubernetes objects in a snapshot"
help.snapshot.show.long: |-
  Count the objects in SOURCE by kind and show the most recently changed. With
  --namespace, list the objects in one namespace.

  Output (-o): table, wide, json (schema novatui/objects/v1, with every object).
help.snapshot.diff.short: "Compare the objects in two snapshots"
help.snapshot.diff.long: |-
  Show how Kubernetes objects change from the first SOURCE to the second.
  "diff live FILE" shows what a restore from FILE would do. The table omits
  events and leases, which change constantly.
  Marks: - deleted, + added, ~ changed. An object that was only re-encrypted is not
  listed if its keys are found, as for "snapshot get". Values are never printed.
  --until applies to the second SOURCE, or to the first if only the second is live.

  Output (-o): table, wide, json (schema novatui/diff/v1: removed, added and changed,
  with every object).
help.flag.namespace: "list the objects in this `NAMESPACE`"
cmd.snapshot.status.other-history: "other history"
