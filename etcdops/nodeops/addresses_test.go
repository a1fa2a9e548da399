package nodeops

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
)

// at is a node whose etcd listens on an address, and whose machine has others.
func at(listens string, has ...AddressFacts) NodeFacts {
	return NodeFacts{
		Node: "master-2", Address: "10.0.0.12", Host: HostFacts{Addresses: has},
		Env: etcdconf.EnvFacts{Values: map[string]string{
			"ETCD_NAME": "etcd2", "ETCD_LISTEN_PEER_URLS": "https://" + listens + ":2380",
			"ETCD_LISTEN_CLIENT_URLS": "https://127.0.0.1:2379,https://" + listens + ":2379",
		}},
	}
}

func TestMoved(t *testing.T) {
	eth := func(ip string, bits int) AddressFacts { return AddressFacts{IP: ip, Bits: bits, Device: "eth0"} }
	for name, c := range map[string]struct {
		n     NodeFacts
		moved bool
		new   string
		far   bool
		among int
	}{
		"it has the address":                  {at("10.0.0.2", eth("10.0.0.2", 24)), false, "", false, 0},
		"it listens on every address":         {at("0.0.0.0", eth("10.0.0.12", 24)), false, "", false, 0},
		"nobody knows what it has":            {at("10.0.0.2"), false, "", false, 0},
		"another one in the same network":     {at("10.0.0.2", eth("10.0.0.12", 24), eth("192.168.1.2", 24)), true, "10.0.0.12", false, 0},
		"a second one wanders":                {at("10.0.0.2", eth("10.0.0.12", 24), AddressFacts{IP: "10.0.0.100", Bits: 24, Extra: true}, eth("10.0.0.101", 32)), true, "10.0.0.12", false, 0},
		"the operator reaches it by one":      {at("10.0.0.2", eth("10.0.0.12", 24), eth("10.0.0.13", 24)), true, "10.0.0.12", false, 0},
		"two that it is not reached by":       {at("10.0.0.2", eth("10.0.0.13", 24), eth("10.0.0.14", 24)), true, "", false, 2},
		"another network":                     {at("10.0.0.2", eth("172.16.0.2", 16), AddressFacts{IP: "10.244.0.1", Bits: 24, Device: "cni0"}), true, "172.16.0.2", true, 0},
		"only addresses of container bridges": {at("10.0.0.2", AddressFacts{IP: "172.17.0.1", Bits: 16, Device: "docker0"}), true, "", false, 0},
		"a machine of the lab":                {at("192.0.2.32", eth("127.0.0.1", 8)), true, "127.0.0.1", false, 0},
		"only the loopback device":            {at("10.0.0.2", AddressFacts{IP: "127.0.0.1", Bits: 8, Device: "lo"}), true, "", false, 0},
		"version 6":                           {at("[fd00::2]", eth("fd00::12", 64), eth("10.0.0.12", 24)), true, "fd00::12", false, 0},
	} {
		t.Run(name, func(t *testing.T) {
			m, moved := c.n.Moved()
			if moved != c.moved || m.New != c.new || m.Far != c.far || len(m.Among) != c.among {
				t.Errorf("moved %t: %+v", moved, m)
			}
		})
	}
}

// TestManifestWithANewAddress: kubeadm looks for etcd by a note in its manifest, which has to
// say what the flags say.
func TestManifestWithANewAddress(t *testing.T) {
	const text = `metadata:
  annotations:
    kubeadm.kubernetes.io/etcd.advertise-client-urls: https://OLD:2379
spec:
  containers:
  - command:
    - etcd
    - --advertise-client-urls=https://OLD:2379
    - --listen-client-urls=https://127.0.0.1:2379,https://OLD:2379
    name: etcd
`
	for _, shell := range shells(t) {
		file := filepath.Join(t.TempDir(), "etcd.yaml")
		if err := os.WriteFile(file, []byte(strings.ReplaceAll(text, "OLD", "10.0.0.2")), 0o600); err != nil {
			t.Fatal(err)
		}
		e := etcdconf.EnvFacts{Values: map[string]string{
			"ETCD_ADVERTISE_CLIENT_URLS": "https://10.0.0.2:2379", "ETCD_LISTEN_CLIENT_URLS": "https://127.0.0.1:2379,https://10.0.0.2:2379",
		}}
		args, err := envArgs(e.Readdressed([]etcdconf.Move{{Old: "10.0.0.2", New: "10.0.0.12"}}))
		if err != nil {
			t.Fatal(err)
		}
		if _, said, status := runScript(shell, "", "set-env.sh", append([]string{"set", file, "tag"}, args...)...); status != 0 {
			t.Fatalf("%s: status %d, %s", shell, status, said)
		}
		if got, err := os.ReadFile(file); err != nil || string(got) != strings.ReplaceAll(text, "OLD", "10.0.0.12") {
			t.Errorf("%s: %v\n%s", shell, err, got)
		}
	}
}

