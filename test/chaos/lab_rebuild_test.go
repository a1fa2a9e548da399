package chaos_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/novatui/novatui/app/practice/lab"
	"github.com/novatui/novatui/app/practice/lab/etcdnode"
	"github.com/novatui/novatui/test/chaos"
	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// maxRebuilds keeps the rebuilds of a campaign in proportion to its other repairs.
const maxRebuilds = 30

// TestChaosRebuild is the campaign for rebuilding blank nodes. It runs where seeds are named, and with one seed in the
// full tier.
func TestChaosRebuild(t *testing.T) {
	c := chosen(t)
	if os.Getenv("NOVATUI_CHAOS_SEED")+os.Getenv("NOVATUI_CHAOS_RUNS") == "" {
		labtest.OnlyFull(t)
		c = campaign{first: 1, end: 2}
	}
	build(t)
	c.end, c.worlds = min(c.end, c.first+maxRebuilds), 1
	var w *labWorld
	c.run(t, func(seed uint64) chaos.Scenario { return chaos.NewRebuild(seed, chaos.LabKinds) }, func(t *testing.T, _ chaos.Scenario) chaos.World {
		if w == nil {
			w = newLab(t)
			if err := w.moveUnitsToEtc(); err != nil {
				t.Fatal(err)
			}
		}
		return w
	}, func() {
		w.close()
		w = nil
	})
}

// moveUnitsToEtc does before the judge notes the units what blank-machine would do afterwards.
func (w *labWorld) moveUnitsToEtc() (err error) {
	for _, node := range w.Nodes() {
		unit, enabled := w.Path(node, "/etc/systemd/system/etcd.service"), w.Path(node, "/etc/systemd/system/multi-user.target.wants/etcd.service")
		err = errors.Join(err, os.Rename(w.Path(node, "/usr/lib/systemd/system/etcd.service"), unit), os.Remove(enabled), os.Symlink(unit, enabled))
	}
	return err
}

// useFullBackup makes the newest full backup the world's snapshot.
func (w *labWorld) useFullBackup() error {
	found, _ := filepath.Glob(filepath.Join(w.dir, lab.BackupDir, "*.db")) // sorted, and named by their times
	if len(found) == 0 {
		return fmt.Errorf("%s has no full backup", w.dir)
	}
	w.archive = found[len(found)-1]
	keys, err := etcdnode.Keys(w.archive)
	w.archived = suite.Digests(keys)
	return err
}
