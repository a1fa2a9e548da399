package distro

import "path"

// Family groups the distributions that share their configuration format, markers and recovery commands.
type Family string

// The families.
const (
	FamilyRancher Family = "rancher" // K3s and RKE2, which are built from the same code
	FamilyK0s     Family = "k0s"
)

// Hosting is how a distribution runs etcd.
type Hosting string

// The ways of running etcd.
const (
	// HostingEmbedded runs etcd inside the server's process, so that it stops with the unit.
	HostingEmbedded Hosting = "embedded"
	// HostingPod runs etcd and the control plane as static pods, which keep running after the unit has stopped.
	HostingPod Hosting = "pod"
	// HostingChild runs etcd as a child process, which keeps running if the server is killed.
	HostingChild Hosting = "child"
)

// KeyPair is the paths of a certificate and its private key.
type KeyPair struct{ Cert, Key string }

// Layout is where a distribution keeps its files and how it runs etcd. A field is empty if the distribution has no such
// thing. Relative paths are below the data directory; Facts.Path resolves them.
type Layout struct {
	Family Family
	// Title is the product's name, Program its binary, and Subcommand the argument that starts a server.
	Title, Program, Subcommand string
	// Unit and AgentUnit are the default systemd units of a server and of a node without a control plane.
	Unit, AgentUnit string
	// ConfigFile and DataDir are the defaults. Facts has the ones in use.
	ConfigFile, DataDir string
	// EnvPrefix starts the environment variables that set options.
	EnvPrefix string
	// JoinOption is the option without which a server that has no etcd data bootstraps a new cluster.
	JoinOption string
	// AddressOption is the option that sets the address at which other members reach etcd.
	AddressOption string
	// InterfaceOption names the interface whose address is taken if AddressOption is not set.
	InterfaceOption string
	// SupervisorPort is the port on which a server admits other servers.
	SupervisorPort int

	Hosting Hosting
	// LoopbackOnly means that etcd serves clients only on 127.0.0.1, so that a member must be queried on its own node.
	LoopbackOnly bool
	// MaintainsAtStart means that every start defragments the member and disarms its alarms.
	MaintainsAtStart bool
	// Killall is the script that stops what the unit leaves running, including all pods of the node.
	Killall string

	// EtcdDir is etcd's data directory, and EtcdConfig the config file that the server generates for etcd at each start.
	EtcdDir, EtcdConfig string
	SnapshotDir         string
	SQLiteFile          string
	TokenFile           string
	// ResetFlag and Tombstone are the markers that a cluster reset and the removal of the member leave.
	ResetFlag, Tombstone string
	// ManifestDir has the static pods of the control plane.
	ManifestDir string

	// CertDir has the certificates and keys of the whole control plane.
	CertDir              string
	ServerCA, PeerCA     string
	Server, Peer, Client KeyPair
	// Kubeconfig is the admin kubeconfig that the server keeps for itself.
	Kubeconfig string
	// EncryptionConfig exists if Secrets are encrypted at rest.
	EncryptionConfig string
	// kubectl is the arguments that make Program act as kubectl. Without them, kubectl is a binary in binDir.
	kubectl, binDir string
}

// The layouts.
var (
	// K3s is from k3s-io/k3s: pkg/etcd/etcd.go, pkg/daemons/control/deps/deps.go and pkg/datadir/datadir.go.
	K3s = newRancherLayout(Layout{
		Title: "K3s", Program: "k3s", Unit: "k3s.service", EnvPrefix: "K3S_", SupervisorPort: 6443,
		Hosting: HostingEmbedded, SQLiteFile: "server/db/state.db", kubectl: "kubectl", InterfaceOption: "flannel-iface",
	})
	// RKE2 is from the same files, and from rancher/rke2: pkg/cli/defaults/defaults.go and pkg/podtemplate.
	RKE2 = newRancherLayout(Layout{
		Title: "RKE2", Program: "rke2", Unit: "rke2-server.service", EnvPrefix: "RKE2_", SupervisorPort: 9345,
		Hosting: HostingPod, SQLiteFile: "server/db/state.db", ManifestDir: "agent/pod-manifests", binDir: "bin",
	})
	// K0s is from k0sproject/k0s: pkg/config/cfgvars.go and pkg/component/controller/etcd.go.
	K0s = &Layout{
		Family: FamilyK0s, Title: "k0s", Program: "k0s", Subcommand: "controller",
		Unit: "k0scontroller.service", AgentUnit: "k0sworker.service",
		ConfigFile: "/etc/k0s/k0s.yaml", DataDir: "/var/lib/k0s", EnvPrefix: "K0S_",
		JoinOption: "token-file", AddressOption: "spec.storage.etcd.peerAddress",
		SupervisorPort: 9443, Hosting: HostingChild, LoopbackOnly: true,
		EtcdDir: "etcd", SQLiteFile: "db/state.db",
		CertDir: "pki", ServerCA: "pki/etcd/ca.crt", PeerCA: "pki/etcd/ca.crt",
		Server: newKeyPair("pki/etcd/server"), Peer: newKeyPair("pki/etcd/peer"), Client: newKeyPair("pki/apiserver-etcd-client"),
		Kubeconfig: "pki/admin.conf", kubectl: "kubectl",
	}
)

// newRancherLayout completes l with what K3s and RKE2 have in common.
func newRancherLayout(l Layout) *Layout {
	l.Family, l.Subcommand, l.JoinOption, l.MaintainsAtStart = FamilyRancher, "server", "server", true
	l.AddressOption, l.EncryptionConfig = "node-ip", "server/cred/encryption-config.json"
	l.AgentUnit, l.Killall = l.Program+"-agent.service", l.Program+"-killall.sh"
	l.ConfigFile, l.DataDir = "/etc/rancher/"+l.Program+"/config.yaml", "/var/lib/rancher/"+l.Program
	l.EtcdDir, l.EtcdConfig, l.SnapshotDir = "server/db/etcd", "server/db/etcd/config", "server/db/snapshots"
	l.TokenFile, l.ResetFlag, l.Tombstone = "server/token", "server/db/reset-flag", "server/db/etcd/tombstone"
	l.CertDir, l.ServerCA, l.PeerCA = "server/tls", "server/tls/etcd/server-ca.crt", "server/tls/etcd/peer-ca.crt"
	l.Server, l.Peer = newKeyPair("server/tls/etcd/server-client"), newKeyPair("server/tls/etcd/peer-server-client")
	l.Client, l.Kubeconfig = newKeyPair("server/tls/etcd/client"), "server/cred/admin.kubeconfig"
	return &l
}

func newKeyPair(stem string) KeyPair { return KeyPair{Cert: stem + ".crt", Key: stem + ".key"} }

// Kubectl returns the command, unquoted, that runs kubectl as admin on the server that f describes.
func (l *Layout) Kubectl(f Facts) []string {
	kubeconfig := "--kubeconfig=" + f.Path(l.Kubeconfig)
	if l.kubectl == "" {
		return []string{f.Path(path.Join(l.binDir, "kubectl")), kubeconfig}
	}
	return []string{f.Program, l.kubectl, kubeconfig}
}
