//go:build e2e && linux

package hosts

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/novatui/novatui/app/practice/lab/etcdnode"
)

// Where things are on the nodes.
const (
	dataDir   = "/var/lib/etcd"
	walDir    = "/var/lib/etcd-wal"
	envPath   = "/etc/etcd.env"
	unitPath  = "/etc/systemd/system/" + etcdUnit
	sslDir    = "/etc/ssl/etcd/ssl"
	backupDir = "/opt/backup" // /tmp is emptied at every boot of a Debian
	etcdID    = 997           // of the user etcd
	opsID     = 1000          // of the user ops
	etcdUser  = "etcd"
	sudoUser  = "ops"
)

// stopLimit keeps a reboot short: a login that is open while the node goes down
// may otherwise hold it up for 90 s.
const stopLimit = "[Manager]\nDefaultTimeoutStopSec=5s\n"

// template is the folder with the files of a node that are not in the root
// file system: what the installer lays, and after seeding the data.
func (n *node) template() string { return filepath.Join(n.dir, "template") }

func (n *node) clientURL() string { return "https://" + n.address + ":2379" }
func (n *node) peerURL() string   { return "https://" + n.address + ":2380" }

// lay writes the template of a node as the vendor's installer leaves it.
func (h *Hosts) lay(n *node) error {
	l := layer{dir: n.template()}
	l.dirs(backupDir, "/etc/ssh", "/var/lib", "/home/"+sudoUser+"/.ssh", "/root/.ssh",
		"/etc/systemd/system/multi-user.target.wants", "/etc/sudoers.d", "/tmp")
	if !h.spare(n) {
		l.private(dataDir)
	}
	l.mode("/root", 0o700)
	l.mode("/tmp", os.ModeSticky|0o777)
	l.mode("/root/.ssh", 0o700)
	l.mode("/home/"+sudoUser+"/.ssh", 0o700)
	h.layUsers(&l, !h.spare(n))
	l.write("/etc/hostname", n.name+"\n", 0o644)
	l.write("/etc/hosts", h.hostsFile(), 0o644)
	l.write("/etc/machine-id", n.machineID(), 0o444)
	l.write("/etc/systemd/system.conf.d/10-stop-limit.conf", stopLimit, 0o644)
	switch {
	case h.spare(n):
		n.runs = bySystemd
	case h.options.OpenShift != "":
		h.layMaster(&l, n)
	case h.options.Distro != "":
		h.layServer(&l, n)
	case h.options.blank:
		h.layBlankNode(&l, n)
	case h.options.Kubeadm:
		h.layPod(&l, n)
	default:
		h.layUnit(&l, n)
	}
	private, public, err := etcdnode.NewSSHKey("root@" + n.name)
	if err != nil {
		return err
	}
	l.write("/etc/ssh/ssh_host_ed25519_key", string(private), 0o600)
	l.write("/etc/ssh/ssh_host_ed25519_key.pub", public, 0o644)
	h.knownHosts += n.address + " " + public
	return l.err
}

// layUnit writes etcd's unit, its settings and its certificates.
func (h *Hosts) layUnit(l *layer, n *node) {
	n.runs = bySystemd
	h.layCerts(l, n)
	if len(h.options.Forms) > 0 {
		if h.options.EtcdUser {
			l.own(etcdID, dataDir)
		}
		h.layForm(l, n, h.options.Forms[n.index])
		return
	}
	l.write(envPath, h.envFile(n), 0o644)
	unit := unitPath
	if h.options.UnitInLib {
		unit = "/usr/lib/systemd/system/" + etcdUnit
	}
	l.write(unit, h.unitFile(), 0o644)
	l.link(unit, "/etc/systemd/system/multi-user.target.wants/"+etcdUnit)
	if h.options.SeparateWAL {
		l.private(walDir)
	}
	if h.options.EtcdUser {
		l.own(etcdID, dataDir)
		if h.options.SeparateWAL {
			l.own(etcdID, walDir)
		}
	}
	if h.options.SlowStop {
		l.write(unitPath+".d/50-slow-stop.conf", "[Service]\nKillSignal=SIGWINCH\nTimeoutStopSec=4s\n", 0o644)
	}
}

// layUsers adds the user of etcd, where there is etcd, and the operator's, with the ways in.
func (h *Hosts) layUsers(l *layer, withEtcd bool) {
	etc := filepath.Join(h.root, "etc")
	passwd, group, shadow := "", "", ""
	if withEtcd {
		passwd = fmt.Sprintf("etcd:x:%d:%d::%s:/usr/sbin/nologin\n", etcdID, etcdID, dataDir)
		group, shadow = fmt.Sprintf("etcd:x:%d:\n", etcdID), "etcd:!:19000::::::\n"
	}
	l.extend(filepath.Join(etc, "passwd"), "/etc/passwd", passwd+fmt.Sprintf("ops:x:%d:%d::/home/ops:/bin/bash\n", opsID, opsID))
	l.extend(filepath.Join(etc, "group"), "/etc/group", group+fmt.Sprintf("ops:x:%d:\n", opsID))
	l.extend(filepath.Join(etc, "shadow"), "/etc/shadow", shadow+"ops:*:19000::::::\n")
	sudoers := "ops ALL=(ALL) NOPASSWD: ALL\n"
	if h.options.SecurePath {
		sudoers += "Defaults secure_path=/sbin:/bin:/usr/sbin:/usr/bin\n"
	}
	l.write("/etc/sudoers.d/ops", sudoers, 0o440)
	for _, home := range []string{"/root", "/home/" + sudoUser} {
		l.write(home+"/.ssh/authorized_keys", h.publicKey, 0o600)
		if h.options.NoisyShell {
			// bash reads it for commands of sshd too.
			l.write(home+"/.bashrc", "echo 'Welcome to '\"$(hostname)\"'!'; printf '{\"x\":1}\\n\\033[31mlast login\\n'; echo warning: noise >&2\n", 0o644)
		}
	}
	l.own(opsID, "/home/"+sudoUser, "/home/"+sudoUser+"/.ssh", "/home/"+sudoUser+"/.ssh/authorized_keys")
}

