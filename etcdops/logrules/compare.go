package logrules

import (
	"cmp"
	"net/netip"
	"regexp"
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/etcdlog"
	"github.com/novatui/novatui/internal/text/lazyregexp"
)

// comparisons are what a rule can ask of the values in a run. Each returns the values that show the fault, or "".
var comparisons = map[string]func(*runValues) string{
	"minor-skipped":             (*runValues).findSkippedMinor,
	"downgraded":                (*runValues).findDowngrade,
	"certificate-copied":        (*runValues).findCopiedCertificate,
	"certificate-lacks-address": (*runValues).listCertificateOwners,
	"peer-url-differs":          (*runValues).findChangedPeerURL,
	"one-of-two":                (*runValues).findMissingSecond,
}

// valueLiterals find the lines that have values.
var valueLiterals = []string{
	"etcd version:", "starting an etcd server", "starting etcd server", "starting server... [", "cluster version",
	"added member", "removed member", "starting member ", "initial advertise peer urls", "vote request to", "elected leader",
	"certificate is valid for", "does not match any of dnsnames", "doesn't contain any ip sans",
}

// keepValues bounds each list of a run's values.
const keepValues = 16

// runValues are the values that the lines of one process name.
type runValues struct {
	server, cluster string // versions; the cluster's is the one that the data directory records
	ownID, ownHost  string
	members         []listedMember
	asked           []string // IDs of the members that were asked for a vote since the last leader
	certificates    []rejectedCertificate
}

type listedMember struct {
	id, host string
	learner  bool
}

// rejectedCertificate is a certificate that lacks the address of the host that presented it.
type rejectedCertificate struct {
	owner string
	peer  string   // the member ID of the owner, if the line names it
	ips   []string // those that it lists, without loopback
}

var (
	serverVersion = regexp.MustCompile(`(?:^etcd version|\[version|current version): v?(\d+\.\d+\.\d+)`)
	// A new cluster says "set the initial cluster version", which tells nothing about the data.
	storedVersion = regexp.MustCompile(`(?:, cluster version: |determined cluster version: )(\d+\.\d+)|set the cluster version to (\d+\.\d+) from store`)
	memberChange  = regexp.MustCompile(`(added|removed) member ([0-9a-f]{1,16}) (\S+)`)
	voteRequest   = regexp.MustCompile(`([0-9a-f]{1,16}) \[logterm: .*vote request to ([0-9a-f]{1,16})`)
	urlHost       = lazyregexp.MustParse(`https?://([\w.-]{1,253}):\d+`)
	dialledName   = lazyregexp.MustParse(`certificate is valid for (.*?), not ([\w.:-]{0,252}\w)|validate certificate for ([\w.:-]{1,253}) because`)
	connectingIP  = regexp.MustCompile(`tls: \\*"([0-9a-f.:]{1,45})\\*" does not match any of dnsnames(?:.*ipaddresses \[([^\]]*)\])?`)
)

// findGroup returns the first group of a match that is not empty.
func findGroup(re *regexp.Regexp, text string) string {
	if m := re.FindStringSubmatch(text); m != nil {
		return cmp.Or(m[1:]...)
	}
	return ""
}

func (v *runValues) read(l *Line) {
	v.readVersions(l)
	v.readMembers(l)
	v.readCertificate(l)
}

func (v *runValues) readVersions(l *Line) {
	v.server = cmp.Or(l.Field("etcd-version"), l.Field("local-server-version"), l.Field("current-server-version"), findGroup(serverVersion, l.LowerMsg), v.server)
	stored := cmp.Or(l.Field("determined-cluster-version"), findGroup(storedVersion, l.LowerMsg))
	if l.LowerMsg == "set cluster version from store" || l.LowerMsg == "starting etcd server" {
		stored = l.Field("cluster-version")
	}
	if _, ok := parseMinor(stored); ok {
		v.cluster = stored
	} else if strings.Contains(l.LowerMsg, "updated cluster version") || strings.Contains(l.LowerMsg, "updated the cluster version") {
		v.cluster = "" // The store was as old as the last raft snapshot, and the WAL has a later version.
	}
}

func (v *runValues) readMembers(l *Line) {
	v.ownID = cmp.Or(v.ownID, strings.TrimPrefix(l.Field("local-member-id"), "0"))
	v.ownHost = cmp.Or(findGroup(urlHost(), l.Field("initial-advertise-peer-urls")), v.ownHost)
	if strings.Contains(l.LowerMsg, "initial advertise peer urls") {
		v.ownHost = findGroup(urlHost(), l.LowerMsg)
	}
	for _, prefix := range []string{"added-peer-", "recovered-remote-peer-"} {
		if id := l.Field(prefix + "id"); id != "" {
			v.addMember(listedMember{id, findGroup(urlHost(), l.Field(prefix+"peer-urls")+l.Field(prefix+"urls")), l.Field(prefix+"is-learner") == "true"})
		}
	}
	v.removeMember(l.Field("removed-remote-peer-id"))
	if m := memberChange.FindStringSubmatch(l.LowerMsg); m != nil && m[1] == "added" {
		v.addMember(listedMember{id: m[2], host: findGroup(urlHost(), m[3])})
	} else if m != nil {
		v.removeMember(m[2])
	}
	if m := voteRequest.FindStringSubmatch(l.LowerMsg); m != nil && len(v.asked) < keepValues && !slices.Contains(v.asked, m[2]) {
		v.ownID, v.asked = m[1], append(v.asked, m[2])
	}
	if etcdlog.FindsLeader(l.LowerMsg) {
		v.asked = nil
	}
}

