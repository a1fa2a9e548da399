package rollforward

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/collect"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/raftlog"
	"github.com/novatui/novatui/etcdops/nodeops"
	tempdir "github.com/novatui/novatui/internal/scratch"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/download"
	"github.com/novatui/novatui/remote/script"
)

const (
	// A segment is 64 MB and its last batch of entries. etcd keeps five, and more between two raft snapshots.
	maxSegmentBytes = 256 << 20
	maxSegments     = 256
	maxListBytes    = 1 << 20

	listTimeout     = time.Minute
	downloadTimeout = 30 * time.Minute
)

// scratch is a private directory of this machine for what is read from the nodes.
type scratch struct {
	conns  collect.Conns
	dir    string
	remove func()
}

// newScratch creates a directory inside parent.
func newScratch(conns collect.Conns, parent string) (scratch, error) {
	if err := os.MkdirAll(parent, 0o700); err != nil {
		return scratch{}, fmt.Errorf("creating a directory for the replay: %w", err)
	}
	dir, err := tempdir.New(parent)
	if err != nil {
		return scratch{}, err
	}
	return scratch{conns: conns, dir: dir.Path, remove: dir.Remove}, nil
}

// fetchSnapshot returns an uncompressed copy of a snapshot that was inspected.
func (s scratch) fetchSnapshot(ctx context.Context, f etcdops.Facts, snapshot nodeops.Snapshot) (etcddb.Copy, error) {
	file := snapshot.File()
	if snapshot.Node != etcdops.LocalNode {
		file = filepath.Join(s.dir, "downloaded")
		if err := s.fetchFile(ctx, f, snapshot.Node, snapshot.File(), file, snapshot.SizeBytes); err != nil {
			return etcddb.Copy{}, err
		}
	}
	plain := etcddb.Delivery{Dest: filepath.Join(s.dir, "base.db"), Max: snapshot.ContentBytes, SHA256: snapshot.ContentSHA256}
	if _, err := plain.UnpackFile(ctx, file); err != nil {
		return etcddb.Copy{}, err
	}
	base := etcddb.Read(plain.Dest)
	if base.Condition != etcddb.Whole {
		return base, errors.New(base.Error)
	}
	return base, nil
}

var errNotDownloaded = errors.New("downloading the WAL")

// fetchWAL returns the WAL of a node, from the segment on that a replay after an index needs; nil if it has none.
func (s scratch) fetchWAL(ctx context.Context, n nodeops.NodeFacts, after uint64) (scanned *raftlog.WAL, err error) {
	from := n.WAL.Actual()
	names, err := s.listSegments(ctx, n.Node, from)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errNotDownloaded, err)
	}
	if len(names) == 0 {
		return scanned, nil
	}
	dir, err := os.MkdirTemp(s.dir, "wal-")
	if err != nil {
		return nil, err
	}
	for _, name := range raftlog.SelectSegments(names, after) {
		read, sent := buildCommand(downloadTimeout, "print", path.Join(from, name)), filepath.Join(dir, "downloaded")
		if err := s.downloadFile(ctx, n.Node, read, sent, maxSegmentBytes); err != nil {
			return nil, fmt.Errorf("%w: %w", errNotDownloaded, err)
		}
		if err := decompress(sent, filepath.Join(dir, name)); err != nil {
			return nil, fmt.Errorf("decompressing %s: %w", name, err)
		}
	}
	return raftlog.Scan(ctx, n.Node, dir)
}

// buildCommand returns a command of wal.sh. It is quiet, because a WAL contains Secrets.
func buildCommand(timeout time.Duration, what, path string) remote.Command {
	c := script.Command("wal.sh", remote.Read, timeout, msg.M("replay.command.read", "path", path), what, path)
	c.Quiet = true
	return c
}

func (s scratch) listSegments(ctx context.Context, node, dir string) ([]string, error) {
	if err := script.CheckPath(dir); err != nil {
		return nil, err
	}
	var listed bytes.Buffer
	if err := s.download(ctx, node, buildCommand(listTimeout, "list", dir), &listed, maxListBytes); err != nil {
		return nil, err
	}
	names := strings.Fields(listed.String())
	if len(names) > maxSegments {
		return nil, fmt.Errorf("%s has %d files, and the limit is %d", dir, len(names), maxSegments)
	}
	return names, nil
}

var errTooLarge = errors.New("the node sends more than the file can be")

func (s scratch) download(ctx context.Context, node string, command remote.Command, to io.Writer, limit int64) error {
	conn, err := s.conns.Conn(ctx, node)
	if err != nil {
		return err
	}
	_, err = download.Copy(ctx, conn, download.Request{Node: node, Command: command, Limit: limit, TooLarge: errTooLarge, Bulk: true}, to)
	return err
}

// downloadFile writes the output of a command to a private file.
func (s scratch) downloadFile(ctx context.Context, node string, command remote.Command, path string, limit int64) error {
	return writeFile(path, func(to io.Writer) error { return s.download(ctx, node, command, to, limit) })
}

func writeFile(path string, write func(io.Writer) error) error {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	return errors.Join(write(file), file.Close())
}

// decompress copies a file that may be compressed with gzip.
func decompress(from, to string) error {
	file, err := os.Open(from)
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }()
	buffered := bufio.NewReader(file)
	var content io.Reader = buffered
	if magic, _ := buffered.Peek(2); string(magic) == "\x1f\x8b" {
		if content, err = gzip.NewReader(buffered); err != nil {
			return fmt.Errorf("reading gzip's header: %w", err)
		}
	}
	return writeFile(to, func(w io.Writer) error {
		_, err := io.Copy(download.Limit(w, maxSegmentBytes, errTooLarge), content) //nolint:gosec // The writer limits the size.
		return err
	})
}
