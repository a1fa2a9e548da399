package report

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/risk"
	"github.com/novatui/novatui/internal/dataloss"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/verify"
)

// Build states what a run did, from its plan and journal, and what holds
// now, from facts taken after it and from the file that describes the cluster (GoneFileOf).
func Build(dir string, plan workflows.Opened, state engine.State, after Look, file GoneFile) Report {
	r := Report{
		Schema: Schema, Run: state.Run, Cluster: plan.Cluster, Environment: plan.Environment,
		Procedure: plan.Procedure, Title: plan.Title,
		Started: state.Started, Ended: state.Ended, Outcome: state.Outcome, Error: state.Error,
		Timing: Timing{Facts: plan.Before.Facts.Took, Login: plan.Before.Facts.LoginTook, Search: plan.Before.Facts.Copies.Took, Stages: state.Timing},
	}
	if state.Error != "" {
		r.Why = engine.Explain(state.Cause())
	}
	for guard, phrase := range state.Approval.Overrides {
		r.Approval = append(r.Approval, guard+"="+phrase)
	}
	slices.Sort(r.Approval)
	if state.Outcome == engine.OutcomeDone {
		r.Title = plan.Title.Done()
	} else {
		r.Title = msg.M("report.title.open", "what", plan.Title)
	}
	r.Loss = dataloss.Statement{Bounds: dataloss.Bounds{Kind: dataloss.None}, Reason: msg.M("loss.reason.untouched").Done()}
	destroyed := r.timeline(plan, state)
	if destroyed || state.Outcome == engine.OutcomeDone {
		r.Loss = plan.Loss.Done()
		leadToCluster(r.Loss.Details, engine.OriginOf(dir).Flags())
	}
	r.Summary.Loss = r.Loss
	r.NoWrites = plan.WritesStopped(state, after.Facts, after.Verdict)
	r.Summary.Happened = append(plan.WhatHappened(), outage(r.NoWrites))
	if r.History = listTurns(plan, state); state.Resumes > 0 {
		r.Summary.Happened = append(r.Summary.Happened, msg.M("report.resumed", "n", state.Resumes, "failures", len(state.Whys)))
	}
	for _, run := range after.Closed {
		r.Summary.Happened = append(r.Summary.Happened, msg.M("runs.closed", "run", run))
	}
	r.explainBump(plan, state)
	r.judge(plan, state, after)
	r.Summary.Proved = state.Outcome == engine.OutcomeDone && allProved(r.Summary.Proofs)
	r.Summary.Headline = r.headline()
	r.describeKubernetes(plan.Before.Verdict.Kubernetes.State, after)
	r.Summary.Todo = r.todo(dir, plan, state, after, file)
	r.describeStarVault(after)
	r.files(dir, plan, after)
	r.listRecoveredSnapshot(plan)
	r.listSavedNodes(plan, state)
	r.tookOutGone(file)
	if plan.Undoes != "" {
		r.rolledBack(plan, after)
	}
	return r
}

// judge fills in what holds. A run that ended well proved it in its last step, and
// kept the proofs in its journal; of any other one the facts taken after it tell.
func (r *Report) judge(plan workflows.Opened, state engine.State, after Look) {
	if after.Known {
		r.LookedAt = after.Facts.CollectedAt
		r.Summary.StillDown = plan.StillDown(after.Verdict)
		r.Summary.ClusterState = after.Verdict.State
	}
	switch {
	case state.Outcome == engine.OutcomeDone:
		r.LookedAt = state.Step(verify.StepID).Ended
		r.Summary.Proofs = verify.Read(state.Values)
	case after.Known && plan.Undoes == "":
		r.Summary.Proofs = plan.Judge(after.Facts, after.Verdict)
	}
}

// allProved reports whether every claim was proved.
func allProved(proofs []verify.Proof) bool {
	return len(proofs) > 0 && !slices.ContainsFunc(proofs, func(p verify.Proof) bool { return p.Result != verify.Proved })
}

