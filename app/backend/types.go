package backend

import (
	"fmt"

	"github.com/novatui/novatui/app/practice/drills"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/engine"
)

// ClusterInfo is what the cluster file says.
type ClusterInfo struct {
	Name        string
	Environment string // production, staging or lab
	Nodes       []NodeInfo
	Platform    string
	// Drill is the name of the drill, empty outside one.
	Drill string
	// Login says who logs in to the nodes; zero where that goes without saying.
	Login msg.Msg
	// StateDir is where runs, reports and saved files are.
	StateDir string
	// Flags lead a command to this cluster from any directory.
	Flags string
}

// Drill is what a trainee is in, and what he has done so far.
type Drill struct {
	drills.Scenario
	// Guided: the program says from the beginning what it knows.
	Guided  bool
	Attempt drills.Attempt
}

// NodeInfo is one node of the cluster file.
type NodeInfo struct {
	Name, Address string
	// SSH is the command with which the operator logs in there himself.
	SSH string
}

// ConnectError is why a node could not be connected to. Kind is one of
// etcdops.NodeFacts.ErrorKind: way, unreachable, refused, timeout, host-key-unknown,
// host-key-changed, auth, privilege, probe.
type ConnectError struct {
	Kind string
	Err  error
}

// Error is the text of the cause.
func (e *ConnectError) Error() string { return e.Err.Error() }

// Unwrap gives the cause.
func (e *ConnectError) Unwrap() error { return e.Err }

// Question is something that a transport asks the operator.
type Question struct {
	engine.Question
	// Reply takes the answer; ok is false when the operator declines. It is
	// called exactly once, from a tea.Cmd, unless Gone is closed first.
	Reply func(answer string, ok bool)
	// Gone, when not nil, is closed as soon as nobody waits for the answer any
	// more (the connection's deadline has passed): the prompt then goes away.
	Gone <-chan struct{}
}

// Answer gives the answer.
func (q Question) Answer(s string) { q.Reply(s, true) }

// PlanRequest is what the operator chose. Snapshot is a path on SnapshotNode,
// and empty where the procedure needs none. Run is what a rollback takes back. Gone are the
// nodes whose machines are to be taken for gone for good; each is confirmed by a phrase.
type PlanRequest struct {
	Procedure    nodeops.Procedure
	Nodes        []string
	Gone         []string
	Snapshot     string
	SnapshotNode string
	Run          string
	// DeleteNodes are the Node objects that a postrestore deletes.
	DeleteNodes []string
	// Recovery is how the plan is expected to keep the writes that Snapshot lacks, and SourceOnly discards them.
	// Progress, if set, is called while they are read.
	Recovery   etcdops.Recovery
	SourceOnly bool
	Progress   func(done, total uint64)
}

// IdentifySituation returns a text that changes whenever the request's recovery may give another result.
func (r PlanRequest) IdentifySituation(f etcdops.Facts) string {
	return fmt.Sprintf("%s %s %t %q %q %q %s", r.Procedure, r.Recovery, r.SourceOnly, r.SnapshotNode, r.Snapshot, r.Gone, f.IdentifyLogs())
}
