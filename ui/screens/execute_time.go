package screens

import (
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/verify"
)

// silentFor is how long somebody must have been silent, while being asked every
// two seconds, to become what the screen is about.
const silentFor = 10 * time.Second

// silence names those who do not answer although the run has not stopped them, and
// since when; a zero Msg when there is nobody.
func (e *Execute) silence() msg.Msg {
	var names []string
	var since time.Time
	for _, node := range e.nodes {
		n, ok := e.live.NodeByName(node)
		if !ok {
			continue
		}
		name, last := nameMember(e.s.Facts, node), e.s.seen[node].at
		if !n.Reachable {
			name, last = node, e.reached[node]
		} else if n.Endpoint.Answers || e.progress.touched[node] {
			continue
		}
		if last.IsZero() || e.liveAt.Sub(last) < silentFor {
			continue // never seen at work, or only just silent
		}
		names = append(names, name)
		if since.IsZero() || last.After(since) {
			since = last
		}
	}
	if len(names) == 0 {
		return msg.Msg{}
	}
	return msg.M("ui.execute.silent", "who", names, "n", len(names), "d", e.s.P.Short(e.s.Now().Sub(since)))
}

// away names the machines that the run does without and that do not answer: each look at the
// whole cluster waits for them, so that steps without any output take longer.
func (e *Execute) away() msg.Msg {
	var names []string
	for _, n := range e.facts.Nodes {
		if n.Silent() && !slices.Contains(e.nodes, n.Node) && e.reached[n.Node].IsZero() {
			names = append(names, n.Node)
		}
	}
	if len(names) == 0 || len(e.progress.active) > 1 {
		return msg.Msg{}
	}
	return msg.M("ui.execute.away", "who", names, "n", len(names))
}

// lacking names the members that the proof at the end still waits for: those that
// worked before the run or that it repaired. A zero Msg when none is known.
func (e *Execute) lacking() msg.Msg {
	proving := false
	for _, a := range e.progress.active {
		proving = proving || strings.HasPrefix(a.step, verify.StepID)
	}
	if !proving || e.liveAt.IsZero() {
		return msg.Msg{}
	}
	var names []string
	for _, m := range live(e.live) {
		before, _ := e.verdict.MemberOn(m.node)
		if m.state != nodeops.StateHealthy && (before.Healthy || e.progress.touched[m.node]) {
			names = append(names, nameMember(e.s.Facts, m.node))
		}
	}
	if len(names) == 0 {
		return msg.Msg{}
	}
	return msg.M("ui.execute.lacking", "who", names)
}

// reach remembers which hosts answered.
func (e *Execute) reach(f etcdops.Facts) {
	for _, n := range f.Nodes {
		if n.Reachable {
			e.reached[n.Node] = e.s.Now()
		}
	}
}

// incident is the same while a run goes on: what was broken when it began, and how
// long it still takes. Once it has ended nothing is known before the next look.
func (e *Execute) incident() workflows.Incident {
	i := workflows.Incident{Facts: e.facts, Verdict: e.verdict, Doing: e.progress.plan.Title, Loss: e.progress.plan.Loss}
	i.Facts.Config.Cluster = e.s.Info.Name // a run may be gone on with before any look
	if left := e.progress.left - e.s.Now().Sub(e.progress.leftAt); left > 0 {
		i.Left = left
	}
	if e.progress.stopped() {
		i.Doing, i.Stopped = msg.Msg{}, e.progress.plan.Title
	}
	return i
}
