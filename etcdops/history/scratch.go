package history

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"golang.org/x/sys/unix"
)

// ScratchDir is where packed copies are unpacked to while they are looked at, below the node's Root.
const ScratchDir = "/var/lib/novatui/tmp"

// scratchPrefix begins the names of the files there. Nothing else is ever deleted.
const scratchPrefix = "unpacked-"

// errClosed is of a scratch folder that a look has done with.
var errClosed = errors.New("the search has ended")

// scratch is the folder in which copies are unpacked, for as long as one look needs it. Looks that
// run at the same time share the folder, and a lock on it. One that finds itself alone there
// deletes the files of one that was killed.
type scratch struct {
	dir    string
	lock   *os.File
	mu     sync.Mutex
	files  map[string]bool
	closed bool
}

// openScratch makes the folder, or takes the one that is there.
func openScratch(root string) (*scratch, error) {
	s := &scratch{dir: filepath.Join(root, ScratchDir), files: map[string]bool{}}
	const attempts = 5 // another look may take the folder away between two lines
	for range attempts {
		if err := os.MkdirAll(s.dir, 0o700); err != nil {
			return nil, fmt.Errorf("creating a directory to unpack backups in: %w", err)
		}
		info, err := os.Lstat(s.dir)
		if err != nil {
			continue
		}
		if !info.IsDir() || info.Mode().Perm()&0o022 != 0 {
			return nil, fmt.Errorf("%s is not a private directory", s.dir)
		}
		if s.lock, err = os.Open(s.dir); err != nil {
			continue
		}
		fd := int(s.lock.Fd()) //nolint:gosec // a descriptor
		if unix.Flock(fd, unix.LOCK_EX|unix.LOCK_NB) == nil {
			s.clear()
		}
		err = unix.Flock(fd, unix.LOCK_SH)
		now, gone := os.Lstat(s.dir)
		if held, statErr := s.lock.Stat(); err == nil && gone == nil && statErr == nil && os.SameFile(now, held) {
			return s, nil
		}
		_ = s.lock.Close()
	}
	return nil, fmt.Errorf("%s cannot be used to unpack backups", s.dir)
}

// clear deletes what a look left that was killed.
func (s *scratch) clear() {
	left, _ := filepath.Glob(filepath.Join(s.dir, scratchPrefix+"*"))
	for _, file := range left {
		_ = os.Remove(file)
	}
}

// file makes an empty file that only its owner may read.
func (s *scratch) file() (*os.File, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return nil, errClosed
	}
	f, err := os.CreateTemp(s.dir, scratchPrefix+"*")
	if err != nil {
		return nil, fmt.Errorf("creating a file to unpack into: %w", err)
	}
	s.files[f.Name()] = true
	return f, nil
}

// remove deletes a file of this look.
func (s *scratch) remove(file string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.files[file] {
		delete(s.files, file)
		_ = os.Remove(file)
	}
}

// close deletes what is left of this look, and the folders if nothing else is in them.
func (s *scratch) close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.closed = true
	for file := range s.files {
		_ = os.Remove(file)
	}
	if unix.Flock(int(s.lock.Fd()), unix.LOCK_EX|unix.LOCK_NB) == nil && os.Remove(s.dir) == nil { //nolint:gosec // a descriptor
		_ = os.Remove(filepath.Dir(s.dir))
	}
	_ = s.lock.Close()
}

// lazyScratch opens the scratch directory when the first file is needed, so that reading a plain file writes nothing.
type lazyScratch struct {
	root string

	mu     sync.Mutex
	dir    *scratch
	closed bool
}

func (l *lazyScratch) createFile() (*os.File, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return nil, errClosed
	}
	if l.dir == nil {
		var err error
		if l.dir, err = openScratch(l.root); err != nil {
			return nil, err
		}
	}
	return l.dir.file()
}

// removeFile closes and deletes a file of createFile.
func (l *lazyScratch) removeFile(f *os.File) {
	_ = f.Close() // its content is not needed any more
	l.dir.remove(f.Name())
}

func (l *lazyScratch) close() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.dir != nil && !l.closed {
		l.dir.close()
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
