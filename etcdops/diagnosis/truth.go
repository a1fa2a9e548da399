package diagnosis

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/history"
	"github.com/novatui/novatui/internal/text/nodepath"
)

// Whose data are right is judged by what is in them (etcdops/history), and never by who is alive:
// an empty cluster serves as well as a full one, and a majority may be back on old disks.

// replacement is an etcd without the cluster's objects that serves in its place.
type replacement struct {
	is     bool
	served history.Kubernetes
	// theirs is the newest copy with the objects; without a Kind none was found.
	theirs etcdops.Copy
	loss   etcdops.Loss
}

// findReplacement evaluates the member that is likeliest to have the objects.
func findReplacement(f etcdops.Facts) replacement {
	n, ok := servingNode(f)
	if !ok {
		return replacement{}
	}
	loss := f.FindLoss(n.Endpoint)
	if loss.Evidence == etcdops.LossCA && n.Endpoint.Kubernetes.Kubeadm {
		loss = etcdops.Loss{} // kubeadm init was run with an existing CA
	}
	return replacement{is: loss.Evidence != "", served: n.Endpoint.Kubernetes, theirs: loss.Copy, loss: loss}
}

// dataState says whether etcd serves the cluster's objects.
func (j *judge) dataState(v etcdops.Verdict) etcdops.DataState {
	n, _ := servingNode(j.f)
	switch {
	case j.replaced.loss.Evidence == etcdops.LossCA: // a CA may have been made in advance, so backups go on
	case j.replaced.is, j.strangers.empty:
		return etcdops.DataEmpty
	case n.Endpoint.Kubernetes.Known() && j.younger.Path == "" && v.Uninspected.Question != etcdops.QuestionReplaced:
		return etcdops.DataPresent
	}
	return etcdops.DataUnknown
}

// servingNode is a node whose member serves, the one with the oldest Kubernetes: as long as a member
// has theirs, another one that came up empty beside it has replaced nothing.
func servingNode(f etcdops.Facts) (etcdops.NodeFacts, bool) {
	var found etcdops.NodeFacts
	for _, n := range f.Nodes {
		k, best := n.Endpoint.Kubernetes, found.Endpoint.Kubernetes
		older := k.Known() && (!best.Known() || k.Created.Before(best.Created))
		fuller := !best.Known() && found.Endpoint.LacksKubernetes() && !n.Endpoint.LacksKubernetes()
		if n.Endpoint.Answers && (found.Node == "" || older || fuller || !best.Known() && n.Endpoint.Healthy && !found.Endpoint.Healthy) {
			found = n
		}
	}
	return found, found.Node != ""
}

// checkReplacement adds the cause for an etcd without the cluster's objects, with all evidence.
func (j *judge) checkReplacement() {
	r := j.replaced
	if !r.is {
		return
	}
	e := found{cause: "cluster-id-mismatch", confidence: etcdops.Certain, variant: "replaced"}
	switch loss := r.loss; loss.Evidence {
	case etcdops.LossCopy:
		e.detail = nodepath.Join(r.theirs.Node, r.theirs.Path)
		e.evidence = etcdops.Evidence{Source: "disk", Node: r.theirs.Node, Text: fmt.Sprintf(
			"%s: Kubernetes %s, as of %s", r.theirs.Path, r.theirs.Kubernetes.UID, stamp(r.theirs.Moment()))}
	case etcdops.LossCA:
		e.confidence, e.variant, e.detail = etcdops.Likely, "replaced-lost", loss.Since.UTC().Format(time.DateOnly)
		e.evidence = etcdops.Evidence{Source: "certs", Node: loss.Node, Text: fmt.Sprintf("%s: valid from %s", loss.Path, stamp(loss.Since))}
	case etcdops.LossKubelet:
		e.evidence = etcdops.Evidence{Source: "disk", Node: loss.Node, Text: fmt.Sprintf(
			"%s: written at %s for a running cluster; etcd has no ConfigMap kubeadm-config", loss.Path, stamp(loss.Since))}
		fallthrough
	case etcdops.LossOrphaned:
		e.variant = "replaced-lost"
	}
	j.add(e)
	e.evidence = etcdops.Evidence{Source: "status", Text: "etcd has no namespace kube-system"}
	if r.served.Known() {
		e.evidence.Text = fmt.Sprintf("etcd serves Kubernetes %s, created at %s", r.served.UID, stamp(r.served.Created))
	}
	j.add(e)
	if r.theirs.Kind == "" && r.loss.Evidence != etcdops.LossCA {
		j.reword("", e.cause, "diagnosis.cluster-id-mismatch.emptied")
	}
	if c := j.findCause("", e.cause); !j.hasAPI() { // the command to stop it is that of a static pod
		c.Do = without(c.Do, []string{"api-off"})
	}
	j.blameReplacement()
}

