package workflows

import (
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
)

// RestartKubernetes says which control planes have to be restarted after a restore, a salvage or their rollback. An
// API server answers from its cache of the old cluster (docs/dev/etcd.md, "Snapshots"). Those that the run has restarted
// itself are left out.
func (o Opened) RestartKubernetes(f etcdops.Facts) []msg.Msg {
	if !o.leavesRestarts() {
		return nil
	}
	if nodes := o.notRestarted(f); len(nodes) > 0 {
		return []msg.Msg{msg.M("advice.todo.restart", "nodes", nodes)}
	}
	if len(o.restartedAPIs()) > 0 {
		return nil
	}
	// The API servers run elsewhere, in a way that nobody has seen.
	return []msg.Msg{
		msg.M("restore.todo.api", "line", restartEitherWay(nodeops.APIServerName)),
		msg.M("restore.todo.watchers", "line", restartEitherWay(nodeops.Watchers()...)),
	}
}

// RestartWatchers says what else has to be restarted after a rollback. That takes the revision back without compacting, so a
// watch from the restored cluster gets neither events nor an error, even from a restarted API server. The rollback of a
// rebuild leaves no cluster to watch.
func (o Opened) RestartWatchers() []msg.Msg {
	u := (*planning.UndoneRun)(o.Before.Undone)
	if u == nil || u.Rebuild != nil || !u.MayServe() || len(u.BegunOn(planning.StepAPIOff)) == len(u.Hosts()) && len(u.BegunOn("api-on")) == 0 {
		return nil
	}
	return []msg.Msg{msg.M("rollback.todo.watchers")}
}

// RestartCommands returns the commands for RestartKubernetes, on the nodes where the control plane was seen.
func (o Opened) RestartCommands(f etcdops.Facts) []etcdops.FixCommand {
	var commands []etcdops.FixCommand
	for _, node := range o.notRestarted(f) {
		n, _ := f.NodeByName(node)
		commands = append(commands, etcdops.FixCommand{Node: node, Line: restartCommand(n.APIServer, controlPlane()...)})
	}
	return commands
}

func (o Opened) leavesRestarts() bool {
	procedure := nodeops.Procedure(o.Procedure)
	return !o.Afterwards.Zero() && (planning.Replaces(procedure) || procedure == nodeops.ProcedureRollback)
}

// restartedAPIs returns the nodes whose API server the plan starts again.
func (o Opened) restartedAPIs() []string {
	return slices.DeleteFunc(query.NodeNames(o.Before.Facts), func(node string) bool {
		_, step := o.Step(planning.StepID("api-on", node))
		return step == nil
	})
}

// notRestarted returns the nodes with an API server that needs a restart and did not get one from the run.
func (o Opened) notRestarted(f etcdops.Facts) []string {
	var nodes []string
	for _, n := range f.Nodes {
		if o.leavesRestarts() && n.APIServer != "" && !slices.Contains(o.restartedAPIs(), n.Node) {
			nodes = append(nodes, n.Node)
		}
	}
	return nodes
}

func controlPlane() []string { return append([]string{nodeops.APIServerName}, nodeops.Watchers()...) }

// restartCommand restarts parts of the control plane. The kubelet replaces a removed container at once, whereas a
// stopped one waits out its back-off of up to five minutes.
func restartCommand(how nodeops.APIServer, parts ...string) string {
	if how == nodeops.APIServerUnit {
		return "systemctl restart " + strings.Join(parts, " ")
	}
	return "crictl ps -a -q --name '^(" + strings.Join(parts, "|") + ")$' | xargs -r crictl rm -f"
}

func restartEitherWay(parts ...string) msg.Msg {
	return msg.M("restore.todo.either", "unit", restartCommand(nodeops.APIServerUnit, parts...), "pod", restartCommand(nodeops.APIServerPod, parts...))
}

// NodesForgotten tells after a restore which nodes have joined since the snapshot was taken.
// Kubernetes does not know them any more, and a kubelet registers its node only when it
// starts.
func (o Opened) NodesForgotten(f etcdops.Facts) []msg.Msg {
	if !planning.Replaces(o.Request.Procedure) || len(f.Kubernetes.Nodes) == 0 {
		return nil
	}
	registered := query.HeartbeatNames(f.Kubernetes.Nodes)
	before := query.HeartbeatNames(o.Before.Facts.Kubernetes.Nodes)
	// No member may have answered before. The masters are known all the same: a node has its
	// machine's name, unless all have others.
	if masters := mastersOf(f); slices.ContainsFunc(masters, func(m string) bool { return slices.Contains(registered, m) }) {
		before = append(before, masters...)
	}
	slices.Sort(before)
	forgotten := slices.DeleteFunc(slices.Compact(before), func(n string) bool { return slices.Contains(registered, n) })
	if len(forgotten) == 0 {
		return nil
	}
	return []msg.Msg{msg.M("restore.todo.forgotten", "nodes", forgotten)}
}

// mastersOf are the names of the machines on which a kubelet runs an API server.
func mastersOf(f etcdops.Facts) []string {
	var names []string
	for _, n := range f.Nodes {
		if n.API.Running() && n.Host.Hostname != "" {
			names = append(names, strings.ToLower(n.Host.Hostname))
		}
	}
	return names
}
