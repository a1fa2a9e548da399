package diagnosis

import (
	"regexp"
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/logs/etcdlog"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/lists"
)

// FromLog is the source of a member that only the log of another one names; the other
// sources are those of etcdops.Facts.MembersFrom.
const FromLog = "log"

// maxOthers bounds what is taken from a node: no etcd has as many members.
const maxOthers = 32

// Other is a member of etcd that runs on none of the nodes that were looked at.
type Other struct {
	Name  string   // as etcd calls it; empty where nothing tells
	Hosts []string // of its peer URLs, as they were told: nobody has checked them
	From  string   // etcdops.FromLinearizable, FromLocal, FromPeer, FromData, FromEnv, or FromLog
	Node  string   // whose settings or log name it; empty where etcd answered
}

// Others is what the facts about some nodes tell of the rest of their cluster.
type Others struct {
	Found []Other
	// Open says that nothing that was read lists every member: kubeadm leaves the settings
	// of a member as they were on the day when it joined, so that those of the first one
	// name itself alone.
	Open bool
	// Unplaced are the given nodes that could not be looked at and that belong to no known
	// member: each may be one of Found, by another name.
	Unplaced []string
}

// FindOthers finds the members that run on none of the nodes: in the membership, and where
// that is not complete, in the logs. aliases are further names and addresses of nodes.
func FindOthers(f etcdops.Facts, aliases map[string][]string) Others {
	var o Others
	placed := map[string]bool{}
	for _, m := range f.Members {
		other := Other{Name: m.Name, Hosts: hostsOf(m.PeerURLs), From: f.MembersFrom}
		node := m.Node
		if node == "" {
			node = nodeCalled(f.Nodes, aliases, other)
		}
		if node != "" {
			placed[node] = true
			continue
		}
		if other.From == etcdops.FromEnv {
			other.Node = whoseSettings(f.Nodes, m.Name)
		}
		o.Found = append(o.Found, other)
	}
	slices.SortStableFunc(o.Found, func(a, b Other) int { return strings.Compare(a.Name, b.Name) }) // etcd sorts by id
	o.Open = f.MembersFrom == "" || f.MembersFrom == etcdops.FromEnv && f.Platform().Traits().ListsMembersOfThen
	if o.Open {
		o.Found = append(o.Found, inLogs(f, aliases, o.Found)...)
	}
	o.Found = o.Found[:min(len(o.Found), maxOthers)]
	for _, n := range f.Nodes {
		if !n.Reachable && !placed[n.Node] {
			o.Unplaced = append(o.Unplaced, n.Node)
		}
	}
	if len(o.Unplaced) >= len(o.Found) { // as many were named as there are: by aliases of ssh_config
		o.Found, o.Unplaced = nil, nil
	}
	return o
}

// nodeCalled is the node that a member runs on by what is known of the node's names and
// addresses; empty where it is none of them.
func nodeCalled(nodes []nodeops.NodeFacts, aliases map[string][]string, m Other) string {
	for _, n := range nodes {
		own := append([]string{n.Address, n.Host.Hostname}, aliases[n.Node]...)
		own = append(own, hostsOf(append(n.Env.PeerURLs(), n.Env.ClientURLs()...))...)
		for _, name := range append([]string{m.Name}, m.Hosts...) {
			if slices.ContainsFunc(own, func(o string) bool { return etcdops.IsSameMachine(o, name) }) {
				return n.Node
			}
		}
	}
	return ""
}

// hostsOf are the hosts of some URLs, each once.
func hostsOf(urls []string) []string { return lists.AppendNew(nil, etcdops.HostsOf(urls)...) }

// whoseSettings is the node whose settings name a member.
func whoseSettings(nodes []nodeops.NodeFacts, member string) string {
	for _, n := range nodes {
		if strings.Contains(","+n.InitialCluster(), ","+member+"=") {
			return n.Node
		}
	}
	return ""
}

var (
	urlInLog  = regexp.MustCompile(`https?://[^\s"',\]/]+`)
	dialInLog = regexp.MustCompile(`dial tcp (\[[0-9a-fA-F:.]+\]|[^\s:\[\]]+):\d+`)
)

// inLogs are the peers that the logs name, without those that were removed since, those that
// run on a known node, and those that are known already.
func inLogs(f etcdops.Facts, aliases map[string][]string, known []Other) []Other {
	var found []Other
	for _, n := range f.Nodes {
		ids, hosts := []string{}, map[string][]string{}
		for _, line := range n.Journal {
			id, named, removed := peerIn(etcdlog.Parse(line))
			switch {
			case id == "":
			case removed:
				delete(hosts, id)
			case len(named) > 0:
				if !slices.Contains(ids, id) && len(ids) < maxOthers {
					ids = append(ids, id)
				}
				hosts[id] = named // the newest counts
			}
		}
		for _, id := range ids {
			o := Other{Hosts: hosts[id], From: FromLog, Node: n.Node}
			again := func(k Other) bool {
				return slices.ContainsFunc(k.Hosts, func(h string) bool {
					return slices.ContainsFunc(o.Hosts, func(p string) bool { return etcdops.IsSameMachine(h, p) })
				})
			}
			if len(o.Hosts) > 0 && nodeCalled(f.Nodes, aliases, o) == "" && !slices.ContainsFunc(slices.Concat(known, found), again) {
				found = append(found, o)
			}
		}
	}
	return found
}

// peerIn is the peer that a line is about, with its hosts where the line names them.
func peerIn(l etcdlog.Line) (id string, hosts []string, removed bool) {
	if l.Origin != etcdlog.Etcd {
		return "", nil, false
	}
	removed = strings.Contains(l.Msg, "removed member") || strings.Contains(l.Msg, "removed remote peer")
	id = l.PeerID()
	for _, field := range []string{"added-peer-id", "recovered-remote-peer-id", "removed-remote-peer-id"} {
		if v := l.Field(field); v != "" {
			id = v
		}
	}
	text := l.Msg
	if l.Structured {
		text = l.Err
		for _, field := range []string{"added-peer-peer-urls", "recovered-remote-peer-urls", "remote-peer-urls"} {
			text += " " + l.Field(field)
		}
	} else if id = l.PeerInText(); id == "" {
		return "", nil, false
	}
	if id == l.Field("local-member-id") {
		return "", nil, false
	}
	hosts = hostsOf(urlInLog.FindAllString(text, -1))
	if len(hosts) == 0 {
		for _, m := range dialInLog.FindAllStringSubmatch(text, -1) {
			hosts = append(hosts, strings.Trim(m[1], "[]"))
		}
	}
	return id, hosts, removed
}

// FromServer is the source of a member whose machine was reached by another address than its
// own.
const FromServer = "server"

// Behind is the member of a node that was named by an address that is none of its own: that of
// a load balancer, or one that wanders from machine to machine. It is false where the node
// calls itself so.
func Behind(n nodeops.NodeFacts) (Other, bool) {
	hosts := hostsOf(n.Env.PeerURLs())
	for _, own := range append([]string{n.Host.Hostname}, hosts...) {
		if etcdops.IsSameMachine(own, n.Address) {
			return Other{}, false
		}
	}
	name := n.Env.Name()
	if name == "" {
		name = n.Host.Hostname
	}
	return Other{Name: name, Hosts: hosts, From: FromServer, Node: n.Node}, len(hosts) > 0
}
