package rollback

import (
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/install"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/stepkit"
)

// rollbackRebuild leaves the nodes blank again. The manifests go before the data, so that a reboot in between starts
// no empty cluster.
func rollbackRebuild(pl *draft.Planner, r planning.Request) (engine.Plan, error) {
	in, u := pl.In, pl.In.Undone
	p := newRollback(pl, r)
	p.Kept(msg.M("rebuild.rollback.kept", "deletes", true, "aside", in.AsideSuffix(), "dir", in.Host(in.Rebuild.Nodes()[0]).RunDir(u.Request.Tag)))
	nodes := in.Rebuild.Nodes()
	p.Guards(RequirePossible(in), guard.RequireReachable(nodes), in.RequireIdentity(nodes), LaterChanges(in), CheckServing(in), CheckWrites(in))
	p.Guards(install.RequireBlank(lists.Without(nodes, u.BegunOn(planning.StepPlace)))) // It would be that of somebody else's repair.
	p.Stage("stop", msg.M("rebuild.stage.stop"), install.BuildPerBlankNode(pl.Builder, func(sb install.Steps) []engine.Step {
		return sb.StopAll(CheckServing(in), CheckWrites(in))
	})...)
	p.Stage("stopped", msg.M("restore.stage.stopped"), stepkit.Each(u.BegunOn(planning.StepStart), pl.Service.VerifyStopped)...)
	p.Stage("files-back", msg.M("rebuild.stage.files-back"), install.BuildPerBlankNode(pl.Builder, install.Steps.RemoveFiles)...)
	p.Stage("restored-aside", msg.M("rollback.stage.restored-aside"), stepkit.Each(u.BegunOn(planning.StepPlace), func(node string) engine.Step {
		s := Steps{pl.Builder}.setRestoredAside(node)
		s.Guards = pl.GuardIdentity(node) // The others ask for etcd's config, which is gone. The command refuses an open directory.
		return s
	})...)
	p.Stage("units", msg.M("rollback.stage.units"), install.BuildPerBlankNode(pl.Builder, install.Steps.RevertUnits)...)
	p.Stage("delete-keys", msg.M("rollback.stage.delete-keys"), install.BuildPerBlankNode(pl.Builder, install.Steps.DeleteBackupCopies)...)
	p.Stage("prove", msg.M("rollback.stage.prove"), install.VerifyBlank(pl.Builder))
	return p.Finish()
}
