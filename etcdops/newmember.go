package etcdops

import (
	"net"
	"net/url"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
)

// Spare reports whether a machine never took part in the cluster, as far as is seen: it has nothing
// of etcd, or only what a join lays there before it starts anything. Then the unit is there, not
// enabled and not started, and there are no data, neither in their place nor set aside.
func (f Facts) Spare(n nodeops.NodeFacts) bool {
	m, listed := f.MemberOf(n.Node)
	s := n.Service
	prepared := n.Platform == nodeops.PlatformSystemd && s.Enabled == "disabled" && !s.Up() && !s.Running() && !s.Held &&
		n.LacksLog() && !n.Data.HasMember && len(n.Asides) == 0
	return len(f.Members) > 0 && (!listed || m.Unstarted()) && (n.Bare() || prepared)
}

// IsRetired reports whether a node was taken out of the cluster on purpose: etcd's own member list does not have it, and its
// unit is stopped and disabled, or masked by somebody else than novatui.
func (f Facts) IsRetired(n nodeops.NodeFacts) bool {
	_, listed := f.MemberOf(n.Node)
	isKnown := len(f.Members) > 0 && f.MembersFrom != FromEnv && !slices.ContainsFunc(f.Members, func(m nodeops.Member) bool { return m.Node == "" })
	s := n.Service
	return isKnown && !listed && n.Platform == nodeops.PlatformSystemd && s.Down() && !s.HeldByUs && (s.Held || s.Enabled == "disabled") && !f.Spare(n)
}

// SetUpLike foresees the facts of a machine without etcd, once it is set up like a healthy
// member: the same layout and the same settings, with this machine's names, addresses and
// paths in the place of the other's. Where these cannot be known, lack says what is missing.
func (f Facts) SetUpLike(n, like nodeops.NodeFacts) (foreseen nodeops.NodeFacts, lack msg.Msg) {
	peer, client, lack := f.urlsFor(n, like)
	if !lack.Zero() {
		return n, lack
	}
	s := successor{from: like, to: n, name: f.nameFor(n, like)}
	s.pair(like.Env.PeerURLs(), peer)
	s.pair(like.Env.ClientURLs(), client)
	values := map[string]string{}
	for name, value := range like.Env.Values {
		values[name] = s.setting(name, value)
	}
	// Started too early it must not found a cluster of its own.
	values["ETCD_INITIAL_CLUSTER_STATE"] = "existing"
	if foreign := listensElsewhere(values, slices.Concat(peer, client)); foreign != "" {
		return n, msg.M("join.address.listen", "node", n.Node, "url", foreign, "like", like.Node)
	}
	foreseen = n
	foreseen.Platform = nodeops.PlatformSystemd
	foreseen.Env = etcdconf.EnvFacts{Path: s.path(like.Env.Path), Exists: true, Values: values}
	// Missing until systemd has started it for the first time.
	foreseen.Service = nodeops.ServiceFacts{Name: like.Service.Name, User: like.Service.User, Missing: true}
	foreseen.Versions = like.Versions
	v := &foreseen.Versions
	for _, p := range []*string{&v.EtcdPath, &v.EtcdctlPath, &v.EtcdutlPath} {
		*p = s.path(*p)
	}
	foreseen.Data, foreseen.WAL = likeDir(like.Data, values["ETCD_DATA_DIR"]), likeDir(like.WAL, values["ETCD_WAL_DIR"])
	return foreseen, msg.Msg{}
}

func likeDir(d nodeops.DirFacts, path string) nodeops.DirFacts {
	return nodeops.DirFacts{Path: path, Exists: true, Empty: true, Owner: d.Owner, Group: d.Group, Mode: d.Mode, SELinux: d.SELinux}
}