// layAuthorityKey writes the private key of the authority where the installer leaves it:
// kubespray on the first node, kubeadm on each.
func (h *Hosts) layAuthorityKey(l *layer, path string) {
	key, err := h.authority.KeyPEM()
	if err != nil {
		l.err = err
		return
	}
	l.write(path, string(key), 0o600)
}

// layCerts writes the authority and the pairs under kubespray's names.
func (h *Hosts) layCerts(l *layer, n *node) {
	l.write(sslDir+"/ca.pem", string(h.authority.PEM), 0o644)
	if n.index == 0 {
		h.layAuthorityKey(l, sslDir+"/ca-key.pem")
	}
	for _, kind := range []string{"member", "admin"} {
		cert, key, err := h.authority.Issue("etcd-"+kind+"-"+n.name, "localhost", n.name, n.member, "127.0.0.1", n.address)
		if err != nil {
			l.err = err
			return
		}
		name := sslDir + "/" + kind + "-" + n.name
		l.write(name+".pem", string(cert), 0o644)
		l.write(name+"-key.pem", string(key), 0o600)
		if h.options.EtcdUser && kind == "member" {
			l.own(etcdID, name+"-key.pem")
		}
	}
}

func (h *Hosts) hostsFile() string {
	text := "127.0.0.1 localhost\n"
	for _, n := range h.machines() {
		text += n.address + " " + n.name + "\n"
	}
	return text
}

// envFile is the node's /etc/etcd.env.
func (h *Hosts) envFile(n *node) string {
	return "# Environment file for etcd v" + h.options.version(n.index) + "\n" + h.settings(n).String()
}

func (h *Hosts) settings(n *node) etcdnode.EnvFile {
	var cluster []string
	for _, m := range h.nodes {
		cluster = append(cluster, m.member+"="+m.peerURL())
	}
	file := etcdnode.EnvFile{
		Node: n.name, Member: n.member, DataDir: dataDir, CertDir: sslDir, ClientURL: n.clientURL(),
		LocalURL: "https://127.0.0.1:2379", PeerURL: n.peerURL(), InitialCluster: strings.Join(cluster, ","),
	}
	if h.options.SeparateWAL {
		file.WALDir = walDir
	}
	return file
}

// unitFile allows no more open files than this machine grants. The stop limit is
// systemd's default, which stopLimit changes for all else.
func (h *Hosts) unitFile() string {
	file := etcdnode.UnitFile{
		User: "root", EnvFile: envPath, Program: "/opt/etcd/etcd", StopTimeout: "90s", OpenFiles: 40000,
	}
	if h.options.EtcdUser {
		file.User = etcdUser
	}
	var granted syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &granted); err == nil {
		file.OpenFiles = min(file.OpenFiles, granted.Max)
	}
	return file.String()
}

// layer writes files below a folder; the first error stays.
type layer struct {
	dir string
	err error
}

func (l *layer) do(f func() error) {
	if l.err == nil {
		l.err = f()
	}
}

func (l *layer) dirs(paths ...string) {
	for _, p := range paths {
		l.do(func() error { return os.MkdirAll(filepath.Join(l.dir, p), 0o755) })
	}
}

func (l *layer) private(path string) {
	l.dirs(path)
	l.mode(path, 0o700)
}

func (l *layer) mode(path string, mode os.FileMode) {
	l.do(func() error { return os.Chmod(filepath.Join(l.dir, path), mode) })
}

func (l *layer) own(id int, paths ...string) {
	for _, p := range paths {
		l.do(func() error { return os.Chown(filepath.Join(l.dir, p), id, id) })
	}
}

func (l *layer) write(path, text string, mode os.FileMode) {
	path = filepath.Join(l.dir, path)
	l.do(func() error { return os.MkdirAll(filepath.Dir(path), 0o755) })
	l.do(func() error { return os.WriteFile(path, []byte(text), mode) })
	l.do(func() error { return os.Chmod(path, mode) })
}

func (l *layer) link(target, path string) {
	l.do(func() error { return os.Symlink(target, filepath.Join(l.dir, path)) })
}

// extend writes a file of the root file system with more lines.
func (l *layer) extend(from, path, more string) {
	l.do(func() error {
		b, err := os.ReadFile(from)
		if err != nil {
			return err
		}
		info, err := os.Stat(from)
		if err != nil {
			return err
		}
		l.write(path, string(b)+more, info.Mode().Perm())
		return l.err
	})
}
