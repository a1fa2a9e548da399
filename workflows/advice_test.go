package workflows

import (
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/workflows/guard"
)

// TestReasonsAdviseOnlyWhatCanRun: the reasons of all procedures stand below each other,
// and none may send the reader to one that the next line forbids.
func TestReasonsAdviseOnlyWhatCanRun(t *testing.T) {
	for name, c := range map[string]struct {
		down    int  // how many of three
		log     bool // whether theirs are there
		rejoin  bool // whether the reason against a restart advises it
		restart bool // whether the reason against a rejoin advises it
	}{
		"a member without its log":              {1, false, true, false},
		"members without their logs, no quorum": {2, false, false, false},
		"a member that is stopped":              {1, true, false, true},
	} {
		t.Run(name, func(t *testing.T) {
			f, v := factsOf(3)
			for i := range c.down {
				down(&f, &v, i+1, etcdops.Cause{})
				f.Nodes[i+1].WAL.HasWAL = c.log
			}
			v = diagnosis.Diagnose(f)
			pr := msg.New("en")
			if said := pr.S(guard.RequireWAL([]string{"master-2"}).Evaluate(f, v).Reason); strings.Contains(said, "rejoin the member") != c.rejoin {
				t.Errorf("against a restart: %q", said)
			}
			if said := pr.S(guard.RequireDataCause("master-2").Evaluate(f, v).Reason); strings.Contains(said, "restart it first") != c.restart {
				t.Errorf("against a rejoin: %q", said)
			}
		})
	}
}
