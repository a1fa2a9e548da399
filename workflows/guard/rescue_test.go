package guard_test

import (
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/planning"
)

var rescueRows = []testRow{
	{
		Func: "RequireExactRescue", ID: "rescue-exact",
		Setup: func(c *cluster) { c.rescue = planning.Rescue{Exact: 800, Complete: true, Report: "/saved/rescued.tsv"} },
		Rule: func(c *cluster) guard.Rule {
			return guard.RequireExactRescue(c.rescue.ListDoubts(), c.rescue.Complete, c.rescue.Report)
		},
		Cases: []testCase{
			asks("unverified", "rescue-exact.objects", func(c *cluster) { c.rescue.Unverified = 1 }),
			asks("older", "rescue-exact.objects", func(c *cluster) { c.rescue.MayBeOlder = 1 }),
			asks("deleted", "rescue-exact.objects", func(c *cluster) { c.rescue.MayBeDeleted = 1 }),
			asks("lost", "rescue-exact.objects", func(c *cluster) { c.rescue.Lost = 1 }),
			asks("lost revisions", "rescue-exact.objects", func(c *cluster) { c.rescue.LostRevisions = 2 }),
			asks("lost ranges", "rescue-exact.objects", func(c *cluster) { c.rescue.LostRanges = 5 }),
			asks("users", "rescue-exact.objects", func(c *cluster) { c.rescue.AuthUncertain = true }),
			asks("no end of the WALs", "rescue-exact.end", func(c *cluster) { c.rescue.Complete = false }),
		},
	},
	{
		Func: "CheckReplay", ID: "replay-warnings",
		Rule: func(c *cluster) guard.Rule { return guard.CheckReplay(c.warning) },
		Cases: []testCase{
			warns("a warning", "replay-warnings.title", func(c *cluster) { c.warning = msg.M("guard.replay-warnings.title") }),
		},
	},
}
