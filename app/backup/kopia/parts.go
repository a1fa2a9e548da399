package kopia

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/novatui/novatui/etcdops/data/etcddb"
)

// Velero backs up the volumes of the nodes one after another. siblingWindow is how long before and after the one with
// etcd's snapshot the others are searched, and maxSiblings how many of them.
const (
	siblingWindow = time.Hour
	maxSiblings   = 30
)

// Parts are the files that were saved with a snapshot of etcd. Fetch reads them like one.
type Parts struct {
	// Archives has one for each node that was found, by name.
	Archives []Snapshot
	// StarVault is zero if none was found.
	StarVault Snapshot
	// Unreadable are the backups of that time whose files could not be listed.
	Unreadable []*BackupError
}

// FindParts searches the backups around that of a snapshot for the other files of the same run.
func (r *Repository) FindParts(ctx context.Context, of Snapshot) (Parts, error) {
	list, err := r.ask(ctx, "snapshot", "list", "--all", "--json")
	if err != nil {
		return Parts{}, err
	}
	backups, err := parseBackups(list, time.Time{})
	if err != nil {
		return Parts{}, err
	}
	distance := func(b backup) time.Duration { return b.StartTime.Sub(of.started).Abs() }
	backups = slices.DeleteFunc(backups, func(b backup) bool { return distance(b) >= siblingWindow })
	slices.SortStableFunc(backups, func(a, b backup) int { return cmp.Compare(distance(a), distance(b)) })
	var files []Snapshot
	var unreadable []*BackupError
	for _, b := range backups[:min(len(backups), maxSiblings)] {
		found, err := r.listFiles(ctx, b, parseFiles)
		if errors.Is(err, ErrUnreadable) {
			unreadable = append(unreadable, &BackupError{Started: b.StartTime, Err: err})
		} else if err != nil {
			return Parts{}, err
		}
		files = append(files, found...)
	}
	parts := selectParts(of.Name, files)
	parts.Unreadable = unreadable
	return parts, nil
}

// selectParts takes, for StarVault and for each node, the file whose name is nearest in time to that of a snapshot.
func selectParts(snapshot string, files []Snapshot) Parts {
	nearest, offsets := map[string]Snapshot{}, map[string]time.Duration{}
	for _, f := range files {
		owner, offset, ok := etcddb.MatchPart(snapshot, f.Name)
		if best, seen := offsets[owner]; ok && (!seen || offset < best) {
			nearest[owner], offsets[owner] = f, offset
		}
	}
	parts := Parts{StarVault: nearest[""]}
	delete(nearest, "")
	for _, owner := range slices.Sorted(maps.Keys(nearest)) {
		parts.Archives = append(parts.Archives, nearest[owner])
	}
	return parts
}
