package workflows

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/workflows/engine"
)

// allHealthy: every member is blocked for a while, one after the other. With another one
// down, or still joining, that could cost quorum.
func allHealthy() rule {
	return rule{"all-healthy", func(_ etcdops.Facts, v etcdops.Verdict) ruling {
		if !v.Quorum.Holds {
			return block(msg.M("guard.all-healthy.no-quorum", "healthy", v.Quorum.Healthy, "needed", v.Quorum.Needed))
		}
		for _, m := range v.Members {
			if !m.Healthy {
				return block(msg.M("guard.all-healthy.block", "member", memberLabel(m.Member), "state", stateText(m.State))).
					on("member %s on %q: %s", m.Member.ID, m.Node, m.State)
			}
		}
		return pass(msg.M("guard.all-healthy.pass", "n", len(v.Members)))
	}}
}

// dataEqual: where members hold different data, the history is what tells whose are right,
// and it would be dropped. The alarm CORRUPT says the same, and must not be disarmed by the
// way.
func dataEqual() rule {
	return rule{"data-equal", func(f etcdops.Facts, v etcdops.Verdict) ruling {
		for _, n := range f.Nodes {
			if slices.Contains(n.Endpoint.Alarms, "CORRUPT") {
				return block(msg.M("guard.data-equal.alarm", "node", n.Node)).on("alarm CORRUPT on %s", n.Node)
			}
		}
		for _, c := range v.Causes {
			if c.ID == "data-inconsistent" && c.Confidence != etcdops.Possible {
				return block(msg.M("guard.data-equal.block", "node", c.Node)).on("cause %s (%s)", c.ID, c.Confidence)
			}
		}
		return pass(msg.M("guard.data-equal.pass"))
	}}
}

// defragNeeds is what a run puts on the disk of a node, in bytes: the new database beside the
// old one, as large as what is in use; and a snapshot as large as the whole file where the
// run keeps one. A disk that is filled by that would take etcd down.
func (w defragging) defragNeeds() func(etcdops.Facts, etcdops.NodeFacts) int64 {
	helper, ok := w.healthyHelper("")
	if !ok {
		return defragNeeds
	}
	keeps := []string{helper.Node}
	for _, s := range w.keepElsewhere(helper.Node, "") {
		keeps = append(keeps, s.Node)
	}
	return func(f etcdops.Facts, n etcdops.NodeFacts) int64 {
		need := defragNeeds(f, n)
		if slices.Contains(keeps, n.Node) {
			need += n.Endpoint.DBSize
		}
		return need
	}
}

func defragNeeds(_ etcdops.Facts, n etcdops.NodeFacts) int64 { return n.Endpoint.DBSizeInUse }

// defragSafe: in some releases a member that is killed while it is defragmented, or that gets a
// snapshot from the leader then, may come back with damaged data, or with other data than the
// rest. Only a member that is far behind gets a snapshot, so one that is waits. Otherwise this is
// worth a word, not a block: with the alarm on nothing can be written at all, and an upgrade is no
// quicker.
func defragSafe() rule {
	return rule{"defrag-version", func(f etcdops.Facts, _ etcdops.Verdict) ruling {
		said := pass(msg.M("guard.defrag-version.pass"))
		for _, n := range f.Nodes {
			v, ok := etcdops.ParseVersion(n.Endpoint.Version)
			if !ok || !etcdops.DefectDefragSnapshot.In(v) {
				continue
			}
			args := []any{"node", n.Node, "version", n.Endpoint.Version, "repaired", etcdops.DefectDefragSnapshot.RepairedIn(v)}
			switch by := behind(f, n); {
			case by > maxLag:
				return block(msg.M("guard.defrag-version.behind", args...)).on("%d entries behind", by)
			case etcdops.DefectDefragKilled.In(v):
				said = warn(msg.M("guard.defrag-version.killed", args...))
			case said.result == engine.Pass:
				said = warn(msg.M("guard.defrag-version.snapshot", args...))
			}
		}
		return said
	}}
}

// defragWorth warns where little would be gained.
func defragWorth() rule {
	return rule{"defrag-worth", func(f etcdops.Facts, v etcdops.Verdict) ruling {
		free, size := int64(0), int64(0)
		for _, n := range f.Nodes {
			if n.Endpoint.FreeInside() >= free {
				free, size = n.Endpoint.FreeInside(), n.Endpoint.DBSize
			}
		}
		switch {
		case len(f.OutOfSpace()) > 0:
			return pass(msg.M("guard.defrag-worth.alarm", "nodes", f.OutOfSpace()))
		case len(defragOffered(f, v)) == 0:
			return warn(msg.M("guard.defrag-worth.warn", "free", bytesText(free), "size", bytesText(size)))
		}
		return pass(msg.M("guard.defrag-worth.pass", "free", bytesText(free), "size", bytesText(size)))
	}}
}

// quotaFits warns where making room will hardly help for long, and says what does. Unless the
// database was measured, how much of what is in use is history is only known when it is dropped.
func quotaFits() rule {
	return rule{"quota", func(f etcdops.Facts, _ etcdops.Verdict) ruling {
		switch u := f.Usage; {
		case u.Roomy():
			return pass(msg.M("guard.quota.pass"))
		case u.Overfull() && len(f.OutOfSpace()) > 0:
			// With an override it may buy the minutes in which to stop a writer.
			return typed(msg.M("guard.quota.overfull", "percent", u.LivePercent())).on("%s: live=%d quota=%d", u.Node, u.LiveBytes, u.QuotaBytes)
		}
		for _, n := range f.Nodes {
			if tight := n.TightQuota(); !tight.Zero() {
				return warn(msg.M("guard.quota.warn", "what", tight)).
					on("%s: in use=%d quota=%d", n.Node, n.Endpoint.DBSizeInUse, n.Quota())
			}
		}
		return pass(msg.M("guard.quota.pass"))
	}}
}
