# Output of --help. help.COMMAND.short and .long are keyed by the command's path,
# help.flag.* describe flags; the word in backquotes names the flag's value.
# Examples are defined next to each command's code.
help.head.usage: "Usage:"
help.head.examples: "Examples:"
help.head.commands: "Available Commands:"
help.head.flags: "Flags:"
help.head.default: "(default {{.value}})"
help.head.global-flags: "Global Flags:"
help.head.more: "Use \"{{.command}} COMMAND --help\" for more about a command."
help.group.repair: "Repair:"
help.group.runs: "Runs:"
help.group.learn: "Learn:"
help.group.program: "Other:"
help.flag.help: "show this help"

help.novatui.examples: |-
  novatui --nodes ops@m1         open the wizard; discover the cluster from m1
  novatui                        open the wizard with the default cluster files
  novatui --cluster prod.yaml    open the wizard with this cluster file
  novatui drill                  practice on a lab with a broken member
  novatui status -o json         print the diagnosis as JSON
  novatui restore ./backups
  novatui undelete namespace shop
help.novatui.long: |-
  novatui repairs a broken etcd under Kubernetes.

  Without a command it opens the wizard, which connects to the nodes over SSH, shows
  the diagnosis and its evidence, recommends a procedure, shows every command before
  running it, and verifies the result. It does not change etcd or its data until you
  review and confirm the plan.

  The cluster is discovered from one control-plane node: --nodes ops@m1, or
  this machine if it runs etcd. Or use a cluster file: --cluster FILE, else
  ./novatui.yaml, else one in ~/.config/novatui/clusters (you choose among several).
  You install nothing on the nodes and need no root login: novatui uses your ssh, and
  sudo may prompt for a password. To read database files it uploads its own agent,
  which opens no port and exits after each request.
help.flag.cluster: "cluster `FILE` or name, Ansible inventory or kubeconfig"
help.flag.unit: "`NAME` of etcd's systemd unit, if the nodes run several (etcd-events)"
help.flag.nodes: "one or more control-plane nodes, instead of a cluster file: `[user@]host[:port],...`"
help.flag.lang: "output `LANGUAGE`: en or ru (default: from the cluster file, then the locale)"
help.flag.batch: "never prompt; print the question and continue without a reply"
help.flag.debug: "write a log for a bug report, without secrets"
help.flag.no-color: "disable color (same as NO_COLOR)"
help.flag.output: "output `FORMAT`; see each command's help (wide: all columns, untruncated)"

help.apply.short: "Run a saved plan"
help.apply.long: |-
  Run a plan saved by "novatui plan --out". The plan is first rebuilt from the current
  cluster state, and refused if it no longer matches the saved one. A plan saved by
  another version of novatui runs if this version makes the same changes; otherwise
  the error lists the steps that differ.

  A plan that removes a member, replaces a data directory or deletes a Node object
  needs the cluster name: rejoin, remove, restore, salvage, postrestore with
  --delete-node, and some plans of join and readdress. Pass it with --confirm, or type
  it at the terminal prompt; the nodes stage a restore meanwhile.
  Every other plan starts without asking, even one that cannot be rolled back, such as
  defrag, relieve or encrypt. "novatui plan" shows which applies. A wrong name is
  always refused.

  A lock on every node keeps other operators out during the run. If another run holds
  the lock, apply is refused and names the owner. --take-over takes the lock from a run
  with no heartbeat for 30s.

  Each step is journaled before and after it runs. Ctrl-C (or SIGTERM, SIGHUP) stops
  after the current step; a second Ctrl-C aborts immediately. Either way, continue with
  "novatui resume". After an abort, a lost connection or a killed novatui, a long
  command keeps running on its node, and resume waits for it. A report is written at
  the end.

  Output (-o): text (progress on stdout), json (one event per line on stdout, schema
  novatui/event/v1; messages on stderr).

  Exit status: 0 done, 1 failed and nothing changed, 2 bad plan file, 3 refused,
  4 stopped part-way, 5 another run holds the lock, 6 outcome unknown,
  130 interrupted.
help.flag.confirm: "full `CLUSTER` name; required to remove a member, replace a data directory or delete a Node (--delete-node)"
help.flag.dry-run: "run only read-only probes and preflight checks; change nothing"
help.flag.verbose: "print every command and its output, instead of a line for each step"
help.flag.version: "print the version"
help.flag.override: "override a preflight check with its phrase: `CHECK=PHRASE`"
help.flag.take-over: "take the lock from a run with no heartbeat for 30s"

help.completion.short: "Print a shell completion script"
help.completion.long: |-
  Print a shell script that completes novatui's commands, flags, procedures and runs.
  Nothing is installed; redirect the output yourself. bash needs the bash-completion
  package.

