package etcddb

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"sync"
	"syscall"

	"github.com/novatui/novatui/etcdops/data/backupfile"
)

// Delivery says how a packed copy becomes a plain database file on a node.
type Delivery struct {
	Dest string // the file, of which nobody else has a name yet
	Max  int64  // bytes that may be unpacked
	// SHA256 is what the database must have.
	SHA256 string
	// ComparedLater says that the caller verifies Dest before it is used. The only database of a file is then not hashed,
	// which takes as long as unpacking it. SHA256 still chooses among several.
	ComparedLater bool
}

// The results of Unpack, as the scripts for nodes say them.
const (
	Unpacked = "unpacked"
	Already  = "already" // it was there before
)

// Errors of a delivery.
var (
	errOther   = errors.New("it is not the expected database")
	errNoPlace = errors.New("the destination exists and is not a regular file")
)

// UnpackFile writes the database that is in a file to Dest: whole, or not at all.
func (d Delivery) UnpackFile(ctx context.Context, path string) (string, error) {
	if there, err := d.there(); there || err != nil {
		return Already, err
	}
	f, err := openRegular(path)
	if err != nil {
		return "", err
	}
	defer func() { _ = f.Close() }()
	info, err := f.Stat()
	if err != nil {
		return "", fmt.Errorf("opening a backup: %w", err)
	}
	return d.unpack(ctx, f, info.Size())
}

// UnpackStream is UnpackFile for a file of size bytes that arrives.
func (d Delivery) UnpackStream(ctx context.Context, r io.Reader, size int64) (string, error) {
	there, err := d.there()
	if there {
		// Whoever sends is not cut off in the middle of a write.
		_, err = io.Copy(io.Discard, r)
	}
	if there || err != nil {
		return Already, err
	}
	if free, err := room(filepath.Dir(d.Dest)); err != nil || free < size {
		return "", errors.Join(errNoRoom, err)
	}
	s, err := receive(r, d.Dest+".packed", size)
	if err != nil {
		return "", err
	}
	defer func() { _ = s.file.Close() }()
	result, err := d.unpack(ctx, s, size)
	if err == nil {
		err = s.end()
	}
	return result, err
}

// there reports whether Dest has the database already. One that is another is renamed first: what an
// earlier try left need not have reached the disk when the power failed.
func (d Delivery) there() (bool, error) {
	info, err := os.Lstat(d.Dest)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("looking for %s: %w", d.Dest, err)
	}
	if !info.Mode().IsRegular() {
		return false, fmt.Errorf("%s: %w", d.Dest, errNoPlace)
	}
	f, err := openRegular(d.Dest)
	if err != nil {
		return false, err
	}
	defer func() { _ = f.Close() }()
	sum := newSums()
	if _, err := io.Copy(sum, f); err != nil {
		return false, fmt.Errorf("reading %s: %w", d.Dest, err)
	}
	if got, _, _ := sum.end(); got == d.SHA256 {
		return true, nil
	}
	for i := 1; ; i++ {
		aside := fmt.Sprintf("%s.failed-%d", d.Dest, i)
		if _, err := os.Lstat(aside); err == nil {
			continue
		}
		if err := os.Rename(d.Dest, aside); err != nil {
			return false, fmt.Errorf("renaming the existing file: %w", err)
		}
		return false, nil
	}
}

// unpack writes a new file, which gets its name when it is whole and right. It is not forced onto the
// disk: it can be had again.
func (d Delivery) unpack(ctx context.Context, from io.ReaderAt, size int64) (string, error) {
	part := d.Dest + ".part"
	to, err := os.OpenFile(part, os.O_WRONLY|os.O_CREATE|os.O_TRUNC|syscall.O_NOFOLLOW, 0o600)
	if err != nil {
		return "", fmt.Errorf("creating a file to unpack into: %w", err)
	}
	if !d.ComparedLater || d.extractOnly(ctx, to, from, size) != nil {
		err = d.extractWanted(ctx, to, from, size)
	}
	if err = errors.Join(err, to.Close()); err != nil {
		return "", err
	}
	if err := os.Rename(part, d.Dest); err != nil {
		return "", fmt.Errorf("renaming to %s: %w", d.Dest, err)
	}
	return Unpacked, nil
}

