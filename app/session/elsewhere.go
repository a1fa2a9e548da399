package session

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/download"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/engine/onnodes"
)

// maxFetched is how many runs are fetched from the nodes to be listed: the
// newest. Nobody leaves more than one or two unfinished.
const maxFetched = 10

// Elsewhere is what the nodes know of this cluster's runs beyond this machine.
type Elsewhere struct {
	Found  map[string]engine.Found
	Holder *engine.LockedError // of the cluster now
	Failed map[string]error    // nodes that could not be asked
	// Bad are the runs of which no copy can be used.
	Bad map[string]error
	// closed has the runs of which a node says that they were closed.
	closed map[string]bool
}

// LookElsewhere asks the given nodes for runs that this machine does not have,
// or has less of, and for who holds the cluster. only is a run to ask for;
// empty: the unfinished ones.
func (r RunStore) LookElsewhere(ctx context.Context, nodes []remote.Node, only string) Elsewhere {
	h := Elsewhere{Found: map[string]engine.Found{}, Bad: map[string]error{}, closed: map[string]bool{}}
	listed, failed := r.list(ctx, nodes)
	h.Failed = failed
	asked := slices.DeleteFunc(slices.Clone(nodes), func(n remote.Node) bool { return failed[n.Name] != nil })
	if len(asked) == 0 {
		return h
	}
	h.Holder, _ = r.newLease(asked, false).Holder(ctx)
	if h.Holder != nil && h.Holder.Ours {
		_, isAlive := engine.LocalLease{Dir: r.dirs.Runs()}.Holder(r.cluster.Name) // It proves at once what a heartbeat shows in 30s.
		h.Holder.Stale = !isAlive
	}
	byRun := groupByRun(asked, listed)
	var ids []string
	for id, at := range byRun {
		h.closed[id] = slices.ContainsFunc(at, func(c copyAt) bool { return c.LastType == string(engine.RunOvertaken) })
		if (only == "" || id == only) && r.wanted(id, at, only != "") {
			ids = append(ids, id)
		}
	}
	slices.SortFunc(ids, func(a, b string) int { return strings.Compare(b, a) }) // they begin with a time
	for _, id := range ids[:min(len(ids), maxFetched)] {
		found, err := r.fetch(ctx, id, byRun[id])
		if err != nil {
			h.Bad[id] = err
			continue
		}
		h.Found[id] = found
	}
	r.addRollbacks(ctx, h, byRun, only)
	return h
}

// addRollbacks adds the other machines' rollbacks of the named run, or of the unfinished ones. A run's own journal does
// not say that it was rolled back, so it would be offered for a resume.
func (r RunStore) addRollbacks(ctx context.Context, h Elsewhere, byRun map[string][]copyAt, only string) {
	ids := slices.DeleteFunc(slices.Sorted(maps.Keys(byRun)), func(id string) bool {
		_, fetched := h.Found[id]
		return fetched || !isOf(id, nodeops.ProcedureRollback) || !r.wanted(id, byRun[id], true)
	})
	if len(ids) == 0 {
		return
	}
	local, _ := engine.Runs(r.dirs.Runs()) // What cannot be read cannot be resumed.
	open := map[string]bool{}
	for _, run := range h.Merge(local) {
		if run.ID == only || only == "" && run.Resumable && run.Cluster == r.cluster.Name {
			open[run.ID] = true
		}
	}
	for _, id := range slices.Backward(ids) {
		if !slices.ContainsFunc(slices.Collect(maps.Keys(open)), func(run string) bool { return mayFollow(id, run) }) {
			continue
		}
		found, err := r.fetch(ctx, id, byRun[id])
		if err != nil && found.Info.Undoes == "" {
			h.Bad[id] = err
		} else if open[found.Info.Undoes] && found.Info.Begun {
			h.Found[id] = found
			delete(open, found.Info.Undoes)
		}
	}
}

// wanted: a run that is unknown here and not done (or asked for by its name), or
// of which the nodes know more than this machine.
func (r RunStore) wanted(id string, at []copyAt, named bool) bool {
	longest := slices.MaxFunc(at, func(a, b copyAt) int { return int(a.JournalBytes - b.JournalBytes) })
	size, known := engine.JournalSize(r.dirs.Runs(), id)
	if known {
		return longest.JournalBytes > size
	}
	ended := []string{string(engine.RunDone), string(engine.RunOvertaken)}
	return named || !slices.Contains(ended, longest.LastType)
}

