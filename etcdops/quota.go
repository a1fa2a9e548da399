package etcdops

import (
	"slices"
	"strconv"

	"github.com/novatui/novatui/assets/msg"
)

// What the field takes for worth the pause of a defragmentation: OpenShift's operator of
// etcd defragments a database of 100 MB and more of which about half is free. etcd uses
// free space again, so that below this nothing is gained.
const (
	defragBytes   = 100 << 20
	defragPercent = 50
	// quotaFullPercent: from here on it is time to make room, before the alarm does it.
	quotaFullPercent = 90
	// quotaTightPercent: what is in use, without any history to drop, leaves so little of the
	// quota that the next alarm is only a matter of time.
	quotaTightPercent = 80
)

// The quota of etcd: what it has without a setting, and the most that it recommends
// (server/storage/quota.go).
const (
	DefaultQuota = 2 << 30
	MaxQuota     = 8 << 30
)

// AlarmNoSpace is the alarm that a member raises when its database reaches the quota. etcd
// then refuses every write on all members, until it is disarmed.
const AlarmNoSpace = "NOSPACE"

// FreeInside is the space within the database that a defragmentation gives back to the disk.
func (e EndpointFacts) FreeInside() int64 { return max(0, e.DBSize-e.DBSizeInUse) }

// WorthDefrag reports whether a defragmentation frees so much that it is worth the pause.
func (e EndpointFacts) WorthDefrag() bool {
	return e.Answers && e.DBSizeInUse > 0 && e.FreeInside() > defragBytes && e.FreeInside()*100 > e.DBSize*defragPercent
}

// Defragmented reports whether there is hardly any free space in the database: a tenth, or
// the little that etcd needs to work with.
func (e EndpointFacts) Defragmented() bool {
	return e.Answers && e.FreeInside() <= max(e.DBSize/10, 1<<20)
}

// OutOfSpace lists the nodes whose member has raised the alarm NOSPACE.
func (f Facts) OutOfSpace() []string {
	var nodes []string
	for _, n := range f.Nodes {
		if slices.Contains(n.Endpoint.Alarms, AlarmNoSpace) {
			nodes = append(nodes, n.Node)
		}
	}
	return nodes
}

// Quota is how large the node's database may grow, in bytes. etcd tells it since 3.6;
// before, its settings do.
func (n NodeFacts) Quota() int64 {
	if n.Endpoint.DBSizeQuota > 0 {
		return n.Endpoint.DBSizeQuota
	}
	set, given := n.Flag("quota-backend-bytes")
	if !given {
		set = n.Env.Values["ETCD_QUOTA_BACKEND_BYTES"]
	}
	if q, err := strconv.ParseInt(set, 10, 64); err == nil && q != 0 {
		return q // a negative one is none
	}
	return DefaultQuota
}

// QuotaPercent is which part of the quota the database takes; 0 where there is no quota.
func (n NodeFacts) QuotaPercent() int64 { return ofQuota(n, n.Endpoint.DBSize) }

func ofQuota(n NodeFacts, size int64) int64 {
	if q := n.Quota(); q > 0 {
		return size * 100 / q
	}
	return 0
}

// NearQuota reports whether the database has nearly reached its quota.
func (n NodeFacts) NearQuota() bool {
	return n.Endpoint.Answers && n.QuotaPercent() >= quotaFullPercent
}

// TightQuota says what to set, and where, when the quota is too small for what is in use;
// zero when it is not.
func (n NodeFacts) TightQuota() msg.Msg {
	percent := ofQuota(n, n.Endpoint.DBSizeInUse)
	if !n.Endpoint.Answers || percent < quotaTightPercent {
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

// LargerQuota returns a quota of which half stays free, up to the most that etcd recommends, or 0 if it cannot be raised.
func (n NodeFacts) LargerQuota() int64 {
	want := int64(DefaultQuota)
	for want < 2*n.Endpoint.DBSizeInUse && want < MaxQuota {
		want *= 2
	}
	if want <= n.Quota() || n.Platform.Traits().Operated { // which has the largest one, and writes the manifest itself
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
