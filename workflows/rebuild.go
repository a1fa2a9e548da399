package workflows

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/collect"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/fullbackup"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
	"github.com/novatui/novatui/workflows/stepkit"
)

// rebuildCluster brings a cluster back on nodes that have only the packages, from a full backup. The manifests stay
// outside the kubelet's directory, and a unit stays masked, until every node has the restored data: kubeadm's first
// manifest lists only its own member, and would bootstrap an empty cluster that the controllers then act on.
func rebuildCluster(pl *planner, r planning.Request) (engine.Plan, error) {
	in := pl.In
	if in.Rebuild == nil {
		return engine.Plan{}, badRequest(msg.M("request.snapshot"))
	}
	all, source := in.Targets(), in.Snapshots[0]
	p := newRebuild(pl, r, titleRestore(r, "rebuild.title", len(all)))
	p.Estimate(1)
	p.Guards(rebuildClusterGuards(in, query.Without(query.NodeNames(in.Facts), in.Gone()))...)
	p.Guards(guard.RequireTrustedSnapshot(in.Snapshots), guard.RequireIntactSnapshot(in.Snapshots, in.Facts.Copies),
		requireFullBackup(*in.Rebuild), requireOldMembersGone(*in.Rebuild, in.Gone()))
	p.Guards(append(listReplayGuards(r.Caveats), listRebuildDataGuards(in)...)...)
	if len(all) == 0 {
		return p.finish()
	}
	p.Guards(rebuildNodeGuards(in)...)
	p.Guards(pinFacts(guard.RequireRestoreTool(all), in.Facts))
	p.NoReturnCosts("start", msg.M("rebuild.no-return"))
	p.WayBack(msg.M("rebuild.way-back"))

	steps := restoreSteps{pl.Builder}
	installFiles(pl, p, stepkit.Each(all, func(node string) engine.Step { return pl.snapshot.Upload(source, node) })...)
	p.Stage("prepare", msg.M("restore.stage.prepare"), steps.prepare(all, source)...)
	p.Stage("place", msg.M("rebuild.stage.place"), stepkit.Each(all, func(node string) engine.Step {
		s := steps.placeRestored(node)
		s.Effect = remote.Destroy // It decides which data the cluster has, so the cluster's name must be typed.
		return s
	})...)
	p.Stage("env", msg.M("restore.stage.env"), append(pl.config.WriteRestoreEnv(all), buildPerBlankNode(pl.Builder, rebuildSteps.EnableEtcd)...)...)
	p.Stage("old-gone", msg.M("rebuild.stage.old-gone"), verifyOldClusterGone(pl.Builder))
	startAll(pl, p, all, in.APIsToStop())
	installPods(pl, p)
	return p.finish()
}

// rebuildMember gives one blank node its files, and then replaces its member in the cluster that still runs. The
// snapshot is not used.
func rebuildMember(pl *planner, r planning.Request) (engine.Plan, error) {
	in, node := pl.In, r.Nodes[0]
	helper, ok := in.ChooseJoinHelper(node)
	p := newRebuild(pl, r, msg.M("rebuild-member.title", "node", node))
	const installing = 40 * time.Second
	p.EstimatePlus(1, installing)
	p.Guards(rebuildMemberGuards(in, node)...)
	p.Guards(requireFullBackup(*in.Rebuild))
	if !ok || len(in.Rebuild.Targets) == 0 {
		return p.finish()
	}
	p.Guards(requireSameCluster(*in.Rebuild, helper))
	p.Guards(rebuildNodeGuards(in)...)
	p.WayBack(msg.M("rebuild.way-back"))
	p.Afterwards(msg.M("rebuild-member.afterwards", "node", node))

	p.Stage("way-back", msg.M("stage.way-back"), pl.snapshot.Save(helper.Node)...)
	p.Stage("copy", msg.M("rejoin.stage.copy"), pl.snapshot.CopyToSecondNode(helper.Node, node)...)
	installFiles(pl, p)
	p.Stage("enable", msg.M("rebuild.stage.enable"), buildPerBlankNode(pl.Builder, rebuildSteps.EnableEtcd)...)
	addMemberAgain(pl, p, helper, node)
	installPods(pl, p)
	return p.finish()
}

func newRebuild(pl *planner, r planning.Request, title msg.Msg) *draft {
	p := newPlan(pl, r, title)
	p.Kept(msg.M("rebuild.kept", "aside", pl.In.AsideSuffix()))
	return p
}

