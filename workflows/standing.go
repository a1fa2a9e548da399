package workflows

import (
	"cmp"
	"path"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
)

// JudgeRun returns an unfinished run with its standing on the given facts. Whatever advises to resume a run, or to do
// something else, asks here.
func JudgeRun(run engine.RunInfo, f etcdops.Facts, v etcdops.Verdict) engine.RunInfo {
	run.Standing, run.Why = engine.Optional, msg.Msg{}
	if !run.Active {
		run.Standing, run.Why = newRunCase(run, f, v).judge()
	}
	if run.Standing == engine.MustResume && !run.Changed {
		run.Standing = engine.Optional
	}
	return run
}

// JudgeRuns is JudgeRun for all unfinished runs. The one to deal with first leads, and equal ones are newest first. So
// a failed restart cannot hide an older restore that is half done.
func JudgeRuns(runs []engine.RunInfo, f etcdops.Facts, v etcdops.Verdict) []engine.RunInfo {
	rank := func(run engine.RunInfo) int {
		return slices.Index([]bool{run.Active, run.ComesFirst(), true}, true)
	}
	runs = slices.Clone(runs)
	for i := range runs {
		runs[i] = JudgeRun(runs[i], f, v)
	}
	slices.SortStableFunc(runs, func(a, b engine.RunInfo) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)), b.Started.Compare(a.Started))
	})
	return runs
}

// ExplainClosing returns why an unfinished run is to be closed, or zero. fix is the plan of a run that has succeeded
// just before the facts were collected, or zero.
func ExplainClosing(run engine.RunInfo, f etcdops.Facts, v etcdops.Verdict, fix Opened) msg.Msg {
	c := newRunCase(run, f, v)
	if run.Active || c.holdsEtcd() || c.holdsPlane() { // Only the run knows what to start again.
		return msg.Msg{}
	}
	was := fix.Before
	// Another machine's clock may be ahead, but a directory that the fix has seen is older than the fix.
	isOlder := run.Started.Before(was.Facts.CollectedAt) || slices.ContainsFunc(was.Facts.Nodes, func(n nodeops.NodeFacts) bool {
		return slices.ContainsFunc(n.Runs, func(dir string) bool { return path.Base(dir) == c.plan.Tag })
	})
	// A defragmentation may have switched off OpenShift's own, which only its resume switches on again.
	tookItsPlace := isOlder && fix.Request.Procedure == was.Verdict.Recommended.Procedure && !c.is(nodeops.ProcedureDefrag) &&
		JudgeRun(run, was.Facts, was.Verdict).Standing == engine.Superseded
	if tookItsPlace || isOlder && planning.Replaces(fix.Request.Procedure) {
		return msg.M("runs.why.fixed", "what", fix.Title.Done())
	}
	return c.findObsolete()
}

// runCase is an unfinished run beside the cluster as it is now.
type runCase struct {
	run     engine.RunInfo
	facts   etcdops.Facts
	verdict etcdops.Verdict
	// The rest is zero for a run from a bundle.
	plan    Opened
	in      *planning.Input
	journal journalled
}

func newRunCase(run engine.RunInfo, f etcdops.Facts, v etcdops.Verdict) runCase {
	c := runCase{run: run, facts: f, verdict: v}
	if plan, state, ok := run.Stored(); ok {
		if opened, err := Open(plan); err == nil { // A resume reports the error.
			c.plan, c.in, c.journal = opened, opened.input(), journalled{state}
		}
	}
	return c
}

func (c runCase) judge() (engine.Standing, msg.Msg) {
	if why := c.findObsolete(); !why.Zero() {
		return engine.Obsolete, why
	}
	if standing, decided := c.judgeHarmless(); decided {
		if standing == engine.Superseded {
			return standing, msg.M("runs.why.replanned")
		}
		return standing, msg.Msg{}
	}
	if why := c.findLostQuorum(); !why.Zero() {
		return c.giveWay(), why
	}
	if nodes := c.listUnreachable(); len(nodes) > 0 {
		return engine.Waiting, msg.M("runs.why.unreachable", "nodes", nodes)
	}
	if why := c.findBlock(); !why.Zero() {
		if c.run.Undoable && (c.recommendsResume() || c.replaces() && (c.holdsEtcd() || c.holdsPlane())) {
			return engine.MustRollBack, why
		}
		return c.giveWay(), why
	}
	if c.explainsRecommendation() {
		return engine.MustResume, msg.Msg{}
	}
	return c.giveWay(), msg.M("runs.why.other-fault")
}

