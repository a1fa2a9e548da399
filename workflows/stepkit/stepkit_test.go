package stepkit

import (
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/test/testkit/guardtest"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/verify"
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
		proof       verify.ProofResult
	}{
		"healthy":                  {operators{}, operators{}, 0, -1, verify.Proved},
		"repaired by the run":      {operators{Unwell: scheduler}, operators{}, 0, -1, verify.Proved},
		"degraded in the plan":     {operators{Unwell: scheduler}, since(time.Minute), recoveryGrace, -1, verify.Unproved},
		"degraded in the snapshot": {operators{}, since(-time.Hour), recoveryGrace, -1, verify.Unproved},
		"stuck in the plan":        {operators{Progressing: scheduler}, operators{Progressing: scheduler}, recoveryGrace, -1, verify.Unproved},
		"degraded by the run":      {operators{}, since(time.Minute), -1, degradedLimit, verify.Disproved},
		"degraded, undated":        {operators{}, operators{Unwell: scheduler}, -1, degradedLimit, verify.Disproved},
		"a rollout":                {operators{Unwell: scheduler}, operators{Unwell: scheduler, Progressing: scheduler}, -1, -1, verify.Disproved},
	} {
		in := &planning.Input{}
		in.Facts, in.Verdict = guardtest.NewFacts(3)
		in.Facts.CollectedAt, in.Facts.Kubernetes.Operators = planned, c.before
		for _, idle := range []time.Duration{0, recoveryGrace, degradedLimit} {
			ends, err := findUnsettled(in, c.now).endsWait(idle)
			if ends != (c.ends >= 0 && idle >= c.ends) || (err != nil) != (c.fails >= 0 && idle >= c.fails) {
				t.Errorf("%s, after %v: ends %t, %v", name, idle, ends, err)
			}
		}
		c.now.Seen, c.now.Rollouts = true, map[string]etcdops.Rollout{nodeops.PartEtcd: {Done: true}}
		if proofs := verifyOperators(in, c.now, nil); c.proof == verify.Unproved && proofs[0].Result != verify.Disproved {
			t.Errorf("%s: an operator that had recovered is not waited for: %+v", name, proofs)
		}
		proofs := verifyOperators(in, c.now, scheduler)
		if proofs[0].Result != c.proof || verify.OnlyUnverifiable(verify.Missing(proofs)) != (c.proof != verify.Disproved) {
			t.Errorf("%s: %+v", name, proofs)
		}
	}
}

// TestUninspectedAmendsResults covers what is added to the results of other guards.
func TestUninspectedAmendsResults(t *testing.T) {
	const newer, quorum = "newer-data-exists", "restore-while-quorum"
	own, note := msg.M("guard.clock.pass"), msg.M("uninspected.note.replaced")
	amended, unread := msg.M("guard.uninspected.block"), msg.M("guard.newer-data-exists.unread")
	for name, test := range map[string]struct {
		id                    string
		newerMember, disputed bool
		given, want           guard.Result
	}{
		"disputed":                  {newer, true, true, guard.Pass(own), guard.BlockOverridable(msg.M("guard.uninspected.disputed"))},
		"undisputed":                {newer, true, false, guard.Pass(own), guard.Pass(own)},
		"unread":                    {newer, true, false, guard.Warn(unread), guard.Warn(note)},
		"another question":          {newer, false, false, guard.Pass(own), guard.Warn(note)},
		"another warning":           {newer, false, false, guard.Warn(own), guard.Warn(own)},
		"a final block stays final": {newer, true, true, guard.Block(own), guard.Block(amended)},
		"quorum blocks":             {quorum, false, false, guard.BlockOverridable(own), guard.BlockOverridable(amended)},
		"quorum passes":             {quorum, true, true, guard.Pass(own), guard.Pass(own)},
		"another guard":             {"space", true, true, guard.Block(own), guard.Block(own)},
	} {
		in := planning.NewInput(planning.Stored{}, planning.Request{Procedure: nodeops.ProcedureRejoin, Nodes: []string{"master-2"}})
		u := &in.Verdict.Uninspected
		u.Question, u.Note = "other", note
		if test.newerMember {
			u.Question = etcdops.QuestionNewerMember
		}
		if test.disputed {
			u.Disputed = []string{"master-2"}
		}
		got, want := addUninspected(in, test.id, test.given), test.want
		if got.Status != want.Status || got.Overridable != want.Overridable || got.Reason.ID != want.Reason.ID {
			t.Errorf("%s: got %+v, want %+v", name, got, want)
		}
	}
}
