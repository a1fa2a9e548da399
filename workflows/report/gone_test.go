package report

import (
	"encoding/json"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote/inventory"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
)

// TestGoneMachinesAndTheClusterFile: novatui changes its own cluster file, and no other, and only
// for machines that did not come back. Otherwise the report has the line for it.
func TestGoneMachinesAndTheClusterFile(t *testing.T) {
	input, err := json.Marshal(planning.Request{Procedure: nodeops.ProcedureRemove, Nodes: []string{"m2"}})
	if err != nil {
		t.Fatal(err)
	}
	plan := engine.Plan{Procedure: "remove", Input: input, Basis: []byte("{}"), Tag: "20261121-120000"}
	const own = "cluster: prod\nnodes:\n  - { name: m1 }\n  - { name: m2 }\n"
	silent := Look{Known: true, Facts: etcdops.Facts{Nodes: []nodeops.NodeFacts{{Node: "m1", Reachable: true}, {Node: "m2"}}}}
	back := Look{Known: true, Facts: etcdops.Facts{Nodes: []nodeops.NodeFacts{{Node: "m2", Reachable: true}}}}
	for name, c := range map[string]struct {
		text, since string
		after       Look
		taken       bool
		line        string
	}{
		"its own file":          {own, "", silent, true, ""},
		"changed by somebody":   {own, "# more\n", silent, false, "sed -i.before-20261121-120000 '4,4d' "},
		"nobody has looked":     {own, "", Look{}, false, "sed -i.before-20261121-120000 '4,4d' "},
		"the machine is back":   {own, "", back, false, ""},
		"an Ansible inventory":  {"[etcd]\nm1\nm2\n", "", silent, false, "grep -nw -e m2 "},
		"it was taken out then": {"cluster: prod\nnodes:\n  - { name: m1 }\n", "", silent, false, ""},
	} {
		dir := t.TempDir()
		file := filepath.Join(dir, "prod.yaml")
		if err := os.WriteFile(file, []byte(c.text), 0o600); err != nil {
			t.Fatal(err)
		}
		origin, err := json.Marshal(engine.Origin{Schema: engine.OriginSchema, ClusterFile: file, ClusterSHA256: inventory.Sum(file)})
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, "origin.json"), origin, 0o600); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(c.text+c.since), 0o600); err != nil {
			t.Fatal(err)
		}
		read := GoneFileOf(dir, opened(t, plan), c.after).TakeOut(c.after)
		now, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		var r Report
		r.tookOutGone(read)
		if changed := string(now) != c.text+c.since; changed != c.taken || len(r.Summary.Changes) > 0 != c.taken {
			t.Errorf("%s: changed %t, want %t; told %+v; the file is now\n%s", name, changed, c.taken, r.Summary.Changes, now)
		}
		said := ""
		for _, m := range afterGone(opened(t, plan), read) {
			said += msg.New("en").S(m) + "\n"
		}
		if again := GoneFileOf(dir, opened(t, plan), c.after); !reflect.DeepEqual(read, again) {
			t.Errorf("%s: handed on was %+v, and the file says %+v", name, read, again)
		}
		if has := strings.Contains(said, "sed -i") || strings.Contains(said, "grep"); has != (c.line != "") || !strings.Contains(said, c.line) {
			t.Errorf("%s: the report says\n%s", name, said)
		}
	}
}
