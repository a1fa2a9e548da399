package rollback

import (
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/fixcause"
	"github.com/novatui/novatui/workflows/planning"
)

func rollbackFix(pl *draft.Planner, r planning.Request) (engine.Plan, error) {
	p := newRollback(pl, r)
	p.Guards(fixcause.ListRollbackGuards(pl.In)...)
	p.Stages = fixcause.Steps{Builder: pl.Builder}.BuildRollback()
	return p.Finish()
}
