package suite_test

import (
	"errors"
	"testing"

	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// TestRestoreBesideWriters: API servers write as soon as etcd answers. The proof
// of a restore speaks of the data that it restored, and does not fail for what
// was written since.
func TestRestoreBesideWriters(t *testing.T) {
	labtest.OnlyFull(t)
	t.Parallel()
	w := quick(t)
	named(t, "lose-all").Break(t, w)
	plan := suite.Plan(t, w, suite.Diagnose(t, w))
	// The restore is held before its proof, or it might end before anything is written.
	wake := w.frozen(t, "step-done:wait/"+w.nodes[0], plan)
	written := suite.Keys{Prefix: "/registry/", Through: w.nodes[:1], Dial: w.client, Limit: suite.Limit}.Beside(t, func() {
		testkit.WaitFor(t, suite.Limit, "20 acknowledged writes", func() error {
			keys, err := w.Keys(t.Context(), w.nodes[0])
			if err == nil && keys["/registry/beside/000020"] == "" {
				return errors.New("the 21st key is missing")
			}
			return err
		})
		if a := wake(); a.Exit != 0 {
			t.Fatalf("apply: exit %d\n%s\n%s", a.Exit, a.Stdout, a.Stderr)
		}
	})
	suite.Kept(t, w, w.nodes, written)
}