// installFiles lists the stages up to nodes that have all their files, and run nothing.
func installFiles(pl *planner, p *draft, uploads ...engine.Step) {
	p.Stage("images", msg.M("rebuild.stage.images"), buildPerBlankNode(pl.Builder, rebuildSteps.PullImages)...)
	p.Stage("upload", msg.M("rebuild.stage.upload"), append(uploads, buildPerBlankNode(pl.Builder, rebuildSteps.UploadFiles)...)...)
	p.Stage("files", msg.M("rebuild.stage.files"), buildPerBlankNode(pl.Builder, rebuildSteps.InstallFiles)...)
}

// installPods adds the stage for the other static pods before that of the API servers, which they may depend on or
// balance.
func installPods(pl *planner, p *draft) {
	at := slices.IndexFunc(p.stages, func(s engine.Stage) bool { return s.ID == "api-on" })
	p.stages = slices.Insert(p.stages, at, engine.Stage{ID: "static-pods", Title: msg.M("rebuild.stage.finish-files"), Steps: buildPerBlankNode(pl.Builder, rebuildSteps.InstallPods)})
}

// rebuildClusterGuards are those that need no backup.
func rebuildClusterGuards(in *planning.Input, nodes []string) []guard.Rule {
	return []guard.Rule{guard.RequireClusterReachable(nodes), requireBlank(nodes), guard.RequireSameMachine(in.Facts, nodes), guard.CheckClocks()}
}

// rebuildMemberGuards are those that need no backup.
func rebuildMemberGuards(in *planning.Input, node string) []guard.Rule {
	helper, _ := in.ChooseJoinHelper(node)
	return append(rebuildClusterGuards(in, []string{node}),
		guard.RequireQuorumAfterRemoval(node), guard.RequireNoPendingMember(node), guard.RequireOthersUpToRejoin(node, helper))
}

// rebuildNodeGuards compare each node with its archive.
func rebuildNodeGuards(in *planning.Input) []guard.Rule {
	r, nodes := *in.Rebuild, in.Rebuild.Nodes()
	return []guard.Rule{
		requireUnused(r), requireAddresses(r), requireHostnames(r), requirePackages(r),
		requireVersions(r, in.Snapshots[0]), checkImages(r), requireValidCerts(r),
		pinFacts(guard.RequireSpace(nodes, func(f etcdops.Facts, n nodeops.NodeFacts) int64 { return restoreNeeds(in, f, n) }), in.Facts),
	}
}

// rebuildGuards judges a rebuild before a backup is chosen.
func rebuildGuards(in *planning.Input, nodes []string) []guard.Rule {
	if in.Verdict.Quorum.Holds {
		return rebuildMemberGuards(in, nodes[0])
	}
	return rebuildClusterGuards(in, nodes)
}

// rebuildable gives the nodes that a rebuild is for: all where all are blank, and beside a quorum the first one that
// has a member and no config.
func rebuildable(f etcdops.Facts, v etcdops.Verdict) []string {
	if f.IsBlank() {
		return query.NodeNames(f)
	}
	for _, n := range f.Nodes {
		if _, listed := f.MemberOf(n.Node); listed && (n.Bare() || n.Unconfigured()) && v.Quorum.Holds && !f.Platform().Traits().Operated {
			return []string{n.Node}
		}
	}
	return nil
}

// advisePackaged returns what to do where a blocked recommendation is for a node that has only the config of etcd's
// package, beside a quorum; otherwise zero. The block would be about one missing setting.
func advisePackaged(f etcdops.Facts, r etcdops.Recommendation, all []Assessed) msg.Msg {
	a, offered := findAssessed(all, nodeops.ProcedureRebuild)
	switch {
	case !offered || r.Procedure == a.Procedure || !slices.Equal(a.Nodes, r.Nodes) || !query.Node(f, a.Nodes[0]).Unconfigured():
		return msg.Msg{}
	case a.Verdict == Blocked:
		return a.Why
	}
	return msg.M("rebuild.advice.packaged", "node", a.Nodes[0])
}

// usesFullBackup reports whether a request is for rebuildCluster or, as a rejoin with a snapshot, for rebuildMember.
func usesFullBackup(r planning.Request) bool {
	return r.Procedure == nodeops.ProcedureRebuild || r.Procedure == nodeops.ProcedureRejoin && len(r.Snapshots) > 0
}

// narrowRebuild turns a rebuild beside a quorum into the rejoin of one node, which is how it is resumed and verified.
func narrowRebuild(f etcdops.Facts, v etcdops.Verdict, r planning.Request) planning.Request {
	if nodes := rebuildable(f, v); r.Procedure == nodeops.ProcedureRebuild && v.Quorum.Holds && len(nodes) == 1 {
		r.Procedure, r.Nodes = nodeops.ProcedureRejoin, nodes
	}
	return r
}

