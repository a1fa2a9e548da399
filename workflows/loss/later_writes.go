package loss

import (
	"fmt"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/stepkit"
)

// NewerDataID is the check that guards every write which could be kept.
const NewerDataID = "newer-data-exists"

// Sources are the files that the new data of a cluster can be made from, as far as the facts show.
type Sources struct {
	// Named is the plan's own source: its snapshot, or the database of a salvage's survivor.
	Named nodeops.Snapshot
	// Newer has writes that Named lacks, and Archived is a backup whose WAL archive may have some. Either can be zero.
	Newer, Archived nodeops.Snapshot
	// MayContinue means that a WAL may continue Named, and MayRescue that corrupt databases may have later writes.
	MayContinue, MayRescue bool
}

// MayHaveLaterWrites reports whether reading the files could add to the named source.
func (s Sources) MayHaveLaterWrites() bool {
	return s.MayContinue || s.MayRescue || s.Newer.Path != "" || s.Archived.Path != ""
}

// DiscardsLaterWrites reports whether the operator has said that the writes after a plan's source are to be lost.
func DiscardsLaterWrites(overrides map[string]string, cluster string) bool {
	return overrides[NewerDataID] == stepkit.OverridePhrase(NewerDataID, cluster)
}

// CheckDiscardPhrase refuses a mistyped phrase for newer data. To ignore it would keep the writes that were to be discarded.
func CheckDiscardPhrase(overrides map[string]string, cluster string) error {
	typed, isGiven := overrides[NewerDataID]
	if !isGiven || DiscardsLaterWrites(overrides, cluster) || typed == formatRecoveredPhrase(cluster) {
		return nil
	}
	right := remote.Quote(NewerDataID + "=" + stepkit.OverridePhrase(NewerDataID, cluster))
	return fmt.Errorf("%w: %w", engine.ErrRefused, msg.Error{Msg: msg.M("newest.wrong-phrase", "override", right)})
}

func formatRecoveredPhrase(cluster string) string {
	return stepkit.OverridePhrase(NewerDataID+" after recovery", cluster)
}

// GuardLaterWrites amends the check for newer data with what reading the WALs and the databases has found.
func GuardLaterWrites(in *planning.Input, byFacts guard.Rule) guard.Rule {
	return guard.Rule{ID: NewerDataID, Evaluate: func(f etcdops.Facts, v etcdops.Verdict) guard.Result {
		said := byFacts.Evaluate(f, v)
		if said.Status != engine.Block && !in.Request.Unkept.Zero() {
			said = guard.BlockOverridable(in.Request.Unkept)
		}
		if said.Overridable && in.Request.Unasked { // The usual phrase would also discard what has been recovered.
			said.Phrase = formatRecoveredPhrase(f.Config.Cluster)
		}
		return said
	}}
}

// ListRebuildDataGuards is guardLaterWrites for blank nodes, which have no data to compare. They get the encryption config
// of the full backup, which may be older than a key of the new data.
func ListRebuildDataGuards(in *planning.Input) (rules []guard.Rule) {
	r := in.Request
	if !r.Unkept.Zero() {
		rules = append(rules, GuardLaterWrites(in, guard.Rule{Evaluate: func(etcdops.Facts, etcdops.Verdict) guard.Result { return guard.Result{} }}))
	}
	if len(r.Caveats.NewKeys) > 0 {
		reason := msg.M("guard.newer-keys.block", "keys", r.Caveats.NewKeys)
		rules = append(rules, guard.Rule{ID: "newer-keys", Evaluate: func(etcdops.Facts, etcdops.Verdict) guard.Result { return guard.BlockOverridable(reason) }})
	}
	return rules
}
