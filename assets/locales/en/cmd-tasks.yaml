# Commands that do a task in one go: status, backup, undelete, and one for each repair.
help.group.common: "Common commands:"
help.group.inspect: "Inspect:"
help.status.short: "Show the cluster's health, the cause and the command to run"
help.status.long: |-
  Print the state of the cluster, the cause and the command that repairs it, followed
  by the members and the main evidence. On a node that works, it only writes the record
  that novatui changes compares with.

  With -o wide, it also prints all evidence, the last changes, the other fixes and the
  snapshots. The JSON and the exit statuses are those of diagnose.

  With --all, it prints a row for each cluster file: whether the cluster can be
  recovered, what would be lost, and its next risk. With --check, the exit status is
  7 if something needs doing. -o prometheus prints the same as metrics.
help.backup.short: "Back up etcd to a verified snapshot (same as snapshot save)"
help.restore.short: "Restore the cluster from a snapshot and the writes after it"
help.defrag.short: "Defrag the databases: compact and defragment to free space"
help.restart.short: "Restart members that are down"
help.rejoin.short: "Rejoin a member with bad data: remove it and add it empty"
help.salvage.short: "Salvage the cluster from a survivor after quorum loss"
help.join.short: "Join a node without etcd to the cluster"
help.remove.short: "Remove the members of permanently lost nodes"
help.readdress.short: "Readdress members whose nodes have new addresses"
help.renew.short: "Renew expiring, missing or wrong certificates"
help.relieve.short: "Relieve a full disk or a wrong clock"
help.postrestore.short: "Postrestore steps: restart the kubelets, test Kubernetes"
help.procedure.long: |-
  This is "novatui plan" and "novatui apply" in one command, with the same preflight
  checks and lock. It shows the steps and the data loss, asks, and runs the plan.
  --dry-run prints every command of the plan instead.

  Type the cluster name to confirm a plan that removes a member, replaces a data
  directory or deletes a Node object (postrestore --delete-node), and yes for any
  other. Without a terminal, with --batch or with -o json, nothing is changed unless
  you pass --confirm. On K3s, RKE2 and k0s the steps are printed for you to run, and
  the exit status is 3.

  Output (-o): text, json (one event per line on stdout, schema novatui/event/v1).
  Signals and exit statuses are the same as for apply.
help.flag.confirm-repair: "full `CLUSTER` name: run without asking"
usage.hint.restore: "name a file, a directory or NODE:PATH. To list the snapshots: `novatui snapshot list`"
usage.hint.as-file: "{{.more}}\nfor a directory with that name, use ./{{.given}}"
cmd.confirm.yes: "Run {{.procedure}} on cluster {{.cluster}}? Type yes to confirm:"
cmd.confirm.declined: "Not confirmed; nothing was changed."
cmd.confirm.unattended: "Nothing was changed. To run this plan without a prompt, add --confirm={{.cluster}}"

cmd.left.stopped: "etcd is stopped on {{.nodes}}."
cmd.left.unseen: "The state of etcd is unknown on {{.nodes}}."
cmd.left.unknown: "The state of the cluster is unknown: it could not be checked after the run. To check it: `novatui diagnose`"

help.undelete.short: "Recover a deleted namespace or object as YAML for kubectl"
help.undelete.long: |-
  Find the last version of a deleted object, or of a namespace with its contents.
  novatui tries etcd's recent revisions, then the members' WALs, then this cluster's
  five newest snapshots, and says which it used. With --from or --until it reads only
  that source, as "novatui snapshot get" does. On a terminal, a namespace that still
  exists implies --deleted-only.

  The cluster is only read: you create the objects with the printed kubectl commands.
  On a terminal the YAML is saved to a file that only you can read; otherwise it goes
  to stdout. It has the values of Secrets. Data on volumes is not in etcd.

  Output (-o): yaml.
  Exit status: 1 if the output is incomplete; 2 if the object still exists, is not
  found or cannot be decrypted.
help.flag.undelete-from: "read only this `SOURCE`: a snapshot, a backup directory, NODE:PATH or live"
help.flag.undelete-deleted-only: "recover only the objects that were recently deleted from a namespace"
cmd.undelete.exists: "{{.object}} exists in the cluster"
cmd.undelete.hint.exists: "{{if .namespace}}to get the objects that were recently deleted from it:\n`{{.contents}}`\n{{end}}if it was deleted and created again, get the earlier one:\n`{{.again}}`"
cmd.undelete.deleted-only.usage: "--deleted-only is for a namespace of the live cluster, without --from and --until"
cmd.undelete.nothing-deleted: "etcd's recent revisions have no object to recover in namespace {{.name}}"
cmd.undelete.hint.older: "An object that was deleted before etcd's last compaction has to be requested by its name. If the namespace itself was deleted and created again, get the earlier one:\n`{{.again}}`"
cmd.undelete.terminating: "{{.object}} is still being deleted. Wait until it is gone before you create it again."
cmd.undelete.not-live: "etcd's recent revisions have {{if .partly}}only part of{{else}}no{{end}} {{.object}}."
cmd.undelete.no-replay: "Not recovered from the WALs: {{.why}}"
cmd.undelete.from.live: "Source: etcd's recent revisions."
cmd.undelete.from.contents: "Source: etcd's recent revisions. The output has only the objects that were deleted from namespace {{.name}} since the last compaction."
cmd.undelete.from.wal: "Source: the WALs, just before the deletion (revision {{.revision}})."
cmd.undelete.from.snapshot: "Source: snapshot {{.name}}{{if .dated}}, as of {{.time}} UTC{{end}}. Any later changes are missing."
cmd.undelete.not-found: "{{.object}} was not found (snapshots searched: {{.count}})"
cmd.undelete.hint.not-found: "check the kind and NAMESPACE/NAME, or name another backup with --from. To list the snapshots: `novatui snapshot list`"
cmd.undelete.saved: "Saved to {{.path}} (objects: {{.count}}).{{if .secret}} The file contains Secrets: delete it when you are done.{{end}}"
cmd.undelete.not-done: "Data on volumes is not in etcd and is not recovered. novatui has not changed the cluster: the objects come back when you create them with kubectl."
cmd.undelete.lab: "A lab has no API server, so kubectl works only in a drill that starts one, such as namespace-gone."
