package etcdops

import (
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/lists"
)

// FailedSource is data that etcd found corrupt during a restore or a salvage.
type FailedSource struct {
	Run  string `json:"run"`
	Node string `json:"node"`
	// Path is empty for a salvage, whose source is the member: its database and its log.
	Path string `json:"path,omitempty"`
	// File, Copy and Log are the source as the plan of that run saw it.
	File nodeops.Snapshot `json:"-"`
	Copy etcddb.Copy      `json:"-"`
	Log  nodeops.LogFacts `json:"-"`
	// RestoredRevision is that of the data directories which the run made of the source.
	RestoredRevision int64 `json:"-"`
}

// FindFailure returns the failed restore whose source had the content of this file.
func (c CopiesFacts) FindFailure(node, path string) (FailedSource, bool) {
	return lists.Find(c.Failed, func(s FailedSource) bool { return s.Node == node && s.Path == path })
}

// FailedSalvage reports whether the data of a node's member is unchanged since it failed a salvage.
func (c CopiesFacts) FailedSalvage(node string) bool {
	_, failed := c.FindFailure(node, "")
	return failed
}

// FindCorrupt returns the database of a node's member if it is corrupt or truncated.
func (c CopiesFacts) FindCorrupt(node string) (Copy, bool) {
	own, _ := c.Of(node)
	return own, own.Condition == etcddb.Damaged || own.Condition == etcddb.Torn
}
