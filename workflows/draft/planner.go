package draft

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/sideeffect"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/live"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/stepkit"
	"github.com/novatui/novatui/workflows/verify"
)

// Planner is what a procedure lists its stages with. Steps, guards and verifications never see it: they get its
// input, its view or its builder.
type Planner struct {
	*stepkit.Builder
	Service  stepkit.Service
	Data     stepkit.Data
	Config   stepkit.Config
	Certs    stepkit.Certs
	Member   stepkit.Member
	Snapshot stepkit.Snapshot
	API      stepkit.API
	Verifier verify.Verifier
	// outline, where there is one, takes the stages in place of a plan.
	Outline func(*Plan)
	Frame   Frame
}

// Frame adds to a plan what no procedure decides for itself. It needs to know all procedures, so package workflows has it.
type Frame interface {
	// Begin adds the statement of loss, the guards of every plan, and the checks of a resume.
	Begin(pl *Planner, d *Plan)
	// CompareTaken compares a run that comes from another machine with what the nodes show now.
	CompareTaken(pl *Planner, nodes []string) (found engine.Finding, unseen []string)
	// Estimate returns how long the requested procedure takes on a number of nodes, with further stages.
	Estimate(in *planning.Input, nodes int, further time.Duration) time.Duration
	// ListSideEffects returns what the requested procedure undoes or widens.
	ListSideEffects(in *planning.Input) []sideeffect.Effect
}

// NewPlanner returns the planner of a request. site may be nil for a plan that is never run.
func NewPlanner(frame Frame, site Site, s planning.Stored, r planning.Request) *Planner {
	b := &stepkit.Builder{In: planning.NewInput(s, r), Live: live.NewView(site, s.Facts, s.Verdict)}
	return &Planner{
		Builder: b, Frame: frame, Service: stepkit.Service{Builder: b}, Data: stepkit.Data{Builder: b}, Config: stepkit.Config{Builder: b},
		Certs: stepkit.Certs{Builder: b}, Member: stepkit.Member{Builder: b}, Snapshot: stepkit.Snapshot{Builder: b},
		API: stepkit.API{Builder: b}, Verifier: verify.Verifier{In: b.In, Live: b.Live},
	}
}

// Taken is Frame.CompareTaken as the engine calls it.
func (pl *Planner) Taken(nodes []string) (found engine.Finding, unseen []string) {
	return pl.Frame.CompareTaken(pl, nodes)
}

// OperatorVia returns the builder of OpenShift's steps, on the helper if that works.
func (pl *Planner) OperatorVia(helper string) stepkit.Operator {
	return stepkit.Operator{Builder: pl.Builder, Via: pl.In.ChooseOCNode(helper)}
}

// StripJournals leaves out what is large and decides nothing when a plan is built
// again: journals, evidence texts.
func StripJournals(s planning.Stored) planning.Stored {
	s.Facts.Nodes = slices.Clone(s.Facts.Nodes)
	for i := range s.Facts.Nodes {
		s.Facts.Nodes[i].Journal = nil
		s.Facts.Nodes[i].OOM, s.Facts.Nodes[i].DiskErrors = nil, nil
	}
	return s
}

// Identity returns a digest of what a plan relies on: the membership, who is
// healthy, which env file and data lie where. A plan applied after any of it
// changed is refused. States that flap by themselves (a unit between two
// restarts, a member on a full disk, which ends and is started again) are left out.
// The others say whether there is a quorum.
func Identity(s planning.Stored) string {
	h := sha256.New()
	members := slices.Clone(s.Facts.Members)
	slices.SortFunc(members, func(a, b nodeops.Member) int { return strings.Compare(a.ID, b.ID) })
	for _, m := range members {
		fmt.Fprintf(h, "member %s %q %q %t\n", m.ID, m.Name, m.PeerURLs, m.Learner)
	}
	healthy := 0
	for _, n := range s.Facts.Nodes {
		m, _ := s.Verdict.MemberOn(n.Node)
		if n.NoRoom() || restless(n.Service) {
			m.Healthy = false
		}
		if m.Healthy {
			healthy++
		}
		fmt.Fprintf(h, "node %s machine %q reachable %t healthy %t env %s data %q %t %t\n",
			n.Node, n.Host.MachineID, n.Reachable, m.Healthy, n.Env.SHA256,
			n.Data.Path, n.Data.HasDB, n.Data.HasWAL)
	}
	fmt.Fprintf(h, "quorum %t\n", healthy >= s.Verdict.Quorum.Needed)
	for _, i := range s.Snapshots {
		if i.Own { // an etcd that is started again and again changes it
			fmt.Fprintf(h, "database %s %q\n", i.Node, i.Path)
			continue
		}
		fmt.Fprintf(h, "snapshot %s\n", i.SHA256)
	}
	return hex.EncodeToString(h.Sum(nil))
}

// restless reports whether etcd ended by itself and has not run for long since: it may be healthy in one
// moment and down in the next one.
func restless(s nodeops.ServiceFacts) bool {
	const calm = 5 * 60 // seconds
	return s.FailsAgainAndAgain() || s.Restarts > 0 && s.SinceSeconds >= 0 && s.SinceSeconds < calm
}

// Site is the cluster as a procedure meets it: facts, fresh facts, snapshots.
type Site interface {
	// Collect asks etcd everywhere, and the given nodes for everything; what
	// it does not ask for is as prev has it. With nodes nil it asks all nodes.
	Collect(ctx context.Context, prev etcdops.Facts, nodes []string) (etcdops.Facts, error)
	// Status asks for unit and endpoint states only, for waiting.
	Status(ctx context.Context, prev etcdops.Facts) (etcdops.Facts, error)
	// Readyz asks a node's API server alone, for waiting.
	Readyz(ctx context.Context, node string) nodeops.ReadyzFacts
	// FindCopies finds all copies of the data on the nodes, and compares them; those in files too where a quorum
	// serves, if files says so.
	FindCopies(ctx context.Context, f etcdops.Facts, files bool) (etcdops.Facts, error)
	// CompareCopy compares a copy that FindCopies has only listed.
	CompareCopy(ctx context.Context, f etcdops.Facts, node, path string) etcdops.Facts
	// Inspect looks into a snapshot file on a node without changing it. known
	// is what was looked into before: a file with the sha256 of one of them is
	// that one, and is not unpacked and read again.
	Inspect(ctx context.Context, f etcdops.Facts, node, path string, known []nodeops.Snapshot) (nodeops.Snapshot, error)
	// CountKeys counts the user keys through a node's endpoint, as they were at
	// a revision (0: now). etcdops.ErrCompacted when it is not kept any more.
	CountKeys(ctx context.Context, node string, revision int64) (int64, error)
	// Kubernetes reads through a node's endpoint what the parts of Kubernetes say of
	// themselves, as it was at a revision (0: now).
	Kubernetes(ctx context.Context, node string, revision int64) (etcdops.KubernetesFacts, error)
	// OwnProgram is novatui itself, for nodes that have no tool for a snapshot.
	OwnProgram() nodeops.OwnProgram
	// Equip says of every node whether that can be used there.
	Equip(ctx context.Context, f etcdops.Facts) etcdops.Facts
}
