package diagnosis

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/test/testkit/logtest"
)

// excluding are pieces of advice of which one member may get one only: what to do, and
// what it may not be told beside that.
var excluding = map[string][]string{
	"do.restart":      {"do.rejoin", "dont.restart-again", "dont.start-it"},
	"do.then-restart": {"do.rejoin", "dont.restart-again", "dont.start-it"},
	"do.rejoin":       {"dont.rejoin-now", "dont.rejoin-before-restart", "dont.destroy-on-suspicion"},
	// What is recommended for it counts as advice too.
	"restart":   {"do.rejoin", "dont.restart-again", "dont.start-it", "dont.start-there"},
	"fix-cause": {"do.rejoin", "dont.start-it"},
	"rejoin":    {"do.restart", "do.then-restart", "dont.rejoin-now", "dont.rejoin-before-restart", "dont.destroy-on-suspicion"},
	"salvage":   {"do.restart", "do.then-restart", "dont.rejoin-now", "dont.force", "do.bring-back-majority"},
	"restore":   {"do.restart", "do.then-restart", "dont.rejoin-now", "dont.force", "do.bring-back-majority"},
}

// contradictions lists the pairs of advice for one member that exclude each other.
func contradictions(v etcdops.Verdict) []string {
	said := map[string][]string{} // node → advice
	for _, c := range v.Causes {
		for _, m := range slices.Concat(c.Do, c.DoNot) {
			said[c.Node] = append(said[c.Node], strings.TrimPrefix(m.ID, "diagnosis."))
		}
	}
	r := v.Recommended
	for node := range said {
		whole := r.Procedure == nodeops.ProcedureSalvage || r.Procedure == nodeops.ProcedureRestore
		if whole || slices.Contains(r.Nodes, node) {
			said[node] = append(said[node], string(r.Procedure))
		}
	}
	var found []string
	for node, all := range said {
		for _, one := range all {
			for _, other := range excluding[one] {
				if slices.Contains(all, other) {
					found = append(found, node+": "+one+" beside "+other)
				}
			}
		}
	}
	slices.Sort(found)
	return slices.Compact(found)
}

// checkAdvice reports advice for one member that excludes other advice for it.
func checkAdvice(t *testing.T, v etcdops.Verdict) {
	t.Helper()
	if found := contradictions(v); len(found) > 0 {
		t.Errorf("advice that excludes itself: %s\n%s", strings.Join(found, "; "), describe(v))
	}
}

// TestOneRemedyForAMember: a member that was stopped and then lost its log is rejoined,
// and nothing says beside that to restart it or not to rejoin it.
func TestOneRemedyForAMember(t *testing.T) {
	f := cluster(3)
	n := stopped(&f, 2)
	n.Data.HasWAL, n.WAL.HasWAL, n.WAL.Exists = false, false, false
	v := Diagnose(f)
	if v.Recommended.Procedure != rejoin || len(v.CausesOn("master-2")) < 2 {
		t.Errorf("not the case that is meant\n%s", describe(v))
	}
	checkAdvice(t, v)
	if !slices.ContainsFunc(v.CausesOn("master-2"), func(c etcdops.Cause) bool { return says(c.Do, []string{"rejoin"}) }) {
		t.Errorf("nothing says to rejoin it\n%s", describe(v))
	}
}

// TestAdviceOfSamples looks at everything that was really produced, whole and with
// parts of it lost.
func TestAdviceOfSamples(t *testing.T) {
	noise := logtest.ReadSample(t, "healthy").Lines
	rng := rand.New(rand.NewPCG(2026, 12))
	seen := map[string]bool{}
	looked := 0
	for _, file := range logtest.CaseFiles(t) {
		for i, c := range logtest.ReadCases(t, file) {
			mutant := c.Clone()
			logtest.Mutations[i%len(logtest.Mutations)].Do(&mutant, rng, noise)
			for _, one := range []logtest.Case{c, mutant} {
				f, ok := caseFacts(one)
				if !ok {
					continue
				}
				looked++
				v := Diagnose(f)
				for _, pair := range contradictions(v) {
					_, pair, _ = strings.Cut(pair, ": ")
					if !seen[pair] {
						seen[pair] = true
						t.Errorf("%s: %s\n%s", c.ID, pair, describe(v))
					}
				}
			}
		}
	}
	if looked < 200 {
		t.Errorf("only %d cases", looked)
	}
}
