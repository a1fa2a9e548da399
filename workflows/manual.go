package workflows

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/distro/runbook"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/loss"
	"github.com/novatui/novatui/workflows/manual"
	"github.com/novatui/novatui/workflows/member"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
	"github.com/novatui/novatui/workflows/restore"
)

// accessDescriber is a Site that knows how the operator's machine reaches the nodes.
type accessDescriber interface{ DescribeAccess() runbook.Access }

// buildManual builds the plan of a procedure that the operator performs. It has a runbook unless a guard stops it.
func buildManual(pl *draft.Planner) (engine.Plan, error) {
	var access runbook.Access
	if site, ok := pl.Live.Source.(accessDescriber); ok {
		access = site.DescribeAccess()
	}
	in, m := pl.In, manual.NewPlanner(pl.In, access)
	d := draft.New(pl, in.Request, msg.M("ui.procedure."+string(in.Request.Procedure)))
	if m.Refuse().Zero() {
		if err := describeManual(d, m); err != nil {
			return engine.Plan{}, err
		}
	}
	d.Guards(listManualGuards(in, m)...)
	plan, err := d.BuildRefused()
	if err != nil {
		return engine.Plan{}, err
	}
	plan.Manual = true
	for i, f := range plan.Guards {
		plan.Guards[i].Overridden = f.Override != "" && in.Request.Overrides[f.ID] == f.Override
	}
	if len(plan.Blocked()) > 0 {
		return plan, nil
	}
	if plan.Runbook, err = json.Marshal(m.Write()); err != nil {
		return engine.Plan{}, fmt.Errorf("encoding the runbook: %w", err)
	}
	return plan, nil
}

// describeManual sets a plan's title, and what it keeps.
func describeManual(d *draft.Plan, m manual.Planner) error {
	in := d.Planner.In
	nodes, seed := in.Request.Nodes, m.ChooseSeed()
	d.Kept(msg.M("restore.kept", "aside", in.AsideSuffix()))
	switch name := in.Request.Procedure; {
	case name == nodeops.ProcedureRestore:
		d.Title(msg.M("runbook.title.restore", "node", seed))
	case name == nodeops.ProcedureSalvage:
		d.Title(msg.M("runbook.title.salvage", "node", seed))
	case name == nodeops.ProcedureRejoin && len(nodes) == 1:
		d.Title(msg.M("rejoin.title", "member", in.Label(nodes[0]), "node", nodes[0]))
		d.Kept(msg.M("rejoin.kept", "aside", in.AsidePath(nodes[0])))
	case name == nodeops.ProcedureRestart && len(nodes) > 0:
		d.Title(msg.M("restart.title", "members", in.Labels(nodes)))
		d.Kept(msg.M("restart.kept"))
	case name == nodeops.ProcedureRejoin:
		return draft.BadRequest(msg.M("request.rejoin"))
	default:
		return draft.BadRequest(msg.M("request.restart"))
	}
	return nil
}

// causesMendedByJoining end when a server gets new data and joins the cluster as a new member.
var causesMendedByJoining = []string{"distro-address-changed", "distro-duplicate-name", "distro-tombstone", "distro-second-cluster"}

