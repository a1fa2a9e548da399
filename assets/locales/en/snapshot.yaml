# Why a snapshot is untrusted (etcdops.SnapshotDoubt).
snapshot.doubt.owner: "it is owned by {{.who}}, not by root or the etcd user"
snapshot.doubt.mode: "users other than its owner can write to it"
snapshot.doubt.folder: "other users can replace it, because they can write to {{.path}}"
snapshot.doubt.folder-owner: "{{.who}} owns {{.path}} and can replace the file"
snapshot.doubt.link: "it is a symlink whose target was not checked"
snapshot.doubt.unknown: "its write permissions could not be checked"

# Why the chosen snapshot cannot be used.
snapshot.damaged: "the snapshot on {{.node}} is corrupt: checksum mismatch"
snapshot.not-whole: "the snapshot transfer to {{.node}} is incomplete: {{.got}} bytes instead of {{.want}}"
snapshot.other: "{{.path}} on {{.node}} is not the chosen snapshot: its sha256 is {{.got}} instead of {{.want}}"
