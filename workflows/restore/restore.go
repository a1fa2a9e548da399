package restore

import (
	"context"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/live"
	"github.com/novatui/novatui/workflows/loss"
	"github.com/novatui/novatui/workflows/member"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
	"github.com/novatui/novatui/workflows/stepkit"
	"github.com/novatui/novatui/workflows/verify"
)

// FromSnapshot brings the whole cluster back from one snapshot. The vendor's runbook
// (docs/dev/procedures.md) deletes the data first and unpacks afterwards; here the snapshot is
// verified, distributed and restored into a fresh directory beside the final one on all
// nodes before anything is stopped, so that a bad file, a full disk or a wrong name costs
// nothing. replaceCluster has the stages.
//
// Two additions of ours: the revision is bumped and marked compacted, because
// Kubernetes' watchers must not see time go back (kubernetes#107457, etcd
// 3.5.10 and later), and the cluster gets a fresh token, because with the old
// one a stale member would join and corrupt the data silently (measured).
func FromSnapshot(pl *draft.Planner, r planning.Request) (engine.Plan, error) {
	if len(pl.In.Snapshots) == 0 {
		return engine.Plan{}, draft.BadRequest(msg.M("request.snapshot"))
	}
	source := pl.In.Snapshots[0]
	all := planning.SeedNodes(pl.In.Facts, pl.In.Gone())
	p := draft.New(pl, r, loss.TitleRestore(r, "restore.title", len(all)))
	p.Estimate(1)
	p.Kept(msg.M("restore.kept", "aside", pl.In.AsideSuffix()))
	p.Guards(Guards(pl.In, all, pl.In.ChosenCopy)...)
	p.Guards(loss.GuardLaterWrites(pl.In, loss.NewerThanSnapshot(pl.In)))
	p.Guards(ListSnapshotGuards(pl.In, pl.In.Operated() || loss.IsReplayComplete(pl.In))...)
	b, from := sourceOf(pl.In, source)
	replaceCluster(pl, p, all, b, from)
	return p.Finish()
}

// ListSnapshotGuards returns the guards on the chosen snapshots. With ignoreName a file's name tells no version.
func ListSnapshotGuards(in *planning.Input, ignoreName bool) []guard.Rule {
	return append([]guard.Rule{
		guard.RequireTrustedSnapshot(in.Snapshots), guard.RequireIntactSnapshot(in.Snapshots, in.Facts.Copies), guard.RequireSameSnapshot(in.Snapshots),
		guard.RequireCompatibleSnapshot(in.Snapshots, ignoreName), guard.RequireOwnSnapshot(in.Snapshots),
	}, append(loss.ListRescueGuards(in.Request.Rescue), loss.ListReplayGuards(in.Request.Caveats)...)...)
}

// Ahead is the stage up to which a run of the plan may go while the plan is still being read, empty where it may not
// begin: in it, the nodes restore the snapshot beside their data, which takes longer than all that follows.
func Ahead(p engine.Plan) string {
	// A run that is not confirmed removes the staged files, which an earlier run of the same plan still needs.
	if p.Procedure != string(nodeops.ProcedureRestore) || p.HasRunDir {
		return ""
	}
	for _, stage := range p.Stages {
		switch stage.ID {
		case "program": // a diagnosis brings it as well
		case "upload": // it is withdrawn with the run directory
		case "prepare":
			return stage.ID
		default:
			return "" // something is stopped first
		}
	}
	return ""
}

// restoreSteps builds the steps that bootstrap a new cluster from a snapshot.
type restoreSteps struct{ *stepkit.Builder }

// origin says where the snapshot comes from that replaces a cluster.
type origin int

const (
	chosen    origin = iota // a file on a node, or on this machine
	answering               // a member that answers, before anything is touched
	silent                  // the data of a member that does not, once everything is stopped
	atRest                  // the database of a member as it lies there, once everything is stopped
)

