package history

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"io"
	"os"
	"syscall"
)

// Hash is what the end of a snapshot says about the rest of it.
type Hash string

// The answers. A database file that was copied has no hash, nor has a snapshot that was cut off.
const (
	HashOK      Hash = "ok"
	HashBad     Hash = "bad"
	HashMissing Hash = "missing"
)

// Inspection is what a look at one file tells, before anybody restores from it.
type Inspection struct {
	Copy
	SHA256 string `json:"sha256"` // of the file as it lies there
	// ContentSHA256, Hash and EtcdSum are of the database in it. EtcdSum is the sha256 that etcd
	// appended, where it is right.
	ContentSHA256 string `json:"content_sha256"`
	Hash          Hash   `json:"hash"`
	EtcdSum       string `json:"etcd_sum,omitempty"`
	// Problem is why nobody should restore from the file; empty for a sound copy.
	Problem Problem `json:"problem,omitempty"`
}

// Problem is what is wrong with a file that was to be a copy.
type Problem string

// The problems of a file.
const (
	ProblemTorn     Problem = "torn"     // its end is missing
	ProblemDamaged  Problem = "damaged"  // it makes no sense
	ProblemNone     Problem = "none"     // there is no database of etcd in it
	ProblemName     Problem = "name"     // one in the archive leads out of its folder
	ProblemLarge    Problem = "large"    // more is in it than a database can be
	ProblemRoom     Problem = "room"     // there is no room to unpack it
	ProblemChanging Problem = "changing" // somebody writes to it
	ProblemHash     Problem = "hash"     // its checksum is wrong
	ProblemEmpty    Problem = "empty"    // nothing was ever written to it
)

// ProblemOf names an error of a look into a file; empty for one that says nothing of the file itself.
func ProblemOf(err error) Problem {
	for _, p := range []struct {
		error
		is Problem
	}{
		{errChanging, ProblemChanging}, {errTorn, ProblemTorn}, {errTooLarge, ProblemLarge}, {errNoDatabase, ProblemNone},
		{errNoRoom, ProblemRoom}, {errLeadsOut, ProblemName}, {errDamaged, ProblemDamaged},
	} {
		if errors.Is(err, p.error) {
			return p.is
		}
	}
	return ""
}

// judge finds a problem that reading the file to its end does not show.
func (x *Inspection) judge() {
	switch {
	case x.SizeBytes == 0:
		x.Problem = ProblemEmpty
	case x.Problem != "":
	case x.Condition != Whole:
		if x.Problem = ProblemDamaged; x.Condition == Torn {
			x.Problem = ProblemTorn
		}
	case x.Hash == HashMissing && x.ContentBytes%512 != 0: // a database has whole blocks, and a snapshot its hash behind them
		x.Problem = ProblemTorn
	case x.Hash == HashBad:
		x.Problem = ProblemHash
	case x.Revision <= 1 && x.Keys == 0:
		x.Problem = ProblemEmpty
	}
}

// Inspect looks into a file, packed or not. Of one that is no whole copy, Condition and Error say so;
// the error is of a file that cannot be read at all. root is that of the machine (Places.Root),
// where packed ones are unpacked for as long as it takes.
func Inspect(ctx context.Context, root, path string) (Inspection, error) {
	var x Inspection
	var err error
	for range attempts {
		if x, err = inspect(ctx, root, path); !errors.Is(err, errChanging) {
			break
		}
	}
	switch {
	case err == nil:
	case errors.Is(err, errChanging):
		x.Condition = Growing
	case errors.Is(err, errTorn):
		x.Condition = Torn
	case errors.Is(err, errDamaged), errors.Is(err, errNoDatabase), errors.Is(err, errTooLarge):
		x.Condition = Damaged
	case errors.Is(err, errNoRoom):
	default:
		return x, fmt.Errorf("looking into %s: %w", path, err)
	}
	if err != nil {
		x.Error = err.Error()
	}
	x.Problem = ProblemOf(err)
	x.judge()
	return x, nil
}

