package collect

import (
	"context"
	"slices"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
)

// keepInspected keeps the content of a file whose only database is intact.
func (n *nodeProgram) keepInspected(x etcddb.Inspection) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if x.Problem != "" || x.Path != x.File() {
		delete(n.inspected, x.Stamp())
		return
	}
	if n.inspected == nil {
		n.inspected = knownFiles{}
	}
	if x.Packing == etcddb.Plain {
		x.ContentBytes = 0 // as in a search
	}
	n.inspected[x.Stamp()] = []etcddb.Copy{x.Copy}
}

// fillInspected returns a listed file with its content, if that was inspected.
func (n *nodeProgram) fillInspected(file etcddb.Copy) []etcddb.Copy {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.inspected.fill([]etcddb.Copy{file})
}

// addInspected returns the facts with the content of an unread backup that has been inspected since.
func (s *copySearch) addInspected(ctx context.Context, f etcdops.Facts, node, path string) etcdops.Facts {
	at, programs := f.Copies.FindUnread(node, path), s.reader.access.programs
	if at < 0 || programs == nil {
		return f
	}
	n, _ := f.NodeByName(node)
	read := ofThisEtcd(f, n, s.sanitizeCopies(n, programs.on(node).fillInspected(f.Copies.List[at].Copy)))
	if len(read) == 0 || read[0].Condition != etcddb.Whole {
		return f
	}
	list := make([]etcdops.Copy, len(f.Copies.List))
	for i, c := range f.Copies.List { // without their comparisons, because the reference may change
		list[i] = etcdops.Copy{Copy: c.Copy, Mark: c.Mark, ArchivedUntil: c.ArchivedUntil, ReadLate: c.ReadLate}
	}
	list[at] = etcdops.Copy{Copy: read[0].Copy, ReadLate: true}
	f.Copies.List, f.Copies.Failed = list, slices.Clone(f.Copies.Failed)
	s.evaluate(ctx, &f, s.listFailures())
	if ctx.Err() == nil {
		s.update(f.Copies)
	}
	return f
}
