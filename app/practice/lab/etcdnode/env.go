package etcdnode

import (
	"fmt"
	"os"
	"strings"
	"text/template"
)

// EnvFile says what differs between the env files (/etc/etcd.env) of two nodes.
type EnvFile struct {
	Node    string // master-1
	Member  string // etcd1
	DataDir string
	WALDir  string // empty: the log is within DataDir
	CertDir string

	ClientURL string
	PeerURL   string
	// LocalURL is a second client URL, at which etcd listens for what runs on the node
	// itself; empty: etcdctl uses ClientURL there too.
	LocalURL string
	// InitialCluster is ETCD_INITIAL_CLUSTER: MEMBER=PEER-URL of all members, with commas.
	InitialCluster string
}

// envFile is kubespray's etcd-env.j2 without what 3.6 and later have dropped.
var envFile = template.Must(template.New("etcd.env").Parse(`ETCD_DATA_DIR={{.DataDir}}
{{with .WALDir}}ETCD_WAL_DIR={{.}}
{{end}}ETCD_ADVERTISE_CLIENT_URLS={{.ClientURL}}
ETCD_INITIAL_ADVERTISE_PEER_URLS={{.PeerURL}}
ETCD_INITIAL_CLUSTER_STATE=new
ETCD_METRICS=basic
ETCD_LISTEN_CLIENT_URLS={{.ClientURL}}{{with .LocalURL}},{{.}}{{end}}
ETCD_ELECTION_TIMEOUT=1000
ETCD_HEARTBEAT_INTERVAL=100
ETCD_INITIAL_CLUSTER_TOKEN=k8s_etcd
ETCD_LISTEN_PEER_URLS={{.PeerURL}}
ETCD_NAME={{.Member}}
ETCD_INITIAL_CLUSTER={{.InitialCluster}}
ETCD_AUTO_COMPACTION_RETENTION=8
ETCD_SNAPSHOT_COUNT=10000
ETCD_QUOTA_BACKEND_BYTES=2147483648
ETCD_MAX_REQUEST_BYTES=1572864

# TLS settings
ETCD_TRUSTED_CA_FILE={{.CertDir}}/ca.pem
ETCD_CERT_FILE={{.CertDir}}/member-{{.Node}}.pem
ETCD_KEY_FILE={{.CertDir}}/member-{{.Node}}-key.pem
ETCD_CLIENT_CERT_AUTH=true

ETCD_PEER_TRUSTED_CA_FILE={{.CertDir}}/ca.pem
ETCD_PEER_CERT_FILE={{.CertDir}}/member-{{.Node}}.pem
ETCD_PEER_KEY_FILE={{.CertDir}}/member-{{.Node}}-key.pem
ETCD_PEER_CLIENT_CERT_AUTH=true

# CLI settings
ETCDCTL_ENDPOINTS={{or .LocalURL .ClientURL}}
ETCDCTL_CACERT={{.CertDir}}/ca.pem
ETCDCTL_CERT={{.CertDir}}/admin-{{.Node}}.pem
ETCDCTL_KEY={{.CertDir}}/admin-{{.Node}}-key.pem
`))

// String is the text of the file, without the comment that it begins with.
func (f EnvFile) String() string { return fill(envFile, f) }

// UnitFile says what differs between the unit files (etcd.service) of two nodes.
type UnitFile struct {
	User        string
	EnvFile     string // its path
	Program     string // the path of etcd
	StopTimeout string // "90s"; empty: what systemd is set to
	OpenFiles   uint64 // how many etcd may have open
}

// unitFile is kubespray's, but for RestartSec: the vendor has 10 s, for which no drill
// and no test wants to wait.
var unitFile = template.Must(template.New("etcd.service").Parse(`[Unit]
Description=etcd
After=network.target

[Service]
Type=notify
User={{.User}}
EnvironmentFile={{.EnvFile}}
ExecStart={{.Program}}
NotifyAccess=all
Restart=always
RestartSec=2s
{{with .StopTimeout}}TimeoutStopSec={{.}}
{{end}}LimitNOFILE={{.OpenFiles}}

[Install]
WantedBy=multi-user.target
`))

// String is the text of the file.
func (f UnitFile) String() string { return fill(unitFile, f) }

func fill(t *template.Template, data any) string {
	var b strings.Builder
	if err := t.Execute(&b, data); err != nil {
		panic(err) // a template above names a field that is not there
	}
	return b.String()
}

// SetClusterState writes ETCD_INITIAL_CLUSTER_STATE ("new", "existing") into the env
// file at a path.
func SetClusterState(path, state string) error {
	const name = "ETCD_INITIAL_CLUSTER_STATE="
	b, err := os.ReadFile(path)
	if err != nil {
		return fmt.Errorf("reading the env file: %w", err)
	}
	lines := strings.Split(string(b), "\n")
	for i, line := range lines {
		if strings.HasPrefix(strings.TrimSpace(line), name) {
			lines[i] = name + state
		}
	}
	if err := os.WriteFile(path, []byte(strings.Join(lines, "\n")), 0o644); err != nil {
		return fmt.Errorf("writing the env file: %w", err)
	}
	return nil
}
