package session

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/history"
	"github.com/novatui/novatui/internal/recovery/walarchive"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

// maxRemembered bounds the directories that are remembered for a cluster: a job may make a new one every night.
const maxRemembered = 20

// savedSnapshots is the directory with a file for each directory that a cluster's snapshots were saved to. A timer
// and an operator may write at once, so there is no common file.
func (d StateDir) savedSnapshots() string { return filepath.Join(string(d), "backup-dirs") }

// locateRecord returns the file that remembers a snapshot.
func (d StateDir) locateRecord(saved etcdops.SavedSnapshot) string {
	key := filepath.Dir(saved.Snapshot.Path)
	if saved.Cluster == "" { // Snapshots of several clusters may be fetched into one directory.
		key += fmt.Sprint(slices.Sorted(slices.Values(saved.Snapshot.PeerURLs)))
	}
	sum := sha256.Sum256([]byte(key))
	return filepath.Join(d.savedSnapshots(), fmt.Sprintf("%s-%x.json", FileName(saved.Cluster), sum[:8]))
}

// readRecords returns the remembered snapshots of all clusters, newest first. One that cannot be read is left out:
// its directory can still be chosen by hand.
func (d StateDir) readRecords() []etcdops.SavedSnapshot {
	entries, _ := os.ReadDir(d.savedSnapshots())
	var all []etcdops.SavedSnapshot
	for _, entry := range entries {
		var saved etcdops.SavedSnapshot
		content, err := os.ReadFile(filepath.Join(d.savedSnapshots(), entry.Name()))
		if err == nil && json.Unmarshal(content, &saved) == nil && filepath.IsAbs(saved.Snapshot.Path) {
			all = append(all, saved)
		}
	}
	slices.SortFunc(all, func(a, b etcdops.SavedSnapshot) int { return b.Snapshot.Modified.Compare(a.Snapshot.Modified) })
	return all
}

// writeRecord remembers a snapshot in place of the last one in its directory, and forgets the oldest directories.
func (d StateDir) writeRecord(saved etcdops.SavedSnapshot) error {
	content, err := json.Marshal(saved)
	if err != nil {
		return err
	}
	if err := errors.Join(os.MkdirAll(d.savedSnapshots(), 0o700), engine.WriteFile(d.locateRecord(saved), content)); err != nil {
		return err
	}
	ours := slices.DeleteFunc(d.readRecords(), func(other etcdops.SavedSnapshot) bool { return other.Cluster != saved.Cluster })
	for _, old := range ours[min(len(ours), maxRemembered):] {
		err = errors.Join(err, os.Remove(d.locateRecord(old)))
	}
	return err
}

// RememberSnapshot has later searches include the directory of a snapshot on this machine. Without a cluster's name,
// it is offered to the cluster that has one of its peer URLs.
func (d StateDir) RememberSnapshot(cluster string, snapshot history.Copy) (err error) {
	if snapshot.Path, _, err = resolveLocal(snapshot.Path); err != nil || d == "" {
		return err
	}
	return d.writeRecord(etcdops.SavedSnapshot{Cluster: cluster, Snapshot: snapshot})
}

// rememberSaved remembers a snapshot of this cluster. A failure must not fail the backup.
func (s *Session) rememberSaved(snapshot history.Copy) {
	if err := s.Dirs.RememberSnapshot(s.cluster.Name, snapshot); err != nil && s.Log != nil {
		s.Log.Warn("remember the backup directory", "error", err.Error())
	}
}

// outdateSearches makes every session on this machine search again, also a wizard in another terminal. If it fails,
// they do within a minute.
func (s *Session) outdateSearches() {
	s.collector.ForgetCopies()
	if s.Dirs != "" && os.MkdirAll(s.Dirs.savedSnapshots(), 0o700) == nil {
		_ = engine.WriteFile(filepath.Join(s.Dirs.savedSnapshots(), "changed"), nil)
	}
}

// listLocalBackups says where this machine has backups, without accessing them.
func (s *Session) listLocalBackups() etcdops.LocalBackups {
	s.mu.Lock()
	local := etcdops.LocalBackups{Scratch: string(s.Dirs), Chosen: s.chosen, DateArchives: walarchive.DateArchives}
	s.mu.Unlock()
	if info, err := os.Stat(s.Dirs.savedSnapshots()); err == nil && s.Dirs != "" {
		local.Changed, local.Saved = info.ModTime(), s.Dirs.readRecords()
	}
	return local
}

// chooseLocal makes the local files among refs a part of every following diagnosis, as they would be on a node.
func (s *Session) chooseLocal(refs []workflows.SnapshotRef) {
	var paths []string
	for _, ref := range refs {
		if ref.Node == etcdops.LocalNode {
			paths = append(paths, ref.Path)
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.chosen = paths
}

// ChooseSnapshots returns the files that a restore from refs would read, and must precede its diagnosis. A path
// without a node is that of a file on the nodes, or else on this machine. A local directory stands for its newest
// snapshot.
func (s *Session) ChooseSnapshots(ctx context.Context, refs []workflows.SnapshotRef) ([]workflows.SnapshotRef, error) {
	s.chooseLocal(nil)
	refs = slices.Clone(refs)
	for i, ref := range refs {
		local, err := s.isLocal(ctx, ref)
		if err != nil {
			return nil, err
		}
		if !local {
			continue
		}
		path, err := s.chooseLocalFile(ctx, ref.Path)
		if err != nil {
			return nil, err
		}
		refs[i] = workflows.SnapshotRef{Node: etcdops.LocalNode, Path: path}
	}
	s.chooseLocal(refs)
	return refs, nil
}

// isLocal reports whether a reference means a file or a directory of this machine.
func (s *Session) isLocal(ctx context.Context, ref workflows.SnapshotRef) (bool, error) {
	if ref.Node != "" {
		return ref.Node == etcdops.LocalNode, nil
	}
	_, info, err := resolveLocal(ref.Path)
	if err != nil {
		return false, nil //nolint:nilerr // What this machine lacks is looked for on the nodes.
	}
	if info.IsDir() {
		return true, nil
	}
	f, _, err := s.lastFacts(ctx)
	if err == nil {
		f, err = site{s}.FindCopies(ctx, f, true)
	}
	return len(f.ListHolders(ref.Path)) == 0, err
}

// chooseLocalFile returns the file that a path on this machine stands for.
func (s *Session) chooseLocalFile(ctx context.Context, given string) (string, error) {
	path, info, err := resolveLocal(given)
	if err != nil {
		return "", fmt.Errorf("%w: %w", workflows.ErrRequest, File{Path: given}.said(err))
	}
	if !info.IsDir() {
		return path, nil
	}
	f, _, err := s.lastFacts(ctx)
	if err != nil {
		return "", err
	}
	path, err = s.collector.ChooseLocalSnapshot(ctx, f, path)
	if errors.As(err, new(msg.Error)) {
		err = fmt.Errorf("%w: %w", workflows.ErrRequest, err)
	}
	return path, err
}

// resolveLocal returns the absolute path of FILE, DIR or ARCHIVE#MEMBER without symlinks: latest.db may point to
// another file by the time that a plan is applied.
func resolveLocal(given string) (string, fs.FileInfo, error) {
	path, err := filepath.Abs(given)
	if err != nil {
		return "", nil, err
	}
	path, file, err := history.ResolveLinks(path)
	if err != nil {
		return "", nil, err
	}
	info, err := os.Stat(file)
	return path, info, err
}
