package nodeops

import (
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
)

func TestListFallbackURLs(t *testing.T) {
	const own, loopback = "https://10.0.0.1:2379", "https://127.0.0.1:2379"
	for _, test := range []struct{ name, advertised, listen, want string }{
		{"kubeadm", own, loopback + "," + own, ""},
		{"OpenShift", own, "https://0.0.0.0:2379,unixs://10.0.0.1:0", ""},
		{"wrong port", "https://10.0.0.1:2397", loopback + "," + own, own + "," + loopback},
		{"wrong scheme", "http://10.0.0.1:2379", own, own},
		{"another node", "https://10.0.0.2:2379", "https://0.0.0.0:2379", own + "," + loopback},
		{"name with a wrong port", "https://etcd1:2397", "https://[::]:2379", own + ",https://etcd1:2379," + loopback},
		{"default listener", own, "", "http://localhost:2379"},
		{"only a socket", own, "unix://etcd.sock:0", ""},
	} {
		var n NodeFacts
		n.Host.Addresses = []AddressFacts{{IP: "10.0.0.1"}}
		n.Env.Values = map[string]string{"ETCD_LISTEN_CLIENT_URLS": test.listen, "ETCD_INITIAL_ADVERTISE_PEER_URLS": "https://10.0.0.1:2380"}
		if got := strings.Join(ListFallbackURLs(n, test.advertised), ","); got != test.want {
			t.Errorf("%s: got %q, want %q", test.name, got, test.want)
		}
	}
}

func TestSocketsOverruleAnEditedConfig(t *testing.T) {
	const own = "https://10.0.0.1:2379"
	for _, test := range []struct{ name, configured, sockets, fallback, unapplied string }{
		{"as configured", own, "10.0.0.1:2379 10.0.0.1:2380", "", ""},
		{"wildcard", "https://0.0.0.0:2379", "[::]:2379 [::]:2380", "", ""},
		{"a name", "https://localhost:2379", "127.0.0.1:2379 10.0.0.1:2380", "", ""},
		{"sockets unknown", "https://10.0.0.1:2397", "", "", ""},
		{"another port", "https://10.0.0.1:2397", "10.0.0.1:2379 10.0.0.1:2380", own, "https://10.0.0.1:2397"},
		{"an address to come", "https://10.0.0.9:2379", "10.0.0.1:2379 10.0.0.1:2380", own, "https://10.0.0.9:2379"},
	} {
		n := NodeFacts{Listeners: strings.Fields(test.sockets), Ports: []etcdconf.PortFact{{Port: 2380, Use: "peer"}}}
		n.Host.Addresses = []AddressFacts{{IP: "10.0.0.1"}}
		n.Env.Values = map[string]string{"ETCD_LISTEN_CLIENT_URLS": test.configured, "ETCD_LISTEN_PEER_URLS": "https://10.0.0.1:2380"}
		advertised := strings.Replace(test.configured, "0.0.0.0", "10.0.0.1", 1)
		fallback, unapplied := strings.Join(ListFallbackURLs(n, advertised), ","), strings.Join(n.ListUnappliedURLs(), ",")
		if _, moved := n.Moved(); moved || fallback != test.fallback || unapplied != test.unapplied {
			t.Errorf("%s: moved %t, fallback %q, unapplied %q", test.name, moved, fallback, unapplied)
		}
	}
}