// urlsFor are the peer and client URLs that etcd shall have on a machine: those that the
// cluster file says; those of the member that the machine had before it was set up anew; or
// the other member's with this machine's address, where the cluster file has the addresses
// that etcd uses.
func (f Facts) urlsFor(n, like nodeops.NodeFacts) (peer, client []string, lack msg.Msg) {
	if u, said := f.Config.Members[n.Node]; said {
		return []string{u.Peer}, []string{u.Client}, lack
	}
	if m, listed := f.MemberOf(n.Node); listed && len(m.ClientURLs) > 0 {
		return m.PeerURLs, m.ClientURLs, lack
	}
	moved := func(urls []string) (own []string) {
		for _, s := range urls {
			to, ok := moveURL(s, like.Address, n.Address)
			if !ok || slices.Contains(urls, to) {
				lack = msg.M("join.address.unknown", "node", n.Node, "like", like.Node, "url", s, "address", like.Address)
				return nil
			}
			own = append(own, to)
		}
		return own
	}
	peer, client = moved(like.Env.PeerURLs()), moved(like.Env.ClientURLs())
	if lack.Zero() && len(peer) == 0 {
		lack = msg.M("join.address.unknown", "node", n.Node, "like", like.Node, "url", "", "address", like.Address)
	}
	return peer, client, lack
}

// moveURL puts one host in the place of another in a URL; ok is false where the URL has
// another host, and where an address would become a name, at which etcd does not listen.
func moveURL(s, from, to string) (moved string, ok bool) {
	u, err := url.Parse(s)
	if err != nil || !etcdconf.IsSameHost(u.Hostname(), from) || net.ParseIP(from) != nil && net.ParseIP(to) == nil {
		return s, false
	}
	return hostInURL(u, to), true
}

func hostInURL(u *url.URL, host string) string {
	moved := *u
	moved.Host = host
	if strings.Contains(host, ":") {
		moved.Host = "[" + host + "]"
	}
	if port := u.Port(); port != "" {
		moved.Host = net.JoinHostPort(host, port)
	}
	return moved.String()
}

// listensElsewhere finds an address at which etcd would have to listen and which is none of
// the machine's, as far as is known: etcd would not start.
func listensElsewhere(values map[string]string, own []string) string {
	for _, name := range []string{"ETCD_LISTEN_PEER_URLS", "ETCD_LISTEN_CLIENT_URLS", "ETCD_LISTEN_METRICS_URLS"} {
		for _, s := range etcdconf.SplitList(values[name]) {
			u, err := url.Parse(s)
			if err != nil {
				return s
			}
			if !OnlyLocal(s) && !slices.ContainsFunc(own, func(o string) bool {
				v, err := url.Parse(o)
				return err == nil && etcdconf.IsSameHost(v.Hostname(), u.Hostname())
			}) {
				return s
			}
		}
	}
	return ""
}

// nameFor is the name that a machine's member gets: the one that it had; or else one that is
// made as the other member's is: of the node's name, of the host's, or by counting on.
func (f Facts) nameFor(n, like nodeops.NodeFacts) string {
	if m, listed := f.MemberOf(n.Node); listed && m.Name != "" {
		return m.Name
	}
	taken := func(name string) bool {
		return slices.ContainsFunc(f.Members, func(m nodeops.Member) bool { return m.Name == name }) ||
			slices.ContainsFunc(f.Nodes, func(o nodeops.NodeFacts) bool { return o.Node != n.Node && o.Env.Name() == name })
	}
	own := like.Env.Name()
	if host := n.Host.Hostname; own == like.Host.Hostname && own != like.Node && nodeops.IsWord(host) && !taken(host) {
		return host
	}
	stem, number := numbered(own)
	if stem == own || own == like.Node {
		return n.Node
	}
	at := 1
	if _, same := numbered(like.Node); same == number { // master-1 has etcd1
		_, at = numbered(n.Node)
	}
	for at = max(at, 1); taken(stem + strconv.Itoa(at)); at++ {
	}
	return stem + strconv.Itoa(at)
}

// numbered takes the number off the end of a name; 0 where there is none.
func numbered(name string) (stem string, n int) {
	stem = strings.TrimRight(name, "0123456789")
	n, err := strconv.Atoi(name[len(stem):])
	if err != nil || n > 1_000_000 {
		return name, 0
	}
	return stem, n
}

// successor puts what belongs to one node in the place of what belongs to another.
type successor struct {
	from, to nodeops.NodeFacts
	name     string      // of the new member
	urls     [][2]string // of the one, and of the other in its place
}

func (s *successor) pair(from, to []string) {
	for i, u := range from {
		if len(to) > 0 {
			s.urls = append(s.urls, [2]string{u, to[min(i, len(to)-1)]})
		}
	}
}

