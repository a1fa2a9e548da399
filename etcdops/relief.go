package etcdops

import (
	"slices"
	"time"

	"github.com/novatui/novatui/etcdops/nodeops"
)

// Relief is what novatui can do on a node whose disk is full or whose clock is wrong without
// losing anything that anybody could need.
type Relief struct {
	Packages, Journal bool
	// Bytes is how much room it makes, as far as that was seen.
	Bytes int64
	// Clock: a time service is installed, and does not keep the clock right.
	Clock bool
}

// Relief says what can be done on a node.
func (f Facts) Relief(node string) Relief {
	n, _ := f.NodeByName(node)
	var r Relief
	_, wrong := f.ClockOff(node)
	r.Clock = wrong && n.Time.Service != "" && n.Time.Synchronised != "yes"
	if _, full := n.FullDir(); !full {
		return r
	}
	if n.Room.HasPackages() {
		r.Packages = true
		r.Bytes += n.Room.PackageBytes
	}
	// By a wrong clock everything may look old.
	if n.Room.HasOldJournal() && !wrong {
		r.Journal = true
		r.Bytes += n.Room.OldJournalBytes
	}
	return r
}

// Helps reports whether that is enough: the clock can be set, or etcd has room then.
func (r Relief) Helps(n nodeops.NodeFacts) bool {
	d, full := n.FullDir()
	return r.Clock || full && r.Bytes > 0 && d.FreeInodes != 0 && d.FreeBytes+r.Bytes >= nodeops.RoomBytes
}

// MaxSkew is by how much clocks may differ: etcd's peers complain from there on (rafthttp,
// probing_status.go).
const MaxSkew = time.Second

// ClockOff is by how much a node's clock differs from the median of all nodes, because the
// operator's own may be the wrong one; of one or two nodes, from the operator's. off says
// whether that is too much.
func (f Facts) ClockOff(node string) (by time.Duration, off bool) {
	n, _ := f.NodeByName(node)
	if !n.Reachable || n.Host.SkewErrorMillis < 0 {
		return 0, false
	}
	var all []int64
	for _, o := range f.Nodes {
		if o.Reachable && o.Host.SkewErrorMillis >= 0 {
			all = append(all, o.Host.SkewMillis)
		}
	}
	var median int64
	if len(all) > 2 {
		slices.Sort(all)
		median = all[len(all)/2]
	}
	by = time.Duration(n.Host.SkewMillis-median) * time.Millisecond
	return by, by.Abs()-time.Duration(n.Host.SkewErrorMillis)*time.Millisecond > MaxSkew
}

// AlarmNoSpace is the alarm that a member raises when its database reaches the quota. etcd
// then refuses every write on all members, until it is disarmed.
const AlarmNoSpace = "NOSPACE"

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
