package workflows

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/sideeffect"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/live"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/stepkit"
	"github.com/novatui/novatui/workflows/verify"
)

// planner is what a procedure lists its stages with. Steps, guards and verifications never see it: they get its
// input, its view or its builder.
type planner struct {
	*stepkit.Builder
	service  stepkit.Service
	data     stepkit.Data
	config   stepkit.Config
	certs    stepkit.Certs
	member   stepkit.Member
	snapshot stepkit.Snapshot
	api      stepkit.API
	verifier verify.Verifier
	// outline, where there is one, takes the stages in place of a plan.
	outline func(*draft)
	Frame   Frame
}

// Frame adds to a plan what no procedure decides for itself. It needs to know all procedures, so package workflows has it.
type Frame interface {
	// Begin adds the statement of loss, the guards of every plan, and the checks of a resume.
	Begin(pl *planner, d *draft)
	// CompareTaken compares a run that comes from another machine with what the nodes show now.
	CompareTaken(pl *planner, nodes []string) (found engine.Finding, unseen []string)
	// Estimate returns how long the requested procedure takes on a number of nodes, with further stages.
	Estimate(in *planning.Input, nodes int, further time.Duration) time.Duration
	// ListSideEffects returns what the requested procedure undoes or widens.
	ListSideEffects(in *planning.Input) []sideeffect.Effect
}

// NewPlanner returns the planner of a request. site may be nil for a plan that is never run.
func NewPlanner(frame Frame, site Site, s planning.Stored, r planning.Request) *planner {
	b := &stepkit.Builder{In: planning.NewInput(s, r), Live: live.NewView(site, s.Facts, s.Verdict)}
	return &planner{
		Builder: b, Frame: frame, service: stepkit.Service{Builder: b}, data: stepkit.Data{Builder: b}, config: stepkit.Config{Builder: b},
		certs: stepkit.Certs{Builder: b}, member: stepkit.Member{Builder: b}, snapshot: stepkit.Snapshot{Builder: b},
		api: stepkit.API{Builder: b}, verifier: verify.Verifier{In: b.In, Live: b.Live},
	}
}

// Taken is Frame.CompareTaken as the engine calls it.
func (pl *planner) Taken(nodes []string) (found engine.Finding, unseen []string) {
	return pl.Frame.CompareTaken(pl, nodes)
}

// operatorVia returns the builder of OpenShift's steps, on the helper if that works.
func (pl *planner) operatorVia(helper string) stepkit.Operator {
	return stepkit.Operator{Builder: pl.Builder, Via: pl.In.ChooseOCNode(helper)}
}

// stripJournals leaves out what is large and decides nothing when a plan is built
// again: journals, evidence texts.
func stripJournals(s planning.Stored) planning.Stored {
	s.Facts.Nodes = slices.Clone(s.Facts.Nodes)
	for i := range s.Facts.Nodes {
		s.Facts.Nodes[i].Journal = nil
		s.Facts.Nodes[i].OOM, s.Facts.Nodes[i].DiskErrors = nil, nil
	}
	return s
}

// identity returns a digest of what a plan relies on: the membership, who is
// healthy, which env file and data lie where. A plan applied after any of it
// changed is refused. States that flap by themselves (a unit between two
// restarts, a member on a full disk, which ends and is started again) are left out.
// The others say whether there is a quorum.
func identity(s planning.Stored) string {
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
