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
	"github.com/novatui/novatui/etcdops/collect"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/fullbackup"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/scratch"
	"github.com/novatui/novatui/remote"
)

// Saver saves a cluster's snapshots and the archives of its masters on this machine, and deletes the old ones.
type Saver struct {
	cluster   string // its name
	dirs      StateDir
	conns     *connections
	prober    *prober
	collector *collect.Collector
	backups   *localBackups
}

// Saver returns the saver for the nodes that there are now.
func (s *Session) Saver() Saver {
	return Saver{s.cluster.Name, s.Dirs, s.conns, s.prober, s.collector, s.backups}
}

// Save writes a snapshot of the living cluster to a new file here; where the path is a folder, or empty, to one in it. It
// gets its name only when it was read to its end and found to be sound, and of the Kubernetes that is served.
// It refuses an etcd without the cluster's objects.
func (s Saver) Save(ctx context.Context, path string) (from string, x etcddb.Inspection, err error) {
	return s.save(ctx, path, false)
}

// SaveEvenEmpty is Save for an etcd without the cluster's objects too. Such a file has etcddb.ProblemNoObjects.
func (s Saver) SaveEvenEmpty(ctx context.Context, path string) (from string, x etcddb.Inspection, err error) {
	return s.save(ctx, path, true)
}

// LacksObjects reports whether an intact database lacks the objects of this cluster.
func (s *Session) LacksObjects(ctx context.Context, c etcddb.Copy) (bool, error) {
	facts, err := s.LastFacts(ctx)
	return facts.LacksObjects(c), err
}

func (s Saver) save(ctx context.Context, path string, allowEmpty bool) (from string, x etcddb.Inspection, err error) {
	facts, verdict, err := s.prober.lastFacts(ctx)
	if err != nil {
		return "", x, err
	}
	x, err = s.saveSnapshot(ctx, facts, verdict, path, allowEmpty, func(to io.Writer) (collect.SnapshotOrigin, error) {
		origin, err := s.collector.SaveCurrent(ctx, facts, to)
		from = origin.Node
		return origin, err
	})
	s.prober.recordBaseline(ctx, facts, verdict)
	return from, x, err
}

// saveSnapshot has write fill a new file with the snapshot of a node, and verifies and remembers that.
func (s Saver) saveSnapshot(ctx context.Context, facts etcdops.Facts, verdict etcdops.Verdict, path string, allowEmpty bool,
	write func(io.Writer) (collect.SnapshotOrigin, error),
) (x etcddb.Inspection, err error) {
	path = nameSnapshot(s.cluster, path)
	empty := verdict.Kubernetes.Data == etcdops.DataEmpty
	refusal := msg.WithHint(msg.Error{Msg: msg.M("copies.save-empty")}, msg.M("copies.save-empty.hint"))
	if empty && !allowEmpty {
		return x, refusal
	}
	if _, err := os.Lstat(path); err == nil {
		return x, msg.Error{Msg: msg.M("copies.there", "path", path)}
	}
	if _, err := os.Stat(filepath.Dir(path)); errors.Is(err, fs.ErrNotExist) {
		return x, msg.Error{Msg: msg.M("copies.absent", "path", filepath.Dir(path))}
	}
	var from collect.SnapshotOrigin
	err = SaveFile(path, "a snapshot", func(part *os.File) (err error) {
		from, err = write(part)
		return err
	}, func(part string) (err error) {
		if x, err = etcddb.Inspect(ctx, filepath.Dir(path), part); err != nil {
			return err
		}
		n, _ := facts.NodeByName(from.Node)
		x.Path = path
		if x.Problem != "" || x.Hash != etcddb.HashOK || n.Endpoint.Answers && x.Kubernetes.UID != n.Endpoint.Kubernetes.UID {
			return msg.Error{Msg: msg.M("copies.unsound", "node", from.Node)}
		}
		if empty || facts.LacksObjects(x.Copy) { // the one member that sent it may have lost its data
			x.Problem = etcddb.ProblemNoObjects
			if !allowEmpty {
				return refusal
			}
		}
		return nil
	})
	if err == nil {
		s.backups.remember(x.Copy, from.CurrentAt)
	}
	return x, err
}

// savedAt is the layout of the time in the names of saved files.
const savedAt = "2006-01-02_150405"

// nameSnapshot returns where a snapshot goes: where the path is a folder, or empty, to a new file in it.
func nameSnapshot(cluster, path string) string {
	if info, err := os.Stat(cmp.Or(path, ".")); err == nil && info.IsDir() { // named as Nova names its own
		return filepath.Join(path, fullbackup.SnapshotPrefix+cluster+"_"+time.Now().UTC().Format(savedAt)+fullbackup.SnapshotSuffix)
	}
	return path
}

// starVaultPrefix begins the name of StarVault's snapshot, starvault_snapshot_CLUSTER_TIME.db, as in Nova's own backups.
const starVaultPrefix = "starvault_snapshot_"

// StarVaultPath returns where StarVault's snapshot goes: beside a snapshot that Save has named, or into a directory.
func (s Saver) StarVaultPath(snapshot string) string {
	dir, name := filepath.Split(nameSnapshot(s.cluster, snapshot))
	return filepath.Join(dir, starVaultPrefix+strings.TrimPrefix(name, fullbackup.SnapshotPrefix))
}

// MasterFiles is the archive of one master: what it needs and etcd does not hold.
type MasterFiles struct {
	Node      string
	Path      string // on this machine; empty where none was written
	SizeBytes int64
	nodeops.Archived
	Err error // why none was written
}

// SaveMasters writes an archive of each master beside a snapshot that Save has named, or into a folder where
// there was none to take. One that fails does not keep the others from being written.
func (s Saver) SaveMasters(ctx context.Context, snapshot string) ([]MasterFiles, error) {
	facts, _, err := s.prober.lastFacts(ctx)
	if err != nil {
		return nil, err
	}
	snapshot = nameSnapshot(s.cluster, snapshot)
	all := make([]MasterFiles, len(facts.Nodes))
	for i, err := range remote.Each(facts.Nodes, func(i int, n nodeops.NodeFacts) (err error) {
		all[i], err = nodeFiles{s.conns, nodeops.Host{Config: facts.Config, Facts: n}}.saveArchive(ctx, fullbackup.NameArchive(snapshot, FileName(n.Node)))
		return err
	}) {
		all[i].Node, all[i].Err = facts.Nodes[i].Node, err
	}
	return all, nil
}

// SaveFile writes a new file, which gets its name only when it is on disk and verify has accepted it. Otherwise
// nothing of it stays. Only its owner can read it: there are Secrets or private keys in it.
func SaveFile(path, what string, write func(part *os.File) error, verify func(part string) error) error {
	dir, err := scratch.New(filepath.Dir(path))
	if err != nil {
		return fmt.Errorf("saving %s: %w", what, err)
	}
	defer dir.Remove()
	part, err := dir.Create("part")
	if err != nil {
		return fmt.Errorf("saving %s: %w", what, err)
	}
	if err := errors.Join(write(part), part.Sync(), part.Close()); err != nil {
		return err
	}
	if err := verify(part.Name()); err != nil {
		return err
	}
	return IntoPlace(part.Name(), path)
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