// replaceCluster lists the stages of a restore, and of a salvage, in the order in which
// they run.
//
// No stage is a point of no return: the old data lie aside whole, and a rollback
// puts them back at any time. What changes is its price. Up to "env" nobody has
// seen the new cluster; from "start" on clients write into it, and what they
// write is in no old data. So that stage is shown.
func replaceCluster(pl *draft.Planner, p *draft.Plan, all []string, b nodeops.Snapshot, from origin) {
	if pl.In.UsesScript() {
		foundByScript(pl, p, all, b)
		return
	}
	if pl.In.Request.Procedure == nodeops.ProcedurePractice {
		p.WayBack(msg.M("practice.way-back")) // at no price: what is written there is nobody's
	} else {
		p.NoReturnCosts("start", msg.M("restore.no-return"))
		p.WayBack(msg.M("restore.way-back"))
	}
	api := pl.In.APIsToStop()
	switch rest := lists.Without(all, api); {
	case len(rest) == 0: // the run restarts them itself
	case len(api) == 0:
		p.Afterwards(msg.M("restore.afterwards"))
	default:
		p.Afterwards(msg.M("advice.afterwards.rest", "restarted", api, "nodes", rest))
	}

	apiOff := func() { p.Stage("api-off", msg.M("stage.api-off"), pl.API.Stop(api)...) }
	replaced := pl.In.Verdict.State == etcdops.ClusterReplaced
	if replaced {
		apiOff() // whoever watches an empty Kubernetes deletes what it does not know
	}
	label := pl.In.Label(b.Node)
	if from == answering {
		p.Stage("way-back", msg.M("salvage.stage.save", "member", label), noteCorruptSource(pl.Snapshot.Save(b.Node)[0]))
	}
	if b.Node == etcdops.LocalNode {
		p.Stage("upload", msg.M("restore.stage.upload"), stepkit.Each(all, func(node string) engine.Step { return pl.Snapshot.Upload(b, node) })...)
	}
	if from == chosen || from == answering {
		p.Stage("prepare", msg.M("restore.stage.prepare"), restoreSteps{pl.Builder}.prepare(all, b)...)
	}
	p.Stage("encryption-stage", msg.M("restore.stage.encryption-stage"), stepkit.Encryption{Builder: pl.Builder}.Stage()...)
	if !replaced {
		apiOff()
	}
	// A member without a log is started again and again, and what turns it away is a
	// member with data that still runs. So the empty ones are stopped first: two of
	// them, left alone, would found an empty cluster of the same identity (seen after a
	// rollback).
	empty, rest := splitByLog(pl.In, all)
	p.Stage("stop-empty", msg.M("restore.stage.stop-empty"), stepkit.Each(empty, restoreSteps{pl.Builder}.stopOld)...)
	p.Stage("stop", msg.M("restore.stage.stop", "others", len(empty) > 0), stepkit.Each(rest, restoreSteps{pl.Builder}.stopOld)...)
	p.Stage("stopped", msg.M("restore.stage.stopped"), stepkit.Each(all, pl.Service.VerifyStopped)...)
	switch from {
	case silent:
		p.Stage("way-back", msg.M("salvage.stage.copy", "member", label), restoreSteps{pl.Builder}.snapshotOfCopy(b.Node))
		p.Stage("prepare", msg.M("restore.stage.prepare"), restoreSteps{pl.Builder}.prepare(all, b)...)
	case atRest:
		p.Stage("database", msg.M("restore.stage.database", "member", label), restoreSteps{pl.Builder}.readAtRest(b))
		p.Stage("prepare", msg.M("restore.stage.prepare"), restoreSteps{pl.Builder}.prepare(all, b)...)
	case chosen, answering:
	}
	p.Stage("aside", msg.M("stage.aside"), stepkit.Each(all, pl.Data.MoveAside)...)
	p.Stage("place", msg.M("restore.stage.place"), stepkit.Each(all, restoreSteps{pl.Builder}.placeRestored)...)
	p.Stage("env", msg.M("restore.stage.env"), pl.Config.WriteRestoreEnv(all)...)
	p.Stage("encryption-config", msg.M("restore.stage.encryption-config"), stepkit.Encryption{Builder: pl.Builder}.Install()...)
	p.Stage("certs", msg.M("readdress.stage.certs"), pl.Certs.IssueForNewAddresses(member.MovedNodes(pl.In.Facts, pl.In.Verdict)...)...)
	if moved := member.MovedNodes(pl.In.Facts, pl.In.Verdict); len(moved) > 0 {
		p.Stage("kube", msg.M("readdress.stage.kube"), pl.Config.WriteKubeAddresses(api...)...)
	}
	startAll(pl, p, all, api)
}

