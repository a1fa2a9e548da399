package runbook

import (
	"cmp"
	"path"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/distro"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
)

// WarningKind is a danger that shows while a runbook is followed.
type WarningKind string

// The warnings.
const (
	SecondCluster WarningKind = "second-cluster"
	DataMissing   WarningKind = "data-missing"
	StillRunning  WarningKind = "still-running"
	OldMember     WarningKind = "old-member"
)

// Warning is a danger on a node. Text says what was seen and what to do.
type Warning struct {
	Kind WarningKind
	Node string
	Text msg.Msg
}

// listWarnings returns the gravest danger on each node.
func (o observer) listWarnings() []Warning {
	var warnings []Warning
	for _, n := range o.facts.Nodes {
		stop := formatStop(o.facts.Platform(), n)
		add := func(kind WarningKind, text msg.Msg) { warnings = append(warnings, Warning{kind, n.Node, text}) }
		switch {
		case o.isSecondCluster(n):
			add(SecondCluster, msg.M("runbook.warning.second-cluster", "node", n.Node, "command", stop))
		case o.cameUpEmpty(n):
			add(DataMissing, msg.M("runbook.warning.data-missing", "node", n.Node, "revision", n.Endpoint.Revision, "wanted", o.Goal.Revision, "command", stop))
		case o.isOldMember(n):
			add(OldMember, msg.M("runbook.warning.old-member", "node", n.Node, "command", stop))
		case o.outlivesUnit(n):
			add(StillRunning, msg.M("runbook.warning.still-running", "node", n.Node))
		}
	}
	return warnings
}

// isSecondCluster reports whether a node's member is alone, or new and in another cluster than the seed.
func (o observer) isSecondCluster(n nodeops.NodeFacts) bool {
	own, seed := n.Endpoint, o.node(o.Goal.Seed).Endpoint
	if n.Node == o.Goal.Seed || !own.Answers || len(o.Goal.Nodes) < 2 {
		return false
	}
	isAlone := own.Healthy && len(own.OwnMembers) == 1 && lists(own, own.MemberID)
	isNew := own.MemberID != o.findOldID(n.Node) && o.findOldID(n.Node) != ""
	return isAlone || isNew && seed.Answers && own.ClusterID != seed.ClusterID
}

// cameUpEmpty also covers a seed that lost its data in another way than by the runbook, after it was stopped.
func (o observer) cameUpEmpty(n nodeops.NodeFacts) bool {
	if n.Node != o.Goal.Seed || !o.Goal.Replaces || !n.Endpoint.Answers || !n.Endpoint.Healthy || !o.lacksData(n.Endpoint) {
		return false
	}
	return o.isSeedReplaced() || o.wasObserved(Stopped, n.Node)
}

// isOldMember reports whether a node responds as the member that the new cluster, or the removal, has left behind.
func (o observer) isOldMember(n nodeops.NodeFacts) bool {
	isLeftBehind := o.wasObserved(Removed, n.Node) || o.wasObserved(Reset, o.Goal.Seed) || o.isSeedReplaced()
	return isLeftBehind && n.Endpoint.Answers && n.Endpoint.MemberID == o.findOldID(n.Node)
}

// outlivesUnit leaves out the seed from its backup on, because the vendor's reset runs etcd without the unit.
func (o observer) outlivesUnit(n nodeops.NodeFacts) bool {
	isResetting := n.Node == o.Goal.Seed && o.wasObserved(Renamed, n.Node)
	isReplaced := slices.ContainsFunc(o.Steps, func(s Step) bool { return s.Effect.Kind == Renamed && s.Effect.Node == n.Node })
	return isReplaced && !isResetting && n.Reachable && n.Service.Down() && runsEtcd(n)
}

func (o observer) wasObserved(kind EffectKind, node string) bool {
	return slices.ContainsFunc(o.Steps, func(s Step) bool {
		return s.Effect.Kind == kind && s.Effect.Node == node && o.progress[s.ID] == Observed
	})
}

// findOldID returns the ID of the member that the runbook replaces on a node, or "".
func (o observer) findOldID(node string) string {
	for _, s := range o.Steps {
		if s.Effect.Kind == Joined && s.Effect.Node == node {
			return cmp.Or(s.Effect.MemberID, o.Goal.OldMembers[node])
		}
	}
	return o.Goal.OldMembers[node]
}

// formatStop returns the command that stops a node's etcd at once.
func formatStop(p nodeops.Platform, n nodeops.NodeFacts) string {
	layout := p.Traits().Distro
	if layout == nil {
		return ""
	}
	stop := "systemctl disable --now " + remote.Quote(cmp.Or(n.Distro.Unit, layout.Unit))
	if killall := FormatKillall(layout, n.Distro); killall != "" {
		stop += " && " + killall
	}
	return stop
}

// FormatKillall returns the command that stops an etcd in a static pod, which outlives the unit; "" where there is none.
// The script finds the pods by the variable alone (rancher/rke2, bundle/bin/rke2-killall.sh).
func FormatKillall(l *distro.Layout, f distro.Facts) string {
	if l.Hosting != distro.HostingPod {
		return ""
	}
	script := remote.Quote(path.Join(path.Dir(f.Program), l.Killall))
	if f.DataDir == "" || f.DataDir == l.DataDir {
		return script
	}
	return l.EnvPrefix + "DATA_DIR=" + remote.Quote(f.DataDir) + " " + script
}
