//go:build e2e && linux

package e2e_test

import (
	"context"
	"testing"

	"github.com/novatui/novatui/e2e/chaos"
	"github.com/novatui/novatui/e2e/hosts"
	"github.com/novatui/novatui/e2e/suite"
	"github.com/novatui/novatui/lab/labtest"
)

// TestKilledInTheMiddle: on machines too, novatui dies with signal 9 in the
// middle of a step, a random time (seeded) after its first command was begun,
// and resume ends proved healthy. Every step of a rejoin and of a full restore, only
// in the full tier.
func TestKilledInTheMiddle(t *testing.T) {
	besideOthers(t)
	labtest.OnlyFull(t)
	for _, fault := range []string{"corrupt-db", "lose-all"} {
		t.Run(fault, func(t *testing.T) {
			labtest.MarkStandalone(t)
			c := named(t, fault)
			h := start(t, hosts.Options{})
			before := c.Break(t, h)
			ctx, cancel := context.WithTimeout(t.Context(), suite.Limit)
			defer cancel()
			lengths, a, err := chaos.Lengths(h.Command(ctx, nil, "apply", suite.Plan(t, h, suite.Diagnose(t, h)), "--confirm", h.Cluster(), "-o", "json"))
			if err != nil || a.Exit != done {
				t.Fatalf("undisturbed: exit %d, %v\n%s", a.Exit, err, a.Stderr)
			}
			c.Proved(t, h, before)
			for _, m := range chaos.Moments(lengths, 7) {
				t.Run(m.Step, func(t *testing.T) { killedInside(t, c, m) })
			}
		})
	}
}

func killedInside(t *testing.T, c suite.Case, m chaos.Moment) {
	h := start(t, hosts.Options{})
	before := c.Break(t, h)
	file := suite.Plan(t, h, suite.Diagnose(t, h))
	m, err := m.In(file)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), suite.Limit)
	defer cancel()
	came, inside, a, err := chaos.KillInside(h.Command(ctx, nil, "apply", file, "--confirm", h.Cluster(), "-o", "json"), m.Step, m.Wait)
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%v: came by %v, inside %v, exit %d", m, came, inside, a.Exit)
	if !came || a.Exit > done {
		t.Fatalf("apply missed the step, or failed without a kill\n%s", a.Stderr)
	}
	if a.Exit != done {
		if r := h.Novatui(ctx, nil, "resume", "-o", "json"); r.Exit != done {
			t.Fatalf("resume: exit %d\n%s\n%s", r.Exit, r.Stdout, r.Stderr)
		}
	}
	c.Proved(t, h, before)
}
