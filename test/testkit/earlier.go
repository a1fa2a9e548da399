package testkit

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// BuildCommit builds the novatui of an earlier commit, with the points at which a test can kill it, and returns its path.
func BuildCommit(t testing.TB, commit string) string {
	t.Helper()
	dir := t.TempDir()
	// Without -trimpath, the build cache would miss in every new directory.
	build := exec.CommandContext(t.Context(), "sh", "-ec", `
		git -C "$(git rev-parse --show-toplevel)" archive "$1" | tar -x -C "$2"
		cd "$2" && go build -trimpath -tags faultpoints -o novatui ./cmd/novatui`, "sh", commit, dir)
	build.Env = append(os.Environ(), "CGO_ENABLED=0")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("building %s: %v\n%s", commit, err, out)
	}
	return filepath.Join(dir, "novatui")
}
