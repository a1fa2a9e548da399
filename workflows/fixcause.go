package workflows

import (
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/internal/sideeffect"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/fixcause"
	"github.com/novatui/novatui/workflows/planning"
)

// fixCause performs the actions of the causes on some nodes: it corrects, copies or moves files of the control plane, copies
// images, and starts or restarts what reads them. It never touches etcd's data.
func fixCause(pl *draft.Planner, r planning.Request) (engine.Plan, error) {
	if unfixable := lists.Without(r.Nodes, fixcause.FilterFixable(pl.In.Verdict, r.Nodes)); len(unfixable) > 0 || len(r.Nodes) == 0 {
		return engine.Plan{}, draft.BadRequest(msg.M("fix.request.nothing", "nodes", unfixable))
	}
	p := draft.New(pl, r, msg.M("fix-cause.title", "nodes", r.Nodes))
	p.Estimate(len(r.Nodes))
	p.Kept(msg.M("fix.kept", "dir", fixcause.KeepDir(pl.In, r.Nodes[0], r.Tag)))
	masks := slices.ContainsFunc(listSideEffects(pl.In), func(e sideeffect.Effect) bool { return e.Kind == sideeffect.MaskedUnit })
	p.WayBack(msg.M("fix.way-back", "held", fixcause.KeepsEtcdDown(pl.In.Verdict, r.Nodes), "masks", masks))
	p.Diffs(fixcause.ListDiffs(pl.In.Verdict, r.Nodes))
	p.Guards(fixcause.ListGuards(pl.In, r.Nodes)...)
	p.Stages = fixcause.Steps{Builder: pl.Builder}.BuildStages()
	return p.Finish()
}

func estimateFix(nodes int) time.Duration { return time.Duration(nodes) * 30 * time.Second }

// listFixable returns the nodes on which the recommended fix-cause has actions. Without any it stays advice.
func listFixable(f etcdops.Facts, v etcdops.Verdict) []string {
	if v.Recommended.Procedure != nodeops.ProcedureFixCause || f.Platform().Foreign() || f.Platform().Traits().Operated {
		return nil
	}
	return fixcause.FilterFixable(v, v.Recommended.Nodes)
}

// ListUndoneEdits says which edits a completed fix-cause has undone.
func (o Opened) ListUndoneEdits(state engine.State) []msg.Msg {
	if o.Request.Procedure != nodeops.ProcedureFixCause {
		return nil
	}
	return fixcause.ListUndoneEdits(o.input(), state)
}