// walk visits the databases in a file. It was inspected under the limits before: only Max and the context bound the work here.
func (d Delivery) walk(ctx context.Context, from io.ReaderAt, size int64, visit func(backupfile.Database) error) error {
	return backupfile.Walk(ctx, from, size, backupfile.Options{
		Limits:   backupfile.Limits{Bytes: math.MaxInt64, Entries: math.MaxInt32},
		TempFile: func() (*os.File, error) { return os.CreateTemp(filepath.Dir(d.Dest), unpackedPattern) },
	}, visit)
}

// extractOnly writes the database of a file that has no other, and is intact to its end.
func (d Delivery) extractOnly(ctx context.Context, to *os.File, from io.ReaderAt, size int64) error {
	databases := 0
	return d.walk(ctx, from, size, func(db backupfile.Database) error {
		if databases++; databases > 1 {
			return errSeveral
		}
		limited := &io.LimitedReader{R: db, N: d.Max + 1}
		if err := Extract(to, limited); err != nil || limited.N > 0 {
			return err
		}
		return errOther
	})
}

// extractWanted writes the database that has the wanted sha256, so an archive may hold others.
func (d Delivery) extractWanted(ctx context.Context, to *os.File, from io.ReaderAt, size int64) error {
	var other string
	err := d.walk(ctx, from, size, func(db backupfile.Database) error {
		if _, err := to.Seek(0, io.SeekStart); err != nil {
			return fmt.Errorf("unpacking: %w", err)
		}
		sum := newSums()
		if err := Extract(to, io.TeeReader(io.LimitReader(db, d.Max+1), sum)); err != nil {
			return err
		}
		if other, _, _ = sum.end(); other != d.SHA256 {
			return nil
		}
		return cmp.Or(to.Truncate(sum.size), errStopWalk)
	})
	switch {
	case errors.Is(err, errStopWalk):
		return nil
	case err != nil:
		return err
	}
	return fmt.Errorf("%w: its sha256 is %s instead of %s", errOther, other, d.SHA256)
}

// spool lets a stream be read at any place while it still arrives: the list of what is in a zip
// archive stands at its end, and of others the beginning is enough.
type spool struct {
	file *os.File
	size int64

	mu   sync.Mutex
	more *sync.Cond
	have int64
	over error // io.EOF when all has arrived
}

// receive takes a stream into a file without a name.
func receive(r io.Reader, name string, size int64) (*spool, error) {
	f, err := os.OpenFile(name, os.O_RDWR|os.O_CREATE|os.O_TRUNC|syscall.O_NOFOLLOW, 0o600)
	if err != nil {
		return nil, fmt.Errorf("creating a file for the upload: %w", err)
	}
	if err := os.Remove(name); err != nil {
		return nil, errors.Join(fmt.Errorf("creating a file for the upload: %w", err), f.Close())
	}
	s := &spool{file: f, size: size}
	s.more = sync.NewCond(&s.mu)
	go func() {
		_, err := io.Copy(s, r)
		s.mu.Lock()
		defer s.mu.Unlock()
		if s.over = err; err == nil {
			s.over = io.EOF
		}
		s.more.Broadcast()
	}()
	return s, nil
}

// Write takes what has arrived.
func (s *spool) Write(p []byte) (int, error) {
	if s.have+int64(len(p)) > s.size {
		return 0, fmt.Errorf("received more than the announced %d bytes", s.size)
	}
	n, err := s.file.Write(p)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.have += int64(n)
	s.more.Broadcast()
	return n, err //nolint:wrapcheck // an io.Writer
}

// ReadAt waits for what is asked for.
func (s *spool) ReadAt(p []byte, at int64) (int, error) {
	s.mu.Lock()
	for s.over == nil && s.have < min(at+int64(len(p)), s.size) {
		s.more.Wait()
	}
	have, over := s.have, s.over
	s.mu.Unlock()
	if over != nil && have < s.size {
		if errors.Is(over, io.EOF) {
			over = io.ErrUnexpectedEOF
		}
		return 0, over
	}
	return s.file.ReadAt(p, at) //nolint:wrapcheck // an io.ReaderAt
}

// end waits for the last byte.
func (s *spool) end() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	for s.over == nil {
		s.more.Wait()
	}
	if errors.Is(s.over, io.EOF) {
		return nil
	}
	return fmt.Errorf("receiving a backup: %w", s.over)
}
