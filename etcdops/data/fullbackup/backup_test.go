package fullbackup

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/test/testkit/scripttest"
)

const secret = "planted-private-key"

// files are those of an archive, by their paths. A content that begins with "->" is a link.
type files map[string]string

func manifest(name string, flags ...string) string {
	return fmt.Sprintf(`{"kind": "Pod", "metadata": {"name": %q}, "spec": {
"containers": [{"name": %[1]q, "image": "registry.example/%[1]s:v1.34.3", "command": [%[1]q, "%s"],
  "volumeMounts": [{"name": "data", "mountPath": "/var/lib/etcd"}, {"name": "etc", "mountPath": "/etc"}]}],
"volumes": [{"name": "data", "hostPath": {"path": "/data/etcd"}}, {"name": "etc", "hostPath": {"path": "/etc"}}]}}`, name, strings.Join(flags, `", "`))
}

func kubeadmFiles() files {
	return files{
		locateManifest("etcd"): manifest("etcd", "--name=m1", "--data-dir=/var/lib/etcd", "--initial-advertise-peer-urls=https://10.0.0.1:2380",
			"--listen-client-urls=https://127.0.0.1:2379,https://10.0.0.1:2379"),
		locateManifest("kube-apiserver"):               manifest("kube-apiserver", "--encryption-provider-config=/etc/enc/keys.yaml"),
		locateManifest("kube-controller-manager"):      manifest("kube-controller-manager"),
		locateManifest("kube-scheduler"):               manifest("kube-scheduler"),
		locateManifest("kube-vip"):                     manifest("kube-vip"),
		"/etc/enc/keys.yaml":                           secret,
		kubeDir + "/pki/ca.key":                        secret,
		kubeletConfig:                                  "staticPodPath: " + manifestDir,
		kubeletLogin:                                   "server: https://api.example:6443\nclient-key: " + kubeletDir + "/pki/kubelet-client-current.pem",
		kubeletDir + "/pki/kubelet-client-1.pem":       secret,
		kubeletDir + "/pki/kubelet-client-current.pem": "->kubelet-client-1.pem",
		"/usr/lib/systemd/system/kubelet.service":      "[Service]",
	}
}

func unitFiles() files {
	return files{
		"/etc/systemd/system/etcd.service": "[Service]\nUser=etcd\nEnvironmentFile=-/etc/etcd.env\nExecStart=/usr/local/bin/etcd",
		"/etc/etcd.env": "ETCD_NAME=m1\nETCD_DATA_DIR=/var/lib/etcd\nETCD_INITIAL_ADVERTISE_PEER_URLS=https://10.0.0.1:2380\n" +
			"ETCD_KEY_FILE=/etc/ssl/etcd/ssl/member-key.pem\nETCDCTL_USER=root:" + secret,
		"/etc/ssl/etcd/ssl/member-key.pem": secret,
		"/etc/ssl/etcd/ssl/ca-key.pem":     secret,
	}
}

func (f files) with(more files) files {
	maps.Copy(f, more)
	maps.DeleteFunc(f, func(_, content string) bool { return content == "" })
	return f
}

func (f files) pack() []byte {
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	w := tar.NewWriter(z)
	for _, name := range sortKeys(f) {
		if target, isLink := strings.CutPrefix(f[name], "->"); isLink {
			w.WriteHeader(&tar.Header{Name: name[1:], Typeflag: tar.TypeSymlink, Linkname: target})
			continue
		}
		w.WriteHeader(&tar.Header{Name: name[1:], Mode: 0o600, Size: int64(len(f[name]))})
		w.Write([]byte(f[name]))
	}
	w.Close()
	z.Close()
	return packed.Bytes()
}

// readBackup saves a backup with one archive, and reads it.
func readBackup(t *testing.T, packed []byte) Backup {
	t.Helper()
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "master_files_prod_1_m1.tar.gz"), packed, 0o600); err != nil {
		t.Fatal(err)
	}
	b, err := Read(filepath.Join(dir, "etcd_snapshot_prod_1.db.zst"))
	if err != nil || len(b.Nodes) != 1 {
		t.Fatalf("%d archives, %v", len(b.Nodes), err)
	}
	if stored, _ := json.Marshal(b); bytes.Contains(stored, []byte(secret)) {
		t.Fatalf("a plan would store a secret: %s", stored)
	}
	return b
}

