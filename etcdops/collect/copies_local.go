package collect

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
)

// DescribeNode returns the node of a backup as a sentence has it after "on".
func DescribeNode(node string) any {
	if node == etcdops.LocalNode {
		return msg.M("local.machine")
	}
	return node
}

// LocalBackups says where the operator's machine has backups.
type LocalBackups struct {
	// Scratch is the directory below which an archive is unpacked while it is read.
	Scratch string
	// Saved has, for each directory that a cluster's snapshots were saved to, the last of them.
	Saved []etcdops.SavedSnapshot
	// Chosen are the files that a restore is planned from, wherever they are.
	Chosen []string
	// Changed is when a snapshot was last saved, or copied to a node. An earlier search is out of date.
	Changed time.Time
	// DateArchives returns Copy.ArchivedUntil for each snapshot, or nothing if that is unknown. It may be nil.
	DateArchives func([]etcdops.Copy) []time.Time
}

func (l LocalBackups) markArchived(copies []etcdops.Copy) {
	if l.DateArchives == nil || len(copies) == 0 {
		return
	}
	for i, until := range l.DateArchives(slices.Clone(copies)) {
		copies[i].ArchivedUntil = until
	}
}

// markCurrent dates the files that are as they were saved.
func (l LocalBackups) markCurrent(copies []etcdops.Copy) {
	for i, c := range copies {
		for _, s := range l.Saved {
			if c.Condition == etcddb.Whole && c.Stamp() == s.Snapshot.Stamp() && c.Revision == s.Snapshot.Revision {
				copies[i].CurrentAt = s.CurrentAt
			}
		}
	}
}

// localFiles is the collector's access to the operator's machine.
type localFiles struct {
	list func() LocalBackups

	mu sync.Mutex
	// inspected keeps what was read of each chosen file: the search and the plan both ask, and a read takes seconds.
	inspected map[string]localInspection
}

type localInspection struct {
	etcddb.Inspection
	file os.FileInfo
}

// UseLocalBackups lets FindCopies find the backups on the operator's machine too. list must not access those.
func (c *Collector) UseLocalBackups(list func() LocalBackups) { c.reader.local.list = list }

func (l *localFiles) listBackups() LocalBackups {
	if l.list == nil {
		return LocalBackups{}
	}
	return l.list()
}

// NeedsLocalSearch reports whether the verdict depends on the operator's backups even if the cluster looks healthy:
// one is chosen, or one was saved that has the objects which a member lacks.
func (c *Collector) NeedsLocalSearch(f etcdops.Facts) bool {
	local := c.reader.local.listBackups()
	f.Copies = etcdops.CopiesFacts{}
	for _, s := range f.FilterSaved(local.Saved) {
		f.Copies.List = append(f.Copies.List, etcdops.Copy{Copy: s.Snapshot})
	}
	return len(local.Chosen) > 0 || slices.ContainsFunc(f.Nodes, func(n nodeops.NodeFacts) bool {
		return n.Endpoint.Answers && f.FindLoss(n.Endpoint).Evidence == etcdops.LossCopy
	})
}

// localFindings is the result of the search on the operator's machine.
type localFindings struct {
	copies           []etcdops.Copy
	dirs, unsearched []string
}

// findCopies returns the chosen files, and this cluster's backups in the directories that snapshots were saved to.
func (l *localFiles) findCopies(ctx context.Context, f etcdops.Facts, local LocalBackups) localFindings {
	found := l.search(ctx, f, local)
	local.markArchived(found.copies)
	local.markCurrent(found.copies)
	return found
}

func (l *localFiles) search(ctx context.Context, f etcdops.Facts, local LocalBackups) (found localFindings) {
	for _, path := range local.Chosen {
		// Of any other file the plan says what is wrong with it.
		if x, err := l.inspect(ctx, path); err == nil && (x.Problem == "" || x.Problem == etcddb.ProblemEmpty) {
			found.copies = append(found.copies, etcdops.NewLocalCopy(x.Copy))
		}
	}
	saved := f.FilterSaved(local.Saved)
	if len(saved) == 0 {
		return found
	}
	var files []string
	for _, s := range saved {
		files = append(files, s.Snapshot.Path)
		if dir := filepath.Dir(s.Snapshot.Path); !slices.Contains(found.dirs, dir) {
			found.dirs = append(found.dirs, dir)
		}
	}
	ctx, cancel := context.WithTimeout(ctx, readFor)
	defer cancel()
	findings := etcddb.SearchLocal(ctx, local.Scratch, nil, files)
	found.unsearched = findings.Unsearched
	for _, one := range findings.Copies {
		listed := slices.ContainsFunc(found.copies, func(c etcdops.Copy) bool { return c.Path == one.Path })
		if !listed && isOwnBackup(f, one, saved) {
			found.copies = append(found.copies, etcdops.NewLocalCopy(one))
		}
	}
	return found
}

// isOwnBackup reports whether a local file is of this cluster: several may share a directory. The name of a file
// decides only if its content does not, because it is unread or corrupt.
func isOwnBackup(f etcdops.Facts, file etcddb.Copy, saved []etcdops.SavedSnapshot) bool {
	return f.KnowsPeer(file.PeerURLs) || slices.ContainsFunc(saved, func(s etcdops.SavedSnapshot) bool {
		if file.Condition == etcddb.Whole {
			return slices.ContainsFunc(file.PeerURLs, func(url string) bool { return slices.Contains(s.Snapshot.PeerURLs, url) })
		}
		return file.Path == s.Snapshot.Path || strings.HasPrefix(filepath.Base(file.Path), "etcd_snapshot_"+s.Cluster+"_")
	})
}

