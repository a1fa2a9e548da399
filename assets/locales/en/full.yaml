# What a master needs beside etcd's data (novatui snapshot save --full), and saving by itself.
command.archive: "pack what a master needs beside etcd's data"

full.saved:
  one: "{{.node}}: {{.n}} file, {{.size}}.{{if .absent}} Not on that node: {{.absent}}.{{end}}"
  other: "{{.node}}: {{.n}} files, {{.size}}.{{if .absent}} Not on that node: {{.absent}}.{{end}}"
full.failed: "{{.node}}: its files were not saved: {{.why}}"
full.unsound: "what it sent is no whole archive of the files that it named: {{.why}}"
full.too-much: "it sends more than the files of a master can be"
full.starvault: "StarVault runs on {{.nodes}}. Its data and the tokens that unseal it are not in these archives, and novatui has no token to take its snapshot. Nova's own backup job does that; this lists the job, if it was set up:"
full.deleted:
  one: "Deleted, because it was over {{.n}} day old: {{.path}}"
  other: "Deleted, because it was over {{.n}} days old: {{.path}}"
full.kept: "Old, but kept, because it is damaged or holds another Kubernetes than the new one: {{.path}}"

full.no-folder: "{{.path}} is no folder"
full.hint.no-folder: "--full and --keep need a folder, because there is more than one file"
full.hint.keep: "give a number of days, 1 or more"

help.flag.full: "also save the certificates, keys and settings of each master"
help.flag.keep: "delete older snapshots in the folder after so many `DAYS`"

timer.no-folder: "install-timer needs a folder for the snapshots"
timer.hint.no-folder: "name it with --into FOLDER; best on a disk that none of the masters uses"
timer.one-node: "the timer would save the files of {{.node}} alone"
timer.hint.one-node: "name all masters with --nodes, or have a cluster file written and name that with --cluster: `novatui init --nodes {{.nodes}}`"
timer.hint.every: "give 1h, 2h, 3h, 4h, 6h, 8h, 12h or 24h"
timer.ask:
  one: "Write this file? Type yes to go on, anything else to stop:"
  other: "Write these files? Type yes to go on, anything else to stop:"
timer.unasked: "{{if .batch}}--batch asks nothing{{else}}There is no terminal to ask on{{end}}, so nothing was written"
timer.hint.unasked: "--print shows the units only; `--confirm={{.cluster}}` writes them without a question"
timer.there: "{{.path}} exists already, with other content"
timer.hint.there: "look at it, and take it away if it is not needed; --print shows what would be written"
timer.odd: "\"{{.given}}\" cannot stand in a unit of systemd"
timer.hint.odd: "choose a path without control characters"
timer.not-mounted: "Warning: {{.mount}} is listed in /etc/fstab but not mounted. The service saves nothing unless it is mounted."
timer.root-disk: "Warning: {{.path}} is on the root file system, which snapshots can fill. If a share belongs there, mount it first and run this command again."
timer.enable: "novatui does not switch the timer on. These commands do:"
timer.linger: "This has it run also while you are not logged in:"
timer.try: "These save once, now, and show what came of it. SSH must let you in without a question:"

help.snapshot.install-timer.short: "Have systemd on this machine save snapshots by itself"
help.snapshot.install-timer.long: |-
  Write a service and a timer of systemd that run "novatui snapshot save" on this
  machine: for root to /etc/systemd/system, for others to ~/.config/systemd/user. You
  see them first, and are asked. They are not switched on: the commands for that are
  printed.

  One snapshot is always taken at 04:00 local time. After seven days a snapshot is
  deleted, as Nova's own backup job does it; --keep changes that. What is deleted, and
  when, is said in the help of "snapshot save".

  The timer has nobody to ask: the SSH key must need no passphrase, and sudo on the
  nodes no password. Units that an earlier version wrote with the same options are
  updated; files with other content are not replaced.

  A run fails after 2 hours (1 hour with --every 1h). If FOLDER is on its own disk or
  a share, a run fails while that is not mounted, and writes nothing in its place.

  Output (-o): path.
help.flag.into: "`FOLDER` on this machine for the snapshots"
help.flag.every: "`TIME` between two snapshots: 1h, 2h, 3h, 4h, 6h, 8h, 12h, 24h"
help.flag.print: "print the units, and write nothing"
help.flag.confirm-timer: "`CLUSTER`'s name in full: write without a question"

help.snapshot.save.short: "Take a snapshot, check it, and keep it on this machine"
help.snapshot.save.long: |-
  Take a snapshot of the cluster's data from a healthy member, and write it to FILE
  on this machine. It gets its name only after it was read to its end and found to be
  sound. No file is replaced. Whoever can read it can read all Secrets in it.

  FILE may be a folder. There, and in this folder without FILE, it is called
  etcd_snapshot_CLUSTER_TIME.db.

  With --full there is an archive of each master beside it, master_files_….tar.gz,
  with what a new master needs and etcd does not hold: all of /etc/kubernetes, the
  files that the kubelet and the API server are told to read, such as the encryption
  configuration, and etcd's own settings and certificates. The archives hold private
  keys: whoever can read one can become the cluster's administrator. Only you can read
  them here. They are also saved where no member of etcd can give a snapshot.

  To unpack an archive on a new node, disable its etcd unit if it has one, then run
  as root:

    tar -xzpf ARCHIVE -C / --keep-directory-symlink \
      --transform='s,kubernetes/manifests,&.saved,S'

  The static pod manifests go to /etc/kubernetes/manifests.saved. Leave them there
  until the node is restored or has rejoined: etcd without data starts an empty cluster.

  With --keep older snapshots of the same cluster go, and each is named. Only files that
  this command has named are deleted, and only after the new snapshot was found to be
  sound. One that is damaged, or holds another Kubernetes, stays.

  "novatui snapshot install-timer" has systemd do all this every night.

  Output (-o): path, json (schema novatui/verify/v1).
  Exit status: 1 also where the files of some master could not be saved.
