package etcdnode

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// Scribble writes random bytes over a part of a file, keeping its size.
func Scribble(path string, offset, length int64) error {
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return fmt.Errorf("corrupting a file: %w", err)
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return fmt.Errorf("corrupting a file: %w", err)
	}
	length = min(length, info.Size()-offset)
	if length <= 0 {
		return fmt.Errorf("corrupting a file: %s has only %d bytes", path, info.Size())
	}
	if _, err := io.CopyN(io.NewOffsetWriter(f, offset), rand.Reader, length); err != nil {
		return fmt.Errorf("corrupting a file: %w", err)
	}
	return f.Sync()
}

// What etcd says last, of which one is enough.
var (
	// Emptied: it has lost its data. After a rejoin it is the second: etcd makes its new id
	// of the same URL and token as that of the removed member. With the state existing, as
	// kubeadm has it, it starts under its old id, and the leader tells it to commit what it
	// does not have.
	Emptied = []string{"has already been bootstrapped", "permanently removed from the cluster", "is out of range"}
	// Ruined: its data are broken (Ruin).
	Ruined = []string{"failed to open database", "crc mismatch", "panic"}
)

// HasData reports whether a member has the database and the WAL that Ruin needs.
func HasData(db, walDir string) bool {
	if _, err := walSegments(walDir); err != nil {
		return false
	}
	info, err := os.Stat(db)
	return err == nil && info.Size() > 0
}

// Ruin scribbles over the file of a member's key space and over its log, so that nothing
// of them can be saved.
func Ruin(db, walDir string) error {
	if err := Scribble(db, 0, 64<<20); err != nil {
		return err
	}
	segments, err := walSegments(walDir)
	if err != nil {
		return err
	}
	for _, path := range segments {
		content, err := os.ReadFile(path) //nolint:gosec // The lab's own file.
		if err != nil {
			return fmt.Errorf("corrupting a WAL: %w", err)
		}
		// Any intact record could still be replayed.
		if err := Scribble(path, 0, max(1<<20, int64(len(bytes.TrimRight(content, "\x00"))))); err != nil {
			return err
		}
	}
	return nil
}

// CorruptWAL damages the payload of the largest record of the newest segment that has
// one of some size, so that its checksum is wrong while its frame is right: a torn tail
// would be repaired silently.
func CorruptWAL(dir string) error {
	segments, err := walSegments(dir)
	if err != nil {
		return err
	}
	for i := len(segments) - 1; i >= 0; i-- {
		at, size, err := largestRecord(segments[i])
		if err != nil {
			return err
		}
		if size >= 64 {
			// The record's own fields come first and are a few bytes; its
			// last bytes are data.
			n := min(size/4, 256)
			return Scribble(segments[i], at+size-n, n)
		}
	}
	return fmt.Errorf("no WAL record in %s is large enough to corrupt", dir)
}

// walSegments lists the segments of a WAL, oldest first.
func walSegments(dir string) ([]string, error) {
	paths, err := filepath.Glob(filepath.Join(dir, "*.wal"))
	if err != nil || len(paths) == 0 {
		return nil, fmt.Errorf("no WAL segment in %s", dir)
	}
	return paths, nil
}

// largestRecord walks the frames of a WAL segment (etcd 3.7,
// server/storage/wal/decoder.go): eight bytes little endian, of which the low 56
// bits are the record's length and, when the top bit is set, the next low three
// of the top byte the padding after it; a zero frame ends the segment.
func largestRecord(path string) (at, size int64, err error) {
	f, err := os.Open(path)
	if err != nil {
		return 0, 0, fmt.Errorf("reading a WAL segment: %w", err)
	}
	defer f.Close()
	for pos := int64(0); ; {
		var frame [8]byte
		if _, err := f.ReadAt(frame[:], pos); errors.Is(err, io.EOF) {
			return at, size, nil
		} else if err != nil {
			return 0, 0, fmt.Errorf("reading a WAL segment: %w", err)
		}
		word := binary.LittleEndian.Uint64(frame[:])
		record, padding := int64(word&^(0xff<<56)), int64(0)
		if word>>63 == 1 {
			padding = int64(word>>56) & 7
		}
		if record == 0 {
			return at, size, nil
		}
		if record > size {
			at, size = pos+8, record
		}
		pos += 8 + record + padding
	}
}

// Empty removes what is in a folder and keeps the folder, as when a disk came back
// empty.
func Empty(dir string) error {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return fmt.Errorf("emptying a directory: %w", err)
	}
	for _, e := range entries {
		if e.Name() == "lost+found" { // an empty ext4 has it
			continue
		}
		if err := os.RemoveAll(filepath.Join(dir, e.Name())); err != nil {
			return fmt.Errorf("emptying a directory: %w", err)
		}
	}
	return nil
}

// LeadElsewhere moves the leadership away from the one member that a client talks to, if
// that member has it.
func LeadElsewhere(ctx context.Context, c *clientv3.Client) error {
	st, err := c.Status(ctx, c.Endpoints()[0])
	if err != nil || st.Leader != st.Header.MemberId {
		return err
	}
	list, err := c.MemberList(ctx)
	if err != nil {
		return err
	}
	err = errors.New("no other member can lead")
	for _, m := range list.Members {
		if m.ID != st.Leader && !m.IsLearner {
			if _, err = c.MoveLeader(ctx, m.ID); err == nil {
				return nil
			}
		}
	}
	return err
}
