package etcdops

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/ancestry"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// Recovery is a way to get back data that no snapshot has. Its result is a new snapshot, which a restore uses.
type Recovery string

const (
	// RecoveryReplay applies the entries of the members' WALs to a snapshot.
	RecoveryReplay Recovery = "replay"
	// RecoveryRescue reads what is intact in corrupt databases.
	RecoveryRescue Recovery = "rescue"
)

// CanReplay reports whether a node's WAL, or the WAL archive beside a snapshot, spans the snapshot's last entry, or has
// begun with its restore. Only the replay proves that the WAL continues it, and is intact.
func (f Facts) CanReplay(s nodeops.Snapshot) bool {
	i := slices.IndexFunc(f.Copies.List, func(c Copy) bool { return c.Node == s.Node && c.Path == s.Path })
	if i < 0 || f.Platform().Traits().Operated {
		return false
	}
	base := f.Copies.List[i]
	isArchived := !base.ArchivedUntil.IsZero() && base.Descent != etcddb.OfOther
	isOfOtherWALs := base.Descent == etcddb.OfAncestor || base.Descent == etcddb.OfOther
	return (base.Kind == etcddb.Snapshot || base.Kind == etcddb.Data) && (isArchived || f.WasRestoredFrom(base.Copy) || !isOfOtherWALs && f.WALSpans(base.Copy))
}

// WasRestoredFrom reports whether a node has the whole WAL of a restore whose source had a copy's history and revision.
func (f Facts) WasRestoredFrom(c etcddb.Copy) bool {
	return slices.ContainsFunc(f.Copies.Restores, func(r ancestry.Restore) bool {
		isSource := r.Source.Revision == c.Revision && (len(r.Source.Members) == 0 || ShareMember(r.Source.Members, c.ListMemberIDs()))
		return isSource && slices.ContainsFunc(f.Nodes, func(n nodeops.NodeFacts) bool {
			return n.Reachable && n.WAL.FirstEntry == 1 && slices.Contains(r.Founded, n.Log.MemberID)
		})
	})
}

// WALSpans reports whether a node's WAL spans the last entry of a snapshot.
func (f Facts) WALSpans(base etcddb.Copy) bool {
	return slices.ContainsFunc(f.Nodes, func(n nodeops.NodeFacts) bool {
		endsBefore := n.Log.Known() && (n.Log.Index < base.Applied || n.Log.Term < base.Term)
		return n.Reachable && n.WAL.FirstEntry > 0 && n.WAL.FirstEntry <= base.Applied && !endsBefore
	})
}

// IdentifyLogs returns a text that changes when a member's WAL or a WAL archive does, or whether it can be read.
func (f Facts) IdentifyLogs() string {
	var b strings.Builder
	for _, n := range f.Nodes {
		fmt.Fprintf(&b, "%s %t %t %t %t %s %d %d;", n.Node, n.Reachable, n.Endpoint.Healthy, n.Data.HasDB, n.WAL.HasWAL, n.Log.ClusterID, n.Log.Term, n.Log.Index)
	}
	var archived time.Time
	for _, c := range f.Copies.List {
		if c.ArchivedUntil.After(archived) {
			archived = c.ArchivedUntil
		}
	}
	return b.String() + strconv.FormatInt(archived.Unix(), 10)
}

// PotentialLoss is how much a disaster would lose now, with the backups that are known.
type PotentialLoss struct {
	// DatabasesLost is for corrupt databases whose WALs survive, and DisksLost for the loss of all nodes' disks.
	DatabasesLost LossEstimate `json:"databases_lost"`
	DisksLost     LossEstimate `json:"disks_lost"`
	Warnings      []msg.Msg    `json:"warnings,omitempty"`
	// BackedUp is when the newest snapshot was saved that would survive the loss of all disks, and Dir is where.
	BackedUp time.Time `json:"backed_up,omitzero"`
	Dir      string    `json:"dir,omitempty"`
	// IsPartial means that Dir has only snapshots, and none of the nodes' files.
	IsPartial bool `json:"is_partial,omitempty"`
	// Rehearsal is the last one of the cluster's backups; zero if there was none.
	Rehearsal Rehearsal `json:"rehearsal,omitzero"`
	// Saved are the snapshots on the operator's machine that the estimates count. They were verified when they were saved.
	Saved []etcddb.Copy `json:"-"`
}

// ListSnapshots is Facts.Snapshots with those in Saved. A healthy cluster's diagnosis does not search for them.
func (p PotentialLoss) ListSnapshots(f Facts) []nodeops.Snapshot {
	all := f.Snapshots()
	for _, saved := range p.Saved {
		if !f.Copies.Has(LocalNode, saved.Path) {
			s := NewLocalCopy(saved).ToSnapshot()
			s.Condition = etcddb.Unread
			all = append(all, s)
		}
	}
	nodeops.SortSnapshots(all)
	return all
}

// LossEstimate is the last seconds of writes, which are not in Source.
type LossEstimate struct {
	Source LossSource `json:"source"`
	// Seconds is nil if the source is unknown.
	Seconds *int64 `json:"seconds,omitempty"`
	// Revision is set if Source is a snapshot that had the cluster's revision when the estimate was made.
	Revision int64 `json:"-"`
}

// LossSource is what has the newest data after a disaster.
type LossSource string

// The sources of a LossEstimate.
const (
	LossSourceWAL      LossSource = "wal"
	LossSourceArchive  LossSource = "archive"
	LossSourceSnapshot LossSource = "snapshot"
	LossSourceUnknown  LossSource = "unknown"
)

// ListRisks returns a label for each estimate, some time after they were made; nothing if there are none.
func (p PotentialLoss) ListRisks(elapsed time.Duration, formatAge func(time.Duration) string) []msg.Msg {
	return p.ListRisksAt(0, elapsed, formatAge)
}

// ListRisksAt is ListRisks for a cluster that has since been seen at a revision; 0 if it has not.
func (p PotentialLoss) ListRisksAt(revision int64, elapsed time.Duration, formatAge func(time.Duration) string) []msg.Msg {
	if p.DisksLost.Source == "" {
		return nil
	}
	describe := func(e LossEstimate) msg.Msg {
		if e.Seconds == nil && p.Rehearsal.HasFailed() {
			return msg.M("archive.loss.disproved")
		}
		if e.Seconds == nil {
			return msg.M("archive.loss.unknown")
		}
		if e.Revision > 0 && (e.Revision == revision || revision == 0 && elapsed == 0) {
			return msg.M("archive.loss.current")
		}
		age := time.Duration(*e.Seconds) * time.Second
		if e.Source == LossSourceSnapshot { // An archive goes on copying.
			age += max(0, elapsed)
		}
		return msg.M("archive.loss."+string(e.Source), "age", formatAge(age))
	}
	return []msg.Msg{msg.M("archive.risk.databases", "loss", describe(p.DatabasesLost)), msg.M("archive.risk.disks", "loss", describe(p.DisksLost))}
}

// Describe returns both estimates as one text, or zero if there are none.
func (p PotentialLoss) Describe(formatAge func(time.Duration) string) msg.Msg {
	risks := p.ListRisks(0, formatAge)
	if risks == nil {
		return msg.Msg{}
	}
	return msg.M("archive.risks", "databases", risks[0], "disks", risks[1])
}
