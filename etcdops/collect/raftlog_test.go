package collect

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.etcd.io/etcd/server/v3/storage/wal/walpb"
	"go.etcd.io/raft/v3/raftpb"
	"go.uber.org/zap"
	"google.golang.org/protobuf/proto"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// readLogOf reads the end of a log as the program does.
func readLogOf(t testing.TB, conn remote.Conn, h nodeops.Host, tag string) (end LogEnd, asked int, err error) {
	t.Helper()
	end, err = ReadLogEnd(func(whole bool) (remote.Result, error) {
		asked++
		c, err := h.Restorer().LogEnd(tag, whole)
		if err != nil {
			return remote.Result{}, err
		}
		res, err := conn.Run(t.Context(), c, remote.Streams{})
		return res, cmp.Or(err, res.Check("master-1", c))
	})
	return end, asked, err
}

// markLogOf marks the log of a copy as committed, as the program does.
func markLogOf(t testing.TB, conn remote.Conn, h nodeops.Host, tag string, end LogEnd) {
	t.Helper()
	record, err := end.Committed()
	if err != nil {
		t.Fatal(err)
	}
	if record == "" {
		return
	}
	c, err := h.Restorer().MarkLog(tag, end.File, fmt.Sprint(end.Offset), record)
	if err != nil {
		t.Fatal(err)
	}
	res, err := conn.Run(t.Context(), c, remote.Streams{})
	if err = cmp.Or(err, res.Check("master-1", c)); err != nil {
		t.Fatalf("%v\n%s", err, res.Stderr)
	}
}

// TestLogIsMarkedToItsEnd writes logs with etcd's own package, marks them, and lets
// etcd read them again.
func TestLogIsMarkedToItsEnd(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	const tag = "20261103-140316"
	// Files of 64 MB would only take time.
	defer func(size int64) { wal.SegmentSizeBytes = size }(wal.SegmentSizeBytes)
	wal.SegmentSizeBytes = 8 << 20
	metadata, err := proto.Marshal(&etcdserverpb.Metadata{NodeID: new(uint64(0xa1)), ClusterID: new(uint64(0xc1))})
	if err != nil {
		t.Fatal(err)
	}
	entries := func(from, to uint64, size int) (all []*raftpb.Entry) {
		for i := from; i <= to; i++ {
			data := []byte(strings.Repeat("v", size))
			all = append(all, &raftpb.Entry{Term: new(uint64(3)), Index: &i, Data: data})
		}
		return all
	}
	state := func(commit uint64) *raftpb.HardState {
		return &raftpb.HardState{Term: new(uint64(4)), Vote: new(uint64(0xa1)), Commit: &commit}
	}
	zeros := make([]byte, 300<<10)
	for _, c := range []struct {
		name  string
		write func(w *wal.WAL) error
		spoil func(t *testing.T, file string, end int64)
		last  uint64
		asked int
		bad   bool
	}{
		{name: "short", last: 5, asked: 1, write: func(w *wal.WAL) error { return w.Save(state(3), entries(1, 5, 100)) }},
		{name: "all committed", last: 5, asked: 1, write: func(w *wal.WAL) error { return w.Save(state(5), entries(1, 5, 100)) }},
		{name: "many entries", last: 900, asked: 1, write: func(w *wal.WAL) error {
			return errors.Join(w.Save(state(1), entries(1, 890, 3000)), w.Save(state(889), entries(891, 900, 3000)))
		}},
		{name: "entries that were replaced", last: 4, asked: 1, write: func(w *wal.WAL) error {
			return errors.Join(w.Save(state(3), entries(1, 9, 100)), w.Save(state(3), entries(4, 4, 100)))
		}},
		{name: "a value larger than what is looked at", last: 3, asked: 2, write: func(w *wal.WAL) error {
			return errors.Join(w.Save(state(1), entries(1, 2, 900<<10)), w.Save(state(1), entries(3, 3, 1200<<10)))
		}},
		{name: "a value of zeros at the end", last: 3, asked: 2, write: func(w *wal.WAL) error {
			e := entries(3, 3, 1)
			e[0].Data = zeros
			return errors.Join(w.Save(state(1), entries(1, 2, 900<<10)), w.Save(state(2), nil), w.Save(&raftpb.HardState{}, e))
		}},
		{name: "torn end", last: 5, asked: 1, write: func(w *wal.WAL) error { return w.Save(state(3), entries(1, 5, 100)) },
			spoil: func(t *testing.T, file string, end int64) {
				torn := make([]byte, 4096)
				copy(torn, "\xf8\x0f\x00\x00\x00\x00\x00\x00\x08\x02\x10\x01")
				writeAt(t, file, end, torn)
			}},
		{name: "a flipped bit", bad: true, asked: 1, write: func(w *wal.WAL) error { return w.Save(state(3), entries(1, 5, 100)) },
			spoil: func(t *testing.T, file string, end int64) { writeAt(t, file, end-200, []byte("x")) }},
	} {
		t.Run(c.name, func(t *testing.T) {
			root := t.TempDir()
			conn := &localConn{node: remote.Node{Name: "master-1", Root: root}}
			h := nodeops.Host{Facts: nodeops.NodeFacts{Node: "master-1", Root: root, Data: nodeops.DirFacts{Path: "/var/lib/etcd"}}}
			dir := nodeops.CopiedWALDir(h, tag)
			if err := os.MkdirAll(filepath.Dir(dir), 0o700); err != nil {
				t.Fatal(err)
			}
			write(t, filepath.Join(h.RunDir(tag), "salvage", "ok"), "")
			w, err := wal.Create(zap.NewNop(), dir, metadata)
			if err == nil {
				err = errors.Join(c.write(w), w.Close())
			}
			if err != nil {
				t.Fatal(err)
			}
			end, asked, err := readLogOf(t, conn, h, tag)
			if c.spoil != nil && err == nil {
				c.spoil(t, filepath.Join(dir, end.File), end.Offset)
				end, asked, err = readLogOf(t, conn, h, tag)
			}
			if c.bad {
				if err == nil {
					t.Errorf("etcd would not open it, we read %+v", end)
				}
				return
			}
			if err != nil || end.Index != c.last || end.Term != 3 || end.ClusterID != "c1" || asked != c.asked {
				t.Fatalf("the end is %+v after %d questions, %v", end.LogFacts, asked, err)
			}
			markLogOf(t, conn, h, tag, end)
			if w, err = wal.Open(zap.NewNop(), dir, &walpb.Snapshot{Index: new(uint64(0)), Term: new(uint64(0))}); err != nil {
				t.Fatal(err)
			}
			defer func() { _ = w.Close() }()
			_, st, ents, err := w.ReadAll()
			if err != nil || st.GetCommit() != c.last || st.GetTerm() != 4 || uint64(len(ents)) != c.last {
				t.Errorf("etcd reads %d entries, state %v, %v", len(ents), st, err)
			}
		})
	}
}

