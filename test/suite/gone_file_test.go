package suite_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// TestGoneLeaveTheClusterFile: after a salvage without two machines of three they do not stand in
// the cluster file any more, and the old one is kept. What is asked about that run afterwards is
// answered all the same, and it can be taken back.
func TestGoneLeaveTheClusterFile(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	w := quick(t)
	dead, file := w.nodes[1:], filepath.Join(w.dir, "novatui.yaml")
	before, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	w.dies(t, dead...)
	plan := planWithout(t, w, dead, "salvage", "--gone", strings.Join(dead, ","))
	w.does(t, 0, append([]string{"apply", plan, "--confirm", w.Cluster()}, sayGone(dead)...)...)
	run := w.last(t, "salvage").ID
	now, err := os.ReadFile(file)
	if err != nil || !strings.Contains(string(now), w.nodes[0]) || strings.Contains(string(now), dead[0]) || strings.Contains(string(now), dead[1]) {
		t.Errorf("the cluster file is now, %v\n%s", err, now)
	}
	kept, err := filepath.Glob(file + ".before-*")
	if err != nil || len(kept) != 1 {
		t.Fatalf("kept are %v, %v", kept, err)
	}
	if old, err := os.ReadFile(kept[0]); err != nil || string(old) != string(before) {
		t.Errorf("kept is, %v\n%s", err, old)
	}
	if text := string(w.does(t, 0, "report", run).Stdout); !strings.Contains(text, kept[0]) || strings.Contains(text, "sed -i") {
		t.Errorf("the report does not say where the old one is, or asks to change it:\n%s", text)
	}
	if d := suite.Diagnose(t, w); d.State != "healthy" || len(d.Members) != 1 {
		t.Errorf("afterwards the cluster is %s with %d members", d.State, len(d.Members))
	}
	w.does(t, 0, append([]string{"rollback", run, "--confirm", w.Cluster()}, accepted...)...)
	if text := string(w.does(t, 0, "report").Stdout); !strings.Contains(text, "mv "+kept[0]+" "+file) {
		t.Errorf("the report of the rollback does not put the cluster file back:\n%s", text)
	}
}
