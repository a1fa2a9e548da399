package collect

import (
	"slices"
	"sync"
	"time"

	"github.com/novatui/novatui/etcdops/nodeops"
)

// collectProgress holds the nodes that the latest collection has finished.
type collectProgress struct {
	began time.Time

	mu    sync.Mutex
	nodes []nodeops.NodeFacts
}

func (p *collectProgress) addNode(n nodeops.NodeFacts) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.nodes = append(p.nodes, n)
}

// ListProbedNodes returns the nodes that the latest Collect has probed so far, unless it began before since. It
// does not block.
func (c *Collector) ListProbedNodes(since time.Time) []nodeops.NodeFacts {
	p := c.progress.Load()
	if p == nil || p.began.Before(since) {
		return nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.nodes)
}
