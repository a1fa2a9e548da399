package lab

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"go.etcd.io/etcd/etcdutl/v3/snapshot"
	"go.uber.org/zap"

	"github.com/novatui/novatui/app/practice/lab/etcdnode"
	"github.com/novatui/novatui/app/practice/lab/internal/dataset"
	"github.com/novatui/novatui/app/practice/lab/internal/proc"
)

// The faults here and in faultbackup.go leave more than one history of the same cluster, so that
// those who are alive need not be right.

// atLeastHalf takes a majority or everyone: what an older state of is no single member's trouble.
func atLeastHalf(n int) (int, int) { return n/2 + 1, n }

// oneOfMany takes one node and leaves a majority.
func oneOfMany(n int) (int, int) { return 1, min(1, (n-1)/2) }

// suspend stops the process of a node's etcd where it stands.
func suspend(ctx context.Context, n *node) error {
	st := n.service.state()
	if !st.Ready {
		return fmt.Errorf("etcd on %s is not running", n.Name)
	}
	n.service.signal(syscall.SIGSTOP)
	for !proc.IsSuspended(st.PID) {
		if !pause(ctx) {
			return noEffect(n, ctx.Err())
		}
	}
	return nil
}

// frozen does something while a member's files do not change.
func frozen(ctx context.Context, n *node, do func() error) error {
	st := n.service.state()
	if !st.Ready {
		return fmt.Errorf("etcd on %s is not running", n.Name)
	}
	return Frozen(ctx, st.PID, do)
}

// Frozen does something while a process stands still, as when the disk of a machine is copied that goes
// on afterwards. No process has the number 0: then nothing has to stand still.
func Frozen(ctx context.Context, pid int, do func() error) error {
	if pid == 0 {
		return do()
	}
	defer func() { _ = syscall.Kill(pid, syscall.SIGCONT) }() // it may have been killed meanwhile
	if err := syscall.Kill(pid, syscall.SIGSTOP); err != nil {
		return fmt.Errorf("suspending process %d: %w", pid, err)
	}
	for !proc.IsSuspended(pid) {
		if !pause(ctx) {
			return fmt.Errorf("suspending process %d: %w", pid, ctx.Err())
		}
	}
	return do()
}

// scratch is a new folder of the supervisor's for a fault.
func (s *supervisor) scratch() (string, error) {
	dir, err := os.MkdirTemp(filepath.Join(s.Dir, dirState), "fault-")
	if err != nil {
		return "", fmt.Errorf("creating a directory: %w", err)
	}
	return dir, nil
}

// faultDisksBack puts the disks of some nodes, a majority at least, back to what they were before the
// cluster's last work. They serve that old state; the others have the newer data, and never lead: they do not
// come up, or follow with other data than the rest.
func faultDisksBack(ctx context.Context, s *supervisor, nodes []*node) error {
	dir, err := s.scratch()
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	c, err := dialEtcd(s.infos()...)
	if err != nil {
		return err
	}
	defer c.Close()
	members := s.members()
	if err := abreast(ctx, c, members); err != nil {
		return err
	}
	for _, n := range nodes {
		if len(members) > 1 { // A leader that is frozen for long is voted out, and drops the writes that follow.
			if err := leadElsewhere(ctx, n); err != nil {
				return err
			}
		}
		if err := frozen(ctx, n, func() error { return CopyTree(n.dataDir(), filepath.Join(dir, n.Name)) }); err != nil {
			return fmt.Errorf("copying the disk of %s: %w", n.Name, err)
		}
	}
	if len(nodes) < len(members) { // otherwise nobody would have what is written now
		err = simulateWork(ctx, s.kubernetes, c)
	}
	if err = errors.Join(err, abreast(ctx, c, members)); err != nil {
		return err
	}
	newest, err := readAll(ctx, c)
	if err = errors.Join(err, s.keep(Kept{Newest: newest})); err != nil {
		return err
	}
	for _, n := range members {
		if err := stop(ctx, n); err != nil {
			return err
		}
	}
	for _, n := range nodes {
		err := etcdnode.Empty(n.dataDir())
		if err = errors.Join(err, CopyTree(filepath.Join(dir, n.Name), n.dataDir())); err != nil {
			return fmt.Errorf("reverting the disk of %s: %w", n.Name, err)
		}
	}
	return s.startRevertedFirst(ctx, nodes, members)
}

