package screens

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/planning"
)

// leftTasks counts the tasks that the report of a run has left to the operator.
type leftTasks struct {
	procedure nodeops.Procedure
	count     int
}

// openTasks are those of this wizard's last run, and of its last restore.
type openTasks []leftTasks

// record replaces the tasks that a finished run has made obsolete by its own. Its report lists all that is still wrong
// with etcd, but cannot tell whether the control plane was restarted after an earlier restore.
func (o *openTasks) record(p nodeops.Procedure, count int) {
	settlesRestore := p == nodeops.ProcedureRollback || p == nodeops.ProcedurePostRestore || planning.Replaces(p)
	*o = slices.DeleteFunc(*o, func(t leftTasks) bool { return settlesRestore || !planning.Replaces(t.procedure) })
	if count > 0 {
		*o = append(*o, leftTasks{p, count})
	}
}

// describe returns a sentence for each run.
func (o *openTasks) describe() (sentences []msg.Msg) {
	for _, t := range *o {
		sentences = append(sentences, msg.M("ui.diagnose.remains", "n", t.count, "procedure", procedureName(t.procedure)))
	}
	return sentences
}
