package etcddb

import (
	"fmt"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/novatui/novatui/etcdops/data/backupfile"
)

// encodeNode returns a Node as an API server stores it.
func encodeNode(t testing.TB, kubeletVersion string) string {
	t.Helper()
	info := core.NodeSystemInfo{KernelVersion: "6.1.0", KubeletVersion: kubeletVersion, OperatingSystem: "linux"}
	raw, err := (&core.Node{Status: core.NodeStatus{Phase: core.NodeRunning, NodeInfo: info}}).Marshal()
	if err != nil {
		t.Fatal(err)
	}
	wrapped, err := (&runtime.Unknown{TypeMeta: runtime.TypeMeta{APIVersion: "v1", Kind: "Node"}, Raw: raw}).Marshal()
	if err != nil {
		t.Fatal(err)
	}
	return "k8s\x00" + string(wrapped)
}

func TestReadFindsTokenHashesAndRelease(t *testing.T) {
	s := openStore(t, filepath.Join(t.TempDir(), "db"))
	s.put("/registry/minions/kubeadm", encodeNode(t, "v1.40.0"))
	if got := Read(s.copy()).Distro; !reflect.DeepEqual(got, Distro{}) {
		t.Errorf("another platform has %+v", got)
	}
	s.put("/bootstrap/aaaaaaaaaaaa", "the token before a rotation")
	s.put("/bootstrap/0123456789ab", "encrypted")
	s.del("/bootstrap/aaaaaaaaaaaa")
	s.put("/bootstrap/bbbbbbbbbbbb", "") // a lock
	s.put("/bootstrap/\x1b[2J", "no hash")
	for node, release := range map[string]string{"a": "v1.34.9+k3s1", "b": "v1.34.10+k3s1", "c": "v1.34.10+k3s2", "removed": "v1.35.0+k3s1"} {
		s.put("/registry/minions/"+node, encodeNode(t, release))
	}
	s.del("/registry/minions/removed")
	want := Distro{TokenHashes: []string{"0123456789ab"}, Release: "v1.34.10+k3s2"}
	if c := Read(s.copy()); !reflect.DeepEqual(c.Distro, want) || c.HasChecksum {
		t.Errorf("got %+v, checksum %t; want %+v", c.Distro, c.HasChecksum, want)
	}
	x := readEveryWay(t, zipped(t, entry{"on-demand-a-1700000000", saved(mustRead(t, s.copy()))}))
	if !reflect.DeepEqual(x.Distro, want) || !x.HasChecksum {
		t.Errorf("in a zip: got %+v, checksum %t; want %+v", x.Distro, x.HasChecksum, want)
	}
}

func FuzzReadKubeletVersion(f *testing.F) {
	node := encodeNode(f, "v1.34.3+rke2r1")
	for end := range len(node) + 1 {
		f.Add(node[:end])
	}
	f.Fuzz(func(t *testing.T, value string) {
		got := string(readKubeletVersion([]byte(value)))
		if !strings.Contains(value, got) || value == node && got != "v1.34.3+rke2r1" {
			t.Errorf("got %q from %q", got, value)
		}
	})
}

