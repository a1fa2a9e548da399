package nodeops

import (
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/remote"
)

func TestBuildersRefuseNonsense(t *testing.T) {
	h := Host{Config: Config{EnvFile: "/etc/etcd.env", BinDir: "/opt/etcd"}, Facts: NodeFacts{
		Versions: ToolVersions{Etcdutl: "3.6.1", EtcdPath: "/opt/etcd/etcd", EtcdctlPath: "/opt/etcd/etcdctl", EtcdutlPath: "/opt/etcd/etcdutl"},
		Data:     DirFacts{Path: "/var/lib/etcd"},
	}}
	urls := []string{"https://10.0.0.1:2379"}
	restore := Restore{
		Snapshot: "/tmp/s.db", Name: "a", PeerURLs: []string{"https://10.0.0.1:2380"}, Token: "t", Tag: "t",
		InitialCluster: "a=https://10.0.0.1:2380,b=https://10.0.0.2:2380",
	}
	if _, err := h.Restorer().RestoreSnapshot(restore); err != nil {
		t.Error(err)
	}
	wrong := restore
	wrong.PeerURLs = []string{"https://10.0.0.9:2380"}
	for what, fn := range map[string]func() (remote.Command, error){
		"no endpoint":       func() (remote.Command, error) { return h.Etcdctl([]string{}...).MemberList() },
		"endpoint of shell": func() (remote.Command, error) { return h.Etcdctl("https://a:1;reboot").MemberList() },
		"member id":         func() (remote.Command, error) { return h.Etcdctl(urls...).MemberRemove("etcd2") },
		"member name":       func() (remote.Command, error) { return h.Etcdctl(urls...).MemberAdd("a=b", urls, false) },
		"option as a name":  func() (remote.Command, error) { return h.Etcdctl(urls...).MemberAdd("--x", urls, false) },
		"etc":               func() (remote.Command, error) { return h.MoveAside(DirFacts{Path: "/etc/kubernetes"}, "t") },
		"link to etc": func() (remote.Command, error) {
			return h.MoveAside(DirFacts{Path: "/var/lib/etcd", Real: "/usr/lib"}, "t")
		},
		"tag":            func() (remote.Command, error) { return h.MoveAside(h.Facts.Data, "../x") },
		"env name":       func() (remote.Command, error) { return h.Settings().Set(map[string]string{"A B": "x"}, "t") },
		"env newline":    func() (remote.Command, error) { return h.Settings().Set(map[string]string{"A": "x\nB=y"}, "t") },
		"sum":            func() (remote.Command, error) { return h.PutFile("/tmp/x/y", "3", "abc") },
		"size":           func() (remote.Command, error) { return h.PutFile("/tmp/x/y", "-3", strings.Repeat("a", 64)) },
		"relative":       func() (remote.Command, error) { return h.Snapshots().CheckSnapshot("s.db") },
		"wrong peer URL": func() (remote.Command, error) { return h.Restorer().RestoreSnapshot(wrong) },
		"sum of restore": func() (remote.Command, error) { r := restore; r.Sum = "abc"; return h.Restorer().RestoreSnapshot(r) },
		"sum skipped": func() (remote.Command, error) {
			r := restore
			r.EtcdSum, r.SkipHashCheck = strings.Repeat("a", 64), true
			return h.Restorer().RestoreSnapshot(r)
		},
		"no sum": func() (remote.Command, error) {
			return h.Snapshots().Unpack(Packed{Path: "/tmp/a", Arrives: true, MaxBytes: 1}, "/tmp/x/y")
		},
		"no time to salvage": func() (remote.Command, error) { return h.Restorer().SalvageSnapshot("t", "/tmp/s.db", 20*time.Second) },
	} {
		if c, err := fn(); err == nil {
			t.Errorf("%s: taken: %s", what, c.Line())
		}
	}
	for _, fn := range []func() (remote.Command, error){
		func() (remote.Command, error) { return h.Etcdctl(urls...).MemberPromote("@{id}") },
		func() (remote.Command, error) { return h.Settings().Set(map[string]string{"A": "@{cluster}"}, "t") },
		func() (remote.Command, error) { return h.PutFile("/tmp/x/y", "@{size}", "@{sum}") },
	} {
		if _, err := fn(); err != nil {
			t.Errorf("a slot was refused: %v", err)
		}
	}
}

func TestMaskArgHidesPasswords(t *testing.T) {
	for arg, want := range map[string]string{
		"--name=a": "--name=a", "--initial-cluster=a=b": "--initial-cluster=a=b",
		"--client-key-password=x=y": "--client-key-password=***", "ETCDCTL_PASSWORD=x": "ETCDCTL_PASSWORD=***",
		"--env=ETCDCTL_USER=root:x": "--env=ETCDCTL_USER=***",
	} {
		if got := MaskArg(arg); got != want {
			t.Errorf("%s became %s", arg, got)
		}
	}
}
