package workflows

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
	"github.com/novatui/novatui/workflows/stepkit"
	"github.com/novatui/novatui/workflows/verify"
)

// WhatHappened tells why a run was needed, a sentence each: the causes that the
// plan's own diagnosis found, and what that meant for the users of Kubernetes.
func (o Opened) WhatHappened() []msg.Msg {
	r, stored := o.Request, o.Before
	if p, _ := procedureOf(r.Procedure); p.operated && stored.Verdict.State == etcdops.ClusterHealthy {
		return []msg.Msg{msg.M("report.cause.planned")}
	}
	if r.Procedure == nodeops.ProcedurePostRestore {
		return []msg.Msg{msg.M("postrestore.happened")}
	}
	said := o.whoWasSilent()
	causes := slices.DeleteFunc(toTell(stored.Verdict), func(c etcdops.Cause) bool {
		return neverMember(stored.Verdict, c.Node) && !slices.Contains(r.Nodes, c.Node)
	})
	for i, c := range causes {
		same := func(o etcdops.Cause) bool { return o.Title.ID == c.Title.ID && o.Confidence == c.Confidence }
		if slices.IndexFunc(causes, same) < i {
			continue // told with the first one
		}
		said = append(said, inThePast(stored.Facts, c))
		var also []string
		for _, o := range causes[i+1:] {
			if same(o) && o.Node != "" {
				also = append(also, query.MemberName(stored.Facts, o.Node))
			}
		}
		if len(also) > 0 {
			said = append(said, msg.M("report.cause.also", "members", also))
		}
		// That a new machine has no etcd yet is no fault whose cause could be in doubt.
		if c.Confidence != etcdops.Certain && !c.Symptom && !strings.HasPrefix(c.Title.ID, "diagnosis.unknown.title") && !neverMember(stored.Verdict, c.Node) {
			said = append(said, msg.M("report.cause."+string(c.Confidence)))
		}
	}
	if len(said) == 0 {
		said = append(said, describeNoCause(stored.Verdict, o.Undoes != ""))
	}
	return append(said, Impact(stored.Facts, stored.Verdict).Done())
}

// describeNoCause tells a healthy cluster from one whose fault was not understood. A rollback's report is about two
// runs, so the sentence says which it means.
func describeNoCause(v etcdops.Verdict, isRollback bool) msg.Msg {
	if v.State == etcdops.ClusterHealthy {
		return msg.M("report.cause.healthy", "rollback", isRollback)
	}
	return msg.M("report.cause.none", "rollback", isRollback)
}

// whoWasSilent tells of machines that nobody could look at: those that were confirmed to be
// gone for good, and others that did not answer. The diagnosis has no cause for them.
func (o Opened) whoWasSilent() []msg.Msg {
	gone, silent := o.Gone(), []string{}
	for _, m := range o.Before.Verdict.Members {
		if m.State == nodeops.StateUnreachable && m.Node != "" && !slices.Contains(gone, m.Node) {
			silent = append(silent, m.Node)
		}
	}
	var said []msg.Msg
	if len(gone) > 0 {
		said = append(said, msg.M("report.cause.gone", "n", len(gone), "nodes", gone))
	}
	if len(silent) > 0 {
		said = append(said, msg.M("report.cause.silent", "nodes", silent))
	}
	return said
}

// neverMember reports whether a node is a machine without etcd that is no member of the
// cluster: one that may join, and that nobody misses.
func neverMember(v etcdops.Verdict, node string) bool {
	m, ok := v.MemberOn(node)
	return ok && m.State == nodeops.StateNoEtcd
}

