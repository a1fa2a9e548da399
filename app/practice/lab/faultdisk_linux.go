package lab

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/storage/wal"
	"golang.org/x/sys/unix"

	"github.com/novatui/novatui/app/practice/lab/etcdnode"
)

// The nodes of a lab are folders on the disk of this machine, which nobody may fill. So the
// node gets a small file system of its own for /var first, as many installers make one: etcd's
// data share it with packages and logs. Only who may mount can do that.

const (
	// keptPackages is what the package manager has kept there: enough to start etcd again once it
	// is gone, which needs two segments of its log.
	keptPackages = 224 << 20
	// otherLogs is the least that somebody's log takes of the rest.
	otherLogs = 32 << 20
)

// aptGet is the package manager of a node, which has packages to forget and cannot install any.
// The real one would empty the cache of this machine.
const aptGet = `#!/bin/sh
if [ "$*" != clean ]; then
	echo 'E: this node of a lab only has: apt-get clean' >&2
	exit 100
fi
exec find '%s' -type f -delete
`

// faultDiskFull gives the node a small disk and fills it, until etcd has died of it.
func faultDiskFull(ctx context.Context, s *supervisor, n *node) error {
	if err := mayMount(); err != nil {
		return fmt.Errorf("%w: %w", ErrNoMount, err)
	}
	if err := stop(ctx, n); err != nil {
		return err
	}
	if err := n.ownDisk(ctx, filepath.Join(s.Dir, dirState)); err != nil {
		return fmt.Errorf("mounting a separate disk for %s: %w", n.Name, err)
	}
	n.service.start()
	if err := n.service.wait(ctx, func(st serviceState) bool { return st.Ready }); err != nil {
		return noEffect(n, err)
	}
	// Filled earlier, the disk would have room again when etcd gives up allocating.
	if err := n.nextSegment(ctx); err != nil {
		return noEffect(n, err)
	}
	seq := n.service.said().LastSeq()
	archives := n.path("var/cache/apt/archives")
	err := errors.Join(
		writeNodeFile(n.path("usr/bin/apt-get"), fmt.Sprintf(aptGet, archives)),
		os.Chmod(n.path("usr/bin/apt-get"), 0o755),
		etcdnode.TakeRoom(filepath.Join(archives, "linux-image-6.1_amd64.deb"), keptPackages),
		etcdnode.FillDisk(n.path("var/log/somebody-elses.log")),
	)
	if err != nil {
		return fmt.Errorf("filling the disk of %s: %w", n.Name, err)
	}
	return s.writeUntilDead(ctx, n, seq)
}

// writeUntilDead writes through all members until the database of one has to grow and cannot.
// What it has allocated already lets a member with a full disk live on for a while.
func (s *supervisor) writeUntilDead(ctx context.Context, n *node, seq uint64) error {
	c, err := dialEtcd(s.infos()...)
	if err != nil {
		return err
	}
	defer c.Close()
	value := string(make([]byte, 256<<10))
	for i := 0; ; i++ {
		if n.service.said().Contains(seq, "no space left on device") && !n.service.state().Ready {
			return nil
		}
		if ctx.Err() != nil {
			return noEffect(n, ctx.Err())
		}
		// It fails where the member that is dying was asked, or has led.
		_ = putOne(ctx, c, "/registry/configmaps/default/large-"+strconv.Itoa(i), value)
	}
}

func putOne(ctx context.Context, c *clientv3.Client, key, value string) error {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	_, err := c.Put(ctx, key, value)
	return err
}

// nextSegment waits until etcd has allocated the next file of its log, which it does beside its
// work.
func (n *node) nextSegment(ctx context.Context) error {
	for {
		next, err := filepath.Glob(filepath.Join(walOf(n), "*.tmp"))
		if err != nil {
			return err
		}
		for _, file := range next {
			var st unix.Stat_t
			if unix.Stat(file, &st) == nil && st.Blocks*512 >= wal.SegmentSizeBytes {
				return nil
			}
		}
		if !pause(ctx) {
			return ctx.Err()
		}
	}
}

// ownDisk moves the node's /var, while nothing uses it, to a file system of its own that has room
// for what is there and for what is about to fill it. It stays there until the lab is taken down.
func (n *node) ownDisk(ctx context.Context, state string) error {
	at := n.path("var")
	if err := os.MkdirAll(n.path("var/cache/apt/archives"), 0o755); err != nil {
		return err
	}
	own, err := otherDevice(at, n.Root)
	if err != nil || own {
		return err
	}
	size := wal.SegmentSizeBytes + int64(keptPackages+otherLogs)
	err = filepath.WalkDir(at, func(_ string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		info, err := d.Info()
		if err != nil {
			return err
		}
		size += info.Size() + 4096
		return nil
	})
	if err != nil {
		return err
	}
	// The copy is made at another place: who mounts over a folder no longer sees what is in it.
	made, err := os.MkdirTemp(state, "disk-")
	if err != nil {
		return err
	}
	return moveToDisk(ctx, at, made, size)
}

// otherDevice reports whether two folders lie on different file systems.
func otherDevice(a, b string) (bool, error) {
	var of [2]unix.Stat_t
	for i, path := range []string{a, b} {
		if err := unix.Stat(path, &of[i]); err != nil {
			return false, fmt.Errorf("checking %s: %w", path, err)
		}
	}
	return of[0].Dev != of[1].Dev, nil
}

// mayMount reports why this process cannot mount a file system. It has to be root, if only of a
// user namespace of its own.
func mayMount() error {
	var caps [2]unix.CapUserData
	header := unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}
	if err := unix.Capget(&header, &caps[0]); err != nil {
		return fmt.Errorf("reading process capabilities: %w", err)
	}
	if caps[0].Effective&(1<<unix.CAP_SYS_ADMIN) == 0 {
		return unix.EPERM
	}
	return nil
}

// moveToDisk makes a file system of a size, copies a folder to it and mounts it there. made is an
// empty folder that is needed meanwhile.
func moveToDisk(ctx context.Context, dir, made string, size int64) error {
	if err := unix.Mount("tmpfs", made, "tmpfs", 0, fmt.Sprintf("size=%d,mode=755", size)); err != nil {
		return fmt.Errorf("mounting a file system of %d MB: %w", size>>20, err)
	}
	// Without holes: etcd has allocated its log, and must not run out of room for it.
	out, err := exec.CommandContext(ctx, "cp", "--archive", "--sparse=never", "--no-target-directory", dir, made).CombinedOutput()
	if err != nil {
		err = fmt.Errorf("copying %s: %w: %s", dir, err, out)
	} else if err = unix.Mount(made, dir, "", unix.MS_BIND, ""); err != nil {
		err = fmt.Errorf("mounting it at %s: %w", dir, err)
	}
	return errors.Join(err, unix.Unmount(made, unix.MNT_DETACH), os.Remove(made))
}

// unmountDisks takes the nodes' own disks away from the machine.
func unmountDisks(dir string) error {
	disks, err := filepath.Glob(filepath.Join(dir, "master-*", "var"))
	for _, disk := range disks {
		if own, otherErr := otherDevice(disk, dir); otherErr == nil && own {
			err = errors.Join(err, unix.Unmount(disk, unix.MNT_DETACH))
		}
	}
	return err
}
