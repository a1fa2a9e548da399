package session

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/internal/fullbackup"
	"github.com/novatui/novatui/remote"
)

// savedAt is the layout of the time in the names of saved files.
const savedAt = "2006-01-02_150405"

// newSnapshot is where a snapshot goes: where the path is a folder, or empty, to a new file in it.
func (s *Session) newSnapshot(path string) string {
	if info, err := os.Stat(cmp.Or(path, ".")); err == nil && info.IsDir() { // named as Nova names its own
		return filepath.Join(path, fullbackup.SnapshotPrefix+s.cluster.Name+"_"+time.Now().UTC().Format(savedAt)+fullbackup.SnapshotSuffix)
	}
	return path
}

// MasterFiles is the archive of one master: what it needs and etcd does not hold.
type MasterFiles struct {
	Node      string
	Path      string // on this machine; empty where none was written
	SizeBytes int64
	etcdops.Archived
	Err error // why none was written
}

// errTooMuch: a node sends more than the files of a master can be.
var errTooMuch = errors.New("it sends more than the files of a master can be")

// SaveMasters writes an archive of each master beside a snapshot that Save has named, or into a folder where
// there was none to take. One that fails does not keep the others from being written.
func (s *Session) SaveMasters(ctx context.Context, snapshot string) ([]MasterFiles, error) {
	facts, _, err := s.lastFacts(ctx)
	if err != nil {
		return nil, err
	}
	snapshot = s.newSnapshot(snapshot)
	all := make([]MasterFiles, len(facts.Nodes))
	for i, err := range remote.Each(facts.Nodes, func(i int, n etcdops.NodeFacts) (err error) {
		all[i], err = s.saveMaster(ctx, facts, n, fullbackup.NameArchive(snapshot, FileName(n.Node)))
		return err
	}) {
		all[i].Node, all[i].Err = facts.Nodes[i].Node, err
	}
	return all, nil
}

// saveMaster writes the archive of a node to a new file, which has its name only when it was read to its end
// and has what the node named.
func (s *Session) saveMaster(ctx context.Context, facts etcdops.Facts, n etcdops.NodeFacts, path string) (m MasterFiles, err error) {
	if !n.Reachable {
		return m, msg.Error{Msg: n.WhyNot()}
	}
	h, err := facts.Host(n.Node)
	if err != nil {
		return m, fmt.Errorf("saving the files of %s: %w", n.Node, err)
	}
	conn, err := s.Conn(ctx, n.Node)
	if err != nil {
		return m, err
	}
	part, err := os.CreateTemp(filepath.Dir(path), ".novatui-*") // readable by its owner alone: private keys are in it
	if err != nil {
		return m, fmt.Errorf("saving the files of %s: %w", n.Node, err)
	}
	defer func() { _ = os.Remove(part.Name()) }()
	m.Archived, err = receive(ctx, conn, h, part)
	if err == nil {
		m.SizeBytes, err = part.Seek(0, io.SeekCurrent)
	}
	if err == nil {
		_, err = part.Seek(0, io.SeekStart)
	}
	if err == nil {
		if err = m.CheckArchive(part); err != nil {
			err = msg.Error{Msg: msg.M("full.unsound", "why", err.Error())}
		}
	}
	if err = errors.Join(err, part.Sync(), part.Close()); err != nil {
		return m, err
	}
	if err := IntoPlace(part.Name(), path); err != nil {
		return m, err
	}
	m.Path = path
	return m, nil
}

// receive has a node pack its files, and writes what comes.
func receive(ctx context.Context, conn remote.Conn, h etcdops.Host, to io.Writer) (etcdops.Archived, error) {
	command := h.Archive()
	result, err := conn.Run(ctx, command, remote.Streams{Stdout: &atMost{to: to, left: etcdops.MaxArchive}})
	switch {
	case errors.Is(err, errTooMuch):
		return etcdops.Archived{}, msg.Error{Msg: msg.M("full.too-much")}
	case err != nil:
		return etcdops.Archived{}, err //nolint:wrapcheck // it names the node
	case result.Truncated:
		return etcdops.Archived{}, msg.Error{Msg: msg.M("full.too-much")}
	}
	return etcdops.ParseArchived(result.Stderr), result.Check(h.Facts.Node, command)
}

// atMost writes so many bytes, and fails then.
type atMost struct {
	to   io.Writer
	left int
}

func (w *atMost) Write(b []byte) (int, error) {
	if w.left -= len(b); w.left < 0 {
		return 0, errTooMuch
	}
	return w.to.Write(b) //nolint:wrapcheck // a writer like any other
}

// FileName makes a name part of the name of a file here: it may be an address, or come from a node.
func FileName(name string) string {
	return strings.TrimLeft(strings.Map(func(r rune) rune {
		if r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || r == '.' || r == '-' || r == '_' {
			return r
		}
		return '-'
	}, name), ".")
}

// IntoPlace gives a finished file its name, where no other has that.
func IntoPlace(part, path string) error {
	if err := os.Link(part, path); errors.Is(err, fs.ErrExist) {
		return msg.Error{Msg: msg.M("copies.there", "path", path)}
	} else if err == nil {
		return nil
	}
	if err := os.Rename(part, path); err != nil { // not every file system has links
		return fmt.Errorf("saving %s: %w", path, err)
	}
	return nil
}
