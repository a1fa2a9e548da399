package report

import (
	"maps"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

// recommend returns the to-do for the fix that the diagnosis after the run recommends. It has no command while the run
// is open, because that has to be resumed or rolled back first.
func (r *Report) recommend(rec etcdops.Recommendation, flags string) Todo {
	text := msg.M("report.todo.procedure", "why", rec.Why)
	// The causes that fix-cause repairs are listed with their commands.
	hasCommand := slices.Contains(workflows.Repairs(), string(rec.Procedure)) && rec.Procedure != nodeops.ProcedureFixCause
	if hasCommand && r.Outcome == engine.OutcomeDone {
		text.Args["line"] = strings.TrimSpace("novatui repair " + flags)
	}
	return Todo{Text: text, Procedure: rec.Procedure, Nodes: rec.Nodes}
}

// leadToCluster gives the cluster's flags to the sentences whose command reads a source. A plan does not know them.
func leadToCluster(sentences []msg.Msg, flags string) {
	for i, m := range sentences {
		if _, hasSource := m.Args["source"]; hasSource && flags != "" {
			sentences[i].Args = maps.Clone(m.Args)
			sentences[i].Args["flags"] = flags
		}
	}
}

// adviseDiagnosis returns the to-do for a run after which nobody has looked at the cluster.
func adviseDiagnosis(flags string) msg.Msg {
	if flags == "" {
		return msg.M("report.todo.look")
	}
	return msg.M("report.todo.look-at", "flags", flags)
}
