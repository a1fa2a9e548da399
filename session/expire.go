package session

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"sync"
	"time"

	"github.com/novatui/novatui/etcdops/history"
	"github.com/novatui/novatui/internal/fullbackup"
	"github.com/novatui/novatui/internal/recovery/walarchive"
)

// Expired is what Expire has done with old files.
type Expired struct {
	Deleted []string
	// Kept are old snapshots that stay, because they are damaged or hold another Kubernetes than the new one:
	// after an accident they may be the only ones with the lost data.
	Kept []string
}

// Expire deletes, beside a snapshot that Save has just named and found sound, those that a window of so many days
// does not need (walarchive.ListUnneeded), and the archives of masters that are older, have no snapshot any more, and have
// a successor among the new ones. It touches only files that Save and SaveMasters have named, for this cluster.
func (s *Session) Expire(ctx context.Context, x history.Inspection, masters []MasterFiles, days int) (e Expired, err error) {
	const moment = `_(\d{4}-\d\d-\d\d_\d{6})`
	cluster := regexp.QuoteMeta(s.cluster.Name)
	snapshots := regexp.MustCompile(`^` + fullbackup.SnapshotPrefix + cluster + moment + `()` + regexp.QuoteMeta(fullbackup.SnapshotSuffix) + `$`)
	archives := regexp.MustCompile(`^` + fullbackup.ArchivePrefix + cluster + moment + `_(.+)` + regexp.QuoteMeta(fullbackup.ArchiveSuffix) + `$`)
	dir, name := filepath.Split(x.Path)
	this := snapshots.FindStringSubmatch(name)
	if this == nil {
		return e, fmt.Errorf("%s is not named as novatui names snapshots", x.Path)
	}
	now, err := time.Parse(savedAt, this[1])
	if err != nil {
		return e, fmt.Errorf("reading the time of %s: %w", x.Path, err)
	}
	before := now.AddDate(0, 0, -days)
	counts := fullbackup.CountArchives(filepath.Clean(dir))
	var backups []walarchive.Backup
	err = eachNamed(dir, snapshots, func(path, at, _ string) error {
		if saved, err := time.Parse(savedAt, at); err == nil {
			backups = append(backups, walarchive.Backup{
				Path: path, SavedAt: saved, Archives: counts[filepath.Base(path)],
				Read: sync.OnceValues(func() (history.Copy, bool) { return readIfSame(ctx, path, x) }),
			})
		}
		return nil
	})
	if err != nil {
		return e, err
	}
	for _, b := range slices.Backward(walarchive.ListUnneeded(dir, FileName(s.cluster.Name), now, days, backups)) {
		switch _, ours := b.Read(); {
		case ctx.Err() != nil:
			return e, ctx.Err()
		case !ours:
			e.Kept = append(e.Kept, b.Path)
		default:
			if err := e.remove(b.Path); err != nil {
				return e, err
			}
		}
	}
	left := map[string]bool{} // the moments of which there is a snapshot
	for _, b := range backups {
		left[b.SavedAt.Format(savedAt)] = !slices.Contains(e.Deleted, b.Path)
	}
	renewed := map[string]bool{}
	for _, m := range masters {
		renewed[FileName(m.Node)] = m.Path != ""
	}
	return e, eachNamed(dir, archives, func(path, at, node string) error {
		if !olderThan(at, before) || left[at] || !renewed[node] {
			return nil
		}
		return e.remove(path)
	})
}

// readIfSame reads a file, and reports whether it is a sound copy of the Kubernetes that is in x.
func readIfSame(ctx context.Context, path string, x history.Inspection) (history.Copy, bool) {
	y, err := history.Inspect(ctx, filepath.Dir(path), path)
	return y.Copy, err == nil && y.Problem == "" && y.Kubernetes.UID == x.Kubernetes.UID && y.Kubernetes.Orphaned == x.Kubernetes.Orphaned
}

// eachNamed calls do for the files of a folder that are named so, with the two parts of the name that tell when
// and of which node. Links and folders are none of ours.
func eachNamed(dir string, named *regexp.Regexp, do func(path, at, node string) error) error {
	entries, err := os.ReadDir(filepath.Clean(dir))
	if err != nil {
		return fmt.Errorf("looking for old snapshots: %w", err)
	}
	for _, entry := range entries {
		if m := named.FindStringSubmatch(entry.Name()); m != nil && entry.Type().IsRegular() {
			if err := do(filepath.Join(dir, entry.Name()), m[1], m[2]); err != nil {
				return err
			}
		}
	}
	return nil
}

// olderThan reports whether the moment in a file's name is one before another.
func olderThan(at string, before time.Time) bool {
	t, err := time.Parse(savedAt, at)
	return err == nil && t.Before(before)
}

// remove deletes a file, which another novatui may have done in the same moment.
func (e *Expired) remove(path string) error {
	switch err := os.Remove(path); {
	case errors.Is(err, fs.ErrNotExist):
	case err != nil:
		return fmt.Errorf("deleting an old file: %w", err)
	default:
		e.Deleted = append(e.Deleted, path)
	}
	return nil
}
