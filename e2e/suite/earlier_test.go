package suite_test

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/novatui/novatui/e2e/suite"
	"github.com/novatui/novatui/lab/labtest"
)

// earlier are the versions whose runs must be finished by this one: the first whose formats are promised
// (docs/reference/promises.md, "Compatibility"), and the release before it.
var earlier = []string{"38e4429", "cd9cfaa"}

// upgraded is a lab whose operator plans and begins a repair with an earlier version, and does everything
// else with this one.
type upgraded struct {
	*labWorld
	before string // the earlier program
}

func (u upgraded) Novatui(ctx context.Context, env []string, args ...string) suite.Answer {
	if args[0] != "plan" && args[0] != "apply" {
		return u.labWorld.Novatui(ctx, env, args...)
	}
	return u.exec(ctx, u.before, env, append([]string{"--cluster", filepath.Join(u.dir, "novatui.yaml")}, args...)...)
}

// TestEarlierVersionsAreFinished: people upgrade in the middle of trouble. A repair that an earlier version
// began, and in which it was killed, is finished by this one, from five moments of each procedure.
func TestEarlierVersionsAreFinished(t *testing.T) {
	labtest.OnlyFull(t)
	const moments = 5
	for _, commit := range earlier {
		before := programOf(t, commit)
		for _, name := range []string{"stop", "corrupt-db", "lose-all", "lose-quorum"} {
			t.Run(commit+" "+name, func(t *testing.T) {
				t.Parallel()
				w, c := upgraded{quick(t), before}, named(t, name)
				for i := range moments {
					keys := c.Break(t, w)
					file := suite.Plan(t, w, suite.Diagnose(t, w))
					points := slices.DeleteFunc(suite.Boundaries(t, file), func(p string) bool { return p == "step-done:prove" })
					point := points[i*(len(points)-1)/(moments-1)]
					if !suite.KillAndResume(t, w, file, point) {
						t.Errorf("it never came by %s", point)
					}
					c.Proved(t, w, keys)
				}
			})
		}
	}
}

// programOf builds the program of a commit.
func programOf(t *testing.T, commit string) string {
	t.Helper()
	dir := t.TempDir()
	build := exec.Command("sh", "-ec", `
		git -C "$(git rev-parse --show-toplevel)" archive "$1" | tar -x -C "$2"
		cd "$2" && go build -tags faultpoints -o "$2/novatui" ./cmd/novatui`, "sh", commit, dir)
	build.Env = append(os.Environ(), "CGO_ENABLED=0")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("building %s: %v\n%s", commit, err, out)
	}
	return filepath.Join(dir, "novatui")
}
