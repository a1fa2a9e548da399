package nodeops

import (
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/distro"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/remote"
)

// Config is the etcd section of the cluster file, with all defaults applied.
type Config struct {
	Cluster     string `json:"cluster"`
	Environment string `json:"environment"` // production, staging or lab
	Platform    string `json:"platform"`    // auto, or a Platform
	// Unit is the systemd unit of etcd ("etcd.service").
	Unit string `json:"unit"`
	// EnvFile and BinDir are paths as on a real host; a node's Root is prepended to them.
	EnvFile string `json:"env_file"`
	BinDir  string `json:"bin_dir"`
	// SnapshotDirs are searched for snapshots, below a node's Root.
	SnapshotDirs []string `json:"snapshot_dirs"`
	// Readyz is the Kubernetes API's readiness URL as seen from a node; empty if there is no API server.
	Readyz string `json:"readyz,omitempty"`
	// Members are etcd's URLs by node, if the cluster file specifies them.
	Members map[string]MemberURLs `json:"members,omitempty"`
}

// Member is an entry in etcd's member list.
type Member struct {
	ID         string   `json:"id"`   // hexadecimal, as etcdctl prints it
	Name       string   `json:"name"` // empty while unstarted
	PeerURLs   []string `json:"peer_urls"`
	ClientURLs []string `json:"client_urls"`
	Learner    bool     `json:"learner"`
	// Node is the node whose env file advertises one of PeerURLs; empty if no node in the cluster file does.
	Node string `json:"node"`
	// Answers is set if the member is on no node in the cluster file, but responded when queried through one.
	Answers bool `json:"answers,omitempty"`
}

// Unstarted reports whether the member was added but has never started.
func (m Member) Unstarted() bool { return m.Name == "" }

// NodeFacts is what is known about one node and the etcd on it.
type NodeFacts struct {
	Node    string `json:"node"`
	Address string `json:"address"`
	Root    string `json:"root,omitempty"`
	// Reachable is set if the probe ran on the node over SSH.
	Reachable bool `json:"reachable"`
	// ErrorKind is the reason why the probe did not run; Error has the details.
	ErrorKind remote.Failure `json:"error_kind,omitempty"`
	Error     string         `json:"error,omitempty"`
	// Uninspected is the reason why database files cannot be read on a reachable node; zero if none is known.
	Uninspected msg.Msg `json:"uninspected,omitzero"`

	// Platform is how etcd is run on the node; empty if not detected.
	Platform Platform `json:"platform,omitempty"`
	// APIServer is how the node runs the Kubernetes API server, detected from its files; empty if unknown.
	APIServer APIServer `json:"api_server,omitempty"`
	// HasKubeadmPKI says that the node has the certificate which kubeadm issues for a member.
	HasKubeadmPKI bool `json:"has_kubeadm_pki,omitempty"`
	// API is the state of the API server if it is a static pod, however etcd is run.
	API ServiceFacts `json:"api,omitzero"`
	// Plane lists the moved and duplicate manifests of the API server and the Watchers.
	Plane []PlaneFacts `json:"plane,omitempty"`

	Host     HostFacts           `json:"host"`
	Service  ServiceFacts        `json:"unit"`
	Journal  []LogLine           `json:"journal,omitempty"` // of the service, oldest first
	OOM      []string            `json:"oom,omitempty"`     // kernel lines about etcd
	Ports    []etcdconf.PortFact `json:"ports,omitempty"`
	Env      etcdconf.EnvFacts   `json:"env"`
	Versions ToolVersions        `json:"versions"`
	Data     DirFacts            `json:"data"`
	WAL      DirFacts            `json:"wal"` // of the WAL, separate or inside the data directory
	// Log is the tail of the WAL. It is read only if it may decide which member has the newest data.
	Log LogFacts `json:"log,omitzero"`
	// Room, Load and Time are collected only if the data disk is full, the disk is slow, or the clock is wrong.
	Room  RoomFacts   `json:"room,omitzero"`
	Load  LoadFacts   `json:"load,omitzero"`
	Time  TimeFacts   `json:"time_service,omitzero"`
	Certs []CertFacts `json:"certs,omitempty"`
	// Authorities are the CAs whose private key is on the node, so that the node can sign certificates.
	Authorities []AuthorityFacts `json:"authorities,omitempty"`
	Snapshots   []Snapshot       `json:"snapshots,omitempty"`
	// ClientUse is the Use of the certificate in Certs that is presented to etcd if etcdctl's is unusable. Plans of
	// earlier versions set ClientExpired instead, which selects the member's peer certificate.
	ClientUse     string        `json:"client_use,omitempty"`
	ClientExpired bool          `json:"client_expired,omitempty"`
	Readyz        ReadyzFacts   `json:"readyz"`
	Endpoint      EndpointFacts `json:"endpoint"`
	// Running are the command lines of etcd processes on the node.
	Running []ProcessFacts `json:"running,omitempty"`
	// Listeners are the TCP addresses at which the member's process listens, as HOST:PORT; empty if unknown.
	Listeners []string `json:"listeners,omitempty"`
	// Asides are backups of earlier data directories, next to the current one.
	Asides []string `json:"asides,omitempty"`
	// Kept are files left by earlier runs: env file backups, markers next to the data directory, and the drop-in that
	// blocked the unit from starting.
	Kept []string `json:"kept,omitempty"`
	// Unit is the name of etcd's unit if it differs from Config.Unit.
	Unit string `json:"unit_name,omitempty"`
	// OtherEtcd are the units of other etcd instances that the node starts.
	OtherEtcd []string `json:"other_etcd,omitempty"`
	// Needs lists the unmet requirements for changing this node.
	Needs NeedFacts `json:"needs,omitzero"`
	// Runs are the directories that earlier runs left on the node.
	Runs []string `json:"runs,omitempty"`
	// Program is the directory of the agent binary, if one has been uploaded.
	Program string `json:"program,omitempty"`
	// APIEtcd are the etcd endpoints of the node's Kubernetes API server (--etcd-servers).
	APIEtcd []string `json:"api_etcd,omitempty"`
	// APIEtcdIn is the manifest that sets APIEtcd, if novatui can edit it there.
	APIEtcdIn string `json:"api_etcd_in,omitempty"`
	// KeyFile is the API server's encryption configuration, and KeyNames are the names of its keys. KeyNames is empty
	// if the file could not be read.
	KeyFile  string   `json:"key_file,omitempty"`
	KeyNames []string `json:"key_names,omitempty"`
	// KeyCopies are the other files on the node that name a key which KeyFile lacks. KeyManifests are the copies of the
	// API server's manifest that have an encryption configuration. Both are searched only where a key is missing.
	KeyCopies    []string `json:"key_copies,omitempty"`
	KeyManifests []string `json:"key_manifests,omitempty"`
	// OpenShift is zero on other platforms.
	OpenShift OpenShiftFacts `json:"openshift,omitzero"`
	// Distro is zero except on K3s, RKE2 and k0s.
	Distro distro.Facts `json:"distro,omitzero"`
	// ServerLog is what the distribution's server itself logged, oldest first. Journal has etcd's lines.
	ServerLog []LogLine `json:"server_log,omitempty"`
	// OldAddressTaken is set if another host accepts peer connections at this node's previous address (see Moved).
	OldAddressTaken bool `json:"old_address_taken,omitempty"`
	// DiskErrors are the kernel's lines about the devices that hold the data and the WAL, oldest first.
	DiskErrors []string `json:"disk_errors,omitempty"`
}