func TestReadKubeadm(t *testing.T) {
	n := readBackup(t, kubeadmFiles().with(files{
		manifestDir + "/etcd.yaml.bak": manifest("etcd"), "/root/.ssh/authorized_keys": "key", kubeDir + "/shadow": "->/etc/shadow",
	}).pack()).Nodes[0]
	got := fmt.Sprintln(n.Problem.ID, n.Name, n.Env().DataDir(), n.Endpoint, n.Listens, n.Manifests, n.Skipped, n.Needs, slices.Contains(n.Files, "/etc/enc/keys.yaml"))
	want := " m1 /data/etcd api.example:6443 [10.0.0.1] [/etc/kubernetes/manifests/kube-vip.yaml] " +
		"[/etc/kubernetes/manifests/etcd.yaml.bak /etc/kubernetes/shadow /root/.ssh/authorized_keys] [] true\n"
	if got != want {
		t.Errorf("got  %swant %s", got, want)
	}
}

func TestReadUnit(t *testing.T) {
	n := readBackup(t, unitFiles().pack()).Nodes[0]
	got := fmt.Sprintln(n.Problem.ID, n.Unit, n.HasPods(), len(n.Files), n.Needs, n.Users)
	if want := " {etcd.service /etc/etcd.env etcd /usr/local/bin/etcd} false 4 [/usr/local/bin/etcd] [etcd]\n"; got != want {
		t.Errorf("got  %swant %s", got, want)
	}
}

func TestUnusableArchives(t *testing.T) {
	whole := kubeadmFiles().pack()
	for name, c := range map[string]struct {
		packed  []byte
		problem string
	}{
		"truncated":         {whole[:len(whole)-4], "unreadable"},
		"a name with ..":    {kubeadmFiles().with(files{kubeDir + "/../shadow": "x"}).pack(), "unreadable"},
		"below a link":      {kubeadmFiles().with(files{kubeDir + "/x": "->/etc", kubeDir + "/x/passwd": "x"}).pack(), "unreadable"},
		"no scheduler":      {kubeadmFiles().with(files{locateManifest("kube-scheduler"): ""}).pack(), "lacks"},
		"no etcd":           {kubeadmFiles().with(files{locateManifest("etcd"): ""}).pack(), "no-etcd"},
		"no member name":    {kubeadmFiles().with(files{locateManifest("etcd"): manifest("etcd")}).pack(), "config"},
		"other pod path":    {kubeadmFiles().with(files{kubeletConfig: "staticPodPath: /etc/pods"}).pack(), "kubelet"},
		"a unit with flags": {unitFiles().with(files{"/etc/systemd/system/etcd.service.d/x.conf": "ExecStart=/bin/etcd \\\n --data-dir=/x"}).pack(), "unit"},
	} {
		if got := readBackup(t, c.packed).FindProblem().ID; got != "rebuild.archive."+c.problem {
			t.Errorf("%s: got %q, want %s", name, got, c.problem)
		}
	}
}

// TestDamagedFilesStayInBounds: whatever the files of an archive say, nothing is written outside the expected places.
func TestDamagedFilesStayInBounds(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 100 {
		f := []files{kubeadmFiles(), unitFiles()}[random.IntN(2)].with(files{"/etc/passwd": "x", "/etc/ssh/sshd_config": "x"})
		name := sortKeys(f)[random.IntN(len(f))]
		at := random.IntN(len(f[name]))
		f[name] = f[name][:at] + []string{"\x00", "\"", "/etc/passwd ", "/../ssh/sshd_config", "\n"}[random.IntN(5)] + f[name][at+1:]
		a, err := parseArchive(bytes.NewReader(f.pack()))
		if err != nil {
			continue
		}
		if n, _ := describeNode(a, "archive"); slices.Contains(n.Files, "/etc/passwd") || slices.Contains(n.Files, "/etc/ssh/sshd_config") {
			t.Fatalf("with %s as %q, it writes %v", name, f[name], n.Files)
		}
	}
}

