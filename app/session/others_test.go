package session

import (
	"errors"
	"testing"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/remote/inventory"
	"github.com/novatui/novatui/workflows/engine"
)

// TestJoin: the nodes that were found become the cluster, and --nodes what a run keeps of it.
// A name that would mean another machine than before is refused: its connection is open.
func TestJoin(t *testing.T) {
	named := "ops@m1,fd00::2"
	c, err := inventory.FromNodes(named)
	if err != nil {
		t.Fatal(err)
	}
	s := New(c, Options{Led: engine.Origin{Nodes: named}, Joined: func(nodes string) { named = nodes }})
	defer s.Close()
	if _, err := s.Join(backend.Others{Nodes: "ops@fd00::2,fd00::3"}); !errors.Is(err, ErrNames) {
		t.Errorf("node-2 is another machine now: %v", err)
	}
	info, err := s.Join(backend.Others{Nodes: "ops@m1,fd00::2,10.0.0.3"})
	if err != nil || len(info.Nodes) != 3 || s.origin().Nodes != "ops@m1,fd00::2,10.0.0.3" || named != s.origin().Nodes {
		t.Errorf("%+v, %+v, %v", info, s.origin(), err)
	}
	if n, err := s.Node("10.0.0.3"); err != nil || n.User != "ops" {
		t.Errorf("%+v, %v", n, err)
	}
}
