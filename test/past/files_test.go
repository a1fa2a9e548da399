package past

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"go.etcd.io/etcd/server/v3/lease"
	"go.etcd.io/etcd/server/v3/storage/backend"
	"go.etcd.io/etcd/server/v3/storage/mvcc"
	"go.uber.org/zap"
)

// recoverCopies gives `snapshot recover` copies of what the power cut has left, and judges it as a repair is judged.
func (w *world) recoverCopies(ctx context.Context) error {
	dir, out := filepath.Join(w.dir, "copies"), filepath.Join(w.dir, "recovered.db")
	err := os.CopyFS(filepath.Join(dir, "backups"), os.DirFS(w.backupDir()))
	defer os.RemoveAll(dir)
	for i, n := range w.nodes {
		if !slices.Contains(w.gone, i) {
			err = errors.Join(err, n.copyFiles(ctx, filepath.Join(dir, n.name)))
		}
	}
	if err != nil {
		return fmt.Errorf("copying the data directories: %w", err)
	}
	a := w.novatui(ctx, "snapshot", "recover", dir, "--stopped", "--out", out, "-o", "json")
	if a.exit == 2 || a.exit == 3 { // compareWithCopies judges a refusal.
		return nil
	}
	var made struct {
		Method   string    `json:"method"`
		Revision int64     `json:"revision"`
		Loss     statement `json:"loss"`
	}
	if json.Unmarshal(a.stdout, &made) != nil {
		return a.asError()
	}
	w.logf("%s", strings.Join(strings.Fields(string(a.stdout)), " "))
	read, err := readSnapshot(ctx, out)
	if err != nil {
		return err
	}
	w.result.copies = judged{repair: "snapshot recover (" + made.Method + ")", stated: made.Loss, differing: w.ledger.countDiffering(read)}
	w.result.addFalse(fmt.Sprint("snapshot recover states ", made.Loss), w.ledger.judgeStatement(made.Loss, read))
	if made.Method != "rescue" {
		return nil
	}
	tsv, readErr := os.ReadFile(out + ".tsv") //nolint:gosec // The test's own file.
	report, err := parseRescueReport(string(tsv), made.Revision)
	w.result.addFalse("the report of snapshot recover", w.ledger.judgeRescue(report, read))
	return errors.Join(readErr, err)
}

// copyFiles copies the data directory, and the safety snapshots of earlier runs, which a repair of the nodes finds too.
func (n *node) copyFiles(ctx context.Context, to string) error {
	copyPath := func(from, to string) error { // cp keeps the unused part of a WAL sparse.
		return exec.CommandContext(ctx, "cp", "-R", from, to).Run() //nolint:gosec // The lab's own files.
	}
	snapshots, err := filepath.Glob(n.path("var/lib/novatui/*/snapshot.db"))
	for i, snapshot := range snapshots {
		err = errors.Join(err, copyPath(snapshot, fmt.Sprintf("%s-%d.db", to, i)))
	}
	return errors.Join(err, copyPath(n.dataDir(), to))
}

// readSnapshot returns all keys by etcd's own code, which spoils the file.
func readSnapshot(ctx context.Context, path string) (contents, error) {
	db := backend.NewDefaultBackend(zap.NewNop(), path)
	store := mvcc.NewStore(zap.NewNop(), db, &lease.FakeLessor{}, mvcc.StoreConfig{})
	found, err := store.Range(ctx, []byte{0}, []byte{}, mvcc.RangeOptions{})
	if err = errors.Join(err, store.Close(), db.Close()); err != nil {
		return nil, fmt.Errorf("reading %s: %w", path, err)
	}
	read := contents{}
	for _, kv := range found.KVs {
		read[string(kv.Key)] = version{revision: kv.ModRevision, exists: true, value: string(kv.Value), lease: kv.Lease}
	}
	return read, nil
}

// compareWithCopies requires that the copies have given as much as the last repair of the nodes.
func (r *result) compareWithCopies() {
	switch last := r.statements[len(r.statements)-1]; {
	case r.copies.repair == "":
		r.addFalse("snapshot recover has refused", []string{last.repair + " has worked"})
	case last.lostNothing() && !r.copies.lostNothing():
		r.addFalse("snapshot recover has lost writes", []string{last.repair + " has lost none"})
	}
}

// requireAllThatFilesHad is the reverse: no repair may lose a write that could still be read from the copies.
func (r *result) requireAllThatFilesHad() {
	if last := r.statements[len(r.statements)-1]; r.copies.repair != "" && last.differing > r.copies.differing {
		r.addFalse(last.repair+" keeps the newest data", []string{fmt.Sprintf("%d keys differ after it, and %d after %s", last.differing, r.copies.differing, r.copies.repair)})
	}
}
