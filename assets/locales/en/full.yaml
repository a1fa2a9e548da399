# Full backups (novatui snapshot save --full) and scheduled snapshots.
command.archive: "archive the node's certificates, keys and config"

full.saved:
  one: "{{.node}}: {{.n}} file, {{.size}}.{{if .absent}} Not on that node: {{.absent}}.{{end}}"
  other: "{{.node}}: {{.n}} files, {{.size}}.{{if .absent}} Not on that node: {{.absent}}.{{end}}"
full.failed: "{{.node}}: files not saved: {{.why}}"
full.unsound: "the archive is incomplete or does not match the node's file list: {{.why}}"
full.too-much: "the archive is too large for the files of a control-plane node"
full.deleted:
  one: "Deleted (older than {{.n}} day): {{.path}}"
  other: "Deleted (older than {{.n}} days): {{.path}}"
full.kept: "Old but kept (corrupt, or from a different cluster than the new snapshot): {{.path}}"

full.no-folder: "{{.path}} is not a directory"
full.hint.no-folder: "--full and --keep need a directory: they work with several files"
full.hint.keep: "specify a number of days, 1 or more"

help.flag.full: "also save each node's certificates, keys and config"
help.flag.keep: "delete snapshots that are not needed to go back `DAYS` days"

timer.no-folder: "install-timer needs a directory for the snapshots"
timer.hint.no-folder: "set it with --into DIR, preferably on a disk that no control-plane node uses"
timer.one-node: "the timer would save only the files of {{.node}}"
timer.hint.one-node: "list all control-plane nodes in --nodes, or create a cluster file and pass it with --cluster: `novatui init --nodes {{.nodes}}`"
timer.hint.every: "use 1h, 2h, 3h, 4h, 6h, 8h, 12h or 24h"
timer.ask:
  one: "Write and enable this unit? Type yes to continue, anything else to cancel:"
  other: "Write and enable these units? Type yes to continue, anything else to cancel:"
timer.unasked: "{{if .batch}}--batch disables prompts{{else}}There is no terminal for a prompt{{end}}, so nothing was written"
timer.hint.unasked: "--print only shows the units; `--confirm={{.cluster}}` writes them without a prompt"
timer.there: "{{.path}} already exists with different content"
timer.hint.there: "check the file and remove it if it is not needed; --print shows what would be written"
timer.odd: "\"{{.given}}\" cannot be used in a systemd unit"
timer.hint.odd: "choose a path without control characters"
timer.not-mounted: "Warning: {{.mount}} is listed in /etc/fstab but not mounted. The service saves nothing unless it is mounted."
timer.root-disk: "Warning: {{.path}} is on the root file system, which snapshots can fill. If a share belongs there, mount it first and run this command again."
timer.enable: "This machine does not run systemd now, so nothing is backed up yet. Once it does, run:"

help.snapshot.install-timer.short: "Schedule snapshots with a systemd timer"
help.snapshot.install-timer.long: |-
  Write a systemd service and timer that run "novatui snapshot save" on this
  machine: to /etc/systemd/system for root, to ~/.config/systemd/user for others.
  Another timer rehearses the newest backup every week. The units are shown for
  confirmation first. Then they are enabled, and the command waits for the first
  backup and its rehearsal.

  One snapshot is always taken at 04:00 local time. Snapshots reach back
  seven days, as in Nova's backup job; --keep changes that. See the help of
  "snapshot save" for what is deleted and when.

  The timer runs unattended: the SSH key must not need a passphrase, nor sudo on
  the nodes a password. Units written by an earlier version with the same options
  are updated; files with other content are not overwritten.

  A run times out after 2 hours (1 hour with --every 1h). If DIR is on a separate
  disk or share that is not mounted, the run fails and writes nothing.

  The dashboard and "diagnose" warn this user on this machine if a backup has failed
  or is overdue, and 14 days before its StarVault token expires. Each backup renews
  that token, which should be periodic. For alerts, add --metrics-file.

  Output (-o): path.
help.flag.into: "`DIR` on this machine for the snapshots"
help.flag.every: "`TIME` between snapshots: 1h, 2h, 3h, 4h, 6h, 8h, 12h, 24h"
help.flag.print: "print the units without writing them"
help.flag.confirm-timer: "full `CLUSTER` name: write without a prompt"

help.snapshot.save.short: "Take a snapshot, verify it and save it on this machine"
help.snapshot.save.long: |-
  Take a snapshot from a running member and write it to FILE on this machine. The
  file gets its final name only after it has been fully read and verified. No file
  is overwritten. Anyone who can read the snapshot can read all Secrets in it.

  If FILE is a directory, or is omitted (the current directory), the snapshot is
  named etcd_snapshot_CLUSTER_TIME.db. A missing directory is created if FILE ends
  with a slash or, for the command backup, has no extension. A scheduled backup
  creates none, because the directory may be on a share that is not mounted.

  --full also saves an archive per control-plane node, master_files_….tar.gz, with
  the files a new node needs that are not in etcd: all of /etc/kubernetes, the files
  that the kubelet and the API server are configured to read, such as the encryption
  configuration, and etcd's config and certificates. The archives contain private
  keys: anyone who can read one can become cluster admin. On this machine, only you
  can read them. They are saved even if no member can provide a snapshot.

  With --token-file, --full also saves and verifies StarVault's snapshot,
  starvault_snapshot_….db, from its active node. The token needs only read on
  sys/storage/raft/snapshot. Without a token, a warning says that the backup is
  incomplete if StarVault was found. Unseal shares are never saved.

  To unpack an archive on a new node, disable its etcd unit if it has one, then run
  as root:

    tar -xzpf ARCHIVE -C / --keep-directory-symlink \
      --transform='s,kubernetes/manifests,&.saved,S'

  The static pod manifests go to /etc/kubernetes/manifests.saved. Leave them there
  until the node is restored or has rejoined: etcd without data starts an empty cluster.

  --keep deletes older snapshots of the same cluster and lists them. It deletes only
  files named by this command, and only after the new snapshot is verified. Snapshots
  that are corrupt or from another Kubernetes cluster are kept. So are the newest full
  backup and the newest snapshot older than DAYS, with which that period begins.
  A StarVault snapshot is deleted with its etcd snapshot, and only after a new one
  of the same StarVault is verified.

  --follow runs until it is stopped, and copies new entries of a member's WAL to
  DIR/wal_CLUSTER. If all disks are lost, "plan restore --snapshot DIR" then
  loses only the last interval. It saves a snapshot if DIR has none from the last 25
  hours that the WAL continues. Entries reach back as far as --keep says; without it,
  seven days, and all snapshots stay. Entries since the newest full backup are kept
  too, so renew that or use --full. They contain Secrets.

  "novatui snapshot install-timer" schedules all this nightly with systemd.

  Output (-o): path, json (schema novatui/verify/v1).
  Exit status: 1 also if a node's files or StarVault's snapshot could not be saved.
