package lab

import (
	"context"
	"fmt"
	"slices"
	"time"
)

// breakTime bounds one injection; it is for a machine under heavy load.
const breakTime = 2 * time.Minute

// breakNodes validates, injects and notes a fault.
func (s *supervisor) breakNodes(ctx context.Context, name string, names []string) error {
	i := slices.IndexFunc(faults, func(f fault) bool { return f.name == name })
	if i < 0 {
		return fmt.Errorf("%w %q", ErrUnknownFault, name)
	}
	f := faults[i]
	nodes, err := s.pick(f, names)
	if err != nil {
		return err
	}
	limit := breakTime
	if name == faultNameYearPassed {
		limit += installTime
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	s.logf("break %s %v", name, names)
	for _, n := range nodes {
		n.service.endKilling()
	}
	if err := f.inject(ctx, s, nodes); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	for _, n := range nodes {
		n.addFault(name)
	}
	s.settle(ctx)
	return nil
}

// settleTime is longer than several rounds of an election.
const settleTime = 10 * time.Second

// settle waits until the members that were spared serve again, when they are a
// majority: the fault may have hit the leader, and who looks next should see the
// fault and not an election. Where an earlier fault keeps them from serving,
// there is nothing to wait for and the wait ends by itself.
func (s *supervisor) settle(ctx context.Context) {
	var spared []*node
	members := s.members()
	for _, n := range members {
		if n.service.state().Ready && len(n.faultStates()) == 0 {
			spared = append(spared, n)
		}
	}
	if len(spared) <= len(members)/2 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, settleTime)
	defer cancel()
	for ctx.Err() == nil {
		states := s.health(ctx, spared)
		if !slices.ContainsFunc(states, func(h EtcdStatus) bool { return !h.Healthy }) {
			return
		}
		pause(ctx)
	}
}

// pick finds the nodes by name, or the fault's default ones.
func (s *supervisor) pick(f fault, names []string) ([]*node, error) {
	members := s.members()
	least, most := f.count(len(members))
	if most < least {
		return nil, fmt.Errorf("%w: %s needs more nodes than the lab's %d", ErrBadNodes, f.name, len(members))
	}
	if len(names) == 0 {
		from := f.from(len(members))
		return members[from : from+least], nil
	}
	var out []*node
	for _, name := range names {
		i := slices.IndexFunc(members, func(n *node) bool { return n.Name == name })
		if i < 0 {
			return nil, fmt.Errorf("%w: no node %q", ErrBadNodes, name)
		}
		if slices.Contains(out, members[i]) {
			return nil, fmt.Errorf("%w: %s is listed twice", ErrBadNodes, name)
		}
		out = append(out, members[i])
	}
	// A fault of one node may be put into several, one after the other.
	if most == 1 {
		return out, nil
	}
	if len(out) < least || len(out) > most {
		return nil, fmt.Errorf("%w: %s takes %d to %d nodes", ErrBadNodes, f.name, least, most)
	}
	return out, nil
}
