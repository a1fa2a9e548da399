package diagnosis

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane/change"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/risk"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/remote"
)

// listRisks returns what will hurt next, on members that work too. absent are the nodes that withoutAbsent left out.
func listRisks(view clusterView, causes causeList, seats seatList, absent []string) risk.List {
	var list risk.List
	for _, c := range view.nodes {
		n := c.facts
		if !n.Reachable {
			continue
		}
		if n.Practised() {
			list = append(list, risk.New(risk.Drill, msg.M("threat.drill", "node", n.Node), n.Node).FixedBy("drill undo"))
		}
		list = append(list, diskSoon(causes, n)...)
		if n.Endpoint.Answers && len(n.Env.Values) == 0 && n.Env.Path != "" {
			list = append(list, risk.New(risk.UnreadableConfig, msg.M("threat.settings", "node", n.Node, "path", n.Env.Path), n.Node))
		}
		list = append(list, ofRelease(n)...)
		list = append(list, peerURLSoon(view.facts, view.data.hashes, causes, c)...)
		if len(view.facts.OutOfSpace()) == 0 { // otherwise that is the cause
			list = append(list, quotaSoon(n, view.facts.Usage)...)
		}
		list = append(list, certsSoon(n, c.now())...)
		list = append(list, warnOfRestart(view.facts, n)...)
	}
	if q := view.quorum; q.Voters == 2 && q.Healthy == 2 && len(seats.listLearners()) == 0 {
		list = append(list, risk.New(risk.TwoMembers, msg.M("threat.two")))
	}
	platform := view.facts.Platform().Traits()
	list = append(list, warnOfConfiguredMembers(view)...)
	requests := view.facts.Kubernetes.Requests
	for _, r := range requests[:min(len(requests), enough)] {
		list = append(list, risk.New(risk.CertificateRequest, msg.M("threat.request", "by", r.By, "name", r.Name, "client", platform.AdminClient)))
	}
	if more := len(requests) - enough; more > 0 {
		list = append(list, risk.New(risk.CertificateRequest, msg.M("threat.requests", "n", more, "client", platform.Client)))
	}
	for _, node := range absent {
		list = append(list, risk.New(risk.LostNode, msg.M("threat.given-up", "node", node), node))
	}
	return list
}

// describeSilentKubelets names the nodes that have stopped reporting to Kubernetes, unless a fault on them explains that:
// the kubelet of a control-plane node may report through that node's own API server. A node that was just probed is not lost.
func describeSilentKubelets(view clusterView, k etcdops.KubernetesVerdict) risk.List {
	harmless := []etcdops.Layer{"", etcdops.LayerControllerManager, etcdops.LayerScheduler}
	isBroken := func(c *nodeCase) bool {
		return c.isControlPlaneDown() || slices.ContainsFunc(k.Nodes, func(n etcdops.KubernetesNode) bool {
			return n.Node == c.facts.Node && !slices.Contains(harmless, n.BrokenLayer)
		})
	}
	var restarted, others []string
	mayBeLost := ""
	for _, name := range view.facts.Kubernetes.SilentNodes() {
		at := slices.IndexFunc(view.nodes, func(c *nodeCase) bool {
			return c.facts.Reachable && (etcdops.IsSameMachine(c.facts.Host.Hostname, name) || etcdops.IsSameMachine(c.facts.Node, name))
		})
		switch {
		case at < 0:
			others, mayBeLost = append(others, name), cmp.Or(mayBeLost, remote.Quote(name))
		case isBroken(view.nodes[at]):
		case hasJustStarted(view.nodes[at].facts):
			restarted = append(restarted, name)
		default:
			others = append(others, name)
		}
	}
	var list risk.List
	if len(restarted) > 0 {
		list = append(list, risk.New(risk.InProgress, msg.M("threat.node-silent-restarted", "nodes", restarted, "client", view.facts.Platform().Traits().Client), restarted...))
	}
	if len(others) > 0 {
		list = append(list, risk.New(risk.SilentNode, msg.M("threat.node-silent", "nodes", shortened(others), "first", mayBeLost, "client", view.facts.Platform().Traits().Client), others...))
	}
	return list
}