// Silent reports whether the node did not respond at all. Only such a node may be declared unreachable or dead.
func (n NodeFacts) Silent() bool { return !n.Reachable && n.ErrorKind.Silent() }

// Unasked reports whether etcd runs on the node but could not be queried, so that its health is unknown: its config is
// missing or has no client URL, or authentication denied the status request.
func (n NodeFacts) Unasked() bool {
	if n.Endpoint.Denied && !n.Endpoint.Answers {
		return true
	}
	e := n.Endpoint
	if n.Distro.Unit != "" && !n.Distro.HasMember() {
		return false
	}
	return n.Reachable && !e.Asked && !e.Answers && !e.PeerAnswers && (n.Service.Running() || len(n.Running) > 0) &&
		len(Host{Facts: n}.ClientURLs()) == 0
}

// WhyNot returns the reason why the probe did not run on the node, or why its etcd could not be queried.
func (n NodeFacts) WhyNot() msg.Msg {
	if n.Endpoint.Denied && !n.Endpoint.Answers {
		return msg.M("auth.status-denied")
	}
	if n.Unasked() {
		return msg.M("failure.settings", "path", n.Env.Path)
	}
	if n.ErrorKind == "" {
		return msg.M("failure." + string(remote.FailureProbe))
	}
	return msg.M("failure." + string(n.ErrorKind))
}

// HostFacts identifies a node and describes its clock.
type HostFacts struct {
	Hostname  string `json:"hostname"`
	MachineID string `json:"machine_id"`
	BootID    string `json:"boot_id"`
	// UptimeSeconds is the time since the node booted.
	UptimeSeconds int64 `json:"uptime_seconds"`
	// SkewMillis is the node's clock minus the operator's, corrected by SkewErrorMillis, half the round-trip time.
	SkewMillis      int64  `json:"skew_ms"`
	SkewErrorMillis int64  `json:"skew_error_ms"` // -1: the clock could not be read
	UID             int    `json:"uid"`           // that commands run with
	Kernel          string `json:"kernel,omitempty"`
	// Kubeadm is the path of the kubeadm binary.
	Kubeadm string `json:"kubeadm,omitempty"`
	// Staging is set if the node has the StagingMarker file, which allows drills to inject faults.
	Staging bool `json:"staging,omitempty"`
	// Drill is the tag of the run that prepared the last drill on the node.
	Drill string `json:"drill,omitempty"`
	Arch  string `json:"arch,omitempty"` // as uname -m prints it
	// Addresses are the node's IP addresses, excluding loopback; empty if they could not be listed.
	Addresses []AddressFacts `json:"addresses,omitempty"`
}

