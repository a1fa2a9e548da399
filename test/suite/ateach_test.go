package suite_test

import (
	"context"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// repair is a procedure on a lab that needs it.
type repair struct {
	name string
	plan func(t *testing.T, w *labWorld) (file string, flags []string, left int)
	lab  []string
	pods bool
	// restored means that the cluster must end with the snapshot's keys, and not with those that it had.
	restored bool
}

func repairs(t *testing.T) []repair {
	return []repair{
		{name: "remove", plan: func(t *testing.T, w *labWorld) (string, []string, int) {
			dead := w.nodes[3:]
			w.dies(t, dead...)
			return planWithout(t, w, dead, "remove", "--node", strings.Join(dead, ",")), sayGone(dead), 3
		}, lab: []string{"--nodes", "5"}},
		{name: "join", plan: planned(suite.NewMachine)},
		{name: "join in the place of another", plan: func(t *testing.T, w *labWorld) (string, []string, int) {
			dead := w.nodes[2:3]
			w.dies(t, dead...)
			return planWithout(t, w, dead, "join", "--node", w.nodes[3], "--gone", dead[0]), sayGone(dead), 3
		}, lab: []string{"--spare", "1"}},
		{name: "defrag", plan: planned(named(t, "nospace"))},
		{name: "renew", plan: planned(named(t, "cert-expired-all"))},
		{name: "renew of one", plan: planned(named(t, "cert-expired"))},
		{name: "readdress", plan: planned(suite.NewAddress)},
		{name: "relieve", plan: planned(suite.Clock)},
		{name: "relieve of a full disk", plan: planned(suite.DiskFull)},
		{name: "salvage without two", plan: func(t *testing.T, w *labWorld) (string, []string, int) {
			dead := w.nodes[1:]
			w.dies(t, dead...)
			return planWithout(t, w, dead, "salvage", "--gone", strings.Join(dead, ",")), sayGone(dead), 1
		}},
		{name: "salvage without two in static pods", plan: func(t *testing.T, w *labWorld) (string, []string, int) {
			dead := w.nodes[1:]
			w.dies(t, dead...)
			return planWithout(t, w, dead, "salvage", "--gone", strings.Join(dead, ",")), sayGone(dead), 1
		}, pods: true},
		{name: "salvage without three", plan: func(t *testing.T, w *labWorld) (string, []string, int) {
			dead := w.nodes[2:]
			w.dies(t, dead...)
			return planWithout(t, w, dead, "salvage", "--gone", strings.Join(dead, ",")), sayGone(dead), 2
		}, lab: []string{"--nodes", "5"}},
	}
}

// TestKilledAtEach: one run of a procedure is killed with signal 9 at each boundary of each of
// its steps, on every node, and so is every resume, until the last one ends proved healthy.
func TestKilledAtEach(t *testing.T) {
	labtest.OnlyFull(t)
	all := append(repairs(t), repair{name: "restart", plan: planned(named(t, "stop"))}, repair{name: "salvage", plan: planned(named(t, "lose-quorum"))})
	for _, c := range labtest.ChooseCases(t, all, func(repair) []string { return nil }) {
		t.Run(c.name, func(t *testing.T) {
			labtest.MarkStandalone(t)
			t.Parallel()
			c.killedAtEach(t, func(w *labWorld, _ []string) suite.World { return w })
		})
	}
}

// TestRejoinAndRestoreKilledAtEach is the same for the two procedures that replace data most often.
func TestRejoinAndRestoreKilledAtEach(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	for _, c := range listReplacements(t) {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			for _, point := range c.killedAtEach(t, func(w *labWorld, _ []string) suite.World { return w }) {
				if !strings.HasPrefix(point, "step-intent:program/") { // The nodes have the agent already.
					t.Errorf("got no kill at %s, want one at every boundary", point)
				}
			}
		})
	}
}

func listReplacements(t *testing.T) []repair {
	return []repair{{name: "rejoin", plan: planned(named(t, "corrupt-db"))}, {name: "restore", plan: planned(named(t, "lose-all")), restored: true}}
}

// relay is a lab whose operators change: each resume is begun on another machine, once the nodes
// have a copy of the run.
type relay struct {
	*labWorld
	t     *testing.T
	flags []string // phrases hold only where they were typed
}

func (r *relay) Novatui(ctx context.Context, env []string, args ...string) suite.Answer {
	if copies, _ := filepath.Glob(r.dir + "/*/var/lib/novatui/*/run/*/journal.jsonl"); args[0] == "resume" && len(copies) > 0 {
		r.ageWhereTaken(r.t)
		r.labWorld = r.elsewhere(r.t)
		args = append(append(args, "--take-over"), r.flags...)
	}
	return r.labWorld.Novatui(ctx, env, args...)
}

// TestHandedOverAtEach: wherever a run was killed, it can be gone on with on another machine, which
// compares it with what the nodes show.
func TestHandedOverAtEach(t *testing.T) {
	labtest.OnlyFull(t)
	more := append(listReplacements(t), repair{name: "restore in static pods", plan: planned(named(t, "lose-all")), pods: true, restored: true})
	listProcedure := func(c repair) []string { return strings.Fields(c.name)[:1] }
	for _, c := range labtest.ChooseCases(t, append(repairs(t), more...), listProcedure) {
		t.Run(c.name, func(t *testing.T) {
			labtest.MarkStandalone(t)
			t.Parallel()
			c.killedAtEach(t, func(w *labWorld, flags []string) suite.World { return &relay{w, t, flags} })
		})
	}
}

// killedAtEach breaks a lab, and lets the operators that it is given repair it. It returns the intents of the steps
// that had nothing to do.
func (c repair) killedAtEach(t *testing.T, operators func(w *labWorld, flags []string) suite.World) (skipped []string) {
	platform := "systemd"
	if c.pods {
		platform = "kubeadm"
	}
	w := quickOf(t, platform, c.lab...)
	before, err := w.Keys(t.Context(), w.nodes[0])
	if c.restored {
		_, before, err = w.Snapshot(t.Context())
	}
	if err != nil {
		t.Fatal(err)
	}
	file, flags, left := c.plan(t, w)
	points := suite.Boundaries(t, file)
	killed := suite.KillAtEach(t, operators(w, flags), file, flags...)
	t.Logf("killed at %d of %d boundaries", len(killed), len(points))
	if skipped = slices.DeleteFunc(points, func(p string) bool { return slices.Contains(killed, p) }); len(skipped) > 0 {
		t.Logf("had nothing to do at %v", skipped)
	}
	d := suite.Diagnose(t, w)
	if d.State != "healthy" || len(d.Members) != left {
		t.Errorf("afterwards the cluster is %s with %d members, want %d", d.State, len(d.Members), left)
	}
	for _, m := range d.Members {
		keys, err := w.Keys(t.Context(), m.Node)
		if err != nil {
			t.Fatal(err)
		}
		for key, value := range before {
			if keys[key] != value {
				t.Fatalf("%s of %s: got %.80q, want %.80q", key, m.Node, keys[key], value)
			}
		}
	}
	return skipped
}

// planned breaks a lab as a case says, and plans what is recommended.
func planned(c suite.Case) func(*testing.T, *labWorld) (string, []string, int) {
	return func(t *testing.T, w *labWorld) (string, []string, int) {
		c.Break(t, w)
		return suite.Plan(t, w, suite.Diagnose(t, w)), nil, len(w.nodes)
	}
}
