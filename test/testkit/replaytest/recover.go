package replaytest

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// recovery is what is read of novatui/recover/v1.
type recovery struct {
	Method, Path string
	Revision     int64
	Notes        []string
	Loss         struct{ Kind string }
	Restore      struct{ Command string }
}

// recoverer runs `snapshot recover` as a user does.
type recoverer struct {
	t                 *testing.T
	novatui, programs string
}

func (r recoverer) run(args ...string) (stdout []byte, stderr string, status int) {
	var said strings.Builder
	cmd := exec.CommandContext(r.t.Context(), r.novatui, append([]string{"snapshot", "recover", "--lang", "en"}, args...)...) //nolint:gosec // The program under test.
	cmd.Stderr = &said
	stdout, _ = cmd.Output() // The status tells.
	return stdout, strings.Join(strings.Fields(said.String()), " "), cmd.ProcessState.ExitCode()
}

// requireResult takes any method or kind of loss for "".
func (r recoverer) requireResult(method, loss string, args ...string) (made recovery) {
	r.t.Helper()
	stdout, stderr, status := r.run(append(args, "-o", "json", "--out", filepath.Join(r.t.TempDir(), "new one.db"))...)
	if json.Unmarshal(stdout, &made) != nil || status != 0 || made.Method != cmp.Or(method, made.Method) || made.Loss.Kind != cmp.Or(loss, made.Loss.Kind) {
		r.t.Fatalf("%q: want %q with the loss %q, got status %d: %s\n%s", args, method, loss, status, stderr, stdout)
	}
	return made
}

func (r recoverer) requireNote(text string, args ...string) {
	r.t.Helper()
	if made := r.requireResult("", "unknown", args...); !strings.Contains(strings.Join(made.Notes, "\n"), text) {
		r.t.Errorf("%q: no note says %q: %+v", args, text, made)
	}
}

func (r recoverer) requireRefusal(wantStatus int, text string, args ...string) {
	r.t.Helper()
	dir := r.t.TempDir()
	_, stderr, status := r.run(append([]string{"--out", filepath.Join(dir, "new.db")}, args...)...)
	if left, _ := os.ReadDir(dir); status != wantStatus || !strings.Contains(stderr, text) || len(left) > 0 {
		r.t.Errorf("%q: want status %d and %q, got %d and the files %v: %s", args, wantStatus, text, status, left, stderr)
	}
}

// serve runs the printed command with the member's flags, as its text says, and compares what that etcd serves.
func (r recoverer) serve(made recovery, want state) *workload {
	r.t.Helper()
	w := &workload{cluster: &cluster{t: r.t, programs: r.programs}, random: rand.New(rand.NewPCG(0, 0))} //nolint:gosec // It picks the only member.
	m := w.defineMember()
	m.dir = strings.TrimSuffix(made.Path, ".db") + ".etcd"
	r.runShell(fmt.Sprintf(`"$1"/%s --name %s --initial-cluster %[2]s=%[3]s --initial-advertise-peer-urls %[3]s`, made.Restore.Command, m.name, m.peerURL), r.programs)
	w.start(m, "new")
	w.reconnect()
	got := w.readState(0)
	if compareKeys(r.t, made.Method, got.keys, want.keys); got.revision > want.revision != hasKubernetes(want) {
		r.t.Errorf("%s leads from revision %d to %d", made.Restore.Command, want.revision, got.revision)
	}
	return w
}

func (r recoverer) runShell(script string, args ...string) string {
	r.t.Helper()
	out, err := exec.CommandContext(r.t.Context(), "sh", append([]string{"-ec", script, "sh"}, args...)...).CombinedOutput() //nolint:gosec // The test's own.
	if err != nil {
		r.t.Fatalf("%s: %v\n%s", script, err, out)
	}
	return string(out)
}

const kubeSystem = "/registry/namespaces/kube-system"

func hasKubernetes(s state) bool {
	return slices.ContainsFunc(s.keys, func(line string) bool { return strings.HasPrefix(line, kubeSystem) })
}