// LogLine is one line of a journal.
type LogLine struct {
	N    int       `json:"n"` // position among the lines read, from 1
	Time time.Time `json:"time"`
	PID  int       `json:"pid,omitempty"`
	Unit string    `json:"unit,omitempty"` // the source: etcd, systemd, kernel
	Text string    `json:"text"`
}

// ReadyzFacts is the response of the Kubernetes API server's readiness endpoint on this node.
type ReadyzFacts struct {
	Asked bool `json:"asked"`
	OK    bool `json:"ok"`
	// Mute is set if the API server responds, but with 401 or 403, so that its readiness is unknown.
	Mute   bool   `json:"mute,omitempty"`
	Answer string `json:"answer,omitempty"`
}

// ProcessFacts is one running etcd process.
type ProcessFacts struct {
	PID          int      `json:"pid"`
	Argv         []string `json:"argv"`
	StoppedState bool     `json:"stopped"` // state T: suspended by a signal
	// Container is set if the process runs in a container.
	Container bool `json:"container,omitempty"`
}

// EndpointFacts holds the responses of the node's etcd, queried through the SSH tunnel.
type EndpointFacts struct {
	ClientURL string `json:"client_url"`
	// AdvertisedError says why the advertised client URL did not lead to the member, if ClientURL is a listen URL that did.
	AdvertisedError string `json:"advertised_error,omitempty"`
	// Asked is set if the endpoint was dialed, and Answers if it returned its status.
	Asked   bool   `json:"asked"`
	Answers bool   `json:"answers"`
	Error   string `json:"error,omitempty"`
	// Frozen is set by a poll that timed out although the port accepts connections, so that the network is not at fault.
	Frozen bool `json:"-"`
	// Healthy is set if a linearizable read succeeded, as in etcdctl endpoint health. By that test a learner never is.
	Healthy     bool   `json:"healthy"`
	HealthError string `json:"health_error,omitempty"`
	TookMillis  int64  `json:"took_ms"`

	ClusterID   string   `json:"cluster_id"`
	MemberID    string   `json:"member_id"`
	Version     string   `json:"version"`
	LeaderID    string   `json:"leader_id"` // empty: no leader
	Learner     bool     `json:"learner"`
	RaftTerm    uint64   `json:"raft_term"`
	RaftIndex   uint64   `json:"raft_index"`
	Applied     uint64   `json:"raft_applied_index"`
	Revision    int64    `json:"revision"`
	DBSize      int64    `json:"db_size_bytes"`
	DBSizeInUse int64    `json:"db_size_in_use_bytes"`
	DBSizeQuota int64    `json:"db_size_quota_bytes"`
	Errors      []string `json:"errors,omitempty"`
	Alarms      []string `json:"alarms,omitempty"` // NOSPACE, CORRUPT of this member
	// Hash is the KV hash at Facts.HashRevision; empty if it could not be computed.
	Hash            string `json:"hash,omitempty"`
	HashError       string `json:"hash_error,omitempty"`
	CompactRevision int64  `json:"compact_revision"`
	// Kubernetes identifies the Kubernetes cluster whose data the member serves, and how recent that data is.
	Kubernetes etcddb.Kubernetes `json:"kubernetes,omitzero"`
	// OwnMembers is this member's own (serializable) member list.
	OwnMembers []Member `json:"own_members,omitempty"`
	// OwnMembersFrom is local (the client port) or peer (the peer port, if the client port does not respond). With
	// peer, ClusterID and Version also come from the peer port.
	OwnMembersFrom string `json:"own_members_from,omitempty"`
	// Denied is set if etcd's authentication refused a read. Facts derived from keys are then unknown, not absent.
	Denied bool `json:"denied,omitempty"`
	// PeerAnswers is set if the peer port was queried and responded.
	PeerAnswers bool `json:"peer_answers,omitempty"`
	// PeerOnly is set if the member runs, but no query gets through to it. Its peers may still reach it, and count its vote.
	PeerOnly bool `json:"peer_only,omitempty"`
	// Via is the node through whose tunnel the endpoint was queried, if its own node was unreachable.
	Via string `json:"via,omitempty"`
}

// IsLeader reports whether the endpoint's member is the leader.
func (e EndpointFacts) IsLeader() bool { return e.LeaderID != "" && e.LeaderID == e.MemberID }

// HasLog reports whether a WAL exists where etcd expects it.
func (n NodeFacts) HasLog() bool { return n.WAL.HasWAL }

// LacksLog reports whether the WAL is known to be missing. It returns false if a directory could not be read.
func (n NodeFacts) LacksLog() bool {
	return n.Reachable && n.Data.Path != "" && n.Data.Error == "" && n.WAL.Error == "" && !n.HasLog()
}
