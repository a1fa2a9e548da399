package pointintime

import (
	"cmp"
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/novatui/novatui/app/backup/walarchive"
	"github.com/novatui/novatui/app/output/clierr"
	"github.com/novatui/novatui/app/recovery/replay"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/lineage"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text/nodepath"
)

const (
	// maxAttempts bounds the snapshots that are tried: each attempt downloads the WALs.
	maxAttempts   = 5
	searchTimeout = 2 * time.Minute
)

// MayContinue reports whether the facts suggest that the WALs continue a snapshot. Only a replay can verify it.
func MayContinue(facts etcdops.Facts, c etcdops.Copy) bool {
	// After a restore the nodes' indexes start anew, so they may span the snapshot's by chance.
	served, _ := facts.Served()
	isEarlier := served.Revision-c.Revision >= etcddb.Bumped && !facts.WasRestoredFrom(c.Copy)
	if c.Condition != etcddb.Whole || isEarlier && c.ArchivedUntil.IsZero() {
		return false
	}
	facts.Copies.List = []etcdops.Copy{c}
	return facts.CanReplay(nodeops.Snapshot{Node: c.Node, Path: c.Path})
}

func (r Request) isDirectory() bool {
	info, err := os.Stat(r.Local.Path)
	return err == nil && info.IsDir()
}

// listCandidates returns the snapshots that the source may stand for, newest first.
func (r Request) listCandidates(ctx context.Context, facts etcdops.Facts) []etcdops.Copy {
	if r.Name == session.Live {
		return selectCandidates(facts, facts.Copies.List, r.Until)
	}
	ctx, cancel := context.WithTimeout(ctx, searchTimeout)
	defer cancel()
	dir, _ := filepath.Abs(r.Local.Path) // It exists.
	dir, _, _ = etcddb.ResolveLinks(dir)
	var found []etcdops.Copy
	for _, c := range etcddb.SearchLocal(ctx, string(r.Dirs), []string{dir}, nil).Copies {
		c.Node = etcdops.LocalNode
		found = append(found, etcdops.Copy{Copy: c})
	}
	for i, until := range walarchive.DateArchives(found) {
		found[i].ArchivedUntil = until
	}
	etcdops.SortCopies(found)
	return selectCandidates(facts, found, r.Until)
}

// selectCandidates returns one of each intact and trusted snapshot before a point. If the facts show that the WALs
// continue some, it leaves out the others.
func selectCandidates(facts etcdops.Facts, newestFirst []etcdops.Copy, until replay.Target) (before []etcdops.Copy) {
	for _, c := range newestFirst {
		later := until.Revision > 0 && c.Revision > until.Revision || !until.Time.IsZero() && c.Kubernetes.AsOf.After(until.Time)
		if later || c.Kind != etcddb.Snapshot || c.Condition != etcddb.Whole || c.Doubt.Reason != "" {
			continue
		}
		same := slices.IndexFunc(before, func(other etcdops.Copy) bool {
			return other.Applied == c.Applied && other.Revision == c.Revision && other.Kubernetes.UID == c.Kubernetes.UID
		})
		if same < 0 {
			before = append(before, c)
		} else if c.Node == etcdops.LocalNode { // It needs no download.
			before[same] = c
		}
	}
	continued := slices.DeleteFunc(slices.Clone(before), func(c etcdops.Copy) bool { return !MayContinue(facts, c) })
	if len(continued) > 0 {
		return continued
	}
	return before
}

// replayBest replays the first candidate from which the WALs lead to the point.
func (r Request) replayBest(ctx context.Context, facts etcdops.Facts, candidates []etcdops.Copy) (*State, error) {
	var first error
	oldestFirst := false
	for attempt := 0; attempt < maxAttempts && len(candidates) > 0; attempt++ {
		state, err := r.narrowTo(candidates[0]).replay(ctx, facts)
		first, candidates = cmp.Or(first, err), candidates[1:]
		switch findRefusal(err).Reason {
		case lineage.NotDeleted:
			if oldestFirst {
				return nil, err
			}
			// The deletion may precede any snapshot. The oldest one settles it, and gives the same data as a newer one.
			oldestFirst = true
			slices.Reverse(candidates)
		case lineage.TooOld:
			if !oldestFirst {
				return nil, first
			}
		case lineage.TimeBefore, lineage.Behind, lineage.OtherHistory, lineage.NoWrites, lineage.Diverged:
		default:
			return state, err
		}
	}
	return nil, cmp.Or(ctx.Err(), first, errNoSnapshot)
}

var errNoSnapshot = clierr.Usage(msg.M("cmd.until.no-snapshot"), msg.M("cmd.until.hint.no-snapshot"))

// mayPrecedeSnapshots reports whether an error of replayBest leaves it open that the WALs alone lead to the point.
func mayPrecedeSnapshots(err error) bool {
	return errors.Is(err, errNoSnapshot) ||
		slices.Contains([]lineage.Reason{lineage.NotDeleted, lineage.TimeBefore, lineage.Behind, lineage.OtherHistory}, findRefusal(err).Reason)
}

func hasFirstEntry(facts etcdops.Facts) bool {
	return slices.ContainsFunc(facts.Nodes, func(n nodeops.NodeFacts) bool { return n.WAL.FirstEntry == 1 })
}

// narrowTo returns the request for a chosen snapshot, and reports the choice.
func (r Request) narrowTo(c etcdops.Copy) Request {
	r.Name, r.Local = nodepath.Join(c.Node, c.Path), session.File{}
	if c.Node == etcdops.LocalNode {
		r.Name, r.Local = c.Path, session.File{Path: c.Path, Scratch: string(r.Dirs)}
	}
	r.report(msg.M("cmd.until.chosen", "name", r.Name, "revision", c.Revision))
	return r
}

// ChooseInDirectory returns the snapshot that a local directory stands for in a restore to a point in time. It returns
// "" for any other path and if no snapshot leads to the point, which the restore then explains.
func ChooseInDirectory(ctx context.Context, r Request) (string, error) {
	if !r.isDirectory() {
		return "", nil
	}
	facts, err := r.collectFacts(ctx)
	if err != nil {
		return "", err
	}
	candidates := r.listCandidates(ctx, facts)
	if len(candidates) == 1 {
		return candidates[0].Path, nil
	}
	state, err := r.replayBest(ctx, facts, candidates)
	if err != nil {
		return "", ctx.Err()
	}
	state.Close()
	return state.BaseName, nil
}
