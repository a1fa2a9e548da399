package etcdops

import (
	"slices"

	"github.com/novatui/novatui/etcdops/data/ancestry"
)

// WasRolledBack reports whether some members are those of a restore that was rolled back.
func WasRolledBack(restores []ancestry.Restore, members []string) bool {
	return slices.ContainsFunc(restores, func(r ancestry.Restore) bool { return r.RolledBack && ShareMember(r.Founded, members) })
}

// ShareMember reports whether two lists have a member ID in common, and so are of one history.
func ShareMember(a, b []string) bool {
	return slices.ContainsFunc(a, func(id string) bool { return slices.Contains(b, id) })
}