// hasJustStarted reports whether a node's etcd started so recently that its kubelet may still be backing off.
func hasJustStarted(n nodeops.NodeFacts) bool {
	const reconnectSeconds = 120
	return n.Service.Up() && n.Service.SinceSeconds > 0 && n.Service.SinceSeconds < reconnectSeconds
}

// isControlPlaneDown reports whether a node's etcd member or its API server was seen not to serve.
func (c *nodeCase) isControlPlaneDown() bool {
	return c.listed && !c.healthy || c.facts.Bare() && !c.notNeeded || c.facts.Readyz.Asked && !c.facts.Readyz.OK
}

// diskSoon is what is to be said of a disk that is nearly full.
func diskSoon(causes causeList, n nodeops.NodeFacts) risk.List {
	for _, d := range []nodeops.DirFacts{n.Data, n.WAL} { // the WAL mostly lies on the same disk
		if d.TotalBytes <= 0 || d.Error != "" {
			continue
		}
		if full := (d.TotalBytes - d.FreeBytes) * 100 / d.TotalBytes; full >= nodeops.FullSoonPercent {
			return append(risk.List{risk.New(risk.Disk, msg.M("threat.disk", "node", n.Node, "percent", full, "path", d.Path), n.Node)}, largeThere(causes, n)...)
		}
	}
	return nil
}

// largeThere names what takes most of the room of a disk that is about to be full. Of one that
// is full already the cause tells it.
func largeThere(causes causeList, n nodeops.NodeFacts) risk.List {
	if causes.has(n.Node, "disk-full") {
		return nil
	}
	var large []msg.Msg
	for _, u := range n.Room.Uses[:min(3, len(n.Room.Uses))] {
		large = append(large, msg.M("relieve.use", "path", u.Path, "size", nodeops.SizeText(u.Bytes)))
	}
	if len(large) == 0 {
		return nil
	}
	return risk.List{risk.New(risk.Disk, msg.M("relieve.large", "node", n.Node, "what", large), n.Node)}
}

// peerURLSoon is what is to be said of a wrong peer URL before it is in the way.
func peerURLSoon(f etcdops.Facts, hashes hashComparison, causes causeList, c *nodeCase) risk.List {
	if listens, other := otherPeerURL(f, c); !other || !listens || causes.provesBadData(c.facts.Node, hashes) {
		return nil
	}
	return risk.List{risk.New(risk.PeerURL, msg.M("threat.peer-url", "node", c.facts.Node, "member", c.memberName(),
		"own", c.facts.Env.PeerURLs(), "known", c.member.PeerURLs), c.facts.Node)}
}

// certsSoon returns one risk for all the certificates of a node that expire soon: one renewal ends it.
func certsSoon(n nodeops.NodeFacts, now time.Time) risk.List {
	var due []nodeops.CertFacts
	for _, cert := range n.Certs {
		isListed := slices.ContainsFunc(due, func(c nodeops.CertFacts) bool { return c.Path == cert.Path }) // One file often serves several purposes.
		if left := cert.NotAfter.Sub(now); left > 0 && left < etcdops.CertSoon && !isListed {
			due = append(due, cert)
		}
	}
	if len(due) == 0 {
		return nil
	}
	first := slices.MinFunc(due, func(a, b nodeops.CertFacts) int { return a.NotAfter.Compare(b.NotAfter) })
	text := msg.M("threat.cert", "node", n.Node, "path", first.Path, "date", first.NotAfter.UTC().Format(time.DateOnly), "more", len(due)-1)
	return risk.List{risk.New(risk.Certificate, text, n.Node).DueAt(first.NotAfter).FixedOnNodesBy("renew")}
}

