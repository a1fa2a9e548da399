package walarchive

import (
	"path/filepath"
	"slices"
	"time"

	"github.com/novatui/novatui/etcdops/data/etcddb"
)

// Backup is a snapshot in the directory.
type Backup struct {
	Path    string
	SavedAt time.Time
	// Archives counts the nodes' archives beside it, which make it a full backup.
	Archives int
	// Read returns its content, and whether it is intact and of the Kubernetes in question. That takes seconds, so it is
	// called only where it decides, and must remember its result.
	Read func() (etcddb.Copy, bool)
}

// retention decides which snapshots and which entries stay. It promises that every moment since start can be reached,
// and that the newest full backup can be restored and replayed.
type retention struct {
	start time.Time
	// backups are sorted, newest first.
	backups []Backup
	// histories are sorted, oldest first.
	histories []historyDir
}

func newRetention(now time.Time, days int, backups []Backup, histories []historyDir) retention {
	const maxDays = 36_500 // More would overflow.
	backups = slices.Clone(backups)
	slices.SortStableFunc(backups, func(a, b Backup) int { return b.SavedAt.Compare(a.SavedAt) })
	return retention{now.Add(-time.Duration(min(days, maxDays)) * day), backups, histories}
}

// ListUnneeded returns those of a cluster's backups in a directory that a window of some days before now does not need.
func ListUnneeded(dir, name string, now time.Time, days int, backups []Backup) []Backup {
	histories, _ := readArchive(filepath.Join(dir, rootPrefix+name)) // There may be none.
	r := newRetention(now, days, backups, histories)
	needed := slices.Concat(r.findFull(), r.findStart(func(etcddb.Copy) bool { return true }))
	for i, h := range histories {
		if r.reaches(i) {
			needed = append(needed, r.findStart(h.continues)...)
		}
	}
	return slices.DeleteFunc(r.backups, func(b Backup) bool {
		return r.isInWindow(b) || slices.ContainsFunc(needed, func(n Backup) bool { return n.Path == b.Path })
	})
}

// listReplayed returns the snapshots from which a history must stay replayable, for the window and as full backups.
func (r retention) listReplayed(i int) (window, full []etcddb.Copy) {
	h := r.histories[i]
	if r.reaches(i) {
		recent := slices.DeleteFunc(slices.Clone(r.backups), func(b Backup) bool { return !r.isInWindow(b) })
		window = readMatching(append(recent, r.findStart(h.continues)...), h.continues)
	}
	return window, readMatching(r.findFull(), h.continues)
}

func readMatching(backups []Backup, matches func(etcddb.Copy) bool) (found []etcddb.Copy) {
	for _, b := range backups {
		if content, valid := b.Read(); valid && matches(content) {
			found = append(found, content)
		}
	}
	return found
}

func (r retention) isInWindow(b Backup) bool { return !b.SavedAt.Before(r.start) }

// reaches reports whether the window needs a history. Until the next one begins, its end is the latest known state.
func (r retention) reaches(i int) bool {
	return i == len(r.histories)-1 || !r.histories[i].CopiedAt.Before(r.start) || !r.histories[i+1].BaseSavedAt.Before(r.start)
}

// findStart returns the newest matching backup before the window, if there is one: a replay only goes forward.
func (r retention) findStart(matches func(etcddb.Copy) bool) []Backup {
	for _, b := range r.backups {
		if r.isInWindow(b) {
			continue
		}
		if content, valid := b.Read(); valid && matches(content) {
			return []Backup{b}
		}
	}
	return nil
}

// findFull returns the newest full backup. If that lacks the archives of some members, it adds the newest of those that
// lack the fewest.
func (r retention) findFull() (found []Backup) {
	fewest := 0
	for _, b := range r.backups {
		if b.Archives == 0 {
			continue
		}
		content, valid := b.Read()
		if missing := len(content.PeerURLs) - b.Archives; valid && (found == nil || missing < fewest) {
			if found, fewest = append(found[:min(len(found), 1)], b), missing; missing <= 0 {
				break
			}
		}
	}
	return found
}
