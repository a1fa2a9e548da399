package session

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/collect"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text/nodepath"
	"github.com/novatui/novatui/remote"
)

// Live is how the living cluster is named where a copy of the data is asked for.
const Live = "live"

// Source is a copy of the data that somebody has named.
type Source interface {
	// Index lists its changes.
	Index(ctx context.Context) (etcddb.Index, error)
	// Inspect looks into it, and says whether a restore can be made from it.
	Inspect(ctx context.Context) (etcddb.Inspection, error)
}

// File is a copy on this machine. A packed one is unpacked below Scratch for as long as it is read.
type File struct {
	Path, Scratch string
	// Name is what the user calls it, where that is not Path: standard input is read from a temporary file.
	Name string
}

// said puts an error into the reader's words, where it is one of those that people meet.
func (f File) said(err error) error {
	info, _ := os.Stat(f.Path) // err has said it already
	var problem *etcddb.ProblemError
	switch {
	case err != nil && info != nil && info.IsDir():
		return msg.Error{Msg: msg.M("copies.folder", "path", f.Path, "file", "")}
	case errors.As(err, &problem):
		return msg.Error{Msg: problem.Inspection.Renamed(cmp.Or(f.Name, f.Path)).Explain()}
	case errors.Is(err, fs.ErrNotExist):
		return msg.Error{Msg: msg.M("copies.absent", "path", f.Path)}
	}
	return err
}

// Index implements Source.
func (f File) Index(ctx context.Context) (etcddb.Index, error) {
	x, err := etcddb.ReadPackedIndex(ctx, f.Scratch, f.Path)
	return x, f.said(err)
}

// Inspect implements Source.
func (f File) Inspect(ctx context.Context) (etcddb.Inspection, error) {
	x, err := etcddb.Inspect(ctx, f.Scratch, f.Path)
	return x.Renamed(cmp.Or(f.Name, f.Path)), f.said(err)
}

// OnNode says whether a name is that of a copy in a cluster, and not of a file here: Live, or NODE:PATH.
func OnNode(name string) bool {
	node, _ := nodepath.Split(name)
	return name == Live || nodepath.Matches(name) && node != "" && node != etcdops.LocalNode
}

// copied is a copy that this session's cluster has.
type copied struct {
	collector *collect.Collector
	agent     agentClient
	facts     etcdops.Facts
	of        etcdops.Copy
}

// said leads somebody who has named a folder, as that of a backup, to a snapshot in it.
func (c copied) said(err error) error {
	n, _ := c.facts.NodeByName(c.of.Node)
	for _, found := range n.Snapshots {
		if err != nil && filepath.Dir(found.Path) == filepath.Clean(c.of.Path) {
			return msg.Error{Msg: msg.M("copies.folder", "path", c.of.Path, "file", nodepath.Join(n.Node, found.Path))}
		}
	}
	return err
}

// explainFailure replaces the error of reading a file's keys on a node by what an inspection of the file says.
func (c copied) explainFailure(ctx context.Context, err error) error {
	var exit *remote.ExitError
	if c.of.Kind == etcddb.Member || !errors.As(err, &exit) {
		return err
	}
	var said msg.Error
	switch x, inspectErr := c.Inspect(ctx); {
	case errors.As(inspectErr, &said):
		return said
	case inspectErr == nil && x.Problem != "":
		return msg.Error{Msg: x.Explain()}
	}
	return err
}

// Index implements Source.
func (c copied) Index(ctx context.Context) (etcddb.Index, error) {
	x, err := c.collector.Index(ctx, c.facts, c.of)
	return x, c.explainFailure(ctx, err)
}

// Inspect implements Source.
func (c copied) Inspect(ctx context.Context) (etcddb.Inspection, error) {
	if c.of.Kind == etcddb.Member {
		return etcddb.Inspection{}, msg.Error{Msg: msg.M("copies.no-file")}
	}
	x, err := c.collector.Inspect(ctx, c.facts, c.of)
	x.Node, x.Distro = c.of.Node, x.Distro.Clean()
	x = x.Renamed(nodepath.Join(c.of.Node, c.of.Path))
	if x.Problem == etcddb.ProblemAbsent {
		return x, msg.Error{Msg: x.Explain()}
	}
	return x, c.said(err)
}

// Select reads the selected keys of a source, without holding its other keys in memory where it is a file.
func Select(ctx context.Context, from Source, sel etcddb.Selection) (etcddb.Selected, error) {
	switch from := from.(type) {
	case File:
		found, err := etcddb.Select(ctx, from.Scratch, from.Path, sel)
		return found, from.said(err)
	case copied:
		found, err := from.collector.Select(ctx, from.facts, from.of, sel)
		return found, from.explainFailure(ctx, err)
	}
	return etcddb.Selected{}, fmt.Errorf("selecting keys of a %T: %w", from, errors.ErrUnsupported)
}

