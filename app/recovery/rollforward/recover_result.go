package rollforward

import (
	"errors"
	"fmt"
	"os"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/collect"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/lineage"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/dataloss"
	"github.com/novatui/novatui/workflows"
)

// reportSuffix follows the name of a rescued snapshot in that of its report.
const reportSuffix = ".tsv"

// ListOutputs returns the files that Recover may write.
func ListOutputs(out string) []string { return []string{out, out + reportSuffix} }

// keepRecovered states the loss of a snapshot in the work directory, and moves it to its place.
func (f *Files) keepRecovered(made Recovered, o Options) (Recovered, error) {
	if made.Content = etcddb.Read(made.Path); made.Content.Condition != etcddb.Whole {
		return Recovered{}, fmt.Errorf("verifying the new snapshot: %s", made.Content.Error)
	}
	members, err := lineage.ReadMembers(made.Path)
	if err != nil {
		return Recovered{}, fmt.Errorf("reading the members of the new snapshot: %w", err)
	}
	moves := []move{{made.Path, o.Out}}
	if made.Rescue != nil {
		moves = append(moves, move{made.Rescue.Report, o.Out + reportSuffix})
		made.Rescue.Report = o.Out + reportSuffix
	}
	made.Path, made.Member = o.Out, f.findNewestMember(made, o.History)
	made.stateLoss(f.findOpenQuestion(made, members, o))
	made.Notes = append(slices.DeleteFunc(made.Notes, isAboutPlan), f.describeUnused(made, o.History)...)
	return made, moveFiles(moves)
}

func (f *Files) findNewestMember(made Recovered, h *lineage.History) string {
	i := slices.IndexFunc(f.Inputs, func(in Input) bool { return in.Kind == InputMember && !h.ExcludesDatabase(in.Name) })
	switch {
	case made.Method == MethodCopy:
		return made.Base
	case len(h.WALs) > 0:
		return h.WALs[0].Name
	case i >= 0:
		return f.Inputs[i].Name
	}
	return ""
}

// describeUnused names the inputs that may have later writes than a database which was taken as it is.
func (f *Files) describeUnused(made Recovered, h *lineage.History) (notes []msg.Msg) {
	var wals, snapshots []string
	isOfOthers := func(in Input) bool {
		return in.Name == made.Base && in.Kind == InputSnapshot && !h.HasMemberOf(in.Database)
	}
	if at := slices.Index(f.Histories, h); at >= 0 && made.Method == MethodCopy && made.passedOver && slices.ContainsFunc(f.Inputs, isOfOthers) {
		return []msg.Msg{msg.M("replay.later-history", "name", made.Base, "history", at+1)}
	}
	for _, in := range f.Inputs {
		switch {
		case made.Method != MethodCopy, in.Name == made.Base && h.Includes(in.WAL):
			return nil
		case h.Includes(in.WAL) && in.WAL.HasRequests:
			wals = append(wals, in.Name)
		case in.Name != made.Base && in.Kind == InputSnapshot && in.Database.Kubernetes.AsOf.IsZero():
			snapshots = append(snapshots, in.Name)
		}
	}
	if len(wals) > 0 {
		notes = append(notes, msg.M("recover.unused.wals", "names", wals))
	}
	if len(snapshots) > 0 {
		notes = append(notes, msg.M("recover.unused.snapshots", "names", snapshots))
	}
	return notes
}

// isAboutPlan reports whether a sentence names a work file, or a command that needs the cluster.
func isAboutPlan(m msg.Msg) bool {
	return slices.Contains([]string{"replay.kept", "rescue.report", "replay.offer-rescue", "moments.lost.more"}, m.ID)
}

