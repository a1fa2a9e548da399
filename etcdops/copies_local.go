package etcdops

import (
	"slices"
	"time"

	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/remote"
)

// LocalNode stands for the operator's machine wherever a backup is named by its node, as in NODE:PATH. It is no valid
// name of a node.
const LocalNode = "@local"

// SavedSnapshot is a snapshot as it was when it was saved to the operator's machine.
type SavedSnapshot struct {
	Cluster  string      `json:"cluster"`
	Snapshot etcddb.Copy `json:"snapshot"`
	// CurrentAt is as in Copy.
	CurrentAt time.Time `json:"current_at,omitzero"`
}

// FilterSaved returns what was saved of this cluster. Its name alone would not do: without a cluster file, that
// depends on the node that was named first.
func (f Facts) FilterSaved(all []SavedSnapshot) []SavedSnapshot {
	return slices.DeleteFunc(slices.Clone(all), func(s SavedSnapshot) bool {
		named := s.Cluster == f.Config.Cluster && !f.CAsCreatedAfter(Copy{Copy: s.Snapshot}.Moment())
		return !named && !f.KnowsPeer(s.Snapshot.PeerURLs)
	})
}

func NewLocalCopy(c etcddb.Copy) Copy {
	c.Node, c.Error, c.PeerURLs = LocalNode, remote.Clean(c.Error), slices.Clone(c.PeerURLs)
	for i, url := range c.PeerURLs {
		c.PeerURLs[i] = remote.Clean(url)
	}
	return Copy{Copy: c}
}
