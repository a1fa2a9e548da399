package risk

import (
	"cmp"
	"maps"
	"slices"
)

// Severity says how soon somebody has to act.
type Severity string

// The severities, the worst first.
const (
	// Critical is what stops the cluster, or leaves it without a way to recover.
	Critical Severity = "critical"
	// Warning is what makes the next restart or incident worse.
	Warning Severity = "warning"
	// Notice needs nothing done.
	Notice Severity = "notice"
)

func (s Severity) compare(other Severity) int {
	order := []Severity{Critical, Warning, Notice}
	return cmp.Compare(slices.Index(order, s), slices.Index(order, other))
}

// Kind is a risk's ID. Scripts and alerts read it, so a kind is never renamed.
type Kind string

// The kinds of risk. docs/backups/readiness.md says what each means. Fault, Unchecked and UnfinishedRun hurt already, and are
// risks only in the summary of a cluster.
const (
	Fault              Kind = "fault"
	Unchecked          Kind = "unchecked"
	UnfinishedRun      Kind = "unfinished-run"
	Drill              Kind = "drill"
	Certificate        Kind = "certificate"
	Disk               Kind = "disk"
	Quota              Kind = "quota"
	Upgrade            Kind = "upgrade-interrupted"
	StaleLease         Kind = "stale-lease"
	Token              Kind = "token-mismatch"
	RestorePod         Kind = "restore-pod"
	NoBackup           Kind = "no-backup"
	FailedRehearsal    Kind = "rehearsal-failed"
	BackupJob          Kind = "backup-job"
	OldBackup          Kind = "backup-old"
	PartialBackup      Kind = "backup-partial"
	Archive            Kind = "wal-archive"
	Unrehearsed        Kind = "unrehearsed"
	UnreadEdit         Kind = "unread-edit"
	DisabledUnit       Kind = "unit-disabled"
	UnreadableConfig   Kind = "config-unreadable"
	PeerURL            Kind = "peer-url"
	NodeName           Kind = "node-name"
	Kubeconfig         Kind = "stale-kubeconfig"
	EtcdBug            Kind = "etcd-bug"
	TwoMembers         Kind = "two-members"
	LostNode           Kind = "lost-node"
	SilentNode         Kind = "silent-node"
	CertificateRequest Kind = "certificate-request"
	OperatorOff        Kind = "operator-off"
	InProgress         Kind = "in-progress"
	Unverified         Kind = "unverified"
)

var severities = map[Kind]Severity{
	Fault: Critical, Unchecked: Critical, UnfinishedRun: Critical, Drill: Critical, Certificate: Critical, Disk: Critical,
	Quota: Critical, Upgrade: Critical, StaleLease: Critical, Token: Critical, RestorePod: Critical, NoBackup: Critical,
	FailedRehearsal: Critical,

	BackupJob: Warning, OldBackup: Warning, PartialBackup: Warning, Archive: Warning, Unrehearsed: Warning, UnreadEdit: Warning, DisabledUnit: Warning,
	UnreadableConfig: Warning, PeerURL: Warning, NodeName: Warning, Kubeconfig: Warning, EtcdBug: Warning, TwoMembers: Warning,
	LostNode: Warning, SilentNode: Warning, CertificateRequest: Warning, OperatorOff: Warning,

	InProgress: Notice, Unverified: Notice,
}

// ListKinds returns all kinds, by their IDs.
func ListKinds() []Kind { return slices.Sorted(maps.Keys(severities)) }
