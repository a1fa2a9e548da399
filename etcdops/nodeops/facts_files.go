package nodeops

import (
	"time"

	"github.com/novatui/novatui/internal/pemcert"
)

// ToolVersions are the versions of the binaries on the node, "3.7.3".
type ToolVersions struct {
	Etcd    string `json:"etcd,omitempty"`
	Etcdctl string `json:"etcdctl,omitempty"`
	Etcdutl string `json:"etcdutl,omitempty"`
	// The binaries are searched for in the configured directory, then in PATH, then in the image of etcd's static pod.
	EtcdPath    string `json:"etcd_path,omitempty"`
	EtcdctlPath string `json:"etcdctl_path,omitempty"`
	EtcdutlPath string `json:"etcdutl_path,omitempty"`
	// The stamps identify the files: device, inode, size and times.
	EtcdStamp    string `json:"etcd_stamp,omitempty"`
	EtcdctlStamp string `json:"etcdctl_stamp,omitempty"`
	EtcdutlStamp string `json:"etcdutl_stamp,omitempty"`
	// CutOff is set if the probe ended before it had queried all the binaries.
	CutOff bool `json:"cut_off,omitempty"`
	// Refused lists the binaries that exist but were not run, with the reasons.
	Refused []ToolDoubt `json:"refused,omitempty"`
	// Own is the agent, used if the node has no suitable restore tool and for operations that no etcd tool offers.
	Own OwnTool `json:"own,omitzero"`
}

// DirFacts describes a data or WAL directory and the file system under it.
type DirFacts struct {
	Path string `json:"path"` // as the env file names it
	// Real is Path with symbolic links resolved; empty if it equals Path.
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
	// DBUsedBytes is the used part of the database file according to its first page, which is the size that a running
	// etcd reports. It is 0 if that page is unreadable.
	DBUsedBytes int64  `json:"db_used_bytes"`
	HasWAL      bool   `json:"has_wal"` // at least one .wal file
	FreeBytes   int64  `json:"free_bytes"`
	TotalBytes  int64  `json:"total_bytes"`
	FreeInodes  int64  `json:"free_inodes"` // -1 where the file system has no count
	Device      string `json:"device"`      // of the file system, to tell whether a rename can work
	// FirstEntry is the raft index with which the oldest .wal file begins, by its name; 0 if that is unknown.
	FirstEntry uint64 `json:"first_entry,omitempty"`
	// Holders are pids with an open file inside.
	Holders []int `json:"holders,omitempty"`
	// HolderNames has each of them with its program: "4711 (rsync)".
	HolderNames string `json:"holder_names,omitempty"`
	Error       string `json:"error,omitempty"`
}

// Actual returns the directory's path with symbolic links resolved.
func (d DirFacts) Actual() string {
	if d.Real != "" {
		return d.Real
	}
	return d.Path
}

// NeedFacts lists the requirements of a run that a node does not meet.
type NeedFacts struct {
	Locked string `json:"locked,omitempty"` // a path that must be writable but is not
	Lacks  string `json:"lacks,omitempty"`  // a missing binary
}

// CertFacts describes a certificate file that etcd or etcdctl uses on the node. Its Use is server, peer, client, api
// (the API server's client certificate for etcd), kube (the API server's serving certificate), tool (kubeadm's, for
// manual requests), ca, peer-ca, client-ca or kube-ca.
type CertFacts struct {
	Path      string    `json:"path"`
	Use       string    `json:"use"`           // the role of the certificate
	Key       string    `json:"key,omitempty"` // the file with its private key
	Subject   string    `json:"subject"`
	Name      []string  `json:"name,omitempty"` // the subject's attributes in order: "CN=etcd"
	Issuer    string    `json:"issuer"`
	SANs      []string  `json:"sans,omitempty"`
	NotBefore time.Time `json:"not_before"`
	NotAfter  time.Time `json:"not_after"`
	// Usages are the extended key usages: server, client. It is empty if the certificate has neither or allows any.
	Usages []string `json:"usages,omitempty"`
	// KeyIDs identify the public keys of all certificates in a CA file.
	KeyIDs []string `json:"key_ids,omitempty"`
	// KeyMatches is whether the private key matches the certificate, ChainOK whether the configured CA signed it.
	KeyMatches *bool  `json:"key_matches,omitempty"`
	ChainOK    *bool  `json:"chain_ok,omitempty"`
	Error      string `json:"error,omitempty"` // missing, unreadable, not PEM
	// Defect is set beside Error if the file or its key is known to be unusable, and not just unread.
	Defect pemcert.Defect `json:"defect,omitempty"`
	// DER holds the file's certificates, for comparing them with those of other nodes.
	DER [][]byte `json:"der,omitempty"`
}