// startRevertedFirst starts the reverted members, and the others once those serve in a higher term. Each transfer of
// the leadership, as a leader was copied or stopped, began a term that only the others know of. Elected for that, one
// of them would commit nothing until systemd gives up on its start.
func (s *supervisor) startRevertedFirst(ctx context.Context, reverted, members []*node) error {
	if err := s.startServing(ctx, reverted); err != nil || len(reverted) == len(members) {
		return err
	}
	one, err := dialEtcd(reverted[0].nodeInfo)
	if err != nil {
		return err
	}
	defer one.Close()
	other, err := dialEtcd(reverted[len(reverted)-1].nodeInfo)
	if err != nil {
		return err
	}
	defer other.Close()
	if err := etcdnode.RaiseTerm(ctx, one, other, uint64(len(reverted))+uint64(len(members))); err != nil {
		return err
	}
	for _, n := range members {
		if !slices.Contains(reverted, n) {
			n.service.start()
		}
	}
	return nil
}

// startServing starts members that can serve by themselves, and waits until each does.
func (s *supervisor) startServing(ctx context.Context, nodes []*node) error {
	for _, n := range nodes {
		n.service.start()
	}
	for slices.ContainsFunc(s.health(ctx, nodes), func(h EtcdStatus) bool { return !h.Healthy }) {
		if !pause(ctx) {
			return noEffect(nodes[0], ctx.Err())
		}
	}
	return nil
}

// faultRestoredAlone restores the vendor's snapshot on one node for itself, as one does who has read
// half of a guide. It is a cluster of its own then, beside the old one, and both take writes.
func faultRestoredAlone(ctx context.Context, s *supervisor, nodes []*node) error {
	if len(nodes) != 1 {
		return fmt.Errorf("%w: only one node can be restored alone, not %d", ErrBadNodes, len(nodes))
	}
	n := nodes[0]
	dir, err := s.scratch()
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	db := filepath.Join(dir, "snapshot.db")
	if err := etcdnode.UnpackSnapshot(n.path(s.snapshot.Path), db); err != nil {
		return err
	}
	if err := stop(ctx, n); err != nil {
		return err
	}
	if err := etcdnode.Empty(n.dataDir()); err != nil {
		return err
	}
	err = snapshot.NewV3(zap.NewNop()).Restore(snapshot.RestoreConfig{
		SnapshotPath: db, Name: n.Member, OutputDataDir: n.dataDir(), PeerURLs: []string{n.peerURL()},
		InitialCluster: initialCluster([]nodeInfo{n.nodeInfo}), InitialClusterToken: "etcd-cluster",
	})
	if err != nil {
		return fmt.Errorf("restoring the snapshot on %s: %w", n.Name, err)
	}
	if err := s.startServing(ctx, []*node{n}); err != nil {
		return err
	}
	others := slices.DeleteFunc(s.infos(), func(o nodeInfo) bool { return o.Name == n.Name })
	reporting := s.kubernetes
	reporting.Nodes = []string{n.Name} // the other kubelets ask other API servers
	alone, err := worked(ctx, reporting, n.nodeInfo)
	if err != nil {
		return err
	}
	reporting.Nodes = slices.DeleteFunc(slices.Clone(s.kubernetes.Nodes), func(name string) bool { return name == n.Name })
	newest, err := worked(ctx, reporting, others...)
	if err != nil {
		return err
	}
	before, err := etcdnode.Keys(db)
	if err != nil {
		return err
	}
	for key := range before {
		delete(alone, key) // only what was made there is its own
	}
	return s.keep(Kept{Newest: newest, Parted: alone})
}

// worked lets a Kubernetes work for a moment on the cluster of some nodes, and gives all that it has.
func worked(ctx context.Context, k dataset.Kubernetes, nodes ...nodeInfo) (map[string][]byte, error) {
	c, err := dialEtcd(nodes...)
	if err != nil {
		return nil, err
	}
	defer c.Close()
	if err := simulateWork(ctx, k, c); err != nil {
		return nil, err
	}
	return readAll(ctx, c)
}