help.diagnose.short: "Diagnose the cluster (read-only)"
help.diagnose.long: |-
  Check every node and etcd, then print the state of the cluster and each member, the
  causes with their evidence, the recommended procedure, and what blocks the others.
  A run in progress on the cluster is shown first. Nothing is changed.

  An unreachable node is a finding, not a failure: the exit status is 0 whenever a
  diagnosis is made. It is 1 if no node responds. It is 3 if the nodes respond but
  refuse every login, or if novatui does not diagnose this kind of etcd deployment
  (containers, Talos, K3s on SQLite).

  --save also writes a bundle without secrets. --from reads a bundle, copied data
  directories or collected logs, and connects to nothing.

  Output (-o): table, wide, json (schema novatui/diagnose/v1), chat (two lines for the
  incident chat).

help.explain.short: "Explain a log or error message (offline)"
help.explain.long: |-
  Read the journal or container log of an unhealthy member (FILE, or - for stdin) and
  print the cause, the evidence, the fix and what to avoid. Nothing is connected to or
  changed. Without FILE, paste the lines; or pass a log line instead of FILE.

  Input may mix the output of etcd, etcdctl, kubectl, the API server, the kubelet,
  kubeadm, K3s and RKE2, with shell prompts and journalctl or crictl prefixes. Each
  line is matched against the rules for the program that wrote it. There is no size
  limit.

  For a better result, add a healthy member's log, etcdctl output, and the number of
  members in total and down. If the evidence is inconclusive, the remedy is
  unsafe-to-act.

  Output (-o): table, json (schema novatui/explain/v1).
  Exit status: 0 for any result, including "unknown"; 2 if a file cannot be read.
help.flag.down: "number of members that are down: `N`"
help.flag.etcd-version: "etcd `VERSION`, if the log does not show it"
help.flag.etcdctl: "`FILE` with etcdctl output; may be repeated"
help.flag.members: "number of members in the cluster: `N`"
help.flag.peers-log: "`FILE` with a healthy member's log; may be repeated"
help.flag.unit-state: "reported `STATE` of the unit, container or pod"

help.info.short: "List the paths novatui reads or writes"
help.info.long: |-
  List every path novatui reads or writes on this machine: the cluster file it would
  use, the directories for cluster files, runs and saved files, known_hosts and the
  SSH agent. Their contents are not read.

  Output (-o): table, wide, json (schema novatui/info/v1).

help.init.short: "Create a cluster file from one node"
help.init.long: |-
  Create a cluster file by discovering the cluster from one or more control-plane nodes
  (--nodes), or from another cluster description (--cluster). The file is written to
  ./novatui.yaml, where novatui finds it automatically. Discovered nodes are printed
  with their source. novatui logs in only to the nodes you name, changes nothing on
  them, and never overwrites a file.

  If you name several nodes, some may be unreachable. If you name one and it is
  unreachable, nothing is written.
help.flag.out-cluster: "write to `FILE` instead"
help.flag.global: "write to the config directory, so the file is found from any directory"
help.flag.cluster-name: "cluster `NAME`, typed later to confirm (default: the first node's name)"

help.lab.short: "Run a training cluster of real etcd members on this machine"
help.lab.long: |-
  Start, inspect, break and remove a lab. A lab has real etcd members with mutual TLS,
  running as your own processes, an SSH server per node, systemd-style units and
  journals, a few thousand Kubernetes keys, and a snapshot archive on every node.
  Root is not required, and several labs can run at once.

  Each node is a directory with its own tools. On the default platform, these commands
  read a member's log, delete an object, and print its manifest for recovery:

    node=/tmp/lab/master-1
    $node/usr/bin/journalctl -u etcd -n 20
    env $(grep ^ETCDCTL_ $node/etc/etcd.env) $node/opt/etcd/etcdctl \
      del /registry/namespaces/billing
    novatui undelete namespace billing --cluster /tmp/lab/novatui.yaml

help.lab.break.short: "Inject a fault into a lab"
help.lab.break.long: |-
  Inject a fault into a lab and wait until it takes effect. Without --node, the fault's
  default nodes are used. Faults work only on labs and cannot affect any other cluster.

  Output (-o) of --list: table, wide, json (schema novatui/faults/v1).
help.flag.dir: "`DIR` of the lab"
help.flag.list: "list the faults"
help.flag.node-to-break: "`NODE` to break; may be repeated"

help.lab.down.short: "Stop a lab and remove its files"
help.lab.down.long: |-
  Stop a lab and wait until all its processes and files are gone. This works even if
  the lab's supervisor was killed.

help.lab.power-on.short: "Power lab nodes back on"
help.lab.power-on.long: |-
  Power on nodes that the dead-node fault powered off. They come back with their old
  data, like a node that was presumed lost.
