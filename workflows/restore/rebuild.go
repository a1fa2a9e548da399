package restore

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
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/install"
	"github.com/novatui/novatui/workflows/loss"
	"github.com/novatui/novatui/workflows/member"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
	"github.com/novatui/novatui/workflows/stepkit"
)

// RebuildCluster brings a cluster back on nodes that have only the packages, from a full backup. The manifests stay
// outside the kubelet's directory, and a unit stays masked, until every node has the restored data: kubeadm's first
// manifest lists only its own member, and would bootstrap an empty cluster that the controllers then act on.
func RebuildCluster(pl *draft.Planner, r planning.Request) (engine.Plan, error) {
	in := pl.In
	if in.Rebuild == nil {
		return engine.Plan{}, draft.BadRequest(msg.M("request.snapshot"))
	}
	all, source := in.Targets(), in.Snapshots[0]
	p := newRebuild(pl, r, loss.TitleRestore(r, "rebuild.title", len(all)))
	p.Estimate(1)
	p.Guards(rebuildClusterGuards(in, lists.Without(query.NodeNames(in.Facts), in.Gone()))...)
	p.Guards(guard.RequireTrustedSnapshot(in.Snapshots), guard.RequireIntactSnapshot(in.Snapshots, in.Facts.Copies),
		RequireFullBackup(*in.Rebuild), RequireOldMembersGone(*in.Rebuild, in.Gone()))
	p.Guards(append(loss.ListReplayGuards(r.Caveats), loss.ListRebuildDataGuards(in)...)...)
	if len(all) == 0 {
		return p.Finish()
	}
	p.Guards(rebuildNodeGuards(in)...)
	p.Guards(pinFacts(guard.RequireRestoreTool(all), in.Facts))
	p.NoReturnCosts("start", msg.M("rebuild.no-return"))
	p.WayBack(msg.M("rebuild.way-back"))

	steps := restoreSteps{pl.Builder}
	installFiles(pl, p, stepkit.Each(all, func(node string) engine.Step { return pl.Snapshot.Upload(source, node) })...)
	p.Stage("prepare", msg.M("restore.stage.prepare"), steps.prepare(all, source)...)
	p.Stage("place", msg.M("rebuild.stage.place"), stepkit.Each(all, func(node string) engine.Step {
		s := steps.placeRestored(node)
		s.Effect = remote.Destroy // It decides which data the cluster has, so the cluster's name must be typed.
		return s
	})...)
	p.Stage("env", msg.M("restore.stage.env"), append(pl.Config.WriteRestoreEnv(all), install.BuildPerBlankNode(pl.Builder, install.Steps.EnableEtcd)...)...)
	p.Stage("old-gone", msg.M("rebuild.stage.old-gone"), install.VerifyOldClusterGone(pl.Builder))
	startAll(pl, p, all, in.APIsToStop())
	installPods(pl, p)
	return p.Finish()
}

// RebuildMember gives one blank node its files, and then replaces its member in the cluster that still runs. The
// snapshot is not used.
func RebuildMember(pl *draft.Planner, r planning.Request) (engine.Plan, error) {
	in, node := pl.In, r.Nodes[0]
	helper, ok := in.ChooseJoinHelper(node)
	p := newRebuild(pl, r, msg.M("rebuild-member.title", "node", node))
	const installing = 40 * time.Second
	p.EstimatePlus(1, installing)
	p.Guards(RebuildMemberGuards(in, node)...)
	p.Guards(RequireFullBackup(*in.Rebuild))
	if !ok || len(in.Rebuild.Targets) == 0 {
		return p.Finish()
	}
	p.Guards(RequireSameCluster(*in.Rebuild, helper))
	p.Guards(rebuildNodeGuards(in)...)
	p.WayBack(msg.M("rebuild.way-back"))
	p.Afterwards(msg.M("rebuild-member.afterwards", "node", node))

	p.Stage("way-back", msg.M("stage.way-back"), pl.Snapshot.Save(helper.Node)...)
	p.Stage("copy", msg.M("rejoin.stage.copy"), pl.Snapshot.CopyToSecondNode(helper.Node, node)...)
	installFiles(pl, p)
	p.Stage("enable", msg.M("rebuild.stage.enable"), install.BuildPerBlankNode(pl.Builder, install.Steps.EnableEtcd)...)
	member.AddMemberAgain(pl, p, helper, node)
	installPods(pl, p)
	return p.Finish()
}

func newRebuild(pl *draft.Planner, r planning.Request, title msg.Msg) *draft.Plan {
	p := draft.New(pl, r, title)
	p.Kept(msg.M("rebuild.kept", "aside", pl.In.AsideSuffix()))
	return p
}

