package collect

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/agent/protocol"
	"github.com/novatui/novatui/etcdops/data/backupfile"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// callLimits bound one request to the agent.
type callLimits struct {
	// timeout ends the command on the node. work is what the agent is told it has; zero means the same.
	timeout, work time.Duration
	maxOutput     int
}

// callAgent sends a request to the agent on a node, which is uploaded if it is missing.
func callAgent[R any](ctx context.Context, p *NodePrograms, conn remote.Conn, h nodeops.Host, q protocol.Query[R], l callLimits) (response R, err error) {
	if l.work == 0 {
		l.work = l.timeout
	}
	args := protocol.Encode(q, protocol.Options{Version: protocol.Version, Timeout: l.work})
	out, err := p.Run(ctx, conn, h, nodeops.OnNode{Args: args, Limit: l.timeout, MaxOutput: l.maxOutput})
	if err != nil {
		return response, err
	}
	return q.ReadResponse(out)
}

// InspectSnapshot looks into a copy on a node, in whatever form it is, with novatui's own program, which
// reads it once; or with the node's own tools where that cannot run. It leaves nothing there; tag names the
// folder in which those unpack. The error is for a node that cannot be asked, or has nothing that
// reads the file; of a file that cannot be read, the answer says why.
func (p *NodePrograms) InspectSnapshot(ctx context.Context, conn remote.Conn, h nodeops.Host, file, tag string) (nodeops.Snapshot, error) {
	s := nodeops.NewSnapshot(h.Facts.Node, file)
	if err := script.CheckPath(file); err != nil {
		return s, fmt.Errorf("inspecting %s: %w", file, err)
	}
	request := &protocol.Inspect{Target: protocol.Target{File: file, Root: h.Facts.Root}}
	x, err := callAgent(ctx, p, conn, h, request, callLimits{timeout: nodeops.BulkTimeout})
	if errors.Is(err, nodeops.ErrNoProgram) {
		h.Facts.Versions.Own.Why = nodeops.ExplainError(err)
		return h.Snapshots().InspectSnapshot(ctx, conn, file, tag)
	}
	var failed *remote.ExitError
	switch {
	case errors.As(err, &failed):
		s.Error = remote.Clean(err.Error())
		return s, nil
	case err != nil:
		return s, fmt.Errorf("inspecting %s: %w", file, err)
	}
	nodeops.ApplyInspection(&s, x)
	p.on(s.Node).keepInspected(x)
	owner, err := h.Snapshots().SnapshotOwner(s.File())
	if err != nil || x.Problem == etcddb.ProblemAbsent {
		return s, err
	}
	res, err := nodeops.RunChecked(ctx, conn, s.Node, owner)
	if err != nil {
		return s, fmt.Errorf("inspecting %s: %w", file, err)
	}
	nodeops.ApplyOwner(&s, h, res)
	return s, nil
}

// NodePrograms brings novatui's own program to nodes and runs it there: for what a shell cannot do,
// and what not every node has a tool for. Its methods may be called from several goroutines at once.
type NodePrograms struct {
	own   nodeops.OwnProgram
	mu    sync.Mutex
	nodes map[string]*nodeProgram
}

// NewNodePrograms makes one for the nodes of a cluster.
func NewNodePrograms(own nodeops.OwnProgram) *NodePrograms {
	return &NodePrograms{own: own, nodes: map[string]*nodeProgram{}}
}

// nodeProgram is what is known of the program on one node.
type nodeProgram struct {
	turn chan struct{} // held by who sends it: it is sent once
	mu   sync.Mutex
	// stamp is that of the file that was found good, and is not read again while it is the same.
	stamp string
	// readErr is why database files could not be read there, the last time that was tried.
	readErr error
	// inspected has what InspectSnapshot has read from intact files.
	inspected knownFiles
}

func (n *nodeProgram) known() string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.stamp
}

func (p *NodePrograms) on(node string) *nodeProgram {
	p.mu.Lock()
	defer p.mu.Unlock()
	n, ok := p.nodes[node]
	if !ok {
		n = &nodeProgram{turn: make(chan struct{}, 1)}
		p.nodes[node] = n
	}
	return n
}

// Run makes sure that the program lies on a node, and runs it there: in one round trip where it does.
// The answer is what it wrote to standard output.
func (p *NodePrograms) Run(ctx context.Context, conn remote.Conn, h nodeops.Host, do nodeops.OnNode) ([]byte, error) {
	do.Args = slices.Concat(do.Args, backupfile.LimitFlags())
	if do.Input != nil {
		return p.runWithInput(ctx, conn, h, do)
	}
	a, err := p.ask(ctx, conn, h, "look", do)
	p.on(h.Facts.Node).recordRead(do, err)
	return a.Output, err
}

