package collect

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/agent/protocol"
	"github.com/novatui/novatui/etcdops/data/ancestry"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// copySearch finds and compares the copies of the data, and keeps its last result, because that takes seconds.
type copySearch struct {
	reader copyReader
	// failures: see UseFailures.
	failures func() []etcdops.FailedSource
	// restores: see UseRestores.
	restores func(context.Context, etcdops.Facts) []ancestry.Restore
	// passed: see PassOver.
	passed passedTag
	// compareFiles: see CompareFiles.
	compareFiles atomic.Bool

	mu   sync.Mutex
	last etcdops.CopiesFacts
}

// UsePrograms lets the collector run novatui's own program on the nodes. Without it no copies are
// found.
func (c *Collector) UsePrograms(p *NodePrograms) { c.access.programs = p }

// CompareFiles has copies that lie in files compared where a quorum serves too, which takes its time.
func (c *Collector) CompareFiles() { c.search.compareFiles.Store(true) }

// ForgetCopies makes the next FindCopies search again, for an operator who has just put a file on a node.
func (c *Collector) ForgetCopies() { c.search.keep(etcdops.CopiesFacts{}) }

// FindCopies searches the nodes and the operator's backups for copies of the data, and compares them. Of what cannot
// be searched or read, the facts say so; there is no error but the end of the context. What was
// found lately counts as long as the members and the known files are the same.
func (c *Collector) FindCopies(ctx context.Context, f *etcdops.Facts) error {
	if err := c.search.find(ctx, f); err != nil {
		return err
	}
	c.access.refreshLogs(ctx, f)
	adoptStoredMembers(f)
	return nil
}

func (s *copySearch) find(ctx context.Context, f *etcdops.Facts) error {
	if s.reader.access.programs == nil {
		return nil
	}
	failed, local := s.listFailures(), s.reader.local.listBackups()
	stamp, known := fmt.Sprintln(len(failed), describeFiles(f, local)), s.recall(f)
	if time.Since(known.LookedAt) < searchLifetime(known) && slices.Equal(listFileMarks(known), marksOf(f)) && known.Stamp == stamp {
		f.Copies = known
		return nil
	}
	f.Copies = etcdops.CopiesFacts{LookedAt: time.Now(), Unseen: map[string]string{}, Unsearched: map[string][]string{}, Stamp: stamp}
	before := *f
	var here localFindings
	var stored map[string]etcdops.StoredMembers
	remote.Each([]func(){
		func() { s.searchNodes(ctx, f) },
		func() { stored = s.reader.access.readStoredMembers(ctx, before) },
		func() { here = s.reader.local.findCopies(ctx, before, local) },
	}, func(_ int, search func()) error { search(); return nil })
	f.Copies.List, f.Copies.LocalDirs, f.Copies.Stored = append(f.Copies.List, here.copies...), here.dirs, stored
	if len(here.unsearched) > 0 {
		f.Copies.Unsearched[etcdops.LocalNode] = here.unsearched
	}
	s.evaluate(ctx, f, failed)
	f.Copies.Took = etcdops.Millis(time.Since(f.Copies.LookedAt).Milliseconds())
	if errors.Is(ctx.Err(), context.Canceled) { // if it were kept, the nodes would count as unsearchable for minutes
		return ctx.Err()
	}
	s.keep(f.Copies)
	return ctx.Err()
}

// evaluate marks, sorts and compares the copies that were read.
func (s *copySearch) evaluate(ctx context.Context, f *etcdops.Facts, failed []etcdops.FailedSource) {
	s.reader.markFailedSources(ctx, f, failed)
	s.rankCopies(ctx, f)
	s.reader.access.markReadLate(f.Copies.List)
	s.compareCopies(ctx, f)
}

// update keeps more details of the last search, and ignores those of an earlier one.
func (s *copySearch) update(found etcdops.CopiesFacts) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.last.LookedAt.Equal(found.LookedAt) {
		s.last = found
	}
}

func (s *copySearch) keep(found etcdops.CopiesFacts) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.last = found
}