// findOpenQuestion returns what a restore would ask the nodes and the files cannot tell, and what would settle it.
func (f *Files) findOpenQuestion(made Recovered, members map[uint64]bool, o Options) (reason, settle msg.Msg) {
	for _, in := range f.Inputs {
		if k := in.Database.Kubernetes; in.Database.Condition == etcddb.Whole && k.UID != "" && k.UID != made.Content.Kubernetes.UID {
			return msg.M("recover.loss.foreign", "name", in.Name), msg.M("recover.settle.foreign")
		}
	}
	if later := f.findLaterSnapshot(made, o); !later.Zero() && !made.Caveats.Unbounded {
		return later, msg.M("recover.settle.compare")
	}
	switch found, all := o.History.CountVoters(members, f.wals); {
	case made.Caveats.Unbounded, made.Method == MethodCopy && found == all && all > 0:
		return made.Caveats.Doubt, msg.M("recover.settle.compare")
	case all == 0:
		return msg.M("replay.voters-unknown"), msg.M("recover.settle.members")
	case found < all:
		return msg.M("recover.loss.members", "found", found, "all", all), msg.M("recover.settle.members")
	case !o.Stopped:
		return msg.M("recover.loss.running"), msg.M("recover.settle.running")
	}
	return reason, settle
}

// findLaterSnapshot names an unused snapshot that may be newer than the end of the data. Only Leases can rule that out:
// a file's time is that of a copy, and a restore may have lowered the revision.
func (f *Files) findLaterSnapshot(made Recovered, o Options) msg.Msg {
	end := made.Revision
	if made.Replay.Discarded != nil {
		end = made.Replay.Discarded.Revision
	}
	for _, in := range f.listIntact(InputSnapshot, o.History) {
		switch c := in.Database; {
		case o.History.HasLeftBehind(c, f.restores):
		case c.Revision > end && c.Kubernetes.AsOf.IsZero():
			return msg.M("replay.later-snapshot", "node", collect.DescribeNode(etcdops.LocalNode), "path", in.Name, "revision", c.Revision, "reached", end)
		case c.Revision <= made.Revision && in.Name != made.Base && made.Rescue == nil && c.Kubernetes.AsOf.After(made.Content.Kubernetes.AsOf):
			return msg.M("replay.rival", "nodes", []string{in.Name})
		}
	}
	return msg.Msg{}
}

// stateLoss takes the statement of a restore over no nodes. With an open question it has no bound: a member that was
// not seen may have been restored since, and have used the same revisions again.
func (r *Recovered) stateLoss(question, settle msg.Msg) {
	request, asOf := r.BuildRequest(nil, nil), r.Content.Kubernetes.AsOf
	if !question.Zero() {
		request.Caveats.Doubt = question
		if r.Rescue != nil {
			r.Rescue.Complete = false
		}
	}
	made := nodeops.Snapshot{Node: etcdops.LocalNode, Path: r.Content.Path, Revision: r.Revision, Modified: asOf}
	r.Loss = workflows.AssessLoss(etcdops.Facts{}, etcdops.Verdict{}, request, made, "")
	r.Loss.Details = slices.DeleteFunc(r.Loss.Details, isAboutPlan)
	if r.Loss.Kind == dataloss.Unknown && asOf.IsZero() { // That sentence needs a time.
		r.Loss.Summary = msg.Msg{}
	}
	if !question.Zero() {
		r.Loss.Bounds, r.Loss.Settle = dataloss.Bounds{Kind: dataloss.Unknown, Objects: r.Loss.Objects}, settle
	}
}

type move struct{ from, to string }

// moveFiles moves all files or none, the first one last, and replaces nothing. Not every file system has hard links,
// so it claims each name with an empty file.
func moveFiles(moves []move) (err error) {
	var claimed []string
	for _, m := range slices.Backward(moves) {
		var file *os.File
		if file, err = os.OpenFile(m.to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600); err == nil {
			claimed = append(claimed, m.to)
			err = errors.Join(file.Close(), os.Rename(m.from, m.to))
		}
		if err != nil {
			for _, path := range claimed {
				err = errors.Join(err, os.Remove(path))
			}
			return fmt.Errorf("keeping the new snapshot: %w", err)
		}
	}
	return nil
}
