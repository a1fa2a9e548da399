package walarchive

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	bolt "go.etcd.io/bbolt"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/protobuf/proto"

	"github.com/novatui/novatui/app/recovery/replay"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/raftlog"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/waltest"
)

var check = testkit.Must

// testCluster has small WALs from etcd's own writer, which the real script reads. Each entry is a put. The tests of
// cmd/novatui follow running members.
type testCluster struct {
	t    *testing.T
	dir  string
	wals map[string]*waltest.Writer
	down []string
	puts []*pb.PutRequest

	*follower
	events []string
	saved  []etcddb.Copy
	sent   int
}

var testNodes = []string{"m1", "m2"}

func newTestCluster(t *testing.T) *testCluster {
	c := &testCluster{t: t, dir: t.TempDir()}
	check(t, os.Chmod(c.dir, 0o700))
	check(t, os.Mkdir(filepath.Join(c.dir, "wal_test"), 0o700))
	c.bootstrap()
	c.restart()
	return c
}

// bootstrap begins another history, with the same IDs, terms and file names.
func (c *testCluster) bootstrap() {
	c.wals, c.puts = map[string]*waltest.Writer{}, nil
	for i, node := range testNodes {
		c.wals[node] = waltest.Create(c.t, 7, uint64(i+1))
	}
	c.write(5, 10)
}

func (c *testCluster) restart() {
	c.follower = &follower{cluster: c, root: filepath.Join(c.dir, "wal_test"), Options: Options{
		Dir: c.dir, Name: "test", Scratch: c.dir, Save: c.save, Report: func(m msg.Msg) { c.events = append(c.events, m.ID) },
	}}
}

// write appends entries whose values are mostly zeros, like the unwritten end of a segment.
func (c *testCluster) write(entries, size int) {
	for range entries {
		c.puts = append(c.puts, &pb.PutRequest{Key: []byte(rand.Text()), Value: make([]byte, size)})
		index := uint64(len(c.puts))
		for node, w := range c.wals {
			if !slices.Contains(c.down, node) {
				w.Append(1, index, index, c.encodeEntry(index))
			}
		}
	}
}

func (c *testCluster) encodeEntry(index uint64) []byte {
	data, err := proto.Marshal(&pb.InternalRaftRequest{Put: c.puts[index-1]})
	check(c.t, err)
	return data
}

// purge deletes all segments but the last.
func (c *testCluster) purge(node string) {
	names, err := raftlog.ListSegments(c.wals[node].Dir, 0)
	check(c.t, err)
	for _, name := range names[:len(names)-1] {
		check(c.t, os.Remove(filepath.Join(c.wals[node].Dir, name)))
	}
}

// save writes a database with the puts, each at the revision of its index.
func (c *testCluster) save(context.Context) (etcddb.Copy, error) {
	path := filepath.Join(c.dir, fmt.Sprint("snapshot-", len(c.saved), ".db"))
	db, err := bolt.Open(path, 0o600, &bolt.Options{NoSync: true, NoGrowSync: true})
	check(c.t, err)
	check(c.t, db.Update(func(tx *bolt.Tx) (err error) {
		keys, _ := tx.CreateBucket([]byte("key"))
		meta, _ := tx.CreateBucket([]byte("meta"))
		for i, put := range c.puts {
			value, marshalErr := proto.Marshal(&mvccpb.KeyValue{Key: put.Key, Value: put.Value, CreateRevision: int64(i + 1), ModRevision: int64(i + 1), Version: 1})
			number := binary.BigEndian.AppendUint64(nil, uint64(i+1))
			err = errors.Join(err, marshalErr, keys.Put(slices.Concat(number, []byte("_"), make([]byte, 8)), value), meta.Put([]byte("consistent_index"), number))
		}
		return err
	}))
	check(c.t, db.Close())
	c.saved = append(c.saved, etcddb.Read(path))
	return c.saved[len(c.saved)-1], nil
}

func (c *testCluster) CollectFacts(ctx context.Context) (f etcdops.Facts, err error) {
	f.CollectedAt = time.Now()
	for _, node := range testNodes {
		n := nodeops.NodeFacts{Node: node, Reachable: true, WAL: nodeops.DirFacts{Path: c.wals[node].Dir, Exists: true}}
		names, _ := raftlog.ListSegments(n.WAL.Path, 0)
		n.Endpoint, n.WAL.FirstEntry = c.PollEndpoint(ctx, n), max(1, raftlog.ParseFirstIndex(names[0]))
		f.Nodes = append(f.Nodes, n)
	}
	return f, nil
}

func (c *testCluster) PollEndpoint(_ context.Context, n nodeops.NodeFacts) nodeops.EndpointFacts {
	return nodeops.EndpointFacts{Healthy: !slices.Contains(c.down, n.Node), ClusterID: "7", Applied: uint64(len(c.puts)), Revision: int64(len(c.puts))}
}

func (c *testCluster) RememberSnapshot(etcddb.Copy) {}

func (c *testCluster) Conn(context.Context, string) (remote.Conn, error) {
	return shell{sent: &c.sent}, nil
}

// shell runs commands on this machine, and counts their output.
type shell struct {
	remote.Conn
	io.Writer
	sent *int
}

func (s shell) Run(ctx context.Context, c remote.Command, streams remote.Streams) (remote.Result, error) {
	cmd := exec.CommandContext(ctx, c.Argv[0], c.Argv[1:]...)
	s.Writer = streams.Stdout
	cmd.Stdout = s
	return remote.Result{}, cmd.Run()
}

func (s shell) Write(p []byte) (int, error) {
	*s.sent += len(p)
	return s.Writer.Write(p)
}

// pass copies once, and requires its events.
func (c *testCluster) pass(events ...string) {
	c.t.Helper()
	c.events = nil
	check(c.t, c.copyEntries(c.t.Context()))
	if !slices.Equal(c.events, events) {
		c.t.Fatalf("got the events %v, want %v", c.events, events)
	}
}

// openFirst returns the newest history that continues a snapshot, or zero.
func openFirst(t testing.TB, base etcddb.Copy) (Archive, error) {
	archives, err := Open(t.Context(), base.Path, replay.Job{Base: base}, filepath.Join(t.TempDir(), "scratch"))
	return append(archives, Archive{})[0], err
}

// requireArchived requires that the archive beside a snapshot has exactly the cluster's entries after it.
func (c *testCluster) requireArchived(base etcddb.Copy) Archive {
	c.t.Helper()
	archive, err := openFirst(c.t, base)
	check(c.t, err)
	log, err := raftlog.Merge(archive.WALs)
	check(c.t, err)
	if end := uint64(len(c.puts)); log.End.Index != end || archive.LastIndex != end {
		c.t.Fatalf("the archive ends at %d and claims %d, want %d", log.End.Index, archive.LastIndex, end)
	}
	for entry, err := range log.ReadEntries(c.t.Context(), base.Applied, log.End.Index) {
		if check(c.t, err); !slices.Equal(entry.GetData(), c.encodeEntry(entry.GetIndex())) {
			c.t.Fatalf("entry %d differs", entry.GetIndex())
		}
	}
	for _, w := range archive.WALs {
		if w.Corrupt > 0 || !w.EndLost {
			c.t.Fatalf("an archived WAL is %+v", w)
		}
	}
	return archive
}

func (c *testCluster) scanNode(node string) *raftlog.WAL {
	w, err := raftlog.Scan(c.t.Context(), node, c.wals[node].Dir)
	check(c.t, err)
	return w
}
