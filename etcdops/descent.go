package etcdops

import (
	"slices"

	"github.com/novatui/novatui/etcdops/data/ancestry"
	"github.com/novatui/novatui/internal/lists"
)

// WasRolledBack reports whether some members are those of a restore that was rolled back.
func WasRolledBack(restores []ancestry.Restore, members []string) bool {
	return slices.ContainsFunc(restores, func(r ancestry.Restore) bool { return r.RolledBack && lists.Overlap(r.Founded, members) })
}
