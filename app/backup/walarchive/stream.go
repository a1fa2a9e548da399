package walarchive

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/collect"
	"github.com/novatui/novatui/etcdops/data/raftlog"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/download"
	"github.com/novatui/novatui/remote/script"
)

const (
	// overlapBytes of what is known are read again: the file may have been replaced, under the same name.
	overlapBytes = 4 << 10
	// etcd fills a segment with zeros in advance, so its size does not tell what is new. A read asks for a window, and
	// for another while that is full of records.
	minWindow, maxWindow = 16 << 10, 8 << 20
	maxListBytes         = 1 << 20
	// A segment is 64 MB and its last batch of entries.
	maxSegmentBytes = 256 << 20

	connectTimeout = 10 * time.Second
	readTimeout    = 2 * time.Minute
)

var errTooLarge = errors.New("the node sends more than it was asked for")

// sourceError is a failure of one node, which another one may not have.
type sourceError struct {
	node string
	err  error
}

func (e sourceError) Error() string { return e.node + ": " + e.err.Error() }

func (e sourceError) Unwrap() error { return e.err }

// source is the WAL of a node.
type source struct {
	conns collect.Conns
	node  nodeops.NodeFacts
}

func (s source) wrapError(err error) error { return sourceError{s.node.Node, err} }

// readPart returns the names of all segments, and a part of one. The names are from before that part was read.
func (s source) readPart(ctx context.Context, segment string, start, length int64) (names []string, data []byte, err error) {
	dir := s.node.WAL.Actual()
	if err := script.CheckPath(dir); err != nil {
		return nil, nil, s.wrapError(err)
	}
	connecting, cancel := context.WithTimeout(ctx, connectTimeout)
	defer cancel()
	conn, err := s.conns.Conn(connecting, s.node.Node)
	if err != nil {
		return nil, nil, s.wrapError(err)
	}
	command := script.Command("wal.sh", remote.Read, readTimeout, msg.M("replay.command.read", "path", dir),
		"part", dir, segment, strconv.FormatInt(start, 10), strconv.FormatInt(length, 10))
	command.Quiet = true // A WAL contains Secrets.
	out := bytes.NewBuffer(make([]byte, 0, length+minWindow))
	_, err = download.Copy(ctx, conn, download.Request{Node: s.node.Node, Command: command, Limit: length + maxListBytes, TooLarge: errTooLarge}, out)
	if err != nil {
		return nil, nil, s.wrapError(err)
	}
	list, data, _ := bytes.Cut(out.Bytes(), []byte("\n"))
	return raftlog.SelectSegments(strings.Fields(string(list)), 0), data, nil
}

// stream appends one member's records to a directory. It writes only records whose checksums it has verified.
type stream struct {
	dir     string
	segment string
	tail    raftlog.Tail
	// entryBytes is the average size of the last entries.
	entryBytes int64
}

// resumeStream finds the last intact record of a stream. What a crash has left after it is overwritten later.
func resumeStream(dir streamDir) (*stream, error) {
	names, err := raftlog.ListSegments(dir.path, 0)
	if err != nil {
		return nil, err
	}
	s := &stream{dir: dir.path, tail: raftlog.Tail{Needed: math.MaxUint64}}
	for _, name := range names[max(0, len(names)-2):] { // The last may have no entry yet.
		content, err := os.ReadFile(filepath.Join(dir.path, name))
		if err != nil {
			return nil, err
		}
		s.segment, s.tail.Offset = name, 0
		// A break also leaves the offset before the end.
		if s.tail, _, _ = s.tail.Advance(content); s.tail.Offset < int64(len(content)) {
			break
		}
	}
	s.tail.Needed = dir.from
	return s, nil
}

// toTheEnd is a goal that no WAL reaches.
var toTheEnd = raftlog.EntryID{Term: math.MaxUint64, Index: math.MaxUint64}

// chooseWindow returns the probable size of the entries up to a goal, so that one read is enough and few zeros are sent.
func (s *stream) chooseWindow(goal raftlog.EntryID, copied int64) int64 {
	if goal == toTheEnd || goal.Index <= s.tail.Last {
		return min(copied+minWindow, maxWindow)
	}
	entries := int64(min(goal.Index-s.tail.Last, maxWindow))
	return min(max(entries*s.entryBytes*9/8, copied/16)+minWindow, maxWindow)
}

// copyNew appends what the source has written since the last copy. It may stop once it has the index of goal in the term
// of goal: no later record replaces what was committed before.
func (s *stream) copyNew(ctx context.Context, from source, goal raftlog.EntryID) error {
	for copied, wanted := int64(0), int64(0); ; {
		before := s.tail
		start := max(0, before.Offset-overlapBytes)
		length := before.Offset - start + max(wanted, s.chooseWindow(goal, copied))
		names, data, err := from.readPart(ctx, s.segment, start, length)
		if err != nil {
			return err
		}
		at, present := slices.BinarySearch(names, s.segment)
		if present {
			if wanted, err = s.appendRecords(data, start); errors.Is(err, raftlog.ErrDiscontinuous) {
				return from.wrapError(err)
			} else if err != nil {
				return err
			}
			copied, at = copied+s.tail.Offset-before.Offset, at+1
			if s.tail.Last > before.Last {
				s.entryBytes = (s.tail.Offset - before.Offset) / int64(min(s.tail.Last-before.Last, maxSegmentBytes))
			}
		}
		switch {
		case present && s.tail.Last >= goal.Index && s.tail.Term >= goal.Term:
			return nil
		case present && wanted > 0 && int64(len(data)) == length:
		case at < len(names): // Its first record shows whether the segment before it was copied completely.
			s.segment, s.tail.Offset, wanted = names[at], 0, 0
		case present:
			return nil
		default:
			return from.wrapError(raftlog.ErrDiscontinuous)
		}
	}
}

// appendRecords stores the new records in a part of the segment that begins at start. wanted is as in Tail.Advance.
func (s *stream) appendRecords(data []byte, start int64) (wanted int64, err error) {
	known := s.tail.Offset - start
	if int64(len(data)) < known || s.tail.Offset > maxSegmentBytes {
		return 0, raftlog.ErrDiscontinuous
	}
	if err := s.compareStored(data[:known], start); err != nil {
		return 0, err
	}
	next, wanted, broken := s.tail.Advance(data[known:])
	if next.Offset > s.tail.Offset {
		if err := s.writeRecords(data[known : next.Offset-start]); err != nil {
			return 0, err
		}
	}
	s.tail = next
	return wanted, broken
}

func (s *stream) compareStored(data []byte, offset int64) error {
	if len(data) == 0 {
		return nil
	}
	file, err := os.Open(filepath.Join(s.dir, s.segment))
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }()
	stored := make([]byte, len(data))
	if _, err := file.ReadAt(stored, offset); err != nil && !errors.Is(err, io.EOF) {
		return err
	}
	if !bytes.Equal(stored, data) {
		return raftlog.ErrDiscontinuous
	}
	return nil
}

func (s *stream) writeRecords(records []byte) error {
	file, err := os.OpenFile(filepath.Join(s.dir, s.segment), os.O_WRONLY|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	if _, err = file.WriteAt(records, s.tail.Offset); err == nil {
		err = errors.Join(file.Truncate(s.tail.Offset+int64(len(records))), file.Sync())
	}
	if err = errors.Join(err, file.Close()); err == nil && s.tail.Offset == 0 {
		err = syncDir(s.dir)
	}
	if err != nil {
		return fmt.Errorf("storing WAL records: %w", err)
	}
	return nil
}
