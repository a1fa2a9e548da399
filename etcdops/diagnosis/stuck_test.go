package diagnosis

import (
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// learning makes the last node's member a learner, whose process runs for some seconds and has a
// share of the log.
func learning(f *etcdops.Facts, seconds int64, percent uint64) {
	at := len(f.Nodes) - 1
	n := &f.Nodes[at]
	f.Members[at].Learner, n.Endpoint.Learner, n.Endpoint.Healthy = true, true, false
	n.Service.SinceSeconds, n.Endpoint.RaftIndex = seconds, n.Endpoint.RaftIndex*percent/100
}

// TestNoWaitWithoutAnEnd: to wait is recommended while something goes on. Afterwards it is said what
// ends it.
func TestNoWaitWithoutAnEnd(t *testing.T) {
	starting := func(f *etcdops.Facts, i int, seconds int64) {
		n := silent(f, i)
		n.Service.State, n.Service.SinceSeconds = nodeops.ServiceStarting, seconds
	}
	for _, c := range []struct {
		verdictCase
		says string
	}{
		{verdictCase{"a learner that has just caught up", brokenBy(3, func(f *etcdops.Facts) { learning(f, 5, 100) }), healthy, "", none, "", false}, "Wait"},
		{verdictCase{"a learner that somebody has left", brokenBy(3, func(f *etcdops.Facts) { learning(f, 300, 95) }), healthy, "", fixCause, "master-3", false}, "member promote a003"},
		{verdictCase{"a learner that gets its data", brokenBy(3, func(f *etcdops.Facts) { learning(f, 300, 40) }), healthy, "", none, "", false}, "Wait"},
		{verdictCase{"a learner that never gets them", brokenBy(3, func(f *etcdops.Facts) { learning(f, 1200, 40) }), healthy, "", fixCause, "master-3", false}, "member remove a003"},
		{verdictCase{"a learner that was left, and a broken member", brokenBy(4, func(f *etcdops.Facts) {
			learning(f, 300, 95)
			badDB(f, 1)
		}), degraded, "db-corrupt master-1", fixCause, "master-4", false}, "member promote a004"},
		{verdictCase{"a member that starts", brokenBy(3, func(f *etcdops.Facts) { starting(f, 2, 20) }), degraded, "", none, "", false}, "Wait"},
		{verdictCase{"a member that has been starting for minutes", brokenBy(3, func(f *etcdops.Facts) { starting(f, 2, 400) }), degraded, "unknown master-2", restart, "master-2", false}, "Restart master-2"},
		{verdictCase{"all have just been started", brokenBy(3, func(f *etcdops.Facts) {
			for i := 1; i <= 3; i++ {
				starting(f, i, 20)
			}
		}), lost, "quorum-lost", none, "", false}, "Wait"},
		{verdictCase{"all have been starting for minutes", brokenBy(3, func(f *etcdops.Facts) {
			for i := 1; i <= 3; i++ {
				starting(f, i, 400)
			}
		}), lost, "quorum-lost", none, "", true}, "they cannot elect a leader"},
	} {
		t.Run(c.name, func(t *testing.T) {
			check(t, c.verdictCase)
			if v := Diagnose(c.facts()); !strings.Contains(describe(v), "→ "+string(v.Recommended.Procedure)) || !strings.Contains(describe(v), c.says) {
				t.Errorf("no word of %q:\n%s", c.says, describe(v))
			}
		})
	}
}

// TestLearnerIsNoVoter: nobody takes a member that does not vote yet for one more that may fail.
func TestLearnerIsNoVoter(t *testing.T) {
	v := Diagnose(brokenBy(3, func(f *etcdops.Facts) { learning(f, 5, 100) })())
	if said := describe(v); strings.Contains(said, "All 3 members") || !strings.Contains(said, "Still a learner: etcd3") || len(v.Risks) > 0 {
		t.Errorf("%v\n%s", v.Risks.ListWarnings(), said)
	}
}