// ofRelease is what is to be said of a defect that no log tells of.
func ofRelease(n nodeops.NodeFacts) risk.List {
	v, ok := nodeops.ParseVersion(n.Versions.Etcd)
	if !ok || !nodeops.DefectDataPart.In(v) {
		return nil
	}
	return risk.List{risk.New(risk.EtcdBug, msg.M("threat.data-part", "node", n.Node, "version", v.String(), "repaired", nodeops.DefectDataPart.RepairedIn(v)), n.Node)}
}

// quotaSoon is what is to be said of the quota of a database before it is reached.
func quotaSoon(n nodeops.NodeFacts, u etcdops.UsageFacts) risk.List {
	var list risk.List
	switch {
	case u.Overfull() && u.Node == n.Node:
		list = append(list, risk.New(risk.Quota, msg.M("quota.threat.overfull", "node", n.Node, "percent", u.LivePercent()), n.Node))
	case n.NearQuota() && !u.Overfull():
		list = append(list, risk.New(risk.Quota, msg.M("threat.quota", "node", n.Node, "percent", n.QuotaPercent()), n.Node).FixedBy("defrag"))
	}
	if tight := n.TightQuota(); !tight.Zero() && !u.Roomy() {
		list = append(list, risk.New(risk.Quota, tight, n.Node))
	}
	return list
}

// listDistroRisks returns what will hurt at a server's next start, and what could not be checked.
func listDistroRisks(f etcdops.Facts, nodes nodeList) risk.List {
	var list risk.List
	for _, n := range f.Nodes {
		if want, differs := nodes.findTokenMismatch(n); differs && n.Service.Running() {
			list = append(list, risk.New(risk.Token, msg.M("distro.threat.token", "node", n.Node, "other", want.Node), n.Node))
		}
		if len(n.Distro.Unreadable) > 0 {
			list = append(list, risk.New(risk.UnreadableConfig, msg.M("distro.threat.unreadable", "node", n.Node, "files", n.Distro.Unreadable), n.Node))
		}
	}
	return list
}

// enough is how many of a kind are read at a glance.
const enough = 8

// shortened is a list that is read at a glance.
func shortened(names []string) []string {
	if len(names) <= enough {
		return names
	}
	return append(slices.Clone(names[:enough]), "…")
}

// warnOfConfiguredMembers says so where the data was searched, and the member list is still that of the config.
func warnOfConfiguredMembers(view clusterView) risk.List {
	f, platform := view.facts, view.facts.Platform().Traits()
	if f.MembersFrom != etcdops.FromEnv || f.Copies.LookedAt.IsZero() || !view.formed || platform.Distro != nil || platform.Operated {
		return nil
	}
	return risk.List{risk.New(risk.Unverified, msg.M("threat.members-configured"))}
}

// warnOfRestart returns what a node that works will meet when it is next started.
func warnOfRestart(f etcdops.Facts, n nodeops.NodeFacts) (list risk.List) {
	plane, _ := f.ControlPlane.Node(n.Node)
	warnOfUnit := func(name, state string, runs bool) {
		if runs && state == "disabled" && !f.Platform().Traits().Operated {
			list = append(list, risk.New(risk.DisabledUnit, msg.M("threat.unit-disabled", "node", n.Node, "unit", name, "quoted", remote.Quote(name)), n.Node))
		}
	}
	warnOfUnit(n.Service.Name, n.Service.Enabled, n.Service.Running() && !n.Service.Pod())
	warnOfUnit(plane.Kubelet.Name, plane.Kubelet.File, plane.Kubelet.Up() && len(plane.Manifests) > 0)
	// A member that has its data ignores these, and a repair of another member rewrites them.
	isIgnored := func(e change.Edit) bool {
		return len(e.Settings) > 0 && lists.All(e.Settings, func(name string) bool { return strings.HasPrefix(name, "ETCD_INITIAL_CLUSTER") })
	}
	for _, c := range plane.Changes {
		if c.Unread && c.Source.HasServed() && (len(c.Edits) == 0 || !lists.All(c.Edits, isIgnored)) {
			list = append(list, risk.New(risk.UnreadEdit, msg.M("threat.unread-edit", "node", n.Node, "path", c.Path, "program", c.Program), n.Node))
		}
	}
	return list
}
