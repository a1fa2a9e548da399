package session

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"path"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/etcdops/history"
)

// DataOrigin is what a saved snapshot was taken from.
type DataOrigin string

// The values of DataOrigin.
const (
	FromQuorum DataOrigin = "quorum" // a healthy member
	FromMember DataOrigin = "member" // a member that responds without quorum
	FromFiles  DataOrigin = "files"  // the database file of a member that gives no snapshot
)

// SavedData is a snapshot that SaveNewest has written.
type SavedData struct {
	Node       string
	From       DataOrigin
	Inspection history.Inspection
	// ahead is a node with changes that the quorum lacks.
	ahead string
}

// Caveat says which writes the snapshot may lack. It is zero if none are known to be elsewhere.
func (s SavedData) Caveat() msg.Msg {
	switch {
	case s.From != FromQuorum:
		return msg.M("copies.saved-from."+string(s.From), "node", s.Node)
	case s.ahead != "":
		return msg.M("copies.saved-one-side", "node", s.ahead)
	}
	return msg.Msg{}
}

// SaveNewest is Save, and without quorum saves the newest member's data that proves intact.
func (s *Session) SaveNewest(ctx context.Context, file string, allowEmpty bool) (saved SavedData, err error) {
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
	var first error
	for _, n := range facts.ListSurvivors() {
		for _, from := range []DataOrigin{FromMember, FromFiles} {
			if from == FromMember && !n.Endpoint.Answers || from == FromFiles && !n.Data.HasDB {
				continue
			}
			x, err := s.saveSnapshot(ctx, facts, verdict, file, allowEmpty, func(to io.Writer) (etcdops.SnapshotOrigin, error) {
				origin := etcdops.SnapshotOrigin{Node: n.Node}
				if from == FromMember {
					return origin, s.collector.SaveMember(ctx, facts, n, to)
				}
				return origin, nodeFiles{s.conns, etcdops.Host{Config: facts.Config, Facts: n}}.copyDatabase(ctx, to)
			})
			if err == nil || ctx.Err() != nil {
				return SavedData{Node: n.Node, From: from, Inspection: x}, err
			}
			first = cmp.Or(first, err)
		}
	}
	return saved, cmp.Or(first, msg.WithHint(msg.Error{Msg: msg.M("copies.save-nothing")}, msg.M("copies.save-nothing.hint")))
}

// copyDatabase writes the member's database as a snapshot, which is that file followed by its SHA-256.
func (n nodeFiles) copyDatabase(ctx context.Context, to io.Writer) error {
	const growth = 64 << 20 // A member in a crash loop may extend it meanwhile.
	data, sum := n.host.Facts.Data, sha256.New()
	if err := n.download(ctx, path.Join(data.Actual(), "member/snap/db"), io.MultiWriter(to, sum), data.DBBytes+growth); err != nil {
		return err
	}
	if _, err := to.Write(sum.Sum(nil)); err != nil {
		return fmt.Errorf("appending the checksum: %w", err)
	}
	return nil
}
