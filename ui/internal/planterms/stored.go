package planterms

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/dataloss"
	"github.com/novatui/novatui/workflows/engine"
)

// Messages of package workflows that the screen shortens. Stored plans hold these ids, so they do not change, and
// have nothing else to tell these cases apart by.
const (
	lostUncompared   = "lost.unread"
	warnUncompared   = "guard.newer-data-exists.unread"
	keptByRejoin     = "rejoin.kept"
	keptByRestore    = "restore.kept"
	rollbackOfRejoin = "rejoin.way-back"
)

// KeepsOldData reports whether Plan.Kept is one of the sentences that the rollback tile stands for.
func (v View) KeepsOldData() bool {
	return v.Plan.Kept.ID == keptByRejoin || v.Plan.Kept.ID == keptByRestore
}

// StopsCluster reports whether the plan stops etcd on all nodes at once.
func (v View) StopsCluster() bool { return v.Plan.Kept.ID == keptByRestore }

// DescribeWayBack returns Plan.WayBack, unless that only says that a rollback works until the point of no return.
func (v View) DescribeWayBack() msg.Msg {
	if v.Plan.NoReturnAt() > 0 && v.Plan.WayBack.ID == rollbackOfRejoin {
		return msg.Msg{}
	}
	return v.Plan.WayBack
}

// DescribeKept returns Plan.Kept, shortened to the place where it is about the old data.
func (v View) DescribeKept() msg.Msg {
	switch kept := v.Plan.Kept; kept.ID {
	case keptByRejoin:
		return msg.M("ui.plan.kept.node", "aside", kept.Args["aside"])
	case keptByRestore:
		return msg.M("ui.plan.kept.cluster", "aside", kept.Args["aside"])
	default:
		return kept
	}
}

// repeatsLoss reports whether a warning only names nodes whose data the plan already lists as not compared.
func (v View) repeatsLoss(f engine.Finding) bool {
	if f.Reason.ID != warnUncompared || len(v.Plan.Stages) == 0 {
		return false
	}
	nodes := listValues(f.Reason.Args["node"])
	for _, m := range v.Plan.Loss.ListSentences() {
		if m.ID == lostUncompared {
			nodes = slices.DeleteFunc(nodes, func(node string) bool { return m.Args["node"] == node })
		}
	}
	return len(nodes) == 0
}

// ListLossSentences returns the sentences of a loss, merged across nodes.
func ListLossSentences(s dataloss.Statement) []msg.Msg {
	sentences := s.ListSentences()
	for i, m := range sentences {
		if m.ID == lostUncompared { // Plan.Kept says where the data stays.
			sentences[i] = msg.M("ui.plan.uncompared", "node", m.Args["node"])
		}
	}
	merged, _ := MergeAcrossNodes(sentences)
	return merged
}