// StillToFindOut names what a repair does not answer: who stopped or killed a
// member, what broke its files. What the diagnosis after the run still shows is not
// among it. Each question is asked once, for all its members.
func (o Opened) StillToFindOut(now etcdops.Verdict) []msg.Msg {
	stored := o.Before
	if u := o.input().Undone; u != nil && u.PreparedDrill() {
		return nil // it was the drill's
	}
	var left []msg.Msg
	english, nodes, places := msg.New("en"), map[string][]msg.Msg{}, map[string]int{}
	for _, c := range toTell(stored.Verdict) {
		id := strings.TrimSuffix(c.Title.ID, ".title") + ".left"
		open := slices.ContainsFunc(now.Causes, func(o etcdops.Cause) bool { return o.ID == c.ID && o.Node == c.Node })
		if open || !msg.Known(id) {
			continue
		}
		ask := func(who any) msg.Msg { return draft.JoinSentences(msg.M(id, "who", who), tookRoom(stored.Facts, c)) }
		question := english.S(ask("")) // Several causes share one.
		nodes[question] = append(nodes[question], who(stored.Facts, c.Node))
		if at, asked := places[question]; asked {
			left[at] = ask(nodes[question])
		} else {
			places[question], left = len(left), append(left, ask(nodes[question][0]))
		}
	}
	return left
}

// tookRoom names what had taken most of the room of a disk that was full: whoever looks for the
// reason begins there.
func tookRoom(f etcdops.Facts, c etcdops.Cause) msg.Msg {
	n, _ := f.NodeByName(c.Node)
	if c.ID != "disk-full" || len(n.Room.Uses) == 0 {
		return msg.Msg{}
	}
	var most []msg.Msg
	for _, u := range n.Room.Uses[:min(2, len(n.Room.Uses))] {
		most = append(most, msg.M("relieve.use", "path", u.Path, "size", nodeops.SizeText(u.Bytes)))
	}
	return msg.M("relieve.took", "what", most)
}

// OpenCauses are what the diagnosis after a run still holds for wrong, in its own
// words, with the first thing to do. Suspicions are left out, and so are causes with commands and what its
// recommendation is about. Members with the same cause and advice share an entry.
func OpenCauses(f etcdops.Facts, v etcdops.Verdict) []msg.Msg {
	var open []msg.Msg
	english, places := msg.New("en").Marked(), map[string]int{}
	var groups [][]etcdops.Cause
	for _, c := range toTell(v) {
		recommended := c.Node != "" && slices.Contains(v.Recommended.Nodes, c.Node)
		if c.Confidence == etcdops.Possible || len(c.Do) == 0 || recommended || HasFix(c) {
			continue
		}
		key := english.S(draft.JoinSentences(c.Title, withSubjects(c.Do[0], "", "")))
		if at, known := places[key]; known && key == msg.Unmarked(key) { // A command is for one node.
			groups[at] = append(groups[at], c)
			continue
		}
		places[key], groups = len(groups), append(groups, []etcdops.Cause{c})
	}
	for _, group := range groups {
		first := group[0]
		var subject any = who(f, first.Node)
		advice := first.Do[0]
		if len(group) > 1 {
			var subjects []msg.Msg
			var nodes, members []string
			for _, c := range group {
				subjects, nodes, members = append(subjects, who(f, c.Node)), append(nodes, c.Node), append(members, query.MemberName(f, c.Node))
			}
			subject, advice = subjects, withSubjects(advice, strings.Join(nodes, ", "), strings.Join(members, ", "))
		}
		open = append(open, msg.M("report.todo.cause", "who", subject, "title", first.Title, "do", advice))
	}
	return open
}

// withSubjects returns a cause's advice for other nodes and members.
func withSubjects(advice msg.Msg, nodes, members string) msg.Msg {
	args := msg.Args{}
	maps.Copy(args, advice.Args)
	args["node"], args["member"] = nodes, members
	return msg.Msg{ID: advice.ID, Args: args}
}

// HasFix reports whether a cause is a root, is more than a suspicion and has commands that fix it.
func HasFix(c etcdops.Cause) bool {
	return c.IsRoot() && len(c.Commands) > 0 && c.Confidence != etcdops.Possible
}

