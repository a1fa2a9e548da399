// Package pointintime gives the commands that only read a snapshot the data as it was at a point in time. It replays
// the WALs as a restore does, into a temporary file.
package pointintime

import (
	"cmp"
	"context"
	"errors"

	"github.com/novatui/novatui/app/output/clierr"
	"github.com/novatui/novatui/app/recovery/replay"
	"github.com/novatui/novatui/app/recovery/rollforward"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/lineage"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text/nodepath"
)

// Request names a source, and how far to replay it.
type Request struct {
	// Session is nil without a cluster.
	Session *session.Session
	Dirs    session.StateDir
	// Name is the source as the user named it. For session.Live and for a directory, a snapshot is chosen.
	Name string
	// Local is the source, if it is on this machine.
	Local session.File
	Until replay.Target
	// Progress and OnVersion are as in replay.Job.
	Progress  func(done, total uint64)
	OnVersion func(replay.Version)
	// Report, if set, gets which snapshot is chosen, and what the replay has read and reached.
	Report func(msg.Msg)
}

// State is the data at a point in time. It contains Secrets, and must be closed.
type State struct {
	File session.File
	// Base is the snapshot that was replayed, and BaseName its name on a command line. After a replay from the cluster's
	// first entry they are nil and session.Live.
	Base     session.Source
	BaseName string
	// Revision is the last one in File, and BaseRevision in Base.
	Revision, BaseRevision int64
	// Complete means that it has every write that was acknowledged before the WALs were read.
	Complete bool
	remove   func()
}

// Close deletes the file.
func (s *State) Close() { s.remove() }

// Open replays a source. If the WALs do not lead from it to the point, the error is a usage error.
func Open(ctx context.Context, r Request) (state *State, err error) {
	facts, err := r.collectFacts(ctx)
	if err != nil {
		return nil, err
	}
	if r.Name == session.Live || r.isDirectory() {
		state, err = r.replayBest(ctx, facts, r.listCandidates(ctx, facts))
	} else {
		state, err = r.replay(ctx, facts)
	}
	if r.Name == session.Live && mayPrecedeSnapshots(err) && hasFirstEntry(facts) {
		state, err = r.replayFromStart(ctx, facts, err)
	}
	return state, r.explainRefusal(err)
}

// replayFromStart replays the WALs without a snapshot. It returns otherwise if they cannot lead to the point.
func (r Request) replayFromStart(ctx context.Context, facts etcdops.Facts, otherwise error) (*State, error) {
	r.report(msg.M("cmd.until.from-start"))
	state, err := r.replayFrom(ctx, facts, nil, nodeops.Snapshot{})
	reason := findRefusal(err).Reason
	switch {
	case errors.Is(err, replay.ErrNeedsSnapshot) || reason == lineage.RevisionBefore || reason == lineage.TimeBefore:
		return nil, otherwise
	case reason == lineage.NotDeleted: // No older snapshot would help.
		return nil, msg.Error{Msg: msg.M("cmd.until.never-deleted", "object", r.Until.Deleted.String())}
	}
	return state, err
}

func (r Request) collectFacts(ctx context.Context) (facts etcdops.Facts, err error) {
	switch {
	case r.Name == session.Live:
		return r.Session.Copies(ctx)
	case r.Session != nil:
		if facts, _, err = r.Session.Diagnose(ctx); err == nil { // That of a healthy cluster does not read them.
			facts.Copies.Restores = r.Session.ListRestores(ctx, facts)
		}
	default:
		facts.Copies.Restores = r.Dirs.ListRestores()
	}
	return facts, err
}

func (r Request) report(notes ...msg.Msg) {
	for _, note := range notes {
		if r.Report != nil {
			r.Report(note)
		}
	}
}

// replay replays a source that is one snapshot.
func (r Request) replay(ctx context.Context, facts etcdops.Facts) (*State, error) {
	base, snapshot, err := r.inspect(ctx)
	if err != nil {
		return nil, err
	}
	return r.replayFrom(ctx, facts, base, snapshot)
}

func (r Request) replayFrom(ctx context.Context, facts etcdops.Facts, base session.Source, snapshot nodeops.Snapshot) (*State, error) {
	result, remove, err := rollforward.RunTemporary(ctx, rollforward.Request{
		Conns: r.Session, Facts: facts, Dir: r.Dirs.Saved(), Snapshot: snapshot, Until: r.Until, Progress: r.Progress, OnVersion: r.OnVersion,
	})
	if r.report(result.Notes...); err != nil {
		remove()
		return nil, err
	}
	return &State{
		File: session.File{Path: result.Path, Scratch: string(r.Dirs), Name: r.Name}, Base: base, BaseName: r.Name,
		Revision: result.Revision, BaseRevision: result.Replay.BaseRevision, Complete: !result.Replay.CompleteAt.IsZero(), remove: remove,
	}, nil
}

// inspect verifies the source, and describes it as a replay needs.
func (r Request) inspect(ctx context.Context) (base session.Source, snapshot nodeops.Snapshot, err error) {
	base, snapshot = r.Local, nodeops.Snapshot{Node: etcdops.LocalNode, Path: r.Local.Path}
	if r.Local.Path == "" {
		if base, err = r.Session.Source(ctx, r.Name); err != nil {
			return nil, snapshot, err
		}
		snapshot.Node, snapshot.Path = nodepath.Split(r.Name)
	}
	x, err := base.Inspect(ctx)
	if err == nil && x.Problem != "" {
		err = msg.Error{Msg: x.Explain()}
	}
	snapshot.Member, snapshot.SizeBytes, snapshot.Modified = x.Member, x.SizeBytes, x.Modified
	snapshot.ContentBytes, snapshot.ContentSHA256 = x.ContentBytes, x.ContentSHA256
	return base, snapshot, cmp.Or(ctx.Err(), clierr.BadFile(err, msg.Msg{}))
}

// readingTexts replace those refusals of a replay that advise a restore.
var readingTexts = map[lineage.Reason]string{
	lineage.NoWAL: "cmd.until.no-wal", lineage.Behind: "cmd.until.behind", lineage.TooOld: "cmd.until.too-old",
	lineage.OtherHistory: "cmd.until.other-history", lineage.Diverged: "cmd.until.other-history",
}

// findRefusal returns why a replay was refused; zero for any other error.
func findRefusal(err error) (refusal lineage.Refusal) {
	var worded msg.Error
	if !errors.As(err, new(*clierr.UsageError)) && !errors.As(err, &refusal) && errors.As(err, &worded) {
		refusal.Msg = worded.Msg
	}
	return refusal
}

func (r Request) explainRefusal(err error) error {
	refusal := findRefusal(err)
	switch {
	case refusal.Msg.Zero():
		return err
	case refusal.Reason == lineage.NoWAL && r.Session == nil:
		return clierr.Usage(msg.M("cmd.until.no-cluster"), msg.M("cmd.until.hint.no-cluster"))
	}
	refusal.Msg.ID = cmp.Or(readingTexts[refusal.Reason], refusal.Msg.ID)
	return clierr.Usage(refusal.Msg, msg.Msg{})
}
