package diagnosis

import (
	"slices"

	"github.com/novatui/novatui/etcdops"
)

// To wait is an advice only as long as something goes on. How long that may take, in seconds, stands here.
const (
	// A learner that has the data is promoted at once by whoever has added it.
	promotedAfter = 60
	// One that gets them by a snapshot takes some minutes, on a slow network too.
	learnsFor = 10 * 60
	// Members that only have to find each other need seconds.
	findsFor = 2 * 60
	// systemd itself gives a start up after a minute and a half.
	startsFor = 3 * 60
)

// wait recommends to wait for members that are on their way, or, where one has been for too long,
// what ends that.
func (j *judge) wait(nodes []string) etcdops.Recommendation {
	young := false
	for i := range j.members {
		s := &j.members[i]
		c := j.nodeOf(s)
		if c == nil || !slices.Contains(nodes, s.Node) {
			continue
		}
		since := c.facts.Service.SinceSeconds
		young = young || since < findsFor
		if s.State != etcdops.StateLearner || !j.quorum.Holds || s.m.ID == "" {
			continue
		}
		about := j.f.WithEtcdctl("member", j.memberName(s.Node), "id", s.m.ID, "minutes", since/60)
		switch inSync := j.hasMost(c); {
		case inSync && since >= promotedAfter:
			return act(etcdops.ProcedureFixCause, []string{s.Node}, "promote", about...)
		case !inSync && since >= learnsFor:
			return act(etcdops.ProcedureFixCause, []string{s.Node}, "learner-stuck", about...)
		}
	}
	if !j.quorum.Holds && !young {
		return unsafeTo("no-leader")
	}
	return act(etcdops.ProcedureNone, nil, "wait", "waiting", nodes)
}

// hasMost is etcd's own condition for a promotion: the learner has nine tenths of the log
// (server/etcdserver: readyPercentThreshold).
func (j *judge) hasMost(c *nodeCase) bool {
	return c.facts.Endpoint.Answers && float64(c.facts.Endpoint.RaftIndex) >= 0.9*float64(j.furthestIndex())
}

// certsFirst: what gives all members their data anew cannot begin while one of them would start
// with a certificate that the others refuse.
func (j *judge) certsFirst(r etcdops.Recommendation) etcdops.Recommendation {
	if r.Procedure != etcdops.ProcedureSalvage && r.Procedure != etcdops.ProcedureRestore {
		return r
	}
	var nodes []string
	for _, c := range j.causes {
		if (c.ID == "cert-expired" || c.ID == "cert-bad") && c.Confidence == etcdops.Certain && c.Node != "" && !slices.Contains(nodes, c.Node) {
			nodes = append(nodes, c.Node)
		}
	}
	if len(nodes) == 0 {
		return r
	}
	return act(etcdops.ProcedureFixCause, nodes, "fix-first", "cause", j.firstOutside(nodes[0]))
}
