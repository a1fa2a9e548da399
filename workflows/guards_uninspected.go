package workflows

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/workflows/engine"
)

// addUninspected amends the rulings on which data is worth keeping with what the diagnosis could not inspect. The
// plan's own verdict decides, because the run changes what the members show.
func (w *world) addUninspected(guard string, said ruling) ruling {
	const newer = "newer-data-exists"
	u := w.base.Verdict.Uninspected
	disputed := w.request.Procedure == etcdops.ProcedureRejoin &&
		slices.ContainsFunc(w.request.Nodes, func(node string) bool { return slices.Contains(u.Disputed, node) })
	switch {
	case u.Question == "", guard != newer && guard != "restore-while-quorum":
	case said.result == engine.Block:
		said.reason = msg.M("guard.uninspected.block", "reason", said.reason, "note", u.Note)
	case guard != newer:
	case disputed:
		return typed(msg.M("guard.uninspected.disputed", "note", u.Note))
	case said.result == engine.Pass && u.Question != etcdops.QuestionNewerMember, said.reason.ID == "guard."+newer+".unread":
		return warn(u.Note)
	}
	return said
}
