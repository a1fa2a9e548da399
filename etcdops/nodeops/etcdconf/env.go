package etcdconf

import (
	"cmp"
	"maps"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
)

// PortFact records which process listens on a port that etcd needs.
type PortFact struct {
	Port      int    `json:"port"`
	Use       string `json:"use"` // client, peer or metrics
	Listening bool   `json:"listening"`
	PID       int    `json:"pid,omitempty"`
	Process   string `json:"process,omitempty"`
}

// EnvFacts is the env file of etcd's unit, parsed as systemd parses it, plus the settings from other sources.
type EnvFacts struct {
	Path   string            `json:"path"`
	Exists bool              `json:"exists"`
	SHA256 string            `json:"sha256"`
	Values map[string]string `json:"values,omitempty"` // ETCD_* and ETCDCTL_*; passwords replaced by ***
	// From maps each setting that is not in the env file to its source: flag, unit, or the path of a config file.
	From map[string]string `json:"from,omitempty"`
	// Skipped is the first setting in the file that systemd ignores.
	Skipped string `json:"skipped,omitempty"`
	// Masters lists the members known to OpenShift's etcd operator, in the format of --initial-cluster.
	Masters string `json:"masters,omitempty"`
	// Mapped means that the paths in Values are the node's, and differ from those in etcd's container.
	Mapped bool `json:"mapped,omitempty"`
	// Volume is the volume that holds a static pod's data directory.
	Volume DataVolume `json:"volume,omitzero"`
	// KubeletJoined is when kubeadm or the kubelet last wrote kubelet.conf for a running cluster; zero if it is absent.
	KubeletJoined time.Time `json:"kubelet_joined,omitzero"`
	Error         string    `json:"error,omitempty"`
}

// Missing reports whether the env file does not exist and no other source configures etcd.
func (e EnvFacts) Missing() bool {
	return e.Path != "" && !e.Exists && e.Error == "" && len(e.From) == 0
}

// Where returns WhereOf for the member's name, peer URLs, and data and WAL directories.
func (e EnvFacts) Where() msg.Msg {
	return e.WhereOf([]string{"ETCD_NAME", "ETCD_DATA_DIR", "ETCD_WAL_DIR", "ETCD_INITIAL_ADVERTISE_PEER_URLS"})
}

// WhereOf describes the source of the first named setting that is not from the env file, or returns zero if all are.
func (e EnvFacts) WhereOf(names []string) msg.Msg {
	if file := FindConfigFile(e); file != "" {
		return msg.M("settings.in.file", "path", file)
	}
	for _, name := range names {
		if from := e.From[name]; from != "" {
			return msg.M("settings.in." + from)
		}
	}
	return msg.Msg{}
}

// Name returns ETCD_NAME. Like the accessors below, it returns "" if the setting is absent.
func (e EnvFacts) Name() string { return e.Values["ETCD_NAME"] }

func (e EnvFacts) DataDir() string { return e.Values["ETCD_DATA_DIR"] }

func (e EnvFacts) WALDir() string { return e.Values["ETCD_WAL_DIR"] }

func (e EnvFacts) Token() string { return e.Values["ETCD_INITIAL_CLUSTER_TOKEN"] }

func (e EnvFacts) State() string { return e.Values["ETCD_INITIAL_CLUSTER_STATE"] }

func (e EnvFacts) InitialCluster() string { return cmp.Or(e.Masters, e.Values["ETCD_INITIAL_CLUSTER"]) }

// PeerURLs returns ETCD_INITIAL_ADVERTISE_PEER_URLS as a list.
func (e EnvFacts) PeerURLs() []string { return SplitList(e.Values["ETCD_INITIAL_ADVERTISE_PEER_URLS"]) }

// ClientURLs returns ETCD_ADVERTISE_CLIENT_URLS as a list.
func (e EnvFacts) ClientURLs() []string { return SplitList(e.Values["ETCD_ADVERTISE_CLIENT_URLS"]) }

// ListenClientURLs returns ETCD_LISTEN_CLIENT_URLS as a list, falling back to etcd's default.
func ListenClientURLs(e EnvFacts) []string {
	return SplitList(cmp.Or(e.Values["ETCD_LISTEN_CLIENT_URLS"], "http://localhost:2379"))
}

