// Package distro describes the Kubernetes distributions that manage their own etcd: K3s, RKE2 and k0s. It has their
// layouts and parses their configuration. novatui only reads such a cluster; see package runbook for repairs.
package distro

import (
	"path"
	"slices"
	"strings"
)

// Datastore is where a server keeps the Kubernetes data.
type Datastore string

// The datastores. The zero value means unknown.
const (
	DatastoreEtcd     Datastore = "etcd"
	DatastoreSQLite   Datastore = "sqlite"
	DatastoreExternal Datastore = "external"
)

// Origin is the kind of place that sets an option.
type Origin string

// The origins. A command typed by hand sees only OriginConfig.
const (
	OriginConfig Origin = "config" // the config file or a drop-in
	OriginFlag   Origin = "flag"   // the unit's command line
	OriginEnv    Origin = "env"    // the unit's environment or its environment file
)

// Setting is one place that sets an option of the server.
type Setting struct {
	// Name is that of the flag, without dashes, whatever the origin.
	Name string `json:"name"`
	// Value is empty for a secret, which never leaves the node.
	Value  string `json:"value,omitempty"`
	Secret bool   `json:"secret,omitempty"`
	// Appends means that Value is added to the list of earlier values instead of replacing them.
	Appends bool   `json:"appends,omitempty"`
	Origin  Origin `json:"origin"`
	// File is the config file, the env file, the unit's file or, for a flag, Facts.CommandFile.
	File string `json:"file"`
}

// Facts describes a server (in k0s, a controller). It has no secrets. Paths are absolute paths on the node.
type Facts struct {
	// Program is the vendor's binary, and Version its release: "v1.34.3+k3s1".
	Program string `json:"program,omitempty"`
	Version string `json:"version,omitempty"`
	Unit    string `json:"unit,omitempty"`
	// CommandFile has the unit's command line: the unit's file, or a drop-in that overrides it.
	CommandFile string `json:"command_file,omitempty"`
	// Agent means that the node runs only the distribution's agent (in k0s, a worker), and so no etcd.
	Agent bool `json:"agent,omitempty"`
	// EtcdDisabled means that the server uses the etcd of other servers, and runs no member.
	EtcdDisabled bool `json:"etcd_disabled,omitempty"`
	// DataDir is the distribution's directory, which contains etcd's.
	DataDir    string    `json:"data_dir,omitempty"`
	ConfigFile string    `json:"config_file,omitempty"`
	Datastore  Datastore `json:"datastore,omitempty"`
	// NodeName is the name of the Kubernetes node, and NodeIP the address that etcd would advertise if started now.
	NodeName string `json:"node_name,omitempty"`
	NodeIP   string `json:"node_ip,omitempty"`
	// Settings are in order of rising precedence, overridden ones included.
	Settings []Setting `json:"settings,omitempty"`
	// EnvFiles are the unit's environment files that exist, in the order in which they are read.
	EnvFiles []string `json:"env_files,omitempty"`
	// Unreadable lists the configuration files that could not be read or parsed, so that Settings may be incomplete.
	Unreadable []string `json:"unreadable,omitempty"`
	// TokenHash is that of the token in the data directory, and ConfiguredTokenHash that of the token in Settings. Both
	// are computed on the node, in the form of a snapshot's /bootstrap key, and are empty if unknown.
	TokenHash           string `json:"token_hash,omitempty"`
	ConfiguredTokenHash string `json:"configured_token_hash,omitempty"`
	// TokenCA and ConfiguredTokenCA are the hashes of the cluster's CA in those tokens. A short token has none.
	TokenCA           string `json:"token_ca,omitempty"`
	ConfiguredTokenCA string `json:"configured_token_ca,omitempty"`
	// HasJoinToken means that a k0s controller is started with a join token that is not empty.
	HasJoinToken bool `json:"has_join_token,omitempty"`
	// SnapshotDir is where the server saves its snapshots.
	SnapshotDir string `json:"snapshot_dir,omitempty"`
	// Staged are the files that runbooks have prepared for a restore.
	Staged []string `json:"staged,omitempty"`
	// ResetFlag and Tombstone are the paths of those markers, if they exist.
	ResetFlag string `json:"reset_flag,omitempty"`
	Tombstone string `json:"tombstone,omitempty"`
}

// Find returns the setting that takes effect for an option.
func (f Facts) Find(name string) (Setting, bool) {
	for i := len(f.Settings) - 1; i >= 0; i-- {
		if f.Settings[i].Name == name {
			return f.Settings[i], true
		}
	}
	return Setting{}, false
}

// Path returns the absolute path of one of Layout's relative paths, or "" if either part is unknown.
func (f Facts) Path(relative string) string {
	if f.DataDir == "" || relative == "" {
		return ""
	}
	return path.Join(f.DataDir, relative)
}

// Value returns the value that takes effect for an option, or "" if it is not set or is a secret.
func (f Facts) Value(name string) string {
	s, _ := f.Find(name)
	return s.Value
}

// Values returns the list that takes effect for an option that can be repeated. Flags add to the config files' list.
func (f Facts) Values(name string) []string {
	var list []string
	last := OriginEnv
	for _, s := range f.Settings {
		if s.Name != name {
			continue
		}
		if !s.Appends && (s.Origin != OriginFlag || last == OriginEnv) {
			list = nil
		}
		if last = s.Origin; s.Value != "" {
			list = append(list, s.Value)
		}
	}
	return list
}

// IsSet reports whether an option has a value, secret or not.
func (f Facts) IsSet(name string) bool {
	s, _ := f.Find(name)
	return s.Secret || s.Value != ""
}

// IsEnabled reports whether a boolean option is true, in any spelling of Go's flags or of YAML 1.1.
func (f Facts) IsEnabled(name string) bool {
	return slices.Contains([]string{"true", "t", "1", "yes", "y", "on"}, strings.ToLower(f.Value(name)))
}

// HasMember reports whether the node is configured to run a member of the distribution's own etcd.
func (f Facts) HasMember() bool { return f.Datastore == DatastoreEtcd && !f.EtcdDisabled }

// NeedsNoMember reports whether the node is configured to work without an etcd member of its own.
func (f Facts) NeedsNoMember() bool { return f.Agent || f.EtcdDisabled }

// HasAPIServer reports whether the node is a server that is configured to run kube-apiserver.
func (f Facts) HasAPIServer() bool {
	return f.DataDir != "" && !f.Agent && !f.IsEnabled("disable-apiserver")
}
