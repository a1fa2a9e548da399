// Package replay rolls a snapshot forward with the entries of the members' WALs. etcd's own code applies them, and the
// result is an ordinary snapshot. The snapshot and the WALs are only read.
package replay

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/history"
	"github.com/novatui/novatui/internal/raftlog"
)

// Job is what a replay needs.
type Job struct {
	// Base is an intact, uncompressed snapshot on this machine.
	Base history.Copy
	WALs []*raftlog.WAL
	// Until is zero for the end of the log.
	Until Target
	// Progress, if set, is called with the number of entries that are done.
	Progress func(done, total uint64)
	// OnVersion, if set, is called with each version of an object other than an Event or a Lease, in their order.
	OnVersion func(Version)
}

// Result is what a replay has reached.
type Result struct {
	// Last is the last entry in the new snapshot, and Revision its revision.
	Last     raftlog.EntryID
	Revision int64
	// Missing counts the entries that the replay should have reached, but which begin with one that no WAL has.
	Missing uint64
	// Used are the WALs of the snapshot's cluster.
	Used []*raftlog.WAL
}

// CountIntact returns the number of members whose WAL was read to its end. Every acknowledged write is in the WALs of a
// majority, so none is lost if these are one and nothing is Missing.
func (r Result) CountIntact() int {
	members := map[uint64]bool{}
	for _, w := range r.Used {
		if !w.EndLost {
			members[w.MemberID] = true
		}
	}
	return len(members)
}

// Run writes the new snapshot to a file, which it overwrites. A refusal is a msg.Error.
func Run(ctx context.Context, job Job, path string) (Result, error) {
	log, used, err := chooseLog(ctx, job.Base, job.WALs)
	if err != nil {
		return Result{}, err
	}
	p := pass{Job: job, log: log, path: path}
	_, p.last = log.FindSpan(job.Base.Applied)
	reachable := p.last
	if err := p.resolveTarget(ctx); err != nil {
		return Result{}, err
	}
	apply, err := newApplier(ctx, job, path)
	if err != nil {
		return Result{}, err
	}
	result, err := p.run(ctx, func(s *store, e entry) (stop bool) {
		if p.Until.Revision > 0 && s.kv.Rev() >= p.Until.Revision {
			return true
		}
		apply(s, e)
		return false
	})
	if err != nil {
		return Result{}, err
	}
	if result.Revision < p.Until.Revision {
		return Result{}, msg.Error{Msg: msg.M("replay.revision-after", "revision", p.Until.Revision, "last", result.Revision)}
	}
	if result.Used = used; job.Until.IsZero() {
		result.Missing = log.End.Index - min(log.End.Index, reachable)
	}
	return result, appendHash(path)
}

// chooseLog returns the log that continues a snapshot. Nodes may hold the WALs of several clusters, such as an empty one
// that was bootstrapped after the disaster.
func chooseLog(ctx context.Context, base history.Copy, wals []*raftlog.WAL) (raftlog.Log, []*raftlog.WAL, error) {
	var refusal error
	var furthest uint64
	for _, group := range groupByCluster(wals) {
		log, err := raftlog.Merge(group)
		if conflict := new(raftlog.ConflictError); errors.As(err, &conflict) {
			return log, nil, msg.Error{Msg: msg.M("replay.conflict", "one", conflict.Names[0], "other", conflict.Names[1], "index", conflict.Index)}
		}
		if err = verifyHistory(ctx, base, log); err == nil || !errors.As(err, new(msg.Error)) {
			return log, group, err
		}
		if log.End.Index > furthest {
			refusal, furthest = err, log.End.Index
		}
	}
	return raftlog.Log{}, nil, cmp.Or(refusal, error(msg.Error{Msg: msg.M("replay.no-wal")}))
}

// groupByCluster leaves out a WAL whose cluster ID could not be read, unless there is no other.
func groupByCluster(wals []*raftlog.WAL) (groups [][]*raftlog.WAL) {
	known := slices.DeleteFunc(slices.Clone(wals), func(w *raftlog.WAL) bool { return w.ClusterID == 0 })
	if len(known) == 0 {
		return slices.Collect(slices.Chunk(wals, 1))
	}
	for _, w := range known {
		if i := slices.IndexFunc(groups, func(g []*raftlog.WAL) bool { return g[0].ClusterID == w.ClusterID }); i >= 0 {
			groups[i] = append(groups[i], w)
		} else {
			groups = append(groups, []*raftlog.WAL{w})
		}
	}
	return groups
}

// pass is one walk over the entries after the snapshot, with a fresh copy of it at path.
type pass struct {
	Job
	log  raftlog.Log
	last uint64
	path string
}

// run calls visit for each entry with a request, until it says to stop before that entry.
func (p pass) run(ctx context.Context, visit func(*store, entry) (stop bool)) (result Result, err error) {
	if err := copyDatabase(p.Base.Path, p.path); err != nil {
		return result, fmt.Errorf("copying the snapshot: %w", err)
	}
	first := p.Base.Applied
	err = withStore(p.path, func(s *store) error {
		result.Last = raftlog.EntryID{Term: p.Base.Term, Index: first}
		for e, err := range readEntries(ctx, p.log, first+1, p.last) {
			if err != nil {
				return err
			}
			if e.request != nil && visit(s, e) {
				break
			}
			if result.Last = e.EntryID; p.Progress != nil {
				p.Progress(e.Index-first, p.last-first)
			}
		}
		s.finish(result.Last)
		result.Revision = s.kv.Rev()
		return nil
	})
	return result, err
}

// copyDatabase copies a snapshot without the hash at its end. A database is a multiple of a sector long.
func copyDatabase(from, to string) error {
	const sector = 512
	source, err := os.Open(from)
	if err != nil {
		return err
	}
	defer func() { _ = source.Close() }()
	info, err := source.Stat()
	if err != nil {
		return err
	}
	target, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	_, err = io.CopyN(target, source, info.Size()/sector*sector)
	return errors.Join(err, target.Close())
}

// appendHash turns a database into a snapshot.
func appendHash(path string) error {
	file, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	hash := sha256.New()
	if _, err = io.Copy(hash, file); err == nil {
		_, err = file.Write(hash.Sum(nil))
	}
	if err = errors.Join(err, file.Sync(), file.Close()); err != nil {
		return fmt.Errorf("writing the snapshot's hash: %w", err)
	}
	return nil
}