func inspect(ctx context.Context, root, path string) (x Inspection, err error) {
	x.Path = path
	f, err := openRegular(path)
	if err != nil {
		return x, err
	}
	defer func() { _ = f.Close() }()
	before, err := f.Stat()
	if err != nil {
		return x, fmt.Errorf("opening a copy: %w", err)
	}
	file, content := newSums(), newSums()
	summed := make(chan error, 1)
	go func() { // a database is gigabytes, and reading takes no longer for two
		_, err := io.Copy(file, &bounded{ctx, io.NewSectionReader(f, 0, before.Size()), before.Size() + 1})
		summed <- err
	}()
	packing, err := withPlain(ctx, root, f, content, func(plain string) error {
		x.Copy = Read(plain)
		return nil
	})
	sumErr := <-summed
	x.SHA256, x.EtcdSum, x.Hash = file.end()
	x.ContentBytes, x.ContentSHA256 = before.Size(), x.SHA256
	if packing != Plain {
		x.ContentBytes = content.size
		x.ContentSHA256, x.EtcdSum, x.Hash = content.end()
	}
	x.Path, x.Packing, x.SizeBytes, x.Modified = path, packing, before.Size(), before.ModTime().UTC()
	x.Beside = besides([]Copy{x.Copy})[path]
	now, statErr := os.Stat(path)
	switch {
	case statErr == nil && (now.Size() != before.Size() || !now.ModTime().Equal(before.ModTime())):
		return x, errChanging
	case err != nil:
		return x, err
	}
	return x, errors.Join(sumErr, statErr)
}

// openRegular opens a file; a pipe of that name would hold whoever opens it.
func openRegular(path string) (*os.File, error) {
	f, err := os.OpenFile(path, os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if err != nil {
		return nil, fmt.Errorf("opening a copy: %w", err)
	}
	if info, err := f.Stat(); err != nil || !info.Mode().IsRegular() {
		_ = f.Close()
		return nil, errors.Join(fmt.Errorf("opening a copy: %s is no file", path), err)
	}
	return f, nil
}

// withPlain calls use with a plain database file: f itself, or what is in it, which is there for as
// long as use runs. content gets what is unpacked.
func withPlain(ctx context.Context, root string, f *os.File, content io.Writer, use func(plain string) error) (Packing, error) {
	info, err := f.Stat()
	if err != nil {
		return Plain, fmt.Errorf("opening a copy: %w", err)
	}
	if packingOfFile(f) == Plain {
		return Plain, use(f.Name())
	}
	s, err := openScratch(rootOf(root))
	if err != nil {
		return packingOfFile(f), err
	}
	defer s.close()
	to, err := s.file()
	if err != nil {
		return packingOfFile(f), err
	}
	packing, err := unpackTo(ctx, to, content, f, info.Size(), mostUnpacked)
	if err = errors.Join(err, to.Close()); err == nil {
		err = use(to.Name())
	}
	return packing, err
}

// ReadPackedIndex is ReadIndex for a file that may be packed.
func ReadPackedIndex(ctx context.Context, root, path string) (x Index, err error) {
	f, err := openRegular(path)
	if err != nil {
		return x, err
	}
	defer func() { _ = f.Close() }()
	_, err = withPlain(ctx, root, f, io.Discard, func(plain string) (err error) {
		x, err = ReadIndex(plain)
		return err
	})
	return x, err
}

// sums computes the checksums of a database while it passes. What etcd appends to a snapshot is the
// sha256 of all that comes before, so the last bytes are held back.
type sums struct {
	hash.Hash
	last []byte
	size int64
}

func newSums() *sums { return &sums{Hash: sha256.New()} }

// Write implements io.Writer.
func (s *sums) Write(p []byte) (int, error) {
	s.size += int64(len(p))
	n := len(p)
	if n >= sha256.Size {
		_, _ = s.Hash.Write(s.last)
		s.last = s.last[:0]
		_, _ = s.Hash.Write(p[:n-sha256.Size])
		p = p[n-sha256.Size:]
	}
	s.last = append(s.last, p...)
	if over := len(s.last) - sha256.Size; over > 0 {
		_, _ = s.Hash.Write(s.last[:over])
		s.last = append(s.last[:0], s.last[over:]...)
	}
	return n, nil
}

// end gives the sha256 of all, and that which etcd appended where it is right. A database has whole
// blocks of 512 bytes. Nothing can be written afterwards.
func (s *sums) end() (whole, etcd string, found Hash) {
	inner := hex.EncodeToString(s.Sum(nil))
	_, _ = s.Hash.Write(s.last)
	whole, found = hex.EncodeToString(s.Sum(nil)), HashMissing
	if s.size%512 == sha256.Size && s.size > 512 {
		if found = HashBad; inner == hex.EncodeToString(s.last) {
			return whole, inner, HashOK
		}
	}
	return whole, "", found
}