func (w *workload) putKeys(prefix string, count int) state {
	for i := range count {
		w.retry("writing", func(ctx context.Context) error {
			_, err := w.root.Put(ctx, fmt.Sprint(prefix, i%20), fmt.Sprint(prefix, i))
			return err
		})
	}
	return w.readState(0)
}

// CompareRecover runs `snapshot recover` on the files of the etcd in a directory of programs. That version's own tool
// restores the result of each method.
func CompareRecover(t *testing.T, novatui, programs string) {
	r := recoverer{t, novatui, programs}
	first := startAlone(t, programs, rand.New(rand.NewPCG(0, 0)), "") //nolint:gosec // It picks the only member.
	early, old := first.putKeys("/service/a", 30), first.putKeys("/service/b", 30)
	oldBackup := first.saveSnapshot().Path // It commits etcd's version.
	first.members[0].kill()
	oldDir := first.members[0].dir
	r.checkFirstHistory(oldDir, early, old)
	r.checkNewIDs(oldDir)

	second := r.serve(r.requireResult("replay", "none", oldDir, "--stopped"), old)
	dir := second.members[0].dir
	if _, err := os.Stat(filepath.Join(programs, "etcdutl")); err == nil { // Debian's 3.4 cannot bump the revision.
		second.retry("writing kube-system", func(ctx context.Context) error {
			_, err := second.root.Put(ctx, kubeSystem, `{"metadata":{"name":"kube-system","uid":"1","creationTimestamp":"2026-01-31T10:00:00Z"}}`)
			return err
		})
	}
	second.putKeys("/service/c", 30)
	backup := second.saveSnapshot().Path
	r.checkRunning(second)
	want := second.putKeys("/service/d", 30)
	second.saveSnapshot()
	second.members[0].kill()
	wal, db := filepath.Join(dir, "member", "wal"), filepath.Join(dir, "member", "snap", "db")
	r.runShell(`touch "$1"`, oldBackup) // As if it was copied last.
	r.requireResult("", "unknown", oldDir, oldBackup, backup, "--stopped")
	r.checkOtherDatabase(db)
	r.requireNote("could not be applied: ", wal, oldBackup)
	r.requireNote("not used: "+oldBackup, oldBackup, backup)
	r.requireRefusal(3, "Add member/snap/db", wal)
	r.requireRefusal(3, "needs a snapshot from before", dir, "--until", fmt.Sprint(want.revision-5))
	r.requireRefusal(3, "needs a WAL", db, "--until", "5")
	compareKeys(t, "a snapshot and a WAL", readFile(t, r.requireResult("replay", "none", wal, backup, "--stopped").Path), want.keys)
	compareKeys(t, "the newer history", readFile(t, r.requireResult("replay", "", oldDir, dir).Path), want.keys)
	compareKeys(t, "the older history", readFile(t, r.requireResult("replay", "unknown", oldDir, dir, "--history", "2", "--stopped").Path), old.keys)
	r.serve(r.requireResult("replay", "none", dir, "--stopped"), want).members[0].kill()
	r.serve(r.requireResult("copy", "unknown", db, "--stopped"), want).members[0].kill()
	r.requireResult("rescue", "", dir, "--rescue")

	r.runShell(`dd if=/dev/zero of="$1" bs="$2" count=2 conv=notrunc`, db, strconv.Itoa(os.Getpagesize()))
	rescued := r.requireResult("rescue", "unknown", dir)
	r.runShell(`grep -q '^exact.*/service/d1$' "$1".tsv`, rescued.Path)
	r.serve(rescued, want)
}

// checkNewIDs restores a member twice with the same name and address. With the same IDs, old and new members would mix.
func (r recoverer) checkNewIDs(dir string) {
	const restore = `"$1"/%s --name m --initial-cluster m=http://127.0.0.1:1 --initial-advertise-peer-urls http://127.0.0.1:1`
	clusterID := regexp.MustCompile(`"cluster-id": ?"\w+"|to cluster \w+`)
	var ids []string
	for range 2 {
		made := r.requireResult("replay", "none", dir, "--stopped")
		ids = append(ids, clusterID.FindString(r.runShell(fmt.Sprintf(restore, made.Restore.Command), r.programs)))
	}
	if ids[0] == ids[1] {
		r.t.Errorf("two restores have the IDs %q", ids)
	}
}