// Merge puts what the nodes know into a list of this machine's runs, newest
// first.
func (h Elsewhere) Merge(runs []engine.RunInfo) []engine.RunInfo {
	all := slices.Clone(runs)
	for id, f := range h.Found {
		i := slices.IndexFunc(all, func(r engine.RunInfo) bool { return r.ID == id })
		switch {
		case i < 0:
			all = append(all, f.Info)
		case f.Info.Events > all[i].Events && !all[i].Active:
			all[i] = f.Info
		}
	}
	for i := range all { // also where this machine has as much of it as the nodes
		if h.closed[all[i].ID] && all[i].Resumable { // The machine that closed it may have had less of its journal.
			all[i].Overtaken, all[i].Resumable = true, false
		}
		if held := h.Holder; held != nil && !held.Ours && !held.Stale && held.Holder.Run == all[i].ID {
			all[i].Active, all[i].Resumable, all[i].Outcome, all[i].Holder = true, false, "", held
		}
	}
	slices.SortStableFunc(all, func(a, b engine.RunInfo) int { return b.Started.Compare(a.Started) })
	engine.MarkUndone(all)
	return all
}

// Adopt puts a run that the nodes know better than this machine among those of
// this machine, unless it was rolled back. Somebody else who is at it is named before anything is written.
func (r RunStore) Adopt(ctx context.Context, h Elsewhere, id string, takeOver bool) error {
	if err := h.checkNotUndone(id, takeOver); err != nil {
		return err
	}
	return r.adoptRun(ctx, h, id, takeOver)
}

func (r RunStore) adoptRun(ctx context.Context, h Elsewhere, id string, takeOver bool) error {
	f, ok := h.Found[id]
	if !ok {
		return nil
	}
	if held := h.Holder; held != nil && !held.Ours && (!held.Stale || !takeOver) {
		return fmt.Errorf("run %s: %w", id, held)
	}
	if err := engine.Adopt(ctx, r.dirs.Runs(), f); err != nil {
		return fmt.Errorf("taking run %s from the nodes: %w", id, err)
	}
	return nil
}

// checkNotUndone refuses a run that another machine has rolled back or, unless it is taken over, may have.
func (h Elsewhere) checkNotUndone(id string, takeOver bool) error {
	for by, f := range h.Found {
		if id != "" && f.Info.Undoes == id && f.Info.Begun {
			return &engine.RolledBackError{Run: id, By: by, Done: f.Info.Outcome == engine.OutcomeDone}
		}
	}
	for by := range h.Bad {
		if isOf(by, nodeops.ProcedureRollback) && mayFollow(by, id) && !takeOver {
			return fmt.Errorf("%w: %w", engine.ErrRefused, msg.Error{Msg: msg.M("rollback.unread", "run", id, "by", by)})
		}
	}
	return nil
}

// copiesPatience bounds asking the nodes which runs they have copies of.
const copiesPatience = 10 * time.Second

// newLease returns the cluster's lease, on which only some nodes have a say.
func (r RunStore) newLease(voters []remote.Node, takeOver bool) engine.NodeLease {
	l := engine.NodeLease{
		Local:  engine.LocalLease{Dir: r.dirs.Runs()},
		Keeper: onnodes.Leases{Conns: r.conns, Nodes: r.cluster.Nodes}, TakeOver: takeOver,
	}
	for _, n := range voters {
		l.Nodes = append(l.Nodes, n.Name)
	}
	return l
}

// list asks the given nodes at once which runs they have copies of; an error
// a node that cannot be asked.
func (r RunStore) list(ctx context.Context, nodes []remote.Node) (found map[string][]onnodes.Mirrored, failed map[string]error) {
	found, failed = map[string][]onnodes.Mirrored{}, map[string]error{}
	ctx, cancel := context.WithTimeout(ctx, copiesPatience)
	defer cancel()
	var mu sync.Mutex
	for i, err := range remote.Each(nodes, func(_ int, n remote.Node) error {
		out, err := runCommand(ctx, r.conns, n.Name, "asking for copies of runs", onnodes.Place{Node: n}.MirrorList(), remote.Streams{})
		if err != nil {
			return err
		}
		mu.Lock()
		defer mu.Unlock()
		found[n.Name] = onnodes.ParseMirrored(out)
		return nil
	}) {
		if err != nil {
			failed[nodes[i].Name] = err
		}
	}
	return found, failed
}

