package planning

import (
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/fullbackup"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/workflows/query"
)

// Request is what the operator asked for. It is stored in the plan.
type Request struct {
	Procedure nodeops.Procedure `json:"procedure"`
	// Nodes to act on; a full restore and a salvage always act on all.
	Nodes []string `json:"nodes,omitempty"`
	// Gone are the nodes whose machines are to be taken for gone for good: the plan counts
	// on none of them. Each has to be confirmed by its own phrase (guard.RequireGone).
	Gone []string `json:"gone,omitempty"`
	// Snapshots are what to restore from. More than one is accepted only so
	// that different files can be refused by name (guard snapshot-same).
	Snapshots []SnapshotRef `json:"snapshots,omitempty"`
	// Replay is set where the snapshot was made by replaying WALs.
	Replay Replay `json:"replay,omitzero"`
	// Rescue is set where the snapshot was made from corrupt databases and WALs.
	Rescue *Rescue `json:"rescue,omitempty"`
	// Caveats go with Replay and Rescue.
	Caveats Caveats `json:"caveats,omitzero"`
	// Unkept says which writes the source lacks although they exist or may exist. Losing them takes a phrase.
	Unkept msg.Msg `json:"unkept,omitzero"`
	// Unasked means that no flag has asked for the replay or the rescue.
	Unasked bool `json:"unasked,omitempty"`
	// Run is what a rollback takes back.
	Run string `json:"run,omitempty"`
	// Tag names what the plan leaves behind; see engine.Plan.Tag.
	Tag string `json:"tag"`
	// Bump is how far a restore moves the revisions on: etcdops.ChooseBump. Plans of before
	// it was chosen have 0, which means etcdops.DefaultBump.
	Bump int64 `json:"bump,omitempty"`
	// Cipher is "aescbc" or "aesgcm", for an encryption; empty: the first.
	Cipher string `json:"cipher,omitempty"`
	// DeleteNodes are the Node objects that a postrestore deletes, by their names in Kubernetes.
	DeleteNodes []string `json:"delete_nodes,omitempty"`
	// Overrides are phrases typed for overridable blocks, by guard ID.
	Overrides map[string]string `json:"overrides,omitempty"`
}

// Replay says how a snapshot was rolled forward.
type Replay struct {
	// BaseRevision is the revision of the snapshot that it was made from.
	BaseRevision int64 `json:"base_revision"`
	// CompleteAt is a time up to which it has every acknowledged write; zero if that is not known.
	CompleteAt time.Time `json:"complete_at,omitzero"`
	// Discarded is set if the replay stopped at a point in time.
	Discarded *Discarded `json:"discarded,omitempty"`
	// End is the last entry that was applied, and Missing counts those after it that a gap keeps out of reach.
	End     nodeops.LogFacts `json:"end,omitzero"`
	Missing uint64           `json:"missing,omitempty"`
	// Moment is the time that --until has asked for.
	Moment time.Time `json:"moment,omitzero"`
}

// Caveats are what a replay or a rescue has left open.
type Caveats struct {
	// Checked is false in the saved plan of a version that did not look for them.
	Checked bool `json:"checked,omitempty"`
	// Doubt says why later acknowledged writes may exist. It is set whenever the end of the log is not proved.
	Doubt msg.Msg `json:"doubt,omitzero"`
	// Unbounded means that those writes are of another history, whose revisions do not compare.
	Unbounded bool `json:"unbounded,omitempty"`
	// Stale has the last index of each node whose WAL is of a history that the restored one has replaced.
	Stale map[string]uint64 `json:"stale,omitempty"`
	// NewKeys are the encryption keys that the new snapshot needs, and the full backup's own does not.
	NewKeys []string `json:"new_keys,omitempty"`
	// Warnings are shown in the plan.
	Warnings []msg.Msg `json:"warnings,omitempty"`
}

// SnapshotRef names a snapshot file. Without a node, it is looked for on all.
type SnapshotRef struct {
	Node string `json:"node,omitempty"`
	Path string `json:"path"`
}

// Stored is what a plan keeps to be built again: the facts and the judgement
// it rests on, without journals, and what was found in the snapshots.
type Stored struct {
	Facts     etcdops.Facts      `json:"facts"`
	Verdict   etcdops.Verdict    `json:"verdict"`
	Snapshots []nodeops.Snapshot `json:"snapshots,omitempty"`
	// Rebuild is the full backup that blank nodes get, and what they were like.
	Rebuild *fullbackup.Rebuild `json:"rebuild,omitempty"`
	// Undone is the run that a rollback takes back.
	Undone *Undone `json:"undone,omitempty"`
}

// IsRecovered reports whether the snapshot was made by a replay or a rescue.
func (r Request) IsRecovered() bool {
	return r.Rescue != nil || r.Replay.BaseRevision > 0 || r.Replay.End.Index > 0 || !r.Replay.CompleteAt.IsZero()
}

