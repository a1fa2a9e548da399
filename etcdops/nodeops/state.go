package nodeops

import (
	"slices"
	"strings"
)

// LacksKubernetes reports whether a member is known to have no kube-system namespace.
func (e EndpointFacts) LacksKubernetes() bool {
	// If the keys cannot be read, the only evidence is a database as small as a new one.
	const newDatabase = 64 << 10
	k := e.Kubernetes
	return k.Absent || k.Orphaned || !k.Known() && e.DBSizeInUse > 0 && e.DBSizeInUse < newDatabase
}

// Practised reports whether a drill is in progress on the node, with etcd's original data directory renamed.
func (n NodeFacts) Practised() bool {
	return n.Host.Drill != "" && slices.ContainsFunc(n.Asides, func(aside string) bool { return strings.HasSuffix(aside, n.Host.Drill) })
}

// MemberState is the state of one member.
type MemberState string

// The states of a member.
const (
	StateHealthy      MemberState = "healthy"
	StateLearner      MemberState = "learner"
	StateUnstarted    MemberState = "unstarted"
	StateStarting     MemberState = "starting" // activating, also between restarts
	StateFailed       MemberState = "failed"
	StateStopped      MemberState = "stopped"
	StateNotAnswering MemberState = "not-answering" // active, but not responding
	StateNoQuorum     MemberState = "no-quorum"     // responds and looks healthy, but has no leader
	StateRemoved      MemberState = "removed"
	StateUnreachable  MemberState = "unreachable" // its node does not respond
	StateNoAccess     MemberState = "no-access"   // its node may be fine, but could not be probed
	StateWrongCluster MemberState = "wrong-cluster"
	StateInconsistent MemberState = "inconsistent" // its data differs from the majority's
	StateNoEtcd       MemberState = "no-etcd"      // the node is not a member and has no trace of etcd
	StateUnknown      MemberState = "unknown"
)

// Procedure is a recommended or possible repair.
type Procedure string

// The procedures. ProcedureNone is only a result of a diagnosis, and so is ProcedureFixCause for a cause without actions.
const (
	ProcedureNone     Procedure = "none"
	ProcedureRestart  Procedure = "restart"
	ProcedureRejoin   Procedure = "rejoin"
	ProcedureRestore  Procedure = "restore"
	ProcedureSalvage  Procedure = "salvage"
	ProcedureFixCause Procedure = "fix-cause"
	// ProcedureDefrag releases the free space inside the database and lets etcd accept writes again after NOSPACE.
	ProcedureDefrag Procedure = "defrag"
	// ProcedureRenew replaces certificates that have expired or are about to.
	ProcedureRenew Procedure = "renew"
	// ProcedureRemove removes the members of permanently lost nodes from the cluster.
	ProcedureRemove Procedure = "remove"
	// ProcedureJoin adds a node that has no etcd yet, new or reimaged, as a member.
	ProcedureJoin Procedure = "join"
	// ProcedureReaddress brings nodes whose addresses have changed back into their cluster.
	ProcedureReaddress Procedure = "readdress"
	// ProcedureRelieve applies the safe fixes for a full disk or a wrong clock.
	ProcedureRelieve Procedure = "relieve"
	// ProcedurePostRestore restarts what still caches the data from before a restore, and smoke-tests Kubernetes.
	ProcedurePostRestore Procedure = "postrestore"
	// ProcedureBackup runs OpenShift's script to save a snapshot with the files of the control plane.
	ProcedureBackup Procedure = "backup"
	// ProcedureEncrypt and ProcedureDecrypt switch OpenShift's encryption at rest on and off.
	ProcedureEncrypt Procedure = "encrypt"
	ProcedureDecrypt Procedure = "decrypt"
	// ProcedureRebuild sets up blank nodes from a full backup.
	ProcedureRebuild Procedure = "rebuild"
	// ProcedureRollback undoes a run of another procedure.
	ProcedureRollback Procedure = "rollback"
	// ProcedurePractice renames the data directories of a healthy cluster and runs it on a copy that a drill may break.
	ProcedurePractice Procedure = "practice"
)

// PlainState returns the member's state as reported directly by its endpoint and its service. The diagnosis starts from
// it and refines it; a live table, which runs no diagnosis, shows it as is.
func (n NodeFacts) PlainState() MemberState {
	e, s := n.Endpoint, n.Service
	switch {
	case e.Answers && e.Learner:
		return StateLearner
	case e.Answers && e.Healthy:
		return StateHealthy
	case e.Answers && e.LeaderID == "":
		return StateNoQuorum
	case e.Answers:
		return StateNotAnswering
	case n.Silent():
		return StateUnreachable
	case !n.Reachable, n.Unasked():
		return StateNoAccess
	case s.ComingUp():
		return StateStarting
	case s.State == ServiceFailed:
		return StateFailed
	case s.State == ServiceStopped, s.State == ServiceStopping:
		return StateStopped
	case s.Running(), len(n.Running) > 0:
		return StateNotAnswering
	}
	return StateUnknown
}