// setting is a setting of etcd's, or of etcdctl's, as it has to be on the new machine.
func (s successor) setting(name, value string) string {
	switch {
	case name == "ETCD_NAME":
		return s.name
	case strings.HasSuffix(name, "_URLS"), name == "ETCDCTL_ENDPOINTS":
		urls := etcdconf.SplitList(value)
		for i, u := range urls {
			urls[i] = s.url(u)
		}
		return strings.Join(urls, ",")
	case !strings.HasPrefix(value, "/"):
		return value
	case strings.Contains(name, "CERT") && !strings.Contains(name, "CACERT"), strings.Contains(name, "KEY"):
		dir, file := path.Split(s.path(value))
		return dir + s.file(file)
	}
	return s.path(value)
}

func (s successor) url(value string) string {
	for _, pair := range s.urls {
		if nodeops.IsSameURL(value, pair[0]) {
			return pair[1]
		}
	}
	u, err := url.Parse(value)
	if err != nil || u.Host == "" {
		return value
	}
	// Another port of the same machine, as that of the metrics.
	for _, pair := range s.urls {
		from, err := url.Parse(pair[0])
		to, err2 := url.Parse(pair[1])
		if err == nil && err2 == nil && etcdconf.IsSameHost(u.Hostname(), from.Hostname()) && !etcdconf.IsSameHost(from.Hostname(), to.Hostname()) {
			return hostInURL(u, to.Hostname())
		}
	}
	return value
}

// path is the same place below the new machine's root.
func (s successor) path(p string) string {
	if p == "" {
		return ""
	}
	if rest, below := strings.CutPrefix(p, s.from.Root+"/"); s.from.Root != "" && below {
		p = "/" + rest
	}
	return s.to.Root + p
}

// file is the name of a file that is the node's own: member-master-1.pem, etcd1.crt.
func (s successor) file(name string) string {
	for _, word := range [][2]string{
		{s.from.Node, s.to.Node}, {s.from.Host.Hostname, s.to.Host.Hostname}, {s.from.Env.Name(), s.name}, {s.from.Address, s.to.Address},
	} {
		if word[0] == "" || !nodeops.IsWord(word[1]) {
			continue
		}
		if at := wordIn(name, word[0]); at >= 0 {
			return name[:at] + word[1] + name[at+len(word[0]):]
		}
	}
	return name
}

// wordIn finds a word in a text where no letter or digit stands beside it.
func wordIn(text, word string) int {
	for at := 0; at+len(word) <= len(text); at++ {
		end := at + len(word)
		if text[at:end] == word && (at == 0 || !nodeops.IsWordRune(rune(text[at-1]))) && (end == len(text) || !nodeops.IsWordRune(rune(text[end]))) {
			return at
		}
	}
	return -1
}

// HostsInPlace are the hosts in the addresses of one member's settings, each with the one that
// stands in its place in another's.
func HostsInPlace(from, to etcdconf.EnvFacts) [][2]string {
	var pairs [][2]string
	for _, list := range [][2][]string{{from.PeerURLs(), to.PeerURLs()}, {from.ClientURLs(), to.ClientURLs()}} {
		for i := range min(len(list[0]), len(list[1])) {
			a, err := url.Parse(list[0][i])
			b, err2 := url.Parse(list[1][i])
			if err == nil && err2 == nil {
				pairs = append(pairs, [2]string{a.Hostname(), b.Hostname()})
			}
		}
	}
	return pairs
}

// ListPeersWithoutQuorum returns the nodes from which another can get its files while there is no quorum: those whose
// member runs, if one more makes a majority.
func (f Facts) ListPeersWithoutQuorum(q Quorum) []string {
	var running, peers []string
	for _, n := range f.Nodes {
		if m, listed := f.MemberOf(n.Node); listed && !m.Learner && len(n.Running) > 0 {
			running = append(running, n.Node)
		}
	}
	for _, n := range f.ControlPlane.Nodes {
		if !q.Holds && len(running)+1 >= q.Needed && slices.Contains(running, n.Name) && n.IssuingConfig != "" && n.HasCAKey {
			peers = append(peers, n.Name)
		}
	}
	return peers
}
