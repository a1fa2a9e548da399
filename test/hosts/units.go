//go:build e2e && linux

package hosts

import (
	"strings"
	"syscall"

	"github.com/novatui/novatui/app/practice/lab/etcdnode"
)

// unitInstaller writes etcd as a unit of systemd.
type unitInstaller struct {
	options   Options
	nodes     machineList
	authority *etcdnode.Authority
	debian    string // unpacked Debian packages
}

// layUnit writes etcd's unit, its settings and its certificates.
func (i unitInstaller) layUnit(l *layer, n *node) {
	n.runs = bySystemd
	i.layCerts(l, n)
	if len(i.options.Forms) > 0 {
		if i.options.EtcdUser {
			l.own(etcdID, dataDir)
		}
		i.layForm(l, n, i.options.Forms[n.index])
		return
	}
	l.write(envPath, i.envFile(n), 0o644)
	unit := unitPath
	if i.options.UnitInLib {
		unit = "/usr/lib/systemd/system/" + etcdUnit
	}
	l.write(unit, i.unitFile(), 0o644)
	l.link(unit, "/etc/systemd/system/multi-user.target.wants/"+etcdUnit)
	if i.options.SeparateWAL {
		l.private(walDir)
	}
	if i.options.EtcdUser {
		l.own(etcdID, dataDir)
		if i.options.SeparateWAL {
			l.own(etcdID, walDir)
		}
	}
	if i.options.SlowStop {
		l.write(unitPath+".d/50-slow-stop.conf", "[Service]\nKillSignal=SIGWINCH\nTimeoutStopSec=4s\n", 0o644)
	}
}

// layCerts writes the authority and the pairs under kubespray's names.
func (i unitInstaller) layCerts(l *layer, n *node) {
	l.write(sslDir+"/ca.pem", string(i.authority.PEM), 0o644)
	if n.index == 0 {
		l.authorityKey(i.authority, sslDir+"/ca-key.pem")
	}
	for _, kind := range []string{"member", "admin"} {
		cert, key, err := i.authority.Issue("etcd-"+kind+"-"+n.name, "localhost", n.name, n.member, "127.0.0.1", n.address)
		if err != nil {
			l.err = err
			return
		}
		name := sslDir + "/" + kind + "-" + n.name
		l.write(name+".pem", string(cert), 0o644)
		l.write(name+"-key.pem", string(key), 0o600)
		if i.options.EtcdUser && kind == "member" {
			l.own(etcdID, name+"-key.pem")
		}
	}
}

// envFile is the node's /etc/etcd.env.
func (i unitInstaller) envFile(n *node) string {
	return "# Environment file for etcd v" + i.options.version(n.index) + "\n" + i.settings(n).String()
}

func (i unitInstaller) settings(n *node) etcdnode.EnvFile {
	var cluster []string
	for _, m := range i.nodes {
		cluster = append(cluster, m.member+"="+m.peerURL())
	}
	file := etcdnode.EnvFile{
		Node: n.name, Member: n.member, DataDir: dataDir, CertDir: sslDir, ClientURL: n.clientURL(),
		LocalURL: "https://127.0.0.1:2379", PeerURL: n.peerURL(), InitialCluster: strings.Join(cluster, ","),
	}
	if i.options.SeparateWAL {
		file.WALDir = walDir
	}
	return file
}

// unitFile allows no more open files than this machine grants. The stop limit is
// systemd's default, which stopLimit changes for all else.
func (i unitInstaller) unitFile() string {
	file := etcdnode.UnitFile{
		User: "root", EnvFile: envPath, Program: "/opt/etcd/etcd", StopTimeout: "90s", OpenFiles: 40000,
	}
	if i.options.EtcdUser {
		file.User = etcdUser
	}
	var granted syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &granted); err == nil {
		file.OpenFiles = min(file.OpenFiles, granted.Max)
	}
	return file.String()
}