// listManualGuards returns those guards of the other platforms that apply, and then the distribution's own.
func listManualGuards(in *planning.Input, m manual.Planner) []guard.Rule {
	if why := m.Refuse(); !why.Zero() {
		return []guard.Rule{member.RefuseOnPlatform(why)}
	}
	nodes := in.Request.Nodes
	mended := append([]string{"distro-reset-flag", "distro-etcd-orphaned", "distro-no-join"}, causesMendedByJoining...)
	if m.MovesMember() { // The new member listens at the new address, and its start issues certificates for that.
		mended = append(mended, "cert-bad", "listen-addr-absent", "network-partition")
	}
	var rules []guard.Rule
	switch {
	case in.Replaces():
		nodes, rules = m.ListServers(), listManualReplaceGuards(in, m, mended)
	case in.Request.Procedure == nodeops.ProcedureRejoin:
		node := nodes[0]
		rules = []guard.Rule{
			guard.RequireReachable(nodes), guard.RequireQuorumAfterRemoval(node), guard.RequireNoPendingMember(node),
			guard.RequireSaneDataDir(nodes), guard.RequireNoOutsideCause(nodes, mended...), loss.NewerDataExists(in, loss.Served, nodes), guard.RequireSpace(nodes, query.LeaderDB),
		}
		if !m.HasLeftAddress(node) {
			rules = append(rules, guard.RequireUnhealthy(node))
		}
		if !m.MovesMember() && !slices.ContainsFunc(in.Verdict.CausesOn(node), func(c etcdops.Cause) bool { return slices.Contains(causesMendedByJoining, c.ID) }) {
			rules = append(rules, guard.RequireDataCause(node))
		}
	default:
		rules = []guard.Rule{
			guard.RequireReachable(nodes), guard.RequireWAL(nodes), guard.RequireSameHistory(nodes), guard.RequireConsistent(nodes),
			guard.CheckRestartUseful(nodes), guard.CheckQuorumAfterRestart(nodes),
		}
	}
	return slices.Concat(rules, []guard.Rule{guard.RequireSameMachine(in.Facts, nodes), guard.CheckClocks()}, m.ListGuards())
}

func listManualReplaceGuards(in *planning.Input, m manual.Planner, mended []string) []guard.Rule {
	all, seed := m.ListServers(), m.ChooseSeed()
	var rules []guard.Rule
	switch {
	case m.IsReaddress():
	case in.Request.Procedure == nodeops.ProcedureSalvage:
		rules = append(restore.ListSurvivorGuards(in, all), draft.RequireQuorumLost(in), guard.RequireOldMajorityDead(in.Gone()))
	default:
		mended = append(mended, "nospace-alarm")
		rules = []guard.Rule{draft.RequireQuorumLost(in), guard.RequireOldMajorityDead(in.Gone()), loss.NewerThanSnapshot(in)}
		if len(in.Snapshots) > 0 {
			rules = append(rules, restore.ListSnapshotGuards(in, true)...)
		}
		if !m.RestoresKeys() {
			rules = append(rules, guard.RequireEncryptionKeys(in.ChosenCopy))
		}
	}
	return append([]guard.Rule{
		guard.RequireClusterReachable(all), guard.RequireSaneDataDir(all), guard.RequireNoOutsideCause(all, mended...),
		guard.RequireSpace(all, func(f etcdops.Facts, n nodeops.NodeFacts) int64 {
			if n.Node == seed {
				return restore.RestoreNeeds(in, f, n)
			}
			return restore.RestoreNeeds(in, f, n) / 2 // It gets only the database.
		}),
	}, rules...)
}

// assessManual judges a procedure's runbook. Its Verdict stays blocked, because apply will not run it.
func assessManual(p procedure, f etcdops.Facts, v etcdops.Verdict, r planning.Request) Assessed {
	if len(r.Nodes) == 0 { // No node needs it, but scripts find every procedure in the list.
		return Assessed{Procedure: p.name, Nodes: query.NodeNames(f), Verdict: Blocked, Why: msg.M("runbook.see-plan")}
	}
	pl := newPlanner(nil, planning.Stored{Facts: f, Verdict: v}, r)
	m := manual.NewPlanner(pl.In, runbook.Access{})
	if why := m.Refuse(); !why.Zero() {
		return assessed(p.name, r.Nodes, pl.Guards(member.RefuseOnPlatform(why)))
	}
	a := assessed(p.name, r.Nodes, pl.Guards(slices.Concat(draft.GoneRules(pl.In), listManualGuards(pl.In, m))...))
	a.Runbook, a.Verdict, a.Gone = a.Verdict, Blocked, pl.In.Gone()
	if a.Runbook == Blocked {
		return a
	}
	if p.name == nodeops.ProcedureRestore { // Any snapshot gives the same steps, once it is on the seed.
		pl.In.Snapshots = []nodeops.Snapshot{{Node: m.ChooseSeed()}}
	}
	for _, step := range m.Write().Steps {
		a.Stages = append(a.Stages, StageTitle{Title: msg.M("runbook.outline", "title", step.Title, "node", step.Node)})
	}
	return a
}
