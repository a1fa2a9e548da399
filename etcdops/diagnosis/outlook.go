package diagnosis

import (
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/etcdlog"
	"github.com/novatui/novatui/remote"
)

// From these shares on, in percent, something is about to be full.
const (
	fullSoonDisk = etcdops.FullSoonPercent
)

// noWritesSince is since when there has been no quorum: when the last of the members
// that still run lost its leader, as their own logs tell it; else when so many units
// had ended that no majority was left. It is zero where neither is known: a unit that
// was restarted in between tells only of the last time.
func (j *judge) noWritesSince() time.Time {
	var since time.Time
	var ends []time.Time
	whole := true
	for _, s := range j.voters() {
		c := j.nodeOf(s)
		if c == nil {
			whole = false
			continue
		}
		u := c.facts.Service
		switch {
		case s.State == etcdops.StateNoQuorum:
			if at := leaderLost(c); at.After(since) {
				since = at
			}
		case u.Seen() && !u.Up() && u.SinceSeconds >= 0 && u.Restarts == 0:
			ends = append(ends, j.f.CollectedAt.Add(-time.Duration(u.SinceSeconds)*time.Second))
		default:
			whole = false
		}
	}
	slices.SortFunc(ends, time.Time.Compare)
	spare := j.quorum.Voters - j.quorum.Needed // so many may be down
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
func operatorTime(n etcdops.NodeFacts, at time.Time) time.Time {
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
func firstEnd(n etcdops.NodeFacts) time.Time {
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

// threats are what will hurt next, on members that work too.
func (j *judge) threats() []msg.Msg {
	var list []msg.Msg
	for i := range j.nodes {
		n := &j.nodes[i].facts
		if !n.Reachable {
			continue
		}
		if n.Practised() {
			list = append(list, msg.M("threat.drill", "node", n.Node))
		}
		list = append(list, j.diskSoon(*n)...)
		if n.Endpoint.Answers && len(n.Env.Values) == 0 && n.Env.Path != "" {
			list = append(list, msg.M("threat.settings", "node", n.Node, "path", n.Env.Path))
		}
		list = append(list, ofRelease(*n)...)
		list = append(list, j.peerURLSoon(&j.nodes[i])...)
		if len(j.f.OutOfSpace()) == 0 { // otherwise that is the cause
			list = append(list, quotaSoon(*n, j.f.Usage)...)
		}
		list = append(list, certsSoon(*n, j.nodeTime(&j.nodes[i]))...)
	}
	if q := j.quorum; q.Voters == 2 && q.Healthy == 2 && len(j.learners()) == 0 {
		list = append(list, msg.M("threat.two"))
	}
	platform := j.f.Platform().Traits()
	if silent := j.f.Kubernetes.SilentNodes(); len(silent) > 0 {
		list = append(list, msg.M("threat.node-silent", "nodes", shortened(silent), "first", remote.Quote(silent[0]), "client", platform.Client))
	}
	requests := j.f.Kubernetes.Requests
	for _, r := range requests[:min(len(requests), enough)] {
		list = append(list, msg.M("threat.request", "by", r.By, "name", r.Name, "client", platform.AdminClient))
	}
	if more := len(requests) - enough; more > 0 {
		list = append(list, msg.M("threat.requests", "n", more, "client", platform.Client))
	}
	return list
}

// diskSoon is what is to be said of a disk that is nearly full.
func (j *judge) diskSoon(n etcdops.NodeFacts) []msg.Msg {
	for _, d := range []etcdops.DirFacts{n.Data, n.WAL} { // the WAL mostly lies on the same disk
		if d.TotalBytes <= 0 || d.Error != "" {
			continue
		}
		if full := (d.TotalBytes - d.FreeBytes) * 100 / d.TotalBytes; full >= fullSoonDisk {
			return append([]msg.Msg{msg.M("threat.disk", "node", n.Node, "percent", full, "path", d.Path)}, j.largeThere(n)...)
		}
	}
	return nil
}

// certsSoon are the certificates of a node that expire soon.
func certsSoon(n etcdops.NodeFacts, now time.Time) []msg.Msg {
	var list []msg.Msg
	for at, cert := range n.Certs {
		if slices.ContainsFunc(n.Certs[:at], func(c etcdops.CertFacts) bool { return c.Path == cert.Path }) {
			continue // one file often serves several purposes
		}
		if left := cert.NotAfter.Sub(now); left > 0 && left < etcdops.CertSoon {
			list = append(list, msg.M("threat.cert", "node", n.Node, "path", cert.Path, "date", cert.NotAfter.UTC().Format(time.DateOnly)))
		}
	}
	return list
}

// ofRelease is what is to be said of a defect that no log tells of.
func ofRelease(n etcdops.NodeFacts) []msg.Msg {
	v, ok := etcdops.ParseVersion(n.Versions.Etcd)
	if !ok || !etcdops.DefectDataPart.In(v) {
		return nil
	}
	return []msg.Msg{msg.M("threat.data-part", "node", n.Node, "version", v.String(), "repaired", etcdops.DefectDataPart.RepairedIn(v))}
}

// quotaSoon is what is to be said of the quota of a database before it is reached.
func quotaSoon(n etcdops.NodeFacts, u etcdops.UsageFacts) []msg.Msg {
	var list []msg.Msg
	switch {
	case u.Overfull() && u.Node == n.Node:
		list = append(list, msg.M("quota.threat.overfull", "node", n.Node, "percent", u.LivePercent()))
	case n.NearQuota() && !u.Overfull():
		list = append(list, msg.M("threat.quota", "node", n.Node, "percent", n.QuotaPercent()))
	}
	if tight := n.TightQuota(); !tight.Zero() && !u.Roomy() {
		list = append(list, tight)
	}
	return list
}

// enough is how many of a kind are read at a glance.
const enough = 8

// shortened is a list that is read at a glance.
func shortened(names []string) []string {
	if len(names) <= enough {
		return names
	}
	return append(slices.Clone(names[:enough]), "…")
}
