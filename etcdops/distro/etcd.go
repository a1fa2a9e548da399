package distro

import (
	"cmp"
	"net"
	"strings"
)

// EtcdFlags returns the flags that a server would give etcd if it were started now, as far as novatui reads them. They
// follow cluster in k3s-io/k3s pkg/etcd/etcd.go and Start in k0sproject/k0s pkg/component/controller/etcd.go. member
// is the member's name if the server has stored one, and hostname the node's.
func (l *Layout) EtcdFlags(f Facts, member, hostname string) map[string]string {
	const loopback = "127.0.0.1"
	flags := map[string]string{
		"name": member, "data-dir": f.Path(l.EtcdDir),
		"trusted-ca-file": f.Path(l.ServerCA), "cert-file": f.Path(l.Server.Cert), "key-file": f.Path(l.Server.Key),
		"peer-trusted-ca-file": f.Path(l.PeerCA), "peer-cert-file": f.Path(l.Peer.Cert), "peer-key-file": f.Path(l.Peer.Key),
		"listen-client-urls": formatURL(loopback, "2379"), "advertise-client-urls": formatURL(loopback, "2379"),
	}
	if f.NodeIP != "" {
		flags["listen-peer-urls"], flags["initial-advertise-peer-urls"] = formatURL(f.NodeIP, "2380"), formatURL(f.NodeIP, "2380")
		if !l.LoopbackOnly {
			flags["advertise-client-urls"] = formatURL(f.NodeIP, "2379")
		}
	}
	if l.Family == FamilyK0s {
		flags["name"] = hostname
	}
	for _, arg := range f.Values("etcd-arg") {
		name, value, _ := strings.Cut(strings.TrimLeft(arg, "-"), "=")
		flags[name] = value
	}
	for _, s := range f.Settings {
		if name, ok := strings.CutPrefix(s.Name, "spec.storage.etcd.extraArgs."); ok {
			flags[name] = cmp.Or(s.Value, flags[name])
		}
	}
	return flags
}

func formatURL(host, port string) string { return "https://" + net.JoinHostPort(host, port) }

// NamesMember reports whether an etcd member's name is one that the server gives its member. K3s and RKE2 append a
// random suffix to the node's name, and refuse to join while the cluster lists another such member (join in k3s-io/k3s
// pkg/etcd/etcd.go).
func (l *Layout) NamesMember(f Facts, member string) bool {
	if at := strings.LastIndexByte(member, '-'); l.Family == FamilyRancher && at > 1 {
		member = member[:at]
	}
	return f.NodeName != "" && strings.EqualFold(member, f.NodeName)
}