// ListenPorts returns the ports that etcd is configured to listen on, falling back to etcd's defaults.
func ListenPorts(e EnvFacts) []PortFact {
	var ports []PortFact
	for _, l := range []struct{ use, list string }{
		{"client", strings.Join(ListenClientURLs(e), ",")},
		{"peer", cmp.Or(e.Values["ETCD_LISTEN_PEER_URLS"], "http://localhost:2380")},
		{"metrics", e.Values["ETCD_LISTEN_METRICS_URLS"]},
	} {
		for _, s := range SplitList(l.list) {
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

func SplitList(s string) []string {
	var list []string
	for _, part := range strings.Split(s, ",") {
		if part = strings.TrimSpace(part); part != "" {
			list = append(list, part)
		}
	}
	return list
}

// StartSettings are the settings by which a member without data finds its cluster.
var StartSettings = []string{
	"ETCD_INITIAL_CLUSTER", "ETCD_INITIAL_CLUSTER_STATE", "ETCD_INITIAL_CLUSTER_TOKEN", "ETCD_DISCOVERY", "ETCD_DISCOVERY_SRV",
}

// Joining returns the settings for joining an existing cluster. It clears the discovery settings, because etcd rejects
// them together with --initial-cluster.
func (e EnvFacts) Joining(cluster string) map[string]string {
	values := map[string]string{"ETCD_INITIAL_CLUSTER_STATE": "existing", "ETCD_INITIAL_CLUSTER": cluster}
	for _, name := range []string{"ETCD_DISCOVERY", "ETCD_DISCOVERY_SRV"} {
		if e.Values[name] != "" {
			values[name] = ""
		}
	}
	return values
}

// Founding returns the settings for a member of a cluster that is restored from a snapshot.
func Founding(cluster, token string) map[string]string {
	return map[string]string{
		"ETCD_INITIAL_CLUSTER_STATE": "new", "ETCD_INITIAL_CLUSTER": cluster, "ETCD_INITIAL_CLUSTER_TOKEN": token,
	}
}

// StartsElsewhere reports whether the StartSettings come from a source other than an env file or a manifest. A restored
// member has its cluster in its data and needs none of them.
func (e EnvFacts) StartsElsewhere() bool {
	return FindConfigFile(e) != "" || IsStartedByUnit(e)
}

func IsStartedByUnit(e EnvFacts) bool {
	return FindConfigFile(e) == "" && len(e.From) > 0 &&
		(!e.Exists || slices.ContainsFunc(StartSettings, func(name string) bool { return e.From[name] != "" }))
}

// CertPaths holds the paths of one TLS identity.
type CertPaths struct{ CA, Cert, Key string }

// ClientCert returns the identity that etcdctl uses on the node: ETCDCTL_CACERT, ETCDCTL_CERT and ETCDCTL_KEY (or the
// old ETCDCTL_CA_FILE, ETCDCTL_CERT_FILE and ETCDCTL_KEY_FILE), falling back to etcd's server identity.
func (e EnvFacts) ClientCert() CertPaths {
	v := e.Values
	first := func(names ...string) string {
		for _, n := range names {
			if v[n] != "" {
				return v[n]
			}
		}
		return ""
	}
	c := CertPaths{
		CA:   first("ETCDCTL_CACERT", "ETCDCTL_CA_FILE", "ETCD_TRUSTED_CA_FILE"),
		Cert: first("ETCDCTL_CERT", "ETCDCTL_CERT_FILE"),
		Key:  first("ETCDCTL_KEY", "ETCDCTL_KEY_FILE"),
	}
	if c.Cert == "" || c.Key == "" {
		// Never pair the certificate of one identity with the key of another.
		c.Cert, c.Key = v["ETCD_CERT_FILE"], v["ETCD_KEY_FILE"]
	}
	return c
}

// ServerCert returns the identity that etcd presents to its clients.
func (e EnvFacts) ServerCert() CertPaths {
	v := e.Values
	return CertPaths{CA: v["ETCD_TRUSTED_CA_FILE"], Cert: v["ETCD_CERT_FILE"], Key: v["ETCD_KEY_FILE"]}
}

// PeerCert returns the identity that members present to each other.
func (e EnvFacts) PeerCert() CertPaths {
	v := e.Values
	return CertPaths{
		CA: v["ETCD_PEER_TRUSTED_CA_FILE"], Cert: v["ETCD_PEER_CERT_FILE"], Key: v["ETCD_PEER_KEY_FILE"],
	}
}

func IsSameHost(a, b string) bool {
	if x, y := net.ParseIP(a), net.ParseIP(b); x != nil && y != nil {
		return x.Equal(y)
	}
	return strings.EqualFold(strings.TrimSuffix(a, "."), strings.TrimSuffix(b, "."))
}

// Changes returns the settings of e whose values differ in other.
func (e EnvFacts) Changes(other EnvFacts) map[string]string {
	changed := maps.Clone(e.Values)
	maps.DeleteFunc(changed, func(name, value string) bool { return other.Values[name] == value })
	return changed
}

// MaxFileBytes is the size at which probe.sh truncates a file that it sends.
const MaxFileBytes = 256 << 10
