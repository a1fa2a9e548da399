package suite_test

import (
	"context"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// grow fills the databases with the history of one key, and plans a defragmentation. size is
// that of the first member's database.
func (w *labWorld) grow(t *testing.T) (plan string, size func() int64) {
	t.Helper()
	c, err := w.client(w.nodes[0])
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	for range 300 {
		if _, err := c.Put(t.Context(), "/registry/configmaps/default/large", strings.Repeat("x", 128<<10)); err != nil {
			t.Fatal(err)
		}
	}
	var d suite.Diagnosis
	d.Recommended.Procedure = "defrag"
	return suite.Plan(t, w, d), func() int64 {
		s, err := c.Status(t.Context(), c.Endpoints()[0])
		if err != nil {
			t.Fatal(err)
		}
		return s.DbSize
	}
}

// TestDefragBesideAWriter: members that are defragmented one after the other cost whoever
// writes nothing that was confirmed, and never 5 s.
func TestDefragBesideAWriter(t *testing.T) {
	labtest.OnlyFull(t)
	t.Parallel()
	w := quick(t)
	plan, size := w.grow(t)
	before := size()
	w.beside(t, func() { suite.Apply(t, w, nil, plan) })
	if after := size(); after > before/2 {
		t.Errorf("the database had %d bytes and has %d", before, after)
	}
}

// TestDefragOfANewLeader: the run dies after the first member, and by the time that it is resumed
// the next one leads. Another member takes over before that one is defragmented.
func TestDefragOfANewLeader(t *testing.T) {
	labtest.OnlyFull(t)
	t.Parallel()
	w := quick(t)
	plan, _ := w.grow(t)
	var order []string
	for _, stage := range suite.Stages(t, plan) {
		if node, ok := strings.CutPrefix(stage, "defrag-"); ok {
			order = append(order, node)
		}
	}
	ctx, cancel := context.WithTimeout(t.Context(), suite.Limit)
	defer cancel()
	point := "step-done:wait/" + order[0]
	if a := w.Novatui(ctx, []string{"NOVATUI_KILL_AT=" + point}, "apply", plan, "--confirm", w.Cluster()); !a.WasKilled() {
		t.Fatalf("it was not killed at %s", point)
	}
	w.makeLead(ctx, t, order[1])
	var resumed suite.Answer
	w.beside(t, func() { resumed = w.does(t, 0, "resume", "-o", "json") })
	moved, defragmented := -1, -1
	for i, line := range strings.Split(string(resumed.Stdout), "\n") {
		if !strings.Contains(line, `"type":"command"`) || !strings.Contains(line, `"step":"defrag/`+order[1]+`"`) {
			continue
		}
		if strings.Contains(line, " move-leader ") {
			moved = i
		}
		if strings.Contains(line, " defrag ") {
			defragmented = i
		}
	}
	if moved < 0 || defragmented < moved {
		t.Errorf("%s led; it was told to hand over in line %d, and to defragment in line %d of\n%s", order[1], moved, defragmented, resumed.Stdout)
	}
}

// makeLead makes the member of a node the leader, whoever leads.
func (w *labWorld) makeLead(ctx context.Context, t *testing.T, node string) {
	t.Helper()
	status := func(node string) (*clientv3.Client, *clientv3.StatusResponse) {
		c, err := w.client(node)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = c.Close() })
		s, err := c.Status(ctx, c.Endpoints()[0])
		if err != nil {
			t.Fatal(err)
		}
		return c, s
	}
	_, heir := status(node)
	for _, n := range w.nodes {
		if c, s := status(n); s.Leader == s.Header.MemberId && n != node {
			if _, err := c.MoveLeader(ctx, heir.Header.MemberId); err != nil {
				t.Fatal(err)
			}
		}
	}
}