// toTell picks the causes worth a sentence: the best root of each node, and of the
// cluster. That quorum was lost is told by what it meant.
func toTell(v etcdops.Verdict) []etcdops.Cause {
	var list []etcdops.Cause
	for _, c := range v.Causes {
		known := slices.ContainsFunc(list, func(o etcdops.Cause) bool { return o.Node == c.Node })
		if !known && c.IsRoot() && c.ID != "quorum-lost" && c.ID != "healthy" {
			list = append(list, c)
		}
	}
	// A suspicion about a member that works is none beside a real cause.
	sure := func(c etcdops.Cause) bool { return c.Confidence != etcdops.Possible }
	if slices.ContainsFunc(list, sure) {
		list = slices.DeleteFunc(list, func(c etcdops.Cause) bool {
			m, ok := v.MemberOn(c.Node)
			return !sure(c) && ok && m.Healthy
		})
	}
	return list
}

// inThePast is a cause as a whole sentence.
func inThePast(f etcdops.Facts, c etcdops.Cause) msg.Msg {
	if id := strings.TrimSuffix(c.Title.ID, ".title") + ".was"; msg.Known(id) {
		return msg.M(id, "who", who(f, c.Node))
	}
	return msg.M("report.cause.other", "who", who(f, c.Node), "title", c.Title)
}

// who is a member with its node, or the cluster.
func who(f etcdops.Facts, node string) msg.Msg {
	name := query.MemberName(f, node)
	switch {
	case node == "":
		return msg.M("cmd.diagnose.cluster")
	case name == node:
		return msg.Raw(node)
	}
	return msg.M("report.who", "member", name, "node", node)
}

// Outage is a time in which nothing could be written.
type Outage struct {
	// From and To are zero where nobody knows them. To is the first moment at which
	// a write was seen to be possible again, zero too while there was none.
	From time.Time `json:"from,omitzero"`
	To   time.Time `json:"to,omitzero"`
	// ByRun: quorum held before the run, which had to stop it.
	ByRun bool `json:"by_run,omitempty"`
	// Lasts: the last look at the cluster shows that it is not over.
	Lasts bool `json:"lasts,omitempty"`
}

// DateOutage returns since when a cluster takes no writes, with what an earlier diagnosis knew. The log line that tells
// the start leaves the log's tail within a minute, because a member without quorum logs every election.
func DateOutage(earlier, now planning.Stored) time.Time {
	since, known := earlier.Verdict.NoWritesSince, now.Verdict.NoWritesSince
	if since.IsZero() || !known.IsZero() || earlier.Verdict.State != etcdops.ClusterQuorumLost || now.Verdict.State != etcdops.ClusterQuorumLost {
		return known
	}
	for _, n := range now.Facts.Nodes { // Only a member that stands where it stood shows that quorum was not back in between.
		was := query.Node(earlier.Facts, n.Node)
		answers, hasLog := n.Endpoint.Answers && was.Endpoint.Answers, n.Log.Known() && was.Log.Known()
		if answers && n.Endpoint.RaftIndex != was.Endpoint.RaftIndex || hasLog && n.Log.Index != was.Log.Index {
			return time.Time{}
		}
		if answers { // One that is down stands still whatever the others do.
			known = since
		}
	}
	return known
}

// WritesStopped measures how long nothing could be written, from the plan's
// diagnosis, the journal of the run and the last look at the cluster (the zero one
// when nobody looked). It is nil where writes went on as far as was seen, and holds
// nothing where that is not known.
func (o Opened) WritesStopped(state engine.State, f etcdops.Facts, v etcdops.Verdict) *Outage {
	stored, looked := o.Before, !f.CollectedAt.IsZero()
	out := &Outage{From: stored.Verdict.NoWritesSince}
	wrote, known := writable(stored.Facts, stored.Verdict)
	writes, seen := writable(f, v)
	seen = seen && looked
	switch {
	case !known:
		return &Outage{}
	case wrote:
		out.From = o.quorumStopped(state)
		switch {
		case !out.From.IsZero():
			out.ByRun = true
		case seen && !writes:
			out.From = v.NoWritesSince
		case slices.ContainsFunc(state.Whys, func(m msg.Msg) bool { return m.ID == stepkit.NoQuorumID }):
			return &Outage{} // between two looks
		default:
			return nil
		}
	}
	out.To = o.writesBack(state, out)
	switch {
	case seen && !writes:
		out.Lasts, out.To = true, time.Time{}
	case out.To.IsZero() && seen:
		out.To = f.CollectedAt
	}
	return out
}

