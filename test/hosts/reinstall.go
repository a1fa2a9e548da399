//go:build e2e && linux

package hosts

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/novatui/novatui/app/practice/lab/etcdnode"
)

// restoreImages is the part of restoreNode that a node's installer does.
const restoreImages = `cd "$1/containerd"
cp --archive --link . "$2" 2>/dev/null || cp --archive . "$2"
cp --parents --remove-destination ./*/*.db "$2"`

// Reinstall replaces nodes with machines that have their names and addresses, the packages and the images, and another
// host key and machine ID. Their kubelets are enabled, and fail for lack of a config.
func (c *Kubeadm) Reinstall(ctx context.Context, names ...string) error {
	return c.h.reinstall(ctx, names, "systemctl start prepare-node containerd; systemctl enable -q --now kubelet", func(n *node) error {
		return errors.Join(n.emptyBinds(), os.RemoveAll(n.path(dataDir)), run(ctx, "sh", "-euc", restoreImages, "restore", c.saved, n.binds[runtimeDir]))
	})
}

// Reinstall replaces nodes whose etcd is a unit with machines that have their names and addresses, etcd's binaries and
// user, and another host key and machine ID.
func (h *Hosts) Reinstall(ctx context.Context, names ...string) error {
	return h.reinstall(ctx, names, "true", func(n *node) (err error) {
		for _, path := range []string{dataDir, walDir, envPath, unitPath, filepath.Dir(sslDir), backupDir, "/etc/systemd/system/multi-user.target.wants/" + etcdUnit} {
			err = errors.Join(err, os.RemoveAll(n.path(path)))
		}
		return err
	})
}

func (h *Hosts) reinstall(ctx context.Context, names []string, firstBoot string, prepare func(*node) error) error {
	return h.on(names, func(n *node) error {
		if err := errors.Join(n.off(), n.unmount(), h.disks.mount(ctx, n)); err != nil {
			return fmt.Errorf("wiping %s: %w", n.name, err)
		}
		if err := errors.Join(prepare(n), n.newIdentity(), n.boot(), n.up(ctx)); err != nil {
			return fmt.Errorf("reinstalling %s: %w", n.name, err)
		}
		_, err := n.sh(ctx, firstBoot)
		return err
	})
}

const hostKeyPath = "/etc/ssh/ssh_host_ed25519_key"

func (n *node) newIdentity() error {
	private, public, err := etcdnode.NewSSHKey("root@" + n.name)
	l := layer{dir: n.path(""), err: err}
	l.write(hostKeyPath, string(private), 0o600)
	l.write(hostKeyPath+".pub", public, 0o644)
	l.write("/etc/machine-id", fmt.Sprintf("%.16x\n", rand.Text()), 0o444)
	return l.err
}

// TrustHostKeys makes the nodes' present host keys the only ones that the operator knows.
func (c *Kubeadm) TrustHostKeys() error { return c.h.Workstation.TrustHostKeys() }

// InstallPackage does on nodes what Debian's etcd-server does, with the nodes' own version of etcd: it starts a unit that
// has no config. The user etcd must exist.
func (h *Hosts) InstallPackage(ctx context.Context, names ...string) error {
	unit, err := debianUnit(h.debian)
	if err != nil {
		return err
	}
	return h.on(names, func(n *node) error {
		_, err := n.sh(ctx, `set -e
printf %s "$1" >/lib/systemd/system/etcd.service
echo '## etcd(1) daemon options' >/etc/default/etcd
ln -sf /opt/etcd/etcd /usr/bin/etcd
install -d -m 700 -o etcd -g etcd /var/lib/etcd
systemctl daemon-reload
systemctl enable -q --now etcd`, unit)
		return err
	})
}
