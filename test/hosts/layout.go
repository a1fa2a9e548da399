//go:build e2e && linux

package hosts

import (
	"fmt"
	"os"
	"path/filepath"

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

// systemInstaller writes what all machines have, whatever runs etcd: their names, users and host keys.
type systemInstaller struct {
	options   Options
	machines  machineList
	root      string // the common root file system
	publicKey string // the operator's
	// platform writes etcd and what runs it.
	platform func(*layer, *node)
}

// lay writes the template of a node as the vendor's installer leaves it, and returns its public host key.
func (i systemInstaller) lay(n *node) (string, error) {
	l := layer{dir: n.template()}
	l.dirs(backupDir, "/etc/ssh", "/var/lib", "/home/"+sudoUser+"/.ssh", "/root/.ssh",
		"/etc/systemd/system/multi-user.target.wants", "/etc/sudoers.d", "/tmp")
	if !n.spare {
		l.private(dataDir)
	}
	l.mode("/root", 0o700)
	l.mode("/tmp", os.ModeSticky|0o777)
	l.mode("/root/.ssh", 0o700)
	l.mode("/home/"+sudoUser+"/.ssh", 0o700)
	i.layUsers(&l, !n.spare)
	l.write("/etc/hostname", n.name+"\n", 0o644)
	l.write("/etc/hosts", i.machines.hostsFile(), 0o644)
	l.write("/etc/machine-id", n.machineID(), 0o444)
	l.write("/etc/systemd/system.conf.d/10-stop-limit.conf", stopLimit, 0o644)
	if n.spare {
		n.runs = bySystemd
	} else {
		i.platform(&l, n)
	}
	private, public, err := etcdnode.NewSSHKey("root@" + n.name)
	if err != nil {
		return "", err
	}
	l.write("/etc/ssh/ssh_host_ed25519_key", string(private), 0o600)
	l.write("/etc/ssh/ssh_host_ed25519_key.pub", public, 0o644)
	return public, l.err
}

// layUsers adds the user of etcd, where there is etcd, and the operator's, with the ways in.
func (i systemInstaller) layUsers(l *layer, withEtcd bool) {
	etc := filepath.Join(i.root, "etc")
	passwd, group, shadow := "", "", ""
	if withEtcd {
		passwd = fmt.Sprintf("etcd:x:%d:%d::%s:/usr/sbin/nologin\n", etcdID, etcdID, dataDir)
		group, shadow = fmt.Sprintf("etcd:x:%d:\n", etcdID), "etcd:!:19000::::::\n"
	}
	l.extend(filepath.Join(etc, "passwd"), "/etc/passwd", passwd+fmt.Sprintf("ops:x:%d:%d::/home/ops:/bin/bash\n", opsID, opsID))
	l.extend(filepath.Join(etc, "group"), "/etc/group", group+fmt.Sprintf("ops:x:%d:\n", opsID))
	l.extend(filepath.Join(etc, "shadow"), "/etc/shadow", shadow+"ops:*:19000::::::\n")
	sudoers := "ops ALL=(ALL) NOPASSWD: ALL\n"
	if i.options.SecurePath {
		sudoers += "Defaults secure_path=/sbin:/bin:/usr/sbin:/usr/bin\n"
	}
	l.write("/etc/sudoers.d/ops", sudoers, 0o440)
	for _, home := range []string{"/root", "/home/" + sudoUser} {
		l.write(home+"/.ssh/authorized_keys", i.publicKey, 0o600)
		if i.options.NoisyShell {
			// bash reads it for commands of sshd too.
			l.write(home+"/.bashrc", "echo 'Welcome to '\"$(hostname)\"'!'; printf '{\"x\":1}\\n\\033[31mlast login\\n'; echo warning: noise >&2\n", 0o644)
		}
	}
	l.own(opsID, "/home/"+sudoUser, "/home/"+sudoUser+"/.ssh", "/home/"+sudoUser+"/.ssh/authorized_keys")
}

// authorityKey writes the private key of the authority where the installer leaves it:
// kubespray on the first node, kubeadm on each.
func (l *layer) authorityKey(authority *etcdnode.Authority, path string) {
	key, err := authority.KeyPEM()
	if err != nil {
		l.err = err
		return
	}
	l.write(path, string(key), 0o600)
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
