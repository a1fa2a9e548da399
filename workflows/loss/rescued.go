package loss

import (
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/planning"
)

// describeRescueLoss says what a rescued snapshot may lack besides the writes after it. r is nil for any other snapshot.
func describeRescueLoss(r *planning.Rescue) []msg.Msg {
	if r == nil || len(r.ListDoubts()) == 0 {
		return nil
	}
	lost := []msg.Msg{msg.M("rescue.lost", "counts", r.ListCounts(), "path", r.Report)}
	var names []string
	for _, key := range r.Keys[:min(Named, len(r.Keys))] {
		names = append(names, formatKey(key))
	}
	if len(r.Keys) > Named {
		names = append(names, "…")
	}
	if len(names) > 0 {
		lost = append(lost, msg.M("rescue.lost.objects", "objects", names))
	}
	return lost
}

// ListRescueGuards returns none for a snapshot that was not rescued.
func ListRescueGuards(r *planning.Rescue) []guard.Rule {
	if r == nil {
		return nil
	}
	return []guard.Rule{guard.RequireExactRescue(r.ListDoubts(), r.Complete, r.Report)}
}
