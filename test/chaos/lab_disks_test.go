package chaos_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"github.com/novatui/novatui/app/practice/lab"
	"github.com/novatui/novatui/app/practice/lab/etcdnode"
	"github.com/novatui/novatui/test/chaos"
	"github.com/novatui/novatui/test/suite"
)

const memberDir = "/var/lib/etcd/member"

// DisksBack implements chaos.World. All members stand still while the disks change, so that what is
// on them is that of one moment.
func (w *labWorld) DisksBack(ctx context.Context, nodes []string, later time.Duration) (chaos.Disks, error) {
	d := chaos.Disks{Values: map[string]bool{}}
	dir, err := os.MkdirTemp(w.dir, "disks-") // on the file system of the nodes
	if err != nil {
		return d, err
	}
	defer func() { _ = os.RemoveAll(dir) }() // a temporary folder of ours
	err = w.still(ctx, nodes, func(map[string]int) error {
		for _, node := range nodes {
			if err := lab.CopyTree(w.Path(node, memberDir), filepath.Join(dir, node)); err != nil {
				return fmt.Errorf("copying the disk of %s: %w", node, err)
			}
		}
		return nil
	})
	if err != nil {
		return d, err
	}
	moment := time.NewTimer(later)
	defer moment.Stop()
	select {
	case <-moment.C:
	case <-ctx.Done():
		return d, ctx.Err()
	}
	err = w.still(ctx, w.Nodes(), func(pids map[string]int) error {
		d.At = time.Now()
		for _, node := range nodes {
			member := w.Path(node, memberDir)
			if err := errors.Join(os.Rename(member, filepath.Join(dir, node+".old")), os.Rename(filepath.Join(dir, node), member)); err != nil {
				return fmt.Errorf("putting the disk of %s back: %w", node, err)
			}
		}
		for _, node := range w.Nodes() {
			if err := lab.CopyTree(filepath.Join(w.Path(node, memberDir), "snap", "db"), filepath.Join(dir, node+".db")); err != nil {
				return fmt.Errorf("copying the database of %s: %w", node, err)
			}
		}
		return die(nodes, pids)
	})
	if err != nil {
		return d, err
	}
	late, err := w.pids(ctx)
	if err = errors.Join(err, die(nodes, late)); err != nil { // who has come up meanwhile has the old files open
		return d, err
	}
	for _, node := range w.Nodes() {
		values, err := etcdnode.Keys(filepath.Join(dir, node+".db"))
		if err != nil {
			return d, err
		}
		for _, digest := range suite.Digests(values) {
			d.Values[digest] = true
		}
	}
	return d, nil
}

// still does something while the members of some nodes stand still, as far as they run. It is told
// their processes.
func (w *labWorld) still(ctx context.Context, nodes []string, do func(pids map[string]int) error) error {
	pids, err := w.pids(ctx)
	if err != nil {
		return err
	}
	all := func() error { return do(pids) }
	for _, node := range nodes {
		next := all
		all = func() error { return lab.Frozen(ctx, pids[node], next) }
	}
	return all()
}

// die kills the etcd of some nodes, as far as it runs.
func die(nodes []string, pids map[string]int) error {
	for _, node := range nodes {
		if pids[node] == 0 {
			continue
		}
		if err := syscall.Kill(pids[node], syscall.SIGKILL); err != nil && !errors.Is(err, syscall.ESRCH) {
			return fmt.Errorf("killing etcd on %s: %w", node, err)
		}
	}
	return nil
}