// timeline fills in the steps and what they changed, and reports whether one
// that destroys was done or may have been.
func (r *Report) timeline(plan workflows.Opened, state engine.State) (destroyed bool) {
	for _, stage := range plan.Stages {
		for _, step := range stage.Steps {
			st := state.Step(step.ID)
			r.Timeline = append(r.Timeline, Step{
				Stage: stage.Title, Title: step.Title, Node: step.Node,
				Status: st.Status, Start: st.Started, End: st.Ended, Error: st.Error, Why: st.Why,
			})
			if step.Effect == remote.Read || st.Status == engine.StatusPending || st.Status == engine.StatusNotDone {
				continue
			}
			text := step.Title.Done()
			switch st.Status {
			case engine.StatusUnknown:
				text = msg.M("report.change.unknown", "what", step.Title)
			case engine.StatusFailed:
				text = msg.M("report.change.failed", "what", step.Title)
			case engine.StatusSkipped:
				text = msg.M("report.change.already", "what", step.Title)
			case engine.StatusDone, engine.StatusPending, engine.StatusNotDone:
			}
			r.Summary.Changes = append(r.Summary.Changes, Change{Node: step.Node, Text: text})
			destroyed = destroyed || step.Effect == remote.Destroy
		}
	}
	return destroyed
}

// headline is the one sentence: proved, or what is not.
func (r *Report) headline() msg.Msg {
	proofs := r.Summary.Proofs
	switch {
	case r.Summary.Proved && r.Procedure == string(nodeops.ProcedureBackup): // which says nothing of the cluster
		return msg.M("report.headline.backup", "time", r.LookedAt.Local().Format(time.TimeOnly))
	case r.Summary.Proved && r.Procedure == string(nodeops.ProcedureFixCause) && len(r.Summary.StillDown) == 0:
		return msg.M("fix.headline", "time", r.LookedAt.Local().Format(time.TimeOnly), "took", duration(r.LookedAt.Sub(r.Started)))
	case r.Summary.Proved && len(r.Summary.StillDown) > 0:
		return msg.M("report.headline.partly", "time", r.LookedAt.Local().Format(time.TimeOnly),
			"others", r.Summary.StillDown)
	case r.Summary.Proved && r.Procedure == string(nodeops.ProcedurePostRestore):
		return msg.M("postrestore.headline", "time", r.LookedAt.Local().Format(time.TimeOnly))
	case r.Summary.Proved:
		return msg.M("report.headline.proved", "time", r.LookedAt.Local().Format(time.TimeOnly),
			"took", duration(r.LookedAt.Sub(r.Started)))
	case r.Outcome != engine.OutcomeDone:
		outcome := r.Outcome
		if outcome == "" {
			outcome = "running"
		}
		return msg.M("report.headline.ended", "outcome", msg.M("cmd.run.outcome."+string(outcome)))
	case len(proofs) == 0:
		return msg.M("report.headline.not-looked")
	}
	missing := []msg.Msg{}
	for _, p := range proofs {
		if p.Result != verify.Proved {
			missing = append(missing, p.Title)
		}
	}
	return msg.M("report.headline.not-proved", "what", missing)
}

// outage says how long nothing could be written, and whether that is known.
func outage(o *workflows.Outage) msg.Msg {
	if o == nil {
		return msg.M("report.writes.kept")
	}
	at := func(t time.Time) string {
		if t.IsZero() {
			return ""
		}
		return t.Local().Format(time.DateTime)
	}
	from, to := at(o.From), at(o.To)
	switch {
	case o.Lasts && o.From.IsZero():
		return msg.M("report.writes.still-unknown")
	case o.Lasts:
		return msg.M("report.writes.still", "from", from)
	case o.To.IsZero() && o.From.IsZero():
		return msg.M("report.writes.unknown")
	case o.To.IsZero():
		return msg.M("report.writes.end-unknown", "from", from)
	case o.From.IsZero():
		return msg.M("report.writes.begin-unknown", "to", to)
	case o.ByRun:
		return msg.M("report.writes.repair", "took", duration(o.To.Sub(o.From)), "from", from, "to", to)
	}
	return msg.M("report.writes.between", "took", duration(o.To.Sub(o.From)), "from", from, "to", to)
}

