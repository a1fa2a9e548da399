package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/test/testkit/labtest"
	"github.com/novatui/novatui/ui/overlay"
)

// TestSnapshotsTabUndeletesANamespace: back up, delete keys, mark some, and write those as `snapshot get` prints them.
func TestSnapshotsTabUndeletesANamespace(t *testing.T) {
	labtest.OnlyMore(t)
	f := newFaultLab(t)
	dir := t.TempDir()
	t.Chdir(dir)
	s, _, _ := wizardOn(t, f, "--debug")
	s.sees(0, time.Minute, "HEALTHY")
	s.sees(0, time.Minute, "Snapshots")
	s.types("2", "master-1, master-2, master-3") // the lab's own backup, as one row
	mark := s.mark()
	s.types("b", "save the snapshot")
	s.types("y", "Snapshot saved")
	s.sees(mark, time.Minute, "this machine")
	snapshot := findPrivateFile(t, filepath.Join(dir, "*"))

	const script = `set -ea; . "$1/etc/etcd.env"; set +a; PATH=$1/opt/etcd:$PATH
etcdctl del --prefix /registry/secrets/orders/
etcdctl del --prefix /registry/deployments/orders/
etcdctl put /registry/namespaces/default '{"apiVersion":"v1","kind":"Namespace","metadata":{"name":"default","labels":{"QQQ":"ZZZ"}}}'`
	if out, err := exec.CommandContext(t.Context(), "sh", "-c", script, "sh", f.NodeRoot(f.NodeNames()[0])).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	time.Sleep(2 * overlay.Grace) // a sheet that opened by itself drops keys until then
	s.types("\x7f", "b backup")
	s.types("\r", "Changed since")
	s.types("/namespace ~\rjj", "ZZZ") // the live side of the diff
	s.types("\x7f/orders secret -\rjj", "(hidden)")
	s.types("kk ", "marked") // the namespace, which the filter limits to its Secrets
	s.types("w", "kubectl create -f", "Undelete")

	written := read(t, findPrivateFile(t, filepath.Join(f.home, "state", "novatui", "saved", "*.yaml")))
	want, errs, status := run(t, f.home, "snapshot", "get", snapshot, "namespace", "orders")
	secrets := slices.DeleteFunc(strings.Split(want, "---\n"), func(manifest string) bool { return !strings.Contains(manifest, "\nkind: Secret\n") })
	if status != 0 || written != strings.Join(secrets, "---\n") || !strings.Contains(want, "kind: Deployment") {
		t.Fatalf("the wizard wrote %d bytes, and get %d with exit status %d\n%s", len(written), len(want), status, errs)
	}
	tokens := regexp.MustCompile(`(?m)^  token: (\S{16})`).FindAllStringSubmatch(written, -1)
	if len(tokens) == 0 {
		t.Fatal("no Secret was written")
	}
	shown := s.drawn(0) + read(t, findPrivateFile(t, filepath.Join(f.home, "state", "novatui", "debug", "*")))
	for _, token := range tokens {
		if strings.Contains(shown, token[1]) {
			t.Errorf("a Secret's value is on the screen or in the debug log: %s", token[1])
		}
	}
	// The masked Secret is no access, and get has read a local file, which belongs to no cluster.
	events, _, _ := run(t, f.home, "events", "--cluster", f.file)
	if strings.Count(events, `"action":"backup"`) != 1 || strings.Count(events, `"action":"secret-read"`) != 1 {
		t.Errorf("want one event for the backup, and one for the file:\n%s", events)
	}
}

// TestSnapshotsTabUndeletesAVersion: a Secret that no snapshot has comes back from the WALs, as it was last.
func TestSnapshotsTabUndeletesAVersion(t *testing.T) {
	labtest.OnlyFull(t)
	f := newFaultLab(t)
	t.Chdir(t.TempDir())
	if _, errs, status := run(t, f.home, "snapshot", "save", "--cluster", f.file); status != 0 {
		t.Fatal(errs)
	}
	const script = `set -ea; . "$1/etc/etcd.env"; set +a; PATH=$1/opt/etcd:$PATH
for value in planted-first planted-last; do
	etcdctl put /registry/secrets/orders/late '{"apiVersion":"v1","kind":"Secret","data":{"password":"'$value'"}}'
done
etcdctl del /registry/secrets/orders/late`
	if out, err := exec.CommandContext(t.Context(), "sh", "-c", script, "sh", f.NodeRoot(f.NodeNames()[0])).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	s, _, _ := wizardOn(t, f, "--debug")
	s.sees(0, time.Minute, "HEALTHY")
	s.types("2", "this machine", "any point since")
	s.types("H", "History since")
	s.types("jj\r", "created", "modified", "(hidden)")
	s.types("w", "kubectl create -f", "--until")

	if written := read(t, findPrivateFile(t, filepath.Join(f.home, "state", "novatui", "saved", "*"))); !strings.Contains(written, "planted-last") {
		t.Errorf("the wizard wrote:\n%s", written)
	}
	if shown := s.drawn(0) + read(t, findPrivateFile(t, filepath.Join(f.home, "state", "novatui", "debug", "*"))); strings.Contains(shown, "planted") {
		t.Error("a Secret's value is on the screen or in the debug log")
	}
}

// TestSnapshotsTabRestoresALocalBackup: R plans a restore that uploads the file.
func TestSnapshotsTabRestoresALocalBackup(t *testing.T) {
	labtest.OnlyMore(t)
	f := newFaultLab(t)
	t.Chdir(t.TempDir())
	if _, errs, status := run(t, f.home, "snapshot", "save", "--cluster", f.file); status != 0 {
		t.Fatal(errs)
	}
	s, _, _ := wizardOn(t, f)
	s.sees(0, time.Minute, "HEALTHY")
	s.types("2", "this machine")
	s.types("R", "PLAN", "Upload the snapshot")
}

// findPrivateFile returns the only file that matches a pattern, which must have the mode 0600.
func findPrivateFile(t *testing.T, pattern string) string {
	t.Helper()
	found, _ := filepath.Glob(pattern)
	if len(found) != 1 {
		t.Fatalf("%s matches %q", pattern, found)
	}
	if info, err := os.Stat(found[0]); err != nil || info.Mode().Perm() != 0o600 {
		t.Fatalf("%s: %v, %v", found[0], info, err)
	}
	return found[0]
}
