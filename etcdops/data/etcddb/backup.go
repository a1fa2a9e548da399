package etcddb

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"syscall"

	"github.com/novatui/novatui/etcdops/data/backupfile"
	"github.com/novatui/novatui/internal/ctxio"
)

// backup is an open file that may hold databases of etcd. Its inspectAll is the one place that decides what such a file is:
// for the search on nodes, for every snapshot command and for the guards of a restore.
type backup struct {
	file    *os.File
	info    fs.FileInfo
	path    string // as it was named, with the member
	member  string
	kind    Kind
	scratch *lazyScratch

	sumFile bool          // compute Inspection.SHA256 even where no checksum needs it
	visit   func(*record) // as for read
	revisit func(*record) // for a second pass over an intact database

	// Set by inspectAll.
	sawDatabase bool
	// copies counts the databases in an archive by their SHA-256. Only the first of identical ones is read.
	copies map[string]int
}

// openBackup opens FILE or ARCHIVE#MEMBER.
func openBackup(root, path string) (*backup, error) {
	name, member := splitMember(path)
	file, err := openRegular(name)
	if err != nil {
		return nil, err
	}
	info, err := file.Stat()
	if err != nil {
		return nil, errors.Join(fmt.Errorf("opening a backup: %w", err), file.Close())
	}
	return &backup{file: file, info: info, path: path, member: member, kind: Snapshot, scratch: &lazyScratch{root: rootOf(root)}}, nil
}

func (b *backup) close() {
	_ = b.file.Close() // it was only read
	b.scratch.close()
}

// splitMember splits ARCHIVE#MEMBER. A file whose own name has a # is taken as it is.
func splitMember(path string) (file, member string) {
	if _, err := os.Lstat(path); err == nil {
		return path, ""
	}
	for i := len(path) - 2; i > 0; i-- {
		if path[i] != '#' {
			continue
		}
		if info, err := os.Stat(path[:i]); err == nil && info.Mode().IsRegular() {
			return path[:i], path[i+1:]
		}
	}
	return path, ""
}

