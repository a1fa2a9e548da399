package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/novatui/novatui/test/testkit/labtest"
)

// editDatabases stops all members, and changes the database of each.
func (a *archiveLab) editDatabases(edit func([]byte)) {
	a.t.Helper()
	for _, node := range a.NodeNames() {
		a.check(a.Break(a.t.Context(), "stop", node))
	}
	for _, node := range a.NodeNames() {
		path := filepath.Join(a.NodeRoot(node), "var/lib/etcd/member/snap/db")
		content, err := os.ReadFile(path)
		a.check(err)
		edit(content)
		a.check(os.WriteFile(path, content, 0o600))
	}
}

func eraseAll(database []byte) { clear(database) }

// recoverFiles runs snapshot recover, which takes no cluster, on the members' data directories and more files.
func (a *archiveLab) recoverFiles(out string, more ...string) string {
	a.t.Helper()
	args := append([]string{"snapshot", "recover", "--stopped", "--out", out}, more...)
	for _, node := range a.NodeNames() {
		args = append(args, filepath.Join(a.NodeRoot(node), "var/lib/etcd"))
	}
	return a.run(0, args...)
}

// requireObject requires that a snapshot has a ConfigMap of putObject, or that it lacks it.
func (a *archiveLab) requireObject(snapshot, name string, want bool) {
	a.t.Helper()
	if shown := a.run(0, "snapshot", "show", snapshot, "-n", "histories"); strings.Contains(shown, "ConfigMap "+name) != want {
		a.t.Fatalf("%s should have %s: %t\n%s", snapshot, name, want, shown)
	}
}

func (a *archiveLab) putObject(name string) {
	a.t.Helper()
	a.put(name, "")
	_, err := a.etcd.Put(a.t.Context(), "/registry/configmaps/histories/"+name, `{"apiVersion":"v1","kind":"ConfigMap"}`)
	a.check(err)
}

func runOnBothSizes(t *testing.T, runs map[string]func(*archiveLab)) {
	var cases []labtest.Case
	for name, run := range runs {
		for _, members := range []int{1, 3} {
			size := fmt.Sprint(members, " members")
			cases = append(cases, labtest.Case{Name: name + ", " + size, Traits: []string{name, size}, Run: func(t *testing.T) {
				t.Helper()
				run(newArchiveLab(t, members))
			}})
		}
	}
	labtest.RunCases(t, cases)
}

// Each case erases all databases of a restored cluster, so that only its WALs have the write after the restore.
func TestWALsAfterARestoreAreReplayed(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	restore := func(a *archiveLab) (source string) {
		a.putObject("before")
		source = filepath.Join(a.dir, "source.db")
		a.run(0, "backup", source)
		a.check(a.Break(a.t.Context(), "lose-all"))
		a.run(0, "restore", source, "--confirm=nova-lab")
		return source
	}
	runOnBothSizes(t, map[string]func(*archiveLab){
		"onto its source": func(a *archiveLab) {
			source := restore(a)
			a.putObject("after")
			a.requireText(a.run(0, "snapshot", "show", source, "-n", "histories", "--until", a.readRevision()), "ConfigMap after")
			a.editDatabases(eraseAll)
			a.requireText(a.recoverFiles("recovered.db", source), "Data loss: none")
			a.requireObject("recovered.db", "after", true)
			a.requireText(a.run(0, "repair", "--confirm=nova-lab"), "Data loss: none")
			a.requireKeys(2)
		},
		"onto a backup from before the first write": func(a *archiveLab) {
			restore(a)
			a.run(0, "backup", "first.db")
			a.putObject("after")
			a.editDatabases(eraseAll)
			a.requireText(a.run(0, "restore", "first.db", "--replay", "--confirm=nova-lab"), "Data loss: none")
			a.requireKeys(2)
		},
		"onto the nodes' copy of a replay, from another machine": func(a *archiveLab) {
			a.run(0, "backup", a.dir)
			a.putObject("before")
			a.editDatabases(eraseAll)
			a.run(0, "restore", a.dir, "--replay", "--confirm=nova-lab")
			a.putObject("after")
			a.editDatabases(eraseAll)
			a.home = a.t.TempDir()
			a.requireText(a.run(0, "repair", "--confirm=nova-lab"), "Data loss: none")
			a.requireKeys(2)
		},
		"from the archive": func(a *archiveLab) {
			source := restore(a)
			a.putObject("after")
			a.follow("--interval", "1s")
			a.putObject("archived")
			a.awaitCopy()
			a.check(a.follower.Process.Kill())
			a.check(a.Break(a.t.Context(), "lose-all"))
			a.requireText(a.run(0, "restore", source, "--replay", "--confirm=nova-lab"), "The WALs begin with a restore")
			a.requireKeys(3)
		},
	})
}

