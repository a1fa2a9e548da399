package logfacts

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/novatui/novatui/etcdops/logs/etcdlog"
	"github.com/novatui/novatui/internal/text/lazyregexp"
)

var (
	serverVersion = lazyregexp.MustParse(`(?:^etcd version|\[version|current version): v?(\d+\.\d+\.\d+)`)
	// A new cluster says "set the initial cluster version", which tells nothing about the data.
	storedVersion = lazyregexp.MustParse(`(?:, cluster version: |determined cluster version: )(\d+\.\d+)|set the cluster version to (\d+\.\d+) from store`)
	memberChange  = lazyregexp.MustParse(`(added|removed) member ([0-9a-f]{1,16}) (\S+)`)
	voteRequest   = lazyregexp.MustParse(`([0-9a-f]{1,16}) \[logterm: .*vote request to ([0-9a-f]{1,16})`)
	raftPeers     = lazyregexp.MustParse(`(?:\[peers: \[|voters=\()([0-9a-f, .…]*)`)

	url            = lazyregexp.MustParse(`(?:https?://|on )(\[[0-9a-f:]+\]|[\w.-]{1,253}):(\d{1,5})`)
	initialCluster = lazyregexp.MustParse(`(?i)initial[-_ ]cluster(?:"?\s?[:=]\s?\[?"?| )([^\s"\]]+=[^\s"\]]+)`)
	// memberRow matches member list as a table, as a list, and as etcdctl 2 prints it.
	memberRow  = lazyregexp.MustParse(`^\W*([0-9a-f]{12,16})(\[unstarted\])? *(?:[|│,] *((?:un)?started)\b *[|│,]?([^|│,]*)|: (?:name=(\S*)|peerURLs=))`)
	memberJSON = lazyregexp.MustParse(`"ID": ?(\d{1,20})(?:, ?"name": ?"([^"]*)")?(?:, ?"peerURLs": ?\[ ?"([^"]*)")?`)
	memberAdd  = lazyregexp.MustParse(`(?i)Member +[0-9a-f]+ added to cluster|Added member named`)
	peerStruct = lazyregexp.MustParse(`(?:peerURLs=|PeerURLs:\[)(\S+)`)

	dialFailure = lazyregexp.MustParse(`(?:dial tcp|connection to the server) (\[::1\]|[\d.]+):(\d+)(?:: \w+: (?:connection refused|no route)|: i/o timeout| was refused)`)
	listenRow   = lazyregexp.MustParse(`(\S+):(\d+) `)
	dialledName = lazyregexp.MustParse(`certificate is valid for (.*?), not ([\w.:-]{0,252}\w)|validate certificate for ([\w.:-]{1,253}) because`)
	// connectingIP matches the check of a client's certificate against the address that it comes from.
	connectingIP = lazyregexp.MustParse(`tls: \\*"([0-9a-f.:]{1,45})\\*" does not match any of dnsnames(?:.*ipaddresses \[([^\]]*)\])?`)
)

// findGroup returns the first group of a match that is not empty.
func findGroup(m []string) string {
	if m == nil {
		return ""
	}
	return cmp.Or(m[1:]...)
}

func (l line) findAddress(text string) Address {
	if m := match(text, ":", url()); m != nil {
		return Address{m[1], m[2], l.at}
	}
	return Address{}
}

func (f *Facts) readVersions(l line) {
	said := findGroup(match(l.lower, "version", serverVersion()))
	f.ServerVersion = cmp.Or(l.Field("etcd-version"), l.Field("local-server-version"), l.Field("current-server-version"), said, f.ServerVersion)
	stored := cmp.Or(l.Field("determined-cluster-version"), findGroup(match(l.lower, "cluster version", storedVersion())))
	if l.Msg == "set cluster version from store" || l.Msg == "starting etcd server" {
		stored = l.Field("cluster-version")
	}
	if strings.HasPrefix(stored, "3.") {
		f.ClusterVersion = stored
	} else if strings.Contains(l.lower, "updated cluster version") || strings.Contains(l.lower, "updated the cluster version") {
		f.ClusterVersion = "" // The store was as old as the last raft snapshot, and the WAL has a later version.
	}
}

// readOwn reads what a member says of itself and of those that it deals with.
func (f *Facts) readOwn(l line) {
	f.Own.ID = cmp.Or(f.Own.ID, strings.TrimPrefix(l.Field("local-member-id"), "0"))
	f.Own.Peer = cmp.Or(l.findAddress(l.Field("initial-advertise-peer-urls")), f.Own.Peer)
	if strings.Contains(l.lower, "initial advertise peer urls") {
		f.Own.Peer = l.findAddress(l.lower)
	} else if strings.Contains(l.lower, "listening for peers on") {
		f.Own.Peer = cmp.Or(f.Own.Peer, l.findAddress(l.lower))
	}
	if m := match(l.lower, "vote request", voteRequest()); m != nil {
		f.Own.ID, f.Asked = m[1], add(f.Asked, m[2])
	}
	if etcdlog.FindsLeader(l.lower) {
		f.Asked = nil
	}
	if id := l.PeerID(); id != "" {
		f.Peers = add(f.Peers, id)
	} else if id = l.PeerInText(); id != "" && strings.Contains(l.Msg, "peer ") {
		f.Peers = add(f.Peers, id)
	}
	for _, hint := range []string{"eers: [", "voters=("} {
		ids := strings.FieldsFunc(findGroup(match(l.Msg, hint, raftPeers())), func(r rune) bool { return r == ',' || r == ' ' })
		f.Voters = max(f.Voters, len(ids))
	}
}

