package rollforward

import (
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"go.etcd.io/etcd/etcdutl/v3/snapshot"
	"go.uber.org/zap"

	"github.com/novatui/novatui/app/recovery/replay"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/workflows/planning"
)

func recall(t *testing.T, path string) *planning.Rescue {
	t.Helper()
	got, err := RecallRescue(Result{Path: path}.BuildRequest(nil, nil))
	testkit.Must(t, err)
	return got.Rescue
}

func TestOnlyAnInexactRescueIsRecalled(t *testing.T) {
	keys := slices.Repeat([]string{shortenKey(strings.Repeat("<", 1000))}, maxNamed)
	for name, made := range map[string]planning.Rescue{"exact": {Exact: 5, Complete: true}, "inexact": {Exact: 5, Lost: 1, Complete: true, Keys: keys}} {
		dir := t.TempDir()
		empty, path := filepath.Join(dir, "empty"), filepath.Join(dir, "rescued.db")
		testkit.Must(t, os.WriteFile(empty, nil, 0o600))
		testkit.Must(t, replay.Copy(etcddb.Copy{Path: empty, Applied: 1}, path))
		testkit.Must(t, writeSummary(path, made))
		moved := filepath.Join(t.TempDir(), "moved.db")
		testkit.Must(t, os.Rename(path, moved))
		var want *planning.Rescue
		if name == "inexact" {
			want = &planning.Rescue{Exact: 5, Lost: 1, Keys: keys, Report: moved + ".tsv"}
		}
		if got := recall(t, moved); !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %+v, want %+v", name, got, want)
		}
		if x, err := etcddb.Inspect(t.Context(), dir, moved); err != nil || x.Hash != etcddb.HashOK || x.Condition != etcddb.Whole {
			t.Errorf("%s: the snapshot is %+v, %v", name, x, err)
		}

		// etcdutl accepts the file, and the summary does not pass on to what is made of the restored database.
		const peer = "http://192.0.2.1:2380"
		testkit.Must(t, snapshot.NewV3(zap.NewNop()).Restore(snapshot.RestoreConfig{
			SnapshotPath: moved, OutputDataDir: filepath.Join(dir, "data"), Name: "a", PeerURLs: []string{peer}, InitialCluster: "a=" + peer,
		}))
		testkit.Must(t, replay.Copy(etcddb.Read(filepath.Join(dir, "data/member/snap/db")), path))
		if got := recall(t, path); got != nil {
			t.Errorf("%s: a copy of the restored database is taken for a rescue: %+v", name, got)
		}
	}
}
