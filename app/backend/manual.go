package backend

import (
	"context"

	"github.com/novatui/novatui/etcdops/monitor"
	"github.com/novatui/novatui/workflows/engine"
)

// Guide accompanies a runbook, which the operator performs by hand.
type Guide interface {
	// PlanAgain makes a manual plan from fresh facts, with the phrases that were typed, by the IDs of their checks.
	PlanAgain(ctx context.Context, p engine.Plan, overrides map[string]string) (engine.Plan, error)
	// WatchEtcd probes the nodes again and again until ctx ends. record is called from the same goroutine.
	WatchEtcd(ctx context.Context, record func(monitor.Probe))
	// PrepareStepShell prepares the shell in which a step is performed.
	PrepareStepShell(ctx context.Context, s StepShell) (Shell, error)
}

// StepShell describes a shell for a step of a runbook.
type StepShell struct {
	// Node is where it runs, as root. Without one, it is the operator's own shell on this machine.
	Node string
	// Banner is printed above the prompt.
	Banner string
	// Watch runs beside the shell until ctx ends. What it passes to alert is printed into the terminal.
	Watch func(ctx context.Context, alert func(string))
}
