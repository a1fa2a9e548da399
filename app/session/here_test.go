package session

import (
	"net"
	"os"
	"path/filepath"
	"testing"

	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/inventory"
)

// TestThisMachine: a machine is taken for the first node where it is set up to run etcd.
func TestThisMachine(t *testing.T) {
	for path, want := range map[string]string{
		"/etc/etcd.env":                              "m1",
		"/etc/kubernetes/manifests/etcd.yaml":        "m1",
		"/etc/systemd/system/etcd.service":           "m1",
		"/usr/lib/systemd/system/etcd.service":       "m1",
		"/etc/kubernetes/manifests/other.yaml":       "",
		"/var/lib/etcd/member/snap/db":               "",
		"/etc/systemd/system/etcd-backup.service":    "",
		"/etc/systemd/system/kubelet.service.d/etcd": "",
	} {
		root := t.TempDir()
		if got := ThisMachine(root, "m1"); got != "" {
			t.Fatalf("an empty machine is %q", got)
		}
		file := filepath.Join(root, path)
		if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, nil, 0o600); err != nil {
			t.Fatal(err)
		}
		if got := ThisMachine(root, "m1"); got != want {
			t.Errorf("%s: got %q, want %q", path, got, want)
		}
		if got := ThisMachine(root, "not a name"); want != "" && got != "127.0.0.1" {
			t.Errorf("%s: without a usable name it is %q", path, got)
		}
	}
}

// TestMarkLocal: a node is this machine by one of its addresses, unless something of its own
// leads elsewhere.
func TestMarkLocal(t *testing.T) {
	own, err := net.InterfaceAddrs()
	if err != nil {
		t.Fatal(err)
	}
	nodes := []remote.Node{
		{Address: "127.0.0.1"}, {Address: "localhost"}, {Address: "::1"}, {Address: "127.0.0.1", Jump: "none"},
		{Address: "127.0.0.1", Port: 22}, {Address: "127.0.0.1", Root: "/lab"}, {Address: "127.0.0.1", Jump: "bastion"},
		{Address: "203.0.113.9"}, {Address: "m1.example.com"},
	}
	const local = 4
	for _, a := range own {
		nodes = append(nodes, remote.Node{Address: a.(*net.IPNet).IP.String()})
	}
	inventory.MarkLocal(nodes, IsHere)
	for i, n := range nodes {
		if want := i < local || i > 8; n.Local != want {
			t.Errorf("%+v: local %t", n, n.Local)
		}
	}
}