// duration is a span of time in whole seconds, as people say it.
func duration(d time.Duration) msg.Msg {
	seconds := int(d.Round(time.Second) / time.Second)
	switch {
	case seconds < 60:
		return msg.M("report.seconds", "s", seconds)
	case seconds >= 3600:
		return msg.M("report.hours", "h", seconds/3600, "min", seconds%3600/60)
	}
	return msg.M("report.minutes", "min", seconds/60, "s", seconds%60)
}

// todo is what remains: to be done, to be found out, and what threatens. It is
// empty only where the diagnosis after the run finds nothing wrong.
func (r *Report) todo(dir string, plan workflows.Opened, state engine.State, after Look, file GoneFile) []Todo {
	var todo, later []Todo
	say := func(list ...msg.Msg) {
		for _, m := range list {
			todo = append(todo, Todo{Text: m})
		}
	}
	if r.Outcome == engine.OutcomeDone {
		todo, later = controlPlaneTodo(plan, after)
		todo = append(todo, followUpTodo(plan.FollowUp(after.Facts, after.Verdict), engine.OriginOf(dir).Flags())...)
		say(plan.ListUndoneEdits(state)...)
		say(afterDone(dir, plan, after, file)...)
	} else {
		todo = listWaysOn(dir, plan, state, after)
	}
	say(plan.DescribeSavedEdits(dir, state)...)
	if !after.Known {
		say(adviseDiagnosis(engine.OriginOf(dir).Flags()))
		if r.Outcome == engine.OutcomeDone {
			say(plan.StillToFindOut(after.Verdict)...)
		}
		return append(todo, later...)
	}
	rec, causes := after.Verdict.Recommended, workflows.OpenCauses(after.Facts, after.Verdict)
	if planning.Replaces(rec.Procedure) { // It replaces the data of their nodes too, so their advice comes before it.
		say(causes...)
		causes = nil
	}
	switch {
	case r.Outcome != engine.OutcomeDone && rec.Why.ID == "diagnosis.rec.resume" && rec.Why.Args["run"] == r.Run: // To resume it, which is listed.
	case rec.Procedure != nodeops.ProcedureNone && rec.Procedure != "":
		todo = append(todo, r.recommend(rec, engine.OriginOf(dir).Flags()))
	case (after.Verdict.State != etcdops.ClusterHealthy || len(later) > 0) && !rec.Why.Zero():
		say(rec.Why)
	}
	say(causes...)
	todo = slices.Concat(todo, fixTodo(after.Verdict), later)
	if r.Outcome == engine.OutcomeDone {
		say(plan.StillToFindOut(after.Verdict)...)
	}
	say(threatsLeft(dir, plan, after.Verdict, todo)...)
	return todo
}

// heldBy are the nodes on which a run that stopped keeps etcd from starting.
func heldBy(run string, after Look) []string {
	var nodes []string
	for _, n := range after.Facts.Nodes {
		if n.Service.HeldBy == run {
			nodes = append(nodes, n.Node)
		}
	}
	return nodes
}

// afterDone is what a run that has come to its end leaves to others.
func afterDone(dir string, plan workflows.Opened, after Look, file GoneFile) []msg.Msg {
	return slices.Concat(
		plan.NodesForgotten(after.Facts),
		plan.APIServersLeft(after.Facts),
		plan.ReplaceGone(after.Verdict, engine.OriginOf(dir).Flags()),
		afterGone(plan, file),
		afterRollback(dir, plan),
		afterRescue(plan.Request.Rescue),
		plan.OldAddressesLeft(),
		plan.LeftOnOpenShift(),
	)
}

func afterRescue(r *planning.Rescue) []msg.Msg {
	if r == nil || len(r.ListDoubts()) == 0 {
		return nil
	}
	return []msg.Msg{msg.M("recovery.todo.check", "path", r.Report)}
}