func writeAt(t testing.TB, file string, at int64, b []byte) {
	t.Helper()
	f, err := os.OpenFile(file, os.O_WRONLY, 0)
	if err == nil {
		_, err = f.WriteAt(b, at)
		err = errors.Join(err, f.Close())
	}
	if err != nil {
		t.Fatal(err)
	}
}

// TestLastWriteSurvivesACrash kills all members right after a write was confirmed, and
// saves the data of the one whose log goes furthest from a copy, as a salvage does. See
// docs/dev/etcd.md, "The last write of a stopped member".
func TestLastWriteSurvivesACrash(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	crashes := 1
	if labtest.Full() {
		crashes = 40
	}
	c := newCluster(t, 3)
	var f etcdops.Facts
	testkit.WaitFor(t, 30*time.Second, "the facts", func() error {
		f = c.collect()
		for _, n := range f.Nodes {
			if !n.WAL.HasWAL { // a busy machine may cut the probe off
				return fmt.Errorf("%s: %s", n.Node, n.Error)
			}
		}
		return nil
	})
	client := c.client("master-1")
	saved := uint64(0)
	for i := range crashes {
		tag := fmt.Sprintf("20261103-1403%02d", i)
		var last int64
		for n := range 5 {
			r, err := client.Put(t.Context(), fmt.Sprintf("/registry/%d/%d", i, n), "v")
			if err != nil {
				t.Fatal(err)
			}
			last = r.Header.Revision
		}
		for _, p := range c.procs {
			_ = p.Cmd.Process.Signal(syscall.SIGKILL)
		}
		for _, n := range c.nodes {
			c.kill(n.Name)
		}
		newest, furthest := "", nodeops.LogFacts{}
		for _, n := range f.Nodes {
			log, _, err := readLogOf(t, c.conns[n.Node], hosts(t, f)[n.Node], "")
			if err != nil || log.ClusterID != n.Env.ClusterID() {
				t.Fatalf("the log of %s ends with %+v, %v; its cluster is %s", n.Node, log, err, n.Env.ClusterID())
			}
			if newest == "" || log.Newer(furthest) {
				newest, furthest = n.Node, log.LogFacts
			}
		}
		h, conn := hosts(t, f)[newest], c.conns[newest]
		cmd, err := h.MakeRunDir(tag)
		c.run(newest, cmd, err)
		cmd, err = h.Restorer().CopyData(tag)
		c.run(newest, cmd, err)
		end, _, err := readLogOf(t, conn, h, tag)
		if err != nil || end.LogFacts != furthest {
			t.Fatalf("the copy's log ends with %+v, the member's with %+v, %v", end.LogFacts, furthest, err)
		}
		markLogOf(t, conn, h, tag, end)
		saved += end.Unconfirmed()
		file := filepath.Join(h.RunDir(tag), "salvaged.db")
		cmd, err = h.Restorer().SalvageSnapshot(tag, file, 2*time.Minute)
		c.run(newest, cmd, err)
		s, err := h.Snapshots().InspectSnapshot(t.Context(), conn, file, tag)
		if err != nil || s.Error != "" || s.Revision < last {
			t.Errorf("crash %d: the last confirmed write has revision %d, saved is %+v, %v", i+1, last, s, err)
		}
		if i == crashes-1 {
			break
		}
		for _, n := range c.nodes {
			c.start(n.Name)
		}
		for _, n := range c.nodes {
			c.waitHealthy(n.Name)
		}
	}
	t.Logf("%d entries were not marked as committed in %d crashes", saved, crashes)
}

// client talks to a member in this process: a confirmed write is known at once.
func (c *cluster) client(name string) *clientv3.Client {
	c.t.Helper()
	values, err := etcdconf.ParseEnv([]byte(read(c.t, filepath.Join(c.node(name).Root, "etc/etcd.env"))))
	if err != nil {
		c.t.Fatal(err)
	}
	pair, err := tls.LoadX509KeyPair(values["ETCDCTL_CERT"], values["ETCDCTL_KEY"])
	if err != nil {
		c.t.Fatal(err)
	}
	pool := x509.NewCertPool()
	pool.AppendCertsFromPEM([]byte(read(c.t, values["ETCDCTL_CACERT"])))
	client, err := clientv3.New(clientv3.Config{
		Endpoints: []string{values["ETCDCTL_ENDPOINTS"]}, DialTimeout: 10 * time.Second, Logger: zap.NewNop(),
		TLS: &tls.Config{Certificates: []tls.Certificate{pair}, RootCAs: pool},
	})
	if err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(func() { _ = client.Close() })
	return client
}