// startAll lists the stages from the start of the restored members to the proof.
func startAll(pl *draft.Planner, p *draft.Plan, all, api []string) {
	starts := make([]engine.Step, len(all))
	for i, node := range all {
		starts[i] = restoreSteps{pl.Builder}.startNew(node, all[:i]...)
	}
	p.Stage("start", msg.M("restore.stage.start"), starts...)
	p.Stage("wait", msg.M("restore.stage.wait"), stepkit.Each(all, restoreSteps{pl.Builder}.waitRestored)...)
	p.Stage("api-list", msg.M("servers.stage.while-off"), draft.EndpointSteps{Builder: pl.Builder}.UpdateStoppedAPIs(api)...)
	p.Stage("api-on", msg.M("stage.api-on"), pl.API.Start(api)...)
	if pl.In.Operated() && len(all) > 0 {
		handOver(pl, stepkit.Operator{Builder: pl.Builder, Via: all[0]}, p, all, true)
		return
	}
	p.Stage("prove", msg.M("stage.prove"), pl.Verifier.FinalStep(all, verify.Options{Restored: true})...)
}

// stopOld stops a member of the cluster that is replaced.
func (sb restoreSteps) stopOld(node string) engine.Step {
	rules := []guard.Rule{draft.RequireQuorumLost(sb.In)}
	if sb.In.Request.Procedure == nodeops.ProcedurePractice {
		rules = append(rules, guard.RequireStaging([]string{node}))
	}
	if len(sb.In.Gone()) > 0 {
		rules = append(rules, draft.StayedAway(sb.In))
	}
	s := stepkit.Service(sb).MaskAndStop(node, rules...)
	s.Do = func(ctx context.Context, x *engine.Exec) error {
		sb.followersFirst(ctx, x, node)
		return x.RunAll(ctx, s.Commands)
	}
	return s
}

// followersFirst lets the leader wait until the others have ended. Stopped together with them, it would try for seven
// seconds to hand over to one of them.
func (sb restoreSteps) followersFirst(ctx context.Context, x *engine.Exec, node string) {
	const limit, every = 3 * time.Second, 200 * time.Millisecond
	f, _ := sb.Live.Latest()
	n, _ := f.NodeByName(node)
	f.Nodes = query.Nodes(f, lists.Without(sb.In.Targets(), []string{node}))
	if !n.Endpoint.IsLeader() || len(f.Nodes) == 0 {
		return
	}
	// It only saves time: whatever comes of it, the leader is stopped.
	_ = live.Poll(ctx, x, limit, every, msg.M("wait.followers"), func(ctx context.Context) (bool, error) {
		now, err := sb.Live.Source.Status(ctx, f)
		return !slices.ContainsFunc(now.Nodes, func(n nodeops.NodeFacts) bool { return n.Service.Running() }), err
	})
}

// splitByLog splits the nodes by whether the member still has its raft log. Where none has,
// they are stopped together.
func splitByLog(in *planning.Input, all []string) (empty, rest []string) {
	for _, node := range all {
		if in.Node(node).LacksLog() {
			empty = append(empty, node)
		} else {
			rest = append(rest, node)
		}
	}
	if len(rest) == 0 {
		return nil, all
	}
	return empty, rest
}

