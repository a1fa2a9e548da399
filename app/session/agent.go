package session

import (
	"context"
	"runtime"
	"sync"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/agent/agentfile"
	"github.com/novatui/novatui/etcdops/collect"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// agentFinder is shared by all sessions, so that an agent is hashed, compressed and built once.
var agentFinder = sync.OnceValue(agentfile.NewFinder)

// agentFile is a agentfile.File as an etcdops.OwnProgram.
type agentFile struct {
	*agentfile.File
	system string
	// beforeUpload may be nil.
	beforeUpload func()
}

// Describe implements etcdops.OwnProgram.
func (f agentFile) Describe() (nodeops.ProgramFacts, error) {
	digest, err := f.Digest()
	return nodeops.ProgramFacts{System: f.system, Processor: f.Arch, SizeBytes: digest.SizeBytes, SHA256: digest.SHA256}, err
}

// Packed implements etcdops.OwnProgram.
func (f agentFile) Packed() ([]byte, error) {
	if f.beforeUpload != nil {
		f.beforeUpload()
	}
	return f.Compress()
}

// agents is novatui itself, with the agents for Linux nodes.
type agents struct {
	agentFile
	warn func(node string, text msg.Msg)
}

func newAgents(warn func(node string, text msg.Msg)) agents {
	if warn == nil {
		warn = func(string, msg.Msg) {}
	}
	return agents{agentFile{File: agentFinder().Self, system: runtime.GOOS}, warn}
}

// CheckAgent returns why there is no agent for an architecture.
func (agents) CheckAgent(arch string) error { return agentFinder().Check(arch) }

// FindAgent returns the agent for a node, and tells the operator where that is not the installed one.
func (a agents) FindAgent(ctx context.Context, node, arch string) (nodeops.OwnProgram, error) {
	file, err := agentFinder().Find(ctx, arch, func() { a.warn(node, msg.M("program.building", "name", agentfile.Name(arch))) })
	if err != nil {
		return nil, err
	}
	found := agentFile{File: file, system: "linux"}
	if file == a.File {
		found.beforeUpload = func() { a.warn(node, msg.M("program.sending-self", "name", agentfile.Name(arch))) }
	}
	return found, nil
}

// agentClient runs the agent on the nodes.
type agentClient struct {
	conns    collect.Conns
	programs *collect.NodePrograms
}

func (a agentClient) run(ctx context.Context, h nodeops.Host, do nodeops.OnNode) ([]byte, error) {
	conn, err := a.conns.Conn(ctx, h.Facts.Node)
	if err != nil {
		return nil, err
	}
	return a.programs.Run(ctx, conn, h, do) //nolint:wrapcheck // it names the node
}
