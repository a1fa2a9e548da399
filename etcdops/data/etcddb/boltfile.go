package etcddb

import (
	"errors"
	"fmt"
	"os"
	"syscall"

	"github.com/novatui/novatui/etcdops/data/backupfile"
	"github.com/novatui/novatui/etcdops/data/boltformat"
)

// A database file of etcd is one of bbolt. The library that etcd has for it is made for whoever
// owns the file: it waits for the lock that a running etcd holds, and stops the whole
// program at a page that makes no sense. Here files are read that are in use, cut off or written by strangers. So
// the pages are walked by boltscan.go, which takes no lock, checks every bound, and never writes.
//
// Reading without the lock is safe as long as etcd has not written since: a page that can be
// reached from the newest meta page is not written to before the next one is in place. Whoever
// reads asks unchanged afterwards.

// Errors that say why a file is no copy of etcd's data.
var (
	errNoDatabase = backupfile.ErrNoDatabase
	errTorn       = backupfile.ErrTruncated
	errDamaged    = backupfile.ErrCorrupt
	errChanging   = errors.New("the file is being written")
)

// boltFile is a file of bbolt, mapped into memory.
type boltFile struct {
	file *os.File
	data []byte
	boltMeta
}

// boltMeta is what the newest meta page says.
type boltMeta struct{ page, root, freelist, high, tx uint64 }

func openBolt(path string) (*boltFile, error) {
	// Without O_NONBLOCK a pipe of that name would hold whoever opens it.
	f, err := os.OpenFile(path, os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if err != nil {
		return nil, fmt.Errorf("opening a database: %w", err)
	}
	b := &boltFile{file: f}
	if err := b.mapIt(); err != nil {
		_ = f.Close()
		return nil, err
	}
	return b, nil
}

func (b *boltFile) mapIt() error {
	info, err := b.file.Stat()
	if err != nil {
		return fmt.Errorf("opening a database: %w", err)
	}
	if !info.Mode().IsRegular() {
		return errNoDatabase
	}
	if info.Size() < 2*boltformat.MinPageSize {
		return errTorn
	}
	b.data, err = syscall.Mmap(int(b.file.Fd()), 0, int(info.Size()), syscall.PROT_READ, syscall.MAP_SHARED) //nolint:gosec // a descriptor
	if err != nil {
		return fmt.Errorf("mapping a database into memory: %w", err)
	}
	b.boltMeta, err = newestMeta(b.data)
	if err == nil && b.high > uint64(len(b.data))/b.page {
		err = errTorn
	}
	if err != nil {
		_ = syscall.Munmap(b.data)
		return err
	}
	return nil
}

func (b *boltFile) close() error {
	return errors.Join(syscall.Munmap(b.data), b.file.Close())
}

// unchanged reports whether nothing has been written since the file was opened.
func (b *boltFile) unchanged() bool {
	now, err := newestMeta(b.data)
	return err == nil && now.tx == b.tx
}

// newestMeta reads the two meta pages and takes the one that was written last.
func newestMeta(data []byte) (boltMeta, error) {
	var best boltMeta
	for size := boltformat.MinPageSize; size <= boltformat.MaxPageSize; size *= 2 {
		for _, offset := range []int{0, size} {
			m := boltformat.FindMeta(data, offset)
			if m.IsValid() && int(m.PageSize()) == size && (best.page == 0 || m.Transaction() > best.tx) {
				best = boltMeta{page: uint64(size), root: m.Root(), freelist: m.Freelist(), high: m.HighWater(), tx: m.Transaction()}
			}
		}
	}
	if best.page == 0 {
		return best, fmt.Errorf("%w: no valid meta page", errDamaged)
	}
	return best, nil
}