func TestListGaps(t *testing.T) {
	b := readBackup(t, kubeadmFiles().with(files{"/etc/enc/keys.yaml": ""}).pack())
	b.Nodes[0].FirstExpiry = Expiry{Path: "apiserver.crt", At: time.Now().Add(-time.Hour)}
	var got []string
	for _, gap := range b.ListGaps([]string{"https://10.0.0.1:2380", "https://10.0.0.2:2380"}, time.Now()) {
		got = append(got, gap.ID)
	}
	if want := []string{"rebuild.gap.member", "rebuild.gap.files", "rebuild.gap.expired"}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	if gaps := readBackup(t, unitFiles().pack()).ListGaps([]string{"https://10.0.0.1:2380"}, time.Now()); len(gaps) > 0 {
		t.Errorf("a complete backup has the gaps %v", gaps)
	}
}

// TestInstallAndRemove runs the node's script on a bundle, each mode twice as after a lost connection.
func TestInstallAndRemove(t *testing.T) {
	if os.Getuid() != 0 {
		t.Skip("the files belong to root")
	}
	bundle, err := readBackup(t, kubeadmFiles().pack()).Nodes[0].ReadBundle()
	if err != nil {
		t.Fatal(err)
	}
	root := scripttest.Tree(t, map[string]string{"run/files.tar": string(bundle), "var/lib/kubelet/config.yaml": "the package's"})
	expect := func(status int, mode string) {
		t.Helper()
		if _, stderr, got := scripttest.Run([]string{"sh"}, "", "rebuild-files.sh", mode, "files", root, root+"/run", "tag"); got != status {
			t.Fatalf("%s: status %d, want %d\n%s", mode, got, status, stderr)
		}
	}
	expect(4, "check")
	expect(0, "install")
	expect(0, "install")
	expect(0, "check")
	if manifests, err := os.ReadDir(root + manifestDir); err != nil || len(manifests) > 0 {
		t.Errorf("the kubelet would run %v (%v)", manifests, err)
	}
	if scripttest.Read(t, root+kubeletConfig+".novatui-tag") != "the package's" || scripttest.Read(t, root+kubeDir+"/pki/ca.key") != secret {
		t.Error("the old config is lost, or the key is missing")
	}
	expect(4, "check-removed")
	expect(0, "remove")
	expect(0, "remove")
	expect(0, "check-removed")
	if _, err := os.Stat(root + HeldDir + "/etcd.yaml"); err == nil || scripttest.Read(t, root+kubeletConfig) != "the package's" {
		t.Error("the manifest is still there, or the old config is not back")
	}
	scripttest.Write(t, root+"/run/removed"+kubeletConfig, "edited on the node")
	expect(4, "check-deleted")
	expect(0, "delete")
	expect(0, "delete")
	expect(0, "check-deleted")
	expect(0, "check-removed")
	requireNoSecret(t, root)
	if scripttest.Read(t, root+"/run/removed"+kubeletConfig) != "edited on the node" {
		t.Error("a file that is no copy was changed")
	}
}

func requireNoSecret(t *testing.T, dir string) {
	t.Helper()
	for name, content := range scripttest.Listing(t, dir) {
		if strings.Contains(content, secret) {
			t.Errorf("%s has a private key", name)
		}
	}
}

func TestFinishedInstallKeepsKeysOnlyInTheirPlace(t *testing.T) {
	if os.Getuid() != 0 {
		t.Skip("the files belong to root")
	}
	bundle, err := readBackup(t, kubeadmFiles().pack()).Nodes[0].ReadBundle()
	if err != nil {
		t.Fatal(err)
	}
	for _, shell := range scripttest.Shells(t) {
		root := scripttest.Tree(t, map[string]string{"run/files.tar": string(bundle)})
		run := func(lines ...string) {
			t.Helper()
			for _, line := range lines {
				if _, stderr, status := scripttest.Run(shell, "", "rebuild-files.sh", append(strings.Fields(line), root, root+"/run", "tag")...); status != 0 {
					t.Fatalf("%s: status %d\n%s", line, status, stderr)
				}
			}
		}
		run("install files", "install pods", "install pods", "check files", "check pods")
		if requireNoSecret(t, root+"/run"); scripttest.Read(t, root+kubeDir+"/pki/ca.key") != secret {
			t.Error("the key is missing")
		}
		run("remove pods", "remove files", "delete files", "check-deleted files")
		requireNoSecret(t, root)
	}
}

