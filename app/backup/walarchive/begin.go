package walarchive

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/lineage"
	"github.com/novatui/novatui/etcdops/data/raftlog"
	"github.com/novatui/novatui/etcdops/nodeops"
)

const (
	// comparedEntries is how many entries two streams have in common. Few are without a request, which has a unique ID.
	comparedEntries = 256
	// maxCandidates is how many of the newest snapshots are considered as the base of a history.
	maxCandidates = 3
	// The pause between snapshots for one base doubles up to these limits. One that was saved in vain takes space.
	maxPauseAfterFailure, maxPauseAfterSave = 5 * time.Minute, 24 * time.Hour
)

// stageStream copies a member's WAL from an index on into a new directory, and indexes it.
func (f *follower) stageStream(ctx context.Context, dir streamDir, n nodeops.NodeFacts, first uint64, was state) (*stream, *raftlog.WAL, state, error) {
	from := source{f.cluster, n}
	names, _, err := from.readPart(ctx, "", 0, 0)
	if err != nil {
		return nil, nil, was, err
	}
	if names = raftlog.SelectSegments(names, first); len(names) == 0 {
		return nil, nil, was, from.wrapError(errors.New("its WAL has no files"))
	}
	if err := os.MkdirAll(dir.path, 0o700); err != nil {
		return nil, nil, was, err
	}
	s := &stream{dir: dir.path, segment: names[0], tail: raftlog.Tail{Needed: dir.from}}
	now, err := f.copyCurrent(ctx, s, n, was)
	if err != nil {
		return nil, nil, was, err
	}
	w, err := raftlog.Scan(ctx, n.Node, dir.path)
	return s, w, now, err
}

// clearStaging returns the directory for what is not verified yet, which does not exist, and a function to remove it.
func (f *follower) clearStaging() (dir string, remove func(), err error) {
	dir = filepath.Join(f.root, stagingName)
	return dir, func() { _ = os.RemoveAll(dir) }, os.RemoveAll(dir) // What stays is removed the next time.
}

func moveDurably(from, to string) error {
	if err := os.Rename(from, to); err != nil {
		return err
	}
	return syncDir(filepath.Dir(to))
}

// switchStream continues the history from a member that has the last committed entries of the archive.
func (f *follower) switchStream(ctx context.Context, n nodeops.NodeFacts) error {
	h := f.current
	last := h.streams[len(h.streams)-1]
	known, err := raftlog.ScanFrom(ctx, h.Node, last.path, h.LastIndex-min(h.LastIndex, 2*comparedEntries))
	if err != nil {
		return err
	}
	staging, remove, err := f.clearStaging()
	if err != nil {
		return err
	}
	defer remove()
	next := nameStream(h.path, last.number+1, max(last.from, known.FindCommitted()))
	s, w, now, err := f.stageStream(ctx, streamDir{path: staging, from: next.from}, n, next.from-min(next.from, comparedEntries), h.state)
	if err != nil {
		return err
	}
	if raftlog.Compare(known, w) != raftlog.Overlapping || w.End().Index < next.from {
		return sourceError{n.Node, raftlog.ErrDiscontinuous}
	}
	if err := moveDurably(staging, next.path); err != nil {
		return err
	}
	s.dir, h.state, h.streams, f.stream = next.path, now, append(h.streams, next), s
	if err := h.writeState(); err != nil {
		return err
	}
	f.setSource(n)
	return nil
}

// baseChoice is the search for the snapshot with which a history begins.
type baseChoice struct {
	// clusterID is the cluster that it is for.
	clusterID string
	// snapshot is the one to try, or zero.
	snapshot etcddb.Copy
	// tried has the names of the files that need no second attempt.
	tried []string
	// savedRevision is that of the last snapshot that was saved for it.
	savedRevision int64
	pause         time.Duration
	notBefore     time.Time
	// failure is why there is no base yet.
	failure error
}

// beginHistory begins with a snapshot that the members' WALs continue: one in the directory, or else a new one.
func (f *follower) beginHistory(ctx context.Context, healthy []nodeops.NodeFacts) error {
	member := healthy[0].Endpoint
	if f.base.clusterID != member.ClusterID {
		f.base = baseChoice{clusterID: member.ClusterID}
		if f.current != nil {
			f.Report(msg.M("archive.broken", "index", f.current.LastIndex))
		}
	}
	for {
		if f.base.snapshot.Path == "" {
			if err := f.chooseBase(ctx, member); err != nil {
				return err
			}
		}
		if err := tryEach(ctx, healthy, f.createHistory); !errors.Is(err, raftlog.ErrDiscontinuous) {
			return err
		}
		f.base.failure = msg.Error{Msg: msg.M("archive.unmatched", "path", f.base.snapshot.Path)}
		f.base.snapshot = etcddb.Copy{}
	}
}

