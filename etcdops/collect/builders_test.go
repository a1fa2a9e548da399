package collect

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// The builders, used on real etcd in the order in which the procedures use
// them. What needs systemd is tested with the lab.

func hosts(t testing.TB, f etcdops.Facts) map[string]nodeops.Host {
	t.Helper()
	m := map[string]nodeops.Host{}
	for _, n := range f.Nodes {
		h, err := f.Host(n.Node)
		if err != nil {
			t.Fatal(err)
		}
		m[n.Node] = h
	}
	return m
}

func TestRestoreWithTheBuilders(t *testing.T) {
	labtest.OnlyFull(t) // the procedures are played with the same commands
	t.Parallel()
	const tag = "20261103-140314"
	c := newCluster(t, 1)
	for i := range 20 {
		if out, err := c.ctl("master-1", "put", fmt.Sprintf("/registry/%d", i), "v"); err != nil {
			t.Fatal(out, err)
		}
	}
	f := c.collect()
	hs := hosts(t, f)
	h := hs["master-1"]

	// A backup with the vendor's name; inspected plain and as an archive.
	name := nodeops.SnapshotName{
		NovaVersion: "5.1.1", KubernetesVersion: "1.27.11", TakenAt: time.Date(2024, 6, 14, 8, 15, 38, 0, time.UTC),
	}.String()
	snapshot := h.Path("/tmp/" + name)
	cmd, err := h.Etcdctl().SnapshotSave(snapshot)
	c.run("master-1", cmd, err)
	s, err := h.Snapshots().InspectSnapshot(t.Context(), c.conns["master-1"], snapshot, tag)
	if err != nil || s.Error != "" || s.Hash != nodeops.HashOK || s.Revision != 21 || s.TotalKeys != 20 || s.SHA256 != s.ContentSHA256 {
		t.Fatalf("inspected %+v, %v", s, err)
	}
	if again, err := h.Snapshots().InspectSnapshot(t.Context(), c.conns["master-1"], snapshot, tag); err != nil || again.SHA256 != s.SHA256 {
		t.Fatalf("looking at the snapshot changed it: %+v, %v", again, err)
	}
	archive(t, snapshot+".tar.gz", entry{"opt/backup/" + name, '0', read(t, snapshot)})
	packed, err := h.Snapshots().InspectSnapshot(t.Context(), c.conns["master-1"], snapshot+".tar.gz", tag)
	if err != nil || packed.Error != "" || packed.Hash != nodeops.HashOK || packed.ContentSHA256 != s.SHA256 || packed.SHA256 == s.SHA256 {
		t.Fatalf("inspected %+v, %v", packed, err)
	}
	if left, err := filepath.Glob(h.RunDir("*-look")); err != nil || len(left) > 0 {
		t.Errorf("looking at an archive left %v, %v", left, err)
	}
	bad := []byte(read(t, snapshot))
	bad[len(bad)/2] ^= 1
	write(t, h.Path("/tmp/bad.db"), string(bad))
	if b, err := h.Snapshots().InspectSnapshot(t.Context(), c.conns["master-1"], h.Path("/tmp/bad.db"), tag); err != nil || b.Hash != nodeops.HashBad {
		t.Errorf("a flipped bit: %+v, %v", b, err)
	}
	if f := c.collect(); len(f.Nodes[0].Snapshots) != 3 || len(f.Nodes[0].Runs) != 0 {
		t.Errorf("snapshots %+v, runs %v", f.Nodes[0].Snapshots, f.Nodes[0].Runs)
	}

	for _, n := range c.nodes {
		c.kill(n.Name)
	}
	text := read(t, snapshot)
	for _, n := range c.nodes {
		h := hs[n.Name]
		cmd, err := h.MakeRunDir(tag)
		c.run(n.Name, cmd, err)
		file := filepath.Join(h.RunDir(tag), "restore.db")
		cmd, err = h.PutFile(file, fmt.Sprint(len(text)), s.SHA256)
		if err != nil {
			t.Fatal(err)
		}
		res, err := c.conns[n.Name].Run(t.Context(), cmd, remote.Streams{Stdin: strings.NewReader(text)})
		if err = cmp.Or(err, res.Check(n.Name, cmd)); err != nil {
			t.Fatal(err)
		}
		cmd, err = h.MoveAside(h.Facts.Data, tag)
		c.run(n.Name, cmd, err)
		restore := nodeops.Restore{
			Snapshot: file, Name: h.Facts.Env.Name(), PeerURLs: h.Facts.Env.PeerURLs(),
			InitialCluster: h.Facts.Env.InitialCluster(), Token: "k8s_etcd-" + tag, Bump: etcdops.DefaultBump, Tag: tag,
		}
		// Sound, but not the snapshot that was meant.
		restore.Sum = strings.Repeat("0", 64)
		cmd, err = h.Restorer().RestoreSnapshot(restore)
		if err != nil {
			t.Fatal(err)
		}
		other, err := c.conns[n.Name].Run(t.Context(), cmd, remote.Streams{})
		if err != nil || other.Exit != 1 || !strings.Contains(string(other.Stderr), s.SHA256) {
			t.Fatalf("another snapshot than meant: status %d, %v: %s", other.Exit, err, other.Stderr)
		}
		cmd, err = h.Restorer().PlaceRestored(h.Facts.Data, tag)
		if err != nil {
			t.Fatal(err)
		}
		if other, err = c.conns[n.Name].Run(t.Context(), cmd, remote.Streams{}); err != nil || other.Exit != script.Refused {
			t.Fatalf("it can be put in place: status %d, %v", other.Exit, err)
		}
		// The right end behind other content: the tool finds it out.
		restore.Sum, restore.EtcdSum = s.SHA256, s.EtcdSum
		flipped := []byte(text)
		flipped[len(flipped)/2] ^= 1
		write(t, file, string(flipped))
		cmd, err = h.Restorer().RestoreSnapshot(restore)
		if err != nil {
			t.Fatal(err)
		}
		if other, err = c.conns[n.Name].Run(t.Context(), cmd, remote.Streams{}); err != nil || other.Exit != 1 {
			t.Fatalf("a flipped bit: status %d, %v: %s", other.Exit, err, other.Stderr)
		}
		flipped = []byte(text)
		flipped[len(flipped)-1] ^= 1
		write(t, file, string(flipped))
		if other, err = c.conns[n.Name].Run(t.Context(), cmd, remote.Streams{}); err != nil || other.Exit != 1 ||
			!strings.Contains(string(other.Stderr), "at the end") {
			t.Fatalf("another end: status %d, %v: %s", other.Exit, err, other.Stderr)
		}
		write(t, file, text)
		cmd, err = h.Restorer().RestoreSnapshot(restore)
		for _, want := range []string{"restored", "already"} {
			if out := c.run(n.Name, cmd, err); scriptResult(out) != want {
				t.Fatalf("%s: %s, want %s", n.Name, out, want)
			}
		}
		if _, err := os.Stat(h.Facts.Data.Path); !os.IsNotExist(err) {
			t.Fatalf("the final directory is there before its time: %v", err)
		}
		cmd, err = h.Restorer().PlaceRestored(h.Facts.Data, tag)
		c.run(n.Name, cmd, err)
		cmd, err = h.Settings().Set(map[string]string{
			"ETCD_INITIAL_CLUSTER_STATE": "new", "ETCD_INITIAL_CLUSTER_TOKEN": "k8s_etcd-" + tag,
		}, tag)
		c.run(n.Name, cmd, err)
		c.start(n.Name)
	}
	for _, n := range c.nodes {
		c.waitHealthy(n.Name)
	}
	after := c.collect()
	for i, n := range after.Nodes {
		e := n.Endpoint
		if !e.Healthy || e.ClusterID == f.Nodes[i].Endpoint.ClusterID || e.Revision != 21+etcdops.DefaultBump ||
			n.Data.Mode != "0700" || n.Data.Owner != f.Nodes[i].Data.Owner {
			t.Errorf("%s after the restore: %+v %+v", n.Node, e, n.Data)
		}
	}
	if out, err := c.ctl("master-1", "get", "/registry/7", "--print-value-only"); err != nil || strings.TrimSpace(out) != "v" {
		t.Errorf("a key of the snapshot: %q, %v", out, err)
	}
}

func TestRestoreKeepsAFailedTry(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	c := newCluster(t, 1)
	h := hosts(t, c.collect())["master-1"]
	c.kill("master-1")
	write(t, h.Path("/tmp/no.db"), strings.Repeat("x", 1024))
	cmd, err := h.Restorer().RestoreSnapshot(nodeops.Restore{
		Snapshot: h.Path("/tmp/no.db"), Name: "etcd1", PeerURLs: h.Facts.Env.PeerURLs(),
		InitialCluster: h.Facts.Env.InitialCluster(), Token: "t", Tag: "t",
	})
	if err != nil {
		t.Fatal(err)
	}
	before := listing(t, h.Facts.Data.Path)
	for range 2 {
		res, err := c.conns["master-1"].Run(t.Context(), cmd, remote.Streams{})
		if err != nil || res.Exit != 1 {
			t.Fatalf("status %d, %v: %s", res.Exit, err, res.Stderr)
		}
	}
	if got := listing(t, h.Facts.Data.Path); len(got) != len(before) {
		t.Errorf("the data directory was touched: %d entries instead of %d", len(got), len(before))
	}
}
