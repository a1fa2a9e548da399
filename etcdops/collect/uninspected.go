package collect

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
)

// NoteUninspected sets NodeFacts.Uninspected for every node for which there is no agent, or where the last
// attempt to read database files failed. ours is novatui itself. It does not contact the nodes.
func (p *NodePrograms) NoteUninspected(f etcdops.Facts, ours nodeops.ProgramFacts) etcdops.Facts {
	f.Nodes = slices.Clone(f.Nodes)
	for i := range f.Nodes {
		n := &f.Nodes[i]
		n.Uninspected = msg.Msg{}
		if !n.Reachable {
			continue // The verdict reports the node itself.
		}
		err := p.on(n.Node).lastReadError()
		if said, unseen := f.Copies.Unseen[n.Node]; unseen && err == nil {
			err = errors.New(said)
		}
		if err == nil && n.Host.Arch != "" {
			err = p.checkAgent(*n, ours)
		}
		if err != nil {
			n.Uninspected = explainUninspected(err)
		}
	}
	return f
}

func (p *NodePrograms) checkAgent(n nodeops.NodeFacts, ours nodeops.ProgramFacts) error {
	source, arch, ok := nodeops.FindAgentSource(nodeops.Host{Facts: n}, p.own)
	if !ok {
		return nodeops.CheckArch(ours, n.Host)
	}
	if err := source.CheckAgent(arch); err != nil {
		return nodeops.AsProgramError(err)
	}
	return nil
}

func explainUninspected(err error) msg.Msg {
	switch {
	case errors.Is(err, nodeops.ErrNoProgram):
		return nodeops.ExplainError(err)
	case errors.Is(err, context.DeadlineExceeded):
		return msg.M("uninspected.why.timeout")
	}
	return msg.M("uninspected.why.failed", "error", remote.OneLine(err.Error()))
}

// recordRead keeps the outcome of a search for copies, or the failure of a comparison that follows it.
func (n *nodeProgram) recordRead(do nodeops.OnNode, err error) {
	if len(do.Args) == 0 || errors.Is(err, context.Canceled) || do.Args[0] != "copies" && (do.Args[0] != "index" || err == nil) {
		return
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.readErr = err
}

func (n *nodeProgram) lastReadError() error {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.readErr
}

// ReadNamespaces lists the namespaces that the member on a node serves, by name. It uses the etcd client alone.
func (c *Collector) ReadNamespaces(ctx context.Context, n nodeops.NodeFacts) ([]etcdops.Namespace, error) {
	e, err := c.clients.endpointOf(n)
	if err != nil {
		return nil, err
	}
	var prefixes []string
	for _, r := range nodeops.ListRegistries() {
		prefixes = append(prefixes, r+"/namespaces/")
	}
	values, err := e.values(ctx, namespacesLimit, prefixes)
	if err != nil {
		return nil, fmt.Errorf("listing the namespaces on %s: %w", n.Node, err)
	}
	all := make([]etcdops.Namespace, 0, len(values))
	for key, value := range values {
		all = append(all, etcdops.Namespace{Name: remote.OneLine(path.Base(key)), UID: remote.OneLine(etcddb.KubernetesOf(value).UID)})
	}
	slices.SortFunc(all, func(a, b etcdops.Namespace) int { return strings.Compare(a.Name, b.Name) })
	return all, nil
}

// namespacesLimit bounds ReadNamespaces, which a diagnosis waits for.
const namespacesLimit = 5 * time.Second
