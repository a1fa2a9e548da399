package screens

import (
	"slices"
	"testing"

	"github.com/novatui/novatui/etcdops/nodeops"
)

func TestTasksOfARestoreOutliveUnrelatedRuns(t *testing.T) {
	salvage, rejoin := leftTasks{nodeops.ProcedureSalvage, 3}, leftTasks{nodeops.ProcedureRejoin, 1}
	for name, c := range map[string]struct{ runs, want openTasks }{
		"a defragmentation": {openTasks{salvage, {nodeops.ProcedureDefrag, 0}}, openTasks{salvage}},
		"a rejoin":          {openTasks{salvage, rejoin}, openTasks{salvage, rejoin}},
		"two runs":          {openTasks{salvage, rejoin, {nodeops.ProcedureRestart, 0}}, openTasks{salvage}},
		"a rollback":        {openTasks{salvage, {nodeops.ProcedureRollback, 0}}, nil},
		"a postrestore":     {openTasks{salvage, {nodeops.ProcedurePostRestore, 0}}, nil},
		"another salvage":   {openTasks{salvage, salvage}, openTasks{salvage}},
	} {
		var got openTasks
		for _, run := range c.runs {
			got.record(run.procedure, run.count)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("after %s: got %v, want %v", name, got, c.want)
		}
	}
}
