package maintain

import (
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/member"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
	"github.com/novatui/novatui/workflows/stepkit"
	"github.com/novatui/novatui/workflows/verify"
)

// Defrag makes room in the databases of all members, and lets etcd write again where the
// quota was used up. The order is that of etcd's own documentation (maintenance, "Space
// quota"): drop the history, defragment, disarm the alarm. Disarmed earlier the alarm comes
// back with the next write, because etcd compares the size of the whole file with the quota.
//
// A member answers nobody while it is defragmented. So it is one at a time, each waited for,
// and whoever leads hands over first: he would hold up the writes of all. Who led when the plan
// was made comes last, so that this happens once as a rule.
//
// Dropping the history is the point of no return. No key loses its value by it.
func Defrag(pl *draft.Planner, r planning.Request) (engine.Plan, error) {
	steps := DefragSteps{pl.Builder}
	p := draft.New(pl, r, msg.M("defrag.title"))
	p.Estimate(len(query.MemberNodes(pl.In.Facts)))
	p.Kept(msg.M("defrag.kept"))
	p.WayBack(msg.M("defrag.way-back"))
	p.Guards(DefragGuards(pl.In, query.MemberNodes(pl.In.Facts))...)

	helper, ok := pl.In.ChooseHelper("")
	if !ok {
		return p.Finish() // its guards say why
	}
	order, operators := leaderLast(pl.In), pl.OperatorVia(helper.Node)
	p.Stage("way-back", msg.M("stage.way-back"), pl.Snapshot.Save(helper.Node)...)
	p.Stage("copy", msg.M("rejoin.stage.copy"), pl.Snapshot.CopyToSecondNode(helper.Node, "")...)
	p.NoReturn("compact", msg.M("defrag.no-return"))
	p.Stage("compact", msg.M("defrag.stage.compact"), steps.compact(helper.Node, order))
	for i, node := range order {
		p.Stage("defrag-"+node, msg.M("defrag.stage.member", "member", pl.In.Label(node)),
			append(operators.BeforeDefrag(node, i == 0), steps.Defragment(node, Heirs(order, i)), steps.waitServes(node))...)
	}
	if operators.PausesDefrag() {
		p.Stage("defrag-resume", msg.M("step.defrag-resume.title"), operators.ResumeDefrag())
	}
	if len(pl.In.Facts.OutOfSpace()) > 0 {
		p.Stage("disarm", msg.M("defrag.stage.disarm"), steps.disarmNoSpace(helper.Node))
	}
	p.Stage("write", msg.M("defrag.stage.write"), steps.tryWrite(helper.Node))
	p.Stage("prove", msg.M("stage.prove"), pl.Verifier.FinalStep(nil, verify.Options{Also: steps.RoomMade})...)
	return p.Finish()
}

// DefragSteps builds the steps of a defragmentation.
type DefragSteps struct{ *stepkit.Builder }

// leaderLast lists the nodes with a member, the one of the leader at the end.
func leaderLast(in *planning.Input) []string {
	var nodes []string
	leader := ""
	for _, m := range in.Verdict.Members {
		switch {
		case m.Node == "":
		case m.Leader:
			leader = m.Node
		default:
			nodes = append(nodes, m.Node)
		}
	}
	if leader != "" {
		nodes = append(nodes, leader)
	}
	return nodes
}

// Heirs are the nodes that may lead while the one at a place of the order is defragmented, the
// best first: one that is done need not hand over again, and of the others the last has time.
func Heirs(order []string, at int) []string {
	done, left := slices.Clone(order[:at]), slices.Clone(order[at+1:])
	slices.Reverse(done)
	slices.Reverse(left)
	return append(done, left...)
}

// DefragTakes is for databases of some hundred megabytes.
func DefragTakes(n int) time.Duration { return time.Duration(6+3*n) * time.Second }

// DefragOffered gives all nodes where the alarm is raised, or soon will be, or where much
// would be freed. Elsewhere it is only a pause for each member, and is not listed.
func DefragOffered(f etcdops.Facts, _ etcdops.Verdict) []string {
	if query.WorthDefrag(f) {
		return query.MemberNodes(f)
	}
	return nil
}

func DefragGuards(in *planning.Input, nodes []string) []guard.Rule {
	return append([]guard.Rule{
		guard.RequireReachable(nodes),
		guard.RequireAllHealthy(),
		guard.RequireEqualData(),
		guard.RequireSpace(nodes, defragSpace(in)),
		guard.CheckDefragVersion(),
		guard.CheckDefragGain(),
		guard.CheckQuota(),
	}, member.OperatorRules(in)...)
}

// defragSpace returns what a run puts on the disk of a node, in bytes: the new database beside the
// old one, as large as what is in use; and a snapshot as large as the whole file where the
// run keeps one. A disk that is filled by that would take etcd down.
func defragSpace(in *planning.Input) func(etcdops.Facts, nodeops.NodeFacts) int64 {
	helper, ok := in.ChooseHelper("")
	if !ok {
		return defragNeeds
	}
	keeps := []string{helper.Node, in.ChooseSecondNode(helper.Node, "")}
	return func(f etcdops.Facts, n nodeops.NodeFacts) int64 {
		need := defragNeeds(f, n)
		if slices.Contains(keeps, n.Node) {
			need += n.Endpoint.DBSize
		}
		return need
	}
}

func defragNeeds(_ etcdops.Facts, n nodeops.NodeFacts) int64 { return n.Endpoint.DBSizeInUse }
