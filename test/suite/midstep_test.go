package suite_test

import (
	"context"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/novatui/novatui/test/chaos"
	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// TestKilledInTheMiddle kills novatui in the middle of every step of five repairs. A sample has each kind of step of each procedure.
func TestKilledInTheMiddle(t *testing.T) {
	labtest.OnlyFull(t)
	names := []string{"stop", "stop two", "corrupt-db", "lose-quorum", "lose-all"}
	for _, name := range labtest.ChooseCases(t, names, func(name string) []string { return []string{named(t, name).Procedure} }) {
		t.Run(name, func(t *testing.T) {
			labtest.MarkStandalone(t)
			t.Parallel()
			var w *labWorld
			start := func(t *testing.T) chaos.Cluster {
				if w != nil { // It would run until the end of the test that has started it.
					w.takeDown()
				}
				w = quick(t)
				return w
			}
			chaos.MidStepKills{Case: named(t, name), Start: start, Seed: 5, FindTrait: suite.FindStepKind}.Run(t)
		})
	}
}

// Command implements chaos.Cluster.
func (w *labWorld) Command(ctx context.Context, env []string, args ...string) *exec.Cmd {
	return w.prepare(ctx, w.operator, env, append([]string{"--cluster", filepath.Join(w.dir, "novatui.yaml")}, args...)...)
}
