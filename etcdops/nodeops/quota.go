package nodeops

import (
	"fmt"
	"path"
	"strconv"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// The defragmentation thresholds are modelled on OpenShift's etcd operator, which defragments a database of 100 MB or
// more that is about half free. etcd reuses free space, so below that the pause gains nothing.
const (
	DefragBytes   = 100 << 20
	defragPercent = 50
	// QuotaFullPercent is the quota usage at which space should be freed, before the NOSPACE alarm is raised.
	QuotaFullPercent = 90
	// QuotaTightPercent is the share of the quota in use after compaction at which another alarm is inevitable.
	QuotaTightPercent = 80
)

// etcd's default quota and the largest one it recommends (server/storage/quota.go).
const (
	DefaultQuota = 2 << 30
	MaxQuota     = 8 << 30
)

// FreeInside returns the free bytes inside the database, which a defragmentation releases to the file system.
func (e EndpointFacts) FreeInside() int64 { return max(0, e.DBSize-e.DBSizeInUse) }

// WorthDefrag reports whether a defragmentation frees so much that it is worth the pause.
func (e EndpointFacts) WorthDefrag() bool {
	return e.Answers && e.DBSizeInUse > 0 && e.FreeInside() > DefragBytes && e.FreeInside()*100 > e.DBSize*defragPercent
}

// Defragmented reports whether at most a tenth of the database is free, or just the 1 MiB that etcd needs to work.
func (e EndpointFacts) Defragmented() bool {
	return e.Answers && e.FreeInside() <= max(e.DBSize/10, 1<<20)
}

// Quota returns the backend quota in bytes. etcd reports it since 3.6; for older versions it comes from the config.
func (n NodeFacts) Quota() int64 {
	if n.Endpoint.DBSizeQuota > 0 {
		return n.Endpoint.DBSizeQuota
	}
	set, given := n.Flag("quota-backend-bytes")
	if !given {
		set = n.Env.Values["ETCD_QUOTA_BACKEND_BYTES"]
	}
	if q, err := strconv.ParseInt(set, 10, 64); err == nil && q != 0 {
		return q // a negative value disables the quota
	}
	return DefaultQuota
}

// QuotaPercent returns the database size as a percentage of the quota, or 0 if there is no quota.
func (n NodeFacts) QuotaPercent() int64 { return percentOfQuota(n, n.Endpoint.DBSize) }

func percentOfQuota(n NodeFacts, size int64) int64 {
	if q := n.Quota(); q > 0 {
		return size * 100 / q
	}
	return 0
}

// NearQuota reports whether the database has nearly reached its quota.
func (n NodeFacts) NearQuota() bool {
	return n.Endpoint.Answers && n.QuotaPercent() >= QuotaFullPercent
}

// TightQuota returns advice on what to set and where if the quota is too small for the data in use, or else zero.
func (n NodeFacts) TightQuota() msg.Msg {
	percent := percentOfQuota(n, n.Endpoint.DBSizeInUse)
	if !n.Endpoint.Answers || percent < QuotaTightPercent {
		return msg.Msg{}
	}
	args, want := []any{"node", n.Node, "percent", percent, "path", n.Env.Path}, n.LargerQuota()
	if want == 0 {
		return msg.M("defrag.quota.max", args...)
	}
	args = append(args, "gib", want>>30, "set", n.QuotaSetting(want))
	if n.Platform.Traits().Pods {
		return msg.M("defrag.quota.raise-pod", args...)
	}
	return msg.M("defrag.quota.raise", args...)
}

// LargerQuota returns a quota that leaves half free, capped at MaxQuota, or 0 if the quota cannot be raised.
func (n NodeFacts) LargerQuota() int64 {
	want := int64(DefaultQuota)
	for want < 2*n.Endpoint.DBSizeInUse && want < MaxQuota {
		want *= 2
	}
	if want <= n.Quota() || n.Platform.Traits().Operated { // the operator sets the maximum and owns the manifest
		return 0
	}
	return want
}

// QuotaSetting returns the flag or the variable that sets the quota on the node.
func (n NodeFacts) QuotaSetting(bytes int64) string {
	if n.Platform.Traits().Pods {
		return "--quota-backend-bytes=" + strconv.FormatInt(bytes, 10)
	}
	return "ETCD_QUOTA_BACKEND_BYTES=" + strconv.FormatInt(bytes, 10)
}

// SaveByHand returns the command that saves a snapshot of the node's member, and the snapshot's path. The file exists
// only once the snapshot is complete. With login the command prompts for root's password.
func (h Host) SaveByHand(name string, login bool) (line, file string, err error) {
	file = path.Join(h.Path(script.Dir), name)
	args := []string{"snapshot", "save", file}
	if login {
		args = append(args, "--user="+RootUser)
	}
	c, err := h.Etcdctl().withLocalEndpoint().buildCommand(remote.Change, snapshotTimeout, args...)
	return "mkdir -p " + remote.Quote(path.Dir(file)) + " && " + c.Line(), file, err
}

// RaiseQuota returns the commands that set the quota, restart etcd and wait for it, or nil if they cannot edit the
// place where the quota is configured.
func (h Host) RaiseQuota(bytes int64) []string {
	n, file := h.Facts, remote.Quote(h.Facts.Env.Path)
	if !n.Env.Exists || etcdconf.FindConfigFile(n.Env) != "" {
		return nil
	}
	if !n.Platform.Traits().Pods {
		const name = "ETCD_QUOTA_BACKEND_BYTES"
		if _, isFlag := n.Flag("quota-backend-bytes"); isFlag || !n.Env.WhereOf([]string{name, "ETCD_DATA_DIR"}).Zero() {
			return nil
		}
		return []string{
			fmt.Sprintf(`sed -i --follow-symlinks -e '$a %s=%d' -e '/^%[1]s=/d' %[3]s`, name, bytes, file),
			"systemctl restart " + remote.Quote(h.Unit()),
		}
	}
	list, err := h.Etcdctl().withLocalEndpoint().buildCommand(remote.Read, 6*memberTimeout, "member", "list", "--dial-timeout=60s")
	if err != nil {
		return nil
	}
	// The kubelet would take a temporary file in its directory for a second manifest.
	draft := remote.Quote(path.Join(path.Dir(path.Dir(n.Env.Path)), "etcd-quota.yaml"))
	return []string{
		fmt.Sprintf(`sed -e '/- --quota-backend-bytes=/d' -e 's/^\( *- \)--data-dir=.*/&\n\1--quota-backend-bytes=%d/' %s > %s && chmod 600 %[3]s && mv %[3]s %[2]s`, bytes, file, draft),
		fmt.Sprintf(`timeout 300 sh -c 'until grep -qs "quota-backend-byte[s]=%d" /proc/[0-9]*/cmdline; do sleep 1; done'`, bytes),
		list.Line(),
	}
}
