package session

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/history"
	"github.com/novatui/novatui/remote"
)

// Host is a node that a snapshot can be copied to.
func (s *Session) Host(ctx context.Context, node string) (etcdops.Host, error) {
	facts, _, err := s.lastFacts(ctx)
	if err != nil {
		return etcdops.Host{}, err
	}
	if _, known := facts.NodeByName(node); !known {
		return etcdops.Host{}, msg.Error{Msg: msg.M("request.node", "node", node, "cluster", s.cluster.Name)}
	}
	h, err := facts.Host(node)
	if err != nil {
		return h, fmt.Errorf("copying to %s: %w", node, err)
	}
	return h, nil
}

// Put copies a snapshot to a node, where a restore can begin with it, and gives its path there. Without a path it goes to
// the first folder that is looked through for snapshots.
func (s *Session) Put(ctx context.Context, x history.Inspection, node, path string) (string, error) {
	h, err := s.Host(ctx, node)
	if err != nil {
		return "", err
	}
	path = putTarget(h, x.File(), path)
	command, err := h.PutFile(path, strconv.FormatInt(x.SizeBytes, 10), x.SHA256)
	if err != nil {
		return path, fmt.Errorf("copying to %s: %w", node, err)
	}
	conn, err := s.Conn(ctx, node)
	if err != nil {
		return path, err
	}
	file, err := os.Open(x.File())
	if err != nil {
		return path, fmt.Errorf("copying to %s: %w", node, err)
	}
	defer func() { _ = file.Close() }()
	result, err := conn.Run(ctx, command, remote.Streams{Stdin: file, Bulk: true})
	if err == nil {
		err = result.Check(node, command)
	}
	if err != nil {
		return path, fmt.Errorf("copying to %s: %w", node, err)
	}
	s.outdateSearches()
	return path + strings.TrimPrefix(x.Path, x.File()), nil // with the member of an archive
}

// Save writes a snapshot of the living cluster to a new file here; where the path is a folder, or empty, to one in it. It
// gets its name only when it was read to its end and found to be sound, and of the Kubernetes that is served.
// It refuses an etcd without the cluster's objects.
func (s *Session) Save(ctx context.Context, path string) (from string, x history.Inspection, err error) {
	return s.save(ctx, path, false)
}

// SaveEvenEmpty is Save for an etcd without the cluster's objects too. Such a file has history.ProblemNoObjects.
func (s *Session) SaveEvenEmpty(ctx context.Context, path string) (from string, x history.Inspection, err error) {
	return s.save(ctx, path, true)
}

// LacksObjects reports whether an intact database lacks the objects of this cluster.
func (s *Session) LacksObjects(ctx context.Context, c history.Copy) (bool, error) {
	facts, _, err := s.lastFacts(ctx)
	return facts.LacksObjects(c), err
}

func (s *Session) save(ctx context.Context, path string, allowEmpty bool) (from string, x history.Inspection, err error) {
	facts, verdict, err := s.lastFacts(ctx)
	if err != nil {
		return "", x, err
	}
	refusal := msg.WithHint(msg.Error{Msg: msg.M("copies.save-empty")}, msg.M("copies.save-empty.hint"))
	empty := verdict.Kubernetes.Data == etcdops.DataEmpty
	if empty && !allowEmpty {
		return "", x, refusal
	}
	path = s.newSnapshot(path)
	if _, err := os.Lstat(path); err == nil {
		return "", x, msg.Error{Msg: msg.M("copies.there", "path", path)}
	}
	if _, err := os.Stat(filepath.Dir(path)); errors.Is(err, fs.ErrNotExist) {
		return "", x, msg.Error{Msg: msg.M("copies.absent", "path", filepath.Dir(path))}
	}
	part, err := os.CreateTemp(filepath.Dir(path), ".novatui-*") // readable by its owner alone: there are Secrets in it
	if err != nil {
		return "", x, fmt.Errorf("saving a snapshot: %w", err)
	}
	defer func() { _ = os.Remove(part.Name()) }()
	from, err = s.collector.Save(ctx, facts, part)
	if err = errors.Join(err, part.Sync(), part.Close()); err != nil {
		return from, x, err
	}
	if x, err = history.Inspect(ctx, filepath.Dir(path), part.Name()); err != nil {
		return from, x, err //nolint:wrapcheck // it names the file
	}
	n, _ := facts.NodeByName(from)
	if x.Path = path; x.Problem != "" || x.Hash != history.HashOK || x.Kubernetes.UID != n.Endpoint.Kubernetes.UID {
		return from, x, msg.Error{Msg: msg.M("copies.unsound", "node", from)}
	}
	if empty || facts.LacksObjects(x.Copy) { // the one member that sent it may have lost its data
		if x.Problem = history.ProblemNoObjects; !allowEmpty {
			return from, x, refusal
		}
	}
	if err = IntoPlace(part.Name(), path); err == nil {
		s.rememberSaved(x.Copy)
	}
	return from, x, err
}
