package manual

import (
	"cmp"
	"net"
	"net/netip"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/distro"
	"github.com/novatui/novatui/etcdops/distro/runbook"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
)

// peerPort is fixed in all three distributions.
const peerPort = "2380"

// server builds the commands that are the same in every distribution, for one node.
type server struct {
	nodeops.NodeFacts
	layout *distro.Layout
	// suffix ends the name of everything that the runbook leaves on the node.
	suffix string
	// member is the node's entry in the member list; zero if it has none.
	member nodeops.Member
	// sharesName means that the host name does not tell the node from the others.
	sharesName bool
}

func (s server) unit() string {
	return strings.TrimSuffix(cmp.Or(s.Distro.Unit, s.layout.Unit), ".service")
}

func (s server) etcdDir() string { return s.Distro.Path(s.layout.EtcdDir) }

// enter changes to the parent of etcd's directory, to which the names below are relative.
func (s server) enter() string { return command("cd", path.Dir(s.etcdDir())) }

// data is the name of etcd's directory, and backup the one that the old data gets.
func (s server) data() string   { return path.Base(s.etcdDir()) }
func (s server) backup() string { return s.data() + s.suffix }

// resetMarker is the name of the file that records a successful reset.
func (s server) resetMarker() string { return "reset-done" + s.suffix }

// peerAddress returns the host and port at which the node's etcd would listen for peers if started now.
func (s server) peerAddress() string { return formatPeer(s.Distro.NodeIP) }

// listObservedAddresses returns the server's address in the member list, and the one that etcd was last started with.
func (s server) listObservedAddresses() []string {
	hosts := []string{etcdops.FirstHost(s.member.PeerURLs...)}
	if s.Env.Exists { // Without etcd's generated config, Env may only repeat NodeIP.
		hosts = append(hosts, etcdops.FirstHost(s.Env.PeerURLs()...))
	}
	for i, host := range hosts { // K3s passes node-ip on as it is spelled.
		if ip, err := netip.ParseAddr(host); err == nil {
			hosts[i] = ip.String()
		}
	}
	return slices.DeleteFunc(hosts, func(host string) bool { return host == "" })
}

// listInterfaceAddresses returns the IPv4 addresses of the interface that the config names. With several, K3s exits at
// its start (k3s-io/k3s, pkg/util/net.go: GetIPFromInterface).
func (s server) listInterfaceAddresses() (addresses []string) {
	device := s.Distro.Value(s.layout.InterfaceOption)
	for _, a := range s.Host.Addresses {
		if ip, _ := netip.ParseAddr(a.IP); device != "" && a.Device == device && ip.Is4() && ip.IsGlobalUnicast() {
			addresses = append(addresses, a.IP)
		}
	}
	return addresses
}

func formatPeer(host string) string { return net.JoinHostPort(host, peerPort) }

// findMember returns a node's entry in a member list. After a change of address only its name leads to it: the node's
// name, which K3s and RKE2 follow with eight hexadecimal digits.
func findMember(members []nodeops.Member, n nodeops.NodeFacts) nodeops.Member {
	name := regexp.MustCompile(`^` + regexp.QuoteMeta(n.Distro.NodeName) + `(-[0-9a-f]{8})?$`)
	i := slices.IndexFunc(members, func(m nodeops.Member) bool { return m.Node == n.Node })
	if i < 0 && n.Distro.NodeName != "" {
		i = slices.IndexFunc(members, func(m nodeops.Member) bool {
			return m.Node == "" && (name.MatchString(m.Name) || m.Unstarted() && etcdops.FirstHost(m.PeerURLs...) == n.Distro.NodeIP)
		})
	}
	if i < 0 {
		return nodeops.Member{}
	}
	return members[i]
}

// newStep returns a step that runs commands on the node, and nowhere else.
func (s server) newStep(kind string, title msg.Msg, commands ...string) runbook.Step {
	identity := `[ "$(uname -n)" = ` + remote.Quote(s.Host.Hostname) + " ]"
	if s.sharesName {
		identity = command("ip -o address | grep -qF", " "+s.Distro.NodeIP+"/")
	}
	all := append(chain{require(identity, "wrong node")}, commands...)
	return runbook.Step{ID: kind + "/" + s.Node, Title: title, Node: s.Node, Commands: []string{all.format()}}
}

// portClosed holds while no etcd listens for peers. Without ss it does not hold.
const portClosed = `[ -z "$(ss -Hltn sport = :` + peerPort + ` 2>&1)" ]`

// requireStopped fails while the unit or its etcd runs. is-active alone would pass a unit that waits for quorum.
func (s server) requireStopped() string {
	down := command("systemctl is-active", s.unit()) + " | grep -qE 'inactive|failed'"
	return require(down+" &&\n"+portClosed, "etcd is not stopped")
}

// requireBackup fails until the old data has been renamed or copied.
func (s server) requireBackup() string { return require(test("-e", s.backup()), notRenamed) }

// requirePeersStopped fails while an etcd listens at one of the addresses.
func requirePeersStopped(addresses []string) chain {
	if len(addresses) == 0 {
		return nil
	}
	return chain{command("for peer in", addresses...) + "; do\n" +
		"  c=$(" + curl + ` -m 3 -w '%{num_connects}' "$peer")` + "\n" +
		`  [ "$c" = 0 ] || { echo "not stopped: $peer"; exit 1; }; done`}
}

// stop stops etcd. It disables the unit, so that a reboot does not bring an old member back.
func (s server) stop() chain {
	c := chain{command("systemctl disable --now", s.unit())}
	switch s.layout.Hosting {
	case distro.HostingPod:
		c = append(c, runbook.FormatKillall(s.layout, s.Distro))
	case distro.HostingChild: // An etcd whose parent was killed is not stopped with the unit.
		pattern := `^[^ ]*etcd .*--data-dir=` + regexp.QuoteMeta(s.etcdDir()) + `( |$)`
		c = append(c, either(command("pkill -f", pattern), "true"))
	case distro.HostingEmbedded:
	}
	return append(c, waitUntil(portClosed))
}

// control returns the commands that run systemctl on the unit, after unmasking it if necessary.
func (s server) control(systemctl string) chain {
	c := chain{command(systemctl, s.unit())}
	if s.Service.Held {
		c = slices.Insert(c, 0, command("systemctl unmask", s.unit()))
	}
	return c
}

// The units of K3s and RKE2 have no start timeout, and count as started only once their member is a voter with quorum.
const (
	startAndWait   = "timeout " + waitSeconds + " systemctl enable --now"
	restartAndWait = "timeout " + waitSeconds + " systemctl restart"
)

// formatTLS returns curl's options for a CA and a key pair, relative to the data directory.
func formatTLS(ca string, pair distro.KeyPair) []string {
	return []string{"--cacert " + ca, "--cert " + pair.Cert, "--key " + pair.Key}
}
