package workflows

import (
	"strconv"
	"testing"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
)

func TestLoopDecides(t *testing.T) {
	restart, rejoin := Next{Procedure: nodeops.ProcedureRestart, Key: "restart"}, Next{Procedure: nodeops.ProcedureRejoin, Key: "rejoin"}
	works, unknown, likely, certain := Next{Works: true}, Next{MayPass: true}, Next{Key: "likely"}, Next{Key: "certain", NeedsPerson: true}
	type turn struct {
		after time.Duration
		next  Next
		want  Decision
	}
	for name, turns := range map[string][]turn{
		"nothing is broken":        {{0, works, NothingToFix}},
		"no cause at first":        {{0, unknown, Settle}, {SettleLimit, unknown, StopUnknown}},
		"by hand at first":         {{0, likely, StopByHand}},
		"two faults":               {{0, restart, RunNext}, {0, rejoin, Settle}, {0, rejoin, RunNext}, {0, works, Repaired}},
		"a fault that passes":      {{0, restart, RunNext}, {0, rejoin, Settle}, {0, unknown, Settle}, {0, rejoin, Settle}, {0, works, Repaired}},
		"a fix that does not help": {{0, restart, RunNext}, {0, restart, Settle}, {0, restart, Settle}, {SettleLimit, restart, StopTried}},
		"a certain cause is left":  {{0, restart, RunNext}, {0, certain, Settle}, {0, certain, StopByHand}, {0, likely, StopByHand}},
		"a likely cause is left":   {{0, restart, RunNext}, {0, likely, Settle}, {0, likely, Settle}, {SettleLimit, likely, StopByHand}},
		"the next incident":        {{0, restart, RunNext}, {0, works, Repaired}, {0, restart, RunNext}},
	} {
		now := time.Unix(1, 0)
		loop := StartLoop(now)
		for i, turn := range turns {
			now = now.Add(turn.after)
			got := loop.Decide(turn.next, now)
			if got != turn.want {
				t.Errorf("%s, diagnosis %d: decision %d, want %d", name, i+1, got, turn.want)
			}
			if got == RunNext {
				loop.RecordRun(turn.next.Key, now)
			}
		}
	}
}

func TestLoopHasLimits(t *testing.T) {
	var loop Loop
	now := time.Unix(1, 0)
	for i := range maxFixes {
		loop.RecordRun(strconv.Itoa(i), now)
	}
	if got := loop.Decide(Next{Procedure: nodeops.ProcedureRestart, Key: "new"}, now.Add(SettleLimit)); got != StopLimit {
		t.Errorf("decision %d after %d fixes", got, maxFixes)
	}
	for i := range maxStalePlans + 1 {
		if again := loop.RecordStalePlan(now); again != (i < maxStalePlans) {
			t.Errorf("stale plan %d: diagnoses again: %v", i+1, again)
		}
	}
}

func TestOnlyCertainCausesNeedAPerson(t *testing.T) {
	full := etcdops.Cause{ID: "disk-full", Node: "m1", Confidence: etcdops.Certain, Outside: true}
	for name, c := range map[string]struct {
		beside   etcdops.Cause
		starting string
		want     bool
	}{
		"with a suspicion":      {beside: etcdops.Cause{Confidence: etcdops.Possible}, want: true},
		"with its consequence":  {beside: etcdops.Cause{Symptom: true, ExplainedBy: full.Ref()}, want: true},
		"in a crash loop":       {starting: "m1", want: true},
		"another member starts": {starting: "m2"},
		"a component starts":    {beside: etcdops.Cause{Confidence: etcdops.Possible, Symptom: true}},
		"with a likely cause":   {beside: etcdops.Cause{Confidence: etcdops.Likely}},
		"a webhook refuses":     {beside: etcdops.Cause{ID: "write-refused", Confidence: etcdops.Certain}},
	} {
		v := etcdops.Verdict{Recommended: etcdops.Recommendation{Procedure: nodeops.ProcedureFixCause}, Causes: []etcdops.Cause{full, c.beside}}
		if c.starting != "" {
			v.Members = []etcdops.MemberVerdict{{Node: c.starting, State: nodeops.StateStarting}}
		}
		if got := ChooseNext(v, nil).NeedsPerson; got != c.want {
			t.Errorf("%s: needs a person: %v", name, got)
		}
	}
}

func TestUnreachableNodeNeedsAPerson(t *testing.T) {
	v := etcdops.Verdict{Quorum: etcdops.Quorum{Holds: true}, Members: []etcdops.MemberVerdict{{Node: "m3", State: nodeops.StateUnreachable}}}
	if next := ChooseNext(v, nil); next.MayPass || !next.NeedsPerson {
		t.Errorf("it is waited for: %+v", next)
	}
}

func TestExceededQuotaIsNotRepairedYet(t *testing.T) {
	v := etcdops.Verdict{State: etcdops.ClusterHealthy, Recommended: etcdops.Recommendation{Procedure: nodeops.ProcedureDefrag}}
	v.Kubernetes.State = etcdops.KubernetesAbsent
	if next := ChooseNext(v, []Assessed{{Procedure: nodeops.ProcedureDefrag, Verdict: Allowed}}); !next.IsRunnable() {
		t.Errorf("no defragmentation follows: %+v", next)
	}
}

func TestLoopLooksAgainAtAnUnexplainedMember(t *testing.T) {
	now := time.Now()
	loop, unexplained := StartLoop(now), Next{Key: "unknown", IsUnexplained: true}
	for range maxUnexplained {
		if got := loop.Decide(unexplained, now); got != Settle {
			t.Fatalf("got the decision %d, want another diagnosis", got)
		}
	}
	if got := loop.Decide(unexplained, now); got != StopByHand {
		t.Errorf("got the decision %d, want a stop", got)
	}
}
