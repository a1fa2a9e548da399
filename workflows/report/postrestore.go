package report

import (
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/postrestore"
)

// maxNamedWorkers bounds the names in a sentence: a cluster may have thousands.
const maxNamedWorkers = 20

// followUpTodo returns what Kubernetes needs after a restore. flags name the cluster on a command line.
func followUpTodo(left postrestore.FollowUp, flags string) []Todo {
	var todo []Todo
	command := strings.TrimSpace("novatui plan " + string(nodeops.ProcedurePostRestore) + " " + flags)
	if left.Offered {
		text := msg.M("postrestore.todo.offer", "planes", left.ControlPlanes, "kubelets", left.Kubelets, "line", command)
		todo = append(todo, Todo{Text: text, Procedure: nodeops.ProcedurePostRestore})
	}
	if n := len(left.Stale); n > 0 {
		text := msg.M("postrestore.todo.stale", "count", n, "line", command+" --delete-node "+strings.Join(left.Stale, ","))
		todo = append(todo, Todo{Text: text, Procedure: nodeops.ProcedurePostRestore, StaleNodes: left.Stale})
	}
	if n := len(left.Workers); n > 0 {
		named := left.Workers[:min(n, maxNamedWorkers)]
		todo = append(todo, Todo{Text: msg.M("postrestore.todo.workers", "nodes", named, "more", n-len(named))})
	}
	for _, name := range left.Unmarked {
		todo = append(todo, Todo{Text: msg.M("postrestore.todo.unmarked", "name", name, "quoted", remote.Quote(name))})
	}
	if left.NeedsBackup {
		todo = append(todo, Todo{Text: msg.M("postrestore.todo.backup", "line", workflows.FormatBackupCommand(left.LastBackup, flags))})
	}
	return todo
}

// listSavedNodes adds the YAML of the Node objects that the run has saved to the report's files.
func (r *Report) listSavedNodes(plan workflows.Opened, state engine.State) {
	for _, saved := range plan.SavedNodes(state) {
		r.Summary.Files = append(r.Summary.Files, File{Title: msg.M("postrestore.file.node", "name", saved.Name), Node: saved.Node, Path: saved.Path})
	}
}

// explainBump says why the revision of a restored cluster is far above its snapshot's, which looks like corruption.
func (r *Report) explainBump(plan workflows.Opened, state engine.State) {
	if from, to := plan.RevisionJump(state.Values); state.Outcome == engine.OutcomeDone && to > from {
		r.Summary.Happened = append(r.Summary.Happened, msg.M("report.revision-bump", "from", from, "to", to))
	}
}

// ExplainRevision returns the sentence about the revision's jump; zero if there was none.
func (s Summary) ExplainRevision() msg.Msg {
	for _, m := range s.Happened {
		if m.ID == "report.revision-bump" {
			return m
		}
	}
	return msg.Msg{}
}
