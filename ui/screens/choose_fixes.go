package screens

import (
	"cmp"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/dataloss"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/planterms"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows"
)

// fix is a row of the Fix panel. A restore or a rebuild may have two: with a recovery, and from the snapshot alone.
type fix struct {
	workflows.Assessed
	Recovery    etcdops.Recovery
	Recommended bool
	// isSourceOnly marks the restore from the snapshot alone, which discards the later writes.
	isSourceOnly bool
}

// fixID identifies a row while fresh facts change the order.
type fixID struct {
	Procedure nodeops.Procedure
	Recovery  etcdops.Recovery
}

// id returns the row's ID.
func (f fix) id() fixID { return fixID{f.Procedure, f.Recovery} }

// needsSnapshot reports whether the fix starts from a snapshot that the operator can choose.
func (f fix) needsSnapshot() bool {
	return f.Procedure == nodeops.ProcedureRestore && f.Recovery != etcdops.RecoveryRescue
}

// isChecked reports whether the row's recovery may run unasked, to find out what it loses.
func (f fix) isChecked() bool {
	return f.Recovery != "" && f.Recommended && f.Verdict != workflows.Blocked
}

// isAdvice reports whether the row has no plan: there is nothing to do, or its cause has no actions.
func (f fix) isAdvice() bool { return byHand(f.Procedure) && len(f.Guards) == 0 }

// isManual reports whether the operator performs the fix by hand, following a runbook.
func (f fix) isManual() bool { return f.Runbook != "" }

// applyRunbookVerdicts returns the procedures with the verdict of each runbook as their own. That one is always blocked,
// for the scripts that read it as "apply will run".
func applyRunbookVerdicts(assessed []workflows.Assessed) []workflows.Assessed {
	assessed = slices.Clone(assessed)
	for i, a := range assessed {
		assessed[i].Verdict = cmp.Or(a.Runbook, a.Verdict)
	}
	return assessed
}

// listFixes returns the recommended fix, then those that are allowed, need a confirmation, and are blocked. A recommendation
// that novatui does not run (fix the cause) is a row too. source is as for workflows.AssessRecovery.
func listFixes(f etcdops.Facts, v etcdops.Verdict, assessed []workflows.Assessed, source nodeops.Snapshot) []fix {
	r := v.Recommended
	if r.Procedure != "" && !slices.ContainsFunc(assessed, func(a workflows.Assessed) bool { return a.Procedure == r.Procedure }) {
		assessed = append([]workflows.Assessed{{Procedure: r.Procedure, Nodes: r.Nodes, Verdict: workflows.Allowed, Why: r.Why}}, assessed...)
	}
	var list []fix
	for _, a := range assessed {
		isRecommended := a.Procedure == r.Procedure
		recovery := workflows.AssessRecovery(f, v, a.Procedure, source)
		if recovery != "" {
			list = append(list, fix{Assessed: a, Recovery: recovery, Recommended: isRecommended})
		}
		if recovery == "" || isRecommended {
			list = append(list, fix{Assessed: a, Recommended: isRecommended && recovery == "", isSourceOnly: recovery != ""})
		}
	}
	slices.SortStableFunc(list, func(a, b fix) int { return cmp.Compare(a.rank(), b.rank()) })
	return list
}

func (f fix) rank() int {
	switch {
	case f.Recommended:
		return 0
	case f.isSourceOnly && f.Verdict != workflows.Blocked:
		return 1
	case f.Verdict == workflows.Allowed:
		return 2
	case f.Verdict == workflows.Confirm:
		return 3
	}
	return 4
}

// formatName returns what the panel calls the fix, in a cluster of some state.
func (f fix) formatName(p *text.Printer, state etcdops.ClusterState) string {
	switch {
	case f.Recovery != "" && f.Procedure == nodeops.ProcedureRebuild:
		return p.T("recovery.fix.rebuild")
	case f.Recovery != "":
		return p.T("recovery.fix." + string(f.Recovery))
	case f.isSourceOnly && f.needsSnapshot():
		return p.T("recovery.fix.snapshot-only")
	case f.isSourceOnly:
		return p.T("recovery.fix.backup-only")
	case f.Procedure == nodeops.ProcedureFixCause && f.isAdvice():
		return p.T("fix.purpose.by-hand")
	case f.Procedure == nodeops.ProcedureNone && state != etcdops.ClusterHealthy:
		return p.T("ui.incident.wait")
	}
	return p.Or("ui.purpose."+string(f.Procedure), p.T("ui.procedure."+string(f.Procedure)))
}

// formatArguments returns the fix as `novatui plan` takes it.
func (f fix) formatArguments() string {
	if f.Recovery == etcdops.RecoveryRescue {
		return string(f.Procedure) + " --rescue"
	}
	return string(f.Procedure)
}

// explain returns what sets a row apart from the other restore; zero if there is none.
func (f fix) explain() msg.Msg {
	switch {
	case f.Recovery == etcdops.RecoveryRescue:
		return msg.M("recovery.why.rescue")
	case f.Recovery == etcdops.RecoveryReplay:
		return msg.M("loss.why.replay")
	case f.isSourceOnly:
		return msg.M("recovery.why.snapshot-only")
	}
	return msg.Msg{}
}

// describeRecovery returns what a fix with a recovery does.
func (f fix) describeRecovery() msg.Msg {
	if f.Procedure == nodeops.ProcedureRebuild {
		return msg.M("recovery.runbook.rebuild")
	}
	return msg.M("recovery.runbook." + string(f.Recovery))
}

// formatLoss returns the cell for what the fix loses. Only the recommended fix is green, so that one which loses nothing
// because it mends nothing does not look better.
func (f fix) formatLoss(p *text.Printer, loss dataloss.Statement, now time.Time) cell {
	label, age := loss.Label(), now.Sub(loss.After)
	switch {
	case loss.Kind == dataloss.None && !f.Recommended && f.Recovery == "":
		return cell{p.S(label), theme.Dim}
	case f.Recovery != "" && loss.Reason.ID == "loss.reason.not-run."+string(f.Recovery):
		return cell{p.T("loss.label.unchecked"), theme.Dim}
	case !loss.IsLabelABound():
	case !loss.After.IsZero() && age >= 10*time.Minute: // Younger data of two sources would get the same label.
		isBound := loss.Reason.ID == "loss.reason.none-seen" || loss.Seen.ByHeartbeat
		if !isBound { // Yesterday's backup is 24h old for a quarter of an hour.
			age -= age / 100
		}
		label = msg.M("ui.incident.loss.since", "d", p.AgeAtMost(age), "bound", isBound)
	case loss.Seen.Writes > 0:
		label = msg.M("loss.label.at-least", "n", loss.Seen.Writes)
	case f.Recovery != "" && loss.AfterRevision > 0:
		label = msg.M("loss.label.after-revision", "revision", loss.AfterRevision)
	case !loss.After.IsZero(): // A count of seconds would seem to grow while it is read.
		label = msg.M("ui.incident.loss.after", "time", loss.After.In(now.Location()).Format("15:04"))
	}
	return cell{p.S(label), planterms.ColourLoss(loss)}
}
