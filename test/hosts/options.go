//go:build e2e && linux

package hosts

import (
	"strings"

	"go.etcd.io/etcd/api/v3/version"
)

// Options says what hosts to start. The zero value is three nodes with the
// newest etcd, run by root, and root logs in.
type Options struct {
	// Place is which of the sets of hosts it is that run at the same time: one of Kit.Places.
	Place int
	// Nodes is how many; 0 means 3.
	Nodes int
	// Spare is how many machines there are beside them that have no etcd.
	Spare int
	// Versions are etcd's, the first for the first node and so on; the last
	// holds for the rest. Empty means Newest.
	Versions []string
	// EtcdUser makes etcd run as the user etcd, who owns its data.
	EtcdUser bool
	// DataMount makes the data directory a file system of its own (ext4, with
	// its lost+found), so that it cannot be renamed and can be full.
	DataMount bool
	// VarMount makes /var a file system of its own, as many installers do: etcd's data share it
	// with the journal and the packages, and it can be full.
	VarMount bool
	// SeparateWAL sets ETCD_WAL_DIR.
	SeparateWAL bool
	// Forms are the ways in which the nodes run etcd, one for each; none: as the vendor's installer
	// leaves it.
	Forms []Form
	// SecurePath keeps /usr/local/bin out of sudo's PATH, as RHEL does.
	SecurePath bool
	// Sudo: who logs in is the user ops, who may sudo without a password.
	Sudo bool
	// NoisyShell makes the login shell print on both streams.
	NoisyShell bool
	// SmallTmp gives each node a /tmp of 1 MiB.
	SmallTmp bool
	// UnitInLib lays the unit file into /usr/lib/systemd/system, where systemctl
	// mask works; in /etc/systemd/system, where vendors lay it, it refuses.
	UnitInLib bool
	// SlowStop makes systemd's stop of a running etcd run into its limit (4 s):
	// the signal that should end etcd does not.
	SlowStop bool
	// Kubeadm makes etcd a static pod, with the files of kubeadm, a kubelet and an API
	// server beside each member. Of the other options only Nodes, Versions, ListMembers, KubeadmTool,
	// Kubernetes, Sudo, NoisyShell, SmallTmp and VarMount go with it.
	Kubeadm bool
	// ListMembers makes each API server of Kubeadm look for etcd at all members, as kubespray
	// does it, and not only at the one beside it.
	ListMembers bool
	// KubeadmTool installs the program kubeadm too, with the settings that it keeps in the
	// cluster and the kubeconfig of an administrator.
	KubeadmTool bool
	// OpenShift makes the machines of Kubeadm a stand-in for masters of OpenShift: "4.16" for the
	// generation up to 4.17, "4.18" for the later one. Versions, Kubernetes, Sudo, SecurePath,
	// NoisyShell and SmallTmp go with it.
	OpenShift string
	// Kubernetes is the version of kubelet and API server; empty: the newest that is tested.
	Kubernetes string
	// Distro is the distribution of StartServers. Only Nodes, Sudo, SecurePath, NoisyShell, SmallTmp and the next
	// five options go with it.
	Distro Distro
	// Customized moves the distribution's data directory, and spreads its settings over drop-ins, the unit's flags and
	// its environment file.
	Customized bool
	// Hardened makes K3s encrypt Secrets and audit the requests for them.
	Hardened bool
	// SQLite makes one server that does not use etcd.
	SQLite bool
	// VendorBinary is installed in place of the stand-in. VendorImages is a directory with the image archives that it needs.
	VendorBinary, VendorImages string

	blank bool // the nodes of Kubeadm have only packages: StartKubeadm has kubeadm set them up
}

// Newest is the newest etcd that the hosts are tested with: the one of this project's go.mod.
var Newest = version.Version

func (o Options) place() place { return place(o.Place) }

func (o Options) nodes() int {
	if o.Nodes == 0 {
		return 3
	}
	return o.Nodes
}

func (o Options) kubernetes() string {
	if o.Kubernetes == "" {
		return newestKubernetes
	}
	return o.Kubernetes
}

func (o Options) version(i int) string {
	if len(o.Versions) == 0 {
		return Newest
	}
	return o.Versions[min(i, len(o.Versions)-1)]
}

// versions names the versions for a result: "3.6.16" or "3.6.12+3.6.16".
func (o Options) versions() string {
	versions := Newest
	if len(o.Versions) > 0 {
		versions = strings.Join(o.Versions, "+")
	}
	if o.Kubernetes != "" {
		versions += ", Kubernetes " + o.Kubernetes
	}
	if o.OpenShift != "" {
		versions += ", as OpenShift " + o.OpenShift
	}
	return versions
}
