package etcdops

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"path"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/history"
	"github.com/novatui/novatui/etcdops/internal/nodeops"
	"github.com/novatui/novatui/etcdops/objects"
	"github.com/novatui/novatui/internal/agent/protocol"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// CopiesFacts is what is known of all copies of the data: what members serve, and what lies on the
// nodes.
type CopiesFacts struct {
	// LookedAt is when the nodes were searched; zero where they were not.
	LookedAt time.Time `json:"looked_at,omitzero"`
	// List has the newest first. Of one node, the member that answers stands for its data directory.
	List []Copy `json:"list,omitempty"`
	// Unseen are the nodes that could not be searched, with the reason in the reader's words.
	Unseen map[string]string `json:"unseen,omitempty"`
	// Unsearched are, by node, the directories in which the search is incomplete: they may hold more backups.
	Unsearched map[string][]string `json:"unsearched,omitempty"`
	// Failed are the sources that failed a restore or a salvage and are unchanged, where they are now.
	Failed []FailedSource `json:"failed,omitempty"`
	// LocalDirs are the directories of the operator's machine that were searched, because snapshots were saved there.
	LocalDirs []string `json:"local_dirs,omitempty"`
	// failures is how many failed runs were known at the search, and files what describeFiles returned.
	failures int
	files    string
}

// Copy is one copy, and how it lies to the reference: what a quorum serves, or else the newest.
type Copy struct {
	history.Copy
	// Reference says that the others were compared with this one.
	Reference bool             `json:"reference,omitempty"`
	To        history.Relation `json:"to,omitzero"`
	// Instead is what happens to the objects where this copy takes the place of that one.
	Instead objects.Counts `json:"instead,omitzero"`
	// Mark is what the node's member was when this was its copy: another one has other data.
	Mark string `json:"mark,omitempty"`
	// WrittenAt dates a copy that was restored and has had no lease renewed since; see SortCopies.
	WrittenAt time.Time `json:"written_at,omitzero"`
	// Empty means that it is intact and lacks the cluster's objects; see Facts.FindLoss.
	Empty bool `json:"empty,omitempty"`
	// ArchivedUntil is the time of the last copy to the WAL archive that continues a snapshot on the operator's machine.
	ArchivedUntil time.Time `json:"archived_until,omitzero"`
}

// Saved is what the name of a snapshot says, where it is of the vendor's form.
func (c Copy) Saved() (SnapshotName, bool) { return ParseSnapshotName(path.Base(c.Path)) }

// own reports whether it is a member's copy, which goes when the member changes. Other files stay as they are.
func (c Copy) own() bool { return c.Kind == history.Member || c.Kind == history.Data }

// markOf changes when a node's member serves, stops, or gets other data.
func markOf(n NodeFacts) string {
	e := n.Endpoint
	return fmt.Sprintf("%t %s %s %t", e.Answers, e.ClusterID, e.MemberID, n.Data.HasDB)
}

// still leaves out copies that are not what they were.
func (c CopiesFacts) still(f *Facts) CopiesFacts {
	c.List = slices.DeleteFunc(slices.Clone(c.List), func(one Copy) bool {
		n, ok := f.NodeByName(one.Node)
		return !ok && one.Node != LocalNode || one.own() && one.Mark != markOf(n)
	})
	return c
}

// Reference is the copy with which the others were compared; ok is false where there is none.
func (c CopiesFacts) Reference() (Copy, bool) {
	i := slices.IndexFunc(c.List, func(c Copy) bool { return c.Reference })
	if i < 0 {
		return Copy{}, false
	}
	return c.List[i], true
}

// Of is the member's own copy on a node: what it serves, or what lies in its data directory.
func (c CopiesFacts) Of(node string) (Copy, bool) {
	i := slices.IndexFunc(c.List, func(c Copy) bool { return c.Node == node && c.own() })
	if i < 0 {
		return Copy{}, false
	}
	return c.List[i], true
}

// How long looking at copies may take, and how large an answer may be.
const (
	// searchLimit bounds the search on a node, with sending the program there: nobody waits longer for
	// a diagnosis, however slow the line is. Of the node it says then that it was not searched.
	searchLimit = 45 * time.Second
	// readFor is how long a node reads its files; what was not reached in that time is listed and
	// not read.
	readFor      = 8 * time.Second
	copiesLimit  = readFor + 10*time.Second
	indexLimit   = time.Minute
	packedLimit  = 10 * time.Second
	copiesOutput = 8 << 20
	indexOutput  = 256 << 20
	// copiesLast is how long a search counts: a run looks at the cluster again and again. One that
	// did not get everywhere is not repeated so soon.
	copiesLast  = time.Minute
	unseenLasts = 5 * time.Minute
	// mostCompared bounds how many copies are compared: those of the members, and the newest of the
	// others.
	mostCompared = 6
	// smallPacked is how large a database in a packed copy may be that is compared beside others: it
	// has to be unpacked for it.
	smallPacked = 200 << 20
)

