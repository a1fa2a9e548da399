package session

import (
	"encoding/json"
	"fmt"
	"os"
	"testing"
	"testing/fstest"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/inventory"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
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
		var before workflows.Stored
		for i, id := range c.machines {
			n := remote.Node{Name: fmt.Sprint("m", i), Root: t.TempDir()}
			if err := os.CopyFS(n.Root, fstest.MapFS{"etc/machine-id": {Data: []byte(id + "\n")}}); err != nil {
				t.Fatal(err)
			}
			cluster.Nodes = append(cluster.Nodes, n)
			before.Facts.Nodes = append(before.Facts.Nodes, etcdops.NodeFacts{Node: n.Name, Root: n.Root, Host: etcdops.HostFacts{MachineID: "old"}})
		}
		basis, _ := json.Marshal(before)
		if err := checkOurs(cluster, engine.Plan{Cluster: "oak", Input: []byte("{}"), Basis: basis}); (err == nil) != c.ours {
			t.Errorf("%s with machines %v: %v", c.environment, c.machines, err)
		}
	}
}
