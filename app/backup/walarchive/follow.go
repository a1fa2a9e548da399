package walarchive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/collect"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/raftlog"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
)

// MaxInterval is the longest time between two copies.
const MaxInterval = time.Minute

// Cluster is what Follow needs of a session.
type Cluster interface {
	collect.Conns
	CollectFacts(context.Context) (etcdops.Facts, error)
	PollEndpoint(context.Context, nodeops.NodeFacts) nodeops.EndpointFacts
	// RememberSnapshot makes a diagnosis find the snapshot's directory.
	RememberSnapshot(etcddb.Copy)
}

// Options configure Follow. Its functions may be called concurrently, except Save with itself.
type Options struct {
	// Dir has the snapshots, and is absolute. Name is that of the cluster, fit for a file.
	Dir, Name string
	// Scratch is the directory below which a compressed snapshot is unpacked while it is read.
	Scratch  string
	Interval time.Duration
	// KeepDays is how far back snapshots and entries reach. With 0, snapshots stay for ever.
	KeepDays int
	// Save writes a new snapshot to Dir, and deletes those that have expired.
	Save func(context.Context) (etcddb.Copy, error)
	// Report gets the events, and Warn each failure that differs from the one before.
	Report func(msg.Msg)
	Warn   func(error)
}

type follower struct {
	Options
	cluster Cluster
	root    string
	// probing keeps the copying and the upkeep from collecting facts at once.
	probing sync.Mutex

	// current is the last history and stream its last stream; both are nil until they are read.
	current *historyDir
	stream  *stream
	// node is the source of the stream while copying works.
	node *nodeops.NodeFacts
	base baseChoice
}

// Follow copies new WAL entries into a directory until the context ends, which is no error. Failures of the cluster
// or the disk are reported, and it tries again.
func Follow(ctx context.Context, cluster Cluster, o Options) error {
	f := &follower{Options: o, cluster: cluster, root: filepath.Join(o.Dir, rootPrefix+o.Name)}
	lock, err := lockArchive(f.root)
	if err != nil {
		return err
	}
	defer func() { _ = lock.Close() }()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	// Reading and saving snapshots takes minutes, in which the copying must go on.
	return errors.Join(remote.Each([]func(context.Context) error{f.copyEntries, newUpkeep(f).run}, func(_ int, step func(context.Context) error) error {
		defer stop()
		return f.repeat(ctx, lock, step)
	})...)
}

// fatalError ends Follow.
type fatalError struct{ msg.Msg }

func (e fatalError) Error() string { return msg.Error{Msg: e.Msg}.Error() }

func (f *follower) repeat(ctx context.Context, lock *os.File, step func(context.Context) error) error {
	ticker := time.NewTicker(f.Interval)
	defer ticker.Stop()
	for warned := ""; ; {
		err := cmp.Or(f.checkLock(lock), ctx.Err())
		if err == nil {
			err = step(ctx)
		}
		var fatal fatalError
		switch {
		case errors.As(err, &fatal):
			return msg.Error{Msg: fatal.Msg}
		case ctx.Err() != nil:
			return nil
		case err == nil:
			warned = ""
		case err.Error() != warned:
			warned = err.Error()
			f.Warn(err)
		}
		select {
		case <-ctx.Done():
			return nil
		case <-ticker.C:
		}
	}
}

// lockArchive creates an archive if there is none. The kernel releases the lock when the process ends.
func lockArchive(root string) (*os.File, error) {
	if err := os.Mkdir(root, 0o700); err != nil && !errors.Is(err, fs.ErrExist) {
		return nil, fmt.Errorf("creating the WAL archive: %w", err)
	}
	lock, err := os.OpenFile(filepath.Join(root, lockName), os.O_RDWR|os.O_CREATE|unix.O_NOFOLLOW, 0o600)
	if err != nil {
		return nil, fmt.Errorf("locking the WAL archive: %w", err)
	}
	switch err = unix.Flock(int(lock.Fd()), unix.LOCK_EX|unix.LOCK_NB); { //nolint:gosec // It is a descriptor.
	case errors.Is(err, unix.EWOULDBLOCK):
		err = fmt.Errorf("%w: %w", engine.ErrLocked, msg.Error{Msg: msg.M("archive.locked", "path", root)})
	case err != nil:
		err = fmt.Errorf("locking the WAL archive: %w", err)
	default:
		err = syncDir(filepath.Dir(root))
	}
	if err != nil {
		return nil, errors.Join(err, lock.Close())
	}
	return lock, nil
}

// checkLock notices an archive that was deleted or unmounted. Another follower could lock the one in its place.
func (f *follower) checkLock(lock *os.File) error {
	held, heldErr := lock.Stat()
	named, err := os.Stat(lock.Name())
	if errors.Is(err, fs.ErrNotExist) || err == nil && heldErr == nil && !os.SameFile(held, named) {
		return fatalError{msg.M("archive.gone", "path", f.root)}
	}
	return err
}

// copyEntries is one pass. While all is well, it costs one member four requests and a read of its WAL.
func (f *follower) copyEntries(ctx context.Context) (err error) {
	if f.node != nil {
		err = f.extendStream(ctx, *f.node)
	}
	if f.node == nil || isOfSource(err) {
		f.node = nil
		err = f.findSource(ctx)
	}
	if err != nil {
		f.node = nil
	}
	if errors.Is(err, fs.ErrNotExist) { // A part of the archive was deleted.
		f.current, f.stream = nil, nil
	}
	return err
}