// writable reports whether etcd takes writes; known is false where nobody could tell.
// While an alarm is raised it refuses them, although quorum holds.
func writable(f etcdops.Facts, v etcdops.Verdict) (works, known bool) {
	state := v.State
	if v.Uninspected.Question == etcdops.QuestionReplaced { // Whose data it has is unknown, but not whether etcd works.
		state = etcdops.ClusterDegraded
	}
	switch state {
	case etcdops.ClusterHealthy:
		return true, true
	case etcdops.ClusterDegraded:
		alarmed := func(n nodeops.NodeFacts) bool { return len(n.Endpoint.Alarms) > 0 }
		return !slices.ContainsFunc(f.Nodes, alarmed), true
	case etcdops.ClusterQuorumLost:
		return false, true
	case etcdops.ClusterReplaced, etcdops.ClusterSplit, etcdops.ClusterNotFormed, etcdops.ClusterUnknown:
	}
	return false, false
}

// quorumStopped is when a run had stopped so many of the members that were healthy
// that no quorum was left; zero when it never had.
func (o Opened) quorumStopped(state engine.State) time.Time {
	before := o.Before.Verdict
	type change struct {
		at time.Time
		by int
	}
	var changes []change
	for _, stage := range o.Stages {
		for _, step := range stage.Steps {
			kind, node := planning.About(step.ID)
			m, _ := before.MemberOn(node)
			st := state.Step(step.ID)
			switch {
			case !m.Healthy || m.Member.Learner:
			case (kind == planning.StepStop || kind == planning.StepRestart) && !st.Started.IsZero():
				changes = append(changes, change{st.Started, -1})
			case kind == planning.StepWait && st.Status.Finished():
				changes = append(changes, change{st.Ended, 1})
			}
		}
	}
	slices.SortStableFunc(changes, func(a, b change) int { return a.at.Compare(b.at) })
	healthy := before.Quorum.Healthy
	for _, c := range changes {
		if healthy += c.by; healthy < before.Quorum.Needed {
			return c.at
		}
	}
	return time.Time{}
}

// writesBack is when the journal first shows that a write was possible again: a
// member whose health was waited for has served a linearizable read. An alarm is only
// known to be gone when a write was tried, or everything is proved.
func (o Opened) writesBack(state engine.State, out *Outage) time.Time {
	var back time.Time
	alarm := o.Before.Verdict.Quorum.Holds && !out.ByRun
	for _, stage := range o.Stages {
		for _, step := range stage.Steps {
			kind, _ := planning.About(step.ID)
			var at time.Time
			switch st := state.Step(step.ID); {
			case step.ID == verify.StepID && o.verifiesWrites():
				at = st.FirstDone // The wait for a resume is no outage.
			case st.Status.Finished() && (kind == planning.StepTestWrite || kind == planning.StepWait && !alarm):
				at = st.Ended
			}
			if at.After(out.From) && (back.IsZero() || at.Before(back)) {
				back = at
			}
		}
	}
	return back
}

// verifiesWrites is false for a fix of one cause, and for a rollback to a cluster that did not take writes: their
// verifications pass while etcd is down.
func (o Opened) verifiesWrites() bool {
	u := o.Before.Undone
	if u == nil {
		return o.Request.Procedure != nodeops.ProcedureFixCause
	}
	works, _ := writable(u.Facts, u.Verdict)
	return works
}
