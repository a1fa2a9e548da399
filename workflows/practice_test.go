package workflows

import (
	"testing"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
)

// TestPracticeIsRefused: a drill on machines needs leave in the cluster file and on each of them, a cluster at which
// nothing is to be done, and a way back. No phrase opens any of it.
func TestPracticeIsRefused(t *testing.T) {
	for name, c := range map[string]struct {
		spoil func(f *etcdops.Facts, v *etcdops.Verdict)
		guard string
	}{
		"allowed":      {func(*etcdops.Facts, *etcdops.Verdict) {}, ""},
		"production":   {func(f *etcdops.Facts, _ *etcdops.Verdict) { f.Config.Environment = "production" }, "practice"},
		"a lab's file": {func(f *etcdops.Facts, _ *etcdops.Verdict) { f.Config.Environment = "lab" }, "practice"},
		"one machine without the mark": {func(f *etcdops.Facts, _ *etcdops.Verdict) {
			f.Nodes[2].Host.Staging = false
		}, "practice"},
		"a member is down": {func(f *etcdops.Facts, v *etcdops.Verdict) { down(f, v, 1, brokenDB) }, "all-healthy"},
		"no room for a copy": {func(f *etcdops.Facts, _ *etcdops.Verdict) {
			f.Nodes[1].Data.FreeBytes = 1 << 20
		}, "space"},
		"a machine that cannot be changed": {func(f *etcdops.Facts, _ *etcdops.Verdict) {
			f.Nodes[1].Needs.Locked = "/etc/etcd.env"
		}, "changeable"},
	} {
		f, v := factsOf(3)
		f.Config.Environment = "staging"
		for i := range f.Nodes {
			f.Nodes[i].Host.Staging = true
		}
		c.spoil(&f, &v)
		p := mustBuild(t, noSite{}, f, v, planning.Request{Procedure: nodeops.ProcedurePractice})
		found := c.guard == ""
		for _, g := range p.Guards {
			if g.Result != engine.Block {
				continue
			}
			if found = found || g.ID == c.guard && g.Override == ""; c.guard == "" {
				t.Errorf("%s: %s blocks: %v", name, g.ID, g.Reason)
			}
		}
		if !found {
			t.Errorf("%s: nothing blocks for good by %s", name, c.guard)
		}
	}
}
