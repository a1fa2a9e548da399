package etcdops

import (
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/internal/text/substring"
)

// An etcd that has lost its data starts again under the old IDs, and the control plane fills it at once. So neither
// size nor health shows the loss. The data does, or what the nodes remember of the cluster before.

const (
	// NewClusterAge is how long a Kubernetes is suspected of having replaced another.
	NewClusterAge = 30 * 24 * time.Hour
	// caLead is how much older than kube-system the CA of a new cluster may be: some installers backdate it by a week.
	caLead = 8 * 24 * time.Hour
	// clockSlack is how far the clocks of the nodes may differ.
	clockSlack = time.Minute
	// defaultPeerURL is what etcd and etcdutl record when they are given none.
	defaultPeerURL = "http://localhost:2380"
)

// LossEvidence names what shows that an etcd lacks the cluster's objects.
type LossEvidence string

// The kinds of evidence, strongest first.
const (
	// LossCopy: a copy on the nodes holds an earlier Kubernetes of these nodes.
	LossCopy LossEvidence = "copy"
	// LossOrphaned: the control plane writes, and kube-system is missing.
	LossOrphaned LossEvidence = "orphaned"
	// LossKubelet: kubeadm had set the node up before, and its ConfigMap is missing.
	LossKubelet LossEvidence = "kubelet"
	// LossCA: the cluster's own CA is much older than kube-system.
	LossCA LossEvidence = "ca"
)

// Loss says why the data of a member or a file is not the cluster's. Evidence is empty where nothing shows that.
type Loss struct {
	Evidence LossEvidence
	// Copy is the newest copy that has the objects, with LossCopy.
	Copy Copy
	// Node, Path and Since describe the older file, with LossKubelet and LossCA.
	Node, Path string
	Since      time.Time
}

// FindLoss returns the evidence that the data which a member serves is not the cluster's.
func (f Facts) FindLoss(e nodeops.EndpointFacts) Loss {
	k := e.Kubernetes
	k.Absent = e.LacksKubernetes()
	loss := f.FindLossSince(k, f.CollectedAt)
	if loss.Evidence != "" || !k.Known() || f.CollectedAt.Sub(k.Created) >= NewClusterAge {
		return loss
	}
	for _, n := range f.Nodes {
		for _, c := range n.Certs {
			if isOwnCA(c) && k.Created.Sub(c.NotBefore) > caLead {
				return Loss{Evidence: LossCA, Node: n.Node, Path: c.Path, Since: c.NotBefore}
			}
		}
	}
	return Loss{}
}

// FindLossSince evaluates a Kubernetes that was last in use at lastUsed.
func (f Facts) FindLossSince(k etcddb.Kubernetes, lastUsed time.Time) Loss {
	lacks := k.Absent || k.Orphaned
	if !lacks && (!k.Known() || lastUsed.Sub(k.Created) >= NewClusterAge) {
		return Loss{}
	}
	for _, c := range f.Copies.List {
		if f.holdsObjects(c) && (lacks || c.precedes(k)) {
			return Loss{Evidence: LossCopy, Copy: c}
		}
	}
	if k.Orphaned {
		return Loss{Evidence: LossOrphaned}
	}
	for _, n := range f.Nodes {
		joined := n.Env.KubeletJoined
		if !k.Kubeadm && !joined.IsZero() && (lacks && servesOwnAPI(n) || joined.Before(k.Created)) {
			return Loss{Evidence: LossKubelet, Node: n.Node, Path: n.Root + "/etc/kubernetes/kubelet.conf", Since: joined}
		}
	}
	return Loss{}
}

// holdsObjects reports whether a file is an intact copy of the Kubernetes that the nodes were set up for.
func (f Facts) holdsObjects(c Copy) bool {
	return c.Kind != etcddb.Member && c.Condition == etcddb.Whole && c.Kubernetes.Known() && !c.Empty &&
		!f.CAsCreatedAfter(c.Moment()) && (f.KnowsPeer(c.PeerURLs) || c.IsRestoredAlone())
}

// precedes reports whether k is another Kubernetes, created after the last use of the copy.
func (c Copy) precedes(k etcddb.Kubernetes) bool {
	return c.Kubernetes.UID != k.UID && k.Created.After(c.Kubernetes.Created) && k.Created.After(c.Moment().Add(-clockSlack))
}

