package rollforward

import (
	"context"
	"path/filepath"
	"slices"

	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/lineage"
	"github.com/novatui/novatui/etcdops/data/raftlog"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text/nodepath"
)

// RecoverMembers is Files.Recover for the databases and WALs on the nodes, of which it uses only Conns, Facts and Dir.
// remove deletes the result, and must also be called after an error.
func RecoverMembers(ctx context.Context, r Request) (made Recovered, remove func(), err error) {
	work, err := newScratch(r.Conns, r.Dir)
	if err != nil {
		return made, func() {}, err
	}
	files := nodeSource{work, r.Facts}.fetchMembers(ctx)
	if err := ctx.Err(); err != nil {
		return made, work.remove, err
	}
	isStopped := !slices.ContainsFunc(r.Facts.Nodes, func(n nodeops.NodeFacts) bool { return n.Endpoint.Healthy })
	made, err = files.Recover(ctx, Options{Out: filepath.Join(work.dir, "recovered.db"), History: files.Current, Stopped: isStopped, onlyMembers: true})
	return made, work.remove, err
}

// fetchMembers downloads the members' files. If none of the databases is intact, it adds the snapshots onto which the
// WALs may be replayed.
func (n nodeSource) fetchMembers(ctx context.Context) *Files {
	f := &Files{dir: n.work.dir, restores: n.facts.Copies.Restores}
	dbs := n.readDatabases(ctx) // They come first, so that those of running members are not ahead of their WALs.
	f.wals, _, _ = n.readWALs(ctx, 0)
	histories := lineage.Group(f.wals)
	f.Histories, f.Current = histories.List(), histories.ChooseCurrent()
	for _, node := range n.facts.Nodes {
		in := Input{Name: node.Node, Kind: InputMember}
		if i := slices.IndexFunc(f.wals, func(w *raftlog.WAL) bool { return w.Name == in.Name }); i >= 0 {
			in.WAL = f.wals[i]
		}
		own, _ := n.facts.Copies.Of(in.Name)
		if i := slices.IndexFunc(dbs, func(db database) bool { return db.Name == in.Name }); i >= 0 && !own.Empty {
			_, failed := n.facts.Copies.FindCorrupt(in.Name)
			in.copyErr = dbs[i].err
			in.readDatabase(dbs[i].Path, failed || slices.Contains(node.Endpoint.Alarms, "CORRUPT"))
		}
		if in.WAL != nil || in.Database.Path != "" {
			f.Inputs = append(f.Inputs, in)
		}
	}
	if len(f.Inputs) == 0 || len(f.listIntact(InputMember, f.Current)) > 0 {
		return f
	}
	for _, s := range listOlderSnapshots(n.facts, f.Current) {
		if base, err := n.readListed(ctx, s); err == nil && base.Condition == etcddb.Whole { // Without it, less is recovered.
			base.Modified = s.Modified
			f.Inputs = append(f.Inputs, Input{Name: nodepath.Join(s.Node, s.Path), Kind: InputSnapshot, Database: base})
		}
	}
	return f
}