// Guards are those of every procedure that founds the cluster anew from some data.
func Guards(in *planning.Input, all []string, data func(etcdops.Facts) (etcdops.Copy, bool)) []guard.Rule {
	mended := guard.ListMendedCauses(in.Facts, in.Request.Procedure != nodeops.ProcedureSalvage && in.Request.Procedure != nodeops.ProcedurePractice)
	var moved []guard.Rule
	if nodes := member.MovedNodes(in.Facts, in.Verdict); len(nodes) > 0 {
		moved = []guard.Rule{guard.RequireNewAddress(nodes), guard.RequireOldAddressFree(nodes), guard.RequireAddressEffective(nodes), guard.RequireCertNames(nodes)}
	}
	platform := []guard.Rule{guard.RequireEncryptionKeys(data)}
	if in.Operated() {
		platform = member.FoundingRules(in, all)
	}
	return slices.Concat(moved, []guard.Rule{
		draft.RequireQuorumLost(in),
		guard.RequireClusterReachable(all),
		guard.RequireOldMajorityDead(in.Gone()),
		in.RequireIdentity(all),
		guard.RequireSameCluster(),
		guard.RequireEnvEffective(all),
		guard.RequireSaneDataDir(all),
		guard.RequireNoOutsideCause(all, mended...),
		guard.RequireSpace(all, func(f etcdops.Facts, n nodeops.NodeFacts) int64 { return RestoreNeeds(in, f, n) }),
		guard.RequireChangeable(lists.Without(query.NodeNames(in.Facts), in.Gone())),
		guard.RequireValidCerts(all),
		guard.RequireCompatibleVersions(),
		guard.RequireRestoreTool(all),
	}, platform, []guard.Rule{
		guard.RequireStartable(lists.Without(query.NodeNames(in.Facts), in.Gone()), true),
		draft.GuardReconciler(in, lists.Without(query.NodeNames(in.Facts), in.Gone())),
		guard.CheckClocks(),
	})
}

// prepare gives each node the snapshot, whole, and restores it there beside the old data.
// It is one stage, because no node has to wait for another: whoever has the file whole
// restores it. A chosen file is verified on its own node before it goes anywhere.
func (sb restoreSteps) prepare(all []string, b nodeops.Snapshot) []engine.Step {
	var steps []engine.Step
	for _, node := range all {
		switch {
		case b.Node == etcdops.LocalNode: // it was uploaded
		case node != b.Node:
			steps = append(steps, stepkit.Snapshot(sb).Fetch(b, node))
		case !stepkit.IsPending(b):
			steps = append(steps, stepkit.Snapshot(sb).Verify(b))
		}
		steps = append(steps, sb.restoreBeside(b, node))
		steps = append(steps, sb.markOldMembersRemoved(node)...)
	}
	return steps
}

// RestoreNeeds is the room for the unpacked snapshot and the restored
// directory (a database and a small WAL), in bytes; the old data stay.
func RestoreNeeds(in *planning.Input, f etcdops.Facts, n nodeops.NodeFacts) int64 {
	size := query.LeaderDB(f, n)
	if source, runs := in.SalvageSource(); in.Request.Procedure == nodeops.ProcedureSalvage && !runs {
		size = max(size, source.Data.DBBytes)
	}
	size = max(size, in.SnapshotBytes())
	return 3*size + 128<<20 // etcd preallocates a WAL segment of 64 MB, and one more
}

// sourceOf returns what a restore starts from, and when it is read.
func sourceOf(in *planning.Input, s nodeops.Snapshot) (nodeops.Snapshot, origin) {
	if !s.Own {
		return s, chosen
	}
	b := stepkit.NewPending(in, s.Node)
	b.Path, b.Hash = s.Path, nodeops.HashMissing
	return b, atRest
}