// checkOtherDatabase passes an intact member with a database of another history, which has a higher revision.
func (r recoverer) checkOtherDatabase(db string) {
	w := startAlone(r.t, r.programs, rand.New(rand.NewPCG(0, 0)), "") //nolint:gosec // It picks the only member.
	want := w.putKeys("/service/e", 10)
	w.saveSnapshot() // It commits.
	w.members[0].kill()
	compareKeys(r.t, "beside another database", readFile(r.t, r.requireResult("replay", "unknown", w.members[0].dir, db, "--stopped").Path), want.keys)
}

// checkFirstHistory takes a stopped member whose WAL begins with the cluster's first entry.
func (r recoverer) checkFirstHistory(dir string, early, last state) {
	// Permissions do not stop root, but any write changes a file's ctime.
	const list = `find "$1" -printf '%p %s %m %C@\n' | sort`
	before := r.runShell(`chmod -R a-w "$1"; `+list, dir)
	defer r.runShell(`chmod -R u+w "$1"`, dir)
	compareKeys(r.t, "only wal/", readFile(r.t, r.requireResult("replay", "unknown", filepath.Join(dir, "member", "wal")).Path), last.keys)
	point, out := fmt.Sprint(early.revision), filepath.Join(r.t.TempDir(), "early.db")
	stdout, stderr, _ := r.run(dir, "--until", point, "--stopped", "--out", out)
	if !bytes.Contains(stdout, []byte("Data loss: 20 objects")) || !bytes.Contains(stdout, []byte("/service/b7")) {
		r.t.Fatalf("--until does not name the discarded keys: %s\n%s", stderr, stdout)
	}
	r.requireRefusal(2, "already exists", dir, "--out", out)
	compareKeys(r.t, "--until", readFile(r.t, out), early.keys)
	r.requireRefusal(2, "must stay unchanged", dir, "--out", filepath.Join(dir, "member", "new.db"))
	r.requireRefusal(2, "no history 2", dir, "--history", "2")
	r.requireRefusal(2, "no usable etcd database", r.t.TempDir())
	r.requireRefusal(3, "earliest point is 2", dir, "--until", "1")
	r.requireRefusal(3, "reach only revision", dir, "--until", "100000")
	if after := r.runShell(list, dir); after != before {
		r.t.Errorf("the input was\n%s\nand is\n%s", before, after)
	}
}

// checkRunning copies a member's files while it is written to, in both orders. Each result must be a state that it had.
func (r recoverer) checkRunning(w *workload) {
	ctx, stop := context.WithCancel(r.t.Context())
	defer stop()
	before, done, copies := w.readState(0), make(chan struct{}), []string{r.t.TempDir(), r.t.TempDir()}
	go func() {
		defer close(done)
		for i := 0; ctx.Err() == nil; i++ {
			_, _ = w.root.Put(r.t.Context(), fmt.Sprint("/busy/", i%20), strconv.Itoa(i)) // What counts is what the member has.
		}
	}()
	r.runShell(`cd "$1"/member; cp snap/db wal/*.wal "$2"; cp wal/*.wal "$3"`, w.members[0].dir, copies[0], copies[1])
	w.saveSnapshot() // It commits, so the database gets ahead of that WAL.
	r.runShell(`cp "$1"/member/snap/db "$2"`, w.members[0].dir, copies[1])
	stop()
	<-done
	for _, dir := range append(copies, w.members[0].dir) {
		made := r.requireResult("", "unknown", dir)
		if made.Method == "rescue" { // A commit has torn the copy, which is rare. The report then says what is exact.
			continue
		}
		if compareKeys(r.t, "a running member", readFile(r.t, made.Path), w.readState(made.Revision).keys); made.Revision < before.revision {
			r.t.Errorf("revision %d was acknowledged before the copy, and the result has %d", before.revision, made.Revision)
		}
	}
}