// giveWay returns the standing of a run that comes after the recommended fix.
func (c runCase) giveWay() engine.Standing {
	if planning.Replaces(c.verdict.Recommended.Procedure) || c.isRecommendedAgain() {
		return engine.Superseded
	}
	return engine.Waiting
}

// findObsolete returns what shows that the cluster was repaired or replaced without the run.
func (c runCase) findObsolete() msg.Msg {
	if c.in == nil || c.run.Undoes != "" {
		return msg.Msg{}
	}
	check := resumeCheck{c.in}
	why := check.findObsolete(c.facts, c.verdict, c.journal)
	if node, parts := check.planeKeptOff(c.facts, c.journal); !why.Zero() && node != "" && c.verdict.Quorum.Holds {
		return msg.M("runs.why.plane", "why", why, "node", node, "parts", parts, "line", c.in.Host(node).Plane().LetGoByHand())
	}
	return why
}

// judgeHarmless decides on the runs that move no data, so that the next fix can start from what the nodes show.
func (c runCase) judgeHarmless() (standing engine.Standing, decided bool) {
	was, fix := nodeops.Procedure(c.run.Procedure), c.verdict.Recommended.Procedure
	isOtherFix := !slices.Contains([]nodeops.Procedure{"", nodeops.ProcedureNone, was}, fix)
	switch {
	case was == nodeops.ProcedurePostRestore: // What made it fail has to be fixed first.
		return engine.Waiting, true
	case was == nodeops.ProcedureFixCause && (c.run.Outcome == engine.OutcomeStopped || len(c.run.Nodes) > 0 || planning.Replaces(fix)):
		return engine.Superseded, true
	case was == nodeops.ProcedureDefrag && fix == nodeops.ProcedureRestart:
		return engine.MustResume, true // etcd is silent while it defragments, and a resume waits for that.
	case isOtherFix && (was == nodeops.ProcedureRestart || was == nodeops.ProcedureRelieve || c.is(nodeops.ProcedureDefrag)):
		return engine.Superseded, true
	}
	return engine.Optional, false
}

// findLostQuorum says that the run works through a quorum, and that there is none.
func (c runCase) findLostQuorum() msg.Msg {
	if c.verdict.Quorum.Holds || !needsQuorum(nodeops.Procedure(c.run.Procedure), c.plan.Before.Verdict) || len(c.facts.Nodes) == 0 {
		return msg.Msg{}
	}
	return msg.M("runs.why.no-quorum")
}

// needsQuorum reports whether a procedure makes its changes through etcd's or Kubernetes' API. A join that was
// planned without quorum starts a member with its own data, and so brings it back.
func needsQuorum(p nodeops.Procedure, planned etcdops.Verdict) bool {
	return p == nodeops.ProcedureJoin && planned.Quorum.Holds || slices.Contains([]nodeops.Procedure{
		nodeops.ProcedureRejoin, nodeops.ProcedureRemove, nodeops.ProcedureEncrypt, nodeops.ProcedureDecrypt,
	}, p)
}

// listUnreachable returns the nodes that cannot be reached, and on which the run has steps left.
func (c runCase) listUnreachable() (nodes []string) {
	for _, stage := range c.plan.Stages {
		for _, step := range stage.Steps {
			n, known := c.facts.NodeByName(step.Node)
			if known && !n.Reachable && !c.journal.Step(step.ID).Status.Finished() && !slices.Contains(nodes, n.Node) {
				nodes = append(nodes, n.Node)
			}
		}
	}
	return nodes
}

// findBlock returns why a resume would be refused.
func (c runCase) findBlock() msg.Msg {
	if c.in == nil || c.run.Undoes != "" || !c.run.Begun {
		return msg.Msg{}
	}
	if why := findUntakeable(c.in); !why.Zero() && (len(c.run.Nodes) > 0 || c.journal.Taken) {
		return why
	}
	for _, rule := range (resumeCheck{c.in}).stillRight(c.journal) {
		if found := rule.Evaluate(c.facts, c.verdict); found.Status == engine.Block && c.journal.Approval.Overrides[rule.ID] == "" {
			return found.Reason
		}
	}
	return msg.Msg{}
}

