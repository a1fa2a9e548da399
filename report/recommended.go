package report

import (
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

// recommend returns the to-do for the fix that the diagnosis after the run recommends. It has no command while the run
// is open, because that has to be resumed or rolled back first.
func (r *Report) recommend(rec etcdops.Recommendation, flags string) Todo {
	text := msg.M("report.todo.procedure", "why", rec.Why)
	if line := formatPlanCommand(rec, flags); line != "" && r.Outcome == engine.OutcomeDone {
		text.Args["line"] = line
	}
	return Todo{Text: text, Procedure: rec.Procedure, Nodes: rec.Nodes}
}

// formatPlanCommand returns the command that plans a recommendation; empty if the recommendation does not determine it.
func formatPlanCommand(rec etcdops.Recommendation, flags string) string {
	// The causes that fix-cause repairs are listed with their commands.
	if !slices.Contains(workflows.Repairs(), string(rec.Procedure)) || rec.Procedure == etcdops.ProcedureFixCause {
		return ""
	}
	words := []string{"novatui plan", string(rec.Procedure)}
	if rec.Procedure == etcdops.ProcedureRestore && rec.Recovery != etcdops.RecoveryRescue {
		if rec.Snapshot == "" {
			return ""
		}
		words = append(words, "--snapshot", remote.Quote(rec.Snapshot))
	}
	if rec.Recovery != "" {
		words = append(words, "--"+string(rec.Recovery))
	}
	if workflows.ScopeOf(rec.Procedure) != workflows.AllNodes {
		for _, node := range rec.Nodes {
			words = append(words, "--node", remote.Quote(node))
		}
	}
	return strings.TrimSpace(strings.Join(append(words, flags), " "))
}

// adviseDiagnosis returns the to-do for a run after which nobody has looked at the cluster.
func adviseDiagnosis(flags string) msg.Msg {
	if flags == "" {
		return msg.M("report.todo.look")
	}
	return msg.M("report.todo.look-at", "flags", flags)
}
