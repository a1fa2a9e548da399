package rollforward

import (
	"context"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/lineage"
	"github.com/novatui/novatui/etcdops/data/raftlog"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// source has the files of a replay or a rescue: the nodes, or what was copied from them.
type source interface {
	// readBase returns a snapshot or a database, and readListed a snapshot with a checksum, as a plain file on this machine.
	readBase(ctx context.Context, s nodeops.Snapshot) (etcddb.Copy, error)
	readListed(ctx context.Context, s nodeops.Snapshot) (etcddb.Copy, error)
	// readWALs returns at least the entries after an index, and a note for each member without a WAL. The error
	// is about those that exist and could not be downloaded; the others are returned beside it.
	readWALs(ctx context.Context, after uint64) ([]*raftlog.WAL, []msg.Msg, error)
	readDatabases(ctx context.Context) []database
	// readUncompared returns the databases of which only the pages can tell whether they contradict a new snapshot.
	readUncompared(ctx context.Context, made *newest) []database
}

func (r Request) openSource(work scratch) source {
	if r.copied != nil {
		return r.copied
	}
	return nodeSource{work, r.Facts}
}

func (r Request) chooseHistory(wals []*raftlog.WAL) *lineage.History {
	if r.history != nil {
		return r.history
	}
	return lineage.Group(wals).ChooseCurrent()
}

// nodeSource downloads the files.
type nodeSource struct {
	work  scratch
	facts etcdops.Facts
}

func (n nodeSource) readBase(ctx context.Context, s nodeops.Snapshot) (etcddb.Copy, error) {
	switch {
	case s.Own, s.Kind == etcddb.Data, s.Kind == etcddb.Aside && s.ContentSHA256 == "":
		return n.work.copyDatabase(ctx, n.facts, s)
	case s.ContentSHA256 == "":
		return n.readListed(ctx, s)
	}
	return n.work.fetchSnapshot(ctx, n.facts, s)
}

func (n nodeSource) readWALs(ctx context.Context, after uint64) ([]*raftlog.WAL, []msg.Msg, error) {
	return n.work.fetchWALs(ctx, n.facts.Nodes, after)
}

func (n nodeSource) readDatabases(ctx context.Context) []database {
	return n.work.fetchDatabases(ctx, n.facts, n.facts.Nodes)
}

func (n nodeSource) readUncompared(ctx context.Context, made *newest) []database {
	return n.work.fetchDatabases(ctx, n.facts, slices.DeleteFunc(slices.Clone(n.facts.Nodes), func(node nodeops.NodeFacts) bool {
		own, _ := n.facts.Copies.Of(node.Node)
		return own.Condition == etcddb.Whole || node.Endpoint.Answers || made.History.ExcludesDatabase(node.Node)
	}))
}
