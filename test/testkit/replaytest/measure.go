package replaytest

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"runtime/metrics"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/novatui/novatui/app/recovery/replay"
	"github.com/novatui/novatui/remote"
)

// The load resembles that of API servers: objects of 2 kB, updated in transactions, and compacted now and then.
const (
	objectBytes  = 2000
	writers      = 16
	compactEvery = 5000
)

// MeasureReplay has one member write some megabytes of WAL, and times their scan and replay.
func MeasureReplay(b *testing.B, programs string, megabytes int) {
	w := &workload{cluster: &cluster{t: b, programs: programs}, random: rand.New(rand.NewPCG(0, 0))} //nolint:gosec // It picks the only member.
	w.start(w.defineMember(), "new")
	w.reconnect()
	w.retry("the first write", func(ctx context.Context) error { _, err := w.root.Put(ctx, "/first", ""); return err })
	base, began := w.saveSnapshot(), time.Now()
	w.check(errors.Join(remote.Each(make([]int, writers), func(writer, _ int) error {
		return w.writeObjects(writer, megabytes*1_000_000/objectBytes/writers)
	})...))
	written, out := time.Since(began), filepath.Join(b.TempDir(), "replayed.db")
	heap, peak := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}, uint64(0)
	for b.Loop() {
		_, err := replay.Run(b.Context(), replay.Job{Base: base, WALs: w.crash(), Progress: func(done, _ uint64) {
			if done%1000 == 0 {
				metrics.Read(heap)
				peak = max(peak, heap[0].Value.Uint64())
			}
		}}, out)
		w.check(err)
	}
	b.ReportMetric(written.Seconds()*float64(b.N)/b.Elapsed().Seconds(), "written/replayed")
	b.ReportMetric(float64(peak)/1e6, "heap-MB")
}

func (w *workload) writeObjects(writer, count int) error {
	value, revisions := strings.Repeat("x", objectBytes), map[string]int64{}
	for i := range count {
		key := fmt.Sprint("/registry/pods/", writer, "/", i%200)
		response, err := w.root.Txn(w.t.Context()).If(clientv3.Compare(clientv3.ModRevision(key), "=", revisions[key])).Then(clientv3.OpPut(key, value)).Commit()
		if err != nil {
			return err
		}
		if revisions[key] = response.Header.Revision; revisions[key]%compactEvery == 0 {
			if _, err := w.root.Compact(w.t.Context(), revisions[key]); err != nil {
				return err
			}
		}
	}
	return nil
}