func (f *follower) chooseBase(ctx context.Context, member nodeops.EndpointFacts) error {
	b := &f.base
	if b.snapshot = f.findBase(ctx, member); b.snapshot.Path != "" {
		return nil
	}
	// A snapshot is matched with a WAL by its last writes. A WAL that has none yet must get some first.
	if time.Now().Before(b.notBefore) || b.savedRevision == member.Revision && b.failure != nil {
		return b.failure
	}
	saved, err := f.saveSnapshot(ctx)
	limit := maxPauseAfterFailure
	if b.failure = err; err == nil {
		b.snapshot, b.tried, b.savedRevision, limit = saved, append(b.tried, filepath.Base(saved.Path)), saved.Revision, maxPauseAfterSave
	}
	b.pause = min(max(f.Interval, 2*b.pause), limit)
	b.notBefore = time.Now().Add(b.pause)
	return err
}

// findBase returns a snapshot in the directory that may be of a member's history and belongs to no archived one, or zero.
func (f *follower) findBase(ctx context.Context, member nodeops.EndpointFacts) etcddb.Copy {
	files, _ := listSnapshotFiles(f.Dir) // Saving one reports what is wrong with the directory.
	archived, _ := readArchive(f.root)
	for _, file := range files[:min(len(files), maxCandidates)] {
		if slices.Contains(f.base.tried, file.Name()) || filepath.Ext(file.Name()) != ".db" {
			continue
		}
		f.base.tried = append(f.base.tried, file.Name())
		x, err := etcddb.InspectLocal(ctx, f.Scratch, filepath.Join(f.Dir, file.Name()))
		usable := err == nil && x.Problem == "" && x.Doubt.Reason == "" && x.Packing == etcddb.Plain
		if usable && locateSnapshot(x.Copy).mayPrecede(locateMember(member)) && !slices.ContainsFunc(archived, func(h historyDir) bool { return h.continues(x.Copy) }) {
			return x.Copy
		}
	}
	return etcddb.Copy{}
}

func locateMember(e nodeops.EndpointFacts) position {
	return position{e.Kubernetes.UID, e.Applied, e.Revision}
}

// createHistory copies a member's WAL, and keeps it if it continues the base.
func (f *follower) createHistory(ctx context.Context, n nodeops.NodeFacts) error {
	base := f.base.snapshot
	if _, err := os.Stat(base.Path); err != nil {
		f.base = baseChoice{clusterID: f.base.clusterID}
		return err
	}
	staging, remove, err := f.clearStaging()
	if err != nil {
		return err
	}
	defer remove()
	h := historyDir{path: staging, state: state{Schema: stateSchema, ClusterID: n.Endpoint.ClusterID, Base: locateSnapshot(base), BaseSavedAt: base.Modified}}
	s, w, now, err := f.stageStream(ctx, nameStream(staging, 1, base.Applied), n, lineage.FindFirstNeeded(base), h.state)
	if err != nil {
		return err
	}
	if _, err := lineage.Group([]*raftlog.WAL{w}).MatchSnapshot(ctx, base); errors.As(err, new(msg.Error)) {
		return sourceError{n.Node, raftlog.ErrDiscontinuous}
	} else if err != nil {
		return err
	}
	h.state = now
	if err := h.writeState(); err != nil {
		return err
	}
	if h.path, err = nameNextHistory(f.root); err != nil {
		return err
	}
	if err := moveDurably(staging, h.path); err != nil {
		return err
	}
	h.streams = []streamDir{nameStream(h.path, 1, base.Applied)}
	s.dir, f.current, f.stream = h.streams[0].path, &h, s
	f.cluster.RememberSnapshot(base)
	f.Report(msg.M("archive.begun", "path", base.Path))
	f.setSource(n)
	return nil
}

func nameNextHistory(root string) (string, error) {
	names, err := listHistoryNames(root)
	last := 0
	if len(names) > 0 {
		last, _ = strconv.Atoi(names[len(names)-1]) // It has eight digits.
	}
	return filepath.Join(root, fmt.Sprintf("%08d", last+1)), err
}
