package etcdops

import (
	"cmp"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/history"
)

// What lies on a node: etcd's settings, programs, folders, certificates and snapshots.

// EnvFacts is the env file of etcd's unit, parsed as systemd parses it, with the settings that etcd has
// from elsewhere.
type EnvFacts struct {
	Path   string            `json:"path"`
	Exists bool              `json:"exists"`
	SHA256 string            `json:"sha256"`
	Values map[string]string `json:"values,omitempty"` // ETCD_* and ETCDCTL_*; passwords replaced by ***
	// From says where a setting stands that is not in the file: flag, unit, or the path of a
	// configuration file.
	From map[string]string `json:"from,omitempty"`
	// Skipped is the first setting in the file that systemd drops.
	Skipped string `json:"skipped,omitempty"`
	// Masters are the members as an operator knows them, in the form of an initial cluster.
	Masters string `json:"masters,omitempty"`
	// Mapped: etcd has these paths elsewhere, in a container.
	Mapped bool `json:"mapped,omitempty"`
	// Volume is how a static pod gets at its data directory.
	Volume DataVolume `json:"volume,omitzero"`
	// KubeletJoined is when kubeadm or the kubelet last wrote kubelet.conf for a running cluster; zero without that file.
	KubeletJoined time.Time `json:"kubelet_joined,omitzero"`
	Error         string    `json:"error,omitempty"`
}

// Missing reports whether the file with the settings is not there, and nothing else has them.
func (e EnvFacts) Missing() bool {
	return e.Path != "" && !e.Exists && e.Error == "" && len(e.From) == 0
}

// Where says in which other place than the env file it stands who the member is and where its data lie;
// zero where the file says it.
func (e EnvFacts) Where() msg.Msg {
	return e.WhereOf([]string{"ETCD_NAME", "ETCD_DATA_DIR", "ETCD_WAL_DIR", "ETCD_INITIAL_ADVERTISE_PEER_URLS"})
}

// WhereOf says in which other place than the env file the first of these settings stands that does not
// stand in it; zero where all do.
func (e EnvFacts) WhereOf(names []string) msg.Msg {
	if file := e.configFile(); file != "" {
		return msg.M("settings.in.file", "path", file)
	}
	for _, name := range names {
		if from := e.From[name]; from != "" {
			return msg.M("settings.in." + from)
		}
	}
	return msg.Msg{}
}

// Name and the other accessors give the variables that procedures rest on;
// each is empty when the file does not set it.
func (e EnvFacts) Name() string           { return e.Values["ETCD_NAME"] }
func (e EnvFacts) DataDir() string        { return e.Values["ETCD_DATA_DIR"] }
func (e EnvFacts) WALDir() string         { return e.Values["ETCD_WAL_DIR"] }
func (e EnvFacts) Token() string          { return e.Values["ETCD_INITIAL_CLUSTER_TOKEN"] }
func (e EnvFacts) State() string          { return e.Values["ETCD_INITIAL_CLUSTER_STATE"] }
func (e EnvFacts) InitialCluster() string { return cmp.Or(e.Masters, e.Values["ETCD_INITIAL_CLUSTER"]) }

// PeerURLs is ETCD_INITIAL_ADVERTISE_PEER_URLS, split.
func (e EnvFacts) PeerURLs() []string { return splitList(e.Values["ETCD_INITIAL_ADVERTISE_PEER_URLS"]) }

// ClientURLs is ETCD_ADVERTISE_CLIENT_URLS, split.
func (e EnvFacts) ClientURLs() []string { return splitList(e.Values["ETCD_ADVERTISE_CLIENT_URLS"]) }

// listenPorts are the ports that the file makes etcd listen on, with etcd's
// own defaults where it says nothing.
func (e EnvFacts) listenPorts() []PortFact {
	var ports []PortFact
	for _, l := range []struct{ use, list string }{
		{"client", cmp.Or(e.Values["ETCD_LISTEN_CLIENT_URLS"], "http://localhost:2379")},
		{"peer", cmp.Or(e.Values["ETCD_LISTEN_PEER_URLS"], "http://localhost:2380")},
		{"metrics", e.Values["ETCD_LISTEN_METRICS_URLS"]},
	} {
		for _, s := range splitList(l.list) {
			u, err := url.Parse(s)
			if err != nil {
				continue
			}
			n, err := strconv.Atoi(u.Port())
			known := slices.ContainsFunc(ports, func(p PortFact) bool { return p.Port == n })
			if err == nil && n > 0 && !known {
				ports = append(ports, PortFact{Port: n, Use: l.use})
			}
		}
	}
	return ports
}

func splitList(s string) []string {
	var list []string
	for _, part := range strings.Split(s, ",") {
		if part = strings.TrimSpace(part); part != "" {
			list = append(list, part)
		}
	}
	return list
}