// findCause returns a cause that was added.
func (j *judge) findCause(node, id string) *etcdops.Cause {
	return &j.causes[slices.IndexFunc(j.causes, func(c etcdops.Cause) bool { return c.Node == node && c.ID == id })]
}

// reword gives a cause the title and the explanation that the catalogue has below id, and returns the cause.
func (j *judge) reword(node, cause, id string, args ...any) *etcdops.Cause {
	c := j.findCause(node, cause)
	c.Title, c.Why = msg.M(id+".title"), msg.M(id+".why", args...)
	return c
}

// blameReplacement says why the others do not start: what took the place of their cluster turns
// them away. The restore is the remedy, and not their settings.
func (j *judge) blameReplacement() {
	for i := range j.causes {
		if c := &j.causes[i]; c.ID == "initial-cluster-mismatch" {
			j.say(c, "replaced", "", "")
			c.Outside = false
		}
	}
}

// stamp is a moment as evidence has it, shortTime as sentences do.
func stamp(t time.Time) string     { return t.UTC().Format(time.RFC3339) }
func shortTime(t time.Time) string { return t.UTC().Format("2006-01-02 15:04 MST") }

// insteadOfReplacement: their Kubernetes is put back, from the newest copy of it.
func (j *judge) insteadOfReplacement() etcdops.Recommendation {
	c := j.replaced.theirs
	switch {
	case j.replaced.loss.Evidence == etcdops.LossCA:
		r := unsafeTo("replaced-lost", "since", shortTime(j.replaced.served.Created))
		r.LacksSnapshot = true
		return r
	case c.Kind == "":
		return j.withoutVerifiedCopy()
	}
	r := act(etcdops.ProcedureRestore, j.nodeNames(), "replaced", "api", j.hasAPI(), "node", etcdops.DescribeNode(c.Node), "path", c.Path, "time", shortTime(c.Moment()),
		"unread", j.unreadSince(c.Moment()))
	r.Snapshot = nodepath.Join(c.Node, c.Path)
	return r
}

// hasAPI reports whether an API server runs as a static pod: the restore takes it off.
func (j *judge) hasAPI() bool {
	return slices.ContainsFunc(j.f.Nodes, func(n etcdops.NodeFacts) bool { return n.API.Running() })
}

// fromNewestCopy recommends to restore from the newest sound copy, where all of them are known. It
// may be the database of a member that does not start.
func (j *judge) fromNewestCopy() (etcdops.Recommendation, bool) {
	list := j.f.Snapshots()
	if len(list) == 0 || list[0].Condition != history.Whole || !list[0].Trusted() {
		return etcdops.Recommendation{}, false
	}
	s, why := list[0], "restore-copy"
	if s.Kind == history.Data {
		why, j.fromOwn = "restore-own", true
	}
	r := act(etcdops.ProcedureRestore, j.nodeNames(), why, "node", etcdops.DescribeNode(s.Node), "path", s.Path, "time", shortTime(s.Time()), "revision", s.Revision,
		"unread", j.unreadSince(s.Time()))
	r.Snapshot = nodepath.Join(s.Node, s.Path)
	return r, true
}

