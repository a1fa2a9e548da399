//go:build e2e && linux

package hosts

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"
)

// dataSize is how large the file system of Options.DataMount or VarMount is. etcd's WAL
// preallocates 64 MB at a time, and a restore needs room beside the old data.
const dataSize = "900M"

// podsSize is the same where images and logs of containers are on it too.
const podsSize = "2500M"

// disks makes the file systems of machines.
type disks struct {
	options Options
	root    string // the common root file system
}

// mount makes a node's root: a fresh copy of its template over its etcd over
// the common root file system.
func (d disks) mount(ctx context.Context, n *node) error {
	upper, work, merged := filepath.Join(n.dir, "upper"), filepath.Join(n.dir, "work"), filepath.Join(n.dir, "merged")
	for _, dir := range []string{upper, work} {
		if err := os.RemoveAll(dir); err != nil {
			return err
		}
	}
	if err := errors.Join(os.MkdirAll(work, 0o755), os.MkdirAll(merged, 0o755)); err != nil {
		return err
	}
	if err := run(ctx, "cp", "--archive", "--sparse=always", "--reflink=auto", n.template(), upper); err != nil {
		return err
	}
	below := d.root
	if !n.spare {
		below = n.layers + ":" + below
	}
	layers := fmt.Sprintf("lowerdir=%s,upperdir=%s,workdir=%s", below, upper, work)
	if err := unix.Mount("overlay", merged, "overlay", 0, layers); err != nil {
		return fmt.Errorf("mounting the root of %s: %w", n.name, err)
	}
	if d.options.SmallTmp {
		if err := unix.Mount("tmpfs", n.path("/tmp"), "tmpfs", 0, "size=1m,mode=1777"); err != nil {
			return fmt.Errorf("mounting the small /tmp of %s: %w", n.name, err)
		}
	}
	switch {
	case d.options.DataMount && !n.spare:
		return d.mountOwn(ctx, n, dataDir, n.template()+dataDir)
	case d.options.VarMount:
		err := d.mountOwn(ctx, n, "/var", d.root+"/var", n.template()+"/var")
		if err == nil && d.options.Kubeadm {
			err = n.kubeletFiles()
		}
		return err
	case d.options.Kubeadm:
		return errors.Join(n.emptyBinds(), n.kubeletFiles(), n.linkImages(ctx))
	}
	return errors.Join(n.emptyBinds(), n.linkImages(ctx))
}

// mountOwn puts a folder on a file system of its own, with what is in some others.
func (d disks) mountOwn(ctx context.Context, n *node, dir string, from ...string) error {
	image := filepath.Join(n.dir, "data.img")
	if err := os.RemoveAll(image); err != nil {
		return err
	}
	size := dataSize
	if d.options.Kubeadm {
		size = podsSize
	}
	if err := run(ctx, "truncate", "--size="+size, image); err != nil {
		return err
	}
	if err := run(ctx, "mkfs.ext4", "-q", "-m", "0", image); err != nil {
		return err
	}
	if err := run(ctx, "mount", "-o", "loop", image, n.path(dir)); err != nil {
		return err
	}
	for _, f := range from {
		// The mount point takes the owner and the mode of the directory.
		if err := run(ctx, "cp", "--archive", "--sparse=always", "--no-target-directory", f, n.path(dir)); err != nil {
			return err
		}
	}
	return nil
}

// filler is the file that fills a node's disk; somebody else's.
func (d disks) filler(n *node) string {
	if d.options.VarMount {
		return n.path("/var/log/somebody-elses.log")
	}
	return filepath.Join(n.path(dataDir), "somebody-elses.log")
}

func (n *node) unmount() error { return unmountBelow(filepath.Join(n.dir, "merged")) }
