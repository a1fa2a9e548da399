# The backups of K3s, RKE2 and k0s.
distro-backup.col.token: "TOKEN"
distro-backup.col.token.fits: "matches"
distro-backup.col.token.mismatch: "mismatch"
distro-backup.col.token.unknown: "unknown"
distro-backup.list.mismatch: "Wrong token: the snapshot is intact, but a restore needs the server token that the cluster had when it was taken."
distro-backup.status.wrong-token: "wrong token"
distro-backup.status.incomplete: "incomplete"

distro-backup.token.fits: "Token: matches (hash {{.have}})."
distro-backup.token.mismatch: "Token: MISMATCH. The snapshot needs the token with hash {{.needed}}, and the server has {{.have}}. A restore fails without the right one: look for an earlier copy of {{.path}}."
distro-backup.token.no-cluster: "Token: not checked. A restore needs the K3s or RKE2 server token with hash {{.needed}}. To check it, name the cluster with --nodes or --cluster."
distro-backup.token.unread: "Token: unknown. A restore needs the token with hash {{.needed}}, and no server's token could be read."
distro-backup.token.servers-differ: "Token: matches on some servers only. The snapshot needs hash {{.needed}}, and the servers have {{.have}}."
distro-backup.token.no-key: "Token: unknown. The snapshot has no /bootstrap key with the cluster's CAs, so {{.distro}} may not start after a restore from it."
distro-backup.token.unchecked: "The token was not checked: {{.why}}"
distro-backup.no-checksum: "{{.distro}} does not restore a file without a checksum."

distro-backup.k0s.complete: "k0s backup: complete.{{if .address}} It restores only on the controller with peer address {{.address}}.{{end}}"
distro-backup.k0s.incomplete: "k0s backup: INCOMPLETE. Missing or unreadable: {{.files}}. The snapshot in it can be read, but k0s cannot restore the cluster from this archive alone."

distro-backup.saved.needs-token: "This snapshot cannot be restored without the server token, which it does not contain. Keep a copy of {{.path}} off the servers, or save both with --full."
distro-backup.saved.needs-pki: "This snapshot alone cannot restore a lost cluster: k0s also needs its CAs and k0s.yaml. Keep a copy of {{.path}} off the controllers, or save them all with --full."
distro-backup.saved.full: "The node archives contain {{if .token}}the server token and {{end}}the cluster's private keys. Keep them private."
distro-backup.rebuild: "{{.path}} is from a node of {{.distro}}, which novatui does not rebuild. Install the same release, unpack the node's archive to get its {{if .token}}token{{else}}CAs{{end}} and config back, and use {{.distro}}'s own restore. The steps are in docs/snapshots.md"

distro-backup.kubectl: "Only if this machine has no kubectl for the cluster: copy the YAML to {{.node}}, run this there as root, and continue in that shell:"