func (v *runValues) addMember(m listedMember) {
	if v.removeMember(m.id); len(v.members) < keepValues {
		v.members = append(v.members, m)
	}
}

func (v *runValues) removeMember(id string) {
	v.members = slices.DeleteFunc(v.members, func(m listedMember) bool { return m.id == id })
}

func (v *runValues) readCertificate(l *Line) {
	text := l.LowerMsg + " " + l.LowerErr
	var owner, names string
	if m := dialledName().FindStringSubmatch(text); m != nil {
		owner, names = cmp.Or(m[2], m[3]), m[1]
	} else if m := connectingIP.FindStringSubmatch(text); m != nil {
		owner, names = m[1], cmp.Or(m[2], l.Field("ip-addresses"))
	}
	if owner == "" || len(v.certificates) == keepValues {
		return
	}
	c := rejectedCertificate{owner: owner, peer: cmp.Or(l.PeerID(), l.PeerInText())}
	for name := range strings.FieldsFuncSeq(names, func(r rune) bool { return strings.ContainsRune(`, "\[]`, r) }) {
		if isRoutableIP(name) && len(c.ips) < keepValues {
			c.ips = append(c.ips, name)
		}
	}
	if !slices.ContainsFunc(v.certificates, func(o rejectedCertificate) bool {
		return o.owner == owner && o.peer == c.peer && slices.Equal(o.ips, c.ips)
	}) {
		v.certificates = append(v.certificates, c)
	}
}

func isRoutableIP(host string) bool {
	ip, err := netip.ParseAddr(host)
	return err == nil && !ip.IsLoopback() && !ip.IsUnspecified()
}

// parseMinor returns the minor version of etcd 3.
func parseMinor(version string) (minor int, ok bool) {
	if strings.Count(version, ".") == 1 {
		version += ".0"
	}
	v, ok := etcdops.ParseVersion(version)
	return v.Minor, ok && v.Major == 3
}

// compareVersions returns by how many minor versions the server is ahead of its data, and both versions.
func (v *runValues) compareVersions() (ahead int, both string) {
	server, ok1 := parseMinor(v.server)
	cluster, ok2 := parseMinor(v.cluster)
	// Every cluster has version 3.0 until all of its members have reported theirs.
	if !ok1 || !ok2 || cluster == 0 {
		return 0, ""
	}
	return server - cluster, etcdlog.Sanitize(v.cluster + " → " + v.server)
}

func (v *runValues) findSkippedMinor() string {
	if ahead, both := v.compareVersions(); ahead > 1 {
		return both
	}
	return ""
}

func (v *runValues) findDowngrade() string {
	if ahead, both := v.compareVersions(); ahead < 0 {
		return both
	}
	return ""
}

// listCertificateOwners returns the addresses that presented a certificate without that address.
func (v *runValues) listCertificateOwners() string {
	var owners []string
	for _, c := range v.certificates {
		owners = append(owners, c.owner)
	}
	slices.Sort(owners)
	return strings.Join(slices.Compact(owners), ", ")
}

// findCopiedCertificate returns the hosts that present a certificate for one other node: for this one, or for the same
// node as another member does. Two addresses alone may be those of one host.
func (v *runValues) findCopiedCertificate() string {
	var copies runValues
	for _, c := range v.certificates {
		if len(c.ips) != 1 || !isRoutableIP(c.owner) || c.owner == v.ownHost {
			continue
		}
		isShared := slices.ContainsFunc(v.certificates, func(o rejectedCertificate) bool {
			return c.peer != "" && o.peer != "" && o.peer != c.peer && o.owner != c.owner && isRoutableIP(o.owner) && slices.Equal(o.ips, c.ips)
		})
		if isShared || c.ips[0] == v.ownHost {
			copies.certificates = append(copies.certificates, c)
		}
	}
	return copies.listCertificateOwners()
}

// findChangedPeerURL returns the address at which the cluster lists this member and its configured one, if they differ.
// Host names are not compared, because two of them may mean one address.
func (v *runValues) findChangedPeerURL() string {
	for _, m := range v.members {
		if m.id == v.ownID && len(v.members) > 1 && isRoutableIP(m.host) && isRoutableIP(v.ownHost) && m.host != v.ownHost {
			return m.host + " → " + v.ownHost
		}
	}
	return ""
}

// findMissingSecond returns the other member of a cluster of two, if this one asks it for a vote in vain.
func (v *runValues) findMissingSecond() string {
	voters := slices.DeleteFunc(slices.Clone(v.members), func(m listedMember) bool { return m.learner })
	others := slices.DeleteFunc(slices.Clone(voters), func(m listedMember) bool { return m.id == v.ownID })
	if len(voters) != 2 || len(others) != 1 || !slices.Equal(v.asked, []string{others[0].id}) {
		return ""
	}
	return etcdlog.Sanitize(cmp.Or(others[0].host, others[0].id))
}
