package guard

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/query"
)

// RequireEqualData blocks on signs that members differ. Where members hold different data, the history is what tells
// whose are right, and it would be dropped. The alarm CORRUPT says the same, and must not be disarmed by the way.
func RequireEqualData() Rule {
	return Rule{ID: "data-equal", Evaluate: func(f etcdops.Facts, v etcdops.Verdict) Result {
		for _, n := range f.Nodes {
			if slices.Contains(n.Endpoint.Alarms, "CORRUPT") {
				return Block(msg.M("guard.data-equal.alarm", "node", n.Node)).WithFact("alarm CORRUPT on %s", n.Node)
			}
		}
		for _, c := range v.Causes {
			if c.ID == "data-inconsistent" && c.Confidence != etcdops.Possible {
				return Block(msg.M("guard.data-equal.block", "node", c.Node)).WithFact("cause %s (%s)", c.ID, c.Confidence)
			}
		}
		return Pass(msg.M("guard.data-equal.pass"))
	}}
}

// CheckDefragVersion looks for known defects of the running release. In some releases a member that is killed while
// it is defragmented, or that gets a snapshot from the leader then, may come back with damaged data, or with other
// data than the rest. Only a member that is far behind gets a snapshot, so one that is waits. Otherwise this is
// worth a word, not a block: with the alarm on nothing can be written at all, and an upgrade is no quicker.
func CheckDefragVersion() Rule {
	return Rule{ID: "defrag-version", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		said := Pass(msg.M("guard.defrag-version.pass"))
		for _, n := range f.Nodes {
			v, ok := nodeops.ParseVersion(n.Endpoint.Version)
			if !ok || !nodeops.DefectDefragSnapshot.In(v) {
				continue
			}
			args := []any{"node", n.Node, "version", n.Endpoint.Version, "repaired", nodeops.DefectDefragSnapshot.RepairedIn(v)}
			switch by := query.Lag(f, n); {
			case by > query.MaxLag:
				return Block(msg.M("guard.defrag-version.behind", args...)).WithFact("%d entries behind", by)
			case nodeops.DefectDefragKilled.In(v):
				said = Warn(msg.M("guard.defrag-version.killed", args...))
			case said.Status == engine.Pass:
				said = Warn(msg.M("guard.defrag-version.snapshot", args...))
			}
		}
		return said
	}}
}

// CheckDefragGain warns where the databases have few free pages. That is not all that a run frees: etcd counts old
// revisions as in use until they are compacted.
func CheckDefragGain() Rule {
	return Rule{ID: "defrag-worth", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		free, size := int64(0), int64(0)
		for _, n := range f.Nodes {
			if n.Endpoint.FreeInside() >= free {
				free, size = n.Endpoint.FreeInside(), n.Endpoint.DBSize
			}
		}
		switch {
		case len(f.OutOfSpace()) > 0:
			return Pass(msg.M("guard.defrag-worth.alarm", "nodes", f.OutOfSpace()))
		case !query.WorthDefrag(f) || len(query.MemberNodes(f)) == 0:
			return Warn(msg.M("guard.defrag-worth.warn", "free", nodeops.SizeText(free), "size", nodeops.SizeText(size)))
		}
		return Pass(msg.M("guard.defrag-worth.pass", "free", nodeops.SizeText(free), "size", nodeops.SizeText(size)))
	}}
}

// CheckQuota warns where making room will hardly help for long, and says what does. Unless the database was
// measured, how much of what is in use is history is only known when it is dropped.
func CheckQuota() Rule {
	return Rule{ID: "quota", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		switch u := f.Usage; {
		case u.Roomy():
			return Pass(msg.M("guard.quota.pass"))
		case u.Overfull() && len(f.OutOfSpace()) > 0:
			// With an override it may buy the minutes in which to stop a writer.
			return BlockOverridable(msg.M("guard.quota.overfull", "percent", u.LivePercent())).WithFact("%s: live=%d quota=%d", u.Node, u.LiveBytes, u.QuotaBytes)
		}
		for _, n := range f.Nodes {
			if tight := n.TightQuota(); !tight.Zero() {
				return Warn(msg.M("guard.quota.warn", "what", tight)).
					WithFact("%s: in use=%d quota=%d", n.Node, n.Endpoint.DBSizeInUse, n.Quota())
			}
		}
		return Pass(msg.M("guard.quota.pass"))
	}}
}
