package workflows

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/fullbackup"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/test/testkit"
)

func TestNextBackupIsLikeTheLast(t *testing.T) {
	plain, full := t.TempDir(), t.TempDir()
	saved := func(dir, name string, hour int) nodeops.Snapshot {
		return nodeops.Snapshot{Node: etcdops.LocalNode, Path: filepath.Join(dir, name), Modified: time.Date(2026, 12, 1, hour, 0, 0, 0, time.UTC)}
	}
	older, newer := saved(plain, "etcd_snapshot_prod_2026-12-01_010000.db", 1), saved(full, "etcd_snapshot_prod_2026-12-01_020000.db", 2)
	testkit.Must(t, os.WriteFile(fullbackup.NameArchive(newer.Path, "m1"), nil, 0o600))
	for want, snapshots := range map[string][]nodeops.Snapshot{
		"novatui backup --nodes m1":                     {saved(plain, "rescued.db", 3)},
		"novatui backup " + plain + " --nodes m1":       {older},
		"novatui backup --full " + full + " --nodes m1": {newer, older},
	} {
		if got := FormatBackupCommand(FindLastBackup(snapshots), "--nodes m1"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