// TestReadUnitBelowRoot: a lab's node has its root in every path of its config, but not in its archive.
func TestReadUnitBelowRoot(t *testing.T) {
	const root = "/tmp/lab/m1"
	rooted := unitFiles()
	for name, content := range rooted {
		rooted[name] = strings.NewReplacer("=/", "="+root+"/", "=-/", "=-"+root+"/").Replace(content)
	}
	archive := readBackup(t, rooted.pack()).Nodes[0].Archive
	n, _ := readNode(archive, "", "/tmp/lab/m", root)
	if _, err := n.ReadBundle(); err != nil || len(n.Files) != 4 || n.Env().DataDir() != "/var/lib/etcd" {
		t.Fatalf("files %v, data in %s: %v", n.Files, n.Env().DataDir(), err)
	}
	if guessed, _ := readNode(archive); guessed.BundleSHA256 != n.BundleSHA256 {
		t.Errorf("without the roots, as in a rehearsal: %v", guessed.Problem)
	}
	env := Target{From: n}.assume(nodeops.NodeFacts{Root: root}).Env
	if env.Path != root+"/etc/etcd.env" || env.DataDir() != root+"/var/lib/etcd" || n.Env().DataDir() != "/var/lib/etcd" {
		t.Errorf("a plan assumes %s, with data in %s", env.Path, env.DataDir())
	}
}

func TestReadDebianUnit(t *testing.T) {
	const config = "ETCD_NAME=m1\nETCD_INITIAL_ADVERTISE_PEER_URLS=https://10.0.0.1:2380\n# --data-dir\n"
	for env, want := range map[string]string{
		config: "/var/lib/etcd/default", config + "ETCD_DATA_DIR=/data/etcd": "/data/etcd", config + "DAEMON_ARGS=--data-dir=/data/etcd": "",
	} {
		n := readBackup(t, files{
			"/lib/systemd/system/etcd.service": "Environment=ETCD_DATA_DIR=/var/lib/etcd/default\nEnvironmentFile=-/etc/default/%p\nExecStart=/usr/bin/etcd $DAEMON_ARGS",
			"/etc/default/etcd":                env,
		}.pack()).Nodes[0]
		if got := n.Env().DataDir(); got != want || n.Problem.Zero() == (want == "") {
			t.Errorf("%q: data directory %q, problem %q", env, got, n.Problem.ID)
		}
	}
}

func TestDistroArchivesAreNotRebuilt(t *testing.T) {
	for file, want := range map[string]string{
		"/var/lib/rancher/k3s/server/token": "K3s", "/etc/rancher/rke2/config.yaml": "RKE2", "/etc/systemd/system/k0scontroller.service": "k0s",
	} {
		problem := readBackup(t, files{file: secret}.pack()).FindProblem()
		if got := msg.New("en").S(problem); problem.ID != "distro-backup.rebuild" || !strings.Contains(got, "node of "+want) {
			t.Errorf("%s: %s", file, got)
		}
	}
}

func TestZeroPaddingIsIgnored(t *testing.T) {
	if _, err := parseArchive(bytes.NewReader(append(kubeadmFiles().pack(), make([]byte, 6000)...))); err != nil {
		t.Error(err)
	}
}

func TestNameRuntime(t *testing.T) {
	const docker = "--container-runtime-endpoint=unix:///var/run/cri-dockerd.sock"
	for want, more := range map[string]files{
		"cri-docker":  {kubeletFlags: docker},
		"cri-dockerd": {kubeDir + "/kubelet.env": docker},
		"containerd":  {kubeDir + "/kubelet.env": "--v=2"},
	} {
		if got := readBackup(t, kubeadmFiles().with(more).pack()).Nodes[0].NameRuntime(); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