// goneNodes returns the machines that a request takes for gone.
func (r Request) goneNodes() []string {
	if r.Procedure == nodeops.ProcedureRemove {
		return r.Nodes
	}
	return r.Gone
}

// Replaces reports whether a procedure bootstraps a new cluster in the place of the old one.
func Replaces(name nodeops.Procedure) bool {
	return name == nodeops.ProcedureRestore || name == nodeops.ProcedureSalvage || name == nodeops.ProcedurePractice ||
		name == nodeops.ProcedureRebuild
}

// RestoreHosts returns the nodes on which a restore bootstraps the new cluster: all but the machines that have no etcd
// because they were set up again. kubeadm joins those afterwards.
func RestoreHosts(f etcdops.Facts) []string {
	var names []string
	for _, n := range f.Nodes {
		if !f.SetUpAgain(n) {
			names = append(names, n.Node)
		}
	}
	return names
}

// SeedNodes returns RestoreHosts without the machines that are gone.
func SeedNodes(f etcdops.Facts, gone []string) []string { return lists.Without(RestoreHosts(f), gone) }

// Undone is the run that a rollback takes back: what it was asked to do, the
// facts that it began with (which is what the rollback leads back to), and
// which of its steps were begun.
type Undone struct {
	Run     string          `json:"run"`
	Request Request         `json:"request"`
	Title   msg.Msg         `json:"title"`
	Facts   etcdops.Facts   `json:"facts"`
	Verdict etcdops.Verdict `json:"verdict"`
	// Rebuild is that of the run. Facts has its nodes with their files then.
	Rebuild *fullbackup.Rebuild `json:"rebuild,omitempty"`
	// Begun are the changing steps whose action was begun, whatever is known of
	// its end: the steps that take them back ask reality first.
	Begun []string `json:"begun"`
	// Joined is the initial cluster that a rejoin was given, and wrote down.
	Joined string `json:"joined,omitempty"`
	// Done says that the run had ended well.
	Done bool `json:"done,omitempty"`
	// Unapproved: it has only prepared a restore, and was killed before it could take that away again.
	Unapproved bool `json:"unapproved,omitempty"`
	// ServesFrom is the earliest time at which the restored cluster can have accepted a write. Plans of earlier
	// versions lack it.
	ServesFrom time.Time `json:"serves_from,omitzero"`
	// StartRevision is the revision with which the restored cluster began; 0 if that is unknown.
	StartRevision int64 `json:"start_revision,omitempty"`
	// Seq is the number of the last event in its journal.
	Seq uint64 `json:"seq"`
}

// UndoneRun is Undone with the questions that a rollback asks. Undone is public API, which its methods would extend.
type UndoneRun Undone

// Input returns the input from which the run was planned, without its snapshots.
func (u *UndoneRun) Input() *Input {
	return NewInput(Stored{Facts: u.Facts, Verdict: u.Verdict}, u.Request)
}

// CountWrites returns how many writes of the restored cluster the responding members show; 0 if that is unknown.
func (u *UndoneRun) CountWrites(f etcdops.Facts) int64 {
	if u.StartRevision == 0 {
		return 0
	}
	f.Nodes = query.Nodes(f, u.BegunOn(StepStart)) // A lost node may be back, with the revisions of the old cluster.
	return max(0, query.LastRevision(f)-u.StartRevision)
}

// HasBegun reports whether the run has begun a step of a kind that is about a node.
func (u *UndoneRun) HasBegun(kind StepKind, node string) bool {
	return slices.Contains(u.Begun, StepID(kind, node))
}

// BegunOn returns the nodes, in the facts' order, on which a kind of step was begun.
func (u *UndoneRun) BegunOn(kind StepKind) []string {
	return slices.DeleteFunc(u.Hosts(), func(node string) bool { return !u.HasBegun(kind, node) })
}

// MayServe reports whether the run may have started a cluster that it restored, into
// which clients then write. A rejoin starts its member in the cluster that is there.
func (u *UndoneRun) MayServe() bool {
	return len(u.BegunOn(StepPlace)) > 0 && len(u.BegunOn(StepStart)) > 0
}

// Targets returns the nodes whose members the run worked on.
func (u *UndoneRun) Targets() []string {
	if u.Request.Procedure == nodeops.ProcedureJoin || u.Request.Procedure == nodeops.ProcedureRemove {
		return nil // until they can be taken back no more, they have changed nothing on a member's node
	}
	if len(u.Request.Nodes) > 0 {
		return u.Request.Nodes
	}
	return u.Hosts()
}

// Hosts returns the nodes on which the run may have done anything.
func (u *UndoneRun) Hosts() []string { return SeedNodes(u.Facts, u.Request.goneNodes()) }

// PreparedDrill reports whether the run has prepared a drill: what others changed since belongs to it, and goes with it.
func (u *UndoneRun) PreparedDrill() bool { return u.Request.Procedure == nodeops.ProcedurePractice }