// addRunDirs adds to facts the run folders that were made on the nodes after
// these were looked at: those with the copies of the plan's runs. A node that was silent then is
// not waited for once more.
func (r RunStore) addRunDirs(ctx context.Context, f etcdops.Facts, plan engine.Plan) etcdops.Facts {
	found, _ := r.list(ctx, slices.DeleteFunc(slices.Clone(r.cluster.Nodes), func(node remote.Node) bool {
		n, looked := f.NodeByName(node.Name)
		return looked && !n.Reachable
	}))
	f.Nodes = slices.Clone(f.Nodes)
	for i := range f.Nodes {
		n := &f.Nodes[i]
		for _, m := range found[n.Node] {
			dir := nodeops.Host{Facts: *n}.RunDir(m.Tag)
			if m.Tag == plan.Tag && !slices.Contains(n.Runs, dir) {
				n.Runs = append(slices.Clone(n.Runs), dir)
			}
		}
	}
	return f
}

// copyAt is a copy of a run on a node, not fetched yet.
type copyAt struct {
	node remote.Node
	onnodes.Mirrored
}

// groupByRun returns the listed copies of each run, in the order of the nodes.
func groupByRun(nodes []remote.Node, listed map[string][]onnodes.Mirrored) map[string][]copyAt {
	byRun := map[string][]copyAt{}
	for _, n := range nodes {
		for _, m := range listed[n.Name] {
			byRun[m.Run] = append(byRun[m.Run], copyAt{n, m})
		}
	}
	return byRun
}

// fetch reads a run's copies from its nodes and finds the newest. It refuses a run of another cluster.
func (r RunStore) fetch(ctx context.Context, id string, at []copyAt) (engine.Found, error) {
	copies := make([]engine.Copy, len(at))
	for i, err := range remote.Each(at, func(i int, c copyAt) error {
		copies[i].Node = c.node.Name
		var errPlan, errJournal error
		copies[i].Plan, errPlan = r.fetchFile(ctx, c, "plan.json")
		copies[i].Journal, errJournal = r.fetchFile(ctx, c, "journal.jsonl")
		return errors.Join(errPlan, errJournal)
	}) {
		if err != nil { // what is not whole is no copy
			copies[i].Plan, copies[i].Journal = nil, nil
		}
	}
	found, err := engine.Newest(r.dirs.Runs(), id, copies)
	if err != nil {
		return found, err
	}
	return found, checkOurs(r.cluster, found.Plan)
}

var errCopyTooLarge = errors.New("the copy is too large")

// fetchFile returns one byte more than a copy may have if the file is too large, so that engine.Newest says so.
func (r RunStore) fetchFile(ctx context.Context, c copyAt, file string) ([]byte, error) {
	const limit = engine.MaxCopy + 1
	cmd, err := onnodes.Place{Node: c.node}.MirrorFetch(c.Tag, c.Run, file, limit)
	if err != nil {
		return nil, err
	}
	conn, err := r.conns.Conn(ctx, c.node.Name)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, cmd.Timeout)
	defer cancel()
	var out bytes.Buffer
	_, err = download.Copy(ctx, conn, download.Request{Node: c.node.Name, Command: cmd, Limit: limit, TooLarge: errCopyTooLarge}, &out)
	if err != nil && !errors.Is(err, errCopyTooLarge) {
		return nil, fmt.Errorf("fetching %s of run %s: %w", file, c.Run, err)
	}
	return out.Bytes(), nil
}

// isOf reports whether the ID of a run names a procedure.
func isOf(id string, p nodeops.Procedure) bool { return engine.IsRunOf(id, string(p)) }

// mayFollow reports whether a run may have begun after another. Their IDs begin with the times of two machines, whose
// clocks may differ by a time zone.
func mayFollow(id, other string) bool {
	parse := func(id string) (time.Time, error) {
		return time.Parse(engine.TagLayout, id[:min(len(id), len(engine.TagLayout))])
	}
	began, err := parse(id)
	otherBegan, otherErr := parse(other)
	return id != other && (err != nil || otherErr != nil || otherBegan.Sub(began) < 24*time.Hour)
}

// ListUnfinished returns the runs, here or on the nodes, that are under way or still worth a resume.
func (r RunStore) ListUnfinished(h Elsewhere) []engine.RunInfo {
	return Underway(h.Merge(r.Resumable()))
}
