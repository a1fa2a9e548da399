package workflows

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/distro/runbook"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/test/testkit/guardtest"
	"github.com/novatui/novatui/workflows/manual"
	"github.com/novatui/novatui/workflows/planning"
)

// TestGoldenRunbooks is TestGoldenPlans for the procedures that are performed by hand.
func TestGoldenRunbooks(t *testing.T) {
	for _, platform := range []nodeops.Platform{nodeops.PlatformK3s, nodeops.PlatformRKE2, nodeops.PlatformK0s} {
		for _, procedure := range []nodeops.Procedure{nodeops.ProcedureRestart, nodeops.ProcedureRejoin, nodeops.ProcedureSalvage, nodeops.ProcedureRestore} {
			var s planning.Stored
			s.Facts, s.Verdict = guardtest.NewDistroFacts(platform)
			r, name := planning.Request{Procedure: procedure, Tag: guardTag}, fmt.Sprintf("%s-%s", platform, procedure)
			switch procedure {
			case nodeops.ProcedureRestore:
				s.Snapshots = []nodeops.Snapshot{guardtest.NewDistroSnapshot(s.Facts, "master-2")}
			case nodeops.ProcedureSalvage:
				s.Facts.Nodes[1].Endpoint.Revision++
			default:
				r.Nodes = []string{"master-1"} // It has no server to join.
			}
			compareGolden(t, name, formatRunbook(s, r))
			if platform == nodeops.PlatformK0s && procedure == nodeops.ProcedureRestore {
				s.Snapshots[0].Distro.K0s = &etcddb.K0sArchive{PeerAddress: "10.0.0.2"}
				compareGolden(t, name+"-archive", formatRunbook(s, r))
			}
		}
	}
}

func formatRunbook(s planning.Stored, r planning.Request) string {
	access, printer := runbook.Access{Routes: map[string]runbook.Route{}}, msg.New("en")
	for _, n := range s.Facts.Nodes {
		access.Routes[n.Node] = runbook.Route{SSH: []string{"ssh", n.Node}, Sudo: true}
	}
	m := manual.NewPlanner(planning.NewInput(s, r), access)
	if why := m.Refuse(); !why.Zero() {
		return "refused: " + printer.S(why) + "\n"
	}
	var b strings.Builder
	for _, rule := range m.ListGuards() {
		fmt.Fprintf(&b, "check %s: %s\n", rule.ID, rule.Evaluate(s.Facts, s.Verdict).Status)
	}
	writeSteps := func(kind string, steps []runbook.Step) {
		for i, step := range steps {
			fmt.Fprintf(&b, "\n%s %d [%s] %s\n", kind, i+1, cmp.Or(step.Node, "local"), printer.S(step.Title))
			if !step.Note.Zero() {
				fmt.Fprintln(&b, "note:", printer.S(step.Note))
			}
			for _, command := range step.Commands {
				fmt.Fprintln(&b, command)
			}
			if !step.Verify.Zero() {
				fmt.Fprintln(&b, "expect:", printer.S(step.Verify))
			}
		}
	}
	book := m.Write()
	writeSteps("step", book.Steps)
	writeSteps("follow-up", book.FollowUp)
	writeSteps("rollback", book.Rollback)
	return b.String()
}