// openRegular opens a file; a pipe of that name would hold whoever opens it.
func openRegular(path string) (*os.File, error) {
	f, err := os.OpenFile(path, os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if err != nil {
		return nil, fmt.Errorf("opening a backup: %w", err)
	}
	if info, err := f.Stat(); err != nil || !info.Mode().IsRegular() {
		_ = f.Close()
		return nil, errors.Join(fmt.Errorf("opening a backup: %s is not a regular file", path), err)
	}
	return f, nil
}

// changed reports whether the file was written to or replaced since it was opened.
func (b *backup) changed() bool {
	now, err := os.Stat(b.file.Name())
	return err != nil || !os.SameFile(now, b.info) || now.Size() != b.info.Size() || !now.ModTime().Equal(b.info.ModTime())
}

func (b *backup) describeFile() Inspection {
	return Inspection{Hash: HashMissing, Copy: Copy{Kind: b.kind, Path: b.path, SizeBytes: b.info.Size(), Modified: b.info.ModTime().UTC()}}
}

// inspectAll returns an inspection for each database of etcd in the file, or a single one that says why there is none or
// why the file as a whole cannot be trusted. The error is for a failure that says nothing about the file.
func (b *backup) inspectAll(ctx context.Context) ([]Inspection, error) {
	all, err := b.inspectContent(ctx)
	if err != nil || len(all) != 1 || b.kind != Snapshot || all[0].Condition != Torn && all[0].Condition != Damaged {
		return all, err
	}
	if split := backupfile.DetectSplit(b.file.Name(), func(first string) bool { return b.isTruncated(ctx, first) }); split != nil {
		all[0].fail(split)
	}
	return all, nil
}

// isTruncated reports whether a file beside this one is the beginning of a backup.
func (b *backup) isTruncated(ctx context.Context, path string) bool {
	other, err := openBackup(b.scratch.root, path)
	if err != nil {
		return false
	}
	defer other.close()
	all, err := other.inspectContent(ctx)
	return err == nil && all[0].Problem == ProblemTorn
}

// nameOnly names the only database by its file. One of identical copies keeps its member, or tar would unpack them all.
func (b *backup) nameOnly(x *Inspection) {
	if x.Path = b.path; b.member != "" || b.copies[x.ContentSHA256] < 2 {
		x.Member = b.member
	}
}

// inspectContent is inspectAll without regard to other files.
func (b *backup) inspectContent(ctx context.Context) ([]Inspection, error) {
	b.copies = map[string]int{}
	limits, err := backupfile.LimitsFromEnv()
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(ctx)
	fileSums := b.startSums(ctx)
	defer func() { cancel(); fileSums() }()

	var all, foreign []Inspection
	var k0s k0sSigns
	failed := b.describeFile()
	options := backupfile.Options{Limits: limits, Member: b.member, TempFile: b.scratch.createFile, Claim: k0s.claim}
	if backupfile.IsPacked(b.file) {
		options.Packing = (*string)(&failed.Packing)
	}
	err = backupfile.Walk(ctx, b.file, b.info.Size(), options, func(db backupfile.Database) error {
		failed.Packing = Packing(db.Packing)
		x, err := b.inspectDatabase(db, fileSums)
		if errors.Is(err, errDuplicate) {
			return nil
		}
		if x.Problem == ProblemNone {
			foreign = append(foreign, x)
			return err
		}
		b.sawDatabase, all = true, append(all, x)
		return err
	})
	switch {
	case err != nil && ProblemOf(err) == "":
		return nil, err
	case err != nil:
		failed.fail(b.explainFailure(err))
		all = []Inspection{failed}
	case len(all) == 0:
		all = foreign[:1]
	}
	for i := range all {
		all[i].Distro.K0s = k0s.describe(all[i].Copy)
	}
	if !b.sumFile {
		return all, nil
	}
	sums := fileSums()
	for i := range all {
		all[i].SHA256 = sums.sha256
	}
	return all, sums.err
}

// explainFailure looks for a more useful cause than "corrupt" where the walk of the file failed.
func (b *backup) explainFailure(err error) error {
	if errors.Is(err, errNoDatabase) && b.member == "" && !backupfile.IsPacked(b.file) {
		return errUnrecognized
	}
	if unreadable, ok := errors.AsType[*backupfile.UnreadableError](err); ok && unreadable.Cause == backupfile.CauseDataAfter {
		return cmp.Or(backupfile.DetectTrailingText(b.file, b.info.Size(), false), unreadable)
	}
	if !errors.Is(err, errDamaged) && !errors.Is(err, errTorn) {
		return err
	}
	if mangled := backupfile.DetectCRLF(b.file); mangled != nil {
		return mangled
	}
	if mangled := backupfile.DetectTrailingText(b.file, b.info.Size(), false); mangled != nil && b.sawDatabase && errors.Is(err, errDamaged) {
		return mangled
	}
	return err
}

// checksums are those of a file or a database.
type checksums struct {
	sha256, etcdSum string
	hash            Hash
	err             error
}

func (s *sums) result(err error) checksums {
	if err != nil {
		return checksums{err: err}
	}
	var c checksums
	c.sha256, c.etcdSum, c.hash = s.end()
	return c
}

// startSums hashes the file beside the caller, where it has etcd's checksum or sumFile asks for it: a database is
// gigabytes, and reading it takes no longer for two. The returned function waits for the result.
func (b *backup) startSums(ctx context.Context) (wait func() checksums) {
	if !b.sumFile && b.info.Size()%blockSize != sha256.Size {
		return func() checksums { return checksums{hash: HashMissing} }
	}
	var result checksums
	done := make(chan struct{})
	go func() {
		defer close(done)
		s := newSums()
		_, err := io.Copy(s, ctxio.NewReader(ctx, io.NewSectionReader(b.file, 0, b.info.Size())))
		result = s.result(err)
	}()
	return func() checksums {
		<-done
		return result
	}
}

// inspectDatabase verifies one database: a plain one where it lies, any other in a temporary file. The error is that of
// the stream, and ends the walk.
func (b *backup) inspectDatabase(db backupfile.Database, fileSums func() checksums) (Inspection, error) {
	x, plain, size, contentSums := b.describeFile(), b.file, b.info.Size(), fileSums
	if db.Packing != "" {
		temp, err := b.scratch.createFile()
		if err != nil {
			return x, err
		}
		defer b.scratch.removeFile(temp)
		s := newSums()
		if err := Extract(temp, io.TeeReader(db, s)); err != nil {
			return x, err
		}
		unpacked := s.result(nil)
		if b.copies[unpacked.sha256]++; b.copies[unpacked.sha256] > 1 {
			return x, errDuplicate
		}
		plain, size, contentSums = temp, s.size, func() checksums { return unpacked }
	}
	c, readErr := read(plain.Name(), b.visit)
	if readErr == nil && b.revisit != nil {
		_, readErr = read(plain.Name(), b.revisit)
	}
	c.Kind, c.Path, c.SizeBytes, c.Modified = x.Kind, b.file.Name(), x.SizeBytes, x.Modified
	c.Packing, c.ContentBytes = Packing(db.Packing), size
	if db.Member != "" {
		c.Path, c.Member = c.Path+"#"+db.Member, db.Member
	}
	sums := contentSums()
	x.Copy, x.ContentSHA256, x.EtcdSum, x.Hash = c, sums.sha256, sums.etcdSum, sums.hash
	x.HasChecksum = sums.hash == HashOK
	if readErr != nil && ProblemOf(readErr) == "" {
		return x, readErr
	}
	x.evaluate(plain, errors.Unwrap(readErr)) // without the name of the temporary file
	return x, sums.err
}

// extractChunk is how much is written between two checks of the free space.
const extractChunk = 16 << 20

// Extract copies unpacked data to a file, and stops before the file system is full.
func Extract(to *os.File, from io.Reader) error {
	for {
		free, err := room(to.Name())
		if err != nil {
			return err
		}
		if free < extractChunk {
			return errNoRoom
		}
		if _, err := io.CopyN(to, from, extractChunk); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return fmt.Errorf("unpacking: %w", err)
		}
	}
}
