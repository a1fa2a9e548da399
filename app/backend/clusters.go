package backend

import (
	"context"

	"github.com/novatui/novatui/app/readiness"
)

// Clusters is what the list of clusters needs from the program, where there are several
// cluster files and none was chosen.
type Clusters interface {
	// Entries answers at once, from the cluster files.
	Entries() []Entry
	// Look looks at a cluster and asks the operator nothing. It may be called for all at
	// once: the program decides how many are looked at together, and for how long at most.
	Look(ctx context.Context, i int) Glance
}

// Entry is one cluster file.
type Entry struct {
	ClusterInfo
	File string
	// Problem is what keeps the file from being used; the rest is then empty.
	Problem string
}

// Glance is how a cluster was found.
type Glance struct {
	readiness.Summary
	// Login: nothing is known, because a login would have asked the operator something.
	Login bool
}
