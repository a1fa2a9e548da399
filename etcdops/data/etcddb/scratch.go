package etcddb

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"golang.org/x/sys/unix"

	"github.com/novatui/novatui/internal/scratch"
)

// ScratchDir is where packed copies are unpacked to while they are looked at, below the node's Root.
const ScratchDir = "/var/lib/novatui/tmp"

const unpackedPattern = "unpacked-*"

// errClosed is returned for a file that is asked for after its search has ended.
var errClosed = errors.New("the search has ended")

// lazyScratch creates its directory when the first file is needed, so that reading a plain file writes nothing.
type lazyScratch struct {
	root string

	mu     sync.Mutex
	dir    *scratch.Dir
	closed bool
}

// createFile creates an empty file that only its owner may read.
func (l *lazyScratch) createFile() (f *os.File, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return nil, errClosed
	}
	if l.dir == nil {
		if l.dir, err = openScratch(filepath.Join(l.root, ScratchDir)); err != nil {
			return nil, fmt.Errorf("creating a directory to unpack backups in: %w", err)
		}
	}
	return os.CreateTemp(l.dir.Path, unpackedPattern)
}

// openScratch creates a directory in a parent that other searches share, and remove once it is empty.
func openScratch(parent string) (dir *scratch.Dir, err error) {
	const attempts = 5
	for range attempts {
		var info fs.FileInfo
		if err = os.MkdirAll(parent, 0o700); err == nil {
			info, err = os.Lstat(parent)
		}
		if err == nil && (!info.IsDir() || info.Mode().Perm()&0o022 != 0) {
			return nil, fmt.Errorf("%s is not a private directory", parent)
		} else if err == nil {
			dir, err = scratch.New(parent)
		}
		if !errors.Is(err, fs.ErrNotExist) {
			break
		}
	}
	return dir, err
}

// removeFile closes and deletes a file of createFile.
func (l *lazyScratch) removeFile(f *os.File) {
	_ = f.Close() // its content is not needed any more
	_ = os.Remove(f.Name())
}

// close deletes the directory, and the two above it if nothing else is in them.
func (l *lazyScratch) close() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.dir != nil && !l.closed {
		l.dir.Remove()
		if parent := filepath.Dir(l.dir.Path); os.Remove(parent) == nil {
			_ = os.Remove(filepath.Dir(parent))
		}
	}
	l.closed = true
}

// maxReserve is etcd's default quota. A tenth of a large disk would block a restore beside many free gigabytes.
const maxReserve = 2 << 30

// subtractReserve returns how many of a file system's free bytes may be used: a tenth of its size stays free, up to
// maxReserve, because etcd exits when it has no space for its WAL.
func subtractReserve(free, size int64) int64 { return max(0, free-min(size/10, maxReserve)) }

// room is how many bytes may be written to the file system of dir.
func room(dir string) (int64, error) {
	var st unix.Statfs_t
	if err := unix.Statfs(dir, &st); err != nil {
		return 0, fmt.Errorf("checking free space in %s: %w", dir, err)
	}
	block := int64(st.Bsize)                                                    //nolint:unconvert // the types differ by system
	return subtractReserve(int64(st.Bavail)*block, int64(st.Blocks)*block), nil //nolint:gosec,unconvert // as above
}

// markTemporary marks a file whose name says that it is not finished.
func (c *Copy) markTemporary() {
	if c.Kind != Data && temporary(filepath.Base(c.File())) {
		c.Condition, c.Error = Growing, "its name suggests that it is still being written"
	}
}

// temporary reports whether a name is one that programs give to a file while they write it:
// etcdctl NAME.part, etcd db.tmp.NUMBER and tmpNUMBER, rsync .NAME.RANDOM.
func temporary(name string) bool {
	lower := strings.ToLower(name)
	for _, end := range []string{".part", ".partial", ".filepart", ".crdownload", ".tmp", ".temp", ".new", ".novatui-new"} {
		if strings.HasSuffix(lower, end) {
			return true
		}
	}
	digits := strings.TrimRight(lower, "0123456789")
	if digits != lower && (digits == "tmp" || strings.HasSuffix(digits, ".tmp.")) {
		return true
	}
	const random = 6
	end := name[strings.LastIndexByte(name, '.')+1:]
	return name[0] == '.' && len(end) == random && len(name) > random+1 &&
		strings.ContainsAny(end, "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789") && !strings.ContainsAny(end, "-_~")
}
