package etcddb

import (
	"compress/gzip"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"
)

// records are how many objects of 8 kB a copy of 1 GiB has.
const records = 130_000

// large is a store of 1 GiB.
func large(b *testing.B) *store {
	b.Helper()
	const bytesEach = 8000
	s := openStore(b, filepath.Join(b.TempDir(), "db"))
	s.kubernetes("8c1e")
	random, value := rand.New(rand.NewPCG(1, 1)), make([]byte, bytesEach)
	for i := range records {
		for j := range value {
			value[j] = "0123456789abcdef"[random.IntN(16)] // half as long when it is packed
		}
		s.put(recordKey(i), string(value))
	}
	return s
}

func recordKey(i int) string { return fmt.Sprintf("/registry/configmaps/default/c%d", i) }

// snapshotFile is what etcdctl would save of a store.
func snapshotFile(b *testing.B, s *store) string {
	b.Helper()
	file := s.copy()
	lay(b, file, saved(mustRead(b, file)))
	syscall.Sync()
	return file
}

// BenchmarkVerify checks a snapshot of 1 GiB, beside the time in which the machine takes its sha256 alone.
func BenchmarkVerify(b *testing.B) {
	file := snapshotFile(b, large(b))
	var sum, verify time.Duration
	took := func(total *time.Duration, do func() error) {
		began := time.Now()
		if err := do(); err != nil {
			b.Fatal(err)
		}
		*total += time.Since(began)
	}
	for b.Loop() {
		took(&sum, func() error {
			f, err := os.Open(file)
			if err != nil {
				return err
			}
			defer func() { _ = f.Close() }()
			_, err = io.Copy(sha256.New(), f)
			return err
		})
		took(&verify, func() error {
			x, err := Inspect(b.Context(), b.TempDir(), file)
			if x.Problem != "" || x.Hash != HashOK {
				return fmt.Errorf("%+v, %w", x, err)
			}
			return err
		})
	}
	b.ReportMetric(verify.Seconds()/sum.Seconds(), "verify/sha256")
}

// BenchmarkFind looks at one copy of 1 GiB, in each form.
func BenchmarkFind(b *testing.B) {
	plain := large(b).copy()
	for name, pack := range map[string]func(io.Writer) io.WriteCloser{
		"snapshot.db":     nil,
		"snapshot.db.gz":  func(w io.Writer) io.WriteCloser { z, _ := gzip.NewWriterLevel(w, gzip.BestSpeed); return z },
		"snapshot.db.zst": func(w io.Writer) io.WriteCloser { z, _ := zstd.NewWriter(w); return z },
	} {
		b.Run(name, func(b *testing.B) {
			root := b.TempDir()
			packInto(b, plain, root+"/backup/"+name, pack)
			before := processorTime(b)
			for b.Loop() {
				all := Search(b.Context(), Places{Root: root}).Copies
				if len(all) != 1 || all[0].Condition != Whole || all[0].Keys != records+1 {
					b.Fatalf("%+v", all)
				}
			}
			b.ReportMetric((processorTime(b)-before).Seconds()/float64(b.N), "cpu-s/op") // on a busy machine
		})
	}
}

func processorTime(b *testing.B) time.Duration {
	b.Helper()
	var r syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &r); err != nil {
		b.Fatal(err)
	}
	return time.Duration(r.Utime.Nano() + r.Stime.Nano())
}

func packInto(b *testing.B, from, to string, pack func(io.Writer) io.WriteCloser) {
	b.Helper()
	lay(b, to, nil)
	if pack == nil {
		if err := errors.Join(os.Remove(to), os.Link(from, to)); err != nil {
			b.Fatal(err)
		}
		return
	}
	in, err := os.Open(from)
	if err != nil {
		b.Fatal(err)
	}
	defer in.Close()
	out, err := os.Create(to)
	if err != nil {
		b.Fatal(err)
	}
	w := pack(out)
	_, err = io.Copy(w, in)
	if err := errors.Join(err, w.Close(), out.Close()); err != nil {
		b.Fatal(err)
	}
}
