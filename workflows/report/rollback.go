package report

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/verify"
)

// rolledBack says of a rollback what the run itself proved: that everything is as
// before. What the cluster is worth now is said beside it, and never called proved.
func (r *Report) rolledBack(plan workflows.Opened, after Look) {
	r.Summary.Cleanup = nil
	r.moveSilencedToStory()
	switch {
	case !r.Summary.Proved:
		r.Summary.Headline = r.headline()
	case after.Known:
		undone, state := plan.Before.Undone, after.Verdict.State
		isBroken := state != etcdops.ClusterHealthy && state != etcdops.ClusterUnknown
		r.Summary.Headline = msg.M("rollback.headline.now", "run", plan.Undoes, "how", after.Verdict.Headline,
			"again", isBroken && undone != nil && undone.Verdict.State == state)
	default:
		r.Summary.Headline = msg.M("rollback.headline", "run", plan.Undoes)
	}
}

// moveSilencedToStory takes the members that no longer respond out of the passed checks. A rollback records them among
// its proofs, but they are what it has cost.
func (r *Report) moveSilencedToStory() {
	at := slices.IndexFunc(r.Summary.Proofs, func(p verify.Proof) bool { return p.Title.ID == "proof.rollback.silenced" })
	if at < 0 {
		return
	}
	r.Summary.Happened = append(r.Summary.Happened, msg.M("rollback.silenced", "names", r.Summary.Proofs[at].Title.Args["names"]))
	r.Summary.Proofs = slices.Delete(r.Summary.Proofs, at, at+1)
}

// SplitRollback returns the headline of a verified rollback in two parts: its own result, and the state of the cluster,
// which is zero if nobody looked. Both are zero for any other report.
func (s Summary) SplitRollback() (result, cluster msg.Msg) {
	switch h := s.Headline; h.ID {
	case "rollback.headline":
		return h, msg.Msg{}
	case "rollback.headline.now":
		return msg.M("rollback.headline", "run", h.Args["run"]), msg.M("rollback.cluster", "again", h.Args["again"], "how", h.Args["how"])
	}
	return msg.Msg{}, msg.Msg{}
}
