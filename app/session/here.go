package session

import (
	"errors"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"strings"

	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote/inventory"
)

// The machine on which novatui runs may be one of the cluster's: then it is the first node
// where none is named, and its commands need no SSH.

// RunsEtcd reports whether a machine whose file system lies in root is set up to run etcd: by
// a unit, an env file, or the manifest of a static pod.
func RunsEtcd(root string) bool {
	there := func(path string) bool {
		_, err := os.Stat(filepath.Join(root, path))
		return err == nil
	}
	manifest := nodeops.PlatformKubeadm.Traits().Manifest("etcd")
	for _, path := range []string{
		inventory.DefaultEnvFile, manifest, nodeops.PlatformOpenShift.Traits().Manifest("etcd"),
		"/etc/systemd/system/" + inventory.DefaultUnit, "/usr/lib/systemd/system/" + inventory.DefaultUnit, "/lib/systemd/system/" + inventory.DefaultUnit,
	} {
		if there(path) {
			return true
		}
	}
	// The manifests of a hardened machine are for root alone, and so are those of a worker:
	// the data tell them apart.
	_, err := os.Stat(filepath.Join(root, manifest))
	return errors.Is(err, fs.ErrPermission) && there("/var/lib/etcd")
}

// ThisMachine is this machine as --nodes names it, where it runs etcd; empty where not.
func ThisMachine(root, hostname string) string {
	if !RunsEtcd(root) {
		return ""
	}
	if c, err := inventory.FromNodes(hostname); err != nil || len(c.Nodes) != 1 {
		return "127.0.0.1"
	}
	return hostname
}

// IsHere reports whether an address is one of this machine's own. Its name alone does not
// prove that: somebody's workstation may be called like a master, and then runs no etcd.
func IsHere(address string) bool {
	ip := net.ParseIP(address)
	if ip == nil {
		hostname, err := os.Hostname()
		return strings.EqualFold(address, "localhost") || err == nil && sameHost(address, hostname) && RunsEtcd("/")
	}
	if ip.IsLoopback() {
		return true
	}
	own, err := net.InterfaceAddrs()
	if err != nil {
		return false // then it is reached as any other node
	}
	for _, a := range own {
		if n, ok := a.(*net.IPNet); ok && n.IP.Equal(ip) {
			return true
		}
	}
	return false
}

// sameHost compares two host names, of which either may lack its domain.
func sameHost(a, b string) bool {
	a, b = strings.ToLower(a), strings.ToLower(b)
	return a == b || strings.HasPrefix(a, b+".") || strings.HasPrefix(b, a+".")
}
