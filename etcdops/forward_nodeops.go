package etcdops

import (
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
)

// The exported names of package nodeops, which documents them.

type (
	APIServer      = nodeops.APIServer
	Access         = nodeops.Access
	AddressFacts   = nodeops.AddressFacts
	Archived       = nodeops.Archived
	AuthUser       = nodeops.AuthUser
	AuthorityFacts = nodeops.AuthorityFacts
	CertFacts      = nodeops.CertFacts
	CertSpec       = nodeops.CertSpec
	Certs          = nodeops.Certs
	Config         = nodeops.Config
	Defect         = nodeops.Defect
	DirFacts       = nodeops.DirFacts
	EndpointFacts  = nodeops.EndpointFacts
	Etcdctl        = nodeops.Etcdctl
	Host           = nodeops.Host
	HostFacts      = nodeops.HostFacts
	Installer      = nodeops.Installer
	LoadFacts      = nodeops.LoadFacts
	LogFacts       = nodeops.LogFacts
	LogLine        = nodeops.LogLine
	Member         = nodeops.Member
	MemberState    = nodeops.MemberState
	MemberURLs     = nodeops.MemberURLs
	NeedFacts      = nodeops.NeedFacts
	NodeFacts      = nodeops.NodeFacts
	OnNode         = nodeops.OnNode
	OpenShift      = nodeops.OpenShift
	OpenShiftFacts = nodeops.OpenShiftFacts
	OwnProgram     = nodeops.OwnProgram
	OwnTool        = nodeops.OwnTool
	Owner          = nodeops.Owner
	Packed         = nodeops.Packed
	Pair           = nodeops.Pair
	PathStat       = nodeops.PathStat
	Plane          = nodeops.Plane
	PlaneFacts     = nodeops.PlaneFacts
	Platform       = nodeops.Platform
	Procedure      = nodeops.Procedure
	ProcessFacts   = nodeops.ProcessFacts
	ProgramAnswer  = nodeops.ProgramAnswer
	ProgramFacts   = nodeops.ProgramFacts
	ReadyzFacts    = nodeops.ReadyzFacts
	Restore        = nodeops.Restore
	RoomFacts      = nodeops.RoomFacts
	Service        = nodeops.Service
	ServiceFacts   = nodeops.ServiceFacts
	ServiceState   = nodeops.ServiceState
	Settings       = nodeops.Settings
	Snapshot       = nodeops.Snapshot
	SnapshotCheck  = nodeops.SnapshotCheck
	SnapshotDoubt  = nodeops.SnapshotDoubt
	SnapshotHash   = nodeops.SnapshotHash
	SnapshotInfo   = nodeops.SnapshotInfo
	SnapshotName   = nodeops.SnapshotName
	Sum            = nodeops.Sum
	TimeFacts      = nodeops.TimeFacts
	ToolDoubt      = nodeops.ToolDoubt
	ToolVersions   = nodeops.ToolVersions
	Traits         = nodeops.Traits
	UseFacts       = nodeops.UseFacts
	UseKind        = nodeops.UseKind
	VendorStep     = nodeops.VendorStep
	Version        = nodeops.Version
	WriterFacts    = nodeops.WriterFacts
)

