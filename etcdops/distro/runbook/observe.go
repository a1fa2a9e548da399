package runbook

import (
	"path"
	"slices"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
)

// Status is what is known about a step.
type Status string

// The statuses.
const (
	// NotYet means that the node was probed and does not show the effect.
	NotYet Status = "not-yet"
	// Observed means that the effect was seen. It is final.
	Observed Status = "observed"
	// Unknown means that the node could not be probed, or that the step has no effect that a probe can see.
	Unknown Status = "unknown"
)

// Progress has the status of each step by its ID. It is nil before the first observation.
type Progress map[string]Status

// Observe returns the progress after fresh facts, and the dangers that those show. It does not modify prev.
func (r Runbook) Observe(prev Progress, f etcdops.Facts) (Progress, []Warning) {
	o := observer{Runbook: r, facts: f, progress: Progress{}}
	for _, s := range r.Steps {
		status := prev[s.ID]
		if status != Observed {
			status = o.evaluate(s.Effect)
		}
		o.progress[s.ID] = status
	}
	return o.progress, o.listWarnings()
}

// FindCurrent returns the index of the step to perform next, or len(r.Steps) at the end. That is the one after the last
// observed step, unless an earlier one of the same kind, such as the stop of another node, is still open.
func (r Runbook) FindCurrent(p Progress) int {
	next := len(r.Steps)
	for next > 0 && p[r.Steps[next-1].ID] != Observed {
		next--
	}
	for i, s := range r.Steps[:next] {
		if p[s.ID] == NotYet && s.Effect.Kind == r.Steps[next-1].Effect.Kind {
			return i
		}
	}
	return next
}

// CountObservable returns the number of steps that have an effect which a probe can see.
func (r Runbook) CountObservable() (n int) {
	for _, s := range r.Steps {
		if s.Effect.Kind != "" {
			n++
		}
	}
	return n
}

// IsStopped reports whether a node shows the effect Stopped.
func IsStopped(n nodeops.NodeFacts) bool {
	return n.Reachable && n.Service.Down() && n.Service.Enabled != "enabled" && !runsEtcd(n)
}

func runsEtcd(n nodeops.NodeFacts) bool {
	return n.Endpoint.Answers || n.Endpoint.PeerAnswers || len(n.Data.Holders) > 0 ||
		slices.ContainsFunc(n.Ports, func(p etcdconf.PortFact) bool { return p.Listening && p.Use == "peer" })
}

func isVoting(e nodeops.EndpointFacts) bool { return e.Answers && e.Healthy && !e.Learner }

func lists(e nodeops.EndpointFacts, id string) bool {
	return slices.ContainsFunc(e.OwnMembers, func(m nodeops.Member) bool { return m.ID == id })
}

// hasBackup compares names only, since the probe resolves symbolic links.
func hasBackup(n nodeops.NodeFacts, backup string) bool {
	return slices.ContainsFunc(n.Asides, func(dir string) bool { return path.Base(dir) == path.Base(backup) })
}

// observer evaluates one set of facts.
type observer struct {
	Runbook
	facts    etcdops.Facts
	progress Progress
}

func (o observer) node(name string) nodeops.NodeFacts {
	n, _ := o.facts.NodeByName(name)
	return n
}

func (o observer) evaluate(e Effect) Status {
	needed := []string{e.Node}
	switch e.Kind {
	case "":
		return Unknown
	case Removed:
		needed = []string{o.Goal.Seed}
	case Joined:
		needed = append(needed, o.Goal.Seed)
	case Healthy:
		needed = o.Goal.Nodes
	default:
	}
	switch {
	case slices.ContainsFunc(needed, func(node string) bool { n := o.node(node); return !n.Reachable || !n.Service.Seen() }):
		return Unknown
	case o.showsFiles(e) || o.showsUnit(e) || o.showsMembership(e):
		return Observed
	}
	return NotYet
}

