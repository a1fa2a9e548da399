package manual

import (
	"os/exec"
	"testing"

	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
)

func TestMemberIsExtractedWithOrWithoutADot(t *testing.T) {
	extract, _ := formatExtraction(nodeops.Snapshot{Packing: etcddb.Tar, Member: "a.db"}, "b.tgz")
	for _, stored := range []string{"a.db", "./a.db"} {
		cmd := exec.CommandContext(t.Context(), "sh", "-c", "printf data >a.db && tar -czf b.tgz "+stored+" && "+extract)
		cmd.Dir = t.TempDir()
		if out, err := cmd.CombinedOutput(); err != nil || string(out) != "data" {
			t.Errorf("%s: %q, %v", stored, out, err)
		}
	}
}