// withoutVerifiedCopy advises where only a restore helps, and no copy is both verified and trusted.
func (j *judge) withoutVerifiedCopy() etcdops.Recommendation {
	list := j.f.Snapshots()
	switch {
	case len(list) > 0 && list[0].Usable() && !j.replaced.is:
		return act(etcdops.ProcedureRestore, j.nodeNames(), "restore-unverified")
	case j.f.Copies.LookedAt.IsZero() && !j.replaced.is:
		return act(etcdops.ProcedureRestore, j.nodeNames(), "restore-unsearched")
	}
	isLocal := func(s etcdops.Snapshot) bool { return s.Node == etcdops.LocalNode }
	r := unsafeTo("no-copy", "unread", j.unreadSince(time.Time{}))
	if len(j.f.Copies.Unsearched) > 0 {
		r = unsafeTo("no-copy-yet", "unread", j.unreadSince(time.Time{}))
	} else if dirs := j.f.Copies.LocalDirs; len(dirs) > 0 && !slices.ContainsFunc(list, isLocal) {
		r.Why = msg.M("diagnosis.rec.with-note", "why", r.Why, "note", msg.M("local.none-left", "dirs", shortened(dirs)))
	}
	r.LacksSnapshot = true
	return r
}

// unreadSince names what may be newer than a moment, and nobody has looked into: files for which the
// time was up, and nodes and directories that could not be searched.
func (j *judge) unreadSince(at time.Time) msg.Msg {
	files := slices.Sorted(maps.Keys(j.f.Copies.Unseen))
	for _, c := range j.f.Copies.List {
		if c.Condition == history.Unread && c.Doubt.Reason == "" && c.Modified.After(at) {
			files = append(files, nodepath.Join(c.Node, c.Path))
		}
	}
	files = append(files, j.f.Copies.ListUnsearched()...)
	if len(files) == 0 {
		return msg.Msg{}
	}
	return msg.M("diagnosis.rec.unread", "files", shortened(files))
}

// Ahead is the member whose data have changes that what serves lacks, where there is one: what
// serves is back on old disks, or both went on alone.
func Ahead(f etcdops.Facts) (etcdops.Copy, bool) {
	serves, _ := f.Copies.Reference()
	if n, _ := f.NodeByName(serves.Node); serves.Kind != history.Member || !n.Endpoint.Healthy {
		return etcdops.Copy{}, false // nobody serves
	}
	for _, c := range f.Copies.List {
		own := c.Kind == history.Member || c.Kind == history.Data
		if own && !c.Reference && (c.To.Line == history.Newer || c.To.Line == history.Parted) && c.To.First.Count() > 0 {
			return c, true
		}
	}
	return etcdops.Copy{}, false
}

// checkAhead says what only that member has.
func (j *judge) checkAhead() {
	c := j.ahead
	if c.Kind == "" {
		return
	}
	// That it lost its data and serves emptiness is what it looked like.
	j.causes = slices.DeleteFunc(j.causes, func(o etcdops.Cause) bool { return o.Node == c.Node && o.ID == "cluster-id-mismatch" })
	variant := string(c.To.Line)
	j.add(found{
		cause: "data-parted", node: c.Node, confidence: etcdops.Certain, variant: variant, detail: lastCommon(c.To),
		evidence: etcdops.Evidence{Source: "disk", Node: c.Node, Text: fmt.Sprintf(
			"only there: %d changes after revision %d, %d objects: %s", c.To.First.Changes, c.To.Common, c.To.First.Count(), strings.Join(c.To.First.Objects, ", "))},
	})
	if n := c.To.Second; n.Changes > 0 {
		j.add(found{
			cause: "data-parted", node: c.Node, confidence: etcdops.Certain, variant: variant, detail: lastCommon(c.To),
			evidence: etcdops.Evidence{Source: "status", Node: c.Node, Text: fmt.Sprintf(
				"only in what serves: %d changes, %d objects: %s", n.Changes, n.Count(), strings.Join(n.Objects, ", "))},
		})
	}
}