help.flag.node-to-power: "`NODE` to power on; may be repeated (default: all that are off)"

help.lab.status.short: "Show the status of a lab"
help.lab.status.long: |-
  Show each lab node's unit, faults and etcd status as the lab itself sees them. Use
  this as the ground truth to check a diagnosis.

  Output (-o): table, wide, json (schema novatui/lab/v1).

help.lab.up.short: "Start a lab in the background and print its cluster file"
help.lab.up.long: |-
  Start a lab in the background, wait until every member is healthy, and print the
  path of its cluster file. The lab runs until "lab down", even if this terminal is
  closed.

  DIR must be new or empty; without --dir, a temporary directory is created.
  With --platform kubeadm, the lab runs a real Kubernetes if its programs are in PATH.
help.flag.new-dir: "new or empty `DIR` for the lab"
help.flag.spare-of-lab: "number of spare nodes without etcd: `N`"
help.flag.members-of-lab: "number of members: `N`, 1 to 9"
help.flag.platform: "how etcd runs: `systemd` (a unit) or kubeadm (static pods)"

help.plan.short: "Show the plan of a repair"
help.plan.long: |-
  Inspect the cluster and print the plan of a procedure: the steps, the exact commands
  on each node, and the preflight checks with their evidence. Nothing is changed.

    fix-cause  correct a file, unit or image of the control plane; needs --node
    restart    start members that are down; needs --node
    renew      replace expiring, missing or wrong certificates; needs --node
    defrag     compact and defragment all members, when the quota is exceeded or
               the databases contain a lot of free space
    relieve    free a full disk by safe cleanup, or sync a wrong clock; needs --node
    readdress  update peer URLs after node addresses changed; needs --node
    rejoin     remove a member, rename its data directory and add it again;
               needs --node
    join       add a node without etcd as a member; needs --node, and --gone if it
               replaces a lost node
    remove     remove the members of permanently lost nodes; needs --node
    salvage    after quorum loss, recover from the surviving member with the newest
               data, even if it was restarted and no longer responds
    restore    restore the entire cluster from a snapshot; needs --snapshot
    rebuild    set up reinstalled nodes from a full backup; needs --snapshot

  After a restore or salvage, optionally:

    postrestore  restart the kubelets and any control-plane component older than
                 the restore, delete the Nodes named with --delete-node, then
                 create a Deployment, read the Secrets and wait for a ReplicaSet

  On OpenShift also:

    backup     save a snapshot with its manifests and keys
    encrypt    enable encryption at rest and wait until it completes
    decrypt    disable encryption at rest

  The run uploads a snapshot from this machine, and a directory stands for its
  newest snapshot. An absolute path is looked for on the nodes first, and
  @local:PATH only on this machine.

  A restore, a salvage and a rebuild keep every later write that the write-ahead
  logs (WALs), the databases or a newer backup still have. To discard them, pass
  --override 'newer-data-exists=newer-data-exists CLUSTER'.
  --until stops at an earlier point: a revision,
  a time ("2026-01-31 14:05", 90m), or "before KIND NAMESPACE/NAME was deleted".

  If a preflight check blocks the plan, the exit status is 3 and no file is written.
  Some checks can be overridden with the phrase shown in the error; others cannot.

  Output (-o): text, json (schema novatui/plan/v1, the input of apply), script.
  A restart or rejoin script runs with sh from this machine, over your ssh, and resumes
  where it stopped. All other scripts, and all OpenShift scripts, are for reading only.
help.flag.node: "`NODE` to act on; may be repeated"
help.flag.gone: "permanently lost `NODE` that the plan must do without"
help.flag.out: "write the plan to `FILE` (JSON, mode 0600) for apply"
help.flag.snapshot: "snapshot to restore: `[NODE:]PATH` on a node or this machine, or - for stdin"

help.flag.speed: "playback speed"
replay.hint.speed: "use a number above 0 and at most 1000"
help.playback.short: "Play back a run"
help.playback.long: |-
  Play back the steps, actions and output of a run at their original pace. Long pauses
  are cut to 2s. RUN defaults to the latest run. No connection is made.

  Output (-o): text, asciicast (an asciinema recording with one marker per step).
  Neither contains secrets: a run never records them.

help.report.short: "Print the report of a run"
help.report.long: |-
  Print the report of an incident as Markdown: its first sign, its cause, how long
  writes failed, what was lost, each run with its operator, and the clean-up. The
  details of each run follow. The JSON has only the one run.

  RUN defaults to the latest run. --lang selects the language. No connection is made:
  the checks are those made right after the run, and the report notes if there were
  none.

  Output (-o): markdown, json (schema novatui/report/v1).

