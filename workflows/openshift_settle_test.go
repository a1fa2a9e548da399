package workflows

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/etcdops"
)

// TestWaitForOperators: a run does not wait long for what was broken before it, and does not call that healthy.
func TestWaitForOperators(t *testing.T) {
	type operators = etcdops.OperatorFacts
	planned, scheduler := time.Date(2026, 11, 3, 12, 0, 0, 0, time.UTC), []string{"kube-scheduler"}
	since := func(d time.Duration) operators {
		return operators{Unwell: scheduler, UnwellSince: map[string]time.Time{scheduler[0]: planned.Add(d)}}
	}
	for name, c := range map[string]struct {
		before, now operators
		ends, fails time.Duration // after so long without a rollout; -1 is never
		proof       ProofResult
	}{
		"healthy":                  {operators{}, operators{}, 0, -1, Proved},
		"repaired by the run":      {operators{Unwell: scheduler}, operators{}, 0, -1, Proved},
		"degraded in the plan":     {operators{Unwell: scheduler}, since(time.Minute), recoveryGrace, -1, Unproved},
		"degraded in the snapshot": {operators{}, since(-time.Hour), recoveryGrace, -1, Unproved},
		"stuck in the plan":        {operators{Progressing: scheduler}, operators{Progressing: scheduler}, recoveryGrace, -1, Unproved},
		"degraded by the run":      {operators{}, since(time.Minute), -1, degradedLimit, Disproved},
		"degraded, undated":        {operators{}, operators{Unwell: scheduler}, -1, degradedLimit, Disproved},
		"a rollout":                {operators{Unwell: scheduler}, operators{Unwell: scheduler, Progressing: scheduler}, -1, -1, Disproved},
	} {
		w := operating{world: &world{}}
		w.base.Facts, w.base.Verdict = factsOf(3)
		w.base.Facts.CollectedAt, w.base.Facts.Kubernetes.Operators = planned, c.before
		for _, idle := range []time.Duration{0, recoveryGrace, degradedLimit} {
			ends, err := w.findUnsettled(c.now).endsWait(idle)
			if ends != (c.ends >= 0 && idle >= c.ends) || (err != nil) != (c.fails >= 0 && idle >= c.fails) {
				t.Errorf("%s, after %v: ends %t, %v", name, idle, ends, err)
			}
		}
		c.now.Seen, c.now.Rollouts = true, map[string]etcdops.Rollout{etcdops.PartEtcd: {Done: true}}
		if proofs := w.verifyOperators(c.now, nil); c.proof == Unproved && proofs[0].Result != Disproved {
			t.Errorf("%s: an operator that had recovered is not waited for: %+v", name, proofs)
		}
		proofs := w.verifyOperators(c.now, scheduler)
		if proofs[0].Result != c.proof || onlyUntold(lacking(proofs)) != (c.proof != Disproved) {
			t.Errorf("%s: %+v", name, proofs)
		}
	}
}

// TestPodmanIsCheckedFirst: the vendor's scripts need it when etcd is already stopped.
func TestPodmanIsCheckedFirst(t *testing.T) {
	restore := Request{Procedure: etcdops.ProcedureRestore}
	_, p := onOpenShift(t, restore)
	text := planText(p)
	if check := strings.Index(text, "check-podman.sh"); check < 0 || check > strings.Index(text, "hold-pod.sh") {
		t.Errorf("podman is not checked before the first pod is stopped:\n%s", text)
	}
	noPodman := func(c *shift) { c.each(func(n *etcdops.NodeFacts) { n.OpenShift.NoPodman = true }) }
	for name, c := range map[string]struct {
		request Request
		spoils  []spoil
		want    []string
	}{
		"the restore script": {restore, []spoil{noPodman}, []string{"vendor-way"}},
		"the backup script":  {Request{Procedure: etcdops.ProcedureBackup}, []spoil{noPodman}, []string{"backup-source"}},
		"no script":          {restore, []spoil{noPodman, until417}, nil},
	} {
		_, p := onOpenShift(t, c.request, c.spoils...)
		if final, _ := blocks(p); !slices.Equal(final, c.want) {
			t.Errorf("%s: blocked by %v", name, final)
		}
	}
}
