package logrules

import (
	"cmp"
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops/logs/etcdlog"
	"github.com/novatui/novatui/etcdops/logs/logfacts"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// comparisons are what a rule can ask of the values in a run. Each returns the values that show the fault, or "".
var comparisons = map[string]func(*runValues) string{
	"minor-skipped":             (*runValues).findSkippedMinor,
	"downgraded":                (*runValues).findDowngrade,
	"certificate-copied":        (*runValues).findCopiedCertificate,
	"certificate-lacks-address": (*runValues).listCertificateOwners,
	"peer-url-differs":          (*runValues).findChangedPeerURL,
	"one-of-two":                (*runValues).findMissingSecond,
	"kubelet-newer":             (*runValues).findNewerKubelet,
	"peer-on-loopback":          (*runValues).findLoopbackPeer,
}

// valueLiterals find the lines that have values.
var valueLiterals = []string{
	"etcd version:", "starting an etcd server", "starting etcd server", "starting server... [", "cluster version",
	"added member", "removed member", "starting member ", "initial advertise peer urls", "listening for peers on", "get cluster response", "vote request to", "elected leader",
	"certificate is valid for", "does not match any of dnsnames", "doesn't contain any ip sans",
	" v1.", "server version: ",
}

// runValues are the values that the lines of one process name.
type runValues struct{ logfacts.Facts }

func (v *runValues) read(l *Line) {
	v.Read(l.Line, "", 0)
	v.ReadRelease(l.By.Message, 0)
}

// parseMinor returns the minor version of etcd 3.
func parseMinor(version string) (minor int, ok bool) {
	if strings.Count(version, ".") == 1 {
		version += ".0"
	}
	v, ok := nodeops.ParseVersion(version)
	return v.Minor, ok && v.Major == 3
}

// compareVersions returns by how many minor versions the server is ahead of its data, and both versions.
func (v *runValues) compareVersions() (ahead int, both string) {
	server, ok1 := parseMinor(v.ServerVersion)
	cluster, ok2 := parseMinor(v.ClusterVersion)
	// Every cluster has version 3.0 until all of its members have reported theirs.
	if !ok1 || !ok2 || cluster == 0 {
		return 0, ""
	}
	return server - cluster, etcdlog.Sanitize(v.ClusterVersion + " → " + v.ServerVersion)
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
	for _, c := range v.Certificates {
		owners = append(owners, c.Owner)
	}
	slices.Sort(owners)
	return strings.Join(slices.Compact(owners), ", ")
}

// findCopiedCertificate returns the hosts that present a certificate for one other node: for this one, or for the same
// node as another member does. Two addresses alone may be those of one host.
func (v *runValues) findCopiedCertificate() string {
	var copies runValues
	for _, c := range v.Certificates {
		if !logfacts.IsRoutableIP(c.IPs) || !logfacts.IsRoutableIP(c.Owner) || c.Owner == v.Own.Peer.Host {
			continue
		}
		isShared := slices.ContainsFunc(v.Certificates, func(o logfacts.Certificate) bool {
			return c.Peer != "" && o.Peer != "" && o.Peer != c.Peer && o.Owner != c.Owner && logfacts.IsRoutableIP(o.Owner) && o.IPs == c.IPs
		})
		if isShared || c.IPs == v.Own.Peer.Host {
			copies.Certificates = append(copies.Certificates, c)
		}
	}
	return copies.listCertificateOwners()
}

// findChangedPeerURL returns the address at which the cluster lists this member and its configured one, if they differ.
// Host names are not compared, because two of them may mean one address.
func (v *runValues) findChangedPeerURL() string {
	for _, m := range v.Members {
		if m.ID == v.Own.ID && len(v.Members) > 1 && logfacts.IsRoutableIP(m.Peer.Host) && logfacts.IsRoutableIP(v.Own.Peer.Host) && m.Peer.Host != v.Own.Peer.Host {
			return m.Peer.Host + " → " + v.Own.Peer.Host
		}
	}
	return ""
}

// findMissingSecond returns the other member of a cluster of two, if this one asks it for a vote in vain.
func (v *runValues) findMissingSecond() string {
	voters := slices.DeleteFunc(slices.Clone(v.Members), func(m logfacts.Member) bool { return m.IsLearner })
	others := slices.DeleteFunc(slices.Clone(voters), func(m logfacts.Member) bool { return m.ID == v.Own.ID })
	if len(voters) != 2 || len(others) != 1 || !slices.Equal(v.Asked, []string{others[0].ID}) {
		return ""
	}
	return etcdlog.Sanitize(cmp.Or(others[0].Peer.Host, others[0].ID))
}

// findLoopbackPeer returns the loopback address at which a member that has a real one looks for another member.
func (v *runValues) findLoopbackPeer() string {
	if at := slices.IndexFunc(v.Consulted, logfacts.Address.IsLoopback); at >= 0 && logfacts.IsRoutableIP(v.Own.Peer.Host) {
		return v.Consulted[at].String()
	}
	return ""
}

// findNewerKubelet returns a kubelet that may reach an older API server. A control-plane node's kubelet only suggests the
// version of its API server, so a rule needs an error as well.
func (v *runValues) findNewerKubelet() string {
	_, both := v.FindSkew(func(kubelet, server logfacts.Release) bool { return kubelet.Minor > server.Minor })
	return both
}
