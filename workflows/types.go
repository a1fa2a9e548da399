package workflows

import (
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/stepkit"
)

// What a plan is made from.
type (
	// Request is what the operator asked for. It is stored in the plan.
	Request = planning.Request
	// SnapshotRef names a snapshot file. Without a node, it is looked for on all.
	SnapshotRef = planning.SnapshotRef
	// Replay says how a snapshot was rolled forward.
	Replay = planning.Replay
	// Stored is what a plan keeps to be built again: the facts, their verdict, and what was found in the snapshots.
	Stored = planning.Stored
	// Undone is the run that a rollback takes back.
	Undone = planning.Undone
)

// StepKind says what a step does. With the node that the step is about it makes the step's ID.
type StepKind = planning.StepKind

// The kinds of steps that are asked for by name.
const (
	StepAdd       = planning.StepAdd
	StepAddress   = planning.StepAddress
	StepAPIEtcd   = planning.StepAPIEtcd
	StepAPIOff    = planning.StepAPIOff
	StepAside     = planning.StepAside
	StepCaughtUp  = planning.StepCaughtUp
	StepCompact   = planning.StepCompact
	StepCopy      = planning.StepCopy
	StepDefrag    = planning.StepDefrag
	StepEnv       = planning.StepEnv
	StepKube      = planning.StepKube
	StepPlace     = planning.StepPlace
	StepPromote   = planning.StepPromote
	StepReloadAPI = planning.StepReloadAPI
	StepRemove    = planning.StepRemove
	StepRestart   = planning.StepRestart
	StepSnapshot  = planning.StepSnapshot
	StepStart     = planning.StepStart
	StepStop      = planning.StepStop
	StepTestWrite = planning.StepTestWrite
	StepWait      = planning.StepWait
)

// About returns what the step with an ID does, and which node it is about: not always the one on which it runs.
func About(id string) (kind StepKind, node string) { return planning.About(id) }

// OverridePhrase returns what must be typed to go on against a guard.
func OverridePhrase(id, cluster string) string { return stepkit.OverridePhrase(id, cluster) }

// ErrCrashed says that etcd was started and ended again.
var ErrCrashed = stepkit.ErrCrashed
