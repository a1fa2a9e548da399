package workflows

import (
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/majority"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
)

// ShouldGoneComeBack says what is to be done before a machine that a run took for gone is
// switched on again. Where the new members know the old ones by their ids, they tell them to
// stop. Where they do not, nothing keeps so many that are a majority from serving.
func (o Opened) ShouldGoneComeBack() []msg.Msg {
	gone := o.Gone()
	if len(gone) == 0 {
		return nil
	}
	id := "report.todo.gone-stops"
	if _, _, known := query.OldCluster(o.Before.Facts); planning.Replaces(o.Request.Procedure) && (!known || o.input().UsesScript()) {
		id = "report.todo.gone-serves"
	}
	return []msg.Msg{msg.M(id, "n", len(gone), "nodes", gone)}
}

// ReplaceGone says how the cluster gets as many members as before. Until it has them it survives
// fewer failures, and nothing of it looks broken.
func (o Opened) ReplaceGone(now etcdops.Verdict, flags string) []msg.Msg {
	q, before := now.Quorum, o.Before.Verdict.Quorum.Voters
	if q.Voters == 0 || len(o.Gone()) == 0 || q.Spare() >= majority.CountSpare(before) || now.Recommended.Procedure == nodeops.ProcedureJoin {
		return nil
	}
	if how, theirs := o.Before.Facts.Platform().Traits().Theirs[nodeops.ProcedureJoin]; theirs {
		return []msg.Msg{how}
	}
	line := "novatui plan join --node NAME"
	if flags != "" {
		line += " " + flags
	}
	return []msg.Msg{msg.M("report.todo.replace", "n", q.Voters, "spare", q.Spare(), "line", line)}
}
