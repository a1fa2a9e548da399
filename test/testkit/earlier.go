package testkit

import (
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
)

// The earlier versions whose stored data and manual must keep working.
const (
	// OldestPromised is the first version with a promise of compatibility (docs/reference/promises.md). It stored
	// runs, but had no backups, WAL archives or bundles.
	OldestPromised = "cd9cfaa"
	// LastRelease is the version that users upgrade from.
	LastRelease = "6f5441b7"
)

// ExportCommit writes the files of an earlier commit, or only some of its paths, to a temporary directory.
func ExportCommit(t testing.TB, commit string, paths ...string) (dir string) {
	t.Helper()
	dir = t.TempDir()
	const script = `dir=$1; shift; git -C "$(git rev-parse --show-toplevel)" archive "$@" | tar -x -C "$dir"`
	export := exec.CommandContext(t.Context(), "sh", append([]string{"-ec", script, "sh", dir, commit}, paths...)...) //nolint:gosec // The test names them.
	if out, err := export.CombinedOutput(); err != nil {
		t.Fatalf("exporting %s, which needs the whole git history: %v\n%s", commit, err, out)
	}
	return dir
}

// BuildCommit returns the novatui of an earlier commit, with the points at which a test can kill it. The build takes
// minutes, so it is kept in the user's cache, and tests that run side by side wait for the first one.
func BuildCommit(t testing.TB, commit string) string {
	t.Helper()
	cache, err := os.UserCacheDir()
	Must(t, err)
	dir := filepath.Join(cache, "novatui", "commit-"+commit)
	Must(t, os.MkdirAll(dir, 0o700))
	lock, err := os.Open(dir) //nolint:gosec // It is in the cache.
	Must(t, err)
	defer lock.Close()
	Must(t, syscall.Flock(int(lock.Fd()), syscall.LOCK_EX)) //nolint:gosec // A descriptor fits.

	program := filepath.Join(dir, "novatui")
	if _, err := os.Stat(program); err == nil {
		return program
	}
	// Without -trimpath, Go's cache would miss in every new directory.
	build := exec.CommandContext(t.Context(), "go", "build", "-trimpath", "-tags", "faultpoints", "-o", program+".new", "./cmd/novatui") //nolint:gosec // It is in the cache.
	build.Dir, build.Env = ExportCommit(t, commit), append(os.Environ(), "CGO_ENABLED=0")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("building %s: %v\n%s", commit, err, out)
	}
	Must(t, os.Rename(program+".new", program))
	return program
}
