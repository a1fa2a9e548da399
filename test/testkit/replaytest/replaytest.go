// Package replaytest compares replays with what a real etcd has served.
package replaytest

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/lease"
	"go.etcd.io/etcd/server/v3/storage/backend"
	"go.etcd.io/etcd/server/v3/storage/mvcc"
	"go.uber.org/zap"

	"github.com/novatui/novatui/app/recovery/replay"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/lineage"
	"github.com/novatui/novatui/etcdops/data/raftlog"
)

// state is all keys at a revision.
type state struct {
	revision int64
	keys     []string
}

func formatKeys(kvs []*mvccpb.KeyValue) (lines []string) {
	for _, kv := range kvs {
		lines = append(lines, fmt.Sprintf("%s=%s create %d mod %d version %d lease %x", kv.Key, kv.Value, kv.CreateRevision, kv.ModRevision, kv.Version, kv.Lease))
	}
	return lines
}

// readState reads at a revision, or with 0 at the current one.
func (w *workload) readState(revision int64) (s state) {
	w.retry("reading all keys", func(ctx context.Context) error {
		response, err := w.root.Get(ctx, "/", clientv3.WithPrefix(), clientv3.WithRev(revision))
		if err == nil {
			s = state{response.Header.Revision, formatKeys(response.Kvs)}
		}
		return err
	})
	return s
}

func (w *workload) saveSnapshot() etcddb.Copy {
	path := filepath.Join(w.t.TempDir(), "snapshot.db")
	w.retry("saving a snapshot", func(ctx context.Context) error {
		stream, err := w.root.Snapshot(ctx)
		if err != nil {
			return err
		}
		content, err := io.ReadAll(stream)
		return errors.Join(err, stream.Close(), os.WriteFile(path, content, 0o600))
	})
	return etcddb.Read(path)
}

// crash kills all members, and scans the WALs of all that there ever were.
func (c *cluster) crash() (wals []*raftlog.WAL) {
	for _, m := range c.members {
		m.kill()
	}
	for i, dir := range c.dirs {
		w, err := raftlog.Scan(c.t.Context(), fmt.Sprint("m", i), filepath.Join(dir, "member", "wal"))
		c.check(err)
		wals = append(wals, w)
	}
	return wals
}

// readFile returns the keys of a snapshot, which it spoils.
func readFile(t testing.TB, path string) []string {
	be := backend.NewDefaultBackend(zap.NewNop(), path)
	store := mvcc.NewStore(zap.NewNop(), be, &lease.FakeLessor{}, mvcc.StoreConfig{})
	found, err := store.Range(t.Context(), []byte("/"), []byte("0"), mvcc.RangeOptions{})
	if err = errors.Join(err, store.Close(), be.Close()); err != nil {
		t.Fatal(err)
	}
	return formatKeys(found.KVs)
}

func compareKeys(t testing.TB, what string, got, want []string) {
	t.Helper()
	only := func(a, b []string) []string {
		return slices.DeleteFunc(slices.Clone(a), func(line string) bool { return slices.Contains(b, line) })
	}
	if !slices.Equal(got, want) {
		t.Fatalf("%s: only replayed:\n%q\nonly served:\n%q", what, only(got, want), only(want, got))
	}
}

// CompareHistory makes a random history with the etcd in a directory of programs, and crashes the cluster. Each snapshot
// must roll forward to each state that was served after it, and none may be paired with the WAL of the restored cluster.
func CompareHistory(t *testing.T, programs string, seed uint64) {
	w := &workload{cluster: &cluster{t: t, programs: programs}, random: rand.New(rand.NewPCG(seed, 0))}
	for range 3 {
		w.defineMember()
	}
	for _, m := range w.members {
		w.start(m, "new")
	}
	w.reconnect()
	var snapshots []etcddb.Copy
	var states []state
	for i, event := range w.listEvents() {
		if w.send(30 + w.random.IntN(60)); i%3 == 0 {
			snapshots = append(snapshots, w.saveSnapshot())
		}
		event()
		w.send(w.random.IntN(30))
		states = append(states, w.readState(0))
	}
	w.retry("the last write", func(ctx context.Context) error { _, err := w.root.Put(ctx, "/last", "acknowledged"); return err })
	last := w.readState(0)
	wals, out := w.crash(), filepath.Join(t.TempDir(), "replayed.db")
	for _, base := range snapshots {
		for _, s := range slices.DeleteFunc(append(slices.Clone(states), last), func(s state) bool { return s.revision < base.Revision }) {
			_, err := replay.Run(t.Context(), replay.Job{Base: base, WALs: wals, Until: replay.Target{Revision: s.revision}}, out)
			w.check(err)
			compareKeys(t, fmt.Sprintf("from revision %d to %d", base.Revision, s.revision), readFile(t, out), s.keys)
		}
	}
	result, err := replay.Run(t.Context(), replay.Job{Base: snapshots[0], WALs: wals}, out)
	if err != nil || result.Revision < last.revision || result.Missing > 0 || len(result.History.WALs) != len(wals) {
		t.Fatalf("to the end, revision %d: %+v, %v", last.revision, result, err)
	}
	if doubt := result.History.CheckEnd(lineage.Reach{Base: snapshots[0].Applied, Last: result.Last.Index}); !doubt.IsZero() {
		t.Errorf("the WALs of all members leave a doubt: %+v", doubt)
	}
	t.Logf("%d entries to revision %d, term %d", result.Last.Index, result.Revision, result.Last.Term)

	restored := &workload{cluster: &cluster{t: t, programs: programs}, random: w.random}
	m := restored.defineMember()
	restored.restore(m, out)
	restored.start(m, "new")
	restored.reconnect()
	compareKeys(t, "after a restore", restored.readState(last.revision).keys, last.keys)
	restored.send(int(snapshots[0].Applied) + 30) //nolint:gosec // It is small.
	requireRefusal(t, restored.saveSnapshot(), wals)
	requireRefusal(t, snapshots[0], restored.crash())
}

// requireRefusal pairs a snapshot with another history, also as if it had no term, as in etcd 3.4.
func requireRefusal(t *testing.T, base etcddb.Copy, wals []*raftlog.WAL) {
	t.Helper()
	for _, base.Term = range []uint64{base.Term, 0} {
		_, err := replay.Run(t.Context(), replay.Job{Base: base, WALs: wals}, filepath.Join(t.TempDir(), "wrong.db"))
		var refusal msg.Error
		if !errors.As(err, &refusal) || !slices.Contains([]string{"replay.other-term", "replay.other-writes", "replay.no-writes"}, refusal.Msg.ID) {
			t.Errorf("a snapshot at index %d with the WAL of another history: %v", base.Applied, err)
		}
	}
}
