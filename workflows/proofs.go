package workflows

import (
	"fmt"
	"strconv"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/verify"
)

// Judge tells what holds of a cluster that a plan was to leave healthy, from facts
// taken now: what the report of a run that did not come to its own proof can say.
func (o Opened) Judge(f etcdops.Facts, v etcdops.Verdict) []verify.Proof {
	in := o.input()
	expected := in.ExpectedHealthy(in.Targets())
	if len(expected) == 0 {
		return nil
	}
	return append(verify.Cluster(in, f, v, expected), verify.OptionalAPIs(in, f)...)
}

// StillDown names the members that are not healthy and that the plan is not about:
// the cluster is not healthy without them, whatever the run proves.
func (o Opened) StillDown(v etcdops.Verdict) []string {
	in := o.input()
	if o.Request.Procedure == nodeops.ProcedureFixCause { // It verifies no member, and its nodes may have further causes.
		return verify.OthersDown(v, nil)
	}
	return verify.OthersDown(v, in.ExpectedHealthy(in.Targets()))
}

// RestoredRevision returns the revision with which the cluster of a restore began, from the values of its run.
func (o Opened) RestoredRevision(values map[string]string, node string) (int64, error) {
	revision, err := strconv.ParseInt(values[planning.SlotRevision], 10, 64)
	if err != nil {
		return 0, fmt.Errorf("the snapshot's revision is unknown: %w", err)
	}
	in := o.input()
	return revision + in.RevisionBump(in.Node(node)), nil
}

// IsServingNote reports whether a note says that the cluster serves while its verification continues.
func IsServingNote(note msg.Msg) bool { return note.ID == verify.NoteServing }