// prepareRebuild reads the backup, and surveys the nodes for it.
func prepareRebuild(ctx context.Context, site Site, stored planning.Stored, r planning.Request, known []nodeops.Snapshot) (planning.Stored, error) {
	conns, can := site.(collect.Conns)
	switch {
	case !can:
		return stored, fmt.Errorf("connecting to the nodes: %w", errors.ErrUnsupported)
	case len(r.Snapshots) != 1 || r.Snapshots[0].Node != etcdops.LocalNode:
		return stored, badRequest(msg.M("request.full-backup"))
	}
	var err error
	if stored.Snapshots, err = inspectAll(ctx, site, stored.Facts, r, known); err != nil {
		return stored, err
	}
	source := stored.Snapshots[0]
	backup, err := fullbackup.Read(source.File(), listRoots(stored.Facts)...)
	if err != nil {
		return stored, err
	}
	nodes := slices.DeleteFunc(slices.Clone(stored.Facts.Nodes), func(n nodeops.NodeFacts) bool {
		return !n.Reachable || slices.Contains(r.Gone, n.Node) || len(r.Nodes) > 0 && !slices.Contains(r.Nodes, n.Node)
	})
	prepared, err := fullbackup.Prepare(ctx, conns, backup, source.PeerURLs, nodes)
	if err != nil {
		return stored, err
	}
	stored.Rebuild = &prepared
	assumed := prepared.Assume(stored.Facts)
	lacksTool := slices.ContainsFunc(query.Nodes(assumed, prepared.Nodes()), func(n nodeops.NodeFacts) bool { return !n.Versions.CanBump() })
	if lacksTool || source.Packing != etcddb.Plain { // The agent restores then, or unpacks.
		stored.Facts.Nodes = slices.Clone(stored.Facts.Nodes)
		for i, n := range site.Equip(ctx, assumed).Nodes {
			stored.Facts.Nodes[i].Versions.Own = n.Versions.Own
		}
	}
	return stored, nil
}

func listRoots(f etcdops.Facts) (roots []string) {
	for _, n := range f.Nodes {
		roots = append(roots, n.Root)
	}
	return roots
}

// rollbackRebuild leaves the nodes blank again. The manifests go before the data, so that a reboot in between starts
// no empty cluster.
func rollbackRebuild(pl *planner, r planning.Request) (engine.Plan, error) {
	in, u := pl.In, pl.In.Undone
	p := newRollback(pl, r)
	p.Kept(msg.M("rebuild.rollback.kept", "deletes", true, "aside", in.AsideSuffix(), "dir", in.Host(in.Rebuild.Nodes()[0]).RunDir(u.Request.Tag)))
	nodes := in.Rebuild.Nodes()
	p.Guards(rollbackPossible(in), guard.RequireReachable(nodes), in.RequireIdentity(nodes), laterChanges(in), rollbackServing(in), rollbackWrites(in))
	p.Guards(requireBlank(query.Without(nodes, u.BegunOn(planning.StepPlace)))) // It would be that of somebody else's repair.
	p.Stage("stop", msg.M("rebuild.stage.stop"), buildPerBlankNode(pl.Builder, func(sb rebuildSteps) []engine.Step {
		return sb.StopAll(rollbackServing(in), rollbackWrites(in))
	})...)
	p.Stage("stopped", msg.M("restore.stage.stopped"), stepkit.Each(u.BegunOn(planning.StepStart), pl.service.VerifyStopped)...)
	p.Stage("files-back", msg.M("rebuild.stage.files-back"), buildPerBlankNode(pl.Builder, rebuildSteps.RemoveFiles)...)
	p.Stage("restored-aside", msg.M("rollback.stage.restored-aside"), stepkit.Each(u.BegunOn(planning.StepPlace), func(node string) engine.Step {
		s := rollbackSteps{pl.Builder}.setRestoredAside(node)
		s.Guards = pl.GuardIdentity(node) // The others ask for etcd's config, which is gone. The command refuses an open directory.
		return s
	})...)
	p.Stage("units", msg.M("rollback.stage.units"), buildPerBlankNode(pl.Builder, rebuildSteps.RevertUnits)...)
	p.Stage("delete-keys", msg.M("rollback.stage.delete-keys"), buildPerBlankNode(pl.Builder, rebuildSteps.DeleteBackupCopies)...)
	p.Stage("prove", msg.M("rollback.stage.prove"), verifyBlank(pl.Builder))
	return p.finish()
}
