package report

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows"
)

// describeKubernetes records what the last diagnosis saw of the control plane, which a healthy etcd does not imply.
func (r *Report) describeKubernetes(before etcdops.KubernetesState, after Look) {
	if !r.Summary.Proved || r.Procedure == string(nodeops.ProcedureBackup) {
		return
	}
	k := after.Verdict.Kubernetes
	r.Summary.KubernetesState = k.State
	var failing []string
	for _, n := range k.Nodes {
		if n.API == etcdops.ClaimFailing {
			failing = append(failing, n.Node)
		}
	}
	switch {
	case k.Data == etcdops.DataEmpty && k.State != etcdops.KubernetesAbsent:
		r.Summary.Kubernetes = msg.M("advice.kubernetes.empty")
	case r.Summary.KubernetesFails():
		r.Summary.Kubernetes = msg.M("advice.kubernetes."+string(k.State), "nodes", failing)
	case k.State == etcdops.KubernetesWorking:
		r.Summary.Kubernetes = msg.M("advice.kubernetes.working", "deploys", k.Deploys == etcdops.ClaimWorking)
	// The last probe may have left the control plane out. What was absent before the run is not starting.
	case k.State == etcdops.KubernetesAbsent, before == etcdops.KubernetesAbsent && len(after.Facts.ControlPlane.Nodes) == 0:
		r.Summary.Kubernetes = msg.M("advice.kubernetes.absent")
	default:
		r.Summary.Kubernetes = msg.M("advice.kubernetes.unknown")
	}
}

// describeStarVault records StarVault's state after the run. An API server that a run restarts rejects every OIDC token
// until StarVault serves again, so after a finished run its problems come first.
func (r *Report) describeStarVault(after Look) {
	vault := after.Verdict.StarVault
	r.Summary.StarVault, r.Summary.LoginsFail = vault.States, !vault.Outage.Zero()
	var todo []Todo
	for _, warning := range vault.Warnings() {
		todo = append(todo, Todo{Text: warning})
	}
	if r.Summary.Proved && r.Summary.LoginsFail {
		r.Summary.Todo = append(todo, r.Summary.Todo...)
	} else {
		r.Summary.Todo = append(r.Summary.Todo, todo...)
	}
}

// controlPlaneTodo returns what a finished run leaves to do on the control plane: at once, and after the next repair.
func controlPlaneTodo(plan workflows.Opened, after Look) (now, later []Todo) {
	now = append(listTodo(plan.RestartKubernetes(after.Facts), plan.RestartCommands(after.Facts)), listTodo(plan.RestartWatchers(), nil)...)
	// A rollback brings the fault back. Restarted on an empty cluster, Kubernetes may stop every workload.
	v := after.Verdict
	works := after.Known && !v.Recommended.Unsafe && (v.State == etcdops.ClusterHealthy || v.State == etcdops.ClusterDegraded)
	if plan.Undoes != "" && !works && len(now) > 0 {
		now, later = nil, now
		id := "rollback.todo.later"
		if fix := v.Recommended.Procedure; after.Known && fix != "" && fix != nodeops.ProcedureNone { // Waiting would not help.
			id = "rollback.todo.repair-first"
		}
		later[0].Text = msg.M(id, "what", later[0].Text)
	}
	// Certificates that have expired already are a cause, which has its own commands.
	if !slices.ContainsFunc(v.Causes, func(c etcdops.Cause) bool { return c.ID == "kube-cert-expired" && len(c.Commands) > 0 }) {
		now = append(now, listTodo(plan.OtherCerts(), plan.OtherCertCommands())...)
	}
	return now, later
}

func listTodo(texts []msg.Msg, commands []etcdops.FixCommand) []Todo {
	var todo []Todo
	for _, text := range texts {
		todo = append(todo, Todo{Text: text, Commands: commands})
	}
	return todo
}

// fixTodo returns the open causes that have commands. The same cause on several nodes is one entry.
func fixTodo(v etcdops.Verdict) []Todo {
	var todo []Todo
	for i, c := range v.Causes {
		same := func(o etcdops.Cause) bool { return o.ID == c.ID && workflows.HasFix(o) }
		if !workflows.HasFix(c) || slices.ContainsFunc(v.Causes[:i], same) {
			continue
		}
		var nodes []string
		var commands []etcdops.FixCommand
		for _, o := range v.Causes[i:] {
			if !same(o) {
				continue
			}
			if commands = append(commands, o.Commands...); o.Node != "" {
				nodes = append(nodes, o.Node)
			}
		}
		// Several causes on a node may share the command that plans their fix.
		nodes, commands = slices.Compact(nodes), slices.Compact(commands)
		todo = append(todo, Todo{Text: msg.M("advice.todo.cause", "nodes", nodes, "title", c.Title, "why", c.Why), Commands: commands, IsCause: true})
	}
	return todo
}
