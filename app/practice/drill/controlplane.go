package drill

import (
	"context"
	"fmt"
	"time"

	"github.com/novatui/novatui/app/practice/drills"
	"github.com/novatui/novatui/app/practice/drilltask"
	"github.com/novatui/novatui/app/practice/lab"
	"github.com/novatui/novatui/internal/ctxio"
)

// checkTimeout allows for several attempts: on a busy machine a healthy server may miss one.
const checkTimeout = 20 * time.Second

// HasControlPlane reports whether the faults of a scenario run a real Kubernetes control plane on every node.
func HasControlPlane(s drills.Scenario) bool { return len(drilltask.ListFaultPrograms(s)) > 0 }

// checkControlPlane fails if the lab of such a scenario still has a fault. The lab clears it when the node's API server
// accepts admin.conf, so this does not rely on the diagnosis or on a run's report.
func checkControlPlane(ctx context.Context, s drills.Scenario, labDir string) error {
	if !HasControlPlane(s) || s.IsScripted() {
		return nil
	}
	l, err := lab.Open(labDir)
	if err != nil {
		return fmt.Errorf("opening the drill's lab: %w", err)
	}
	// A trainee who quits is graded too.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), checkTimeout)
	defer cancel()
	for {
		err := requireNoFault(ctx, l)
		if err == nil {
			return nil
		}
		if ctxio.Sleep(ctx, time.Second) != nil {
			return err
		}
	}
}

func requireNoFault(ctx context.Context, l *lab.Lab) error {
	status, err := l.Status(ctx)
	if err != nil {
		return fmt.Errorf("reading the lab's status: %w", err)
	}
	for _, n := range status.Nodes {
		if len(n.Faults) > 0 {
			return fmt.Errorf("%s still has the fault %s", n.Name, n.Faults[0].Name)
		}
	}
	return nil
}
