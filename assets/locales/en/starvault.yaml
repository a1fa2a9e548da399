# StarVault: discovery, health, secrets and unsealing.
help.flag.token-file: "`FILE` with a StarVault token"
help.flag.shares-file: "`FILE` with unseal shares, Nova's node archive, or a directory of such archives"
starvault.command: "find StarVault"
starvault.untrusted: "no token or share was sent to {{.address}} on {{.node}}: the server is not verified ({{.reason}}). Check starvault.address and starvault.ca_file in the cluster file"
starvault.not-found: "StarVault was not found on any reachable node. If it runs in a container, set starvault.address and starvault.ca_file in the cluster file"
starvault.no-active: "StarVault has no active node: {{.states}}{{if .sealed}}. Unseal it: `novatui starvault unseal`{{end}}"
starvault.node-state: "{{.node}} {{.state}}"
starvault.list: "{{.items}}"
starvault.state.active: "active"
starvault.state.standby: "standby"
starvault.state.no-leader: "no leader"
starvault.state.sealed: "sealed ({{.progress}}/{{.threshold}} shares)"
starvault.state.not-initialized: "not initialized"
starvault.state.audit-failing: "active, requests fail"
starvault.state.not-running: "not running"
starvault.state.unknown: "unknown"
starvault.no-terminal: "cannot prompt for a secret without a terminal, or with --batch"
starvault.file.unreadable: "cannot read the file with the secret: {{.reason}}"
starvault.file.too-large: "the file with the secret is larger than 64 KiB (64 MiB for an archive with shares)"
starvault.token.prompt: "StarVault token (hidden):"
starvault.token.bad: "expected a token: one word of ASCII characters"
starvault.token.hint: "Pass --token-file with the path of a file that contains only the token."
starvault.shares.prompt: "Unseal share {{.number}} of {{.needed}} (hidden; empty to finish):"
starvault.shares.not-a-share: "Not an unseal share: expected base64 or hex. Try again."
starvault.shares.repeated: "This share was already entered. Enter a different one."
starvault.shares.bad-line: "line {{.line}} is not an unseal share in base64 or hex"
starvault.shares.none: "no unseal shares were given"
starvault.shares.not-in-archive: "no unseal share was recognized in the archive. Nova saves shares only while INCLUDE_STARVAULT_UNSEAL_TOKENS is true"
starvault.shares.no-archive: "the directory has no node archive of Nova, named NODE_kube*_TIME.tar.gz"
starvault.shares.skipped: "Skipping {{.archive}}: {{.reason}}"
starvault.shares.found: "Unseal shares in {{.archive}}: {{.count}}{{if .files}} ({{.files}}){{end}}."
starvault.shares.hint: "Pass --shares-file with the path of a file that has one share per line, or the output of \"operator init\". Nova's node archive, or a directory of them, also works."
starvault.states: "StarVault: {{.states}}."
starvault.outage: "{{if .healthy}}etcd is healthy, but logins through StarVault fail{{else}}Logins through StarVault fail{{end}}: {{.cause}}. If kubectl logs in through it, use the administrator's certificate."
starvault.outage.unused: "{{.cause}}. It is not the API servers' OIDC issuer, so only its other clients are affected."
starvault.cause.unavailable: "StarVault is {{.causes}}"
starvault.cause.sealed:
  one: "sealed on {{.count}} of {{.n}} node"
  other: "sealed on {{.count}} of {{.n}} nodes"
starvault.cause.not-running:
  one: "not running on {{.count}} of {{.n}} node"
  other: "not running on {{.count}} of {{.n}} nodes"
starvault.cause.not-initialized:
  one: "not initialized on {{.count}} of {{.n}} node"
  other: "not initialized on {{.count}} of {{.n}} nodes"
starvault.cause.no-leader: "StarVault has no leader"
starvault.cause.audit-failing: "StarVault on {{.nodes}} returns an internal error, most likely because its audit log is unwritable"
starvault.advice.audit-failing: "On {{.nodes}}, search StarVault's log for \"failed to audit\", then free the disk or repair the audit log file."
starvault.advice.not-running: "StarVault is not running on {{.nodes}}. Start it there, then unseal it: `systemctl start starvault`"
starvault.advice.sealed: "StarVault is sealed on {{.nodes}}. Unseal it: `novatui starvault unseal`"
starvault.advice.not-initialized: "StarVault has no data on {{.nodes}}. Join it to the other nodes, or restore its backup. Never initialize it while another node has data."
starvault.advice.no-leader: "StarVault on {{.nodes}} saw no leader in repeated checks. An election takes up to 20s. If this persists, check that most of its nodes are running, unsealed and can reach each other's cluster port."
starvault.advice.unknown: "StarVault's state on {{.node}} is unknown ({{.error}})."
starvault.advice.unconfirmed: "StarVault did not serve a test request, so logins may fail."
starvault.advice.renew: "On Nova, only StarVault can sign new certificates, and it cannot until it serves again."
starvault.rec.only: "etcd needs no repair, but StarVault needs attention."
starvault.unseal.argument: "starvault unseal takes no arguments: a share on the command line is visible to other users and stays in the shell history"
starvault.unseal.automatic: "StarVault on {{.node}} uses auto-unseal ({{.type}}), so shares cannot unseal it. Restore its access to the key service and restart it"
starvault.unseal.rejected: "StarVault on {{.node}} rejected the shares: one is mistyped, from another cluster, or from before a rekey. A node that was down during a rekey still needs the old shares"
starvault.unseal.rejected-together: "StarVault on {{.node}} rejected the shares: one of these or of the earlier ones is mistyped, from another cluster, or from before a rekey. It has dropped them all, so enter all {{.threshold}} again"
starvault.unseal.none-sealed: "No sealed node was found; no shares were read."
starvault.unseal.progress: "Shares already accepted: {{.accepted}} of {{.threshold}}. Enter only the remaining ones."
starvault.unseal.waiting: "Shares sent. Checking the nodes…"
starvault.unseal.joining: "StarVault on {{.node}} accepted enough shares, but is still sealed. A server that has just joined unseals when it has the leader's data. Check that the leader can reach its cluster port before you send the shares again"
help.starvault.short: "Unseal StarVault and troubleshoot logins"
help.starvault.long: |-
  On Nova, users log in to Kubernetes through StarVault. While it is sealed,
  logins fail even if etcd is healthy. "novatui diagnose" shows its state on each
  node.

  These commands use the API that StarVault shares with HashiCorp Vault and
  OpenBao.
help.starvault.unseal.short: "Unseal StarVault on all nodes"
help.starvault.unseal.long: |-
  Send unseal shares to every sealed node over SSH, wait for a leader, and show
  each node's state. Shares come from a hidden prompt or --shares-file, and are
  never stored or logged. With too few shares a node stays sealed and keeps them,
  so each holder can run this command with their own.

  Shares go only to a server that root, its systemd unit or a static pod started
  on the node, or whose certificate is verified.

  Output (-o): table, json (schema novatui/unseal/v1).

  Exit status: 0 every node is active or standby; 1 failed, or the shares were
  rejected; 2 no usable shares; 4 shares were accepted, but some node is not
  ready.