// lastCommon is when two copies had the same for the last time: a moment where the data tell one.
func lastCommon(r history.Relation) string {
	if r.Since.IsZero() {
		return fmt.Sprintf("revision %d", r.Common)
	}
	return shortTime(r.Since)
}

// eitherOr: one of two histories has to go. The one is recommended with which fewer objects are
// lost; whoever goes on has to type what that is (guard newer-data-exists).
func (j *judge) eitherOr(c etcdops.Copy) etcdops.Recommendation {
	mine, theirs := c.To.First, c.To.Second
	args := []any{"node", c.Node, "mine", mine.Count(), "theirs", theirs.Count()}
	if mine.Count() >= theirs.Count() {
		return act(etcdops.ProcedureSalvage, []string{c.Node}, "newer-there", args...)
	}
	return act(etcdops.ProcedureRejoin, []string{c.Node}, "fewer-there", args...)
}

// DataInDoubt reports whether a verdict needs to know all copies of the data: something is about to
// be set aside, or what serves may not be theirs.
func DataInDoubt(f etcdops.Facts, v etcdops.Verdict) bool {
	if !f.Diagnosed() {
		return false
	}
	n, serves := servingNode(f)
	switch r := v.Recommended; {
	case serves && mayReplace(f, n), slices.ContainsFunc(f.Nodes, func(n etcdops.NodeFacts) bool { return n.Env.Volume.Unmounted }):
		return true
	case v.State == etcdops.ClusterHealthy:
		return false
	case !v.Quorum.Holds && slices.ContainsFunc(f.Nodes, runsWithoutServing):
		return true // only its files tell waiting for peers from being stuck
	case r.Procedure == etcdops.ProcedureRestart:
		return !v.Quorum.Holds // the cluster will depend on these databases
	case slices.Contains([]etcdops.Procedure{etcdops.ProcedureFixCause, etcdops.ProcedureRenew, etcdops.ProcedureRelieve, etcdops.ProcedureDefrag}, r.Procedure):
		return false
	}
	return slices.ContainsFunc(f.Nodes, func(n etcdops.NodeFacts) bool { return n.Reachable })
}

// runsWithoutServing reports whether a member has loaded its data and does not answer clients.
func runsWithoutServing(n etcdops.NodeFacts) bool {
	return n.Endpoint.PeerAnswers && !n.Endpoint.Answers
}

// mayReplace reports whether a member may serve something else than the cluster's objects, so that the nodes are
// worth a search.
func mayReplace(f etcdops.Facts, n etcdops.NodeFacts) bool {
	e := n.Endpoint
	born := e.Kubernetes.Created
	switch {
	case !born.IsZero() && f.CollectedAt.Sub(born) > etcdops.NewClusterAge:
		return false
	case f.FindLoss(e).Evidence != "", e.Kubernetes.Absent && e.RaftIndex < youngIndex:
		return true
	}
	return slices.ContainsFunc(f.Nodes, func(n etcdops.NodeFacts) bool {
		return len(n.Asides) > 0 && born.IsZero() || slices.ContainsFunc(n.Snapshots, func(s etcdops.Snapshot) bool {
			return born.IsZero() && s.SizeBytes > livedBytes || s.Modified.Before(born)
		})
	})
}

// headOfReplacement says first of all that what serves is not theirs.
func (j *judge) headOfReplacement() msg.Msg {
	if born := j.replaced.served.Created; !born.IsZero() {
		return msg.M("diagnosis.head.replaced", "since", shortTime(born))
	}
	return msg.M("diagnosis.head.replaced-empty")
}
