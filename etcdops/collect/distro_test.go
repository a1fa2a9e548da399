package collect

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops/distro"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/test/testkit/labtest"
)

const (
	k3sUnit    = "etc/systemd/system/k3s.service"
	k3sConfig  = "etc/rancher/k3s/config.yaml"
	k3sWAL     = "var/lib/rancher/k3s/server/db/etcd/member/wal/0-0.wal"
	k3sServer  = "[Service]\nExecStart=/usr/local/bin/k3s server\n"
	k0sUnit    = "etc/systemd/system/k0scontroller.service"
	hiddenHash = "e564b4081d7a" // printf hidden | sha256sum
)

// distroHosts are nodes whose every secret contains "hidden", with what the probe must find on them.
var distroHosts = map[string]struct {
	files map[string]string
	want  string
}{
	"flags beat drop-ins, which beat the config and the environment": {map[string]string{
		k3sUnit: "[Service]\nEnvironmentFile=-/etc/systemd/system/k3s.service.env\nEnvironment=AWS_SECRET_ACCESS_KEY=hidden\n" +
			"ExecStart=/usr/local/bin/k3s server -t hidden --node-name Flag --cluster-init $MORE\n",
		k3sUnit + ".env":               "K3S_URL='https://env:6443'\nK3S_TOKEN=\"hidden-too\"\nMORE=--etcd-arg=c=3\nOTHER=hidden\n",
		k3sConfig:                      "\ufeff\"server\": https://file:6443 # why\r\nnode-name: file\r\ndata-dir: /srv/k3s\r\netcd-arg:\r\n- a=1\r\ntoken: >-\r\n  hidden-as-well\r\n",
		k3sConfig + ".d/50.yaml":       `{"etcd-arg+": ["b=2"], "node-ip": "10.0.0.1,fd00::1", "etcd-s3-secret-key": "hidden"}`,
		k3sConfig + ".d/60.txt":        "server: https://ignored:6443\n",
		"srv/k3s/server/token":         "K10" + strings.Repeat("a", 64) + "::server:hidden\n",
		"srv/k3s/server/db/reset-flag": "", "srv/k3s/server/db/etcd/tombstone": "", "srv/k3s/server/db/etcd/name": "flag-0a1b2c3d",
	}, "k3s etcd in /srv/k3s/server/db/etcd as flag-0a1b2c3d at [https://10.0.0.1:2380]; joins https://file:6443; args [a=1 b=2 c=3]; " +
		"tokens " + hiddenHash + " " + hiddenHash + "; /srv/k3s/server/db/reset-flag /srv/k3s/server/db/etcd/tombstone"},
	"a renamed data directory": {map[string]string{
		k3sUnit: k3sServer, k3sConfig: "node-ip: 10.0.0.1\n", "var/lib/rancher/k3s/server/db/etcd-old-1/member/wal/0-0.wal": "",
	}, "k3s etcd in /var/lib/rancher/k3s/server/db/etcd at [https://10.0.0.1:2380]; renamed [/var/lib/rancher/k3s/server/db/etcd-old-1]"},
	"a staged snapshot": {map[string]string{k3sUnit: k3sServer, k3sWAL: "", "var/lib/rancher/k3s/restore.novatui-1/etcd-snapshot.db": "data"},
		"k3s etcd in /var/lib/rancher/k3s/server/db/etcd; staged [/var/lib/rancher/k3s/restore.novatui-1/etcd-snapshot.db]"},
	"a restarted server, whose generated config has no initial settings": {map[string]string{
		k3sUnit: k3sServer, k3sWAL: "",
		"var/lib/rancher/k3s/server/db/etcd/config": "name: h-1\nlisten-peer-urls: https://127.0.0.1:2380,https://10.0.0.9:2380\n",
	}, "k3s etcd in /var/lib/rancher/k3s/server/db/etcd as h-1 at [https://10.0.0.9:2380]"},
	"an invalid config": {map[string]string{k3sUnit: k3sServer, k3sWAL: "", k3sConfig: "server: https://a:6443\ntoken:hidden\n"},
		"k3s etcd in /var/lib/rancher/k3s/server/db/etcd; unreadable [/etc/rancher/k3s/config.yaml]"},
	"SQLite, beside which K3s writes a member's name": {map[string]string{
		k3sUnit: k3sServer, "var/lib/rancher/k3s/server/db/state.db": "", "var/lib/rancher/k3s/server/db/etcd/name": "h-1",
	}, "k3s sqlite"},
	"an external database": {map[string]string{k3sUnit: k3sServer, k3sConfig: "datastore-endpoint: mysql://u:hidden@tcp(db)/k3s\n"}, "k3s external"},
	"an agent": {map[string]string{"etc/systemd/system/k3s-agent.service": "[Service]\nExecStart=/usr/local/bin/k3s agent --token=hidden\n"},
		"k3s agent; tokens  " + hiddenHash},
	"RKE2 with a token file and another config file": {map[string]string{
		"usr/lib/systemd/system/rke2-server.service": "[Service]\nExecStart=/usr/bin/rke2 server --config /etc/other.yaml\n",
		"usr/lib/systemd/system/rke2-agent.service":  "[Service]\nExecStart=/usr/bin/rke2 agent\n",
		"etc/other.yaml": "token: hidden-unused\ntoken-file: /etc/token\n", "etc/token": " hidden\n",
	}, "rke2 etcd in /var/lib/rancher/rke2/server/db/etcd; tokens  " + hiddenHash},
	"k0s with a join token as its argument": {map[string]string{
		k0sUnit: "[Service]\nExecStart=/usr/local/bin/k0s controller --data-dir=/srv/k0s --enable-worker hidden\n",
		"etc/k0s/k0s.yaml": "spec:\n  extensions:\n    helm:\n      charts:\n      - name: a\n        values: |\n          x: hidden\n" +
			"  storage:\n    etcd:\n      peerAddress: 10.0.0.2\n      extraArgs: {name: m}\n",
	}, "k0s etcd in /srv/k0s/etcd as m at [https://10.0.0.2:2380]; joins "},
	"k0s on one node": {map[string]string{k0sUnit: "[Service]\nExecStart=/usr/local/bin/k0s controller --single=true\n"}, "k0s sqlite"},
	"k0s on kine": {map[string]string{
		k0sUnit: "[Service]\nExecStart=/usr/local/bin/k0s controller\n", "etc/k0s/k0s.yaml": "spec:\n  storage:\n    type: kine\n    kine:\n      dataSource: postgres://db?pw=hidden\n",
	}, "k0s external"},
}