func (o observer) showsFiles(e Effect) bool {
	switch n := o.node(e.Node); e.Kind {
	case Staged:
		return slices.Contains(n.Distro.Staged, e.Path)
	case Renamed:
		return hasBackup(n, e.Path)
	case Pointed:
		return n.Distro.Value("server") == e.URL
	case Reset: // The step that makes the backup also renames an earlier flag, or the data where there is no flag.
		layout := n.Platform.Traits().Distro
		isFlagged := n.Distro.ResetFlag != "" || layout != nil && layout.ResetFlag == ""
		return hasBackup(n, e.Path) && isFlagged && n.HasLog() && !runsEtcd(n) || o.servesNewCluster()
	default:
		return false
	}
}

func (o observer) showsUnit(e Effect) bool {
	n := o.node(e.Node)
	isNew := n.Service.Up() && n.Service.MainPID != 0 && n.Service.MainPID != e.PID
	switch e.Kind {
	case Stopped:
		return IsStopped(n)
	case Restarted:
		return isNew && n.Service.Running() && isVoting(n.Endpoint)
	case Starting: // A crash loop changes the process too, but only a start by hand resets the count.
		return isNew && (n.Service.Restarts == 0 || isVoting(n.Endpoint))
	default:
		return false
	}
}

func (o observer) showsMembership(e Effect) bool {
	own, seed := o.node(e.Node).Endpoint, o.node(o.Goal.Seed).Endpoint
	switch e.Kind {
	case Removed:
		return isVoting(seed) && len(seed.OwnMembers) > 0 && !lists(seed, e.MemberID)
	case Serving:
		return o.servesNewCluster() && !o.lacksData(seed)
	case Joined:
		return isVoting(own) && own.MemberID != e.MemberID && lists(seed, own.MemberID) && lists(own, seed.MemberID) &&
			(!o.Goal.Replaces || o.servesNewCluster())
	case Healthy:
		return o.isRepaired() && o.isOneCluster() && !o.lacksData(seed)
	default:
		return false
	}
}

// isSeedReplaced reports whether the seed's etcd responds, and has left the old cluster. Cluster and member IDs cannot
// tell: they derive from the peer address, and so may be the old ones again.
func (o observer) isSeedReplaced() bool {
	seed := o.node(o.Goal.Seed)
	i := slices.IndexFunc(o.Steps, func(s Step) bool { return s.Effect.Kind == Serving })
	if i < 0 || !hasBackup(seed, o.Steps[i].Effect.Path) || !seed.Endpoint.Answers || len(seed.Endpoint.OwnMembers) == 0 {
		return false
	}
	for _, id := range o.Goal.OldMembers {
		if lists(seed.Endpoint, id) {
			return false
		}
	}
	return true
}

// servesNewCluster also requires the unit, because the vendor's reset runs an etcd of its own.
func (o observer) servesNewCluster() bool {
	seed := o.node(o.Goal.Seed)
	return o.isSeedReplaced() && seed.Service.Up() && isVoting(seed.Endpoint)
}

// lacksData reports whether a member serves less than the runbook restores, or another Kubernetes.
func (o observer) lacksData(e nodeops.EndpointFacts) bool {
	k, uid := e.Kubernetes, o.Goal.KubernetesUID
	return e.Revision < o.Goal.Revision || uid != "" && (k.Known() && k.UID != uid || k.Absent || k.Orphaned)
}

// isRepaired reports whether every step that starts a member was observed.
func (o observer) isRepaired() bool {
	return !slices.ContainsFunc(o.Steps, func(s Step) bool {
		return slices.Contains([]EffectKind{Restarted, Starting, Serving, Joined}, s.Effect.Kind) && o.progress[s.ID] != Observed
	})
}

// isOneCluster reports whether all nodes of the goal are healthy voters that list each other.
func (o observer) isOneCluster() bool {
	for _, node := range o.Goal.Nodes {
		e := o.node(node).Endpoint
		if !isVoting(e) || slices.ContainsFunc(o.Goal.Nodes, func(other string) bool { return !lists(e, o.node(other).Endpoint.MemberID) }) {
			return false
		}
	}
	return true
}