// slow reports whether comparing a copy takes long.
func (c Copy) slow() bool { return c.Packing != history.Plain && c.ContentBytes > smallPacked }

// UsePrograms lets the collector run novatui's own program on the nodes. Without it no copies are
// found.
func (c *Collector) UsePrograms(p *NodePrograms) { c.programs = p }

// CompareFiles has copies that lie in files compared where a quorum serves too, which takes its time.
func (c *Collector) CompareFiles() { c.compareFiles.Store(true) }

// ForgetCopies makes the next FindCopies search again, for an operator who has just put a file on a node.
func (c *Collector) ForgetCopies() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.copies = CopiesFacts{}
}

// FindCopies searches the nodes and the operator's backups for copies of the data, and compares them. Of what cannot
// be searched or read, the facts say so; there is no error but the end of the context. What was
// found lately counts as long as the members and the known files are the same.
func (c *Collector) FindCopies(ctx context.Context, f *Facts) error {
	if c.programs == nil {
		return nil
	}
	failed, local := c.listFailures(), c.local.listBackups()
	files, known := describeFiles(f, local), c.knownCopies(f)
	if time.Since(known.LookedAt) < known.lasts() && slices.Equal(known.marks(), marksOf(f)) && known.failures == len(failed) && known.files == files {
		f.Copies = known
		return nil
	}
	f.Copies = CopiesFacts{LookedAt: time.Now(), Unseen: map[string]string{}, Unsearched: map[string][]string{}, failures: len(failed), files: files}
	before := *f
	var here localFindings
	remote.Each([]func(){
		func() { c.searchNodes(ctx, f) },
		func() { here = c.local.findCopies(ctx, before, local); local.markArchived(here.copies) },
	}, func(_ int, search func()) error { search(); return nil })
	f.Copies.List, f.Copies.LocalDirs = append(f.Copies.List, here.copies...), here.dirs
	if len(here.unsearched) > 0 {
		f.Copies.Unsearched[LocalNode] = here.unsearched
	}
	c.markFailedSources(ctx, f, failed)
	SortCopies(f.Copies.List)
	f.markEmptyCopies()
	c.compareCopies(ctx, f)
	if errors.Is(ctx.Err(), context.Canceled) { // if it were kept, the nodes would count as unsearchable for minutes
		return ctx.Err()
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.copies = f.Copies
	return ctx.Err()
}

// searchNodes adds the copies on all nodes to f.Copies.
func (c *Collector) searchNodes(ctx context.Context, f *Facts) {
	found := make([][]Copy, len(f.Nodes))
	unsearched := make([][]string, len(f.Nodes))
	errs := remote.Each(f.Nodes, func(i int, n NodeFacts) (err error) {
		found[i], unsearched[i], err = c.copiesOn(ctx, n)
		return err
	})
	for i, n := range f.Nodes {
		if errs[i] != nil {
			f.Copies.Unseen[n.Node] = remote.Clean(errs[i].Error())
		}
		if len(unsearched[i]) > 0 {
			f.Copies.Unsearched[n.Node] = unsearched[i]
		}
		f.Copies.List = append(f.Copies.List, copiesWith(n, ofThisEtcd(*f, n, found[i]))...)
	}
}

func (c CopiesFacts) lasts() time.Duration {
	if len(c.Unseen) > 0 {
		return unseenLasts
	}
	return copiesLast
}

// knownCopies is what was found before, as far as it is still so.
func (c *Collector) knownCopies(f *Facts) CopiesFacts {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.copies.still(f)
}

func (c CopiesFacts) marks() []string {
	var all []string
	for _, one := range c.List {
		if one.own() {
			all = append(all, one.Node+" "+one.Mark)
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// marksOf are the marks of all members that have data.
func marksOf(f *Facts) []string {
	var all []string
	for _, n := range f.Nodes {
		if n.Endpoint.Answers || n.Reachable && n.Data.HasDB {
			all = append(all, n.Node+" "+markOf(n))
		}
	}
	slices.Sort(all)
	return all
}

// ofThisEtcd leaves out the data of another etcd that the machine runs. Two on one machine differ by the ports
// of their members; addresses may have changed since a copy was made. One that tells no member stays.
func ofThisEtcd(f Facts, n NodeFacts, found []Copy) []Copy {
	ours := portsOf(n.Env.PeerURLs())
	for _, m := range f.Members {
		ours = append(ours, portsOf(m.PeerURLs)...)
	}
	if len(n.OtherEtcd) == 0 || len(ours) == 0 {
		return found
	}
	return slices.DeleteFunc(found, func(c Copy) bool {
		theirs := portsOf(c.PeerURLs)
		return len(theirs) > 0 && !slices.ContainsFunc(theirs, func(port string) bool { return slices.Contains(ours, port) })
	})
}

func portsOf(urls []string) []string {
	var ports []string
	for _, one := range urls {
		if u, err := url.Parse(one); err == nil && u.Port() != "" {
			ports = append(ports, u.Port())
		}
	}
	return ports
}

// copiesWith adds what a node's member serves. Its data directory holds the same, a moment later.
func copiesWith(n NodeFacts, found []Copy) []Copy {
	e := n.Endpoint
	for i := range found {
		if found[i].Kind == history.Data && n.Env.Volume.Unmounted { // the member does not see that directory
			found[i].Kind = history.Aside
		}
		if found[i].own() {
			found[i].Mark = markOf(n)
		}
	}
	if !e.Answers {
		return found
	}
	var file Copy
	found = slices.DeleteFunc(found, func(c Copy) bool {
		if c.Kind == history.Data {
			file = c
		}
		return c.Kind == history.Data
	})
	return append(found, Copy{Mark: markOf(n), Copy: history.Copy{
		Node: n.Node, Kind: history.Member, Condition: history.Whole, Kubernetes: e.Kubernetes,
		Revision: e.Revision, Compacted: max(file.Compacted, e.CompactRevision), SizeBytes: e.DBSize, Applied: e.Applied, Term: e.RaftTerm,
		Sealed: file.Sealed, LeaseRevision: file.LeaseRevision, Distro: file.Distro,
	}})
}

// SortCopies puts the newest first (nodeops.NewestFirst). Copies that could not be read come last.
func SortCopies(list []Copy) {
	now := time.Now()
	dateRestoredCopies(list, now)
	recency := func(c Copy) nodeops.Recency {
		return nodeops.Recency{AsOf: c.Moment(), WrittenAt: c.WrittenAt, Modified: c.Modified, Revision: c.Revision}
	}
	all := make([]nodeops.Recency, len(list))
	for i, c := range list {
		all[i] = recency(c)
		if c.Kind == history.Member { // it is written to now
			all[i].Modified = now
		}
	}
	newestFirst := nodeops.NewestFirst(all)
	slices.SortStableFunc(list, func(a, b Copy) int {
		if whole := a.Condition == history.Whole; whole != (b.Condition == history.Whole) {
			if whole {
				return -1
			}
			return 1
		}
		return cmp.Or(newestFirst(recency(a), recency(b)), cmp.Compare(a.Node, b.Node), cmp.Compare(a.Path, b.Path))
	})
}

// copiesOn are the files on one node, and the directories there that were not searched to the end.
func (c *Collector) copiesOn(ctx context.Context, n NodeFacts) (found []Copy, unsearched []string, err error) {
	if !n.Reachable {
		return nil, nil, errors.New(n.Error)
	}
	h := Host{Config: c.cfg, Facts: n}
	// Building the agent may take longer than a search. The request below reports a failure.
	_, _, _ = h.ChooseAgent(ctx, c.programs.own)
	ctx, cancel := context.WithTimeout(ctx, searchLimit)
	defer cancel()
	conn, err := c.conns.Conn(ctx, n.Node)
	if err != nil {
		return nil, nil, fmt.Errorf("connecting: %w", err)
	}
	request := &protocol.Search{Copies: protocol.Copies{Places: history.Places{Root: n.Root}}}
	if dir := n.Data.Actual(); dir != "" {
		request.Data = []string{dir}
	}
	if user := n.Service.User; user != "" {
		request.Users = []string{user}
	}
	if dir := n.Distro.SnapshotDir; dir != "" {
		request.Dirs = []string{dir}
	}
	for _, dir := range c.cfg.SnapshotDirs {
		request.Dirs = append(request.Dirs, h.Path(dir))
	}
	findings, err := callAgent(ctx, c.programs, conn, h, request, callLimits{timeout: copiesLimit, work: readFor, maxOutput: copiesOutput})
	if err != nil {
		return nil, nil, err
	}
	for _, dir := range findings.Unsearched {
		unsearched = append(unsearched, remote.OneLine(dir))
	}
	return c.sanitizeCopies(n, findings.Copies), unsearched, nil
}

// sanitizeCopies returns the files that a node's agent reported, made safe to print and to use in commands.
func (c *Collector) sanitizeCopies(n NodeFacts, copies []history.Copy) []Copy {
	var found []Copy
	for _, copied := range copies {
		if script.CheckPath(copied.Path) != nil || c.passed(copied.Path) {
			continue // no command could name it, or nobody is to see it
		}
		copied.Node, copied.Error, copied.Owner = n.Node, remote.Clean(copied.Error), remote.Clean(copied.Owner)
		if d := &copied.Doubt; d.Reason != "" {
			if !msg.Known(SnapshotDoubt(*d).Message().ID) {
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
		copied.Distro = copied.Distro.Clean()
		found = append(found, Copy{Copy: copied})
	}
	return found
}
