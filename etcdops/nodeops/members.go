package nodeops

import (
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
)

// InitialCluster returns the node's initial-cluster setting. A flag of the service overrides the environment.
func (n NodeFacts) InitialCluster() string {
	if list, set := n.Flag("initial-cluster"); set {
		return list
	}
	return n.Env.InitialCluster()
}

// IsSameURL reports whether two URLs have the same scheme, host and port. Like etcd, it ignores the case of the host
// and a trailing slash.
func IsSameURL(a, b string) bool {
	u, err := url.Parse(a)
	v, err2 := url.Parse(b)
	if err != nil || err2 != nil {
		return a == b
	}
	return u.Scheme == v.Scheme && u.Port() == v.Port() && etcdconf.IsSameHost(u.Hostname(), v.Hostname())
}

// OtherPeerURL reports in other whether the member list has different peer URLs for m than the node's config, although
// the node's address has not changed. listens is set if the config is at fault: etcd listens at the URLs in the member
// list, or does not listen at those that it advertises.
func (n NodeFacts) OtherPeerURL(m Member) (listens, other bool) {
	own := n.Env.PeerURLs()
	if _, moved := n.Moved(); moved || len(own) == 0 || len(m.PeerURLs) == 0 || slices.ContainsFunc(m.PeerURLs, func(p string) bool {
		return slices.ContainsFunc(own, func(u string) bool { return IsSameURL(p, u) })
	}) {
		return false, false
	}
	return !listensAt(n, own) || listensAt(n, m.PeerURLs) || slices.ContainsFunc(parseHTTPURLs(m.PeerURLs), n.isListeningAt) && len(n.ListUnappliedURLs()) > 0, true
}

// listensAt reports whether the node's etcd is configured to listen for peers at one of urls.
func listensAt(n NodeFacts, urls []string) bool {
	return slices.ContainsFunc(etcdconf.SplitList(n.Env.Values["ETCD_LISTEN_PEER_URLS"]), func(s string) bool {
		l, err := url.Parse(s)
		return err == nil && slices.ContainsFunc(urls, func(s string) bool {
			u, err := url.Parse(s)
			every := strings.Trim(l.Hostname(), "0.:") == ""
			return err == nil && u.Port() == l.Port() && (every || etcdconf.IsSameHost(u.Hostname(), l.Hostname()))
		})
	})
}

// MemberURLs are a node's etcd URLs from the cluster file. They cannot be probed on a node that has no etcd yet.
type MemberURLs struct {
	Peer   string `json:"peer"`
	Client string `json:"client"`
}

// Bare reports whether the node shows no trace of etcd: no unit, manifest, config or process, and no data in the usual
// location. The data disk may merely be unmounted.
func (n NodeFacts) Bare() bool {
	return n.Platform == PlatformNone && n.LacksLog() && !n.Data.HasMember
}

// IsWord reports whether s is safe to use in a member list and in a file name.
func IsWord(s string) bool {
	return s != "" && !strings.ContainsFunc(s, func(r rune) bool { return !IsWordRune(r) && r != '-' && r != '.' && r != '_' })
}

func IsWordRune(r rune) bool {
	return r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9'
}

// AddsBesideDown reports whether etcd accepts a new member while another is down, provided that the rest form a quorum
// (measured; docs/dev/etcd.md).
func (t ToolVersions) AddsBesideDown() bool {
	v, ok := ParseVersion(t.Etcd)
	return ok && !DefectAddBesideDown.In(v)
}

// TakenFor returns a port that etcd would listen on with the config of will, and that is already in use on the node.
// Only probed ports are considered.
func (n NodeFacts) TakenFor(will NodeFacts) (etcdconf.PortFact, bool) {
	for _, p := range n.Ports {
		wanted := func(o etcdconf.PortFact) bool { return o.Port == p.Port }
		if p.Listening && slices.ContainsFunc(etcdconf.ListenPorts(will.Env), wanted) {
			return p, true
		}
	}
	return etcdconf.PortFact{}, false
}

// ListMemberIDs returns the IDs in a stored member list.
func ListMemberIDs(members []etcddb.ListedMember) (ids []string) {
	for _, m := range members {
		ids = append(ids, m.ID)
	}
	return ids
}

// CleanMembers returns a member list from a node, bounded and safe to print.
func CleanMembers(members []etcddb.ListedMember) (cleaned []etcddb.ListedMember) {
	const most = 30
	for _, m := range members[:min(len(members), most)] {
		cleaned = append(cleaned, m.Clean())
	}
	return cleaned
}

// SkipsFsync reports whether etcd acknowledges writes before they are on disk.
func (n NodeFacts) SkipsFsync() bool {
	value, set := n.Flag("unsafe-no-fsync")
	on, _ := strconv.ParseBool(n.Env.Values["ETCD_UNSAFE_NO_FSYNC"])
	return on || set && value != "false"
}
