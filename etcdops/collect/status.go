package collect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
)

// Status is the cheap Collect for live tables: the state of the services and what
// the endpoints say, in one round trip each; everything else is kept as prev
// has it, except the hashes, which are out of date. prev must come from the
// same Collector's Collect or Status.
func (c *Collector) Status(ctx context.Context, prev etcdops.Facts) (etcdops.Facts, error) {
	began := time.Now()
	f := prev
	f.CollectedAt, f.HashRevision, f.LoginTook = began, 0, 0
	f.Nodes = slices.Clone(prev.Nodes)
	answers := make([]answer, len(f.Nodes))
	errs := remote.Each(f.Nodes, func(i int, n nodeops.NodeFacts) error {
		f.Nodes[i], answers[i] = c.statusNode(ctx, n, began.Sub(prev.CollectedAt))
		return nil
	})
	c.finish(ctx, &f, answers, errs)
	adoptStoredMembers(&f)
	f.Took = etcdops.Millis(time.Since(began).Milliseconds())
	return f, ctx.Err()
}

// statusNode refreshes the service and the endpoint of a node.
func (c *Collector) statusNode(ctx context.Context, n nodeops.NodeFacts, elapsed time.Duration) (nodeops.NodeFacts, answer) {
	s, ok := c.clients.state(n.Node)
	if !ok {
		// Never probed: whoever wants to know more must Collect.
		n.Endpoint = nodeops.EndpointFacts{Error: n.Error}
		return n, answer{}
	}
	var a answer
	before, service, err := n, nodeops.ServiceFacts{}, error(nil)
	remote.Each([]func(){
		func() { service, err = c.access.showService(ctx, before, s.limit) },
		func() { a = c.clients.askNode(ctx, &n, s) },
	}, func(_ int, fn func()) error { fn(); return nil })
	n.Service = service
	n.Service.SinceSeconds = sinceThen(before.Service, service, elapsed)
	if service.HeldByUs && service.HeldBy == "" { // which only the probe reads of a unit
		n.Service.HeldBy = before.Service.HeldBy
	}
	n.Reachable, n.ErrorKind, n.Error = true, "", ""
	if err != nil {
		n.Service = nodeops.ServiceFacts{Name: n.Service.Name, SinceSeconds: -1}
		n.Reachable, n.ErrorKind, n.Error = false, remote.FailureOf(err), remote.Clean(err.Error())
	}
	return n, a
}

// sinceThen tells how long a service has been in its state, in seconds, from what
// was known an elapsed time ago; -1 where nothing was.
func sinceThen(before, now nodeops.ServiceFacts, elapsed time.Duration) int64 {
	same := before.State == now.State && before.Sub == now.Sub && before.MainPID == now.MainPID &&
		before.Restarts == now.Restarts
	switch {
	case !same && now.Seen() && before.Seen():
		return 0 // it changed since the last look
	case !same || before.SinceSeconds < 0:
		return -1
	}
	return before.SinceSeconds + int64(elapsed/time.Second)
}

func (a *nodeAccess) showService(ctx context.Context, n nodeops.NodeFacts, limit time.Duration) (nodeops.ServiceFacts, error) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	conn, err := a.conns.Conn(ctx, n.Node)
	if err != nil {
		return nodeops.ServiceFacts{}, err
	}
	h := a.host(n)
	cmd := h.Service().Show()
	cmd.Quiet = true
	res, err := conn.Run(ctx, cmd, remote.Streams{})
	if err != nil {
		return nodeops.ServiceFacts{}, err
	}
	if res.Exit != 0 {
		// A service that cannot be asked for is a fact about it, not a node
		// that cannot be reached.
		return nodeops.ServiceFacts{Name: n.Service.Name, SinceSeconds: -1}, nil
	}
	s := h.Service().Read(res.Stdout)
	s.Name = cmp.Or(s.Name, n.Service.Name)
	s.User = cmp.Or(s.User, n.Service.User)
	return s, nil
}

// ErrCompacted says that what was at a revision is not kept any more.
var ErrCompacted = errors.New("the revision is compacted")

// CountKeys counts all keys through the endpoint of a node, confirmed by
// quorum, as they were at a revision (0: now); no key and no value travels. It
// needs a Collect before it. ErrCompacted when the revision is.
func (c *Collector) CountKeys(ctx context.Context, n nodeops.NodeFacts, revision int64) (int64, error) {
	e, err := c.clients.endpointOf(n)
	if err != nil {
		return 0, fmt.Errorf("counting keys: %w", err)
	}
	count, err := e.countKeys(ctx, hashTimeout, revision)
	if err != nil {
		return 0, fmt.Errorf("counting keys on %s: %w", n.Node, err)
	}
	return count, nil
}
