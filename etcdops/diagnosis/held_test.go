package diagnosis

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// TestAnInterruptedRunIsNamed: what novatui itself holds down is not for the operator to
// unmask.
func TestAnInterruptedRunIsNamed(t *testing.T) {
	f := cluster(3)
	held(stopped(&f, 2))
	c := Diagnose(f).Causes[0]
	if c.ID != "stopped-by-supervisor" || len(c.Do) != 1 || c.Do[0].ID != "diagnosis.do.resume-run" {
		t.Errorf("%s: %v", c.ID, c.Do)
	}
}

// TestHeldByARunThatIsGone: nobody can go on with a run of which no node has a copy, so the member is judged as
// any other that was stopped.
func TestHeldByARunThatIsGone(t *testing.T) {
	f := cluster(3)
	n := held(stopped(&f, 2))
	n.Service.HeldBy = "20261103-140000-rejoin-ab12"
	if v := Diagnose(f); v.Recommended.Procedure != nodeops.ProcedureFixCause || v.Recommended.Why.Args["run"] != n.Service.HeldBy {
		t.Errorf("while the run is there: %s, %v", v.Recommended.Procedure, v.Recommended.Why)
	}
	n.Runs = []string{"/var/lib/novatui/20260101-120000"}
	if v := Diagnose(f); v.Recommended.Procedure != nodeops.ProcedureRestart || v.Causes[0].Title.ID != "diagnosis.stopped-by-supervisor.left.title" {
		t.Errorf("afterwards: %s, %v", v.Recommended.Procedure, v.Causes[0].Title)
	}
}

// TestDataThatWereSetAside: what the log says of them is not said of what lies in their
// place, and the unfinished run is named first.
func TestDataThatWereSetAside(t *testing.T) {
	for aside, want := range map[string][]string{
		"/var/lib/etcd.novatui-20261103-140000": {"stopped-by-supervisor.aside"},
		"/var/lib/etcd.novatui-20260101-120000": {"db-corrupt", "stopped-by-supervisor.held"}, // by an earlier run
	} {
		f := cluster(3)
		n := badDB(&f, 2)
		mask(n)
		held(n).Asides = []string{aside}
		n.Runs = []string{"/var/lib/novatui/20260101-120000", "/var/lib/novatui/20261103-140000"}
		v := Diagnose(f)
		var got []string
		for _, c := range v.Causes {
			got = append(got, strings.TrimSuffix(strings.TrimPrefix(c.Title.ID, "diagnosis."), ".title"))
		}
		if !slices.Equal(got, want) || v.Recommended.Why.ID != "diagnosis.rec.resume" {
			t.Errorf("%s: %v, want %v\n%s", aside, got, want, describe(v))
		}
		checkWords(t, v)
	}
}

// TestTheRunThatStoppedAMemberIsNamed also checks that no run is blamed for a stop before or after its own.
func TestTheRunThatStoppedAMemberIsNamed(t *testing.T) {
	const run = "20261103-140000-rollback-ab12"
	for name, c := range map[string]struct {
		node            string
		since, lastLine int64 // in seconds before the probe; the run's step was from 62 to 60
		want            string
	}{
		"by the unit's age":  {"master-2", 61, 70, "The novatui run " + run},
		"by the last line":   {"master-2", -1, 61, "The novatui run " + run},
		"stopped before":     {"master-2", 300, 300, "A user or a tool"},
		"stopped afterwards": {"master-2", 20, 20, "A user or a tool"},
		"on another node":    {"master-3", 61, 61, "A user or a tool"},
	} {
		f := cluster(3)
		ago := func(seconds int64) time.Time { return f.CollectedAt.Add(-time.Duration(seconds) * time.Second) }
		n := stopped(&f, 2)
		n.Service.SinceSeconds, n.Host.SkewMillis = c.since, 0
		n.Journal = []nodeops.LogLine{{N: 1, Time: ago(c.lastLine), PID: 7, Unit: "etcd", Text: saysElection}}
		f.Stops = []etcdops.RunStop{{Run: run, Node: c.node, Started: ago(62), Ended: ago(60)}}
		v := Diagnose(f)
		if got := msg.New("en").S(v.Causes[0].Why); !strings.Contains(got, c.want) || v.Recommended.Procedure != nodeops.ProcedureRestart {
			t.Errorf("%s: %q and %s, want %q and a restart", name, got, v.Recommended.Procedure, c.want)
		}
		checkWords(t, v)
	}
}

func TestAForeignClusterIDCountsUntilARunMovesTheData(t *testing.T) {
	for _, hasMoved := range []bool{false, true} {
		f := cluster(3)
		n, at := stopped(&f, 2), f.CollectedAt.Add(-time.Minute)
		n.Service.SinceSeconds = 60
		journal(n, 12, saysRunning, strings.Replace(saysFormer, "dae05cd826ec589", "f0f0f0f0", 1))
		f.Stops = []etcdops.RunStop{{Run: "oak", Node: n.Node, Started: at, Ended: at, MovedData: hasMoved}}
		causes := Diagnose(f).CausesOn(n.Node)
		if slices.ContainsFunc(causes, func(c etcdops.Cause) bool { return c.ID == "cluster-id-mismatch" }) == hasMoved {
			t.Errorf("moved %t: got %+v", hasMoved, causes)
		}
	}
}
