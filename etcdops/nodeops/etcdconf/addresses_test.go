package etcdconf

import (
	"maps"
	"testing"
)

// TestReaddressedSettings: machines that have changed their addresses with each other, and
// everything that is no address of theirs.
func TestReaddressedSettings(t *testing.T) {
	e := EnvFacts{Values: map[string]string{
		"ETCD_NAME": "etcd-10.0.0.1", "ETCD_DATA_DIR": "/var/lib/10.0.0.1",
		"ETCD_LISTEN_PEER_URLS":   "https://10.0.0.1:2380",
		"ETCD_INITIAL_CLUSTER":    "a=https://10.0.0.1:2380,b=https://10.0.0.2:2380,c=https://10.0.0.11:2380",
		"ETCDCTL_ENDPOINTS":       "10.0.0.1:2379,https://10.0.0.2:2379/",
		"ETCD_LISTEN_CLIENT_URLS": "https://127.0.0.1:2379",
	}}
	got := e.Readdressed([]Move{{Old: "10.0.0.1", New: "10.0.0.2"}, {Old: "10.0.0.2", New: "10.0.0.1"}, {Old: "10.0.0.11"}})
	want := map[string]string{
		"ETCD_LISTEN_PEER_URLS": "https://10.0.0.2:2380",
		"ETCD_INITIAL_CLUSTER":  "a=https://10.0.0.2:2380,b=https://10.0.0.1:2380,c=https://10.0.0.11:2380",
		"ETCDCTL_ENDPOINTS":     "10.0.0.2:2379,https://10.0.0.1:2379/",
	}
	if !maps.Equal(got, want) {
		t.Errorf("%v", got)
	}
}
