package inventory

import (
	"reflect"
	"strings"
)

// fileFormat declares the keys of a cluster file. The parser takes its known keys from these types, and
// docs/cluster-file.schema.json is generated from them. A key without omitempty is required.
type fileFormat struct {
	Cluster     string           `json:"cluster" jsonschema:"The name that is typed to confirm a destructive plan."`
	Environment environmentWord  `json:"environment,omitempty" jsonschema:"Shown on every screen. Default: production."`
	Platform    platformWord     `json:"platform,omitempty" jsonschema:"How etcd is run. Default: auto, what the nodes show."`
	Nodes       []nodeFormat     `json:"nodes" jsonschema:"All nodes that run etcd."`
	SSH         sshFormat        `json:"ssh,omitzero" jsonschema:"The login for all nodes."`
	Etcd        etcdFormat       `json:"etcd,omitzero" jsonschema:"Where etcd is installed. Not used for static pods."`
	Snapshots   []snapshotFormat `json:"snapshots,omitempty" jsonschema:"Directories on the nodes that are searched for snapshots. Default: /tmp."`
	Kubernetes  kubernetesFormat `json:"kubernetes,omitzero" jsonschema:"The API server, where systemd runs it."`
	StarVault   starVaultFormat  `json:"starvault,omitzero" jsonschema:"StarVault, Vault or OpenBao on the nodes. Default: discovered."`
	Language    languageWord     `json:"language,omitempty" jsonschema:"Default: auto, from the environment."`
}

type nodeFormat struct {
	Name    string       `json:"name,omitempty" jsonschema:"The unique name on every screen. Default: the address."`
	Address string       `json:"address,omitempty" jsonschema:"Host name, IP address or ssh_config alias, without user and port. Default: the name."`
	Root    string       `json:"root,omitempty" jsonschema:"The directory that stands for / on a node of a lab."`
	SSH     sshFormat    `json:"ssh,omitzero" jsonschema:"Overrides the common login, key by key."`
	Etcd    memberFormat `json:"etcd,omitzero" jsonschema:"For a node that is to join, if etcd uses another network than SSH."`
}

type memberFormat struct {
	PeerURL   string `json:"peer_url,omitempty" jsonschema:"The URL for the other members."`
	ClientURL string `json:"client_url,omitempty" jsonschema:"The URL for clients."`
}

type sshFormat struct {
	User          string     `json:"user,omitempty" jsonschema:"Default: from ssh_config, or your own name."`
	Port          portNumber `json:"port,omitempty" jsonschema:"Default: from ssh_config, or 22."`
	Jump          string     `json:"jump,omitempty" jsonschema:"Jump hosts as user@host:port, separated by commas, or none."`
	Sudo          sudoWord   `json:"sudo,omitempty" jsonschema:"auto: become root through sudo, doas or su. never: stay the user."`
	IdentityFiles pathList   `json:"identity_files,omitempty" jsonschema:"The only private keys to offer."`
	KnownHosts    pathList   `json:"known_hosts,omitempty" jsonschema:"The only files to check host keys against."`
}

type etcdFormat struct {
	Unit    string `json:"unit,omitempty" jsonschema:"etcd's systemd unit. Default: etcd.service, or what the node has."`
	EnvFile string `json:"env_file,omitempty" jsonschema:"The file with the ETCD_ variables. Default: /etc/etcd.env."`
	BinDir  string `json:"bin_dir,omitempty" jsonschema:"The directory of etcd, etcdctl and etcdutl. Default: /opt/etcd."`
}

type snapshotFormat struct {
	Dir string `json:"dir" jsonschema:"An absolute path on the nodes."`
}

type kubernetesFormat struct {
	Readyz string `json:"readyz,omitempty" jsonschema:"The API server's readiness URL as seen from a node."`
}

type starVaultFormat struct {
	Address string `json:"address,omitempty" jsonschema:"The URL of a node's own server, as seen from that node."`
	CAFile  string `json:"ca_file,omitempty" jsonschema:"The CA of the server's certificate: an absolute path on the nodes."`
}

// The values that the schema describes more closely than their Go types do.
type (
	environmentWord string
	platformWord    string
	languageWord    string
	sudoWord        string
	portNumber      int
	// pathList is one path, or a list of them.
	pathList []string
)

var (
	environments = []string{"production", "staging", "lab"}
	platforms    = []string{"auto", "systemd", "kubeadm", "openshift", "k3s", "rke2", "k0s", "talos", "container"}
	languages    = []string{"auto", "en", "ru"}
	sudoModes    = []string{"auto", "never"}

	topKeys  = listKeys[fileFormat]()
	nodeKeys = listKeys[nodeFormat]()
	sshKeys  = listKeys[sshFormat]()
	etcdKeys = listKeys[etcdFormat]()
)

func listKeys[Format any]() (keys []string) {
	for field := range reflect.TypeFor[Format]().Fields() {
		key, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		keys = append(keys, key)
	}
	return keys
}
