package lab

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

// BackupDir is the directory, within a lab's, to which the fault blank-machine saves its full backups.
const BackupDir = dirState + "/backups"

// notInstalled matches what a reinstalled node lacks, although it has etcd's binaries: their config and data, and the
// node's own snapshots.
var notInstalled = []string{
	"etc/etcd.env*", "etc/ssl/etcd", "var/lib/etcd*", "var/lib/novatui", "var/backups", "opt/backup/*", "tmp/*",
	"etc/systemd/system", "run/systemd/system",
}

// faultBlankMachine saves a full backup, and then reinstalls nodes. They keep their names, addresses and SSH host keys.
func faultBlankMachine(ctx context.Context, s *supervisor, nodes []*node) error {
	if s.Kubeadm {
		return fmt.Errorf("%w: blank-machine needs etcd as a systemd unit: the lab has no control plane to back up", ErrBadNodes)
	}
	for _, n := range nodes {
		if err := moveUnitToEtc(n); err != nil {
			return fmt.Errorf("moving the unit of %s: %w", n.Name, err)
		}
	}
	if err := s.saveFullBackup(ctx); err != nil {
		return err
	}
	for _, n := range nodes {
		if err := reinstall(ctx, n, notInstalled); err != nil {
			return err
		}
		n.units[unitEtcd].do(func(m *machine) { m.st = newMachine(m.c, m.fx).st }) // It has never run there.
	}
	return nil
}

// moveUnitToEtc makes etcd's unit an installer's, as kubespray has it. One in /usr/lib would be a package's, which a
// reinstalled node has again and a rebuild does not write.
func moveUnitToEtc(n *node) error {
	from, to := n.path("usr/lib/systemd/system/"+unitEtcd), n.path("etc/systemd/system/"+unitEtcd)
	if isFile(from) {
		enabled := n.path("etc/systemd/system/multi-user.target.wants/" + unitEtcd)
		if err := errors.Join(os.Rename(from, to), os.RemoveAll(enabled), os.Symlink(to, enabled)); err != nil {
			return err
		}
	}
	return n.units[unitEtcd].reload()
}

// saveFullBackup runs the command that an operator's timer would. It gets a home of its own, so that the user's state
// directory does not remember a backup that ends with the lab.
func (s *supervisor) saveFullBackup(ctx context.Context) error {
	dir := filepath.Join(s.Dir, BackupDir)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return fmt.Errorf("saving a full backup: %w", err)
	}
	home, err := s.scratch()
	if err != nil {
		return err
	}
	defer os.RemoveAll(home)
	save := exec.CommandContext(ctx, s.tools(), "snapshot", "save", "--full", dir, "--batch", "--cluster", clusterFile(s.Dir)) //nolint:gosec // It is novatui itself.
	save.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + home, envLab + "=" + s.Dir}
	if out, err := save.CombinedOutput(); err != nil {
		return fmt.Errorf("saving a full backup: %w\n%s", err, out)
	}
	return nil
}
