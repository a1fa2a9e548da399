package nodeops

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/novatui/novatui/remote/script"
)

func TestOwnUploadIsNoSlowDisk(t *testing.T) {
	h := Host{Facts: NodeFacts{Root: t.TempDir()}}
	uploaded := time.Now().Add(-5 * time.Minute)
	file := filepath.Join(h.Path(script.Dir), "novatui")
	if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, make([]byte, 2<<20), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Chtimes(file, uploaded, uploaded); err != nil {
		t.Fatal(err)
	}
	c, err := h.DiskLoad(h.Facts.Root)
	if err != nil {
		t.Fatal(err)
	}
	out, err := exec.CommandContext(t.Context(), c.Argv[0], c.Argv[1:]...).Output()
	if err != nil {
		t.Fatal(err)
	}
	left := ParseLoad(out).WithoutOwnStalls([]LogLine{
		{N: 1, Time: uploaded.Add(time.Second), Text: `{"level":"warn","msg":"slow fdatasync","took":"1.4s"}`},
		{N: 2, Time: uploaded.Add(time.Second), Text: "panic: freelist is corrupt"},
		{N: 3, Time: uploaded.Add(3 * time.Minute), Text: `{"level":"warn","msg":"slow fdatasync","took":"1.4s"}`},
	})
	if len(left) != 2 || left[0].N != 2 {
		t.Errorf("left %+v after\n%s", left, out)
	}
}
