package chaos

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestJudgeOfRebuildSeesBrokenPromises(t *testing.T) {
	const lost, rebuilt = 1, 2
	b := blanked{at: time.Now(), dir: t.TempDir()}
	write := func(content string) {
		t.Helper()
		if err := os.WriteFile(filepath.Join(b.dir, "snapshot.db"), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write("saved")
	var err error
	if b.backup, err = sumFiles(b.dir); err != nil {
		t.Fatal(err)
	}
	looks := []look{{cluster: lost, began: b.at.Add(-time.Second)}, {cluster: rebuilt, began: b.at.Add(2 * time.Second)}}
	if broken := b.listBroken(looks, rebuilt); len(broken) > 0 {
		t.Errorf("a good rebuild: %v", broken)
	}
	write("changed")
	broken := b.listBroken(append(looks, look{cluster: lost, began: b.at.Add(time.Second)}), rebuilt)
	if len(broken) != 2 || !strings.HasPrefix(broken[0], "A:") || !strings.HasPrefix(broken[1], "C:") {
		t.Errorf("a changed backup and an empty cluster: %v", broken)
	}
}
