package workflows

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/internal/text/nodepath"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/fixcause"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
)

// Attempt is an earlier run on the cluster.
type Attempt struct {
	Plan  Opened
	State engine.State
}

// FailureCounts is how long a failed run keeps its procedure from being recommended again.
const FailureCounts = time.Hour

// Advise is the one place where a verdict meets the guards: it returns the verdict with a recommendation that can be
// followed, and the assessment of all procedures. Whatever shows a recommendation gets it here. attempts are recent
// runs, newest first.
func Advise(f etcdops.Facts, v etcdops.Verdict, attempts []Attempt) (etcdops.Verdict, []Assessed) {
	all := Assess(f, v)
	r := v.Recommended
	a, runnable := findAssessed(all, r.Procedure)
	conflict := guard.RequirePeerURLsFree(r.Nodes).Evaluate(f, v) // The assessment may be of more nodes.
	switch {
	case runnable && a.isBlocked() && !lacksOnlyPassword(a):
		v.Recommended = unblock(r, a, all)
		if why := advisePackaged(f, r, all); !why.Zero() {
			v.Recommended = etcdops.Recommendation{Procedure: nodeops.ProcedureFixCause, Nodes: r.Nodes, Why: why}
		}
	case runnable && r.Procedure == nodeops.ProcedureReaddress && conflict.Status == engine.Block:
		a.Why = conflict.Reason // An override does not help, because etcd refuses too.
		v.Recommended = unblock(r, a, all)
	case runnable:
		v.Recommended = avoidRepeat(f, v, attempts)
	case r.Procedure == nodeops.ProcedureNone && strings.HasPrefix(r.Why.ID, "diagnosis.rec.healthy"):
		k := v.Kubernetes
		if k.State == etcdops.KubernetesDown || k.State == etcdops.KubernetesDegraded {
			v.Recommended.Why = msg.M("advice.rec.not-etcd")
		} else if len(v.Risks.ListWarnings())+len(v.Causes) > 0 {
			v.Recommended.Why = msg.M(r.Why.ID, "warned", true)
			maps.Copy(v.Recommended.Why.Args, r.Why.Args)
		}
	}
	return v, all
}

func findAssessed(all []Assessed, p nodeops.Procedure) (Assessed, bool) {
	return lists.Find(all, func(a Assessed) bool { return a.Procedure == p })
}

// lacksOnlyPassword reports whether etcd's password is all that blocks a procedure. The plan asks for it.
func lacksOnlyPassword(a Assessed) bool {
	return !slices.ContainsFunc(a.Guards, func(g engine.Finding) bool {
		return g.Result == engine.Block && g.Override == "" && g.ID != "etcd-auth"
	})
}

// unblockers are the procedures that remove what a guard blocks on. None of them discards data.
var unblockers = map[string]nodeops.Procedure{"certs-valid": nodeops.ProcedureRenew, "space": nodeops.ProcedureRelieve}

// unblock returns what has to happen before a blocked recommendation can run.
func unblock(r etcdops.Recommendation, blocked Assessed, all []Assessed) etcdops.Recommendation {
	why := msg.M("advice.rec.blocked", "procedure", msg.M("ui.procedure."+string(r.Procedure)), "reason", blocked.Why, "why", r.Why)
	for _, g := range blocked.Guards {
		if first, ok := findAssessed(all, unblockers[g.ID]); ok && g.Result == engine.Block && first.Verdict == Allowed {
			return etcdops.Recommendation{Procedure: first.Procedure, Nodes: first.Nodes, Why: why}
		}
	}
	return etcdops.Recommendation{Procedure: nodeops.ProcedureFixCause, Nodes: r.Nodes, Why: why}
}

// avoidRepeat returns the recommendation, unless the last run was the same one, failed, and nothing has changed since.
func avoidRepeat(f etcdops.Facts, v etcdops.Verdict, attempts []Attempt) etcdops.Recommendation {
	r := v.Recommended
	at := slices.IndexFunc(attempts, func(a Attempt) bool { return a.Plan.Undoes == "" })
	if at < 0 {
		return r
	}
	last := attempts[at]
	if !last.didTheSame(r) || f.CollectedAt.Sub(last.State.Ended) > FailureCounts || !last.sawTheSame(f, v) && !last.didHarm(r) {
		return r
	}
	if r.Snapshot != "" && len(last.Plan.FailedSources(last.State)) > 0 {
		return r // The verdict skips that source by its content, so the file has been replaced.
	}
	for _, stage := range last.Plan.Stages {
		for _, step := range stage.Steps {
			if st := last.State.Step(step.ID); st.Status == engine.StatusFailed {
				cause := st.Why
				if cause.Zero() {
					cause = msg.Raw(st.Error)
				}
				return etcdops.Recommendation{Procedure: nodeops.ProcedureFixCause, Nodes: r.Nodes, Why: msg.M("advice.rec.failed",
					"title", last.Plan.Title, "time", msg.Stamp(last.State.Ended), "step", step.Title, "error", cause, "run", last.State.Run)}
			}
		}
	}
	return r
}

// IsRecommended reports whether a plan does what its own diagnosis recommends. A phrase that it asks for is then consent
// to a loss, and no sign of a wrong choice.
func IsRecommended(p engine.Plan) bool {
	o, err := Open(p)
	return err == nil && Attempt{Plan: o}.didTheSame(o.Before.Verdict.Recommended)
}

// didTheSame reports whether the run had the procedure, the nodes and the snapshot of a recommendation.
func (a Attempt) didTheSame(r etcdops.Recommendation) bool {
	q := a.Plan.Request
	sameSource := r.Snapshot == "" || slices.ContainsFunc(q.Snapshots, func(s planning.SnapshotRef) bool { return nodepath.Join(s.Node, s.Path) == r.Snapshot })
	return q.Procedure == r.Procedure && sameSource && (ScopeOf(r.Procedure) == AllNodes || slices.Equal(q.Nodes, r.Nodes))
}

// didHarm reports whether the run was a fix of the same cause that had to be undone. The components that it has restarted
// make the cluster look changed.
func (a Attempt) didHarm(r etcdops.Recommendation) bool {
	english := msg.New("en")
	return fixcause.WasUndone(a.State) && english.S(a.Plan.Before.Verdict.Recommended.Why) == english.S(r.Why)
}

// sawTheSame reports whether the run was planned on the cluster as it is now, with the same causes.
func (a Attempt) sawTheSame(f etcdops.Facts, v etcdops.Verdict) bool {
	causes := func(v etcdops.Verdict) []string {
		var ids []string
		for _, c := range v.Causes {
			if c.Confidence != etcdops.Possible {
				ids = append(ids, c.Node+":"+c.ID)
			}
		}
		slices.Sort(ids)
		return ids
	}
	before := a.Plan.Before
	return len(listChanges(before, planning.Stored{Facts: f, Verdict: v})) == 0 && slices.Equal(causes(before.Verdict), causes(v))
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
