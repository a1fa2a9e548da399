package rollforward

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"github.com/novatui/novatui/app/recovery/replay"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text/nodepath"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/loss"
	"github.com/novatui/novatui/workflows/planning"
)

// Newest is what the files of a cluster add to a source.
type Newest struct {
	// Result has no path if they add nothing.
	Result
	// Refusal is why the WALs could not be replayed onto the source itself.
	Refusal error
	// Unkept says which writes exist, or may exist, that neither the source nor the result has.
	Unkept msg.Msg
}

// search keeps the best result of the methods that it has tried.
type search struct {
	Request
	Newest
	named nodeops.Snapshot
	tried int
}

type method func(context.Context, Request) (Result, error)

// FindNewest tries one method after another, until no file shows a later write. Sources with checksums come before the
// pages of corrupt databases. It ignores the request's Snapshot and Until.
func FindNewest(ctx context.Context, r Request, from loss.Sources) (Newest, error) {
	s := &search{Request: r, named: from.Named}
	for _, a := range []struct {
		isWorthTrying bool
		run           method
		base          nodeops.Snapshot
	}{
		{from.MayContinue, Run, from.Named},
		{from.Newer.Path != "", Run, from.Newer},
		{from.Archived.Path != "", Run, from.Archived},
		{from.Newer.Path != "", adoptBase, from.Newer},
		{from.MayRescue, Rescue, nodeops.Snapshot{}},
	} {
		if !a.isWorthTrying || s.isDone(a.base) {
			continue
		}
		if err := s.try(ctx, a.run, a.base); err != nil {
			return Newest{}, errors.Join(err, s.Discard())
		}
	}
	return s.Newest, nil
}

// isDone reports whether a base cannot add to the best result. Only a result that is known to be complete rules out a
// newer source or an archive, which a replay of another base has not read.
func (s *search) isDone(base nodeops.Snapshot) bool {
	if base.Path != "" && s.Replay.CompleteAt.IsZero() {
		return false
	}
	return s.Path != "" && !s.fallsShort
}

// try takes a method's result if that is newer than the best one. A refusal or a failure leaves the next method its turn.
func (s *search) try(ctx context.Context, run method, base nodeops.Snapshot) error {
	r, isNamed := s.Request, base.Node == s.named.Node && base.Path == s.named.Path
	r.Snapshot, r.Until = base, replay.Target{}
	if s.tried++; s.Path != "" { // Two results of one second and revision would have the same name.
		r.Name += "-" + strconv.Itoa(s.tried)
	}
	made, err := run(ctx, r)
	if err == nil && !isNamed {
		made, err = s.compare(ctx, made, base)
	}
	switch {
	case ctx.Err() != nil:
		return errors.Join(ctx.Err(), made.Discard())
	case isNamed && err != nil:
		s.Refusal, s.Notes = err, made.Notes
	case made.Path != "":
		err = s.Discard()
		s.Result = made
		if !made.Replay.CompleteAt.IsZero() { // A method that has failed could not have found more.
			s.Unkept = msg.Msg{}
		}
		return err
	}
	if err != nil && !errors.As(err, new(msg.Error)) {
		s.Unkept = msg.M("newest.failed", "why", engine.Rewritten(engine.Explain(err), remote.OneLine))
	}
	return nil
}

// compare returns a result that is newer than the best data so far, and deletes any other. Their contents decide,
// because a higher revision may be of a history that a rollback has abandoned.
func (s *search) compare(ctx context.Context, made Result, base nodeops.Snapshot) (Result, error) {
	kept, err := s.readBest(ctx)
	if err != nil {
		return Result{}, errors.Join(err, made.Discard())
	}
	found, err := etcddb.ReadIndex(made.Path)
	if err != nil {
		return Result{}, errors.Join(fmt.Errorf("reading the new snapshot: %w", err), made.Discard())
	}
	isLater := cmp.Or(found.Kubernetes.AsOf.Compare(kept.Kubernetes.AsOf), cmp.Compare(found.Revision, kept.Revision)) > 0
	switch line := etcddb.Compare(found, kept).Line; {
	case line == etcddb.Newer, isLater && (line == etcddb.Parted || line == etcddb.Unknown):
		if base.Path != "" {
			note := msg.M("newest.other-base", "base", formatSource(base), "named", formatSource(s.named))
			made.Caveats.Warnings = append(made.Caveats.Warnings, note)
		}
		return made, nil
	case line == etcddb.Parted, line == etcddb.Foreign:
		s.Unkept = msg.M("newest.other-history", "revision", found.Revision, "foreign", line == etcddb.Foreign, "rescued", made.Rescue != nil)
	}
	return Result{}, made.Discard()
}

// readBest lists the changes in the best result, or else in the named source.
func (s *search) readBest(ctx context.Context) (etcddb.Index, error) {
	path := s.Path
	if path == "" {
		own, err := newScratch(s.Conns, s.Dir)
		if err != nil {
			return etcddb.Index{}, err
		}
		defer own.remove()
		base, err := s.openSource(own).readBase(ctx, s.named)
		if err != nil {
			return etcddb.Index{}, fmt.Errorf("reading %s: %w", s.named.Path, err)
		}
		path = base.Path
	}
	return etcddb.ReadIndex(path) //nolint:wrapcheck // It names the file.
}

// adoptBase is Run for a base that no WAL continues.
func adoptBase(ctx context.Context, r Request) (result Result, err error) {
	work, err := newScratch(r.Conns, r.Dir)
	if err != nil {
		return result, err
	}
	defer work.remove()
	base, err := r.openSource(work).readBase(ctx, r.Snapshot)
	if err != nil {
		return result, fmt.Errorf("reading %s: %w", r.Snapshot.Path, err)
	}
	part := filepath.Join(work.dir, "copied.db")
	if err := replay.Copy(base, part); err != nil {
		return result, err
	}
	// No WAL was read to its end, so a corrupt database may still have more.
	result = Result{Revision: base.Revision, Replay: planning.Replay{BaseRevision: base.Revision}, fallsShort: true}
	result.Caveats = planning.Caveats{Checked: true, Doubt: msg.M("recover.not-continued", "name", formatSource(r.Snapshot))}
	result.Path = filepath.Join(r.Dir, fmt.Sprintf("replayed_%s_%s_%d.db", r.Name, time.Now().UTC().Format("2006-01-02_150405"), base.Revision))
	asOf := cmp.Or(base.Kubernetes.AsOf, r.Snapshot.Modified)
	if err := errors.Join(os.Chtimes(part, asOf, asOf), os.Rename(part, result.Path)); err != nil {
		return Result{}, fmt.Errorf("keeping the copy of %s: %w", r.Snapshot.Path, err)
	}
	return result, nil
}

func formatSource(s nodeops.Snapshot) string {
	if s.Node == etcdops.LocalNode {
		return s.Path
	}
	return nodepath.Join(s.Node, s.Path)
}

// Discard deletes the files of a result that no plan will use.
func (r Result) Discard() (err error) {
	if r.Path == "" {
		return nil
	}
	files := []string{r.Path}
	if r.Rescue != nil {
		files = append(files, r.Rescue.Report)
	}
	for _, file := range files {
		err = errors.Join(err, os.RemoveAll(file))
	}
	return err
}
