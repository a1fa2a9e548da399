package etcddb

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"go.etcd.io/etcd/pkg/v3/traceutil"
	"go.etcd.io/etcd/server/v3/lease"
	"go.etcd.io/etcd/server/v3/storage/backend"
	"go.etcd.io/etcd/server/v3/storage/mvcc"
	"go.etcd.io/etcd/server/v3/storage/schema"
	"go.uber.org/zap"
)

// store is the real storage of an etcd, without a cluster around it.
type store struct {
	t    testing.TB
	file string
	back backend.Backend
	kv   mvcc.WatchableKV
}

func openStore(t testing.TB, file string) *store {
	t.Helper()
	s := &store{t: t, file: file, back: backend.NewDefaultBackend(zap.NewNop(), file)}
	tx := s.back.BatchTx()
	tx.LockOutsideApply()
	for _, b := range schema.AllBuckets {
		tx.UnsafeCreateBucket(b)
	}
	tx.Unlock()
	s.kv = mvcc.New(zap.NewNop(), s.back, &lease.FakeLessor{}, mvcc.StoreConfig{})
	t.Cleanup(s.close)
	return s
}

func (s *store) close() {
	if s.kv != nil {
		s.kv.Commit()
		_ = s.kv.Close()
		_ = s.back.Close()
		s.kv = nil
	}
}

func (s *store) put(key, value string) int64 { return s.kv.Put([]byte(key), []byte(value), 0) }

func (s *store) del(key string) { s.kv.DeleteRange([]byte(key), nil) }

func (s *store) compact(revision int64) {
	done, err := s.kv.Compact(traceutil.TODO(), revision)
	if err != nil {
		s.t.Fatal(err)
	}
	<-done
}

// copy is the database as it is now, in a file of its own, as a snapshot has it.
func (s *store) copy() string {
	s.t.Helper()
	s.kv.Commit()
	s.back.ForceCommit()
	file := filepath.Join(s.t.TempDir(), "snapshot.db")
	to, err := os.Create(file)
	if err != nil {
		s.t.Fatal(err)
	}
	snap := s.back.Snapshot()
	if _, err := snap.WriteTo(to); err != nil {
		s.t.Fatal(err)
	}
	if err := errors.Join(snap.Close(), to.Close()); err != nil {
		s.t.Fatal(err)
	}
	return file
}

