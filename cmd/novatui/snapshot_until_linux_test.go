package main

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/novatui/novatui/test/testkit/labtest"
)

// TestUntilReadsAnArchive: with a WAL archive, a deleted object comes back without the cluster. Ctrl-C leaves no file.
func TestUntilReadsAnArchive(t *testing.T) {
	labtest.OnlyFull(t)
	const key, point = "/registry/configmaps/shop/app", "before cm shop/app was deleted"
	a := newArchiveLab(t, 1)
	a.follow("--interval", "1s")
	_, err := a.etcd.Put(t.Context(), key, `{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"app"},"data":{"level":"last"}}`)
	a.check(err)
	for range 20 { // The replay must last long enough to be interrupted.
		a.put("large", strings.Repeat("x", 1<<20))
	}
	_, err = a.etcd.Delete(t.Context(), key)
	a.check(err)
	a.awaitCopy()
	a.check(errors.Join(a.follower.Process.Signal(syscall.SIGTERM), a.follower.Wait()))

	get := []string{"snapshot", "get", a.dir, "cm", "shop/app", "--until", point}
	listTemporary := func() []string {
		found, _ := filepath.Glob(filepath.Join(a.home, "novatui", "saved", "*"))
		return found
	}
	interrupted := a.buildCommand(get...)
	a.check(interrupted.Start())
	a.await("a temporary directory", func() bool { return len(listTemporary()) > 0 })
	a.check(interrupted.Process.Signal(os.Interrupt))
	if err := interrupted.Wait(); interrupted.ProcessState.ExitCode() != exitInterrupted || len(listTemporary()) > 0 {
		t.Errorf("after Ctrl-C: %v, and %q is left", err, listTemporary())
	}

	a.check(a.Break(t.Context(), "dead-node", "master-1"))
	a.requireText(a.run(0, get...), "master-1: the WAL could not be read", "level: last")
	if out, errs, status := run(t, t.TempDir(), get...); status != 0 || !strings.Contains(out, "level: last") {
		t.Errorf("without a cluster file: exit status %d\n%s%s", status, out, errs)
	}
}
