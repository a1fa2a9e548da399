package suite_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/novatui/novatui/e2e/suite"
	"github.com/novatui/novatui/lab/labtest"
)

// TestRestoreFromKopia: where only Velero's backups of the masters are left, the commands of
// docs/snapshots.md, "Fetching a backup", bring everybody's data back.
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

	u.run(t, `kopia repository connect filesystem --readonly --path="$1"`, repository)
	id := u.find(t, filepath.Base(path))
	streamed := filepath.Join(t.TempDir(), filepath.Base(path))
	u.run(t, `kopia show "$1" > "$2" && novatui snapshot verify "$2"`, id, streamed)
	put := u.run(t, `kopia show "$1" | novatui --cluster "$2" snapshot put - "$3"`, id, filepath.Join(w.dir, "novatui.yaml"), archive)
	if put != archive+"\n" {
		t.Errorf("snapshot put says that the copy lies at %q, want %q", put, archive)
	}
	u.run(t, `kopia repository disconnect`)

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

func (u kopiaUser) run(t *testing.T, script string, args ...string) string {
	t.Helper()
	a := u.w.exec(t.Context(), "sh", u.env, append([]string{"-c", script, "sh"}, args...)...)
	if a.Exit != 0 {
		t.Fatalf("%s\nexit %d\n%s\n%s", script, a.Exit, a.Stdout, a.Stderr)
	}
	return string(a.Stdout)
}

// backUp makes a repository as Velero has it: one backup a master under a name that tells only the
// pod, and etcd's snapshot in a single one of them.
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
		if i == 1 {
			u.run(t, `cp "$1" "$2"`, snapshot, volume)
		}
		u.run(t, `kopia snapshot create "$1" \
			--override-source="default@default:/host_pods/$2/volumes/kubernetes.io~empty-dir/backup-volume"`, volume, "pod-of-"+node)
	}
	u.run(t, `kopia repository disconnect`)
	return repository
}

// find looks through all backups for a file, as a person does who reads what kopia prints, and
// gives the id of its content.
func (u kopiaUser) find(t *testing.T, name string) string {
	t.Helper()
	list := u.run(t, `kopia snapshot list --all`)
	for _, word := range strings.Fields(list) {
		if len(word) != len("k")+32 || word[0] != 'k' {
			continue
		}
		for line := range strings.Lines(u.run(t, `kopia ls -l "$1"`, word)) {
			// Mode, size, day, time, zone, id, name.
			if f := strings.Fields(line); len(f) == 7 && f[6] == name {
				return f[5]
			}
		}
	}
	t.Fatalf("%s is in no backup of\n%s", name, list)
	return ""
}
