# Why an etcd tool on a node cannot be used (etcdops/nodeops/tools.go). Anyone who can replace a binary that
# root runs can become root; tar run as root keeps the owner recorded in a release archive.
tool.refused.owner: "refusing to run {{.tool}} as root: {{.path}} is owned by {{.who}}, who could replace it; if you trust the binary: `{{.command}}`"
tool.refused.mode: "refusing to run {{.tool}} as root: {{.path}} is writable by non-root users; if you trust the binary: `{{.command}}`"
tool.refused.open: "refusing to run {{.tool}} as root: non-root users can modify {{.path}} and could replace it; move it to a directory that only root can write to, such as /usr/local/bin"
tool.refused.unknown: "refusing to run {{.tool}} as root: could not check who can replace it"
tool.refused.runtime: "the container runtime timed out, so it is unknown whether the etcd image has {{.tool}}; try again"
tool.missing: "{{.tool}} not found in the directory set in the cluster file, in PATH or in the etcd image"
tool.none-restores: "restoring a snapshot needs etcdutl (or etcdctl before 3.6), and neither was found"
tool.late: "{{.path}} did not report its version in time; try again"
tool.unasked: "the node probe was interrupted before it checked the etcd tools; try again"
tool.neither: "{{.why}}; and {{.own}}"
tool.unpacks: "gzip and tar cannot unpack {{.path}}, and {{.own}}; unpack it manually (`{{.command}}`) and restore from the result"
tool.own-unasked: "novatui could not test whether it runs on the node"
