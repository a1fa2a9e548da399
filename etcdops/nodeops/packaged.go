package nodeops

import (
	"net/url"
	"strings"

	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
)

// Unconfigured reports whether etcd is a unit with no more settings than a package gives it: a name, a data directory,
// and plain HTTP on localhost. Such an etcd has no peers, and no API server of the node uses it.
func (n NodeFacts) Unconfigured() bool {
	e := n.Env
	if n.Platform != PlatformSystemd || !n.Service.Installed() || e.Error != "" || e.Skipped != "" || e.DataDir() == "" ||
		etcdconf.FindConfigFile(e) != "" || n.APIServer != "" || len(n.APIEtcd) > 0 {
		return false
	}
	for name, value := range e.Values {
		isLocal := strings.HasSuffix(name, "_URLS") && isPlainLocalhost(value)
		if name != "ETCD_NAME" && name != "ETCD_DATA_DIR" && !isLocal {
			return false
		}
	}
	return true
}

func isPlainLocalhost(address string) bool {
	u, err := url.Parse(address)
	return err == nil && u.Scheme == "http" && u.Hostname() == "localhost"
}