// searchNodes adds the copies on all nodes to f.Copies.
func (s *copySearch) searchNodes(ctx context.Context, f *etcdops.Facts) {
	found := make([][]etcdops.Copy, len(f.Nodes))
	unsearched := make([][]string, len(f.Nodes))
	errs := remote.Each(f.Nodes, func(i int, n nodeops.NodeFacts) (err error) {
		found[i], unsearched[i], err = s.copiesOn(ctx, n)
		return err
	})
	for i, n := range f.Nodes {
		if errs[i] != nil {
			f.Copies.Unseen[n.Node] = remote.Clean(errs[i].Error())
		}
		if len(unsearched[i]) > 0 {
			f.Copies.Unsearched[n.Node] = unsearched[i]
		}
		f.Copies.List = append(f.Copies.List, etcdops.AddServedCopy(n, ofThisEtcd(*f, n, found[i]))...)
	}
}

// recall returns what was found before, as far as it is still so.
func (s *copySearch) recall(f *etcdops.Facts) etcdops.CopiesFacts {
	s.mu.Lock()
	defer s.mu.Unlock()
	return isStillValid(s.last, f)
}

// copiesOn are the files on one node, and the directories there that were not searched to the end.
func (s *copySearch) copiesOn(ctx context.Context, n nodeops.NodeFacts) (found []etcdops.Copy, unsearched []string, err error) {
	if !n.Reachable {
		return nil, nil, errors.New(n.Error)
	}
	h := s.reader.access.host(n)
	// Building the agent may take longer than a search. The request below reports a failure.
	_, _, _ = h.ChooseAgent(ctx, s.reader.access.programs.own)
	ctx, cancel := context.WithTimeout(ctx, searchLimit)
	defer cancel()
	request := &protocol.Search{Copies: protocol.Copies{Places: etcddb.Places{Root: n.Root}}}
	if dir := n.Data.Actual(); dir != "" {
		request.Data = []string{dir}
	}
	if user := n.Service.User; user != "" {
		request.Users = []string{user}
	}
	if dir := n.Distro.SnapshotDir; dir != "" {
		request.Dirs = []string{dir}
	}
	for _, dir := range h.Config.SnapshotDirs {
		request.Dirs = append(request.Dirs, h.Path(dir))
	}
	known := s.reader.access.listPlannedFiles(n.Node)
	request.Known = slices.Sorted(maps.Keys(known))
	findings, err := queryAgent(ctx, s.reader.access, n, request, callLimits{timeout: copiesLimit, work: readFor, maxOutput: copiesOutput})
	if err != nil {
		return nil, nil, err
	}
	for _, dir := range findings.Unsearched {
		unsearched = append(unsearched, remote.OneLine(dir))
	}
	return s.sanitizeCopies(n, known.fill(findings.Copies)), unsearched, nil
}

// sanitizeCopies returns the files that a node's agent reported, made safe to print and to use in commands.
func (s *copySearch) sanitizeCopies(n nodeops.NodeFacts, copies []etcddb.Copy) []etcdops.Copy {
	var found []etcdops.Copy
	for _, copied := range copies {
		if script.CheckPath(copied.Path) != nil || s.passed.hides(copied.Path) {
			continue // no command could name it, or nobody is to see it
		}
		copied.Node, copied.Error, copied.Owner = n.Node, remote.Clean(copied.Error), remote.Clean(copied.Owner)
		if d := &copied.Doubt; d.Reason != "" {
			if !msg.Known(nodeops.SnapshotDoubt(*d).Message().ID) {
				d.Reason = "unknown"
			}
			d.Who, d.Path = remote.Clean(d.Who), remote.Clean(d.Path)
		}
		if u := copied.Unreadable; u != nil && !msg.Known("backup.cause."+string(u.Cause)) {
			copied.Unreadable = nil
		}
		for i := range copied.PeerURLs {
			copied.PeerURLs[i] = remote.Clean(copied.PeerURLs[i])
		}
		copied.Distro, copied.Members = copied.Distro.Clean(), nodeops.CleanMembers(copied.Members)
		found = append(found, etcdops.Copy{Copy: copied})
	}
	return found
}
