// Package replay rolls a snapshot forward with the entries of the members' WALs. etcd's own code applies them, and the
// result is an ordinary snapshot. The snapshot and the WALs are only read.
package replay

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/history"
	"github.com/novatui/novatui/internal/format/raftlog"
	"github.com/novatui/novatui/internal/recovery/lineage"
)

// Job is what a replay needs.
type Job struct {
	// Base is an intact, uncompressed snapshot on this machine.
	Base history.Copy
	WALs []*raftlog.WAL
	// History, if set, is the only one of the WALs that Base may belong to.
	History *lineage.History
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
	// History is the one that was replayed.
	History *lineage.History
	// Warnings say why the replay may have stopped at another moment than its target.
	Warnings []msg.Msg
	// members are set by RunFromBootstrap, in the form of their bucket.
	members map[uint64][]byte
}

// Run writes the new snapshot to a file, which it overwrites. A refusal is a msg.Error.
func Run(ctx context.Context, job Job, path string) (Result, error) {
	h, err := job.findHistory(ctx)
	if err != nil {
		return Result{}, err
	}
	log := h.Log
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
	result, err := p.run(ctx, func(s *store, e raftlog.Entry) (stop bool) {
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
	result.Warnings = p.warnings
	if result.History = h; job.Until.IsZero() {
		result.Missing = log.End.Index - min(log.End.Index, reachable)
	}
	return result, appendHash(path)
}

func (job Job) findHistory(ctx context.Context) (*lineage.History, error) {
	if job.History != nil {
		return job.History, job.History.VerifySnapshot(ctx, job.Base)
	}
	return lineage.Group(job.WALs).MatchSnapshot(ctx, job.Base)
}

// Copy is Run without any entry, for an intact database that no WAL continues.
func Copy(base history.Copy, path string) error {
	err := copyDatabase(base.Path, path)
	if err == nil {
		err = withStore(path, func(s *store) error {
			s.finish(raftlog.EntryID{Term: base.Term, Index: base.Applied})
			return nil
		})
	}
	if err != nil {
		return fmt.Errorf("copying the database: %w", err)
	}
	return appendHash(path)
}

// pass is one walk over the entries after the snapshot, with a fresh copy of it at path.
type pass struct {
	Job
	log  raftlog.Log
	last uint64
	path string
	// warnings are those of resolveTarget.
	warnings []msg.Msg
}

// run calls visit for each entry with a request, until it says to stop before that entry.
func (p pass) run(ctx context.Context, visit func(*store, raftlog.Entry) (stop bool)) (result Result, err error) {
	if err := copyDatabase(p.Base.Path, p.path); err != nil {
		return result, fmt.Errorf("copying the snapshot: %w", err)
	}
	first := p.Base.Applied
	err = withStore(p.path, func(s *store) error {
		result.Last = raftlog.EntryID{Term: p.Base.Term, Index: first}
		var divergence lineage.Divergence
		for e, err := range p.log.ReadRequests(ctx, first+1, p.last) {
			if err != nil {
				return err
			}
			if divergence.Observe(e.Request, s.kv.Rev()) {
				return lineage.Refusal{Reason: lineage.Diverged, Msg: msg.M("replay.diverged", "index", e.Index, "revision", s.kv.Rev())}
			}
			if e.Request != nil && visit(s, e) {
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