help.resume.short: "Resume an unfinished run"
help.resume.long: |-
  Resume a run that failed, was stopped, or whose process died. Completed steps are
  skipped. Every other step is first checked on the nodes, so nothing unsafe to repeat
  runs twice. RUN defaults to this cluster's latest resumable run. If a second fault
  has made the run impossible, resume names the fix to run instead.

  A run started on another machine is loaded from the copies of its plan and journal
  on the nodes; the most advanced copy that is verified intact is used.

  The original confirmation still applies. A run started on this machine remembers its
  cluster file (or --nodes), so RUN alone works from any directory. If you pass a
  cluster file, it must describe the same cluster.

  If another run holds the lock, resume is refused and names the owner. --take-over
  takes the lock from a run with no heartbeat for 30s. A live run on this machine is
  asked to stop and is resumed here. A live run on another machine loses the lock only
  if you also pass the cluster name with --confirm.

  Output (-o): text, json (one event per line on stdout, schema novatui/event/v1).
  Signals and exit statuses are the same as for apply.

help.rollback.short: "Roll back a run, as far as possible"
help.rollback.long: |-
  Plan and run a rollback from the run's journal and the current cluster state. Restored
  data directories are renamed; the old data, env files and units are put back; and the
  result is verified against the state before the run. Nothing is deleted or repaired:
  a cluster that was broken before is broken again. On a terminal, RUN defaults to the
  cluster's last run on this machine.

    restart   units return to their previous state; a member that is now healthy is
              not stopped
    fix-cause replaced files and masks are put back; other started units and
              copied images stay
    rejoin    possible only until the member is removed from the cluster
    restore   possible while the renamed data directories exist; once the restored
    salvage   cluster has started, its new writes are no longer served after a
              rollback, which you must confirm (--override)

  On a terminal, novatui shows the plan and asks. In a script, a rollback that replaces
  a data directory needs --confirm with the cluster name; without it the plan is shown
  and refused.
  A rollback is a separate run: it can be stopped, killed and resumed, and
  "novatui history" lists it. A rolled-back run cannot be resumed, and a rollback
  cannot be rolled back.

  Output (-o): text (the plan with --dry-run, progress otherwise), json (the plan,
  schema novatui/plan/v1, with --dry-run; otherwise one event per line, schema
  novatui/event/v1). Signals and exit statuses are the same as for apply.
help.flag.dry-rollback: "print the plan, as novatui plan does; change nothing"

help.history.short: "List runs, including those started on another machine"
help.history.long: |-
  List the runs started on this machine, newest first: outcome, progress, whether each
  can be resumed, and which run rolled it back. The nodes are also queried for
  unfinished runs started on another machine. With --local, or without a cluster file,
  no connection is made.

  With --cluster or --nodes, only that cluster's runs are listed.

  Output (-o): table, wide, json (schema novatui/runs/v1).
help.flag.local: "do not connect; list only runs started on this machine"
help.flag.drills: "include drill runs"

help.watch.short: "Follow a run in progress, here or on another machine"
help.watch.long: |-
  Follow a run of another novatui process: in a lost terminal, in a colleague's wizard,
  or on another machine. RUN defaults to the run in progress on this cluster. A run on
  another machine is read from the copies of its journal on the nodes. Ctrl-C stops
  watching; it never stops the run.

  --stop asks a run on this machine to stop after its current step, like Ctrl-C in its
  own terminal. It can then be resumed.

  Output (-o): text, json (one event per line on stdout, schema novatui/event/v1).

  Exit status: that of the run when it ends; 0 if you stop watching first; 2 if no run
  is in progress; 3 if it cannot be stopped from here.
help.flag.stop: "ask the run to stop after its current step"

help.unlock.short: "Show or release the cluster lock"
help.unlock.long: |-
  Show the lock that a run holds on every node: its owner, start time, current
  activity and last heartbeat.

  With --confirm and the cluster name, release a lock with no heartbeat for 30s. A live
  lock is released only if you add --force; its run then stops before its next change.
  "resume --take-over" takes over a stale lock without unlock.

  Output (-o): text, json (schema novatui/lease/v1).

  Exit status: 0 unlocked, released or shown; 1 failed; 3 wrong cluster name;
  5 refused because the run is alive.
help.flag.confirm-unlock: "full `CLUSTER` name: release a stale lock"
help.flag.force: "with --confirm: release the lock of a live run"

help.version.short: "Print the version"
help.version.long: |-
  Print the versions of novatui, Go and the embedded etcd (used to run labs and read
  snapshots).

  Output (-o): table, json (schema novatui/version/v1).

help.help.short: "Show help for a command"
help.help.long: "Show help for a command; same as COMMAND --help."
