package kopia

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/internal/text/lazyregexp"
)

// Snapshot is a file in a backup that is named like a snapshot of etcd. Nothing of its content was read.
type Snapshot struct {
	Name      string    `json:"name"`
	Saved     time.Time `json:"saved"`
	SizeBytes int64     `json:"size_bytes"`
	object    string
	started   time.Time // of the backup that has it
}

// mostBarren is how many backups in a row are looked into in vain. Each costs a start of kopia, and of Nova's every
// third one has a snapshot.
const mostBarren = 60

// Whoever can write to the storage chooses these. An id becomes an argument of kopia, and a name that of a file.
var (
	plainID   = lazyregexp.MustParse(`^[0-9A-Za-z]{16,200}$`)
	plainName = lazyregexp.MustParse(`^[\w.+-]{1,200}$`)
)

// Snapshots goes through the backups that were begun before a moment, the newest first, and gives each snapshot once.
// Velero has one backup a master, and only the names of its files tell which one has etcd's data. A backup that cannot be
// read yields a *BackupError, after which the older ones follow; any other error is the last.
func (r *Repository) Snapshots(ctx context.Context, before time.Time) iter.Seq2[Snapshot, error] {
	return func(yield func(Snapshot, error) bool) {
		list, err := r.ask(ctx, "snapshot", "list", "--all", "--json")
		var backups []backup
		if err == nil {
			backups, err = parseBackups(list, before)
		}
		if err != nil {
			yield(Snapshot{}, err)
			return
		}
		told, barren := map[string]bool{}, 0
		for _, b := range backups {
			if barren++; barren > mostBarren {
				yield(Snapshot{}, msg.Error{Msg: msg.M("fetch.barren", "count", mostBarren, "time", b.StartTime.Add(time.Second).Local().Format(time.DateTime))})
				return
			}
			found, err := r.listFiles(ctx, b, parseFolder)
			if errors.Is(err, ErrUnreadable) {
				if !yield(Snapshot{}, &BackupError{Started: b.StartTime, Err: err}) {
					return
				}
			} else if err != nil {
				yield(Snapshot{}, err)
				return
			}
			for _, s := range found {
				barren = 0
				if !told[s.Name+s.object] && !yield(s, nil) {
					return
				}
				told[s.Name+s.object] = true
			}
		}
	}
}

// listFiles returns the files of a backup that parse selects.
func (r *Repository) listFiles(ctx context.Context, b backup, parse func([]byte) ([]Snapshot, error)) ([]Snapshot, error) {
	folder, err := r.ask(ctx, "show", b.RootEntry.Obj)
	if err != nil {
		return nil, err
	}
	found, err := parse(folder)
	if err != nil {
		return nil, failure{err}
	}
	for i := range found {
		found[i].started = b.StartTime
	}
	return found, nil
}

// BackupError says that the files of one backup cannot be listed.
type BackupError struct {
	Started time.Time
	Err     error
}

// Error names the backup by its time.
func (e *BackupError) Error() string {
	return fmt.Sprintf("backup of %s: %v", msg.Stamp(e.Started), e.Err)
}

// Unwrap returns the cause.
func (e *BackupError) Unwrap() error { return e.Err }

// entry is a file or a folder, as kopia's JSON has it.
type entry struct {
	Name, Type, Obj string
	Size            int64
	Mtime           time.Time
}

// backup is what kopia itself calls a snapshot: one folder at one moment.
type backup struct {
	StartTime time.Time
	RootEntry entry
}

// parseBackups reads "kopia snapshot list --json". The zero time takes all of them.
func parseBackups(list []byte, before time.Time) ([]backup, error) {
	var all []backup
	if err := json.Unmarshal(list, &all); err != nil {
		return nil, fmt.Errorf("reading kopia's list of backups: %w", err)
	}
	all = slices.DeleteFunc(all, func(b backup) bool {
		return b.RootEntry.Type != "d" || !plainID().MatchString(b.RootEntry.Obj) || !before.IsZero() && !b.StartTime.Before(before)
	})
	slices.SortStableFunc(all, func(a, b backup) int { return b.StartTime.Compare(a.StartTime) })
	return all, nil
}

// parseFolder reads what "kopia show" prints of a folder, and gives its snapshots, the newest first.
func parseFolder(text []byte) ([]Snapshot, error) {
	files, err := parseFiles(text)
	return slices.DeleteFunc(files, func(s Snapshot) bool { return !etcddb.NamedLikeSnapshot(s.Name) }), err
}

// parseFiles is parseFolder for all files with a plain name.
func parseFiles(text []byte) ([]Snapshot, error) {
	var folder struct{ Entries []entry }
	if err := json.Unmarshal(text, &folder); err != nil {
		return nil, fmt.Errorf("reading the files of a backup: %w", err)
	}
	var found []Snapshot
	for _, e := range folder.Entries {
		if e.Type == "f" && plainName().MatchString(e.Name) && plainID().MatchString(e.Obj) {
			found = append(found, Snapshot{Name: e.Name, Saved: e.Mtime, SizeBytes: e.Size, object: e.Obj})
		}
	}
	slices.SortStableFunc(found, func(a, b Snapshot) int { return b.Saved.Compare(a.Saved) })
	return found, nil
}
