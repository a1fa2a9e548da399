package suite_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// TestBackWhileItIsRemoved: the machine is switched on again after each stage of the run that
// removes its member. Before the removal it is no longer gone, and the run refuses to go on;
// after it the member is told to stop.
func TestBackWhileItIsRemoved(t *testing.T) {
	labtest.OnlyFull(t)
	for _, stage := range []string{"snapshot", "copy", "remove", "env"} {
		t.Run(stage, func(t *testing.T) {
			t.Parallel()
			w := quick(t)
			dead := w.nodes[2]
			w.dies(t, dead)
			file := planWithout(t, w, []string{dead}, "remove", "--node", dead)
			at := slices.DeleteFunc(suite.Boundaries(t, file), func(p string) bool { return !strings.HasPrefix(p, "step-done:"+stage+"/") })
			ctx, cancel := context.WithTimeout(t.Context(), suite.Limit)
			defer cancel()
			if a := w.Novatui(ctx, []string{"NOVATUI_KILL_AT=" + at[len(at)-1]}, append([]string{"apply", file, "--confirm", w.Cluster()}, sayGone([]string{dead})...)...); !a.WasKilled() {
				t.Fatal("the run was not killed")
			}
			if stage == "snapshot" || stage == "copy" {
				w.must(t, "lab", "power-on", "--dir", w.dir)
				testkit.WaitUntil(t, time.Minute, "the member is back", func() bool { return suite.Diagnose(t, w).State == "healthy" })
				if a := w.Novatui(ctx, nil, "resume", "-o", "json"); a.Exit == 0 {
					t.Error("a machine that is back was removed")
				}
				if d := suite.Diagnose(t, w); d.State != "healthy" || len(d.Members) != 3 {
					t.Errorf("afterwards the cluster is %s with %d members", d.State, len(d.Members))
				}
				return
			}
			w.comesBack(t, dead)
			w.does(t, 0, "resume", "-o", "json")
		})
	}
}

// TestOldClusterIsBackBeforeTheNewOne: two machines of three were given up. They are switched on
// again after the run has stopped the third, and clients write to the two. The run must not found
// a cluster without these writes; taken back, it leaves the old cluster whole.
func TestOldClusterIsBackBeforeTheNewOne(t *testing.T) {
	labtest.OnlyFull(t)
	t.Parallel()
	w := quick(t)
	before, err := w.Keys(t.Context(), w.nodes[0])
	if err != nil {
		t.Fatal(err)
	}
	dead := w.nodes[1:]
	w.dies(t, dead...)
	file := planWithout(t, w, dead, "salvage", "--gone", strings.Join(dead, ","))
	wake := w.frozen(t, "step-done:stopped/"+w.nodes[0], file, sayGone(dead)...)
	w.must(t, "lab", "power-on", "--dir", w.dir)
	testkit.WaitUntil(t, time.Minute, "the old cluster is back", func() bool { return w.writeOne(t.Context()) })
	if a := wake(); a.Exit == 0 || !strings.Contains(unwrapped(a.Stderr), "is back with its old data") {
		t.Fatalf("the run: exit %d\n%s\n%s", a.Exit, a.Stdout, a.Stderr)
	}
	w.does(t, 0, "rollback", w.last(t, "salvage").ID, "--confirm", w.Cluster())
	before[oneKey] = suite.Digest(oneValue)
	suite.Case{}.Proved(t, w, before)
}

// TestTakenBackWithoutTheGone: a run that did without machines is taken back without them.
func TestTakenBackWithoutTheGone(t *testing.T) {
	labtest.OnlyFull(t)
	t.Parallel()
	w := quick(t)
	killed := func(at string, gone []string, args ...string) string {
		t.Helper()
		file := planWithout(t, w, gone, args...)
		a := w.call(t, []string{"NOVATUI_KILL_AT=" + at}, append([]string{"apply", file, "--confirm", w.Cluster()}, sayGone(gone)...)...)
		if !a.WasKilled() {
			t.Fatalf("the run was not killed at %s", at)
		}
		return w.last(t, args[0]).ID
	}
	dead := w.nodes[:1]
	w.dies(t, dead...)
	run := killed("step-intent:remove/"+dead[0], dead, "remove", "--node", dead[0])
	w.does(t, 0, "rollback", run, "--confirm", w.Cluster())
	if d := suite.Diagnose(t, w); len(d.Members) != 3 || !d.Quorum.Holds {
		t.Errorf("afterwards there are %d members, quorum %v", len(d.Members), d.Quorum.Holds)
	}
	dead = w.nodes[:2]
	w.dies(t, w.nodes[1])
	run = killed("step-done:env/"+w.nodes[2], dead, "salvage", "--gone", strings.Join(dead, ","))
	w.does(t, 0, "rollback", run, "--confirm", w.Cluster())
	w.must(t, "lab", "power-on", "--dir", w.dir)
	testkit.WaitUntil(t, time.Minute, "the old cluster is back", func() bool { return suite.Diagnose(t, w).State == "healthy" })
}

// TestBackBesideAResume: a salvage without two of three machines dies, and they are switched on
// again before it is resumed. As long as nothing was stopped there is nothing left to do; then the
// way back is the right one; once the new cluster was started the machines are turned away.
func TestBackBesideAResume(t *testing.T) {
	labtest.OnlyFull(t)
	for at, ends := range map[string]string{"prepare": "overtaken", "aside": "taken back", "start": "done"} {
		t.Run(at, func(t *testing.T) {
			t.Parallel()
			w := quick(t)
			before, err := w.Keys(t.Context(), w.nodes[0])
			if err != nil {
				t.Fatal(err)
			}
			dead := w.nodes[1:]
			w.dies(t, dead...)
			file := planWithout(t, w, dead, "salvage", "--gone", strings.Join(dead, ","))
			kill := []string{"NOVATUI_KILL_AT=step-done:" + at + "/" + w.nodes[0]}
			if a := w.call(t, kill, append([]string{"apply", file, "--confirm", w.Cluster()}, sayGone(dead)...)...); !a.WasKilled() {
				t.Fatal("the run was not killed")
			}
			if ends == "done" {
				w.comesBack(t, dead...)
				w.does(t, 0, "resume", "-o", "json")
				return
			}
			w.must(t, "lab", "power-on", "--dir", w.dir)
			testkit.WaitUntil(t, time.Minute, "the old cluster is back", func() bool { return w.writeOne(t.Context()) })
			a := w.call(t, nil, "resume", "-o", "json")
			if a.Exit != refused {
				t.Errorf("resume: exit %d\n%s\n%s", a.Exit, a.Stdout, a.Stderr)
			}
			if ends == "taken back" {
				w.does(t, 0, "rollback", w.last(t, "salvage").ID, "--confirm", w.Cluster())
			}
			before[oneKey] = suite.Digest(oneValue)
			suite.Case{}.Proved(t, w, before)
		})
	}
}

const oneKey, oneValue = "/registry/events/new/0", "written meanwhile"

// writeOne writes a key through the second node, by a client of its own, and reports whether that
// was confirmed.
func (w *labWorld) writeOne(ctx context.Context) bool {
	c, err := w.client(w.nodes[1])
	if err != nil {
		return false
	}
	defer func() { _ = c.Close() }()
	ctx, cancel := context.WithTimeout(ctx, suite.AskLimit)
	defer cancel()
	_, err = c.Put(ctx, oneKey, oneValue)
	return err == nil
}
