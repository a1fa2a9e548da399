package suite_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// localLab is a lab whose only backups are in a directory of the operator.
type localLab struct {
	*labWorld
	t *testing.T
	// saved is what snapshot save wrote, and archive the lab's own backup, which is older.
	saved, archive string
	plan           string
}

func newLocalLab(t *testing.T) localLab {
	t.Helper()
	dir, err := filepath.EvalSymlinks(t.TempDir())
	l := localLab{labWorld: quick(t), t: t, archive: filepath.Join(t.TempDir(), "old.tar.gz"), plan: filepath.Join(t.TempDir(), "plan.json")}
	l.check(err)
	l.saved = strings.TrimSpace(string(l.does(t, 0, "snapshot", "save", dir).Stdout))
	onNodes, _ := filepath.Glob(filepath.Join(l.dir, "*", "tmp", "etcd_snapshot_*"))
	for _, file := range onNodes {
		l.check(os.Rename(file, l.archive))
	}
	return l
}

func (l localLab) check(errs ...error) {
	l.t.Helper()
	testkit.Must(l.t, errs...)
}

// says runs novatui, which must end with a status and print a text.
func (l localLab) says(exit int, want string, args ...string) {
	l.t.Helper()
	a := l.does(l.t, exit, args...)
	if got := strings.Join(strings.Fields(string(a.Stdout)+" "+string(a.Stderr)), " "); !strings.Contains(got, want) {
		l.t.Fatalf("%s does not say %q:\n%s\n%s", args, want, a.Stdout, a.Stderr)
	}
}

func (l localLab) applyUntil(point string) {
	l.t.Helper()
	if a := l.call(l.t, []string{"NOVATUI_KILL_AT=" + point}, "apply", l.plan, "--confirm", l.Cluster()); !a.WasKilled() {
		l.t.Fatalf("not killed at %s: exit %d\n%s\n%s", point, a.Exit, a.Stdout, a.Stderr)
	}
}

func (l localLab) readRecommendation() (snapshot, why string) {
	l.t.Helper()
	var d struct {
		Recommended struct{ Snapshot, Why string }
	}
	l.check(json.Unmarshal(l.call(l.t, nil, "diagnose", "-o", "json").Stdout, &d))
	return d.Recommended.Snapshot, d.Recommended.Why
}

// TestRestoreFromTheSavedDirectory: the diagnosis finds what snapshot save wrote, apply refuses another file, and a
// killed run does not need the file once the nodes have it.
func TestRestoreFromTheSavedDirectory(t *testing.T) {
	labtest.OnlyFull(t)
	t.Parallel()
	l, lost := newLocalLab(t), suite.Case{Fault: "lose-all"}
	before := lost.Break(t, l)
	snapshot, why := l.readRecommendation()
	if snapshot != "@local:"+l.saved || !strings.Contains(why, "on this machine") {
		t.Fatalf("recommended %q: %s", snapshot, why)
	}
	l.does(t, 0, "plan", "restore", "--snapshot", snapshot, "--out", l.plan)
	if staged, _ := filepath.Glob(filepath.Join(l.dir, "*/var/lib/novatui/2*")); len(staged) > 0 {
		t.Errorf("planning wrote %s", staged)
	}

	kept := filepath.Join(t.TempDir(), "kept")
	l.check(os.Rename(l.saved, kept), os.Rename(l.archive, l.saved))
	l.says(3, "was modified", "apply", l.plan, "--confirm", l.Cluster())
	l.check(os.Rename(kept, l.saved))

	l.applyUntil("step-intent:prepare/master-1")
	l.check(os.Remove(l.saved))
	l.does(t, 0, "resume")
	lost.Proved(t, l, before)
}

// TestLocalSnapshotsMeetTheGuards: a file of the operator is refused for what one on a node would be.
func TestLocalSnapshotsMeetTheGuards(t *testing.T) {
	labtest.OnlyFull(t)
	t.Parallel()
	l, other := newLocalLab(t), newLocalLab(t)
	restore := func(path string) []string { return []string{"plan", "restore", "--snapshot", path} }
	l.says(3, "--override 'restore-while-quorum=", restore(l.saved)...)
	l.says(3, "--override 'newer-data-exists=", restore(l.archive)...)

	suite.Case{Fault: "lose-all"}.Break(t, l)
	l.says(0, l.saved+", which leads to newer data", restore(l.archive)...)
	l.says(3, "--override 'snapshot-ours=", restore(other.saved)...)
	l.says(2, "does not exist", restore("@local:"+l.saved+".absent")...)
	l.says(2, "no intact snapshot", restore(t.TempDir())...)

	dir := filepath.Dir(l.saved)
	l.check(os.Rename(other.saved, filepath.Join(dir, "etcd_snapshot_other.db")))
	l.says(0, "Snapshot: "+l.saved, restore(dir)...)
	if snapshot, _ := l.readRecommendation(); snapshot != "@local:"+l.saved {
		t.Errorf("recommended %q beside a newer snapshot of another cluster", snapshot)
	}

	content, err := os.ReadFile(l.saved)
	content[len(content)-1] ^= 1
	corrupt := filepath.Join(dir, "etcd_snapshot_corrupt.db")
	l.check(err, os.WriteFile(corrupt, content, 0o600))
	l.says(3, "checksum mismatch", restore(corrupt)...)
	l.says(2, "the newest backup, "+corrupt, restore(dir)...)

	l.check(os.Chmod(l.saved, 0o666))
	l.says(3, "--override 'snapshot-trusted=", restore(l.saved)...)

	l.check(os.RemoveAll(dir))
	if snapshot, why := l.readRecommendation(); snapshot != "" || !strings.Contains(why, "saved to "+dir) || !strings.Contains(why, "--snapshot FILE") {
		t.Errorf("without the directory it recommends %q: %s", snapshot, why)
	}
}

// TestUploadIsResumedAndRolledBack: a run stops for a file that is missing or changed, and can be rolled back from
// there and from after the swap. An archive is restored by a run that is killed at every boundary.
func TestUploadIsResumedAndRolledBack(t *testing.T) {
	labtest.OnlyFull(t)
	t.Parallel()
	l, lost := newLocalLab(t), suite.Case{Fault: "lose-all"}
	archived, err := suite.ArchivedKeys(l.archive)
	l.check(err)
	lost.Break(t, l)
	before := l.look(t)
	l.does(t, 0, "plan", "restore", "--snapshot", l.saved, "--out", l.plan)
	l.applyUntil("step-intent:upload/master-1")
	kept := filepath.Join(t.TempDir(), "kept")
	l.check(os.Rename(l.saved, kept))
	l.says(4, "does not exist on this machine", "resume")
	l.check(os.WriteFile(l.saved, []byte("other content"), 0o600))
	l.says(4, "has changed since the plan", "resume")
	l.undo(t, l.last(t, "restore").ID, before)

	l.does(t, 0, "plan", "restore", "--snapshot", kept, "--out", l.plan)
	l.applyUntil("step-done:place/master-2")
	l.check(os.Remove(kept))
	l.undo(t, l.last(t, "restore").ID, before)

	for _, newer := range []string{"*/var/lib/novatui/*/snapshot.db", "*/var/lib/etcd.novatui-*"} { // A restore would prefer them.
		found, _ := filepath.Glob(filepath.Join(l.dir, newer))
		for _, path := range found {
			l.check(os.RemoveAll(path))
		}
	}
	l.does(t, 0, "plan", "restore", "--snapshot", l.archive, "--out", l.plan)
	suite.KillAgainAndAgain(t, l, l.plan)
	lost.Proved(t, l, archived)
}
