package collect

import (
	"context"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// UseFailures tells the collector how to list the sources of failed runs, so that none is offered again.
func (c *Collector) UseFailures(list func() []etcdops.FailedSource) { c.search.failures = list }

func (s *copySearch) listFailures() []etcdops.FailedSource {
	if s.failures == nil {
		return nil
	}
	return s.failures()
}

// markFailedSources finds the content of each failed source on the nodes, under whatever name, and marks it corrupt.
func (r copyReader) markFailedSources(ctx context.Context, f *etcdops.Facts, failed []etcdops.FailedSource) {
	for _, source := range failed {
		add := func(node, path string) {
			if _, known := f.Copies.FindFailure(node, path); !known {
				f.Copies.Failed = append(f.Copies.Failed, etcdops.FailedSource{Run: source.Run, Node: node, Path: path})
			}
		}
		if source.Path == "" {
			if isSameMember(source, *f) {
				add(source.Node, "")
			}
			continue
		}
		for i, one := range f.Copies.List {
			if one.Kind != etcddb.Member && one.ToSnapshot().Usable() && r.hasSameContent(ctx, *f, one.Copy, source) {
				add(one.Node, one.Path)
				f.Copies.List[i].Condition, f.Copies.List[i].Error = etcddb.Damaged, "etcd found it corrupt in run "+source.Run
			}
		}
		for _, n := range f.Nodes {
			for _, s := range f.Copies.ListMissed(n) {
				if r.hasSameContent(ctx, *f, etcddb.Copy{Node: s.Node, Path: s.Path, SizeBytes: s.SizeBytes}, source) {
					add(s.Node, s.Path)
				}
			}
		}
	}
}

// isSameMember reports whether the member that failed a salvage has taken no write since.
func isSameMember(s etcdops.FailedSource, f etcdops.Facts) bool {
	n, _ := f.NodeByName(s.Node)
	now, _ := f.Copies.Of(s.Node)
	logs := s.Log.Known() && n.Log.Known()
	if logs && (s.Log.ClusterID != n.Log.ClusterID || s.Log.Term != n.Log.Term || s.Log.Index != n.Log.Index) {
		return false
	}
	if s.Copy.Revision == 0 || now.Revision == 0 {
		return logs && s.Copy.Condition == now.Condition
	}
	return s.Copy.Revision == now.Revision
}

// hasSameContent reports whether a file holds the database of a failed source. Only a file that agrees in all
// that is already known is read for its checksum.
func (r copyReader) hasSameContent(ctx context.Context, f etcdops.Facts, file etcddb.Copy, source etcdops.FailedSource) bool {
	was, read := source.File, file.Condition == etcddb.Whole
	switch {
	case read && file.Revision == source.RestoredRevision && file.Kind != etcddb.Snapshot:
		return true
	case read && (file.Revision != was.Revision || file.ContentBytes > 0 && !was.Own && file.ContentBytes != was.ContentBytes):
		return false
	case was.Own: // each start of etcd rewrites some pages, so the checksum says nothing
		return read && file.Node == was.Node && file.Kind != etcddb.Snapshot && (source.Copy.Keys == 0 || file.Keys == source.Copy.Keys)
	case !read && file.SizeBytes != was.SizeBytes:
		return false
	}
	return r.hasSameChecksum(ctx, f, file, was)
}

// hasSameChecksum compares a file with a snapshot: by the database in it if it was read, or else as it is.
func (r copyReader) hasSameChecksum(ctx context.Context, f etcdops.Facts, file etcddb.Copy, was nodeops.Snapshot) bool {
	samePlace := file.Node == was.Node && file.Path == was.Path // decides where the file cannot be read
	if file.Node == etcdops.LocalNode {
		now, err := r.local.inspect(ctx, file.Path)
		return err != nil && samePlace || err == nil && now.ContentSHA256 == was.ContentSHA256
	}
	n, _ := f.NodeByName(file.Node)
	conn, err := r.access.conns.Conn(ctx, file.Node)
	if err != nil {
		return samePlace
	}
	h := r.access.host(n)
	if file.Condition != etcddb.Whole {
		sum, err := h.Snapshots().SumFile(ctx, conn, file.Path)
		return err != nil && samePlace || err == nil && sum.SHA256 == was.SHA256
	}
	now, err := r.access.programs.InspectSnapshot(ctx, conn, h, file.Path, f.CollectedAt.UTC().Format("20060102-150405"))
	if err != nil || now.ContentSHA256 == "" {
		return samePlace
	}
	return now.ContentSHA256 == was.ContentSHA256
}