// inspect verifies a file, unless it is unchanged since the last time.
func (l *localFiles) inspect(ctx context.Context, path string) (etcddb.Inspection, error) {
	l.mu.Lock()
	known, ok := l.inspected[path]
	l.mu.Unlock()
	if ok && known.isCurrent() {
		return known.Inspection, nil
	}
	x, err := etcddb.InspectLocal(ctx, l.listBackups().Scratch, path)
	if err != nil {
		return x, err
	}
	if info, err := os.Stat(x.File()); err == nil && x.Problem == "" && x.Doubt.Reason == "" { // the operator may fix the others
		l.mu.Lock()
		defer l.mu.Unlock()
		if l.inspected == nil {
			l.inspected = map[string]localInspection{}
		}
		l.inspected[path] = localInspection{x, info}
	}
	return x, nil
}

func (x localInspection) isCurrent() bool {
	now, err := os.Stat(x.File())
	return err == nil && os.SameFile(now, x.file) && now.Mode() == x.file.Mode() && now.Size() == x.SizeBytes && now.ModTime().Equal(x.Modified)
}

// InspectLocalSnapshot is NodePrograms.InspectSnapshot for a file on the operator's machine. A file that cannot be
// read is reported in Snapshot.Error; the error is that of the context.
func (c *Collector) InspectLocalSnapshot(ctx context.Context, path string) (nodeops.Snapshot, error) {
	s := nodeops.NewSnapshot(etcdops.LocalNode, path)
	x, err := c.reader.local.inspect(ctx, path)
	if err != nil {
		s.Error = remote.Clean(err.Error())
		return s, ctx.Err()
	}
	nodeops.ApplyInspection(&s, x)
	if s.Doubt = nodeops.SnapshotDoubt(x.Doubt); !s.Why.Zero() {
		s.Why = x.Explain() // its commands are not for a node
	}
	return s, nil
}

// treeLimit bounds the search of a directory that the operator has chosen. The newest files are read first.
const treeLimit = 20 * time.Second

// ChooseLocalSnapshot returns the newest intact backup below a directory of the operator's machine, one of this
// cluster if there is any. It refuses to pass over a newer file in silence.
func (c *Collector) ChooseLocalSnapshot(ctx context.Context, f etcdops.Facts, dir string) (string, error) {
	search, cancel := context.WithTimeout(ctx, treeLimit)
	defer cancel()
	findings := etcddb.SearchLocal(search, c.reader.local.listBackups().Scratch, []string{dir}, nil)
	if err := ctx.Err(); err != nil {
		return "", fmt.Errorf("searching %s: %w", dir, err)
	}
	// The members' own copies show which of them count for the current history.
	f.Copies = etcdops.CopiesFacts{Stored: f.Copies.Stored, List: slices.DeleteFunc(slices.Clone(f.Copies.List), func(c etcdops.Copy) bool { return !c.IsMemberData() })}
	for _, one := range findings.Copies {
		f.Copies.List = append(f.Copies.List, etcdops.NewLocalCopy(one))
	}
	c.search.rankCopies(ctx, &f)
	f.Copies.List = slices.DeleteFunc(f.Copies.List, etcdops.Copy.IsMemberData)
	return chooseNewest(f, dir, findings.Unsearched)
}

// chooseNewest is ChooseLocalSnapshot for the sorted backups in f.Copies.
func chooseNewest(f etcdops.Facts, dir string, unsearched []string) (string, error) {
	list := f.Copies.List
	isOwn := func(c etcdops.Copy) bool { return f.KnowsPeer(c.PeerURLs) }
	if slices.ContainsFunc(list, isOwn) {
		list = slices.DeleteFunc(list, func(c etcdops.Copy) bool { return c.Condition == etcddb.Whole && !isOwn(c) })
	}
	at := slices.IndexFunc(list, func(c etcdops.Copy) bool { return c.Condition == etcddb.Whole && !c.Empty })
	// Only root can read lost+found, and no backup is saved there.
	unsearched = slices.DeleteFunc(unsearched, func(dir string) bool { return filepath.Base(dir) == "lost+found" })
	switch {
	case len(unsearched) > 0:
		return "", msg.Error{Msg: msg.M("local.dir.incomplete", "dirs", unsearched)}
	case at < 0:
		return "", msg.Error{Msg: msg.M("local.dir.none", "dir", dir, "quoted", remote.Quote(dir))}
	}
	for _, c := range list {
		if c.Condition != etcddb.Whole && c.Modified.After(list[at].Modified) {
			return "", msg.Error{Msg: msg.M("local.dir.newer", "newer", c.Path, "path", list[at].Path)}
		}
	}
	return list[at].Path, nil
}

// describeFiles returns a text that changes when a search would find other files, as far as that is known without one.
func describeFiles(f *etcdops.Facts, local LocalBackups) string {
	var b strings.Builder
	fmt.Fprintln(&b, local.Changed.UnixNano(), local.Chosen)
	for _, path := range local.Chosen {
		if info, err := os.Stat(path); err == nil {
			fmt.Fprintln(&b, info.Size(), info.ModTime().UnixNano())
		}
	}
	for _, n := range f.Nodes {
		for _, s := range n.Snapshots {
			fmt.Fprintln(&b, n.Node, s.Path, s.SizeBytes)
		}
	}
	return b.String()
}

// parseFirstEntry reads the name of a WAL's file, SEQUENCE-INDEX.wal. etcd gives the very first one the index 0.
func parseFirstEntry(name string) uint64 {
	_, hex, _ := strings.Cut(strings.TrimSuffix(name, ".wal"), "-")
	index, err := strconv.ParseUint(hex, 16, 64)
	if err != nil {
		return 0
	}
	return max(1, index)
}
