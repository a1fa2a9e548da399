package etcdops

import "github.com/novatui/novatui/etcdops/data/etcddb"

// Edits are the objects that people have created, changed or deleted on each side of a split.
type Edits struct {
	// Own are those of a member, and Served those of the reference.
	Own    etcddb.Only `json:"own,omitzero"`
	Served etcddb.Only `json:"served,omitzero"`
	// OwnAreCertain means that a person has run a command on the member after the split, and that none of Own can be an
	// object that the reference has deleted instead.
	OwnAreCertain bool `json:"own_are_certain,omitempty"`
}

// CompareEdits returns To with only the objects that people have changed, where those are known.
func (c Copy) CompareEdits() etcddb.Relation {
	to := c.To
	if e := c.Edits; e != nil {
		to.First.Objects, to.First.More = e.Own.Objects, e.Own.More
		to.Second.Objects, to.Second.More = e.Served.Objects, e.Served.More
	}
	return to
}
