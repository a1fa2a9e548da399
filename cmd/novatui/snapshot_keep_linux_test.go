package main

import (
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/novatui/novatui/test/testkit/labtest"
)

// backdate gives the files of a backup the name and time of one that was saved earlier.
func (a *archiveLab) backdate(by time.Duration) {
	at := time.Now().Add(-by).UTC()
	files, err := filepath.Glob(filepath.Join(a.dir, "*_*_*"))
	a.check(err)
	for _, path := range files {
		name := regexp.MustCompile(`\d{4}-\d\d-\d\d_\d{6}`).ReplaceAllString(filepath.Base(path), at.Format("2006-01-02_150405"))
		a.check(errors.Join(os.Chtimes(path, at, at), os.Rename(path, filepath.Join(a.dir, name))))
	}
}

func (a *archiveLab) requireIntermediates(want int) []string {
	a.t.Helper()
	found, err := filepath.Glob(filepath.Join(a.home, "novatui", "saved", "*"))
	if a.check(err); len(found) != want {
		a.t.Fatalf("want %d intermediate files, got %q", want, found)
	}
	return found
}

// TestKeepLeavesWhatARecoveryNeeds: the follower's daily snapshot expires neither a deletion of a moment ago nor the only
// full backup. The recovery from them leaves no copy of the Secrets.
func TestKeepLeavesWhatARecoveryNeeds(t *testing.T) {
	labtest.OnlyMore(t)
	const key, point = "/registry/configmaps/shop/app", "before cm shop/app was deleted"
	a := newArchiveLab(t, 1)
	_, err := a.etcd.Put(t.Context(), key, `{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"app"},"data":{"level":"last"}}`)
	a.check(err)
	a.run(0, "snapshot", "save", "--full", a.dir)
	a.backdate(26 * time.Hour)
	_, err = a.etcd.Delete(t.Context(), key)
	a.check(err)
	a.put("before-the-snapshot", "")
	a.follow("--interval", "1s", "--keep", "1")
	a.awaitLine("Saved and verified", 1)
	a.put("after-the-snapshot", "")
	a.awaitCopy()
	a.check(errors.Join(a.follower.Process.Signal(syscall.SIGTERM), a.follower.Wait()))
	stopped := time.Now().Unix()
	a.await("a second that names no snapshot yet", func() bool { return time.Now().Unix() > stopped })
	a.run(0, "snapshot", "save", "--keep", "1", a.dir) // The follower may have been stopped before it had deleted anything.
	a.requireText(a.run(0, "snapshot", "get", a.dir, "cm", "shop/app", "--until", point), "level: last")

	a.requireText(a.run(3, "plan", "restore", "--snapshot", a.dir, "--until", point), "BLOCKED restore-while-quorum", "Deleted "+a.home)
	a.requireIntermediates(0)

	a.check(a.Break(t.Context(), "blank-machine", "master-1"))
	a.requireText(a.run(3, "rebuild", a.dir), "Newest full backup:", "has newer data", "Deleted "+a.home)
	a.requireIntermediates(0)
	a.run(0, "plan", "rebuild", "--snapshot", a.dir, "--replay", "--out", "plan.json")
	a.requireIntermediates(3) // The snapshot, its expiry, and the node's archive.
	apply, said := a.buildCommand("apply", "plan.json", "--confirm=nova-lab"), &shared{}
	apply.Stdout, apply.Stderr = said, said
	a.check(apply.Start())
	a.await("the first step", func() bool { return strings.Contains(said.String(), "Step 1 of") })
	a.check(apply.Process.Signal(os.Interrupt))
	if err := apply.Wait(); err == nil {
		t.Fatalf("the run was not stopped:\n%s", said)
	}
	marker := a.requireIntermediates(3)[2]
	a.check(os.WriteFile(marker, regexp.MustCompile(`"expires":"\d+`).ReplaceAll([]byte(read(t, marker)), []byte(`"expires":"2020`)), 0o600))
	a.run(0, "diagnose") // A run that can be resumed keeps its files, although they have expired.
	a.requireIntermediates(3)
	runs, err := filepath.Glob(filepath.Join(a.home, "novatui", "runs", "2*"))
	a.check(err)
	a.run(0, "resume", filepath.Base(runs[0]))
	a.requireKeys(2)
	a.requireIntermediates(0)
	a.requireText(a.run(3, "apply", "plan.json", "--confirm=nova-lab"), "does not exist", "plan again from the original backup")
	if labtest.Full() { // A rollback needs none of the deleted files.
		a.run(0, "rollback", filepath.Base(runs[0]), "--confirm=nova-lab", "--override", "rollback-serving=rollback-serving nova-lab",
			"--override", "rollback-writes=rollback-writes nova-lab")
	}
}