// explainsRecommendation reports whether the recommendation follows from the fault that the run is mending, or from its
// own unfinished work, and not from a second fault.
func (c runCase) explainsRecommendation() bool {
	fix := c.verdict.Recommended
	changesMember := c.is(nodeops.ProcedureRejoin, nodeops.ProcedureJoin)
	switch {
	case c.recommendsResume(), fix.Procedure == "", fix.Procedure == nodeops.ProcedureNone, fix.Why.ID == "diagnosis.rec.promote":
		return true
	case c.replaces() && c.holdsEtcd():
		return true
	case startsForQuorum(c.facts, c.verdict) && !c.is(nodeops.ProcedureRestart, nodeops.ProcedureRelieve):
		return false
	case fix.Procedure == nodeops.ProcedureFixCause: // Components that the run has stopped or just started look like faults.
		return !c.run.HasFailed() || c.verdict.State == etcdops.ClusterHealthy && c.holdsPlane()
	case c.run.Undoes != "" || !c.replaces() && !changesMember:
		// Half way through new certificates, addresses or a rollback, any fix may seem due. Only a failure tells.
		return !c.run.HasFailed() || c.holdsEtcd() || c.isRecommendedAgain()
	case c.hasStarted():
		return false
	}
	planned := c.plan.Before.Verdict.Recommended
	return c.isRecommendedAgain() || fix.Procedure == planned.Procedure && slices.Equal(fix.Nodes, planned.Nodes)
}

func (c runCase) recommendsResume() bool {
	return c.verdict.Recommended.Why.ID == "diagnosis.rec.resume"
}

// isRecommendedAgain reports whether the recommendation is the run's own procedure, on one of its nodes.
func (c runCase) isRecommendedAgain() bool {
	fix := c.verdict.Recommended
	isOwn := func(node string) bool { return slices.Contains(c.plan.Request.Nodes, node) }
	if c.is(nodeops.ProcedureJoin) && fix.Procedure == nodeops.ProcedureRejoin {
		return slices.ContainsFunc(fix.Nodes, isOwn)
	}
	return string(fix.Procedure) == c.run.Procedure && (c.in == nil || ScopeOf(fix.Procedure) == AllNodes || slices.ContainsFunc(fix.Nodes, isOwn))
}

// hasStarted reports whether the run has started its members on their new data, so that a fault of theirs is a new one.
func (c runCase) hasStarted() bool {
	if !c.journal.begun(planning.StepStart, "") || c.holdsEtcd() {
		return false
	}
	return c.run.HasFailed() || !slices.ContainsFunc(c.in.Targets(), func(node string) bool { return !c.journal.done(planning.StepStart, node) })
}

func (c runCase) replaces() bool { return planning.Replaces(nodeops.Procedure(c.run.Procedure)) }

// is reports whether the run, or the run that it rolls back, is of one of the procedures.
func (c runCase) is(procedures ...nodeops.Procedure) bool {
	return slices.ContainsFunc(procedures, func(p nodeops.Procedure) bool {
		return c.run.Procedure == string(p) || engine.IsRunOf(c.run.Undoes, string(p))
	})
}

// holdsEtcd reports whether the run keeps etcd from starting on a node that can be seen.
func (c runCase) holdsEtcd() bool {
	return slices.ContainsFunc(c.facts.Nodes, func(n nodeops.NodeFacts) bool {
		return n.Service.HeldByUs && (n.Service.HeldBy == c.run.ID || c.journal.begun(planning.StepStop, n.Node))
	})
}

// holdsPlane reports whether the run keeps a component of the control plane stopped.
func (c runCase) holdsPlane() bool {
	return slices.ContainsFunc(c.facts.Nodes, func(n nodeops.NodeFacts) bool {
		return len(n.HeldPlane()) > 0 && c.journal.begun(planning.StepAPIOff, n.Node)
	})
}

// startsForQuorum reports whether members that no run has stopped have to be started for a quorum.
func startsForQuorum(f etcdops.Facts, v etcdops.Verdict) bool {
	r := v.Recommended
	return r.Procedure == nodeops.ProcedureRestart && !v.Quorum.Holds && len(r.Nodes) > 0 &&
		!slices.ContainsFunc(r.Nodes, func(node string) bool { return query.Node(f, node).Service.Held })
}

// DescribeDeadEnd returns why a judged run cannot be resumed and the command to run in its place, or zero if it can.
func DescribeDeadEnd(run engine.RunInfo, v etcdops.Verdict) msg.Msg {
	if !run.IsDeadEnd() {
		return msg.Msg{}
	}
	next := msg.M("runs.next.status")
	if fix := v.Recommended.Procedure; run.Standing == engine.MustRollBack {
		next = msg.M("runs.next.rollback", "run", run.ID)
	} else if slices.Contains(Repairs(), string(fix)) && fix != nodeops.ProcedureFixCause {
		next = msg.M("runs.next.repair", "procedure", string(fix))
	}
	return msg.M("runs.dead-end", "run", run.ID, "why", run.Why, "next", next)
}