func (a *archiveLab) readRevision() string {
	a.t.Helper()
	got, err := a.etcd.Get(a.t.Context(), "/")
	a.check(err)
	return fmt.Sprint(got.Header.Revision)
}

func TestWALsAfterASalvageAreReplayed(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	a := newArchiveLab(t, 3)
	a.putObject("before")
	a.check(a.Break(t.Context(), "lose-quorum"))
	a.run(0, "salvage", "--confirm=nova-lab")
	a.putObject("after")
	a.editDatabases(eraseAll)
	a.requireText(a.run(0, "repair", "--confirm=nova-lab"), "Data loss: none")
	a.requireKeys(2)
}

// The backup of the restored cluster has the highest revision and the newest Leases, and is left where it is.
func TestABackupOfARolledBackRestoreIsNotTheNewestData(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	override := func(id string) string { return "--override=" + id + "=" + id + " nova-lab" }
	runOnBothSizes(t, map[string]func(*archiveLab){"corrupt databases": func(a *archiveLab) {
		old, between := filepath.Join(a.dir, "old.db"), filepath.Join(a.dir, "between.db")
		a.run(0, "backup", old)
		a.putObject("precious")
		a.editDatabases(func(database []byte) { clear(database[:2*os.Getpagesize()]) })
		restored := a.run(0, "restore", old, "--confirm=nova-lab", override("newer-data-exists"))
		a.putObject("abandoned")
		lease := `{"apiVersion":"coordination.k8s.io/v1","kind":"Lease","spec":{"renewTime":"2099-01-01T00:00:00.000000Z"}}`
		for i := range 20 {
			_, err := a.etcd.Put(a.t.Context(), fmt.Sprint("/registry/leases/kube-node-lease/abandoned-", i), lease)
			a.check(err)
		}
		a.run(0, "backup", between)
		run := regexp.MustCompile(`\d{8}-\d{6}-restore-\w+`).FindString(restored)
		a.run(0, "rollback", run, "--confirm=nova-lab", override("rollback-serving"), override("rollback-writes"))

		a.recoverFiles("recovered.db", between)
		a.requireObject("recovered.db", "precious", true)
		a.requireObject("recovered.db", "abandoned", false)
		a.run(0, "restore", "--rescue", "--confirm=nova-lab")
		a.requireObject("live", "precious", true)
		a.requireObject("live", "abandoned", false)
	}})
}

func TestABackupFromFilesHasTheWritesOfTheWALs(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	backUp := func(a *archiveLab) {
		a.requireText(a.run(0, "backup", "files.db", "-o", "json"), `"taken_from": "files"`)
		a.requireObject("files.db", "last", true)
	}
	runOnBothSizes(t, map[string]func(*archiveLab){
		"stale databases": func(a *archiveLab) {
			a.run(0, "backup", "stale.db")
			stale, err := os.ReadFile(filepath.Join(a.home, "stale.db"))
			a.check(err)
			a.putObject("last")
			a.editDatabases(func(database []byte) { copy(database, stale[:len(stale)/512*512]) })
			backUp(a)
		},
		"erased databases after a restore": func(a *archiveLab) {
			a.run(0, "backup", "source.db")
			a.check(a.Break(a.t.Context(), "lose-all"))
			a.run(0, "restore", "source.db", "--confirm=nova-lab")
			a.putObject("last")
			a.editDatabases(eraseAll)
			backUp(a)
		},
	})
}

func TestABackupFromFilesPassesOverAMemberThatLags(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	a := newArchiveLab(t, 3)
	a.check(a.Break(t.Context(), "stop", "master-1"))
	a.putObject("last")
	for _, node := range []string{"master-2", "master-3"} {
		a.check(a.Break(t.Context(), "stop", node))
	}
	a.run(0, "backup", "files.db")
	a.requireObject("files.db", "last", true)
	for _, node := range a.NodeNames() {
		a.check(os.RemoveAll(filepath.Join(a.NodeRoot(node), "var/lib/etcd/member")))
	}
	a.requireText(a.run(1, "backup", "nothing.db"), "no member has intact data")
}