const (
	APIServerName        = nodeops.APIServerName
	APIServerPod         = nodeops.APIServerPod
	APIServerUnit        = nodeops.APIServerUnit
	AccessAnonymous      = nodeops.AccessAnonymous
	AccessBadPassword    = nodeops.AccessBadPassword
	AccessDenied         = nodeops.AccessDenied
	AccessNoUser         = nodeops.AccessNoUser
	AccessRoot           = nodeops.AccessRoot
	AccessWrite          = nodeops.AccessWrite
	BackupScript         = nodeops.BackupScript
	DefaultQuota         = nodeops.DefaultQuota
	DefectAddBesideDown  = nodeops.DefectAddBesideDown
	DefectAuthCache      = nodeops.DefectAuthCache
	DefectDataPart       = nodeops.DefectDataPart
	DefectDefragKilled   = nodeops.DefectDefragKilled
	DefectDefragSnapshot = nodeops.DefectDefragSnapshot
	DefectForceNew       = nodeops.DefectForceNew
	DefectIndexBehind    = nodeops.DefectIndexBehind
	DefectLeases         = nodeops.DefectLeases
	DefectMembership     = nodeops.DefectMembership
	DefectNodeToMember   = nodeops.DefectNodeToMember
	DefectPreallocation  = nodeops.DefectPreallocation
	DefectPurgedLog      = nodeops.DefectPurgedLog
	DefectRecordSize     = nodeops.DefectRecordSize
	DefectTornLog        = nodeops.DefectTornLog
	DefectUpdatePromotes = nodeops.DefectUpdatePromotes
	DefectWatchLeak      = nodeops.DefectWatchLeak
	FullSoonPercent      = nodeops.FullSoonPercent
	HashBad              = nodeops.HashBad
	HashMissing          = nodeops.HashMissing
	HashOK               = nodeops.HashOK
	KeepJournalDays      = nodeops.KeepJournalDays
	MaxArchive           = nodeops.MaxArchive
	MaxQuota             = nodeops.MaxQuota
	MaxSnapshotBytes     = nodeops.MaxSnapshotBytes
	NoCipher             = nodeops.NoCipher
	OVNCentral           = nodeops.OVNCentral
	OVNEachNode          = nodeops.OVNEachNode
	OwnSnapshotTool      = nodeops.OwnSnapshotTool
	PartEtcd             = nodeops.PartEtcd
	PlatformContainer    = nodeops.PlatformContainer
	PlatformFenced       = nodeops.PlatformFenced
	PlatformK0s          = nodeops.PlatformK0s
	PlatformK3s          = nodeops.PlatformK3s
	PlatformKubeadm      = nodeops.PlatformKubeadm
	PlatformNone         = nodeops.PlatformNone
	PlatformOpenShift    = nodeops.PlatformOpenShift
	PlatformRKE2         = nodeops.PlatformRKE2
	PlatformSystemd      = nodeops.PlatformSystemd
	PlatformTalos        = nodeops.PlatformTalos
	ProbeKey             = nodeops.ProbeKey
	ProcedureBackup      = nodeops.ProcedureBackup
	ProcedureDecrypt     = nodeops.ProcedureDecrypt
	ProcedureDefrag      = nodeops.ProcedureDefrag
	ProcedureEncrypt     = nodeops.ProcedureEncrypt
	ProcedureFixCause    = nodeops.ProcedureFixCause
	ProcedureJoin        = nodeops.ProcedureJoin
	ProcedureNone        = nodeops.ProcedureNone
	ProcedurePostRestore = nodeops.ProcedurePostRestore
	ProcedurePractice    = nodeops.ProcedurePractice
	ProcedureReaddress   = nodeops.ProcedureReaddress
	ProcedureRebuild     = nodeops.ProcedureRebuild
	ProcedureRejoin      = nodeops.ProcedureRejoin
	ProcedureRelieve     = nodeops.ProcedureRelieve
	ProcedureRemove      = nodeops.ProcedureRemove
	ProcedureRenew       = nodeops.ProcedureRenew
	ProcedureRestart     = nodeops.ProcedureRestart
	ProcedureRestore     = nodeops.ProcedureRestore
	ProcedureRollback    = nodeops.ProcedureRollback
	ProcedureSalvage     = nodeops.ProcedureSalvage
	QuorumScript         = nodeops.QuorumScript
	ReleasedSuffix       = nodeops.ReleasedSuffix
	RestoreScript        = nodeops.RestoreScript
	ResultOutOfMemory    = nodeops.ResultOutOfMemory
	ResultSuccess        = nodeops.ResultSuccess
	ResultSupervisorDown = nodeops.ResultSupervisorDown
	ResultTimeout        = nodeops.ResultTimeout
	RoomBytes            = nodeops.RoomBytes
	RootUser             = nodeops.RootUser
	ServiceFailed        = nodeops.ServiceFailed
	ServiceRetrying      = nodeops.ServiceRetrying
	ServiceRunning       = nodeops.ServiceRunning
	ServiceStarting      = nodeops.ServiceStarting
	ServiceStopped       = nodeops.ServiceStopped
	ServiceStopping      = nodeops.ServiceStopping
	StateFailed          = nodeops.StateFailed
	StateHealthy         = nodeops.StateHealthy
	StateInconsistent    = nodeops.StateInconsistent
	StateLearner         = nodeops.StateLearner
	StateNoAccess        = nodeops.StateNoAccess
	StateNoEtcd          = nodeops.StateNoEtcd
	StateNoQuorum        = nodeops.StateNoQuorum
	StateNotAnswering    = nodeops.StateNotAnswering
	StateRemoved         = nodeops.StateRemoved
	StateStarting        = nodeops.StateStarting
	StateStopped         = nodeops.StateStopped
	StateUnknown         = nodeops.StateUnknown
	StateUnreachable     = nodeops.StateUnreachable
	StateUnstarted       = nodeops.StateUnstarted
	StateWrongCluster    = nodeops.StateWrongCluster
	TightBytes           = nodeops.TightBytes
	UseAside             = nodeops.UseAside
	UseDeleted           = nodeops.UseDeleted
	UseImages            = nodeops.UseImages
	UseJournal           = nodeops.UseJournal
	UseLog               = nodeops.UseLog
	UseOther             = nodeops.UseOther
	UsePackages          = nodeops.UsePackages
	UsePodLogs           = nodeops.UsePodLogs
	UseRun               = nodeops.UseRun
	UseSnapshot          = nodeops.UseSnapshot
)

