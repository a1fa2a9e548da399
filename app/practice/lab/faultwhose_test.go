package lab

import (
	"bytes"
	"compress/gzip"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/novatui/novatui/app/practice/lab/etcdnode"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// broken is a lab with one of the faults that leave several histories, and what that has left.
func broken(t *testing.T, fault string, o Options) (*Lab, Kept) {
	t.Helper()
	labtest.OnlyMore(t)
	t.Parallel()
	o.Keys = 600
	l := newLab(t, o)
	if err := l.Break(testContext(t), fault); err != nil {
		t.Fatal(err)
	}
	k, err := l.Kept()
	if err != nil || len(k.Newest) < 500 {
		t.Fatalf("%d keys are noted: %v", len(k.Newest), err)
	}
	return l, k
}

// served is what a node's member has.
func served(t *testing.T, l *Lab, node string) map[string][]byte {
	t.Helper()
	c, err := dialEtcd(nodeOf(t, l, node))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	keys, err := readAll(testContext(t), c)
	if err != nil {
		t.Fatal(err)
	}
	return keys
}

func same(a, b map[string][]byte) bool { return maps.EqualFunc(a, b, slices.Equal) }

// atRest is what the database of a node has that is copied before it is read, since etcd may hold it.
func atRest(t *testing.T, path string) map[string][]byte {
	t.Helper()
	file := filepath.Join(t.TempDir(), "db")
	if err := copySparse(path, file); err != nil {
		t.Fatal(err)
	}
	keys, err := etcdnode.Keys(file)
	if err != nil {
		t.Fatal(err)
	}
	return keys
}

func dbOn(l *Lab, node string) string {
	return filepath.Join(l.NodeRoot(node), "var/lib/etcd/member/snap/db")
}

// missing counts the keys of want that others do not have with the same value.
func missing(want, have map[string][]byte) (count int) {
	for key, value := range want {
		if got, there := have[key]; !there || !bytes.Equal(got, value) {
			count++
		}
	}
	return count
}

func TestDisksBack(t *testing.T) {
	l, k := broken(t, "disks-back", Options{})
	for _, node := range []string{"master-1", "master-2"} {
		if n := missing(k.Newest, atRest(t, dbOn(l, node))); n < workObjects {
			t.Errorf("%s lacks only %d of what was written", node, n)
		}
	}
	if n := missing(k.Newest, atRest(t, dbOn(l, "master-3"))); n > 0 {
		t.Errorf("the newest data are on master-3, but for %d keys", n)
	}
}

func TestRestoredAlone(t *testing.T) {
	l, k := broken(t, "restored-alone", Options{})
	alone, others := served(t, l, "master-3"), served(t, l, "master-1")
	if !same(others, k.Newest) {
		t.Errorf("the majority lacks %d of the newest keys", missing(k.Newest, others))
	}
	if len(k.Parted) < workObjects || missing(k.Parted, alone) > 0 || missing(k.Parted, others) != len(k.Parted) {
		t.Errorf("of %d keys of its own it lacks %d, and the others %d", len(k.Parted), missing(k.Parted, alone), missing(k.Parted, others))
	}
	if nodes := status(t, l); nodes["master-3"].Etcd.ClusterID == nodes["master-1"].Etcd.ClusterID {
		t.Errorf("it is no cluster of its own: %s", describe(nodes))
	}
}

func TestOldBackupIsADayOldByItsContent(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	l := newLab(t, Options{})
	if err := l.Break(testContext(t), "old-backup"); err != nil {
		t.Fatal(err)
	}
	archives, _ := filepath.Glob(filepath.Join(l.NodeRoot("master-1"), "tmp/*.tar.gz"))
	db := filepath.Join(t.TempDir(), "db")
	if len(archives) != 1 || etcdnode.UnpackSnapshot(archives[0], db) != nil {
		t.Fatalf("want one readable snapshot, got %v", archives)
	}
	if age := time.Since(etcddb.Read(db).Kubernetes.AsOf); age.Round(time.Hour) != 24*time.Hour {
		t.Errorf("its data is %s old", age)
	}
}

func TestOldDatabase(t *testing.T) {
	l, k := broken(t, "old-database", Options{})
	for _, node := range l.NodeNames() {
		if !same(k.Newest, atRest(t, dbOn(l, node))) {
			t.Errorf("the database of %s is not what is noted", node)
		}
		expect(t, dial(t, l, node), "journalctl -u etcd --no-pager -o cat", 0, "snapshot file doesn't exist")
		expect(t, dial(t, l, node), "grep SNAPSHOT_COUNT "+l.NodeRoot(node)+"/etc/etcd.env", 0, "=10000\n")
	}
}

func TestEmptyCluster(t *testing.T) {
	for platform, serving := range map[string]int{PlatformSystemd: 3, PlatformKubeadm: 1} {
		t.Run(platform, func(t *testing.T) {
			l, k := broken(t, "empty-cluster", Options{Platform: platform})
			now := served(t, l, "master-1")
			if missing(k.Newest, now) < 500 {
				t.Errorf("it serves %d keys", len(now))
			}
			const system = "/registry/namespaces/kube-system"
			var old, founded core.Namespace
			decodeObject(t, string(k.Newest[system]), &old)
			decodeObject(t, string(now[system]), &founded)
			if old.UID == founded.UID {
				t.Error("it claims to be the same Kubernetes")
			}
			nodes := status(t, l)
			healthy := slices.DeleteFunc(l.NodeNames(), func(name string) bool { return !nodes[name].Etcd.Healthy })
			if len(healthy) != serving {
				t.Errorf("%v serve: %s", healthy, describe(nodes))
			}
		})
	}
}

func TestTornBackup(t *testing.T) {
	l, k := broken(t, "torn-backup", Options{})
	find := func(node, pattern string) string {
		t.Helper()
		found, err := filepath.Glob(filepath.Join(l.NodeRoot(node), pattern))
		if err != nil || len(found) != 1 {
			t.Fatalf("%s on %s: %v, %v", pattern, node, found, err)
		}
		return found[0]
	}
	f, err := os.Open(find("master-2", "tmp/etcd-*.db.gz"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	zip, err := gzip.NewReader(f)
	if err != nil {
		t.Fatal(err)
	}
	content, err := io.ReadAll(zip)
	if err != nil {
		t.Fatal(err)
	}
	plain := filepath.Join(t.TempDir(), "db")
	if err := os.WriteFile(plain, content, 0o600); err != nil {
		t.Fatal(err)
	}
	if !same(k.Newest, atRest(t, plain)) {
		t.Error("the packed backup is not what is noted")
	}
	if n := missing(k.Newest, atRest(t, find("master-1", "var/backups/etcd-*/snapshot.db"))); n < workObjects {
		t.Errorf("kubespray's backup lacks only %d of the newest keys", n)
	}
	growing := find("master-1", "tmp/etcd_snapshot_*.db")
	size := func() int64 {
		info, err := os.Stat(growing)
		if err != nil {
			t.Fatal(err)
		}
		return info.Size()
	}
	before := size()
	if !until(time.Minute, func() bool { return size() > before }) {
		t.Errorf("%s does not grow", growing)
	}
}

// decodeObject decodes a value as an API server stores it.
func decodeObject(t *testing.T, value string, to interface{ Unmarshal(value []byte) error }) {
	t.Helper()
	raw, stored := strings.CutPrefix(value, "k8s\x00")
	var u runtime.Unknown
	if err := u.Unmarshal([]byte(raw)); err != nil || !stored {
		t.Fatalf("not as an API server stores it: %q, %v", value, err)
	}
	if err := to.Unmarshal(u.Raw); err != nil {
		t.Fatal(err)
	}
}
