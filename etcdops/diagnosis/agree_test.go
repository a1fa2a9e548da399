package diagnosis_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/etcdops/diagnosis/explain"
	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/test/testkit/logtest"
)

// texts are those of a case, with the numbers of members as far as they are known.
func texts(c logtest.Case) explain.Input {
	in := explain.Input{UnitState: c.UnitState, Members: explain.Unknown, Down: explain.Unknown}
	if c.MembersTotal != nil {
		in.Members = *c.MembersTotal
	}
	if c.MembersDown != nil {
		in.Down = *c.MembersDown
	}
	for _, part := range []struct {
		into  *[]explain.Text
		lines []string
	}{{&in.Log, c.Log}, {&in.Peers, c.PeersLog}, {&in.Etcdctl, c.Etcdctl}} {
		if len(part.lines) > 0 {
			*part.into = []explain.Text{{Name: "text", R: strings.NewReader(strings.Join(part.lines, "\n"))}}
		}
	}
	return in
}

func destroys(r logrules.Remedy) bool { return r == logrules.Rejoin || r == logrules.Restore }

// TestExplainAgrees reads the journals of really broken members with explain
// as diagnose reads them with facts beside: the same cause, and nothing that
// destroys data where diagnose has nothing of that kind.
func TestExplainAgrees(t *testing.T) {
	for _, s := range logtest.Samples(t) {
		t.Run(s.Name, func(t *testing.T) {
			v := diagnosis.Diagnose(diagnosis.SampleFacts(s))
			in := explain.Input{Members: 3, Down: 1, Log: []explain.Text{{Name: "log", R: strings.NewReader(strings.Join(s.Lines, "\n"))}}}
			if len(s.Peer) > 0 {
				in.Peers = []explain.Text{{Name: "peer", R: strings.NewReader(strings.Join(s.Peer, "\n"))}}
			}
			if s.Exit == "running" {
				in.UnitState = "active (running)"
			} else {
				in.UnitState = "activating (auto-restart)"
			}
			x, err := explain.Texts(in)
			if err != nil {
				t.Fatal(err)
			}
			if s.Want == "" {
				if destroys(x.Remedy) {
					t.Errorf("%s: explain says %s", s.How, x.Remedy)
				}
				return
			}
			if x.Causes[0].ID != s.Want && !(s.Want == "cert-expired" && x.Causes[0].ID == "clock-skew") {
				t.Errorf("%s: explain says %s, diagnose %s", s.How, x.Causes[0].ID, s.Want)
			}
			p := v.Recommended.Procedure
			if destroys(x.Remedy) && p != nodeops.ProcedureRejoin && p != nodeops.ProcedureRestore {
				t.Errorf("%s: explain says %s, diagnose %s", s.How, x.Remedy, p)
			}
		})
	}
}

// notCarried are samples over which the two differ, and what diagnose would
// have besides that no text carries.
var notCarried = map[string]string{
	"produced-clock-cert-3.4":            "the node's clock",
	"produced-clock-cert-3.6":            "the node's clock",
	"produced-clock-cert-3.7":            "the node's clock",
	"produced-power-cut-off-3.6-systemd": "when the host booted",
	"produced-stop-timeout-3.6-systemd":  "the unit's result, which is timeout",
	"produced-partition-no-route-3.5":    "whole lines: these were cut by journalctl's pager",
	"produced-partition-no-route-3.7":    "whole lines: these were cut by journalctl's pager",
	"produced-guard-add-3.4":             "that this log is of a member that serves, not of the one that is down",
	"produced-guard-remove-3.4":          "that this log is of a member that serves, not of the one that is down",
	"produced-cert-plain-peer-3.5":       "the addresses of the nodes, by which a peer's words find the one they are about",
}

// TestSamplesAgree compares, over everything that was really produced, what
// diagnose makes of the facts that a sample carries with what explain makes of
// its texts. Where no member is down and all answer, the facts are those of a
// healthy cluster: what explain reads there is the trouble of a client, a tool
// or a learner, and there is nothing to compare.
func TestSamplesAgree(t *testing.T) {
	t.Parallel()
	all, compared, agree, healthy := 0, 0, 0, 0
	for _, file := range logtest.MadeFiles(t) {
		for _, c := range logtest.ReadCases(t, file) {
			all++
			f, ok := diagnosis.CaseFacts(c)
			if !ok {
				continue
			}
			x, err := explain.Texts(texts(c))
			if err != nil {
				t.Fatal(err)
			}
			v := diagnosis.Diagnose(f)
			p := v.Recommended.Procedure
			if (p == nodeops.ProcedureRejoin || p == nodeops.ProcedureRestore) && !destroys(logrules.Remedy(c.Remedy)) {
				t.Errorf("%s: diagnose recommends %s where %s is right\n%s", c.ID, p, c.Remedy, diagnosis.Describe(v))
			}
			if v.State == etcdops.ClusterHealthy && len(v.Causes) == 0 && x.Remedy != logrules.None {
				healthy++
				continue
			}
			compared++
			same, why := agrees(c, v, x), notCarried[c.ID]
			switch {
			case same && why != "":
				t.Errorf("%s: both agree, though %s is not known", c.ID, why)
			case same:
				agree++
			case why == "":
				t.Errorf("%s: explain says %s, %s\n%s", c.ID, x.Causes[0].ID, x.Remedy, diagnosis.Describe(v))
			}
		}
	}
	t.Logf("%d samples, %d with a log and a trouble of a member's: both agree on %d; %d need what no text carries; %d are of healthy members",
		all, compared, agree, len(notCarried), healthy)
	if compared < all*3/4 || compared != agree+len(notCarried) {
		t.Errorf("only %d of %d compared", compared, all)
	}
}

// family are the causes that a text tells apart by the dates in it, and facts
// by the certificates and the clock.
var family = []string{"cert-bad", "cert-expired", "clock-skew"}

// agrees: diagnose has the cause that explain puts first, or puts one first
// that is right too, or has the same fault of certificates with the same remedy.
func agrees(c logtest.Case, v etcdops.Verdict, x explain.Answer) bool {
	first := x.Causes[0].ID
	if len(v.Causes) == 0 {
		return first == "unknown" || x.Remedy == logrules.None
	}
	if c.IsRight(v.Causes[0].ID) || slices.ContainsFunc(v.Causes, func(o etcdops.Cause) bool { return o.ID == first }) {
		return true
	}
	return slices.Contains(family, first) && slices.Contains(family, v.Causes[0].ID) &&
		x.Remedy == logrules.FixCause && v.Recommended.Procedure == nodeops.ProcedureFixCause
}
