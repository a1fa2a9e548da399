package workflows

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/test/testkit/remotetest"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/maintain"
	"github.com/novatui/novatui/workflows/planning"
)

// ledSite is a cluster whose leader changes when a member is told to hand over. Commands of one
// step come one after the other, so nothing here is shared.
type ledSite struct {
	draft.Site
	facts   *etcdops.Facts
	refuses string // the id of the member that cannot take over
	ran     *[]string
	conn    *remotetest.Conn // for all but commands
}

func (s ledSite) Status(context.Context, etcdops.Facts) (etcdops.Facts, error) { return *s.facts, nil }

func (s ledSite) lead(id string) {
	for i := range s.facts.Nodes {
		s.facts.Nodes[i].Endpoint.LeaderID = id
	}
}

// Conn implements engine.Conns.
func (s ledSite) Conn(context.Context, string) (remote.Conn, error) { return ledConn{s.conn, s}, nil }

type ledConn struct {
	*remotetest.Conn
	site ledSite
}

func (c ledConn) Run(_ context.Context, cmd remote.Command, _ remote.Streams) (remote.Result, error) {
	words := strings.Join(slices.DeleteFunc(slices.Clone(cmd.Argv[1:]), func(a string) bool { return strings.HasPrefix(a, "-") }), " ")
	*c.site.ran = append(*c.site.ran, words)
	if id, moves := strings.CutPrefix(words, "move-leader "); moves {
		if id == c.site.refuses {
			return remote.Result{Exit: 1}, nil
		}
		c.site.lead(id)
	}
	return remote.Result{}, nil
}

// TestWhoeverLeadsHandsOver: who leads is seen when the step runs, whoever did when the run was
// planned, and another member takes over before the one is silent.
func TestWhoeverLeadsHandsOver(t *testing.T) {
	for name, c := range map[string]struct {
		leader, refuses string
		ill             []int
		want            []string
		leadsOn         bool
	}{
		"another one leads":             {leader: "a1", want: []string{"defrag"}},
		"it has become the leader":      {leader: "a2", want: []string{"move-leader a3", "defrag"}},
		"one is ill":                    {leader: "a2", ill: []int{2}, want: []string{"move-leader a1", "defrag"}},
		"one cannot take over":          {leader: "a2", refuses: "a3", want: []string{"move-leader a3", "move-leader a1", "defrag"}},
		"nobody is well":                {leader: "a2", ill: []int{0, 2}, want: []string{"defrag"}, leadsOn: true},
		"the only one well cannot lead": {leader: "a2", ill: []int{0}, refuses: "a3", want: []string{"move-leader a3", "defrag"}, leadsOn: true},
	} {
		t.Run(name, func(t *testing.T) {
			f, v := factsOf(3)
			var ran []string
			site := ledSite{facts: &f, refuses: c.refuses, ran: &ran, conn: remotetest.NewConn(t, remote.Node{Name: "master-2"})}
			pl := newPlanner(site, planning.Stored{Facts: f, Verdict: v}, planning.Request{})
			site.lead(c.leader)
			for _, i := range c.ill {
				f.Nodes[i].Endpoint.Healthy = false
			}
			s := maintain.DefragSteps{Builder: pl.Builder}.Defragment("master-2", []string{"master-3", "master-1"})
			s.Guards, s.Verify = nil, func(context.Context, *engine.Exec) error { return nil }
			s.Probe = func(context.Context, *engine.Exec) (engine.Probed, error) { return engine.NotDone, nil }
			plan, err := engine.NewPlan("defrag", "nova-test", "lab", "", time.Now()).Title(msg.Raw("t")).Stage("s", msg.Raw("s"), s).Build()
			if err = errors.Join(err, pl.Err()); err != nil {
				t.Fatal(err)
			}
			leadsOn := false
			run, err := engine.Start(t.Context(), engine.Options{Plan: plan, Conns: site, Dir: t.TempDir(), OnEvent: func(e engine.Event) {
				leadsOn = leadsOn || e.Type == engine.Warning && e.Text.ID == "defrag.leads-on"
			}})
			if err != nil {
				t.Fatal(err)
			}
			if r := run.Wait(); r.Outcome != engine.OutcomeDone {
				t.Fatalf("%s: %v", r.Outcome, r.Err)
			}
			if !slices.Equal(ran, c.want) || leadsOn != c.leadsOn {
				t.Errorf("ran %q, said that it leads on: %t", ran, leadsOn)
			}
		})
	}
}

// TestHeirs: who is defragmented already need not hand over once more.
func TestHeirs(t *testing.T) {
	order := []string{"a", "b", "c", "d"}
	for at, want := range [][]string{{"d", "c", "b"}, {"a", "d", "c"}, {"b", "a", "d"}, {"c", "b", "a"}} {
		if got := maintain.Heirs(order, at); !slices.Equal(got, want) {
			t.Errorf("of %s: %v, want %v", order[at], got, want)
		}
	}
}
