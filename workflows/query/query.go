// Package query answers questions about collected facts that both guards and steps ask.
package query

import (
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane/pki"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/lists"
)

// Node returns the facts of a node, or the zero value for an unknown one.
func Node(f etcdops.Facts, name string) nodeops.NodeFacts {
	n, _ := f.NodeByName(name)
	return n
}

// Nodes gives the facts of nodes. One that the facts do not have is one of which nothing is known.
func Nodes(f etcdops.Facts, nodes []string) []nodeops.NodeFacts {
	all := make([]nodeops.NodeFacts, len(nodes))
	for i, node := range nodes {
		if n, known := f.NodeByName(node); known {
			all[i] = n
		} else {
			all[i] = nodeops.NodeFacts{Node: node}
		}
	}
	return all
}

// MemberLabel names a member for people: its name, or its id while unstarted.
func MemberLabel(m nodeops.Member) string {
	if m.Name != "" {
		return m.Name
	}
	return m.ID + " (" + strings.Join(m.PeerURLs, ",") + ")"
}

// FindMember finds the member that a removal names: that of a node, or one on none of the nodes, by its name or its
// id.
func FindMember(f etcdops.Facts, name string) (nodeops.Member, bool) {
	if _, ok := f.NodeByName(name); ok {
		return f.MemberOf(name)
	}
	return lists.Find(f.Members, func(m nodeops.Member) bool { return m.Node == "" && (m.Name == name || m.ID == name) })
}

// MemberNodes are the nodes on which the cluster has a member. A machine that was given up, or that has not joined
// yet, may stand in the cluster file too.
func MemberNodes(f etcdops.Facts) []string {
	return slices.DeleteFunc(NodeNames(f), func(node string) bool {
		_, listed := f.MemberOf(node)
		return !listed
	})
}

// DownNodes are the nodes with a member that does not do its work; a survivor without a quorum does what it can.
func DownNodes(v etcdops.Verdict) []string {
	var nodes []string
	for _, m := range v.Members {
		if m.Node != "" && !m.Healthy && m.State != nodeops.StateNoQuorum && m.State != nodeops.StateNoEtcd {
			nodes = append(nodes, m.Node)
		}
	}
	return nodes
}

// OldCluster is the id and the membership of the cluster that is replaced, where a member has told both. Settings
// alone know no ids.
func OldCluster(f etcdops.Facts) (id string, members []nodeops.Member, known bool) {
	for _, n := range f.Nodes {
		if n.Endpoint.ClusterID != "" && id == "" {
			id = n.Endpoint.ClusterID
		}
	}
	nameless := slices.ContainsFunc(f.Members, func(m nodeops.Member) bool { return m.ID == "" })
	return id, f.Members, id != "" && len(f.Members) > 0 && !nameless
}

// MayBeSound reports whether a silent member has data of which nothing proves that they are of no use: a member that
// fails for a reason that nobody understands may hold everything.
func MayBeSound(m etcdops.MemberVerdict, n nodeops.NodeFacts) bool {
	return n.Reachable && !n.Endpoint.Answers && (m.Sound || !m.SoundKnown && !n.LacksLog())
}

// MaxLag is how many raft entries a member may be behind the leader and still count as caught up, on a cluster that
// is being written to.
const MaxLag = 1000

// Lag is how many raft entries a member's applied index is behind the most advanced member.
func Lag(f etcdops.Facts, n nodeops.NodeFacts) uint64 {
	top := n.Endpoint.Applied
	for _, o := range f.Nodes {
		if o.Endpoint.Answers && o.Endpoint.ClusterID == n.Endpoint.ClusterID {
			top = max(top, o.Endpoint.Applied)
		}
	}
	return top - n.Endpoint.Applied
}

// WorthDefrag reports whether the alarm is raised, or soon will be, or much would be freed.
func WorthDefrag(f etcdops.Facts) bool {
	return len(f.OutOfSpace()) > 0 || slices.ContainsFunc(f.Nodes, func(n nodeops.NodeFacts) bool {
		return n.Endpoint.WorthDefrag() || n.NearQuota()
	})
}

// FindRestorePod names a master whose manifest of etcd is that of a script.
func FindRestorePod(f etcdops.Facts) string {
	if i := slices.IndexFunc(f.Nodes, func(n nodeops.NodeFacts) bool { return n.OpenShift.RestorePod }); i >= 0 {
		return f.Nodes[i].Node
	}
	return ""
}

// FindNodeWithoutKey names a master whose API server does not have the key of a backup.
func FindNodeWithoutKey(f etcdops.Facts, p nodeops.Pair) string {
	for _, n := range f.Nodes {
		if n.Reachable && p.Key != "" && !slices.Contains(n.KeyNames, p.Key) {
			return n.Node
		}
	}
	return ""
}

// FindFile returns the listed data that is a file on a node.
func FindFile(copies etcdops.CopiesFacts, node, path string) (etcdops.Copy, bool) {
	return lists.Find(copies.List, func(c etcdops.Copy) bool { return c.Path == path && c.Node == node })
}

// NodeNames lists all nodes of the facts by name.
func NodeNames(f etcdops.Facts) []string {
	names := make([]string, len(f.Nodes))
	for i, n := range f.Nodes {
		names[i] = n.Node
	}
	return names
}

