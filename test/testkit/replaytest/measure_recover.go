package replaytest

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/lease"
	"go.etcd.io/etcd/server/v3/storage/backend"
	"go.etcd.io/etcd/server/v3/storage/mvcc"
	"go.etcd.io/etcd/server/v3/storage/schema"
	"go.uber.org/zap"

	"github.com/novatui/novatui/app/recovery/replay"
	"github.com/novatui/novatui/remote"
)

// largeObjectBytes gives 1 GiB of database about the 130,000 records that one of Kubernetes has.
const largeObjectBytes = 7800

// MeasureRecover times `snapshot recover` on a member with some megabytes of database and of WAL: a replay of all of that
// WAL onto the database, and a rescue without the meta pages.
func MeasureRecover(b *testing.B, novatui, programs string, databaseMB, walMB int) {
	w := &workload{cluster: &cluster{t: b, programs: programs}, random: rand.New(rand.NewPCG(0, 0))} //nolint:gosec // It picks the only member.
	m, seed := w.defineMember(), filepath.Join(b.TempDir(), "seed.db")
	w.check(writeLargeSnapshot(seed, databaseMB*1_000_000/8192))
	w.restore(m, seed)
	w.check(os.Remove(seed))
	w.start(m, "new", "--quota-backend-bytes=8000000000", "--unsafe-no-fsync")
	w.reconnect()
	w.check(w.writeObjects(writers, 300))                                    // They show that the WAL continues the database.
	_, err := w.root.Compact(b.Context(), 2, clientv3.WithCompactPhysical()) // It commits.
	db := filepath.Join(m.dir, "member", "snap", "db")
	w.check(errors.Join(err, exec.CommandContext(b.Context(), "cp", db, seed).Run())) //nolint:gosec // The test's own files.
	w.check(errors.Join(remote.Each(make([]int, writers), func(writer, _ int) error {
		return w.writeObjects(writer, walMB*1_000_000/objectBytes/writers)
	})...))
	m.kill()
	w.check(os.Rename(seed, db))
	b.Run("replay", func(b *testing.B) { timeRecover(b, novatui, m.dir, "replay") })
	file, err := os.OpenFile(db, os.O_WRONLY, 0) //nolint:gosec // As above.
	w.check(err)
	_, err = file.Write(make([]byte, 2*os.Getpagesize()))
	w.check(errors.Join(err, file.Close()))
	b.Run("rescue", func(b *testing.B) { timeRecover(b, novatui, m.dir, "rescue") })
}

func writeLargeSnapshot(path string, objects int) error {
	db := backend.NewDefaultBackend(zap.NewNop(), path)
	store, value := mvcc.NewStore(zap.NewNop(), db, &lease.FakeLessor{}, mvcc.StoreConfig{}), []byte(`{"a":"`+strings.Repeat("x", largeObjectBytes)+`"}`)
	schema.NewMembershipBackend(zap.NewNop(), db).MustCreateBackendBuckets()
	for i := range objects {
		store.Put(fmt.Append(nil, "/registry/configmaps/shop/", i), value, lease.NoLease)
	}
	return errors.Join(store.Close(), db.Close(), replay.MakeSnapshot(path))
}

// timeRecover reads the heap from the runtime's trace, which has its size at the end of each collection, and the live part.
func timeRecover(b *testing.B, novatui, dir, method string) {
	var heap, live int
	var cpu time.Duration
	for b.Loop() {
		out := filepath.Join(b.TempDir(), "new.db")
		cmd := exec.CommandContext(b.Context(), novatui, "snapshot", "recover", dir, "--out", out, "-o", "json") //nolint:gosec // The program under test.
		cmd.Env = append(os.Environ(), "GODEBUG=gctrace=1")
		said, err := cmd.CombinedOutput()
		if err != nil || !bytes.Contains(said, []byte(`"method": "`+method)) {
			b.Fatalf("%v\n%s", err, said)
		}
		for word := range strings.FieldsSeq(string(said)) {
			var start, end, kept int
			if _, err := fmt.Sscanf(word, "%d->%d->%d", &start, &end, &kept); err == nil {
				heap, live = max(heap, end), max(live, kept)
			}
		}
		cpu += cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	}
	b.ReportMetric(float64(heap<<20)/1e6, "heap-MB")
	b.ReportMetric(float64(live<<20)/1e6, "live-MB")
	b.ReportMetric(cpu.Seconds()/float64(b.N), "cpu-s")
}