// ListKeys lists the keys that exist in a source.
func ListKeys(ctx context.Context, from Source) (etcddb.KeyList, error) {
	if file, ok := from.(File); ok {
		keys, err := etcddb.ListKeys(ctx, file.Scratch, file.Path)
		return keys, file.said(err)
	}
	x, err := from.Index(ctx)
	return x.KeyList(), err
}

// PairOf finds what OpenShift has saved with a snapshot. It is zero for a copy that lies on none of its masters.
func PairOf(ctx context.Context, from Source) (nodeops.Pair, error) {
	c, onNode := from.(copied)
	if !onNode {
		return nodeops.Pair{}, nil
	}
	h, err := c.facts.Host(c.of.Node)
	if err != nil {
		return nodeops.Pair{}, fmt.Errorf("looking beside %s: %w", c.of.Path, err)
	}
	conn, err := c.agent.conns.Conn(ctx, c.of.Node)
	if err != nil {
		return nodeops.Pair{}, err
	}
	_, pair, err := h.FindPair(ctx, conn, c.of.Path)
	return pair, err
}

// Source is a copy that the cluster has, by a name as OnNode knows it.
func (s *Session) Source(ctx context.Context, name string) (Source, error) {
	if path, local := strings.CutPrefix(name, etcdops.LocalNode+":"); local {
		return File{Path: path, Scratch: string(s.Dirs)}, nil
	}
	facts, err := s.LastFacts(ctx)
	if err != nil {
		return nil, err
	}
	node, path := nodepath.Split(name)
	if name == Live {
		of, ok := facts.Served()
		if !ok {
			return nil, msg.Error{Msg: msg.M("copies.silent")}
		}
		return copied{s.collector, s.agent, facts, of}, nil
	}
	if _, err := s.Host(ctx, node); err != nil {
		return nil, err
	}
	return copied{s.collector, s.agent, facts, etcdops.Copy{Copy: etcddb.Copy{Node: node, Kind: etcddb.Snapshot, Path: path}}}, nil
}

// ListDeletions returns the keys below a prefix that the living cluster has deleted lately, with what lay under them.
func (s *Session) ListDeletions(ctx context.Context, prefix string) (collect.Deletions, error) {
	facts, err := s.LastFacts(ctx)
	if err != nil {
		return collect.Deletions{}, err
	}
	deletions, err := s.collector.ListDeletions(ctx, facts, prefix)
	if err != nil {
		return collect.Deletions{}, fmt.Errorf("looking for what was deleted: %w", err)
	}
	return deletions, nil
}

// Copies looks at the cluster, and finds and compares all copies of its data on the nodes.
func (s *Session) Copies(ctx context.Context) (etcdops.Facts, error) {
	s.collector.CompareFiles()
	s.collector.ForgetCopies()
	facts, _, err := s.Diagnose(ctx)
	if err != nil {
		return facts, err
	}
	facts, err = s.prober.findCopies(ctx, facts)
	facts.Copies.Unseen = listUnseen(facts.Copies, s.Words)
	return facts, err
}

// listUnseen adds the nodes whose search is incomplete to those that could not be searched: a listing warns of both.
func listUnseen(c etcdops.CopiesFacts, words func() *msg.Printer) map[string]string {
	unseen := map[string]string{}
	for node, dirs := range c.Unsearched {
		unseen[node] = words().T("copies.skipped-dirs", "dirs", dirs)
	}
	maps.Copy(unseen, c.Unseen)
	return unseen
}

// ReadPrefixes reads a few keys from one of the sources that Copies has found.
func (s *Session) ReadPrefixes(ctx context.Context, f etcdops.Facts, of etcdops.Copy, prefixes []string) (map[string][]byte, error) {
	return s.collector.ReadPrefixes(ctx, f, of, prefixes)
}

// IndexAt lists the keys that the cluster served at a revision.
func (s *Session) IndexAt(ctx context.Context, f etcdops.Facts, revision int64) (etcddb.Index, error) {
	return s.collector.IndexAt(ctx, f, revision)
}

// ReadLiveKey returns the value that the cluster serves for a key, or nil if it has none.
func (s *Session) ReadLiveKey(ctx context.Context, key string) ([]byte, error) {
	f, err := s.LastFacts(ctx)
	if err != nil {
		return nil, err
	}
	served, ok := f.Served()
	if !ok {
		return nil, msg.Error{Msg: msg.M("ui.snapshots.diff.no-member")}
	}
	n, _ := f.NodeByName(served.Node)
	return s.collector.ReadKey(ctx, n, key)
}
