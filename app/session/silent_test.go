package session

import (
	"encoding/json"
	"errors"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/inventory"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
)

// TestASilentHostIsWaitedForOnce: the look that follows the first screen does not wait
// again for a host that was silent a moment ago, and the one after it tries it anew.
func TestASilentHostIsWaitedForOnce(t *testing.T) {
	c := inventory.Cluster{Name: "nova-test", Nodes: []remote.Node{{Name: "a", Address: "127.0.0.1", Port: 1}}}
	s := New(c, Options{Words: english})
	defer s.Close()
	silent := errors.New("silent")
	s.conns.silent["a"] = silence{silent, time.Now()}
	if _, err := (looking{s.conns}).Conn(t.Context(), "a"); !errors.Is(err, silent) {
		t.Errorf("the first look dials: %v", err)
	}
	if f, err := s.prober.collect(t.Context()); err != nil || f.Nodes[0].Reachable {
		t.Errorf("%+v, %v", f.Nodes, err)
	}
	if _, err := (looking{s.conns}).Conn(t.Context(), "a"); err == nil || errors.Is(err, silent) {
		t.Errorf("the next look does not try it: %v", err)
	}
}

// TestARunKnowsWhoIsSilent: the look right before a run has waited for the machines that were silent
// when it was planned, and those of the run do not wait for them again until some time has passed.
func TestARunKnowsWhoIsSilent(t *testing.T) {
	c := inventory.Cluster{Name: "nova-test", Nodes: []remote.Node{{Name: "a", Address: "127.0.0.1", Port: 1}}}
	s := New(c, Options{Words: english})
	defer s.Close()
	facts := etcdops.Facts{Nodes: []nodeops.NodeFacts{{Node: "a", ErrorKind: remote.FailureSilent}}}
	basis, err := json.Marshal(planning.Stored{Facts: facts})
	if err != nil {
		t.Fatal(err)
	}
	silent := errors.New("silent")
	s.conns.lately["a"] = silence{silent, time.Now()}
	s.options(engine.Plan{Procedure: "restart", Input: []byte("{}"), Basis: basis}, engine.Approval{})
	for range 2 {
		if _, err := (looking{s.conns}).Conn(t.Context(), "a"); !errors.Is(err, silent) {
			t.Errorf("a look of the run dials: %v", err)
		}
		if _, err := s.prober.collect(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
}

func english() *msg.Printer { return msg.New("en") }