// Renewal is one certificate that is made anew, and by whom.
type Renewal struct {
	Node string
	Spec nodeops.CertSpec
	// Phase is what kubeadm calls it, where kubeadm renews it. Otherwise the authority's key on
	// the node Signer signs. Without both somebody else has to sign.
	Phase     string
	Signer    string
	Authority nodeops.AuthorityFacts
	// Reissued says that the old one is missing or wrong, so that the new one has a new key and none of its names.
	Reissued bool
}

// AsReissue returns a renewal that is Reissued as package pki has planned it.
func (r Renewal) AsReissue() pki.Reissue {
	return pki.Reissue{Node: r.Node, Spec: r.Spec, Signer: r.Signer, Authority: r.Authority}
}

// NeedsExternalSigner reports whether neither kubeadm nor a key on a node can sign.
func (r Renewal) NeedsExternalSigner() bool { return r.Phase == "" && r.Signer == "" }

// Renewals are the certificates of some nodes that are missing or wrong, or have expired or soon will.
func Renewals(f etcdops.Facts, nodes []string) []Renewal {
	var all []Renewal
	for _, node := range nodes {
		h, err := f.Host(node)
		if err != nil {
			continue
		}
		repair := pki.PlanRepair(f, []string{node})
		for _, r := range repair.Certs {
			all = append(all, Renewal{Node: node, Spec: r.Spec, Signer: r.Signer, Authority: r.Authority, Reissued: true})
		}
		for _, c := range f.DueCerts(h.Facts) {
			s, ok := h.Certs().Of(c.Use)
			if !ok || repair.Replaces(node, c.Path) {
				continue
			}
			r := Renewal{Node: node, Spec: s, Phase: h.Certs().KubeadmPhase(s)}
			r.Signer, r.Authority, _ = f.AuthorityFor(node, c.Use)
			all = append(all, r)
		}
	}
	return all
}

// MismatchedCerts are the certificates of a node that are not valid for its new address, each file once.
func MismatchedCerts(n nodeops.NodeFacts) []nodeops.CertFacts {
	m, moved := n.Moved()
	if !moved || m.New == "" {
		return nil
	}
	urls := map[string][]string{"server": n.Env.ClientURLs(), "peer": n.Env.PeerURLs()}
	bad := slices.DeleteFunc(slices.Clone(n.Certs), func(c nodeops.CertFacts) bool {
		return c.Error != "" || pki.CoversHost(c, m.New) || !slices.ContainsFunc(urls[c.Use], func(s string) bool {
			u, err := url.Parse(s)
			return err == nil && u.Scheme == "https" && u.Hostname() == m.Old
		}) && (c.Use != "kube" || !pki.CoversHost(c, m.Old))
	})
	return slices.CompactFunc(bad, func(a, b nodeops.CertFacts) bool { return a.Path == b.Path })
}

// LastRevision returns the highest revision that a member reported.
func LastRevision(f etcdops.Facts) int64 {
	last := int64(0)
	for _, n := range f.Nodes {
		last = max(last, n.Endpoint.Revision)
	}
	return last
}

// MemberName returns the name of a node's member, or the node's own where it has none.
func MemberName(f etcdops.Facts, node string) string {
	if m, ok := f.MemberOf(node); ok && m.Name != "" {
		return m.Name
	}
	return node
}

// MemberLabels returns MemberLabel for each of the members.
func MemberLabels(members []nodeops.Member) []string {
	names := make([]string, len(members))
	for i, m := range members {
		names[i] = MemberLabel(m)
	}
	return names
}

// SharesPeerURL reports whether a member has one of the peer URLs in a node's settings.
func SharesPeerURL(m nodeops.Member, n nodeops.NodeFacts) bool {
	return slices.ContainsFunc(m.PeerURLs, func(u string) bool { return slices.Contains(n.Env.PeerURLs(), u) })
}

// HeartbeatNames returns the names of those who wrote the heartbeats.
func HeartbeatNames(list []etcdops.Heartbeat) []string {
	names := make([]string, len(list))
	for i, h := range list {
		names[i] = h.Name
	}
	return names
}

// CheckDiskSpace returns an error that names the first of the nodes with a full disk and what to do about it, or nil.
func CheckDiskSpace(f etcdops.Facts, nodes ...string) error {
	for _, n := range Nodes(f, nodes) {
		d, _ := n.FullDir()
		switch {
		case !n.NoRoom():
		case d.FreeInodes == 0:
			return msg.Error{Msg: msg.M("wait.no-inodes", "node", n.Node, "path", d.Path)}
		default:
			return msg.Error{Msg: msg.M("wait.no-room", "node", n.Node, "path", d.Path, "free", nodeops.SizeText(d.FreeBytes))}
		}
	}
	return nil
}

// FormatDate returns the date of t in UTC.
func FormatDate(t time.Time) string { return t.UTC().Format(time.DateOnly) }

// MemberIDs returns the sorted IDs of the members.
func MemberIDs(members []nodeops.Member) []string {
	var ids []string
	for _, m := range members {
		ids = append(ids, m.ID)
	}
	slices.Sort(ids)
	return ids
}
