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
	"strings"
	"sync"
	"time"

	"github.com/novatui/novatui/app/backup/walarchive"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/fullbackup"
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
func (s Saver) Expire(ctx context.Context, x etcddb.Inspection, masters []MasterFiles, days int) (e Expired, err error) {
	dir, _ := filepath.Split(x.Path)
	now, snapshots, err := listBeside(x.Path, fullbackup.SnapshotPrefix+s.cluster)
	if err != nil {
		return e, err
	}
	counts := fullbackup.CountArchives(filepath.Clean(dir))
	var backups []walarchive.Backup
	for _, file := range snapshots {
		backups = append(backups, walarchive.Backup{
			Path: file.path, SavedAt: file.at, Archives: counts[filepath.Base(file.path)],
			Read: sync.OnceValues(func() (etcddb.Copy, bool) { return readIfSame(ctx, file.path, x) }),
		})
	}
	for _, b := range slices.Backward(walarchive.ListUnneeded(dir, FileName(s.cluster), now, days, backups)) {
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
	left := map[time.Time]bool{} // the moments of which there is a snapshot
	for _, b := range backups {
		left[b.SavedAt] = !slices.Contains(e.Deleted, b.Path)
	}
	renewed := map[string]bool{}
	for _, m := range masters {
		renewed[FileName(m.Node)] = m.Path != ""
	}
	archives, err := listSaved(dir, compileName(fullbackup.ArchivePrefix+s.cluster, `_(.+)`, fullbackup.ArchiveSuffix))
	for _, file := range archives {
		if file.at.Before(now.AddDate(0, 0, -days)) && !left[file.at] && renewed[file.node] {
			if err := e.remove(file.path); err != nil {
				return e, err
			}
		}
	}
	return e, err
}

// ExpireStarVault deletes the StarVault snapshots beside a new one that are older by more than so many days and whose
// etcd snapshot is gone, so it follows Expire. Those that isSuperseded rejects are kept.
func (s Saver) ExpireStarVault(saved string, days int, isSuperseded func(path string) bool) (e Expired, err error) {
	now, files, err := listBeside(saved, starVaultPrefix+s.cluster)
	for _, file := range files {
		dir, name := filepath.Split(file.path)
		switch {
		case !file.at.Before(now.AddDate(0, 0, -days)) || !isMissing(dir+fullbackup.SnapshotPrefix+strings.TrimPrefix(name, starVaultPrefix)):
		case !isSuperseded(file.path):
			e.Kept = append(e.Kept, file.path)
		default:
			if err := e.remove(file.path); err != nil {
				return e, err
			}
		}
	}
	return e, err
}

// readIfSame reads a file, and reports whether it is a sound copy of the Kubernetes that is in x.
func readIfSame(ctx context.Context, path string, x etcddb.Inspection) (etcddb.Copy, bool) {
	y, err := etcddb.Inspect(ctx, filepath.Dir(path), path)
	return y.Copy, err == nil && y.Problem == "" && y.Kubernetes.UID == x.Kubernetes.UID && y.Kubernetes.Orphaned == x.Kubernetes.Orphaned
}

// savedFile is a file with what its name tells: when it was saved and, for an archive, of which node.
type savedFile struct {
	path, node string
	at         time.Time
}

// compileName returns the pattern of saved files. Its groups are the time, and the one that node has.
func compileName(prefix, node, suffix string) *regexp.Regexp {
	return regexp.MustCompile(`^` + regexp.QuoteMeta(prefix) + `_(\d{4}-\d\d-\d\d_\d{6})` + node + regexp.QuoteMeta(suffix) + `$`)
}

// listBeside returns the time in the name of a snapshot, and the snapshots in its directory with the same prefix.
func listBeside(snapshot, prefix string) (at time.Time, files []savedFile, err error) {
	named := compileName(prefix, `()`, fullbackup.SnapshotSuffix)
	dir, name := filepath.Split(snapshot)
	match := named.FindStringSubmatch(name)
	if match == nil {
		return at, nil, fmt.Errorf("%s is not named as novatui names snapshots", snapshot)
	}
	if at, err = time.Parse(savedAt, match[1]); err != nil {
		return at, nil, fmt.Errorf("reading the time of %s: %w", snapshot, err)
	}
	files, err = listSaved(dir, named)
	return at, files, err
}

// listSaved returns the files of a directory that are named so. Links and directories are none of ours.
func listSaved(dir string, named *regexp.Regexp) (files []savedFile, err error) {
	entries, err := os.ReadDir(filepath.Clean(dir))
	if err != nil {
		return nil, fmt.Errorf("looking for old snapshots: %w", err)
	}
	for _, entry := range entries {
		match := named.FindStringSubmatch(entry.Name())
		if match == nil || !entry.Type().IsRegular() {
			continue
		}
		if at, err := time.Parse(savedAt, match[1]); err == nil {
			files = append(files, savedFile{filepath.Join(dir, entry.Name()), match[2], at})
		}
	}
	return files, nil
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
