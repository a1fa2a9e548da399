package etcdops

import (
	"slices"

	"github.com/novatui/novatui/etcdops/data/ancestry"
)

type (
	// RestoreRecord is what a run that has bootstrapped the cluster anew shows about its histories.
	RestoreRecord = ancestry.Restore
	// RestoredSource is the data that such a run began with.
	RestoredSource = ancestry.Source
)

// FindFork is ancestry.FindFork.
func FindFork(restores []RestoreRecord, later, earlier []string) (revision int64, found bool) {
	return ancestry.FindFork(restores, later, earlier)
}

// WasRolledBack reports whether some members are those of a restore that was rolled back.
func WasRolledBack(restores []RestoreRecord, members []string) bool {
	return slices.ContainsFunc(restores, func(r RestoreRecord) bool { return r.RolledBack && ShareMember(r.Founded, members) })
}

// ShareMember reports whether two lists have a member ID in common, and so are of one history.
func ShareMember(a, b []string) bool {
	return slices.ContainsFunc(a, func(id string) bool { return slices.Contains(b, id) })
}
