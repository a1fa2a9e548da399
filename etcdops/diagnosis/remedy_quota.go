package diagnosis

import (
	"cmp"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
)

// deferAlarm lets a member that is down be repaired before the NOSPACE alarm that it has raised, and updates the causes
// and the seats in place. The alarm keeps no member down, and a defragmentation needs all of them: as a cause to fix
// first, it would leave each repair waiting for the other.
func deferAlarm(view clusterView, causes causeList, seats seatList) {
	isDeferred := func(c etcdops.Cause) bool {
		s := seats.find(c.Node)
		return c.ID == "nospace-alarm" && s != nil && s.prospect == fixable && !s.node.facts.Endpoint.Answers
	}
	if !view.quorum.Holds || !slices.ContainsFunc(causes, isDeferred) {
		return
	}
	var first, last causeList
	for _, c := range causes {
		if isDeferred(c) {
			c.Outside = false
			last = append(last, c)
		} else {
			first = append(first, c)
		}
	}
	copy(causes, append(first, last...))
	copy(seats, assessMembers(view, causes))
}

// forestallAlarm recommends to defragment where a database is over its quota without an alarm, as after the rejoin of
// the member that raised it. Such a cluster looks healthy only until the next write.
func forestallAlarm(view clusterView, r etcdops.Recommendation) etcdops.Recommendation {
	isOver := func(n nodeops.NodeFacts) bool { return n.Endpoint.Healthy && n.QuotaPercent() >= 100 }
	if !isAllWell(r) || !slices.ContainsFunc(view.facts.Nodes, isOver) {
		return r
	}
	return act(nodeops.ProcedureDefrag, view.nodes.listMemberNodes(), "defrag-before-alarm")
}

// adviseQuota replaces the recommendation to defragment where the live data alone fills the quota. Deleting what has
// leaked comes first; where nothing stands out or no API server could delete it, the quota is raised.
func adviseQuota(f etcdops.Facts, nodes nodeList, causes causeList, r etcdops.Recommendation) etcdops.Recommendation {
	u := f.Usage
	at := slices.IndexFunc(causes, func(c etcdops.Cause) bool { return c.ID == "nospace-alarm" })
	if r.Procedure != nodeops.ProcedureDefrag || !u.Overfull() || at < 0 {
		return r
	}
	n, _ := f.NodeByName(u.Node)
	do := []msg.Msg{msg.M("quota.do.not-enough", "percent", u.LivePercent())}
	why, larger := "quota.rec.by-hand", n.LargerQuota()
	var commands []etcdops.FixCommand
	deletions := u.PlanDeletions()
	node, client, canAsk := findKubectl(f)
	save, snapshot, err := saveBeforeDeleting(f, node)
	switch {
	case len(deletions) > 0 && canAsk && err == nil:
		why, commands = "quota.rec.delete", []etcdops.FixCommand{{Node: node, Line: save}}
		for _, d := range deletions {
			do = append(do, describeDeletion(d)...)
			// A pasted block goes on after an error.
			for _, line := range d.Lines("test -f " + remote.Quote(snapshot) + " && " + client) {
				commands = append(commands, etcdops.FixCommand{Node: node, Line: line})
			}
		}
		if node == "" {
			do = append(do, msg.M("quota.do.context", "client", client))
		}
		if larger > 0 {
			do = append(do, msg.M("quota.do.or-raise", "how", describeRaise(n, larger)))
		}
	case larger > 0:
		do = append(do, msg.M("quota.do.raise", "how", describeRaise(n, larger)))
		if commands = raiseQuota(f, nodes, larger); commands != nil {
			why = "quota.rec.raise"
		}
	default:
		do = append(do, msg.M("quota.do.by-hand"))
	}
	for i := range causes {
		if c := &causes[i]; c.ID == "nospace-alarm" {
			c.Do = do
		}
	}
	if commands != nil {
		causes[at].Commands = append(commands,
			etcdops.FixCommand{Line: "novatui plan defrag --out defrag.json"},
			etcdops.FixCommand{Line: "novatui apply defrag.json --confirm=" + remote.Quote(f.Config.Cluster)})
	}
	return etcdops.Recommendation{Procedure: nodeops.ProcedureFixCause, Nodes: r.Nodes, Why: msg.M(why, "percent", u.LivePercent())}
}

// saveBeforeDeleting returns the command that saves a snapshot where kubectl runs, and the file. Its name has the time,
// so that an older snapshot cannot pass for it.
func saveBeforeDeleting(f etcdops.Facts, node string) (line, file string, err error) {
	name := "before-delete-" + f.CollectedAt.UTC().Format("20060102-150405") + ".db"
	if node == "" {
		return "novatui snapshot save " + name, name, nil
	}
	n, _ := f.NodeByName(node)
	return nodeops.Host{Config: f.Config, Facts: n}.SaveByHand(name, f.Auth.NeedsLogin())
}

func describeDeletion(d etcdops.Deletion) []msg.Msg {
	do := []msg.Msg{msg.M("quota.do.delete", "n", d.Count, "kind", d.Kind, "namespace", d.Namespace, "all", d.Whole, "size", nodeops.SizeText(d.Frees))}
	if d.Writer != "" {
		do = append(do, msg.M("quota.do.stop-writer", "writer", d.Writer))
	}
	return do
}

func describeRaise(n nodeops.NodeFacts, bytes int64) msg.Msg {
	return msg.M("quota.raise", "gib", bytes>>30, "set", n.QuotaSetting(bytes), "path", n.Env.Path)
}

// findKubectl returns where and how to reach an API server. A node's own admin.conf cannot lead to another cluster, as the
// operator's current context can. found is false where every API server was seen not to be ready.
func findKubectl(f etcdops.Facts) (node, client string, found bool) {
	asked, ready := false, false
	for _, n := range f.Nodes {
		asked, ready = asked || n.Readyz.Asked, ready || n.Readyz.OK
		if n.Readyz.OK && n.Endpoint.Healthy && (n.Platform == nodeops.PlatformKubeadm || n.Host.Kubeadm != "") {
			return n.Node, "kubectl --kubeconfig=" + remote.Quote(nodeops.Host{Facts: n}.Path("/etc/kubernetes/admin.conf")), true
		}
	}
	return "", cmp.Or(f.Platform().Traits().Client, "kubectl"), ready || !asked
}

// raiseQuota returns the commands for one member after the other, or nil unless there are some for each.
func raiseQuota(f etcdops.Facts, nodes nodeList, bytes int64) []etcdops.FixCommand {
	var commands []etcdops.FixCommand
	for _, node := range nodes.listMemberNodes() {
		lines := nodeops.Host{Config: f.Config, Facts: nodes.find(node).facts}.RaiseQuota(bytes)
		if lines == nil {
			return nil
		}
		for _, line := range lines {
			commands = append(commands, etcdops.FixCommand{Node: node, Line: line})
		}
	}
	return commands
}
