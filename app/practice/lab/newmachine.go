package lab

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/novatui/novatui/app/practice/lab/internal/dataset"
)

// ofEtcd is everything that belongs to etcd on a node whose etcd is a unit, and what runs of
// novatui have left there.
var ofEtcd = []string{
	"etc/etcd.env", "etc/ssl/etcd", "opt/etcd", "var/lib/etcd", "var/lib/novatui",
	"etc/systemd/system", "usr/lib/systemd/system", "run/systemd/system",
}

// faultNewMachine is a machine that broke and was installed anew, under its old name and address:
// the operating system is there, and nothing of etcd.
func faultNewMachine(ctx context.Context, _ *supervisor, n *node) error {
	if n.Kubeadm {
		return fmt.Errorf("%w: new-machine needs etcd as a systemd unit: the lab has no kubeadm to join the node", ErrBadNodes)
	}
	return reinstall(ctx, n, ofEtcd)
}

// reinstall stops etcd, deletes the node's files that match the patterns, and gives it a new identity and an empty log.
func reinstall(ctx context.Context, n *node, patterns []string) error {
	if err := stop(ctx, n); err != nil {
		return err
	}
	for _, pattern := range patterns {
		paths, err := fs.Glob(os.DirFS(n.Root), pattern) // The root's own name is not a pattern.
		for _, path := range paths {
			err = errors.Join(err, os.RemoveAll(n.path(path)))
		}
		if err != nil {
			return fmt.Errorf("emptying %s: %w", n.Name, err)
		}
	}
	if err := os.MkdirAll(n.path("run/systemd/system"), 0o755); err != nil {
		return fmt.Errorf("emptying %s: %w", n.Name, err)
	}
	for path, text := range map[string]string{"etc/machine-id": randomHex(16), "proc/sys/kernel/random/boot_id": dataset.NewUUID()} {
		if err := writeNodeFile(n.path(path), text+"\n"); err != nil {
			return fmt.Errorf("emptying %s: %w", n.Name, err)
		}
	}
	n.journal.Clear()
	for _, u := range n.units {
		if err := u.reload(); err != nil {
			return fmt.Errorf("emptying %s: %w", n.Name, err)
		}
		u.do((*machine).ResetFailed)
	}
	return nil
}
