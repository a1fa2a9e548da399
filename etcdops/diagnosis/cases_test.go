package diagnosis

import (
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/test/testkit/logtest"
)

// caseFacts are what the nodes of a sample's cluster would have shown: the log as
// the journal of the second node, its unit's state, the peers' view as the
// first's, how many members answer, the alarms that etcdctl showed, and the
// cluster's id. Nothing is made up beyond that: what a sample does not
// carry (files, certificates, ports, disks, clocks) was not looked at, and the settings
// are those of a cluster in order. ok is false for a sample without a log of the
// member.
func caseFacts(c logtest.Case) (f etcdops.Facts, ok bool) {
	total, down := 3, 1
	if c.MembersTotal != nil {
		total = *c.MembersTotal
	}
	if c.MembersDown != nil {
		down = *c.MembersDown
	}
	if len(c.Log) == 0 || total < 1 || down > total {
		return f, false
	}
	f = cluster(total)
	victim := min(2, total)
	for i := range f.Nodes {
		n := &f.Nodes[i]
		n.Data = nodeops.DirFacts{Path: "/var/lib/etcd", FreeInodes: -1, Error: "not looked at"}
		n.WAL = nodeops.DirFacts{FreeInodes: -1, Error: "not looked at"}
		n.Ports, n.Host.SkewErrorMillis = nil, -1
	}
	if down > 0 {
		caseUnit(c, &f, victim)
	}
	for i, left := 1, down-1; i <= total && left > 0; i++ {
		if i != victim && (i != 1 || len(c.PeersLog) == 0 || left >= total-1) {
			unreachable(&f, i)
			left--
		}
	}
	if total-down < total/2+1 {
		noLeader(&f)
	}
	for i, l := range c.Log {
		f.Nodes[victim-1].Journal = append(f.Nodes[victim-1].Journal, nodeops.LogLine{N: i + 1, Text: l})
	}
	if victim > 1 {
		for i, l := range c.PeersLog {
			f.Nodes[0].Journal = append(f.Nodes[0].Journal, nodeops.LogLine{N: i + 1, Text: l})
		}
	}
	caseIDs(c, &f, victim)
	for _, alarm := range []string{"NOSPACE", "CORRUPT"} {
		if strings.Contains(strings.Join(c.Etcdctl, "\n"), "alarm:"+alarm) {
			e := &f.Nodes[victim-1].Endpoint
			e.Alarms, e.Errors = append(e.Alarms, alarm), append(e.Errors, "memberID:1 alarm:"+alarm)
		}
	}
	return f, true
}

// caseIDs gives the cluster the id that the log names; a member that was removed is not
// listed any more.
func caseIDs(c logtest.Case, f *etcdops.Facts, victim int) {
	if strings.Contains(strings.Join(c.Log, "\n"), "permanently removed from the cluster") {
		f.Members = slices.Delete(slices.Clone(f.Members), victim-1, victim)
	}
	for _, l := range readJournal(f.Nodes[victim-1].Journal) {
		if v := l.Field("cluster-id"); v != "" && v != "0" {
			for i := range f.Nodes {
				if f.Nodes[i].Endpoint.Answers {
					f.Nodes[i].Endpoint.ClusterID = v
				}
			}
		}
	}
}

// caseUnit makes a node's unit look as the sample says; where nothing is said, the
// process ended as its last lines say.
func caseUnit(c logtest.Case, f *etcdops.Facts, i int) {
	s := strings.ToLower(c.UnitState)
	last := strings.Join(c.Log[max(0, len(c.Log)-6):], "\n")
	switch {
	case strings.Contains(s, "oom-kill"):
		down(f, i, nodeops.ServiceFailed, "oom-kill", "killed", 9, 1)
	case strings.HasPrefix(s, "inactive"), strings.Contains(s, "exited (0)"),
		s == "" && strings.Contains(last, "signal; shutting down"), s == "" && strings.Contains(last, "signal, shutting down"):
		stopped(f, i)
	case strings.HasPrefix(s, "active"), strings.HasPrefix(s, "up "), strings.HasPrefix(s, "running"):
		silent(f, i)
	case strings.HasPrefix(s, "activating (start"):
		n := silent(f, i)
		n.Service.State = nodeops.ServiceStarting
	case strings.HasPrefix(s, "failed"), strings.HasPrefix(s, "exited"):
		down(f, i, nodeops.ServiceFailed, "exit-code", "exited", 1, 5)
	default:
		crashing(f, i)
	}
}