// ToolVersions are the versions of the binaries on the node, "3.7.3".
type ToolVersions struct {
	Etcd    string `json:"etcd,omitempty"`
	Etcdctl string `json:"etcdctl,omitempty"`
	Etcdutl string `json:"etcdutl,omitempty"`
	// Where they were found: in the configured folder, or else in PATH, or else in the image of
	// etcd's static pod.
	EtcdPath    string `json:"etcd_path,omitempty"`
	EtcdctlPath string `json:"etcdctl_path,omitempty"`
	EtcdutlPath string `json:"etcdutl_path,omitempty"`
	// CutOff: the look at the node ended before all of them had been asked.
	CutOff bool `json:"cut_off,omitempty"`
	// Refused is what speaks against those that lie there and were not run.
	Refused []ToolDoubt `json:"refused,omitempty"`
	// Own is novatui's own program, for a node that has no tool that restores as it should, or for what
	// no tool does.
	Own OwnTool `json:"own,omitzero"`
}

// DirFacts describes a data or WAL directory and the file system under it.
type DirFacts struct {
	Path string `json:"path"` // as the env file names it
	// Real is the directory itself when Path is, or leads through, a symbolic
	// link; empty when it is Path.
	Real       string `json:"real,omitempty"`
	Exists     bool   `json:"exists"`
	MountPoint bool   `json:"mount_point"`
	Owner      string `json:"owner"` // names where the node knows them, else ids
	Group      string `json:"group"`
	Mode       string `json:"mode"` // octal, "0700"
	SELinux    string `json:"selinux,omitempty"`
	SizeBytes  int64  `json:"size_bytes"`
	Empty      bool   `json:"empty"`
	HasMember  bool   `json:"has_member"` // member/ inside
	HasDB      bool   `json:"has_db"`     // member/snap/db inside
	DBBytes    int64  `json:"db_bytes"`
	// DBUsedBytes is the part of the database file that is in use, by its own first
	// page: what a running etcd tells as its size. 0 where that page is not readable.
	DBUsedBytes int64  `json:"db_used_bytes"`
	HasWAL      bool   `json:"has_wal"` // at least one .wal file
	FreeBytes   int64  `json:"free_bytes"`
	TotalBytes  int64  `json:"total_bytes"`
	FreeInodes  int64  `json:"free_inodes"` // -1 where the file system has no count
	Device      string `json:"device"`      // of the file system, to tell whether a rename can work
	// Holders are pids with an open file inside.
	Holders []int  `json:"holders,omitempty"`
	Error   string `json:"error,omitempty"`
}

// Actual is the directory itself, links resolved.
func (d DirFacts) Actual() string {
	if d.Real != "" {
		return d.Real
	}
	return d.Path
}

// NeedFacts is what a run would need on a node and does not have.
type NeedFacts struct {
	Locked string `json:"locked,omitempty"` // a place where it would write, and cannot
	Lacks  string `json:"lacks,omitempty"`  // a program
}

// CertFacts is one certificate file that etcd or etcdctl uses on the node.
type CertFacts struct {
	Path      string    `json:"path"`
	Use       string    `json:"use"`           // server, peer, client, api (the API server's, for etcd), kube (what the API server itself shows), tool (kubeadm's, for whoever asks by hand), ca, peer-ca, client-ca, kube-ca
	Key       string    `json:"key,omitempty"` // the file with its private key
	Subject   string    `json:"subject"`
	Name      []string  `json:"name,omitempty"` // the subject's parts in their order: "CN=etcd"
	Issuer    string    `json:"issuer"`
	SANs      []string  `json:"sans,omitempty"`
	NotBefore time.Time `json:"not_before"`
	NotAfter  time.Time `json:"not_after"`
	// Usages are what it may be shown as: server, client; none where it says
	// nothing of that, or allows everything.
	Usages []string `json:"usages,omitempty"`
	// KeyIDs identify the public keys of all certificates in a file of authorities.
	KeyIDs []string `json:"key_ids,omitempty"`
	// KeyMatches: the private key beside it belongs to it. Chain: the CA that
	// the env file names signed it.
	KeyMatches *bool  `json:"key_matches,omitempty"`
	ChainOK    *bool  `json:"chain_ok,omitempty"`
	Error      string `json:"error,omitempty"` // missing, unreadable, not PEM
}

// SnapshotFile is a snapshot (or archive of one) lying on a node.
type SnapshotFile struct {
	Node      string    `json:"node"`
	Path      string    `json:"path"`
	SizeBytes int64     `json:"size_bytes"`
	Modified  time.Time `json:"modified"`
	Archive   bool      `json:"archive"` // .tar.gz around it
	// What the vendor's name says; zero where it says nothing.
	NovaVersion       string    `json:"nova_version,omitempty"`
	KubernetesVersion string    `json:"kubernetes_version,omitempty"`
	TakenAt           time.Time `json:"taken_at"` // local time of the node that made it
	// Doubt says why somebody else could have written it; zero where nobody could.
	Doubt SnapshotDoubt `json:"doubt,omitzero"`
	// The rest is known where the copies of the data were looked for (Facts.Copies): what kind of copy
	// it is, whether it is whole, as of when, and what the newest data have that it lacks.
	Kind      history.Kind      `json:"kind,omitempty"`
	Condition history.Condition `json:"condition,omitempty"`
	AsOf      time.Time         `json:"as_of,omitzero"`
	Revision  int64             `json:"revision,omitempty"`
	Lacks     history.Only      `json:"lacks,omitzero"`
	// WrittenAt is Copy.WrittenAt.
	WrittenAt time.Time `json:"written_at,omitzero"`
}
