package etcdops

import (
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
)

// TestSetUpLike: names, addresses and paths that belong to one machine do not follow its settings
// to another one; everything else does.
func TestSetUpLike(t *testing.T) {
	like := nodeops.NodeFacts{
		Node: "master-1", Address: "10.0.0.1", Host: nodeops.HostFacts{Hostname: "m1.example"},
		Env: etcdconf.EnvFacts{Path: "/etc/etcd.env", Exists: true, Values: map[string]string{
			"ETCD_NAME": "etcd1", "ETCD_DATA_DIR": "/var/lib/etcd",
			"ETCD_INITIAL_ADVERTISE_PEER_URLS": "https://10.0.0.1:2380", "ETCD_ADVERTISE_CLIENT_URLS": "https://10.0.0.1:2379",
			"ETCD_LISTEN_CLIENT_URLS":  "https://10.0.0.1:2379,https://127.0.0.1:2379",
			"ETCD_LISTEN_METRICS_URLS": "http://10.0.0.1:2381", "ETCD_TRUSTED_CA_FILE": "/etc/ssl/master-1/ca.pem",
			"ETCD_CERT_FILE": "/etc/ssl/member-master-1.pem", "ETCD_KEY_FILE": "/etc/ssl/member-master-1-key.pem",
			"ETCD_PEER_CERT_FILE": "/etc/ssl/master-10.pem", "ETCDCTL_CERT": "/etc/ssl/etcd1.crt", "ETCD_QUOTA_BACKEND_BYTES": "10",
		}},
	}
	other := like
	other.Node, other.Address = "master-2", "10.0.0.2"
	other.Env.Values = map[string]string{"ETCD_NAME": "etcd7"}
	f := Facts{Nodes: []nodeops.NodeFacts{like, other, {Node: "db-7", Address: "10.0.0.7", Host: nodeops.HostFacts{Hostname: "db7.example"}}}}
	got, lack := f.SetUpLike(f.Nodes[2], like)
	if !lack.Zero() {
		t.Fatal(msg.New("en").S(lack))
	}
	changes := got.Env.Changes(like.Env)
	for name, want := range map[string]string{
		"ETCD_NAME":                        "etcd8", // db-7 would be etcd7, and there is one
		"ETCD_INITIAL_ADVERTISE_PEER_URLS": "https://10.0.0.7:2380", "ETCD_ADVERTISE_CLIENT_URLS": "https://10.0.0.7:2379",
		"ETCD_LISTEN_CLIENT_URLS":  "https://10.0.0.7:2379,https://127.0.0.1:2379",
		"ETCD_LISTEN_METRICS_URLS": "http://10.0.0.7:2381",
		"ETCD_CERT_FILE":           "/etc/ssl/member-db-7.pem", "ETCD_KEY_FILE": "/etc/ssl/member-db-7-key.pem", "ETCDCTL_CERT": "/etc/ssl/etcd8.crt",
		"ETCD_INITIAL_CLUSTER_STATE": "existing",
	} {
		if changes[name] != want {
			t.Errorf("%s=%s, want %s", name, changes[name], want)
		}
		delete(changes, name)
	}
	if len(changes) > 0 {
		t.Errorf("also changed: %v", changes)
	}

	// Below root folders of their own, as in a lab.
	like.Root, f.Nodes[2].Root = "/lab/master-1", "/lab/db-7"
	like.Env.Values["ETCD_DATA_DIR"] = "/lab/master-1/var/lib/etcd"
	if got, _ = f.SetUpLike(f.Nodes[2], like); got.Env.DataDir() != "/lab/db-7/var/lib/etcd" || got.Data.Path != got.Env.DataDir() {
		t.Errorf("data in %s", got.Env.DataDir())
	}

	// The machine had a member before: it gets the same name and addresses.
	f.Members = []nodeops.Member{{ID: "a", Name: "old", Node: "db-7", PeerURLs: []string{"https://10.9.0.7:2380"}, ClientURLs: []string{"https://10.9.0.7:2379"}}}
	if got, _ = f.SetUpLike(f.Nodes[2], like); got.Env.Name() != "old" || got.Env.PeerURLs()[0] != "https://10.9.0.7:2380" {
		t.Errorf("%s at %v", got.Env.Name(), got.Env.PeerURLs())
	}
}
