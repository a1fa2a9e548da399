package session

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/collect"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text/nodepath"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/download"
)

// Host is a node that a snapshot can be copied to.
func (s *Session) Host(ctx context.Context, node string) (nodeops.Host, error) {
	facts, err := s.LastFacts(ctx)
	if err != nil {
		return nodeops.Host{}, err
	}
	h, err := facts.Host(node)
	if err != nil {
		return h, msg.Error{Msg: msg.M("request.node", "node", node, "cluster", s.cluster.Name)}
	}
	return h, nil
}

// Put copies a snapshot to a node, where a restore can begin with it, and gives its path there. Without a path it goes to
// the first folder that is looked through for snapshots.
func (s *Session) Put(ctx context.Context, x etcddb.Inspection, node, path string) (string, error) {
	h, err := s.Host(ctx, node)
	if err != nil {
		return "", err
	}
	path = putTarget(h, x.File(), path)
	if err := (nodeFiles{s.conns, h}).upload(ctx, x, path); err != nil {
		return path, err
	}
	s.outdateSearches()
	return path + strings.TrimPrefix(x.Path, x.File()), nil // with the member of an archive
}

// CheckPut reports, before a file is downloaded, that Put would refuse its target. An existing file of the same size
// passes: Put accepts identical content, and only the download can show that.
func (s *Session) CheckPut(ctx context.Context, name string, size int64, node, path string) error {
	h, err := s.Host(ctx, node)
	if err != nil {
		return err
	}
	return nodeFiles{s.conns, h}.checkUpload(ctx, putTarget(h, name, path), size)
}

// CopyFile writes the bytes of a file on a node, as NODE:PATH names it, up to a limit.
func (s *Session) CopyFile(ctx context.Context, name string, to io.Writer, limit int) error {
	node, path := nodepath.Split(name)
	h, err := s.Host(ctx, node)
	if err != nil {
		return err
	}
	return nodeFiles{s.conns, h}.download(ctx, path, to, int64(limit))
}

// putTarget returns the path on a node that Put writes a file to.
func putTarget(h nodeops.Host, file, path string) string {
	if path != "" {
		return path
	}
	return h.Path(filepath.Join(h.Config.SnapshotDirs[0], filepath.Base(file)))
}

// nodeFiles moves snapshots and archives between this machine and one node.
type nodeFiles struct {
	conns collect.Conns
	host  nodeops.Host
}

func (n nodeFiles) upload(ctx context.Context, x etcddb.Inspection, path string) error {
	doing := "copying to " + n.host.Facts.Node
	command, err := n.host.PutFile(path, strconv.FormatInt(x.SizeBytes, 10), x.SHA256)
	if err != nil {
		return fmt.Errorf("%s: %w", doing, err)
	}
	file, err := os.Open(x.File())
	if err != nil {
		return fmt.Errorf("%s: %w", doing, err)
	}
	defer func() { _ = file.Close() }()
	_, err = runCommand(ctx, n.conns, n.host.Facts.Node, doing, command, remote.Streams{Stdin: file, Bulk: true})
	return err
}

func (n nodeFiles) checkUpload(ctx context.Context, path string, size int64) error {
	node := n.host.Facts.Node
	doing := "checking " + path + " on " + node
	command, err := n.host.Stat(path, filepath.Dir(path))
	if err != nil {
		return fmt.Errorf("%s: %w", doing, err)
	}
	out, err := runCommand(ctx, n.conns, node, doing, command, remote.Streams{})
	if err != nil {
		return err
	}
	stats, err := nodeops.ParseStat(out)
	switch file := stats[path]; {
	case err != nil:
		return fmt.Errorf("%s: %w", doing, err)
	case file.Exists() && (file.Kind != "file" || file.SizeBytes != size):
		return msg.Error{Msg: msg.M("copies.there", "path", nodepath.Join(node, path))}
	case !stats[filepath.Dir(path)].Exists():
		return msg.Error{Msg: msg.M("fetch.no-folder", "path", nodepath.Join(node, filepath.Dir(path)))}
	}
	return nil
}

// errTooMuch: a node sends more than the files of a master can be.
var errTooMuch = errors.New("it sends more than the files of a master can be")

func (n nodeFiles) download(ctx context.Context, path string, to io.Writer, limit int64) error {
	node := n.host.Facts.Node
	command, err := n.host.CatFile(path)
	if err != nil {
		return fmt.Errorf("reading %s: %w", nodepath.Join(node, path), err)
	}
	conn, err := n.conns.Conn(ctx, node)
	if err != nil {
		return err
	}
	if _, err := download.Copy(ctx, conn, download.Request{Node: node, Command: command, Limit: limit, TooLarge: errTooMuch}, to); err != nil {
		return fmt.Errorf("reading %s: %w", nodepath.Join(node, path), err)
	}
	return nil
}

// saveArchive writes the archive of a node to a new file, which has its name only when it was read to its end
// and has what the node named.
func (n nodeFiles) saveArchive(ctx context.Context, path string) (m MasterFiles, err error) {
	node := n.host.Facts
	if !node.Reachable {
		return m, msg.Error{Msg: node.WhyNot()}
	}
	conn, err := n.conns.Conn(ctx, node.Node)
	if err != nil {
		return m, err
	}
	err = SaveFile(path, "the files of "+node.Node, func(part *os.File) error {
		result, err := download.Copy(ctx, conn, download.Request{Node: node.Node, Command: n.host.Archive(), Limit: nodeops.MaxArchive, TooLarge: errTooMuch}, part)
		if errors.Is(err, errTooMuch) || result.Truncated {
			return msg.Error{Msg: msg.M("full.too-much")}
		}
		m.Archived = nodeops.ParseArchived(result.Stderr)
		if err == nil {
			m.SizeBytes, err = part.Seek(0, io.SeekCurrent)
		}
		if err != nil {
			return err
		}
		if err := m.CheckArchive(io.NewSectionReader(part, 0, m.SizeBytes)); err != nil {
			return msg.Error{Msg: msg.M("full.unsound", "why", err.Error())}
		}
		return nil
	}, func(string) error { return nil })
	if err == nil {
		m.Path = path
	}
	return m, err
}
