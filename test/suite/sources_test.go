package suite_test

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"go.etcd.io/bbolt"

	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// putKeys writes keys through the first node.
func (w *labWorld) putKeys(t *testing.T, names ...string) {
	t.Helper()
	c, err := w.client(w.nodes[0])
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = c.Close() }()
	for _, name := range names {
		if _, err := c.Put(t.Context(), "/registry/configmaps/default/"+name, "x"); err != nil {
			t.Fatal(err)
		}
	}
}

// saveOnFirstNode saves a snapshot where the search finds it, and returns the file.
func (w *labWorld) saveOnFirstNode(t *testing.T, name string) string {
	t.Helper()
	c, err := w.client(w.nodes[0])
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = c.Close() }()
	stream, err := c.Snapshot(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	content, err := io.ReadAll(stream)
	file := filepath.Join(w.dir, w.nodes[0], "tmp", name)
	if err := errors.Join(err, stream.Close(), os.WriteFile(file, content, 0o600)); err != nil {
		t.Fatal(err)
	}
	return file
}

// restoreFrom plans and applies a restore from a file of the first node.
func (w *labWorld) restoreFrom(t *testing.T, file string, guards ...string) suite.Answer {
	t.Helper()
	plan := filepath.Join(t.TempDir(), "plan.json")
	var overrides []string
	for _, guard := range guards {
		overrides = append(overrides, "--override", guard+"="+guard+" "+w.Cluster())
	}
	if a := w.Novatui(t.Context(), nil, append([]string{"plan", "restore", "--snapshot", w.nodes[0] + ":" + file, "--out", plan}, overrides...)...); a.Exit != 0 {
		t.Fatalf("plan: exit %d\n%s\n%s", a.Exit, a.Stdout, a.Stderr)
	}
	return w.Novatui(t.Context(), nil, append([]string{"apply", plan, "--confirm", w.Cluster()}, overrides...)...)
}

// expectSource checks which file diagnose recommends, and a part of the reason.
func (w *labWorld) expectSource(t *testing.T, file, reason string) {
	t.Helper()
	var d struct {
		Recommended struct{ Snapshot, Why string }
	}
	if err := json.Unmarshal(w.Novatui(t.Context(), nil, "diagnose", "-o", "json").Stdout, &d); err != nil {
		t.Fatal(err)
	}
	if r := d.Recommended; r.Snapshot != w.nodes[0]+":"+file || !strings.Contains(r.Why, reason) {
		t.Fatalf("recommended %+v, want %s and %q", r, file, reason)
	}
}

// TestAdviceAfterARestore: a member that fails has not parted from the others, and the snapshot taken since the restore
// goes before that of the abandoned state, whose leases are later.
func TestAdviceAfterARestore(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	w := quick(t)
	archive, _, err := w.Snapshot(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	w.saveOnFirstNode(t, "abandoned.db")
	_, backup, _ := strings.Cut(archive, ":")
	if a := w.restoreFrom(t, backup, "restore-while-quorum", "newer-data-exists"); a.Exit != 0 {
		t.Fatalf("apply: exit %d\n%s", a.Exit, a.Stderr)
	}
	w.putKeys(t, "busy")
	last := w.saveOnFirstNode(t, "since.db")
	if err := w.Break(t.Context(), "lose-all", w.nodes...); err != nil {
		t.Fatal(err)
	}
	w.expectSource(t, last, "has abandoned its history")

	if a := w.restoreFrom(t, last); a.Exit != 0 {
		t.Fatalf("apply: exit %d\n%s", a.Exit, a.Stderr)
	}
	w.putKeys(t, "busy", "before")
	if err := w.Break(t.Context(), "corrupt-wal", w.nodes[1]); err != nil {
		t.Fatal(err)
	}
	w.putKeys(t, "busy", "after")
	d := suite.Diagnose(t, w)
	if d.State != "degraded" || d.Recommended.Procedure != "rejoin" {
		t.Fatalf("state %s, recommended %+v", d.State, d.Recommended)
	}
	suite.Plan(t, w, d)
}

// TestFailedSourceIsSkipped uses a snapshot whose pages and checksum are right, and on whose leases etcd panics.
func TestFailedSourceIsSkipped(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	w := quickWith(t, "--nodes", "1")
	older := w.saveOnFirstNode(t, "older.db")
	w.putKeys(t, "newer")
	newest := w.saveOnFirstNode(t, "newest.db")
	intact, err := os.ReadFile(newest)
	if err != nil {
		t.Fatal(err)
	}
	corrupt := corruptBucket(t, intact, "lease")
	if err := errors.Join(os.WriteFile(newest, corrupt, 0o600), w.Break(t.Context(), "lose-all", w.nodes...)); err != nil {
		t.Fatal(err)
	}
	w.expectSource(t, newest, "")
	if a := w.restoreFrom(t, newest); a.Exit == 0 {
		t.Fatal("the restore from the corrupt snapshot succeeded")
	}
	var runs struct{ Runs []struct{ ID string } }
	if err := json.Unmarshal(w.Novatui(t.Context(), nil, "history", "-o", "json").Stdout, &runs); err != nil || len(runs.Runs) != 1 {
		t.Fatalf("%+v: %v", runs, err)
	}
	override := "rollback-writes=rollback-writes " + w.Cluster()
	if a := w.Novatui(t.Context(), nil, "rollback", runs.Runs[0].ID, "--confirm", w.Cluster(), "--override", override); a.Exit != 0 {
		t.Fatalf("rollback: exit %d\n%s\n%s", a.Exit, a.Stdout, a.Stderr)
	}
	if err := os.WriteFile(newest+"-copy.db", corrupt, 0o600); err != nil {
		t.Fatal(err)
	}
	w.expectSource(t, older, "corrupt in run "+runs.Runs[0].ID)
	if err := os.WriteFile(newest, intact, 0o600); err != nil {
		t.Fatal(err)
	}
	w.expectSource(t, newest, "corrupt in run")
}

// corruptBucket returns a snapshot with an undecodable record in a bucket, and a correct checksum.
func corruptBucket(t *testing.T, snapshot []byte, bucket string) []byte {
	t.Helper()
	file := filepath.Join(t.TempDir(), "db")
	if err := os.WriteFile(file, snapshot[:len(snapshot)-sha256.Size], 0o600); err != nil {
		t.Fatal(err)
	}
	db, err := bbolt.Open(file, 0o600, nil)
	if err != nil {
		t.Fatal(err)
	}
	err = db.Update(func(tx *bbolt.Tx) error {
		return tx.Bucket([]byte(bucket)).Put([]byte("12345678"), []byte{0xff, 0xff, 0xff})
	})
	if err := errors.Join(err, db.Close()); err != nil {
		t.Fatal(err)
	}
	content, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	sum := sha256.Sum256(content)
	return append(content, sum[:]...)
}