// threatsLeft are those of a verdict, without what todo says already, and better.
func threatsLeft(dir string, plan workflows.Opened, v etcdops.Verdict, todo []Todo) []msg.Msg {
	listed := len(plan.Gone()) > 0 && engine.OriginOf(dir).ClusterFile != "" // afterGone speaks of them
	replace := slices.ContainsFunc(todo, func(t Todo) bool { return strings.HasPrefix(t.Text.ID, "report.todo.replace") })
	stale := slices.ContainsFunc(todo, func(t Todo) bool { return len(t.StaleNodes) > 0 })
	return slices.DeleteFunc(slices.Clone(v.Risks), func(r risk.Risk) bool {
		isOfBackups := slices.Contains([]risk.Kind{risk.OldBackup, risk.PartialBackup, risk.Archive, risk.Unrehearsed}, r.Kind) // They are no part of this run.
		return r.Kind == risk.LostNode && listed || r.Kind == risk.TwoMembers && replace || r.Kind == risk.SilentNode && stale || isOfBackups
	}).ListWarnings()
}

// isReleasedBy reports whether a path is the drop-in with which a run kept a member stopped. Every run uses the same name.
func isReleasedBy(plan workflows.Opened, node, path string) bool {
	before, _ := plan.Before.Facts.NodeByName(node)
	stops := slices.ContainsFunc(plan.Stages, func(stage engine.Stage) bool {
		return slices.ContainsFunc(stage.Steps, func(step engine.Step) bool {
			kind, about := planning.About(step.ID)
			return kind == planning.StepStop && about == node
		})
	})
	return strings.HasSuffix(path, nodeops.ReleasedSuffix) && (stops || !slices.Contains(before.Kept, path))
}

// files says where everything lies: on this machine, and what the run set
// aside on the nodes (its names carry the plan's tag).
func (r *Report) files(dir string, plan workflows.Opened, after Look) {
	if _, err := os.Stat(dir); err == nil { // not that of a run of another machine
		r.Summary.Files = append(r.Summary.Files, File{Title: msg.M("report.file.run"), Path: dir})
	}
	if node, path := plan.Backup(); node != "" && r.Summary.Proved {
		r.Summary.Files = append(r.Summary.Files, File{Title: msg.M("report.file.backup"), Node: node, Path: path})
	}
	if !after.Known || plan.Tag == "" {
		return
	}
	tell := func(title, remove string, n nodeops.NodeFacts, path string) {
		r.Summary.Files = append(r.Summary.Files, File{Title: msg.M(title), Node: n.Node, Path: path})
		// Until the end is proved, the copies and the old data are the way back. Objects that only one
		// member had lie nowhere else.
		only := slices.ContainsFunc(r.Loss.ListSentences(), func(m msg.Msg) bool {
			return strings.HasPrefix(m.ID, "lost.newer") && m.Args["aside"] == path
		})
		if r.Summary.Proved && !only {
			r.Summary.Cleanup = append(r.Summary.Cleanup, Cleanup{Node: n.Node, Line: remove + remote.Quote(path)})
		}
	}
	name := func(title, remove string, paths func(nodeops.NodeFacts) []string) {
		for _, n := range after.Facts.Nodes {
			for _, path := range paths(n) {
				base := filepath.Base(path)
				if strings.Contains(base, plan.Tag) || isReleasedBy(plan, n.Node, path) { // else another run's
					tell(title, remove, n, path)
				}
			}
		}
	}
	name("report.file.aside", "rm -rf -- ", func(n nodeops.NodeFacts) []string { return n.Asides })
	name("report.file.copies", "rm -rf -- ", func(n nodeops.NodeFacts) []string { return n.Runs })
	name("report.file.kept", "rm -- ", func(n nodeops.NodeFacts) []string { return n.Kept })
	for _, n := range after.Facts.Nodes {
		if n.Program != "" {
			tell("report.file.program", "rm -rf -- ", n, n.Program)
		}
	}
}

// listRecoveredSnapshot names the snapshot that a replay or a rescue has made on the operator's machine.
func (r *Report) listRecoveredSnapshot(plan workflows.Opened) {
	if made := plan.Request.IsRecovered(); made && len(plan.Before.Snapshots) > 0 {
		r.Summary.Files = append(r.Summary.Files, File{Title: msg.M("recovery.report.file"), Path: plan.Before.Snapshots[0].Path})
	}
}