// installFiles lists the stages up to nodes that have all their files, and run nothing.
func installFiles(pl *draft.Planner, p *draft.Plan, uploads ...engine.Step) {
	p.Stage("images", msg.M("rebuild.stage.images"), install.BuildPerBlankNode(pl.Builder, install.Steps.PullImages)...)
	p.Stage("upload", msg.M("rebuild.stage.upload"), append(uploads, install.BuildPerBlankNode(pl.Builder, install.Steps.UploadFiles)...)...)
	p.Stage("files", msg.M("rebuild.stage.files"), install.BuildPerBlankNode(pl.Builder, install.Steps.InstallFiles)...)
}

// installPods adds the stage for the other static pods before that of the API servers, which they may depend on or
// balance.
func installPods(pl *draft.Planner, p *draft.Plan) {
	at := slices.IndexFunc(p.Stages, func(s engine.Stage) bool { return s.ID == "api-on" })
	p.Stages = slices.Insert(p.Stages, at, engine.Stage{ID: "static-pods", Title: msg.M("rebuild.stage.finish-files"), Steps: install.BuildPerBlankNode(pl.Builder, install.Steps.InstallPods)})
}

// rebuildClusterGuards are those that need no backup.
func rebuildClusterGuards(in *planning.Input, nodes []string) []guard.Rule {
	return []guard.Rule{guard.RequireClusterReachable(nodes), install.RequireBlank(nodes), guard.RequireSameMachine(in.Facts, nodes), guard.CheckClocks()}
}

// RebuildMemberGuards are those that need no backup.
func RebuildMemberGuards(in *planning.Input, node string) []guard.Rule {
	helper, _ := in.ChooseJoinHelper(node)
	return append(rebuildClusterGuards(in, []string{node}),
		guard.RequireQuorumAfterRemoval(node), guard.RequireNoPendingMember(node), guard.RequireOthersUpToRejoin(node, helper))
}

// rebuildNodeGuards compare each node with its archive.
func rebuildNodeGuards(in *planning.Input) []guard.Rule {
	r, nodes := *in.Rebuild, in.Rebuild.Nodes()
	return []guard.Rule{
		RequireUnused(r), RequireAddresses(r), RequireHostnames(r), RequirePackages(r),
		RequireVersions(r, in.Snapshots[0]), CheckImages(r), RequireValidCerts(r),
		pinFacts(guard.RequireSpace(nodes, func(f etcdops.Facts, n nodeops.NodeFacts) int64 { return RestoreNeeds(in, f, n) }), in.Facts),
	}
}

// RebuildGuards judges a rebuild before a backup is chosen.
func RebuildGuards(in *planning.Input, nodes []string) []guard.Rule {
	if in.Verdict.Quorum.Holds {
		return RebuildMemberGuards(in, nodes[0])
	}
	return rebuildClusterGuards(in, nodes)
}

// Rebuildable gives the nodes that a rebuild is for: all where all are blank, and beside a quorum the first one that
// has a member and no config.
func Rebuildable(f etcdops.Facts, v etcdops.Verdict) []string {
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

// UsesFullBackup reports whether a request is for rebuildCluster or, as a rejoin with a snapshot, for rebuildMember.
func UsesFullBackup(r planning.Request) bool {
	return r.Procedure == nodeops.ProcedureRebuild || r.Procedure == nodeops.ProcedureRejoin && len(r.Snapshots) > 0
}

// NarrowRebuild turns a rebuild beside a quorum into the rejoin of one node, which is how it is resumed and verified.
func NarrowRebuild(f etcdops.Facts, v etcdops.Verdict, r planning.Request) planning.Request {
	if nodes := Rebuildable(f, v); r.Procedure == nodeops.ProcedureRebuild && v.Quorum.Holds && len(nodes) == 1 {
		r.Procedure, r.Nodes = nodeops.ProcedureRejoin, nodes
	}
	return r
}

// PrepareRebuild reads the backup, and surveys the nodes for it.
func PrepareRebuild(ctx context.Context, site draft.Site, stored planning.Stored, r planning.Request, known []nodeops.Snapshot) (planning.Stored, error) {
	conns, can := site.(collect.Conns)
	switch {
	case !can:
		return stored, fmt.Errorf("connecting to the nodes: %w", errors.ErrUnsupported)
	case len(r.Snapshots) != 1 || r.Snapshots[0].Node != etcdops.LocalNode:
		return stored, draft.BadRequest(msg.M("request.full-backup"))
	}
	var err error
	if stored.Snapshots, err = InspectAll(ctx, site, stored.Facts, r, known); err != nil {
		return stored, err
	}
	source := stored.Snapshots[0]
	backup, err := fullbackup.Read(source.File(), ListRoots(stored.Facts)...)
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

func ListRoots(f etcdops.Facts) (roots []string) {
	for _, n := range f.Nodes {
		roots = append(roots, n.Root)
	}
	return roots
}
