package planning

import "strings"

// StepKind says what a step does. With the node that the step is about it makes the step's ID. Journals
// keep these IDs, and rollbacks of later versions read them: a kind is never renamed, and never comes
// to mean something else.
type StepKind string

// The kinds of steps that somebody asks for by name. Those of certificates have their use in them (CertKind).
const (
	StepAdd       StepKind = "add"
	StepAddress   StepKind = "address"
	StepAPIEtcd   StepKind = "api-etcd"
	StepAPIOff    StepKind = "api-off"
	StepAside     StepKind = "aside"
	StepCaughtUp  StepKind = "caught-up"
	StepCompact   StepKind = "compact"
	StepCopy      StepKind = "copy"
	StepDefrag    StepKind = "defrag"
	StepEnv       StepKind = "env"
	StepKube      StepKind = "kube"
	StepPlace     StepKind = "place"
	StepPromote   StepKind = "promote"
	StepReloadAPI StepKind = "reload-kube-apiserver"
	StepRemove    StepKind = "remove"
	StepRestart   StepKind = "restart"
	StepSnapshot  StepKind = "snapshot"
	StepStart     StepKind = "start"
	StepStop      StepKind = "stop"
	StepTestWrite StepKind = "write"
	StepWait      StepKind = "wait"
)

// CertKind returns the kind of the step that writes the certificate of a use.
func CertKind(use string) StepKind { return StepKind("cert-" + use) }

// StepID returns the ID of the step of a kind that is about a node.
func StepID(kind StepKind, node string) string { return string(kind) + "/" + node }

// About returns what the step with an ID does, and which node it is about: not always the one on which it runs.
func About(id string) (kind StepKind, node string) {
	k, node, _ := strings.Cut(id, "/")
	return StepKind(k), node
}

// MovesData reports whether a step of this kind takes a member's data from its place, or puts other data there.
func (k StepKind) MovesData() bool {
	return k == StepAside || k == StepPlace || k == "restored-aside" || k == "back"
}

// Slots that the membership steps fill for the steps after them.
const (
	SlotMember  = "member-id"
	SlotCluster = "initial-cluster"
)

// Slots of the one snapshot that a plan saves or restores.
const (
	SlotSum      = "snapshot-sha256"
	SlotSize     = "snapshot-size"
	SlotRevision = "snapshot-revision"
	SlotKeys     = "snapshot-keys"
)