func TestK0sArchives(t *testing.T) {
	const config = "spec:\n  storage:\n    etcd:\n      peerAddress: 10.0.0.1\n"
	snapshot := entry{K0sSnapshotName, saved(sample(t))}
	pki := []entry{{"pki/", nil}}
	for _, name := range k0sRequired[1:] {
		pki = append(pki, entry{name, []byte("PEM")})
	}
	pack := func(config string, more ...entry) []byte {
		return tarred(t, slices.Concat([]entry{snapshot}, pki, more, []entry{{K0sConfigName, []byte(config)}})...)
	}
	var layer []entry
	for i := range 30 {
		layer = append(layer, entry{fmt.Sprint(i), nil})
	}
	t.Setenv(backupfile.EnvMaxEntries, "20")
	complete := &K0sArchive{PeerAddress: "10.0.0.1"}
	for name, c := range map[string]struct {
		file []byte
		want *K0sArchive
	}{
		"complete":           {pack(config), complete},
		"BOM and CRLF":       {pack("\ufeff" + strings.ReplaceAll(config, "\n", "\r\n")), complete},
		"quoted keys":        {pack(`{"spec": {"storage": {"etcd": {"peerAddress": "10.0.0.1"}}}}`), complete},
		"an airgap bundle":   {pack(config, entry{"images/bundle.tar", tarred(t, layer...)}), complete},
		"no peer address":    {pack("kind: ClusterConfig\n"), &K0sArchive{}},
		"an invalid config":  {pack("spec: ["), &K0sArchive{Missing: []string{K0sConfigName}}},
		"no pki":             {tarred(t, snapshot, entry{K0sConfigName, []byte(config)}), &K0sArchive{Missing: k0sRequired[1:], PeerAddress: "10.0.0.1"}},
		"only the snapshot":  {tarred(t, snapshot), nil},
		"compressed twice":   {zstandard(t, pack(config)), nil},
		"another name in it": {tarred(t, append([]entry{{"etcd.db", snapshot.content}}, pki...)...), nil},
	} {
		file := filepath.Join(t.TempDir(), "k0s_backup.tar.gz")
		lay(t, file, c.file)
		x, err := Inspect(t.Context(), t.TempDir(), file)
		if err != nil || x.Problem != "" || !reflect.DeepEqual(x.Distro.K0s, c.want) {
			t.Errorf("%s: got %+v, problem %q, %v; want %+v", name, x.Distro.K0s, x.Problem, err, c.want)
		}
	}
}

// TestFindUnderCustomDataDir also lists a truncated snapshot with a name of the user's choice, and leaves out metadata.
func TestFindUnderCustomDataDir(t *testing.T) {
	const dir = "/srv/k/server/db/"
	root, db := t.TempDir(), sample(t)
	packed := zipped(t, entry{"nightly-a-1700000000", saved(db)})
	want := map[string]string{}
	for _, f := range []struct {
		path, want string
		content    []byte
	}{
		{dir + "etcd/member/snap/db", "data whole", db},
		{dir + "etcd-old-1700000000/member/snap/db", "aside whole", db},
		{dir + "etcd-backup-1700000001/member/snap/db", "aside whole", db},
		{dir + "snapshots/on-demand-a-1700000002", "snapshot whole", saved(db)},
		{"/nfs/a/nightly-a-1700000000.zip", "snapshot whole", packed},
		{"/nfs/a/nightly-a-1700000003.zip", "snapshot torn", packed[:len(packed)/2]},
		{"/nfs/a/.metadata/nightly-a-1700000000.zip", "", []byte(`{"note": "` + strings.Repeat("x", 100) + `"}`)},
	} {
		if lay(t, root+f.path, f.content); f.want != "" {
			want[f.path] = f.want
		}
	}
	got := map[string]string{}
	for _, c := range Search(t.Context(), Places{Root: root, Data: []string{dir + "etcd"}, Dirs: []string{"/nfs/a"}}).Copies {
		got[strings.TrimPrefix(c.Path, root)] = fmt.Sprint(c.Kind, " ", c.Condition)
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got  %v\nwant %v", got, want)
	}
}

func TestMoment(t *testing.T) {
	named, downloaded := time.Unix(1700000000, 0), time.Unix(1800000000, 0)
	for name, want := range map[string]time.Time{
		"etcd-snapshot-node-1-1700000000": named, "on-demand-a-1700000000.zip": named,
		"on-demand-a-1900000000": downloaded, "build-1700000000": downloaded, "etcd.db": downloaded,
	} {
		c := Copy{Path: "/backup/" + name, Modified: downloaded}
		if got := c.Moment(); !got.Equal(want) {
			t.Errorf("%s: got %s, want %s", name, got, want)
		}
		if c.Kubernetes.AsOf = born; !c.Moment().Equal(born) {
			t.Errorf("%s: the content does not decide", name)
		}
	}
}