// TestKubernetesWithANewAddress: kubeconfigs and the manifest of the API server get the new
// addresses, whole words and all at once; the kubelet's folder gets no second manifest.
func TestKubernetesWithANewAddress(t *testing.T) {
	const text = "server: https://A:6443\nprobe: A\nother: 10.0.0.20 110.0.0.2 B:1 A,B A\n"
	with := func(a, b string) string { return strings.NewReplacer("A", a, "B", b).Replace(text) }
	for _, shell := range shells(t) {
		root := t.TempDir()
		manifests := filepath.Join(root, "etc/kubernetes/manifests")
		files := []string{filepath.Join(root, "etc/kubernetes/admin.conf"), filepath.Join(manifests, "kube-apiserver.yaml")}
		if err := os.MkdirAll(manifests, 0o755); err != nil {
			t.Fatal(err)
		}
		for _, file := range files {
			if err := os.WriteFile(file, []byte(with("10.0.0.2", "10.0.0.3")), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		run := func(what string, want int) {
			t.Helper()
			if _, said, status := runScript(shell, "", "kube-address.sh", what, root, "tag", "10.0.0.2=10.0.0.3", "10.0.0.3=10.0.0.2"); status != want {
				t.Fatalf("%s: %s: status %d, want %d: %s", shell, what, status, want, said)
			}
		}
		run("check", 4)
		run("set", 0)
		run("check", 0)
		run("set", 0) // A resumed run must not swap them back.
		for _, file := range files {
			if got, err := os.ReadFile(file); err != nil || string(got) != with("10.0.0.3", "10.0.0.2") {
				t.Errorf("%s: %s: %v\n%s", shell, file, err, got)
			}
		}
		if left, err := os.ReadDir(manifests); err != nil || len(left) != 1 {
			t.Errorf("%s: in the kubelet's folder: %v, %v", shell, left, err)
		}
	}
}

func TestOnlyOverlappingMovesNeedTheKeptFiles(t *testing.T) {
	for address, want := range map[string]bool{"10.0.0.1": true, "10.0.0.4": false} {
		back := []etcdconf.Move{{Old: "10.0.0.1", New: "10.0.0.2"}, {Old: "10.0.0.3", New: address}}
		set, check, err := Plane{}.RevertAddresses(back, "run", "rollback")
		if err != nil || slices.Contains(set.Argv, "run") != want || slices.Contains(check.Argv, "run") != want {
			t.Errorf("%v: got %q and %q, %v", back, set.Argv[4:], check.Argv[4:], err)
		}
	}
}

// One address begins with the other, and the run ends before it has changed all files.
func TestRollbackOfASwapRevertsOnlyChangedFiles(t *testing.T) {
	const before, after = "server: https://10.0.0.12:6443\n", "server: https://10.0.0.1:6443\n"
	for _, shell := range shells(t) {
		root := tree(t, map[string]string{"etc/kubernetes/changed.conf": before})
		dir := root + "/etc/kubernetes/"
		swap := func(args ...string) {
			t.Helper()
			if _, said, status := runScript(shell, "", "kube-address.sh", append(args, "10.0.0.1=10.0.0.12", "10.0.0.12=10.0.0.1")...); status != 0 {
				t.Fatalf("%s: %q: status %d: %s", shell, args, status, said)
			}
		}
		swap("set", root, "run")
		if got := read(t, dir+"changed.conf"); got != after {
			t.Errorf("%s: after the run: %q", shell, got)
		}
		for _, name := range []string{"untouched.conf", "copied.conf", "copied.conf.novatui-run"} {
			write(t, dir+name, before)
		}
		swap("set", root, "rollback", "run")
		swap("check", root, "rollback", "run")
		for _, name := range []string{"changed.conf", "untouched.conf", "copied.conf"} {
			if got := read(t, dir+name); got != before {
				t.Errorf("%s: %s after the rollback: %q", shell, name, got)
			}
		}
	}
}

// TestKubernetesFileIsKeptWhole: whoever takes a readdress back puts the kept files into their
// places. A kill while one is copied must not leave half of it under the name by which the
// resumed run takes it for kept.
func TestKubernetesFileIsKeptWhole(t *testing.T) {
	const text = "server: https://10.0.0.2:6443\nprobe: 10.0.0.2\n"
	// A cp that ends the script when it has copied half of one file.
	programs := t.TempDir()
	write(t, filepath.Join(programs, "cp"), `#!/bin/sh
case $4 in *"$KILL_AT".novatui-tag*) ;; *) exec /bin/cp "$@" ;; esac
head -c 20 "$3" >"$4"
kill -9 "$PPID"
`)
	if err := os.Chmod(filepath.Join(programs, "cp"), 0o700); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", programs+":"+os.Getenv("PATH"))
	for _, shell := range shells(t) {
		for file, kept := range map[string]string{
			"admin.conf": "admin.conf.novatui-tag", "manifests/kube-apiserver.yaml": "novatui/kube-apiserver.yaml.novatui-tag",
		} {
			root := tree(t, map[string]string{"etc/kubernetes/" + file: text})
			kept = filepath.Join(root, "etc/kubernetes", kept)
			for _, run := range []struct {
				killAt string
				want   int
			}{{filepath.Base(file), -1}, {"nothing", 0}} {
				t.Setenv("KILL_AT", run.killAt)
				if _, said, status := runScript(shell, "", "kube-address.sh", "set", root, "tag", "10.0.0.2=10.0.0.12"); status != run.want {
					t.Fatalf("%s: %s, killed at %s: status %d, want %d: %s", shell, file, run.killAt, status, run.want, said)
				}
			}
			if got := read(t, kept); got != text {
				t.Errorf("%s: kept of %s: %q", shell, file, got)
			}
			if got := read(t, filepath.Join(root, "etc/kubernetes", file)); got != strings.ReplaceAll(text, "10.0.0.2", "10.0.0.12") {
				t.Errorf("%s: %s is now %q", shell, file, got)
			}
		}
	}
}
