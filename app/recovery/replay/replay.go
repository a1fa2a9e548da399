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
	"github.com/novatui/novatui/etcdops/data/ancestry"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/lineage"
	"github.com/novatui/novatui/etcdops/data/raftlog"
)

// Job is what a replay needs.
type Job struct {
	// Base is an intact, uncompressed snapshot on this machine.
	Base etcddb.Copy
	WALs []*raftlog.WAL
	// History, if set, is the only one of the WALs that Base may belong to.
	History *lineage.History
	// Restores are the cluster's, the oldest first. They prove which snapshot the log of a restored cluster continues.
	Restores []ancestry.Restore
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
	// Base is the job's. If the log began with its restore, it has the revision and the position that it got then.
	Base     etcddb.Copy
	Restored bool
	// Missing counts the entries that the replay should have reached, but which begin with one that no WAL has.
	Missing uint64
	// Disputed counts the transactions that were refused, and that the cluster's older etcd may have applied.
	Disputed int
	// History is the one that was replayed.
	History *lineage.History
	// Warnings say why the replay may have stopped at another moment than its target.
	Warnings []msg.Msg
	// members are set by RunFromBootstrap, in the form of their bucket.
	members map[uint64][]byte
}

// Run writes the new snapshot to a file, which it overwrites. A refusal is a msg.Error.
func Run(ctx context.Context, job Job, path string) (Result, error) {
	p, err := job.choosePass(ctx, path)
	if err != nil {
		return Result{}, err
	}
	apply, err := newApplier(ctx, p.Job, path)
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
	result.Warnings, result.Base, result.Restored = p.warnings, p.Base, p.restore != nil
	if result.History = p.history; job.Until.IsZero() {
		result.Missing = p.log.End.Index - min(p.log.End.Index, p.last)
	}
	return result, MakeSnapshot(path)
}

// Verify returns nil if the WALs continue the base, up to whichever point, and otherwise the refusal of Run. It may
// overwrite a scratch file.
func Verify(ctx context.Context, job Job, scratch string) error {
	job.Until = Target{}
	_, err := job.choosePass(ctx, scratch)
	return err
}

// choosePass returns the pass over the newest history that leads from the base to the target. A point before a restore
// is in the history that the restore has replaced.
func (job Job) choosePass(ctx context.Context, path string) (chosen pass, err error) {
	var missed, failed error
	try := func(h *lineage.History) (err error) {
		if chosen, err = (pass{Job: job, history: h, log: h.Log, path: path}).fit(ctx); err != nil {
			return err
		}
		_, chosen.last = h.Log.FindSpan(chosen.Base.Applied)
		failed = chosen.resolveTarget(ctx)
		refusal, _ := errors.AsType[lineage.Refusal](failed)
		if chosen.restore != nil && slices.Contains([]lineage.Reason{lineage.RevisionBefore, lineage.TimeBefore, lineage.NotDeleted}, refusal.Reason) {
			missed = cmp.Or(missed, failed)
			return failed
		}
		return nil
	}
	if job.History != nil {
		err = try(job.History)
	} else {
		_, err = lineage.Group(job.WALs).Match(try)
	}
	if err != nil {
		return chosen, cmp.Or(ctx.Err(), missed, err)
	}
	return chosen, failed
}

// fit returns the pass from where its history continues the base, or a refusal.
func (p pass) fit(ctx context.Context) (pass, error) {
	unmatched := p.history.VerifySnapshot(ctx, p.Base)
	refusal, refused := errors.AsType[lineage.Refusal](unmatched)
	if !refused {
		return p, unmatched
	}
	first, _ := p.log.FindSpan(p.Base.Applied)
	fitted, proved, err := p.fitRestored(ctx, refusal.Reason == lineage.NoWrites && first == 1 && lineage.FindFirstNeeded(p.Base) == 0)
	if proved || err != nil {
		return fitted, err
	}
	return p, unmatched
}

// Copy is Run without any entry, for an intact database that no WAL continues.
func Copy(base etcddb.Copy, path string) error {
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
	return MakeSnapshot(path)
}

// pass is one walk over the entries after the snapshot, with a fresh copy of it at path.
type pass struct {
	Job
	history *lineage.History
	log     raftlog.Log
	last    uint64
	path    string
	// restore is set if the log began with a restore of the snapshot. Base then describes the edited copy.
	restore *restoreEdit
	// warnings are those of resolveTarget.
	warnings []msg.Msg
}

// openCopy opens a fresh copy of the snapshot.
func (p pass) openCopy(use func(*store) error) error {
	err := copyDatabase(p.Base.Path, p.path)
	if err == nil && p.restore != nil {
		err = p.restore.write(p.path, p.Base.Revision)
	}
	if err != nil {
		return fmt.Errorf("copying the snapshot: %w", err)
	}
	return withStore(p.path, use)
}

// run calls visit for each entry with a request, until it says to stop before that entry.
func (p pass) run(ctx context.Context, visit func(*store, raftlog.Entry) (stop bool)) (result Result, err error) {
	first := p.Base.Applied
	err = p.openCopy(func(s *store) error {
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
		result.Revision, result.Disputed = s.kv.Rev(), s.countDisputed(p.history, p.Base.ClusterVersion)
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

// MakeSnapshot turns a database into a snapshot, by appending its hash.
func MakeSnapshot(path string) error {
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