// runWithInput installs the agent first, because an upload needs standard input too.
func (p *NodePrograms) runWithInput(ctx context.Context, conn remote.Conn, h nodeops.Host, do nodeops.OnNode) ([]byte, error) {
	a, err := p.ask(ctx, conn, h, "look", nodeops.OnNode{})
	if err != nil {
		return nil, err
	}
	_, facts, err := h.ChooseAgent(ctx, p.own)
	if err != nil {
		return nil, err
	}
	a, err = p.on(h.Facts.Node).send(ctx, conn, h, facts, nodeops.CheckAgentCommand(h, "feed", facts, a.Stamp, do), do.Input)
	if err == nil && !a.There {
		err = fmt.Errorf("running the agent on %s: it has just been removed", h.Facts.Node)
	}
	return a.Output, err
}

// Equip says of each node that has no tool that restores as it should whether novatui's own program
// could do it there. Nothing is changed on the nodes, and the others are not asked.
func (p *NodePrograms) Equip(ctx context.Context, conns Conns, f etcdops.Facts) etcdops.Facts {
	return p.equip(ctx, conns, f, nodeops.LacksTool)
}

// EquipAll is Equip for every node: for what no tool of etcd's does.
func (p *NodePrograms) EquipAll(ctx context.Context, conns Conns, f etcdops.Facts) etcdops.Facts {
	return p.equip(ctx, conns, f, func(nodeops.ToolVersions) bool { return true })
}

func (p *NodePrograms) equip(ctx context.Context, conns Conns, f etcdops.Facts, needs func(nodeops.ToolVersions) bool) etcdops.Facts {
	f.Nodes = slices.Clone(f.Nodes)
	remote.Each(f.Nodes, func(i int, n nodeops.NodeFacts) error {
		if !n.Reachable || !n.Platform.Diagnosed() || n.Versions.Own.Path != "" || !needs(n.Versions) {
			return nil
		}
		own := &f.Nodes[i].Versions.Own
		h := nodeops.Host{Config: f.Config, Facts: n}
		_, facts, err := h.ChooseAgent(ctx, p.own)
		if err == nil {
			var conn remote.Conn
			if conn, err = conns.Conn(ctx, n.Node); err == nil {
				var a nodeops.ProgramAnswer
				on := p.on(n.Node)
				if a, err = on.send(ctx, conn, h, facts, nodeops.CheckAgentCommand(h, "look", facts, on.known(), nodeops.OnNode{}), nil); err == nil {
					own.Path = nodeops.AgentEtcdutlPath(h, a.Lab)
				}
			}
		}
		if err != nil {
			own.Why = nodeops.ExplainError(err)
		}
		return nil
	})
	return f
}

// ask looks for the program in one way or another (node-program.sh), and brings it where that is
// not enough.
func (p *NodePrograms) ask(ctx context.Context, conn remote.Conn, h nodeops.Host, what string, do nodeops.OnNode) (nodeops.ProgramAnswer, error) {
	agent, facts, err := h.ChooseAgent(ctx, p.own)
	if err != nil {
		return nodeops.ProgramAnswer{}, err
	}
	n := p.on(h.Facts.Node)
	before := n.known()
	a, err := n.send(ctx, conn, h, facts, nodeops.CheckAgentCommand(h, what, facts, before, do), nil)
	if err != nil || a.There {
		return a, err
	}
	select {
	case n.turn <- struct{}{}:
		defer func() { <-n.turn }()
	case <-ctx.Done():
		return a, fmt.Errorf("uploading the agent to %s: %w", h.Facts.Node, ctx.Err())
	}
	if now := n.known(); now != before { // somebody else has just brought it
		if a, err = n.send(ctx, conn, h, facts, nodeops.CheckAgentCommand(h, what, facts, now, do), nil); err != nil || a.There {
			return a, err
		}
	}
	packed, err := agent.Packed()
	if err != nil {
		return a, fmt.Errorf("compressing the agent: %w", err)
	}
	return n.send(ctx, conn, h, facts, nodeops.UploadAgentCommand(h, facts, do), packed)
}

func (n *nodeProgram) send(ctx context.Context, conn remote.Conn, h nodeops.Host, p nodeops.ProgramFacts, c remote.Command, input []byte) (nodeops.ProgramAnswer, error) {
	var s remote.Streams
	if input != nil {
		s = remote.Streams{Stdin: bytes.NewReader(input), Bulk: true}
	}
	ctx, cancel := context.WithTimeout(ctx, c.Timeout)
	defer cancel()
	res, err := conn.Run(ctx, c, s)
	if err != nil {
		return nodeops.ProgramAnswer{}, fmt.Errorf("running novatui on %s: %w", h.Facts.Node, err)
	}
	a, err := h.ReadProgram(p, c, res)
	if a.There {
		n.mu.Lock()
		defer n.mu.Unlock()
		n.stamp = a.Stamp
	}
	return a, err
}
