package collect

import (
	"context"
	"errors"
	"testing"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// TestCancelledSearchIsNotReused: the nodes that it did not reach would count as unsearchable for minutes.
func TestCancelledSearchIsNotReused(t *testing.T) {
	c := NewCollector(nodeops.Config{}, nil, nil)
	c.UsePrograms(&NodePrograms{})
	f := etcdops.Facts{Nodes: []nodeops.NodeFacts{{Node: "master-1"}}}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := c.FindCopies(ctx, &f); !errors.Is(err, context.Canceled) {
		t.Fatal(err)
	}
	if known := c.search.recall(&f); !known.LookedAt.IsZero() {
		t.Errorf("the search was kept: %+v", known)
	}
}
