package planterms

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/dataloss"
	"github.com/novatui/novatui/internal/text/pernode"
	"github.com/novatui/novatui/ui/theme"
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
	keptByRollback   = "rollback.kept"
	lostByRollback   = "rollback.lost.writes"
)

// saidByCheck maps a sentence of a plan to the reason of the preflight check that says the same.
var saidByCheck = map[string]string{
	lostByRollback:        "guard.rollback-writes.block",
	"rollback.lost.count": "guard.rollback-writes.block",
	"rollback.ends":       "guard.rollback-serving.block",
}

// OmitIfChecked returns a sentence of the plan, or nothing if RenderFindings says the same.
func (v View) OmitIfChecked(m msg.Msg) msg.Msg {
	reason, found := saidByCheck[m.ID]
	if found && slices.ContainsFunc(v.Plan.Guards, func(f engine.Finding) bool { return f.Reason.ID == reason }) {
		return msg.Msg{}
	}
	return m
}

// LabelWayBack says in a few words whether a plan that has no point of no return can be rolled back.
func (v View) LabelWayBack() (theme.Token, msg.Msg) {
	switch id := v.Plan.WayBack.ID; {
	case v.Plan.Undoes != "":
		return theme.Warn, msg.M("ui.plan.rollback.no-undo")
	case id == "renew.no-way-back":
		return theme.Warn, msg.M("ui.plan.rollback.none")
	case id == "":
		return theme.Warn, msg.M("ui.plan.unknown")
	case id == "renew.way-back":
		return theme.Strong, msg.M("ui.plan.rollback.until-expiry")
	case id == "restart.way-back", id == "readdress.way-back":
		return theme.Strong, msg.M("ui.plan.rollback.until-healthy")
	}
	return theme.Good, msg.M("ui.plan.rollback.possible")
}

// KeepsOldData reports whether Plan.Kept is one of the sentences that the rollback tile stands for.
func (v View) KeepsOldData() bool {
	return v.Plan.Kept.ID == keptByRejoin || v.Plan.Kept.ID == keptByRestore
}

// StopsCluster reports whether the plan stops etcd on all nodes, or on too many for a quorum.
func (v View) StopsCluster() bool {
	return v.Plan.Kept.ID == keptByRestore || v.Plan.Downtime.ID == "ui.plan.downtime.cluster"
}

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
	case keptByRollback:
		if v.Plan.Loss.Summary.ID == lostByRollback { // It names the same place.
			return msg.Msg{}
		}
	}
	return v.Plan.Kept
}

// repeatsLoss reports whether a warning only names nodes whose data the plan already lists as not compared.
func (v View) repeatsLoss(f engine.Finding) bool {
	if f.Reason.ID != warnUncompared || len(v.Plan.Stages) == 0 {
		return false
	}
	nodes := pernode.ListValues(f.Reason.Args["node"])
	for _, m := range v.Plan.Loss.ListSentences() {
		if m.ID == lostUncompared || m.ID == "lost.wiped" {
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
	merged, _ := pernode.MergeSentences(sentences)
	return merged
}
