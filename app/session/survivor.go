package session

import (
	"cmp"
	"context"
	"errors"
	"io"
	"os"
	"slices"

	"github.com/novatui/novatui/app/recovery/rollforward"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/collect"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// DataOrigin is what a saved snapshot was taken from.
type DataOrigin string

// The values of DataOrigin.
const (
	FromQuorum DataOrigin = "quorum" // a healthy member
	FromMember DataOrigin = "member" // a member that responds without quorum
	FromFiles  DataOrigin = "files"  // the members' databases and WALs
)

// SavedData is a snapshot that SaveNewest has written.
type SavedData struct {
	Node       string
	From       DataOrigin
	Inspection etcddb.Inspection
	// ahead is a node with changes that the quorum lacks.
	ahead string
	// doubt says what the members' files leave open.
	doubt msg.Msg
}

// Caveat says which writes the snapshot may lack. It is zero if none are known to be elsewhere.
func (s SavedData) Caveat() msg.Msg {
	switch {
	case s.From == FromMember:
		return msg.M("copies.saved-from.member", "node", s.Node)
	case s.From == FromFiles:
		return msg.M("copies.saved-from.files", "doubt", s.doubt)
	case s.ahead != "":
		return msg.M("copies.saved-one-side", "node", s.ahead)
	}
	return msg.Msg{}
}

// SaveNewest is Save, and without quorum saves the newest state that the members and their files have.
func (s Saver) SaveNewest(ctx context.Context, file string, allowEmpty bool) (saved SavedData, err error) {
	facts, verdict, err := s.prober.lastFacts(ctx)
	if err != nil {
		return saved, err
	}
	if facts.HasHealthyMember() || verdict.Quorum.Holds {
		saved.From = FromQuorum
		saved.Node, saved.Inspection, err = s.save(ctx, file, allowEmpty)
		if ahead, _ := diagnosis.Ahead(facts); ahead.Node != saved.Node {
			saved.ahead = ahead.Node
		} else if served, found := facts.Copies.Reference(); found {
			saved.ahead = served.Node
		}
		return saved, err
	}
	return s.saveWithoutQuorum(ctx, facts, func(node string, write func(io.Writer) error) (etcddb.Inspection, error) {
		return s.saveSnapshot(ctx, facts, verdict, file, allowEmpty, func(to io.Writer) (collect.SnapshotOrigin, error) {
			return collect.SnapshotOrigin{Node: node}, write(to)
		})
	})
}

// snapshotSaver saves what write gives as the snapshot of a node.
type snapshotSaver func(node string, write func(io.Writer) error) (etcddb.Inspection, error)

// saveWithoutQuorum takes the snapshot of the newest member if that responds, unless the members' files go further.
func (s Saver) saveWithoutQuorum(ctx context.Context, facts etcdops.Facts, save snapshotSaver) (saved SavedData, err error) {
	survivors := facts.ListSurvivors()
	responding := slices.DeleteFunc(slices.Clone(survivors), func(n nodeops.NodeFacts) bool { return !n.Endpoint.Answers })
	if len(survivors) > 0 && survivors[0].Endpoint.Answers && !facts.HasLogBeyond(survivors[0]) {
		if saved, err = s.saveFirstMember(ctx, facts, responding, save); err == nil || ctx.Err() != nil {
			return saved, err
		}
		responding = nil
	}
	made, remove, failure := rollforward.RecoverMembers(ctx, rollforward.Request{Conns: s.conns, Facts: facts, Dir: s.dirs.Saved()})
	defer remove()
	if len(responding) > 0 && made.Revision <= responding[0].Endpoint.Revision {
		if saved, err = s.saveFirstMember(ctx, facts, responding, save); err == nil {
			return saved, nil
		}
	}
	if errors.As(failure, new(msg.Error)) {
		failure = msg.WithHint(msg.Error{Msg: msg.M("copies.save-nothing")}, msg.M("copies.save-nothing.hint"))
	}
	if failure != nil {
		return SavedData{}, cmp.Or(ctx.Err(), err, failure)
	}
	return saveRecovered(made, save)
}

// saveFirstMember saves the first intact snapshot that one of some responding members gives, or returns the first error.
func (s Saver) saveFirstMember(ctx context.Context, facts etcdops.Facts, members []nodeops.NodeFacts, save snapshotSaver) (saved SavedData, first error) {
	for _, n := range members {
		x, err := save(n.Node, func(to io.Writer) error { return s.collector.SaveMember(ctx, facts, n, to) })
		if err == nil || ctx.Err() != nil {
			return SavedData{Node: n.Node, From: FromMember, Inspection: x}, err
		}
		first = cmp.Or(first, err)
	}
	return saved, first
}

func saveRecovered(made rollforward.Recovered, save snapshotSaver) (saved SavedData, err error) {
	saved = SavedData{Node: made.Member, From: FromFiles, doubt: made.Caveats.Doubt}
	if made.Rescue != nil && len(made.Rescue.ListDoubts()) > 0 {
		saved.doubt = msg.M("rescue.counts", "revision", made.Revision, "counts", made.Rescue.ListCounts())
	}
	saved.Inspection, err = save(saved.Node, func(to io.Writer) error {
		file, err := os.Open(made.Path)
		if err != nil {
			return err
		}
		_, err = io.Copy(to, file)
		return errors.Join(err, file.Close())
	})
	return saved, err
}
