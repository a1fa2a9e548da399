package onnodes_test

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/engine/onnodes"
)

const mirrorTag = "20261103-140314"

// stepsOn is a plan of n steps on each node in turn, the last of which destroys.
func stepsOn(t testing.TB, f *folders, n int) engine.Plan {
	t.Helper()
	b := engine.NewPlan("demo", "test", "lab", mirrorTag, time.Now())
	b.Title(msg.Raw("demo"))
	b.Nodes(f.names()...)
	b.Input(map[string]string{})
	b.Basis(map[string]string{})
	b.Identity("x")
	for i := range n {
		node := f.nodes[i%len(f.nodes)]
		id := "step" + string(rune('a'+i))
		file := filepath.Join(node.Root, id)
		effect := remote.Change
		if i == n-1 {
			effect = remote.Destroy
		}
		do := remote.Command{Argv: []string{"touch", file}, Effect: effect, Timeout: time.Minute}
		check := remote.Command{Argv: []string{"ls", file}, Effect: remote.Read, Timeout: time.Minute}
		b.Stage(id, msg.Raw(id), engine.Step{
			ID: id, Node: node.Name, Title: msg.Raw(id), Why: msg.Raw(id), Effect: effect,
			Commands: []engine.NodeCommand{{Node: node.Name, Command: do}}, Checks: []engine.NodeCommand{{Node: node.Name, Command: check}},
			Probe: func(ctx context.Context, x *engine.Exec) (engine.Probed, error) {
				res, err := x.Try(ctx, node.Name, check)
				if err != nil || res.Exit == 0 {
					return engine.Done, err
				}
				return engine.NotDone, nil
			},
			Do: func(ctx context.Context, x *engine.Exec) error { _, err := x.Run(ctx, node.Name, do); return err },
			Verify: func(ctx context.Context, x *engine.Exec) error {
				_, err := x.Run(ctx, node.Name, check)
				return err
			},
		})
	}
	p, err := b.Build()
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func (f *folders) run(t testing.TB, p engine.Plan, dir string) (*engine.Run, engine.Result) {
	t.Helper()
	r, err := engine.Start(t.Context(), engine.Options{Plan: p, Conns: f, Dir: dir, Approval: engine.Approval{Confirm: "test"},
		Lease: f.lease(dir), Mirror: onnodes.Mirrors{Nodes: f.nodes, Tag: mirrorTag}})
	if err != nil {
		t.Fatal(err)
	}
	return r, r.Wait()
}

func (f *folders) copy(i int, run, file string) string {
	return f.path(i, filepath.Join(mirrorTag, "run", run, file))
}

// same compares the journals and plans of a run that has just ended with their copies.
// The end of a run gives the copies 3 s. On a busy machine these can be too few; then
// what is there must still be the beginning of ours.
func (f *folders) same(t testing.TB, r *engine.Run, copies int) {
	t.Helper()
	_, events, err := engine.LoadRun(filepath.Dir(r.Dir()), r.ID())
	if err != nil {
		t.Fatal(err)
	}
	hurried := time.Since(events[len(events)-1].Time) >= 3*time.Second
	for i := range copies {
		for _, file := range []string{"plan.json", "journal.jsonl"} {
			ours, err := os.ReadFile(filepath.Join(r.Dir(), file))
			there, errThere := os.ReadFile(f.copy(i, r.ID(), file))
			if hurried && errors.Is(errThere, fs.ErrNotExist) {
				errThere = nil
			}
			if err != nil || errThere != nil || !bytes.HasPrefix(ours, there) || len(there) < len(ours) && !hurried {
				t.Errorf("%s of node %d (%d bytes, %v) is not ours (%d bytes, %v)", file, i+1, len(there), errThere, len(ours), err)
			}
		}
	}
}

func TestMirrorHasWhatTheRunHas(t *testing.T) {
	f := newFolders(t, 3)
	r, res := f.run(t, stepsOn(t, f, 6), t.TempDir())
	if res.Err != nil {
		t.Fatal(res.Err)
	}
	f.same(t, r, 3)
	journal, _ := os.ReadFile(filepath.Join(r.Dir(), "journal.jsonl"))
	if bytes.Contains(journal, []byte("mirror")) {
		t.Errorf("a warning of the mirror:\n%s", journal)
	}
}

// Resume and rollback on another machine take a change without an intent for somebody else's.
func TestReplicaHasIntentBeforeEachChange(t *testing.T) {
	t.Parallel()
	for _, nodes := range []int{1, 3} {
		f := newFolders(t, nodes)
		p := stepsOn(t, f, 4)
		previous := time.Now()
		for i := range p.Stages {
			step := &p.Stages[i].Steps[0]
			do := step.Do
			step.Do = func(ctx context.Context, x *engine.Exec) error {
				mayHaveTimedOut := time.Since(previous) >= 2*time.Second
				if got := f.countReplicatedIntents(); got != i+1 && !mayHaveTimedOut {
					t.Errorf("%d nodes: before %s, the best replica has %d intents, want %d", nodes, step.ID, got, i+1)
				}
				previous = time.Now()
				return do(ctx, x)
			}
		}
		if _, res := f.run(t, p, t.TempDir()); res.Err != nil {
			t.Fatal(res.Err)
		}
	}
}

func TestChangeRetriesReplicaThatHasFailed(t *testing.T) {
	t.Parallel()
	f := newFolders(t, 1)
	p := stepsOn(t, f, 2)
	obstacle := f.path(0, mirrorTag) // A file in place of the run's directory.
	if err := errors.Join(os.MkdirAll(filepath.Dir(obstacle), 0o700), os.WriteFile(obstacle, nil, 0o600)); err != nil {
		t.Fatal(err)
	}
	var cleared time.Time
	p.Stages[0].Steps[0].Verify = func(context.Context, *engine.Exec) error {
		cleared = time.Now()
		return os.Remove(obstacle)
	}
	last := &p.Stages[1].Steps[0]
	do := last.Do
	last.Do = func(ctx context.Context, x *engine.Exec) error {
		if got := f.countReplicatedIntents(); got != 2 && time.Since(cleared) < 2*time.Second {
			t.Errorf("the replica has %d intents, want 2", got)
		}
		return do(ctx, x)
	}
	if _, res := f.run(t, p, t.TempDir()); res.Err != nil {
		t.Fatal(res.Err)
	}
}

func (f *folders) countReplicatedIntents() (most int) {
	for i := range f.nodes {
		paths, _ := filepath.Glob(f.copy(i, "*", "journal.jsonl"))
		for _, path := range paths {
			journal, _ := os.ReadFile(filepath.Clean(path))
			most = max(most, bytes.Count(journal, []byte(`"type":"step-intent"`)))
		}
	}
	return most
}

// TestMirrorDoesNotStallTheRun: one node is a black hole, the next cannot be
// reached at first.
func TestMirrorDoesNotStallTheRun(t *testing.T) {
	t.Parallel()
	f := newFolders(t, 4)
	p := stepsOn(t, &folders{nodes: f.nodes[:2]}, 6)
	f.set(f.hang, "n3", true)
	f.set(f.gone, "n4", true)
	began := time.Now()
	r, err := engine.Start(t.Context(), engine.Options{Plan: withNodes(t, p, f.names()), Conns: f, Dir: t.TempDir(),
		Approval: engine.Approval{Confirm: "test"}, Mirror: onnodes.Mirrors{Nodes: f.nodes, Tag: mirrorTag}})
	if err != nil {
		t.Fatal(err)
	}
	res := r.Wait()
	if took := time.Since(began); res.Err != nil || took > 8*time.Second {
		t.Errorf("%v after %v", res.Err, took)
	}
	f.same(t, r, 2)
	_, events, err := engine.LoadRun(filepath.Dir(r.Dir()), r.ID())
	if err != nil {
		t.Fatal(err)
	}
	warned := map[string]int{}
	for _, e := range events {
		if e.Type == engine.Warning {
			warned[e.Text.ID+" "+e.Node]++
		}
	}
	if warned["engine.mirror-failed n4"] != 1 || warned["engine.mirror-behind n2"] != 0 {
		t.Errorf("warned of %v", warned)
	}
}

// withNodes is a plan in which more nodes take part than it has steps on.
func withNodes(t testing.TB, p engine.Plan, nodes []string) engine.Plan {
	t.Helper()
	p.Nodes = nodes
	var err error
	if p.Hash, err = engine.HashOf(p); err != nil {
		t.Fatal(err)
	}
	return p
}

// TestMirrorSaysWhenNobodyElseHasTheJournal before a step that destroys, and
// before one that says that it needs that.
func TestMirrorSaysWhenNobodyElseHasTheJournal(t *testing.T) {
	t.Parallel()
	f := newFolders(t, 2)
	p := stepsOn(t, &folders{nodes: f.nodes[:1]}, 3)
	p.Stages[1].Steps[0].NeedsCopy = true
	f.set(f.hang, "n2", true)
	r, err := engine.Start(t.Context(), engine.Options{Plan: withNodes(t, p, f.names()), Conns: f, Dir: t.TempDir(),
		Approval: engine.Approval{Confirm: "test"}, Mirror: onnodes.Mirrors{Nodes: f.nodes, Tag: mirrorTag}})
	if err != nil {
		t.Fatal(err)
	}
	r.Wait()
	journal, _ := os.ReadFile(filepath.Join(r.Dir(), "journal.jsonl"))
	if n := strings.Count(string(journal), "engine.mirror-behind"); n != 2 {
		t.Errorf("it is said %d times", n)
	}
}

// TestMirrorSetsAsideWhatIsNotOurs: a copy that goes on otherwise, garbage.
func TestMirrorSetsAsideWhatIsNotOurs(t *testing.T) {
	f := newFolders(t, 3)
	dir := t.TempDir()
	p := stepsOn(t, f, 3)
	f.set(f.gone, "n2", false)
	r, res := f.run(t, p, dir)
	if res.Err != nil {
		t.Fatal(res.Err)
	}
	// The run is made undone: its journal loses its end, and so does the work.
	journal := filepath.Join(r.Dir(), "journal.jsonl")
	all, err := os.ReadFile(journal)
	if err != nil {
		t.Fatal(err)
	}
	cut := bytes.Index(all, []byte(`"type":"step-intent"`))
	cut = bytes.LastIndexByte(all[:cut], '\n') + 1
	if err := os.WriteFile(journal, all[:cut], 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(f.copy(0, r.ID(), "journal.jsonl"), all, 0o600); err != nil {
		t.Fatal(err)
	}
	garbage := "\x00\xff not a journal\n"
	if err := os.WriteFile(f.copy(1, r.ID(), "journal.jsonl"), []byte(garbage), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(f.copy(2, r.ID(), "journal.jsonl"), all[:cut/2], 0o600); err != nil {
		t.Fatal(err)
	}
	// The last step waits until the copies were set aside: the end of a run does not.
	last := &p.Stages[len(p.Stages)-1].Steps[0]
	probe := last.Probe
	last.Probe = func(ctx context.Context, x *engine.Exec) (engine.Probed, error) {
		for i := range 2 {
			for {
				if _, err := os.Stat(f.copy(i, r.ID(), "journal.jsonl.other-1")); err == nil {
					break
				}
				select {
				case <-ctx.Done():
					return engine.Unknown, ctx.Err()
				case <-time.After(10 * time.Millisecond):
				}
			}
		}
		return probe(ctx, x)
	}
	again, err := engine.Resume(t.Context(), engine.Options{Plan: p, Conns: f, Dir: dir, Approval: engine.Approval{Confirm: "test"},
		Lease: f.lease(dir), Mirror: onnodes.Mirrors{Nodes: f.nodes, Tag: mirrorTag}}, r.ID())
	if err != nil {
		t.Fatal(err)
	}
	if res := again.Wait(); res.Err != nil {
		t.Fatal(res.Err)
	}
	f.same(t, again, 3)
	if b, err := os.ReadFile(f.copy(1, r.ID(), "journal.jsonl.other-1")); err != nil || string(b) != garbage {
		t.Errorf("%q, %v", b, err)
	}
	if b, err := os.ReadFile(f.copy(0, r.ID(), "journal.jsonl.other-1")); err != nil || !bytes.Equal(b, all) {
		t.Errorf("%d bytes, %v", len(b), err)
	}
	if _, err := os.Stat(f.copy(2, r.ID(), "journal.jsonl.other-1")); err == nil {
		t.Error("a copy that is only shorter was set aside")
	}
}