func TestProbeReadsDistributions(t *testing.T) {
	labtest.OnlyMore(t)
	for name, c := range distroHosts {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			from := t.TempDir()
			for file, text := range c.files {
				if err := os.MkdirAll(filepath.Dir(filepath.Join(from, file)), 0o755); err != nil {
					t.Fatal(err)
				}
				write(t, filepath.Join(from, file), text)
			}
			root := hostTree(t, from, "h")
			conn, cfg := connectToHost(t, root, "")
			n := nodeops.NodeFacts{Node: "n", Root: root}
			out, _, err := NewCollector(cfg, []remote.Node{conn.node}, oneConn{conn}).look(t.Context(), conn, &n)
			if err != nil {
				t.Fatal(err)
			}
			if got := strings.ReplaceAll(describeDistro(n), root, ""); got != c.want {
				t.Errorf("got  %s\nwant %s\n%s", got, c.want, out.find("distro"))
			}
			sent, _ := json.Marshal(n)
			for _, p := range out.parts {
				file, _ := decode(p.text)
				sent = slices.Concat(sent, p.text, file)
			}
			if strings.Contains(string(sent), "hidden") {
				t.Errorf("a secret left the node:\n%s", sent)
			}
			if poll := (nodeops.Host{Facts: n}).Service().Show().Argv; !slices.Contains(poll, n.Distro.Unit) || strings.Contains(poll[len(poll)-1], "ExecStart") {
				t.Errorf("the poll must name the unit and not ask for its command line: %q", poll)
			}
		})
	}
}

func describeDistro(n nodeops.NodeFacts) string {
	d := n.Distro
	text := fmt.Sprintf("%s %s", n.Platform, d.Datastore)
	for _, part := range []struct {
		isSet bool
		text  string
	}{
		{d.Agent, "agent"},
		{d.Datastore == distro.DatastoreEtcd, " in " + n.Data.Path + n.Data.Error},
		{n.Env.Name() != "", " as " + n.Env.Name()},
		{len(n.Env.PeerURLs()) > 0, fmt.Sprint(" at ", n.Env.PeerURLs())},
		{n.Platform.Traits().Distro.Joins(d), "; joins " + d.Value("server")},
		{d.IsSet("etcd-arg"), fmt.Sprint("; args ", d.Values("etcd-arg"))},
		{d.TokenHash+d.ConfiguredTokenHash != "", "; tokens " + d.TokenHash + " " + d.ConfiguredTokenHash},
		{d.ResetFlag != "", "; " + d.ResetFlag + " " + d.Tombstone},
		{len(n.Asides) > 0, fmt.Sprint("; renamed ", n.Asides)},
		{len(d.Staged) > 0, fmt.Sprint("; staged ", d.Staged)},
		{len(d.Unreadable) > 0, fmt.Sprint("; unreadable ", d.Unreadable)},
	} {
		if part.isSet {
			text += part.text
		}
	}
	return text
}
