# Drills on staging clusters (workflows/practice.go, drills/staging, app/practice/drill).
practice.title: "Prepare {{.cluster}} for a drill"
practice.done: "Prepared {{.cluster}} for a drill"
practice.kept: "All cluster data stays intact on the nodes, as *{{.aside}}. The drill breaks a copy."
practice.way-back: "`novatui drill undo` rolls everything back at any time; so does ending the drill."
practice.lost: "Writes made during the drill are discarded when it ends."
practice.lost.done: "Writes made during the drill were discarded when it ended."
guard.practice.title: "cluster must allow drills"
guard.practice.pass: "the cluster file and every node are marked as staging"
guard.practice.environment: "drills need environment: staging in the cluster file; {{.cluster}} has {{.environment}}"
guard.practice.marker: "{{.path}} is missing on {{.nodes}}. Only root can create this file, which allows drills to break the node: `sudo install -D /dev/null {{.path}}`"
guard.practice.copy: "the cluster continues on a full copy of its data"
guard.practice.undone: "all changes since then are part of the drill"
guard.practice.writes: "writes made during the drill are discarded"
cmd.procedure.practice: "practice"
ui.procedure.practice: "drill preparation"
ui.runbook.practice: "Renames the data directories of a healthy cluster and runs it on a copy that a drill may break."
practice.three: "drills need three members; this cluster has {{.n}}"
practice.impossible: "drill {{.name}} runs only in a lab, not on real nodes"
practice.hint.possible: "available on real nodes: {{.names}}"
practice.hint.no-way-back: "nothing was broken, but the cluster now runs on a copy of its data. To roll back: `novatui rollback {{.run}}`"
practice.another-run: "another run is unfinished: {{.what}} ({{.run}})"
practice.breaking: "The rollback is prepared and verified. The cluster is now broken and will be rolled back at {{.time}}. To roll back sooner: `novatui drill undo`"
practice.stays: "The cluster stays as it is until the rollback at {{.time}}. To resume the drill: `novatui drill`. To end it now: `novatui drill undo`"
practice.undoing: "Rolling the cluster back to its pre-drill state …"
practice.undone:
  one: "The cluster is back to its pre-drill state: {{.n}} object, none missing. Since then: {{.added}} added, {{.changed}} changed."
  other: "The cluster is back to its pre-drill state: {{.n}} objects, none missing. Since then: {{.added}} added, {{.changed}} changed."
practice.undone.lacks: "Some pre-drill data is missing: {{.what}}"
practice.undone.before: "The cluster has already been rolled back."
practice.over: "The drill has ended and the nodes were rolled back. Press q."
practice.left: "Files broken by the drill still use disk space on {{.node}}. To delete them:"
practice.none-here: "no staging drill is open on this machine"
practice.hint.none-here: "for a drill started elsewhere: novatui drill undo --cluster FILE"
practice.none: "no drill has been prepared on {{.cluster}}"
practice.no-program: "a drill needs novatui's agent on every node, but it cannot run on {{.node}} ({{.why}}). The cluster was not changed. Fix the cause and start the drill again"
practice.revoked.environment: "the cluster file has environment: {{.environment}}"
practice.revoked.marker: "{{.path}} is missing on {{.nodes}}"
practice.revoked.unreadable: "the cluster file cannot be read ({{.why}})"
practice.revoked: "the drill cannot continue because the cluster is not marked as staging: {{.why}}. Close the drill with `novatui drill end`"
practice.ask.revoked: "{{.cluster}} is no longer marked as staging: {{.why}}. Writes since the drill started may be real data."
practice.ask.unreachable: "{{.nodes}} did not respond, so it is unknown whether {{.cluster}} is still marked as staging."
practice.ask.overdue: "The drill on {{.cluster}} is long past its time limit. Writes since then may be real data."
practice.ask.kept: "The drill on {{.cluster}} was ended with --keep-data. Writes since then may be real data."
practice.loss: "The rollback returns the cluster to {{.time}}. New objects to delete: {{.added}}; changed objects to revert: {{.changed}}; deleted objects to restore: {{.removed}}."
practice.loss.unknown: "The rollback returns the cluster to {{.time}} and discards every write since. The affected objects are unknown: {{.why}}"
practice.loss.more: "… and {{.n}} more"
practice.unconfirmed: |-
  Nothing was changed. To roll back and discard those writes:
    novatui drill undo {{.run}} {{.flags}} --confirm={{.cluster}}
  To keep the current data, on the computer that started the drill:
    novatui drill end --keep-data
practice.data-kept: "The drill is closed and its timer cancelled. The cluster keeps its current data and any unrepaired drill faults. The pre-drill data stays on the nodes as *novatui-{{.tag}}. Check the cluster with: `novatui diagnose`"
practice.discarded-kept: "The discarded writes are kept on the nodes, in *novatui-{{.tag}} next to the data directory."
practice.not-a-drill: "run {{.run}} is not a drill"
practice.hint.not-a-drill: "to roll it back: `novatui rollback {{.run}}`"
guard.practice.changes: "the cluster is not marked as staging ({{.why}}); config changes and repairs made since the drill started are rolled back too"
guard.practice.real-writes: "the cluster is not marked as staging ({{.why}}), so writes since the drill started may be real data. That data stays on disk as *{{.aside}}, but is not served after the rollback"
help.flag.keep-data: "staging drills: close the drill without a rollback"
help.flag.limit: "staging drills: end the drill after this `TIME`"
help.flag.at: "wait until `TIME` (2026-01-02T15:04:05Z), then roll back"
help.drill.undo.short: "Roll back a staging drill"
help.drill.undo.long: |-
  Roll the nodes of a drill (novatui drill --cluster FILE) back to their pre-drill data,
  membership and config, then compare the objects with the pre-drill ones. Works from
  any computer that can reach the nodes. RUN defaults to the last drill.

  Every write since the drill started is listed, then discarded. You must type the
  cluster name, or pass it with --confirm, if the cluster file or a node is no longer
  marked as staging, or the drill is long overdue. --at ignores --confirm.

  Exit status: 0 if nothing is missing; otherwise as for novatui rollback.
