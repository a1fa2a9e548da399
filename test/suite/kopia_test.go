package suite_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// TestRestoreFromKopia: where only Velero's backups of the masters are left, snapshot fetch
// and a restore bring everybody's data back.
func TestRestoreFromKopia(t *testing.T) {
	labtest.OnlyMore(t)
	if _, err := exec.LookPath("kopia"); err != nil {
		t.Skip("skipped because kopia is not installed")
	}
	t.Parallel()
	w := quick(t)
	archive, _, err := w.Snapshot(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	_, path, _ := strings.Cut(archive, ":")
	u := kopiaUser{w: w, env: []string{
		"PATH=" + filepath.Dir(programs.lab) + string(os.PathListSeparator) + os.Getenv("PATH"),
		"XDG_CACHE_HOME=" + t.TempDir(), "KOPIA_PASSWORD=of the repository", "KOPIA_CHECK_FOR_UPDATES=false",
	}}
	repository := u.backUp(t, path)
	lost := named(t, "lose-all")
	before := lost.Break(t, w)
	// From here on, the repository has the only copy. It comes back to the same place, where the
	// proof looks for the archive; the keys in the original have been read already.
	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}

	u.fetches(t, repository, archive)

	plan := filepath.Join(t.TempDir(), "plan.json")
	if a := w.Novatui(t.Context(), nil, "plan", "restore", "--snapshot", archive, "--out", plan); a.Exit != 0 {
		t.Fatalf("exit %d\n%s\n%s", a.Exit, a.Stdout, a.Stderr)
	}
	suite.Apply(t, w, nil, plan)
	lost.Proved(t, w, before)
}

// kopiaUser types commands into a shell that has kopia and novatui, and folders of its own for what
// kopia keeps.
type kopiaUser struct {
	w   *labWorld
	env []string
}

func (u kopiaUser) try(t *testing.T, script string, args ...string) suite.Answer {
	return u.w.exec(t.Context(), "sh", u.env, append([]string{"-c", script, "sh"}, args...)...)
}

func (u kopiaUser) run(t *testing.T, script string, args ...string) string {
	t.Helper()
	a := u.try(t, script, args...)
	if a.Exit != 0 {
		t.Fatalf("%s\nexit %d\n%s\n%s", script, a.Exit, a.Stdout, a.Stderr)
	}
	return string(a.Stdout)
}

// tornSnapshot is newer than the sound one, and cut off.
const tornSnapshot = "etcd_snapshot_nova-v6.0.1_k8s-v1.27.11_2099-06-11_111549.db.tar.gz"

// backUp makes a repository as Velero has it: one backup a master under a name that tells only the
// pod, and etcd's snapshot in a single one of them. The last one has a snapshot that is cut off.
func (u kopiaUser) backUp(t *testing.T, snapshot string) (repository string) {
	t.Helper()
	repository = filepath.Join(t.TempDir(), "repository")
	// Real snapshots are larger than the pieces in which kopia keeps a file, and have another kind of
	// id for that reason. Small pieces give the lab's snapshot such an id too.
	u.run(t, `kopia repository create filesystem --path="$1" --object-splitter=FIXED-128K \
		--override-username=default --override-hostname=default`, repository)
	for i, node := range u.w.nodes {
		volume := t.TempDir()
		if err := os.WriteFile(filepath.Join(volume, "kubernetes.tar.gz"), []byte(node), 0o600); err != nil {
			t.Fatal(err)
		}
		switch i {
		case 1:
			u.run(t, `cp "$1" "$2"`, snapshot, volume)
		case 2:
			u.run(t, `head -c 2000 "$1" > "$2"`, snapshot, filepath.Join(volume, tornSnapshot))
		}
		u.run(t, `kopia snapshot create "$1" \
			--override-source="default@default:/host_pods/$2/volumes/kubernetes.io~empty-dir/backup-volume"`, volume, "pod-of-"+node)
	}
	u.run(t, `kopia repository disconnect`)
	return repository
}

// fetches brings the only sound snapshot of a repository to NODE:PATH, after what goes wrong on the way there.
func (u kopiaUser) fetches(t *testing.T, repository, to string) {
	t.Helper()
	const fetch = `novatui --cluster "$1" snapshot fetch "$2" `
	name, scratch, stored := filepath.Base(to), t.TempDir(), u.run(t, `ls -lR "$1"`, repository)
	u.env = append(u.env, "TMPDIR="+scratch)
	args := []string{filepath.Join(u.w.dir, "novatui.yaml"), repository, to, name}
	if list := u.run(t, fetch+`-o json`, args...); strings.Count(list, `"name"`) != 2 || strings.Index(list, tornSnapshot) > strings.Index(list, name) {
		t.Errorf("the list is not the two snapshots, the newest first:\n%s", list)
	}
	for script, want := range map[string]string{
		`KOPIA_PASSWORD=wrong ` + fetch:              "wrong repository password",
		fetch + `--before '2020-01-01 10:00:00 UTC'`: "no etcd snapshot from before",
		`novatui snapshot fetch "$TMPDIR"`:           "found no repository",
		fetch + `master-9`:                           "master-9",
		fetch + `"$3"`:                               "For older snapshots add",
	} {
		if a := u.try(t, script, args...); a.Exit != 1 || !strings.Contains(strings.Join(strings.Fields(string(a.Stderr)), " "), want) {
			t.Errorf("%s: exit %d, and it should say %q\n%s", script, a.Exit, want, a.Stderr)
		}
	}
	if put := u.run(t, fetch+`"$3" --name "$4"`, args...); put != to+"\n" {
		t.Errorf("the copy lies at %q, want %q", put, to)
	}
	u.run(t, fetch+`"$TMPDIR/" --name "$4" && cmp "$TMPDIR/$4" "${3#*:}"`, args...)
	if left, _ := filepath.Glob(scratch + "/.novatui-*"); len(left) > 0 {
		t.Errorf("left behind: %v", left)
	}
	if now := u.run(t, `ls -lR "$1"`, repository); now != stored {
		t.Errorf("the repository was changed:\n%s", now)
	}
}
