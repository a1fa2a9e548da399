package etcddb

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"strings"
	"time"
)

// Index is what a copy knows of its history: which keys were changed when, without what was
// written. Two of them tell whether two copies are of one history. Of changes up to Compacted
// only the last one of each key that still existed then is left.
type Index struct {
	Kubernetes Kubernetes
	Revision   int64
	Compacted  int64
	Changes    []Change // in their order
}

// Change is one change of one key.
type Change struct {
	Revision int64
	Key      string
	Deleted  bool
	// Encrypted is known only where Digest is.
	Encrypted bool
	// Created is the revision at which the key came to be, and Version counts its changes since.
	Created, Version int64
	// Digest is of what was written; 0 where nobody has looked.
	Digest uint32
	// At is when a part of Kubernetes wrote this sign of life, in seconds; 0 for anything else.
	At int64
}

// WithValue returns the change with what an index keeps of its value.
func (c Change) WithValue(value []byte) Change {
	c.Digest, c.Encrypted = digestOf(value), bytes.HasPrefix(value, []byte(encryptedPrefix))
	return c
}

// LeavesSameValue reports whether two changes of a key leave it with the same value. Two histories can write different
// values at one revision, so the revisions decide only where a value was not read.
func (c Change) LeavesSameValue(d Change) bool {
	if c.Digest != 0 && d.Digest != 0 {
		return c.Digest == d.Digest
	}
	return c.Revision == d.Revision && c.Created == d.Created && c.Version == d.Version
}

// MaxChanges bounds an index. A database of 1 GiB has some 130,000, and 8 GiB is the most that
// etcd's documentation recommends.
const MaxChanges = 1_200_000

// ErrTooLarge says that a copy has more changes than can be compared.
var ErrTooLarge = fmt.Errorf("more than %d changes", MaxChanges)

// ReadIndex reads the index of a database file. Like Read it takes no lock and writes nothing.
func ReadIndex(path string) (Index, error) {
	return buildIndex(path, nil, func(visit func(*record)) (Copy, error) { return read(path, visit) })
}

// ReadPackedIndex is ReadIndex for any backup file. root and path are as for Inspect.
func ReadPackedIndex(ctx context.Context, root, path string) (Index, error) {
	return buildIndex(path, nil, func(visit func(*record)) (Copy, error) { return readRecords(ctx, root, path, visit) })
}

// buildIndex collects the changes that readAll visits. prune, unless it is nil, is applied whenever they have doubled.
func buildIndex(path string, prune func([]Change) []Change, readAll func(visit func(*record)) (Copy, error)) (Index, error) {
	var x Index
	tooLarge, pruneAt := false, minPruned
	c, err := readAll(func(r *record) {
		if r == nil {
			x.Changes = x.Changes[:0]
			return
		}
		if tooLarge = len(x.Changes) >= MaxChanges; tooLarge {
			return
		}
		change := Change{Revision: r.revision, Key: string(r.key), Deleted: r.deleted, Created: r.create, Version: r.version}.WithValue(r.value)
		if bytes.Contains(r.key, ofLeases) {
			if at := AsOf([][]byte{r.value}); !at.IsZero() {
				change.At = at.Unix()
			}
		}
		x.Changes = append(x.Changes, change)
		if prune != nil && len(x.Changes) == pruneAt {
			x.Changes = prune(x.Changes)
			pruneAt = max(minPruned, 2*len(x.Changes))
		}
	})
	if err == nil && tooLarge {
		err = fmt.Errorf("reading %s: %w", path, ErrTooLarge)
	}
	x.Kubernetes, x.Revision, x.Compacted = c.Kubernetes, c.Revision, c.Compacted
	return x, err
}

// digestOf is never 0, which stands for a value that was not read.
func digestOf(value []byte) uint32 { return max(crc32.ChecksumIEEE(value), 1) }

// The form in which an index travels: gzip around numbers as varints. A key is told by how much
// of the one before it has, and the rest.
const indexMagic = "novatui-index-1\n"

const (
	flagDeleted = 1 << iota
	flagEncrypted
)

