package screens

import (
	"slices"
	"testing"

	"github.com/novatui/novatui/etcdops"
)

func TestTasksOfARestoreOutliveUnrelatedRuns(t *testing.T) {
	salvage, rejoin := leftTasks{etcdops.ProcedureSalvage, 3}, leftTasks{etcdops.ProcedureRejoin, 1}
	for name, c := range map[string]struct{ runs, want openTasks }{
		"a defragmentation": {openTasks{salvage, {etcdops.ProcedureDefrag, 0}}, openTasks{salvage}},
		"a rejoin":          {openTasks{salvage, rejoin}, openTasks{salvage, rejoin}},
		"two runs":          {openTasks{salvage, rejoin, {etcdops.ProcedureRestart, 0}}, openTasks{salvage}},
		"a rollback":        {openTasks{salvage, {etcdops.ProcedureRollback, 0}}, nil},
		"a postrestore":     {openTasks{salvage, {etcdops.ProcedurePostRestore, 0}}, nil},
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