// IsRestoredAlone reports whether the copy is a data directory that etcdutl restored without any cluster flags.
func (c Copy) IsRestoredAlone() bool {
	return c.Kind == etcddb.Aside && slices.Equal(c.PeerURLs, []string{defaultPeerURL})
}

// servesOwnAPI reports whether the node's API server keeps its objects in this etcd, and not only its events.
func servesOwnAPI(n nodeops.NodeFacts) bool {
	ours := PortsOf(n.Env.ClientURLs())
	return n.Platform.Traits().Pods || slices.ContainsFunc(PortsOf(n.APIEtcd), func(port string) bool { return slices.Contains(ours, port) })
}

// IsOfOtherCluster reports whether a copy has another Kubernetes than the backups of these nodes, on other addresses.
// It may be younger than this one without having replaced it. Addresses alone do not tell, because a cluster may move.
func (f Facts) IsOfOtherCluster(c Copy) bool {
	if !c.Kubernetes.Known() || len(c.PeerURLs) == 0 || f.KnowsPeer(c.PeerURLs) || slices.Contains(c.PeerURLs, defaultPeerURL) {
		return false
	}
	ranHere := slices.ContainsFunc(f.Copies.List, func(other Copy) bool {
		return other.Kubernetes.UID == c.Kubernetes.UID && (other.IsMemberData() || f.KnowsPeer(other.PeerURLs))
	})
	return !ranHere && slices.ContainsFunc(f.Copies.List, f.holdsObjects)
}

// LacksObjects reports whether an intact database file lacks the objects of this cluster.
func (f Facts) LacksObjects(c etcddb.Copy) bool {
	return f.FindLossSince(c.Kubernetes, Copy{Copy: c}.Moment()).Evidence != "" && !f.IsOfOtherCluster(Copy{Copy: c})
}

// MarkEmptyFiles sets Copy.Empty where no node can be asked, so that only the files are evidence. A Kubernetes that
// follows one of kubeadm's on the same addresses, without kubeadm's ConfigMap, was not set up on purpose.
func MarkEmptyFiles(list []Copy) {
	for i, c := range list {
		k := c.Kubernetes
		refilled := k.Known() && !k.Kubeadm && c.Moment().Sub(k.Created) < NewClusterAge && slices.ContainsFunc(list, func(d Copy) bool {
			return d.Kubernetes.Kubeadm && d.precedes(k) && slices.ContainsFunc(c.PeerURLs, func(u string) bool { return slices.Contains(d.PeerURLs, u) })
		})
		list[i].Empty = c.Condition == etcddb.Whole && (c.Keys == 0 || k.Orphaned || refilled)
	}
}

// isOwnCA reports whether kubeadm made a CA for this cluster alone. A company's CA may have any age.
func isOwnCA(c nodeops.CertFacts) bool {
	return strings.HasSuffix(c.Use, "ca") && c.Error == "" && c.Subject == c.Issuer &&
		substring.ContainsAny(c.Subject, "CN=kubernetes", "CN=etcd-ca")
}

// CAsCreatedAfter reports whether all CAs on the nodes are younger than a time, so that the cluster was set up
// again on purpose since.
func (f Facts) CAsCreatedAfter(at time.Time) bool {
	seen := false
	for _, n := range f.Nodes {
		for _, c := range n.Certs {
			if !strings.HasSuffix(c.Use, "ca") || c.NotBefore.IsZero() {
				continue
			}
			if seen = true; !c.NotBefore.After(at) {
				return false
			}
		}
	}
	return seen
}

// KnowsPeer reports whether one of the peer URLs is of these nodes. Copies of other clusters may lie on them too.
func (f Facts) KnowsPeer(urls []string) bool {
	var known []string
	for _, m := range f.Members {
		known = append(known, m.PeerURLs...)
	}
	for _, n := range f.Nodes {
		known = append(known, n.Env.PeerURLs()...)
		for _, member := range etcdconf.SplitList(n.Env.InitialCluster()) {
			_, peer, _ := strings.Cut(member, "=")
			known = append(known, peer)
		}
	}
	hostOf := func(s string) string {
		if u, err := url.Parse(s); err == nil {
			return u.Host
		}
		return ""
	}
	return slices.ContainsFunc(urls, func(s string) bool {
		return hostOf(s) != "" && slices.ContainsFunc(known, func(k string) bool { return hostOf(k) == hostOf(s) })
	})
}
