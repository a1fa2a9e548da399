package suite_test

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// earlier are the versions whose runs this one must finish and roll back. Stored runs stand for those between them.
var earlier = []string{testkit.OldestPromised, testkit.LastRelease}

// upgraded is a lab whose operator plans and begins a repair with an earlier version, and does everything
// else with this one.
type upgraded struct {
	*labWorld
	t      *testing.T
	before string // the earlier program
}

func (u upgraded) Novatui(ctx context.Context, env []string, args ...string) suite.Answer {
	if args[0] == "plan" || args[0] == "apply" {
		u.switchVersion(u.t, u.before)
		defer u.switchVersion(u.t, programs.lab)
	}
	return u.labWorld.Novatui(ctx, env, args...)
}

// switchVersion makes a program the operator's, and the nodes' agent. Each version uploads its own agent to a real
// node, but not to a lab's.
func (w *labWorld) switchVersion(t *testing.T, program string) {
	t.Helper()
	w.operator = program
	for _, node := range w.nodes {
		for _, name := range []string{"novatui", "etcdutl"} {
			link := filepath.Join(w.dir, node, "usr/lib/novatui", name)
			testkit.Must(t, os.Symlink(program, link+".new"), os.Rename(link+".new", link))
		}
	}
}

// TestEarlierVersionsAreFinished: people upgrade in the middle of trouble. A repair that an earlier version
// began, and in which it was killed, is finished by this one, from five moments of each procedure. A sample has one.
func TestEarlierVersionsAreFinished(t *testing.T) {
	labtest.OnlyFull(t)
	moments := []int{0, 1, 2, 3, 4}
	for _, commit := range earlier {
		before := testkit.BuildCommit(t, commit)
		for _, name := range []string{"stop", "corrupt-db", "lose-all", "lose-quorum"} {
			t.Run(commit+" "+name, func(t *testing.T) {
				t.Parallel()
				w, c := upgraded{quick(t), t, before}, named(t, name)
				for _, i := range labtest.ChooseCases(t, moments, func(int) []string { return []string{name} }) {
					keys := c.Break(t, w)
					file := suite.Plan(t, w, suite.Diagnose(t, w))
					points := slices.DeleteFunc(suite.Boundaries(t, file), func(p string) bool {
						// A lab's nodes have the agent, so its upload is skipped.
						return p == "step-done:prove" || strings.Contains(p, ":program/")
					})
					point := points[i*(len(points)-1)/(len(moments)-1)]
					if !suite.KillAndResume(t, w, file, point) {
						t.Errorf("it never came by %s", point)
					}
					c.Proved(t, w, keys)
				}
			})
		}
	}
}

// TestEarlierVersionsAreRolledBack: this version undoes a repair in which an earlier one was killed, and then repairs
// the cluster itself.
func TestEarlierVersionsAreRolledBack(t *testing.T) {
	labtest.OnlyFull(t)
	for _, commit := range earlier {
		program := testkit.BuildCommit(t, commit)
		for fault, points := range map[string][]string{
			"corrupt-db":  {"step-done:stop/master-2"},
			"lose-all":    {"step-done:aside/master-2", "step-done:env/master-2"},
			"lose-quorum": {"step-done:place/master-2"},
		} {
			t.Run(commit+" "+fault, func(t *testing.T) {
				t.Parallel()
				w, c := quick(t), named(t, fault)
				keys := c.Break(t, w)
				for _, point := range points {
					w.switchVersion(t, program)
					procedure, before := w.applyUntil(t, point)
					w.switchVersion(t, programs.lab)
					w.undo(t, w.last(t, procedure).ID, before)
				}
				suite.Apply(t, w, nil, suite.Plan(t, w, suite.Diagnose(t, w)))
				c.Proved(t, w, keys)
			})
		}
	}
}

// TestEarlierVersionsBundlesAreRead: from a bundle, plain or anonymized, this version finds the state and the fix that
// its writer found live. The wording may have changed since.
func TestEarlierVersionsBundlesAreRead(t *testing.T) {
	labtest.OnlyFull(t)
	program := testkit.BuildCommit(t, testkit.LastRelease)
	for _, fault := range []string{"corrupt-db", "lose-all"} {
		t.Run(testkit.LastRelease+" "+fault, func(t *testing.T) {
			t.Parallel()
			w := quick(t)
			named(t, fault).Break(t, w)
			w.switchVersion(t, program)
			for name, flags := range map[string][]string{"plain.json": nil, "anonymized.json.gz": {"--anonymize"}} {
				path := filepath.Join(t.TempDir(), name)
				live := w.Novatui(t.Context(), nil, append([]string{"diagnose", "-o", "json", "--save", path}, flags...)...)
				want, got := parseConclusion(t, string(live.Stdout)), parseConclusion(t, diagnoseOffline(t, live.Exit, path))
				if got != want || got.Recommended.Procedure == "" {
					t.Errorf("%s gives %+v, want %+v", name, got, want)
				}
			}
		})
	}
}

// conclusion is the part of a diagnosis that has no names and no texts.
type conclusion struct {
	State       etcdops.ClusterState `json:"state"`
	Recommended struct {
		Procedure nodeops.Procedure `json:"procedure"`
		Recovery  etcdops.Recovery  `json:"recovery"`
	} `json:"recommended"`
}

func parseConclusion(t *testing.T, diagnosis string) (c conclusion) {
	t.Helper()
	testkit.Must(t, json.Unmarshal([]byte(diagnosis), &c))
	return c
}