// Encode writes the index as DecodeIndex reads it.
func (x Index) Encode(w io.Writer) error {
	z, err := gzip.NewWriterLevel(w, gzip.BestSpeed)
	if err != nil {
		return fmt.Errorf("writing an index: %w", err)
	}
	out := bufio.NewWriterSize(z, 1<<16)
	var b []byte
	b = append(b, indexMagic...)
	b = appendText(b, x.Kubernetes.UID)
	for _, n := range []int64{seconds(x.Kubernetes.Created), seconds(x.Kubernetes.AsOf), x.Revision, x.Compacted, int64(len(x.Changes))} {
		b = binary.AppendVarint(b, n)
	}
	last := Change{}
	for _, c := range x.Changes {
		same := sharedPrefix(last.Key, c.Key)
		flags := int64(0)
		if c.Deleted {
			flags = flagDeleted
		}
		if c.Encrypted {
			flags |= flagEncrypted
		}
		for _, n := range []int64{c.Revision - last.Revision, flags, c.Created, c.Version, int64(c.Digest), c.At, int64(same)} {
			b = binary.AppendVarint(b, n)
		}
		b = appendText(b, c.Key[same:])
		if _, err := out.Write(b); err != nil {
			return fmt.Errorf("writing an index: %w", err)
		}
		b, last = b[:0], c
	}
	_, err = out.Write(b)
	if err = errors.Join(err, out.Flush(), z.Close()); err != nil {
		return fmt.Errorf("writing an index: %w", err)
	}
	return nil
}

func appendText(b []byte, s string) []byte {
	return append(binary.AppendVarint(b, int64(len(s))), s...)
}

func sharedPrefix(a, b string) int {
	n := 0
	for n < len(a) && n < len(b) && a[n] == b[n] {
		n++
	}
	return n
}

func seconds(t time.Time) int64 {
	if t.IsZero() {
		return 0
	}
	return t.Unix()
}

func moment(seconds int64) time.Time {
	if seconds == 0 {
		return time.Time{}
	}
	return time.Unix(seconds, 0).UTC()
}

// longestKey is what is believed of a key: etcd takes 1.5 MB for a whole request, and no
// object's name is longer than some hundred bytes.
const longestKey = 64 << 10

var errIndex = errors.New("reading an index: invalid format")

// indexReader reads numbers and texts; err is the first thing that went wrong.
type indexReader struct {
	*bufio.Reader
	err error
}

func (r *indexReader) number() int64 {
	if r.err != nil {
		return 0
	}
	n, err := binary.ReadVarint(r)
	r.err = err
	return n
}

func (r *indexReader) text() string {
	n := r.number()
	if r.err != nil || n < 0 || n > longestKey {
		r.err = errors.Join(r.err, errIndex)
		return ""
	}
	var s strings.Builder
	_, r.err = io.CopyN(&s, r, n)
	return s.String()
}

// DecodeIndex reads what Encode wrote.
func DecodeIndex(from io.Reader) (Index, error) {
	z, err := gzip.NewReader(from)
	if err != nil {
		return Index{}, fmt.Errorf("reading an index: %w", err)
	}
	r := indexReader{Reader: bufio.NewReaderSize(z, 1<<16)}
	magic := make([]byte, len(indexMagic))
	if _, err := io.ReadFull(r, magic); err != nil || string(magic) != indexMagic {
		return Index{}, errIndex
	}
	x := Index{Kubernetes: Kubernetes{UID: r.text()}}
	x.Kubernetes.Created, x.Kubernetes.AsOf = moment(r.number()), moment(r.number())
	x.Revision, x.Compacted = r.number(), r.number()
	count := r.number()
	if r.err != nil || count < 0 || count > MaxChanges {
		return Index{}, errors.Join(errIndex, r.err)
	}
	last := Change{}
	for range count {
		step, flags := r.number(), r.number()
		c := Change{Revision: last.Revision + step, Deleted: flags&flagDeleted != 0, Encrypted: flags&flagEncrypted != 0}
		c.Created, c.Version, c.Digest, c.At = r.number(), r.number(), uint32(r.number()), r.number() //nolint:gosec // as it was written
		same := r.number()
		rest := r.text()
		if r.err != nil || same < 0 || same > int64(len(last.Key)) || same+int64(len(rest)) > longestKey {
			return Index{}, errors.Join(errIndex, r.err)
		}
		c.Key = last.Key[:same] + rest
		x.Changes = append(x.Changes, c)
		last = c
	}
	return x, nil
}
