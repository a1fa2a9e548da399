package recovered

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"go.etcd.io/etcd/server/v3/lease"
	"go.etcd.io/etcd/server/v3/storage/backend"
	"go.etcd.io/etcd/server/v3/storage/mvcc"
	"go.etcd.io/etcd/server/v3/storage/schema"
	"go.uber.org/zap"
	core "k8s.io/api/core/v1"
	apiruntime "k8s.io/apimachinery/pkg/runtime"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/recovery/replay"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/dataloss"
	"github.com/novatui/novatui/test/testkit"
)

// saveSnapshot writes keys and values, in turns, with etcd's own code.
func saveSnapshot(t *testing.T, pairs ...string) string {
	path := filepath.Join(t.TempDir(), "backup.db")
	db := backend.NewDefaultBackend(zap.NewNop(), path)
	store := mvcc.NewStore(zap.NewNop(), db, &lease.FakeLessor{}, mvcc.StoreConfig{})
	for pair := range slices.Chunk(pairs, 2) {
		store.Put([]byte(pair[0]), []byte(pair[1]), lease.NoLease)
	}
	tx := db.BatchTx()
	tx.LockOutsideApply()
	schema.UnsafeUpdateConsistentIndex(tx, 10, 2)
	tx.Unlock()
	testkit.Must(t, store.Close(), db.Close(), replay.MakeSnapshot(path))
	return path
}

func listObjects(t *testing.T, registry, uid string, info core.NodeSystemInfo) []string {
	node, err := (&core.Node{Status: core.NodeStatus{NodeInfo: info}}).Marshal()
	stored, wrapErr := (&apiruntime.Unknown{Raw: node}).Marshal()
	testkit.Must(t, err, wrapErr)
	return []string{registry + "/namespaces/kube-system", `{"metadata":{"uid":"` + uid + `"}}`, registry + "/minions/a", "k8s\x00" + string(stored)}
}

func recoverFiles(t *testing.T, paths ...string) (doc Document) {
	var stdout bytes.Buffer
	c := output.Console{Stdout: &stdout, Stderr: io.Discard, Printer: msg.New("en")}
	testkit.Must(t, Run(t.Context(), c, Request{Paths: paths, Out: filepath.Join(t.TempDir(), "new.db"), Stopped: true, JSON: true}))
	testkit.Must(t, json.Unmarshal(stdout.Bytes(), &doc))
	return doc
}

func TestRestoreCommandFollowsThePlatform(t *testing.T) {
	for want, keys := range map[string][]string{
		"k3s server --cluster-reset":  listObjects(t, "/registry", "1", core.NodeSystemInfo{KubeletVersion: "v1.34.3+k3s1"}),
		"rke2 server --cluster-reset": listObjects(t, "/registry", "1", core.NodeSystemInfo{KubeletVersion: "v1.34.3+rke2r1"}),
		"bootstrap --recover-from":    listObjects(t, "/registry", "1", core.NodeSystemInfo{OSImage: "Talos (v1.10.0)"}),
		"cluster-restore.sh":          listObjects(t, "/kubernetes.io", "1", core.NodeSystemInfo{}),
		"--mark-compacted":            listObjects(t, "/registry", "1", core.NodeSystemInfo{}),
		"etcdutl snapshot restore":    {"/service/leader", "a"},
	} {
		if doc := recoverFiles(t, saveSnapshot(t, keys...)); !strings.Contains(doc.Restore.Command, want) || doc.Loss.Kind != dataloss.Unknown {
			t.Errorf("want %q and an unknown loss, got %+v", want, doc)
		}
	}
}

func TestResetOfTalosStaysOnOneLine(t *testing.T) {
	const reset = "\n    talosctl -n NODE reset --graceful=false --reboot --system-labels-to-wipe=EPHEMERAL\n"
	snapshot := saveSnapshot(t, listObjects(t, "/registry", "1", core.NodeSystemInfo{OSImage: "Talos (v1.10.0)"})...)
	for _, lang := range msg.Languages {
		var stdout bytes.Buffer
		c := output.Console{Stdout: &stdout, Stderr: io.Discard, Printer: msg.New(lang)}
		testkit.Must(t, Run(t.Context(), c, Request{Paths: []string{snapshot}, Out: filepath.Join(t.TempDir(), "new.db")}))
		if t.Log(&stdout); !strings.Contains(stdout.String(), reset) {
			t.Errorf("%s: the reset is not on a line of its own", lang)
		}
	}
}

func TestOnlyALaterSnapshotOfTheSameClusterReplacesADatabase(t *testing.T) {
	save := func(uid, renewed string, more ...string) string {
		return saveSnapshot(t, slices.Concat(listObjects(t, "/registry", uid, core.NodeSystemInfo{}), more,
			[]string{"/registry/leases/kube-node-lease/a", `{"spec":{"renewTime":"2026-01-31T` + renewed + `:00.000000Z"}}`})...)
	}
	database := save("1", "10:00")
	info, err := os.Stat(database)
	testkit.Must(t, err)
	testkit.Must(t, os.Truncate(database, info.Size()-sha256.Size))
	for backup, taken := range map[string]bool{save("1", "11:00", "a", "b"): true, save("1", "09:00", "a", "b"): false, save("2", "11:00", "a", "b"): false} {
		if doc := recoverFiles(t, database, backup); doc.Base == backup != taken {
			t.Errorf("want %s taken: %t, got %+v", backup, taken, doc)
		}
	}
	restored := save("1", "11:00")
	loss, err := json.Marshal(recoverFiles(t, database, restored).Loss)
	if err != nil || !bytes.Contains(loss, []byte(restored)) {
		t.Errorf("a later snapshot without a higher revision is not named: %s, %v", loss, err)
	}
}
