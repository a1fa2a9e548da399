package chaos_test

import (
	"os"
	"testing"

	"github.com/novatui/novatui/test/chaos"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// maxRecoveries keeps the recoveries of a campaign in proportion to its other repairs.
const maxRecoveries = 40

// TestChaosRecovery is the campaign for WAL replay and rescue. It runs where seeds are named, and with one seed for each
// kind of damage in the full tier.
func TestChaosRecovery(t *testing.T) {
	c := chosen(t)
	if os.Getenv("NOVATUI_CHAOS_SEED")+os.Getenv("NOVATUI_CHAOS_RUNS") == "" {
		labtest.OnlyFull(t)
		c = campaign{first: 1, end: 5}
	}
	build(t)
	c.end, c.worlds = min(c.end, c.first+maxRecoveries), 1
	var w *labWorld
	c.run(t, func(seed uint64) chaos.Scenario { return chaos.NewRecovery(seed, chaos.LabKinds) }, func(t *testing.T, _ chaos.Scenario) chaos.World {
		if w != nil {
			w.close()
		}
		w = newLab(t)
		return w
	}, func() {})
}