var (
	ErrInsanePath  = nodeops.ErrInsanePath
	ErrNoProgram   = nodeops.ErrNoProgram
	ErrToolMissing = nodeops.ErrToolMissing
)

func APIEtcdSetting(urls []string) string                  { return nodeops.APIEtcdSetting(urls) }
func AsidePath(d DirFacts, tag string) string              { return nodeops.AsidePath(d, tag) }
func IsArchive(p string) bool                              { return nodeops.IsArchive(p) }
func ParseAlarmList(out []byte) (int, error)               { return nodeops.ParseAlarmList(out) }
func ParseAlarms(out []byte) ([]string, error)             { return nodeops.ParseAlarms(out) }
func ParseArchived(out []byte) Archived                    { return nodeops.ParseArchived(out) }
func ParseCheckSnapshot(out []byte) (SnapshotCheck, error) { return nodeops.ParseCheckSnapshot(out) }

// HashSnapshot is Host.CheckSnapshot without the peer URLs, for which the whole file has to be read once more.
func HashSnapshot(file string) (remote.Command, error) { return nodeops.HashSnapshot(file) }

// StatBriefly is Host.Stat without the SELinux label, the mount flag and anything about the file system.
func StatBriefly(paths ...string) (remote.Command, error) { return nodeops.StatBriefly(paths...) }
func ParseJournal(out []byte) []LogLine                   { return nodeops.ParseJournal(out) }
func ParseJournalShort(out []byte) []LogLine              { return nodeops.ParseJournalShort(out) }
func ParseLease(out []byte) (string, error)               { return nodeops.ParseLease(out) }
func ParseLoad(out []byte) LoadFacts                      { return nodeops.ParseLoad(out) }
func ParseMemberList(out []byte) ([]Member, error)        { return nodeops.ParseMemberList(out) }
func ParsePair(out []byte) Pair                           { return nodeops.ParsePair(out) }

func ParseRoom(out []byte, root string, own ...string) RoomFacts {
	return nodeops.ParseRoom(out, root, own...)
}

func ParseSnapshotName(name string) (s SnapshotName, ok bool) { return nodeops.ParseSnapshotName(name) }
func ParseSnapshotStatus(out []byte) (SnapshotInfo, error)    { return nodeops.ParseSnapshotStatus(out) }
func ParseStat(out []byte) (map[string]PathStat, error)       { return nodeops.ParseStat(out) }
func ParseSums(out []byte) (map[string]Sum, error)            { return nodeops.ParseSums(out) }
func ParseTimeService(out []byte) TimeFacts                   { return nodeops.ParseTimeService(out) }
func KeyID(public []byte) string                              { return nodeops.KeyID(public) }
func ParseVersion(s string) (v Version, ok bool)              { return nodeops.ParseVersion(s) }
func Quoted(path string) string                               { return nodeops.Quoted(path) }
func ReadCertificate(file []byte) (string, error)             { return nodeops.ReadCertificate(file) }
func ReadRequest(file []byte) (string, error)                 { return nodeops.ReadRequest(file) }
func RunsDataOf(run, from Version) bool                       { return nodeops.RunsDataOf(run, from) }
func SecretsOf(member string) []string                        { return nodeops.SecretsOf(member) }
func ShortKey(key string) string                              { return nodeops.ShortKey(key) }
func SizeText(n int64) msg.Msg                                { return nodeops.SizeText(n) }
func SortSnapshots(files []Snapshot)                          { nodeops.SortSnapshots(files) }
func StagingPath(d DirFacts, tag string) string               { return nodeops.StagingPath(d, tag) }
func ValidateDataDir(p string) error                          { return nodeops.ValidateDataDir(p) }
func Watchers() []string                                      { return nodeops.Watchers() }