func isOfSource(err error) bool { return errors.As(err, new(sourceError)) }

// findSource continues the last stream, or else the last history from another member, or else begins a history.
func (f *follower) findSource(ctx context.Context) error {
	facts, err := f.collectFacts(ctx)
	if err == nil {
		err = f.resumeHistory()
	}
	if err != nil {
		return err
	}
	if err := f.resumeSource(ctx, facts); !isOfSource(err) {
		return err
	}
	healthy := listSources(facts)
	if len(healthy) == 0 {
		return msg.Error{Msg: msg.M("archive.no-member")}
	}
	if f.current != nil {
		if err := tryEach(ctx, healthy, f.switchStream); !errors.Is(err, raftlog.ErrDiscontinuous) {
			return err
		}
	}
	return f.beginHistory(ctx, healthy)
}

func (f *follower) collectFacts(ctx context.Context) (etcdops.Facts, error) {
	f.probing.Lock()
	defer f.probing.Unlock()
	facts, err := f.cluster.CollectFacts(ctx)
	if platform := facts.Platform(); err == nil && platform.Traits().Operated {
		return facts, fatalError{msg.M("archive.platform", "platform", string(platform))}
	}
	return facts, err
}

func (f *follower) saveSnapshot(ctx context.Context) (etcddb.Copy, error) {
	f.probing.Lock()
	defer f.probing.Unlock()
	return f.Save(ctx)
}

// resumeHistory reads the last history, if there is one. One that cannot be read is left alone.
func (f *follower) resumeHistory() error {
	if f.current != nil {
		return nil
	}
	all, _ := readArchive(f.root)
	if len(all) == 0 {
		return nil
	}
	last := all[len(all)-1]
	s, err := resumeStream(last.streams[len(last.streams)-1])
	if err != nil {
		return fmt.Errorf("reading the WAL archive: %w", err)
	}
	f.current, f.stream = &last, s
	return nil
}

// resumeSource copies from the node of the last stream. Without a quorum, that still saves the last entries.
func (f *follower) resumeSource(ctx context.Context, facts etcdops.Facts) error {
	i := slices.IndexFunc(facts.Nodes, func(n nodeops.NodeFacts) bool {
		return f.current != nil && n.Node == f.current.Node && n.Reachable && n.WAL.Exists
	})
	if i < 0 {
		return sourceError{err: errUnhealthy}
	}
	n := facts.Nodes[i]
	if !n.Endpoint.Healthy {
		return cmp.Or(f.stream.copyNew(ctx, source{f.cluster, n}, toTheEnd), error(sourceError{n.Node, errUnhealthy}))
	}
	if err := f.extendStream(ctx, n); err != nil {
		return err
	}
	f.setSource(n)
	return nil
}

func (f *follower) setSource(n nodeops.NodeFacts) {
	f.node, f.base = &n, baseChoice{}
	f.Report(msg.M("archive.following", "node", n.Node, "index", f.current.LastIndex, "path", f.current.path))
}

// listSources returns the nodes of healthy members, with the leader last: it has more to do.
func listSources(facts etcdops.Facts) (nodes []nodeops.NodeFacts) {
	for _, isLeader := range []bool{false, true} {
		for _, n := range facts.Nodes {
			if n.Reachable && n.Endpoint.Healthy && n.WAL.Exists && n.Endpoint.IsLeader() == isLeader {
				nodes = append(nodes, n)
			}
		}
	}
	return nodes
}

// tryEach stops at the first node that succeeds, and at an error of this machine.
func tryEach(ctx context.Context, nodes []nodeops.NodeFacts, try func(context.Context, nodeops.NodeFacts) error) (failures error) {
	for _, n := range nodes {
		err := try(ctx, n)
		if !isOfSource(err) {
			return err
		}
		failures = errors.Join(failures, err)
	}
	return failures
}

var errUnhealthy = errors.New("the member is not healthy")

// copyCurrent copies from a member that serves a linearizable read, and so has every write that was acknowledged
// before. It returns the state with that time. A WAL that merely does not grow would prove nothing.
func (f *follower) copyCurrent(ctx context.Context, s *stream, n nodeops.NodeFacts, was state) (state, error) {
	from, at := source{f.cluster, n}, time.Now().UTC()
	member := f.cluster.PollEndpoint(ctx, n)
	if member.Healthy { // A poll has the index from before its read, for which the member may have had to catch up.
		member = f.cluster.PollEndpoint(ctx, n)
	}
	switch {
	case !member.Healthy:
		return was, from.wrapError(errUnhealthy)
	case member.ClusterID != was.ClusterID:
		return was, from.wrapError(raftlog.ErrDiscontinuous)
	}
	if err := s.copyNew(ctx, from, raftlog.EntryID{Term: member.RaftTerm, Index: member.Applied}); err != nil {
		return was, err
	}
	if s.tail.Last < member.Applied { // It is corrupt, or not the WAL that the member writes.
		return was, from.wrapError(raftlog.ErrDiscontinuous)
	}
	was.Node, was.LastIndex, was.CopiedAt = n.Node, s.tail.Last, at
	return was, nil
}

func (f *follower) extendStream(ctx context.Context, n nodeops.NodeFacts) (err error) {
	if f.current.state, err = f.copyCurrent(ctx, f.stream, n, f.current.state); err != nil {
		return err
	}
	return f.current.writeState()
}