func object(t testing.TB, fields map[string]any) string {
	t.Helper()
	b, err := json.Marshal(fields)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

var born = time.Date(2026, 1, 7, 9, 0, 0, 0, time.UTC)

func (s *store) kubernetes(uid string) {
	s.put("/registry/namespaces/kube-system", object(s.t, map[string]any{
		"metadata": map[string]any{"name": "kube-system", "uid": uid, "creationTimestamp": born.Format(time.RFC3339)},
	}))
}

func (s *store) renew(node string, at time.Time) {
	s.put("/registry/leases/kube-node-lease/"+node, object(s.t, map[string]any{
		"metadata": map[string]any{"namespace": "kube-node-lease", "name": node},
		"spec":     map[string]any{"holderIdentity": node, "renewTime": at.Format("2006-01-02T15:04:05.000000Z")},
	}))
}

func TestReadSaysWhoseDataAreAndAsOfWhen(t *testing.T) {
	s := openStore(t, filepath.Join(t.TempDir(), "db"))
	s.kubernetes("8c1e")
	served := born.Add(50 * time.Hour)
	for i := range 40 {
		s.renew("master-1", served.Add(time.Duration(i-39)*time.Second))
		s.put(fmt.Sprintf("/registry/configmaps/default/c%d", i), "x")
	}
	s.renew("worker-1", served.AddDate(5, 0, 0)) // a single clock is years off
	s.del("/registry/configmaps/default/c3")
	s.compact(20)
	for name, file := range map[string]string{"a copy": s.copy(), "the file of one that runs": s.file} {
		c := Read(file)
		if c.Condition != Whole || c.Error != "" {
			t.Fatalf("%s: %s: %s", name, c.Condition, c.Error)
		}
		if c.Kubernetes.UID != "8c1e" || !c.Kubernetes.Created.Equal(born) {
			t.Errorf("%s: it is %+v", name, c.Kubernetes)
		}
		if ago := served.Sub(c.Kubernetes.AsOf); ago < 0 || ago > LastLeases*time.Second {
			t.Errorf("%s: as of %s, and it was served until %s", name, c.Kubernetes.AsOf, served)
		}
		if c.Revision != s.kv.Rev() || c.Compacted != 20 || c.Keys != 42 {
			t.Errorf("%s: revision %d, compacted at %d, %d keys; etcd has revision %d", name, c.Revision, c.Compacted, c.Keys, s.kv.Rev())
		}
	}
}

func TestNodesThatAreLongGoneDoNotDateACompactedDatabase(t *testing.T) {
	s := openStore(t, filepath.Join(t.TempDir(), "db"))
	served := born.AddDate(1, 0, 0)
	for i := range 9 {
		s.renew(fmt.Sprint("worker-", i), born)
	}
	for i := range 30 {
		s.renew(fmt.Sprint("master-", i%3), served.Add(time.Duration(i-29)*3*time.Second))
	}
	check := func(name string) {
		s.compact(s.kv.Rev())
		if got := Read(s.copy()).Kubernetes.AsOf; got.After(served) || served.Sub(got) > 6*time.Second {
			t.Errorf("%s: as of %s, and it was served until %s", name, got, served)
		}
	}
	check("the clocks agree")

	s.renew("master-0", served.Add(30*time.Second))
	s.renew("master-1", served.Add(-time.Second))
	s.put("/registry/leases/kube-system/kube-scheduler", object(t, map[string]any{
		"spec": map[string]any{"holderIdentity": "master-1_8c1e", "renewTime": served.Format("2006-01-02T15:04:05.000000Z")},
	}))
	check("the nodes vote")
}

// A file of which any part is missing, or any byte is another one, is told as it is, or read, and never ends the program.
func TestReadOfBrokenFiles(t *testing.T) {
	s := openStore(t, filepath.Join(t.TempDir(), "db"))
	s.kubernetes("8c1e")
	for i := range 300 {
		s.put(fmt.Sprintf("/registry/secrets/default/s%d", i), string(make([]byte, 100*(i%100))))
	}
	whole, err := os.ReadFile(s.copy())
	if err != nil {
		t.Fatal(err)
	}
	broken := filepath.Join(t.TempDir(), "broken.db")
	write := func(b []byte) Copy {
		if err := os.WriteFile(broken, b, 0o600); err != nil {
			t.Fatal(err)
		}
		return Read(broken)
	}
	used := Read(s.copy())
	if used.Condition != Whole {
		t.Fatal(used.Error)
	}
	for _, n := range []int{0, 1, 4095, 8192, len(whole) / 2} {
		if c := write(whole[:n]); c.Condition != Torn && c.Condition != Damaged || c.Error == "" {
			t.Errorf("%d of %d bytes: %q %s", n, len(whole), c.Condition, c.Error)
		}
	}
	for i := 0; i < len(whole); i += len(whole)/100 + 7 {
		b := append([]byte(nil), whole...)
		b[i] ^= 0xff
		if c := write(b); c.Condition == Unread {
			t.Errorf("byte %d: %s", i, c.Error)
		}
	}
	if c := Read(filepath.Join(t.TempDir(), "nothing")); c.Condition != Unread || c.Error == "" {
		t.Errorf("a file that is not there: %q %q", c.Condition, c.Error)
	}
}

func FuzzRead(f *testing.F) {
	s := openStore(f, filepath.Join(f.TempDir(), "db"))
	s.kubernetes("8c1e")
	whole, err := os.ReadFile(s.copy())
	if err != nil {
		f.Fatal(err)
	}
	f.Add(whole)
	f.Add([]byte{})
	file := filepath.Join(f.TempDir(), "db")
	f.Fuzz(func(t *testing.T, b []byte) {
		if err := os.WriteFile(file, b, 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := ReadIndex(file); err == nil && len(b) == 0 {
			t.Error("an empty file was read")
		}
	})
}