func (f *Facts) readChanges(l line) {
	remove := func(id string) { f.Members = slices.DeleteFunc(f.Members, func(m Member) bool { return m.ID == id }) }
	for _, prefix := range []string{"added-peer-", "recovered-remote-peer-"} {
		if id := l.Field(prefix + "id"); id != "" {
			remove(id)
			peer := l.findAddress(l.Field(prefix+"peer-urls") + l.Field(prefix+"urls"))
			f.Members = add(f.Members, Member{ID: id, Peer: peer, IsLearner: l.Field(prefix+"is-learner") == "true", At: l.at})
		}
	}
	remove(l.Field("removed-remote-peer-id"))
	if m := match(l.lower, "ed member ", memberChange()); m != nil {
		if remove(m[2]); m[1] == "added" {
			f.Members = add(f.Members, Member{ID: m[2], Peer: l.findAddress(m[3]), At: l.at})
		}
	}
}

// readLists reads the memberships that tools, flags and errors spell out.
func (f *Facts) readLists(l line) {
	f.HasAdded = f.HasAdded || match(l.message, "dded ", memberAdd()) != nil
	list := func(m Member) {
		f.Lists, f.lastRow = addRow(f.Lists, m, l.at-f.lastRow <= 1), l.at
	}
	if m := memberRow().FindStringSubmatch(l.message[:min(len(l.message), 200)]); m != nil {
		list(Member{ID: m[1], Name: strings.TrimSpace(m[4] + m[5]), Peer: l.findAddress(l.message), IsUnstarted: m[2] != "" || m[3] == "unstarted", At: l.at})
	} else if peer := l.findAddress(findGroup(match(l.message, "eerURLs", peerStruct()))); peer.Host != "" {
		f.Members = add(f.Members, Member{Peer: peer, IsLearner: true, At: l.at}) // It is not known to vote.
	}
	if strings.Contains(l.message, `"members":`) {
		for _, m := range matchAll(l.message, `"ID":`, memberJSON()) {
			list(Member{ID: formatID(m[1]), Name: m[2], Peer: l.findAddress(m[3]), At: l.at})
		}
	}
	entries := strings.Split(findGroup(match(l.message, "=http", initialCluster())), ",")
	if entries[0] != "" && len(entries) >= len(f.Initial) {
		f.Initial = nil
		for _, entry := range entries {
			name, peer, _ := strings.Cut(entry, "=")
			f.Initial = add(f.Initial, Member{Name: name, Peer: l.findAddress(peer), At: l.at})
		}
	}
}

// formatID returns an ID of etcdctl's JSON in the form that logs and tables have.
func formatID(decimal string) string {
	id, _ := strconv.ParseUint(decimal, 10, 64) // One that is too large is no member's.
	return strconv.FormatUint(id, 16)
}

// ListKnown returns the members of all lists, of the initial cluster, and those that etcd has logged.
func (f *Facts) ListKnown() []Member {
	return slices.Concat(slices.Concat(f.Lists...), f.Initial, f.Members)
}

func (f *Facts) readAddresses(l line) {
	keep := func(list []Address, a Address) []Address {
		return add(slices.DeleteFunc(list, func(o Address) bool { return o.String() == a.String() }), a)
	}
	for _, m := range matchAll(l.message, ":2380", url()) {
		if m[2] == "2380" {
			f.PeerURLs = keep(f.PeerURLs, Address{m[1], m[2], l.at})
		}
	}
	if a := l.findAddress(l.Field("address") + " " + l.Msg); a.Host != "" && strings.Contains(l.lower, "get cluster response") {
		f.Consulted = keep(f.Consulted, a)
	}
	for _, hint := range []string{"dial tcp", "was refused"} {
		if m := match(l.message, hint, dialFailure()); m != nil {
			f.Dialled = keep(f.Dialled, Address{m[1], m[2], l.at})
		}
	}
	for _, m := range matchAll(l.Field("listen-client-urls"), ":", url()) {
		f.Listeners = keep(f.Listeners, Address{m[1], m[2], l.at})
	}
	if m := match(l.message, "LISTEN ", listenRow()); m != nil {
		f.Listeners = keep(f.Listeners, Address{m[1], m[2], l.at})
	}
}

// Certificate is a certificate that lacks the address of the host that presented it.
type Certificate struct {
	Owner string
	// Peer is the member ID of the owner, if the line names it.
	Peer string
	// IPs are those that it lists, without loopback, with a space between them.
	IPs string
}

func (f *Facts) readCertificate(l line) {
	var owner, names string
	if m := match(l.lower, "certificate", dialledName()); m != nil {
		owner, names = cmp.Or(m[2], m[3]), m[1]
	} else if m := match(l.lower, "dnsnames", connectingIP()); m != nil {
		owner, names = m[1], cmp.Or(m[2], l.Field("ip-addresses"))
	} else {
		return
	}
	ips := slices.DeleteFunc(strings.FieldsFunc(names, func(r rune) bool { return strings.ContainsRune(`, "\[]`, r) }), func(name string) bool { return !IsRoutableIP(name) })
	f.Certificates = add(f.Certificates, Certificate{Owner: owner, Peer: cmp.Or(l.PeerID(), l.PeerInText()), IPs: strings.Join(ips, " ")})
}
