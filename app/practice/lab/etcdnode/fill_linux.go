package etcdnode

import (
	"errors"
	"fmt"
	"os"

	"golang.org/x/sys/unix"
)

// TakeRoom makes a file that takes so many bytes of its file system.
func TakeRoom(path string, size int64) (err error) {
	f, err := os.Create(path)
	if err != nil {
		return fmt.Errorf("allocating space: %w", err)
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	if err := unix.Fallocate(int(f.Fd()), 0, 0, size); err != nil {
		return fmt.Errorf("allocating space with %s: %w", path, err)
	}
	return nil
}

// FillDisk makes a file that takes all the room that is left on its file system.
func FillDisk(path string) (err error) {
	f, err := os.Create(path)
	if err != nil {
		return fmt.Errorf("filling a disk: %w", err)
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	var free unix.Statfs_t
	if err := unix.Fstatfs(int(f.Fd()), &free); err != nil {
		return fmt.Errorf("checking free space: %w", err)
	}
	// Less by less, until not even one block is to be had.
	for chunk, at := int64(free.Bavail)*free.Bsize, int64(0); chunk >= free.Bsize; { //nolint:gosec // no disk has 2^63 blocks
		switch err := unix.Fallocate(int(f.Fd()), 0, at, chunk); {
		case err == nil:
			at += chunk
		case errors.Is(err, unix.ENOSPC):
			chunk /= 2
		default:
			return fmt.Errorf("filling a disk: %w", err)
		}
	}
	return nil
}
