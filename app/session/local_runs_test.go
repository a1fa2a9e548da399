package session

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"testing"
	"testing/fstest"
	"time"

	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/inventory"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
)

func TestRunOfARemovedLabIsNotOurs(t *testing.T) {
	for _, c := range []struct {
		environment string
		machines    []string
		ours        bool
	}{
		{"lab", []string{"old", "old"}, true},
		{"lab", []string{"new", "old"}, true},
		{"lab", []string{"new", "new"}, false},
		{"production", []string{"new", "new"}, true},
	} {
		cluster := inventory.Cluster{Name: "oak", Environment: c.environment}
		var before planning.Stored
		for i, id := range c.machines {
			n := remote.Node{Name: fmt.Sprint("m", i), Root: t.TempDir()}
			if err := os.CopyFS(n.Root, fstest.MapFS{"etc/machine-id": {Data: []byte(id + "\n")}}); err != nil {
				t.Fatal(err)
			}
			cluster.Nodes = append(cluster.Nodes, n)
			before.Facts.Nodes = append(before.Facts.Nodes, nodeops.NodeFacts{Node: n.Name, Root: n.Root, Host: nodeops.HostFacts{MachineID: "old"}})
		}
		basis, _ := json.Marshal(before)
		if err := checkOurs(cluster, engine.Plan{Cluster: "oak", Input: []byte("{}"), Basis: basis}); (err == nil) != c.ours {
			t.Errorf("%s with machines %v: %v", c.environment, c.machines, err)
		}
	}
}

// TestUnfinishedRunsAreFoundByTheirLastEvent cuts a real journal at and within its last lines. The list of all runs is the judge.
func TestUnfinishedRunsAreFoundByTheirLastEvent(t *testing.T) {
	t.Parallel()
	desk := openStoredRuns(t, "0df1983a")
	dir := desk.Dirs.Runs()
	runs, _ := engine.Runs(dir)
	if got := listUnfinished(dir); len(got) > 0 || desk.Runs().listRecentAttempts(time.Time{}) != nil {
		t.Errorf("runs that ended well were read: %v", got)
	}
	file := filepath.Join(runs[0].Dir, "journal.jsonl")
	journal, err := os.ReadFile(file) //nolint:gosec // The test's own.
	testkit.Must(t, err)
	lastLine := bytes.LastIndexByte(journal[:len(journal)-1], '\n') + 1
	for _, size := range []int{len(journal) - 1, len(journal) - 20, lastLine + 1, lastLine, lastLine - 1, bytes.IndexByte(journal, '\n') + 1} {
		testkit.Must(t, os.WriteFile(file, journal[:size], 0o600))
		all, _ := engine.Runs(dir)
		want := slices.DeleteFunc(all, func(r engine.RunInfo) bool { return !r.Resumable })
		if got := desk.Runs().Resumable(); len(want) != 1 || !reflect.DeepEqual(got, want) {
			t.Errorf("with %d of %d bytes: got %+v, want %+v", size, len(journal), got, want)
		}
	}
}
