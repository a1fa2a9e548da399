package diagnosis

import (
	"cmp"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
)

// listThreats returns what will hurt next, on members that work too. absent are the nodes that withoutAbsent left out.
func listThreats(view clusterView, causes causeList, seats seatList, absent []string) []msg.Msg {
	var list []msg.Msg
	for _, c := range view.nodes {
		n := c.facts
		if !n.Reachable {
			continue
		}
		if n.Practised() {
			list = append(list, msg.M("threat.drill", "node", n.Node))
		}
		list = append(list, diskSoon(causes, n)...)
		if n.Endpoint.Answers && len(n.Env.Values) == 0 && n.Env.Path != "" {
			list = append(list, msg.M("threat.settings", "node", n.Node, "path", n.Env.Path))
		}
		list = append(list, ofRelease(n)...)
		list = append(list, peerURLSoon(view.facts, view.data.hashes, causes, c)...)
		if len(view.facts.OutOfSpace()) == 0 { // otherwise that is the cause
			list = append(list, quotaSoon(n, view.facts.Usage)...)
		}
		list = append(list, certsSoon(n, c.now())...)
	}
	if q := view.quorum; q.Voters == 2 && q.Healthy == 2 && len(seats.listLearners()) == 0 {
		list = append(list, msg.M("threat.two"))
	}
	platform := view.facts.Platform().Traits()
	list = append(list, warnOfConfiguredMembers(view)...)
	requests := view.facts.Kubernetes.Requests
	for _, r := range requests[:min(len(requests), enough)] {
		list = append(list, msg.M("threat.request", "by", r.By, "name", r.Name, "client", platform.AdminClient))
	}
	if more := len(requests) - enough; more > 0 {
		list = append(list, msg.M("threat.requests", "n", more, "client", platform.Client))
	}
	for _, node := range absent {
		list = append(list, msg.M("threat.given-up", "node", node))
	}
	return list
}

// describeSilentKubelets names the nodes that have stopped reporting to Kubernetes, unless a fault on them explains that:
// the kubelet of a control-plane node may report through that node's own API server. A node that was just probed is not lost.
func describeSilentKubelets(view clusterView, k etcdops.KubernetesVerdict) []msg.Msg {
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
			return c.facts.Reachable && (sameMachine(c.facts.Host.Hostname, name) || sameMachine(c.facts.Node, name))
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
	var list []msg.Msg
	if len(restarted) > 0 {
		list = append(list, msg.M("threat.node-silent-restarted", "nodes", restarted, "client", view.facts.Platform().Traits().Client))
	}
	if len(others) > 0 {
		list = append(list, msg.M("threat.node-silent", "nodes", shortened(others), "first", mayBeLost, "client", view.facts.Platform().Traits().Client))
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
func diskSoon(causes causeList, n nodeops.NodeFacts) []msg.Msg {
	for _, d := range []nodeops.DirFacts{n.Data, n.WAL} { // the WAL mostly lies on the same disk
		if d.TotalBytes <= 0 || d.Error != "" {
			continue
		}
		if full := (d.TotalBytes - d.FreeBytes) * 100 / d.TotalBytes; full >= nodeops.FullSoonPercent {
			return append([]msg.Msg{msg.M("threat.disk", "node", n.Node, "percent", full, "path", d.Path)}, largeThere(causes, n)...)
		}
	}
	return nil
}

// largeThere names what takes most of the room of a disk that is about to be full. Of one that
// is full already the cause tells it.
func largeThere(causes causeList, n nodeops.NodeFacts) []msg.Msg {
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
	return []msg.Msg{msg.M("relieve.large", "node", n.Node, "what", large)}
}

// peerURLSoon is what is to be said of a wrong peer URL before it is in the way.
func peerURLSoon(f etcdops.Facts, hashes hashComparison, causes causeList, c *nodeCase) []msg.Msg {
	if listens, other := otherPeerURL(f, c); !other || !listens || causes.provesBadData(c.facts.Node, hashes) {
		return nil
	}
	return []msg.Msg{msg.M("threat.peer-url", "node", c.facts.Node, "member", c.memberName(),
		"own", c.facts.Env.PeerURLs(), "known", c.member.PeerURLs)}
}

// certsSoon are the certificates of a node that expire soon.
func certsSoon(n nodeops.NodeFacts, now time.Time) []msg.Msg {
	var list []msg.Msg
	for at, cert := range n.Certs {
		if slices.ContainsFunc(n.Certs[:at], func(c nodeops.CertFacts) bool { return c.Path == cert.Path }) {
			continue // one file often serves several purposes
		}
		if left := cert.NotAfter.Sub(now); left > 0 && left < etcdops.CertSoon {
			list = append(list, msg.M("threat.cert", "node", n.Node, "path", cert.Path, "date", cert.NotAfter.UTC().Format(time.DateOnly)))
		}
	}
	return list
}

// ofRelease is what is to be said of a defect that no log tells of.
func ofRelease(n nodeops.NodeFacts) []msg.Msg {
	v, ok := nodeops.ParseVersion(n.Versions.Etcd)
	if !ok || !nodeops.DefectDataPart.In(v) {
		return nil
	}
	return []msg.Msg{msg.M("threat.data-part", "node", n.Node, "version", v.String(), "repaired", nodeops.DefectDataPart.RepairedIn(v))}
}

// quotaSoon is what is to be said of the quota of a database before it is reached.
func quotaSoon(n nodeops.NodeFacts, u etcdops.UsageFacts) []msg.Msg {
	var list []msg.Msg
	switch {
	case u.Overfull() && u.Node == n.Node:
		list = append(list, msg.M("quota.threat.overfull", "node", n.Node, "percent", u.LivePercent()))
	case n.NearQuota() && !u.Overfull():
		list = append(list, msg.M("threat.quota", "node", n.Node, "percent", n.QuotaPercent()))
	}
	if tight := n.TightQuota(); !tight.Zero() && !u.Roomy() {
		list = append(list, tight)
	}
	return list
}

// listDistroThreats returns what will hurt at a server's next start, and what could not be checked.
func listDistroThreats(f etcdops.Facts, nodes nodeList) []msg.Msg {
	var list []msg.Msg
	for _, n := range f.Nodes {
		if want, differs := nodes.findTokenMismatch(n); differs && n.Service.Running() {
			list = append(list, msg.M("distro.threat.token", "node", n.Node, "other", want.Node))
		}
		if len(n.Distro.Unreadable) > 0 {
			list = append(list, msg.M("distro.threat.unreadable", "node", n.Node, "files", n.Distro.Unreadable))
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
func warnOfConfiguredMembers(view clusterView) []msg.Msg {
	f, platform := view.facts, view.facts.Platform().Traits()
	if f.MembersFrom != etcdops.FromEnv || f.Copies.LookedAt.IsZero() || !view.formed || platform.Distro != nil || platform.Operated {
		return nil
	}
	return []msg.Msg{msg.M("threat.members-configured")}
}
