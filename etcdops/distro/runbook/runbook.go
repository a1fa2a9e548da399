// Package runbook describes a repair that the operator performs by hand, on a platform that novatui only reads: the
// vendor's commands for each node, and the effect by which each step is recognized. It does no I/O.
package runbook

import (
	"github.com/novatui/novatui/assets/msg"
)

// Runbook is a procedure filled in for one cluster. It is stored in a plan and has no secrets.
type Runbook struct {
	// Steps are performed in order. Each waits for the condition that the next one needs.
	Steps []Step `json:"steps"`
	// FollowUp is what remains once etcd is healthy, and Rollback leads back to the old data. Neither is observed.
	FollowUp []Step `json:"follow_up,omitempty"`
	Rollback []Step `json:"rollback,omitempty"`
	// Goal is the cluster that the steps lead to.
	Goal Goal `json:"goal"`
}

// Step is a group of commands for one node.
type Step struct {
	ID    string  `json:"id"` // unique within the runbook: "stop/server-2"
	Title msg.Msg `json:"title"`
	// Node is where the commands are run, as root. It is empty for the operator's machine.
	Node string `json:"node,omitempty"`
	// Note is what to know before running the commands.
	Note msg.Msg `json:"note,omitzero"`
	// Commands are POSIX shell commands, each of one or more lines. A step without any is only a note.
	Commands []string `json:"commands,omitempty"`
	// Verify says how to tell that the step has worked.
	Verify msg.Msg `json:"verify,omitzero"`
	Effect Effect  `json:"effect,omitzero"`
}

// EffectKind is a change that a probe can see.
type EffectKind string

// The effects. A step with the zero kind has none that a probe can see.
const (
	// Staged means that the verified snapshot is at Effect.Path.
	Staged EffectKind = "staged"
	// Stopped means that the unit is down and disabled, and that no etcd runs on the node.
	Stopped EffectKind = "stopped"
	// Restarted means that the unit was started after the runbook was made, and its member is healthy.
	Restarted EffectKind = "restarted"
	// Starting means that the unit was started after the runbook was made. Its member may still lack quorum.
	Starting EffectKind = "starting"
	// Removed means that a member list confirmed by a quorum lacks Effect.MemberID.
	Removed EffectKind = "removed"
	// Renamed means that the old data directory is at Effect.Path.
	Renamed EffectKind = "renamed"
	// Pointed means that the node is configured to join the server at Effect.URL.
	Pointed EffectKind = "pointed"
	// Reset means that the vendor's program has written the data of the new cluster.
	Reset EffectKind = "reset"
	// Serving means that the node serves the new cluster, with the expected data.
	Serving EffectKind = "serving"
	// Joined means that the node is a healthy voter of the cluster on Goal.Seed, under another ID than Effect.MemberID.
	Joined EffectKind = "joined"
	// Healthy means that all of Goal.Nodes are healthy voters of one cluster, after the steps that repair them.
	Healthy EffectKind = "healthy"
)

// Effect is what a step brings about on a node, with the state before it from which that must differ.
type Effect struct {
	Kind EffectKind `json:"kind"`
	// Node is the node that changes, which need not be the one that runs the commands.
	Node string `json:"node,omitempty"`
	// MemberID and PID are the node's member and the unit's main process when the runbook was made.
	MemberID string `json:"member_id,omitempty"`
	PID      int    `json:"pid,omitempty"`
	Path     string `json:"path,omitempty"`
	URL      string `json:"url,omitempty"`
}

// Goal describes the cluster at the end of a runbook.
type Goal struct {
	// Nodes must all be healthy voters.
	Nodes []string `json:"nodes"`
	// Seed is the node whose cluster the others join; empty for a restart.
	Seed string `json:"seed,omitempty"`
	// Replaces means that the seed starts a new cluster in the place of the old one.
	Replaces bool `json:"replaces,omitempty"`
	// OldMembers are then the IDs of the other nodes' members in the old cluster, by node.
	OldMembers map[string]string `json:"old_members,omitempty"`
	// Revision is the least that the seed must serve, and KubernetesUID identifies its data. Both are zero if unknown.
	Revision      int64  `json:"revision,omitempty"`
	KubernetesUID string `json:"kubernetes_uid,omitempty"`
}

// Access is how a command on the operator's machine reaches the cluster.
type Access struct {
	// Flags lead one of novatui's commands to the cluster. They are quoted for a shell.
	Flags  string
	Routes map[string]Route // by node
}

// Route is how a program is run on a node as root.
type Route struct {
	// SSH is the command line up to the program; empty if the node is the operator's machine.
	SSH  []string
	Sudo bool
}
