package diagnosis

import (
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/logs/etcdlog"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/majority"
)

// noWritesSince is since when there has been no quorum: when the last of the members
// that still run lost its leader, as their own logs tell it; else when so many units
// had ended that no majority was left. It is zero where neither is known: a unit that
// was restarted in between tells only of the last time.
func noWritesSince(f etcdops.Facts, quorum etcdops.Quorum, seats seatList) time.Time {
	var since time.Time
	var ends []time.Time
	whole := true
	for _, s := range seats.voters() {
		c := s.node
		if c == nil {
			whole = false
			continue
		}
		u := c.facts.Service
		switch {
		case s.State == nodeops.StateNoQuorum:
			if at := leaderLost(c); at.After(since) {
				since = at
			}
		case u.Seen() && !u.Up() && u.SinceSeconds >= 0 && u.Restarts == 0:
			ends = append(ends, f.CollectedAt.Add(-time.Duration(u.SinceSeconds)*time.Second))
		default:
			whole = false
		}
	}
	slices.SortFunc(ends, time.Time.Compare)
	spare := majority.CountSpare(quorum.Voters)
	if since.IsZero() && whole && spare < len(ends) {
		since = ends[spare]
	}
	return since
}

// leaderLost is when the member's log says that it lost its leader, by the
// operator's clock; zero when it had one to the end of the log.
func leaderLost(c *nodeCase) time.Time {
	var lost time.Time
	for _, l := range readJournal(c.facts.Journal) {
		switch {
		case l.Origin != etcdlog.Etcd:
		case strings.Contains(l.Msg, "lost leader"):
			lost = l.Time
		case etcdlog.FindsLeader(l.Msg):
			lost = time.Time{}
		}
	}
	return operatorTime(c.facts, lost)
}

// operatorTime is a moment of a node's log by the operator's clock.
func operatorTime(n nodeops.NodeFacts, at time.Time) time.Time {
	if at.IsZero() || n.Host.SkewErrorMillis < 0 {
		return at
	}
	return at.Add(-time.Duration(n.Host.SkewMillis) * time.Millisecond)
}

// DownSince is since when the etcd of a node, which is down, has been so at the latest:
// by its own log, by the peers' and by its unit, whichever goes furthest back. The log of
// one that is started again and again begins long after the trouble, and its unit knows
// only of the last time. Zero: nothing tells.
func DownSince(f etcdops.Facts, node string) time.Time {
	n, ok := f.NodeByName(node)
	u := n.Service
	if !ok || !n.Reachable || !u.Seen() || u.Running() {
		return time.Time{}
	}
	known := append(lostByPeers(f, node), firstEnd(n))
	if u.SinceSeconds >= 0 && u.Down() {
		known = append(known, f.CollectedAt.Add(-time.Duration(u.SinceSeconds)*time.Second))
	}
	known = slices.DeleteFunc(known, time.Time.IsZero)
	if len(known) == 0 {
		return time.Time{}
	}
	return slices.MinFunc(known, time.Time.Compare)
}

// firstEnd is the first end of a process that a node's log tells of since one had served.
func firstEnd(n nodeops.NodeFacts) time.Time {
	runs := splitRuns(readJournal(n.Journal))
	for i := len(runs) - 1; i > 0; i-- {
		if runs[i].served >= 0 {
			runs = runs[i:]
			break
		}
	}
	for _, r := range runs {
		for _, l := range r.lines {
			if l.Origin == etcdlog.Systemd && (strings.Contains(l.Msg, "Main process exited") || strings.Contains(l.Msg, "Deactivated successfully")) {
				return operatorTime(n, l.Time)
			}
		}
	}
	return time.Time{}
}

// lostByPeers is when each of the other members lost the one of a node, as their logs
// say, where they have not found it again.
func lostByPeers(f etcdops.Facts, node string) []time.Time {
	m, ok := f.MemberOf(node)
	if !ok || m.ID == "" {
		return nil
	}
	var all []time.Time
	for _, n := range f.Nodes {
		var lost time.Time
		for _, l := range readJournal(n.Journal) {
			switch {
			case n.Node == node || l.Origin != etcdlog.Etcd || !sameID(l.PeerID(), m.ID):
			case strings.Contains(l.Msg, "peer became active"):
				lost = time.Time{}
			case strings.Contains(l.Msg, "peer became inactive") && lost.IsZero():
				lost = operatorTime(n, l.Time)
			}
		}
		all = append(all, lost)
	}
	return all
}
