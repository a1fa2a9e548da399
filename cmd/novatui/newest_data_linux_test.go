package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/novatui/novatui/test/testkit/labtest"
)

const discardLater = "newer-data-exists=newer-data-exists nova-lab"

func (a *archiveLab) locateDatabase(node string) string {
	return filepath.Join(a.NodeRoot(node), "var/lib/etcd/member/snap/db")
}

// readDatabase stops a member for a moment, to copy its database at rest.
func (a *archiveLab) readDatabase(node string) []byte {
	a.t.Helper()
	a.check(a.Break(a.t.Context(), "stop", node))
	content, err := os.ReadFile(a.locateDatabase(node))
	a.check(err)
	a.run(0, "restart", "--node", node, "--confirm=nova-lab")
	return content
}

// Each case writes after a source, breaks the cluster, and names that source without a flag.
func TestNewDataHasEveryWriteThatCanBeKept(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	var cases []labtest.Case
	for name, run := range map[string]func(*archiveLab){
		"WALs after a backup": func(a *archiveLab) {
			a.run(0, "backup", a.dir)
			a.put("later", "")
			a.check(a.Break(a.t.Context(), "lose-databases"))
			a.requireText(a.run(0, "restore", a.dir, "--confirm=nova-lab"), "Data loss: none", "keeps the writes after this source")
		},
		"a newer backup": func(a *archiveLab) {
			a.run(0, "backup", filepath.Join(a.dir, "older.db"))
			a.put("later", "")
			a.run(0, "backup", filepath.Join(a.dir, "newer.db"))
			a.check(a.Break(a.t.Context(), "lose-all"))
			a.requireText(a.run(0, "restore", filepath.Join(a.dir, "older.db"), "--confirm=nova-lab"), "newer.db, which leads to newer data")
		},
		"a newer backup without the nodes' files": func(a *archiveLab) {
			a.run(0, "backup", "--full", a.dir)
			a.put("later", "")
			a.run(0, "backup", filepath.Join(a.dir, "newer.db"))
			a.check(a.Break(a.t.Context(), "blank-machine", a.NodeNames()...))
			full, _ := filepath.Glob(filepath.Join(a.dir, "etcd_snapshot_*.db"))
			a.run(0, "rebuild", full[0], "--confirm=nova-lab")
		},
		"WALs after a member's own database": func(a *archiveLab) {
			stale := a.readDatabase("master-1")
			a.put("later", "")
			a.check(a.Break(a.t.Context(), "lose-databases"))
			a.check(errors.Join(a.Break(a.t.Context(), "stop", "master-1"), os.WriteFile(a.locateDatabase("master-1"), stale, 0o600)))
			a.requireText(a.run(0, "restore", "master-1:"+a.locateDatabase("master-1"), "--confirm=nova-lab"), "Data loss: none")
		},
		"the WAL in a renamed data directory": func(a *archiveLab) {
			stale := a.readDatabase("master-1")
			a.put("later", "")
			for _, node := range a.NodeNames() {
				a.check(a.Break(a.t.Context(), "stop", node))
			}
			renamed := filepath.Join(a.NodeRoot("master-1"), "var/lib/etcd.bak")
			a.check(errors.Join(os.WriteFile(a.locateDatabase("master-1"), stale, 0o600), os.CopyFS(renamed, os.DirFS(strings.TrimSuffix(renamed, ".bak")))))
			for _, node := range a.NodeNames() {
				a.check(os.RemoveAll(filepath.Join(a.NodeRoot(node), "var/lib/etcd/member")))
			}
			a.run(0, "restore", "master-1:"+renamed+"/member/snap/db", "--confirm=nova-lab", "--override", "snapshot-sound=snapshot-sound nova-lab")
		},
	} {
		for _, members := range []int{1, 3} {
			size := fmt.Sprint(members, " members")
			cases = append(cases, labtest.Case{Name: name + ", " + size, Traits: []string{name, size}, Run: func(t *testing.T) {
				t.Helper()
				a := newArchiveLab(t, members)
				run(a)
				a.requireKeys(1)
			}})
		}
	}
	labtest.RunCases(t, cases)
}

func TestSalvageKeepsWritesThatItsSurvivorLacks(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	a := newArchiveLab(t, 3)
	a.check(a.Break(t.Context(), "stop", "master-1"))
	a.put("later", "")
	a.check(a.Break(t.Context(), "stop", "master-2"))
	a.check(a.Break(t.Context(), "stop", "master-3"))
	for _, node := range []string{"master-2", "master-3"} {
		a.check(a.Break(t.Context(), "corrupt-db", node))
	}
	a.run(0, "salvage", "--confirm=nova-lab")
	a.requireKeys(1)
}

func TestOnlyTheOverrideDiscardsLaterWrites(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	a := newArchiveLab(t, 1)
	a.run(0, "backup", a.dir)
	a.put("unwanted", "")
	a.check(a.Break(t.Context(), "lose-databases"))

	// A replay that cannot be made is no licence to lose its writes.
	saved := filepath.Join(a.home, "novatui/saved")
	a.check(errors.Join(os.RemoveAll(saved), os.WriteFile(saved, nil, 0o600)))
	a.requireText(a.run(3, "restore", a.dir, "--confirm=nova-lab"), "BLOCKED newer-data-exists", "reading them failed")
	a.check(os.Remove(saved))

	a.requireText(a.run(3, "restore", a.dir, "--confirm=nova-lab", "--override", "newer-data-exists=newer-data-exists prod"), discardLater)
	a.run(0, "plan", "restore", "--snapshot", a.dir, "--override", discardLater, "--out", "plan.json")
	a.requireText(a.run(3, "apply", "plan.json", "--confirm=nova-lab"), "BLOCKED newer-data-exists")
	a.run(0, "apply", "plan.json", "--confirm=nova-lab", "--override", discardLater)
	a.requireKeys(0)
}
