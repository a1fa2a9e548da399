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
	"sync"
	"time"

	"github.com/novatui/novatui/app/backup/walarchive"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/collect"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/fullbackup"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/inventory"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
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
func (d StateDir) RememberSnapshot(cluster string, snapshot etcddb.Copy) error {
	return d.rememberSaved(etcdops.SavedSnapshot{Cluster: cluster, Snapshot: snapshot})
}

func (d StateDir) rememberSaved(saved etcdops.SavedSnapshot) (err error) {
	if saved.Snapshot.Path, _, err = resolveLocal(saved.Snapshot.Path); err != nil || d == "" {
		return err
	}
	return d.writeRecord(saved)
}

// localBackups knows where this machine has backups of a cluster.
type localBackups struct {
	options *Options
	cluster *inventory.Cluster

	mu sync.Mutex
	// chosen are the files on this machine that a restore is planned from.
	chosen []string
}

// remember records a snapshot of this cluster. A failure must not fail the backup.
func (b *localBackups) remember(snapshot etcddb.Copy, currentAt time.Time) {
	saved := etcdops.SavedSnapshot{Cluster: b.cluster.Name, Snapshot: snapshot, CurrentAt: currentAt}
	if err := b.options.Dirs.rememberSaved(saved); err != nil && b.options.Log != nil {
		b.options.Log.Warn("remember the backup directory", "error", err.Error())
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

// list says where this machine has backups, without accessing them.
func (b *localBackups) list() collect.LocalBackups {
	b.mu.Lock()
	local := collect.LocalBackups{Scratch: string(b.options.Dirs), Chosen: b.chosen, DateArchives: walarchive.DateArchives}
	b.mu.Unlock()
	if info, err := os.Stat(b.options.Dirs.savedSnapshots()); err == nil && b.options.Dirs != "" {
		local.Changed, local.Saved = info.ModTime(), b.options.Dirs.readRecords()
	}
	return local
}

// choose makes the local files among refs a part of every following diagnosis, as they would be on a node.
func (b *localBackups) choose(refs []planning.SnapshotRef) {
	var paths []string
	for _, ref := range refs {
		if ref.Node == etcdops.LocalNode {
			paths = append(paths, ref.Path)
		}
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.chosen = paths
}

// ChooseSnapshots returns the files that a restore from refs would read, and must precede its diagnosis. A path
// without a node is that of a file on the nodes, or else on this machine. A local directory stands for its newest
// snapshot.
func (s *Session) ChooseSnapshots(ctx context.Context, refs []planning.SnapshotRef) ([]planning.SnapshotRef, error) {
	s.backups.choose(nil)
	refs = slices.Clone(refs)
	for i, ref := range refs {
		local, err := s.prober.isLocal(ctx, ref)
		if err != nil {
			return nil, err
		}
		if !local {
			continue
		}
		path, err := s.prober.chooseLocalFile(ctx, ref.Path)
		if err != nil {
			return nil, err
		}
		refs[i] = planning.SnapshotRef{Node: etcdops.LocalNode, Path: path}
	}
	s.backups.choose(refs)
	return refs, nil
}

// isLocal reports whether a reference means a file or a directory of this machine.
func (p *prober) isLocal(ctx context.Context, ref planning.SnapshotRef) (bool, error) {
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
	f, err := p.lookAhead(ctx)
	if err == nil {
		p.collector.CompareFiles()
		f, err = p.findCopies(ctx, f)
	}
	return len(f.ListHolders(ref.Path)) == 0, err
}

// chooseLocalFile returns the file that a path on this machine stands for.
func (p *prober) chooseLocalFile(ctx context.Context, given string) (string, error) {
	path, info, err := resolveLocal(given)
	if err != nil {
		return "", fmt.Errorf("%w: %w", draft.ErrRequest, File{Path: given}.said(err))
	}
	if !info.IsDir() {
		return path, nil
	}
	f, err := p.lookAhead(ctx)
	if err != nil {
		return "", err
	}
	path, err = p.collector.ChooseLocalSnapshot(ctx, f, path)
	if errors.As(err, new(msg.Error)) {
		err = fmt.Errorf("%w: %w", draft.ErrRequest, err)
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
	path, file, err := etcddb.ResolveLinks(path)
	if err != nil {
		return "", nil, err
	}
	info, err := os.Stat(file)
	return path, info, err
}

func (b *localBackups) estimateLoss(f etcdops.Facts, v etcdops.Verdict) etcdops.PotentialLoss {
	if !v.Quorum.Holds {
		return etcdops.PotentialLoss{}
	}
	return walarchive.EstimateLoss(f, walarchive.Machine{
		Name: FileName(b.cluster.Name), Saved: f.FilterSaved(b.list().Saved),
		IsNode:        slices.ContainsFunc(b.cluster.Nodes, func(n remote.Node) bool { return n.Local }),
		FindRehearsal: b.options.Dirs.findRehearsal,
	})
}

// isContinued reports whether a WAL archive may continue a snapshot of this machine.
func isContinued(snapshot string) bool {
	info, err := os.Stat(snapshot)
	return err == nil && walarchive.MayContinue(nodeops.Snapshot{Node: etcdops.LocalNode, Path: snapshot, Modified: info.ModTime()})
}

// findFullBackup returns the snapshot of the newest full backup that this machine has saved of the cluster whose nodes
// are blank now, or "". The cluster is known by its name or, without a cluster file, by its addresses.
func (b *localBackups) findFullBackup(f etcdops.Facts) string {
	if found := fullbackup.FindNewest(b.options.FullBackups, b.cluster.Name); found != "" {
		return found
	}
	for _, saved := range b.list().Saved {
		ours := saved.Cluster == b.cluster.Name || slices.ContainsFunc(f.Nodes, func(n nodeops.NodeFacts) bool {
			return slices.ContainsFunc(etcdops.HostsOf(saved.Snapshot.PeerURLs), n.HasAddress)
		})
		if !ours {
			continue
		}
		if found := fullbackup.FindNewest(filepath.Dir(saved.Snapshot.Path), saved.Cluster); found != "" {
			return found
		}
	}
	return ""
}

// ListBackupDirs returns where this machine may have the backup of a rebuild that another one began.
func (s site) ListBackupDirs() (dirs []string) {
	for _, saved := range s.backups.list().Saved {
		dirs = append(dirs, filepath.Dir(saved.Snapshot.Path))
	}
	if s.FullBackups != "" { // A refusal is about the last directory that has a copy.
		dirs = append(dirs, s.FullBackups)
	}
	return dirs
}
