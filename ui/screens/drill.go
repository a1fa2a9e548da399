package screens

import (
	"context"
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/app/practice/drills"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/dataloss"
	"github.com/novatui/novatui/internal/majority"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/report"
)

// drilling is the drill that goes on. As long as the trainee has not said what he thinks, the screens show him what
// any tool would, and the program keeps its own judgement to itself. Outside a drill it is nil, which the methods
// that every screen calls allow.
type drilling struct {
	backend.Drill
	s        *Wizard
	trainer  backend.Trainer
	verdict  etcdops.Verdict // the program's own
	assessed []workflows.Assessed
	left     []engine.RunInfo // repairs that did not end
	graded   bool
	story    overlay.Overlay // the last one that was shown
}

// Train makes this the wizard of a drill.
func (s *Wizard) Train(t backend.Trainer) {
	s.drill = &drilling{Drill: t.Drill(), s: s, trainer: t}
	if a := s.drill.Attempt; s.drill.isBlind() && a.SeenMS == 0 && a.Hints == 0 { // who comes back has read it
		s.drill.brief()
	}
}

// isBlind reports whether the trainee still has to say what he thinks.
func (d *drilling) isBlind() bool {
	return d != nil && !d.Guided && d.Attempt.DecidedMS == 0
}

// isAboutPlane reports whether the drill has broken Kubernetes, and not etcd.
func (d *drilling) isAboutPlane() bool { return d != nil && d.IsScripted() }

// Graded reports whether the drill is over, and its lab goes with the wizard.
func (s *Wizard) Graded() bool { return s.drill != nil && s.drill.graded }

// describeGoal is what the drill wants, in the reader's language.
func (d *drilling) describeGoal(p *text.Printer) msg.Msg {
	if d == nil {
		return msg.Msg{}
	}
	return msg.Raw(d.In(p.Lang()).Goal)
}

// keep notes the progress of the drill, if there is one without a result.
func (d *drilling) keep() tea.Cmd {
	if d == nil || d.graded {
		return nil
	}
	a := d.Attempt
	return d.s.Do(func(ctx context.Context) tea.Msg {
		if err := d.trainer.Keep(ctx, a); err != nil {
			return notKept{err}
		}
		return nil
	})
}

type notKept struct{ err error }

// sinceBegin is how long the drill has taken, at least a millisecond.
func (d *drilling) sinceBegin(now time.Time) int64 {
	return max(1, now.Sub(d.Attempt.At).Milliseconds())
}

// recordLook notes when the trainee first opened any evidence.
func (d *drilling) recordLook(now time.Time) {
	if d.isBlind() && d.Attempt.SeenMS == 0 {
		d.Attempt.SeenMS = d.sinceBegin(now)
	}
}

// blindfold keeps the program's judgement for later, and leaves what the members say outright.
func (d *drilling) blindfold(m FactsCollected) FactsCollected {
	if d == nil {
		return m
	}
	d.verdict, d.assessed = m.Verdict, m.Assessed
	if !d.isBlind() {
		d.recordRepairByHand(m.Verdict)
		return m
	}
	v := etcdops.Verdict{State: etcdops.ClusterUnknown, Recommended: etcdops.Recommendation{Procedure: nodeops.ProcedureNone, Why: msg.M("drill.ask")}}
	for _, was := range m.Verdict.Members {
		plain := etcdops.MemberVerdict{Member: was.Member, Node: was.Node, State: nodeops.StateUnknown, Leader: was.Leader, Lag: -1}
		if n, ok := m.Facts.NodeByName(was.Node); ok {
			plain.State = n.PlainState()
		}
		plain.Healthy = plain.State == nodeops.StateHealthy
		v.Quorum.Voters++
		if plain.Healthy {
			v.Quorum.Healthy++
		}
		v.Members = append(v.Members, plain)
	}
	v.Quorum.Needed = majority.Of(v.Quorum.Voters)
	v.Quorum.Holds = v.Quorum.Healthy >= v.Quorum.Needed
	v.Headline = msg.M("drill.headline", "n", v.Quorum.Healthy, "of", v.Quorum.Voters)
	if d.IsScripted() {
		v.Headline = describePlane(m.Facts)
	}
	m.Verdict, m.Assessed = v, nil
	return m
}

// describePlane names the nodes on which something does not run or answer.
func describePlane(f etcdops.Facts) msg.Msg {
	var nodes []string
	for _, n := range f.Nodes {
		if slices.ContainsFunc(f.ObserveControlPlane(n.Node), func(o etcdops.Observation) bool { return !o.IsUp }) {
			nodes = append(nodes, n.Node)
		}
	}
	return msg.M("drill.headline.plane", "nodes", nodes)
}

// recordRepairByHand ends a drill whose file the trainee has edited back in a shell. The grade checks it.
func (d *drilling) recordRepairByHand(v etcdops.Verdict) {
	works := v.State == etcdops.ClusterHealthy && v.Kubernetes.State == etcdops.KubernetesWorking && len(v.Causes) == 0
	if a := &d.Attempt; d.IsScripted() && works && !a.Proved && !d.s.Run.IsActive() {
		a.Proved, a.RecoveredMS = true, d.sinceBegin(d.s.Now())
	}
}

// hint says a little more each time, by how the cluster is now. open shows it.
func (d *drilling) hint(open func(overlay.Overlay)) tea.Cmd {
	d.Attempt.Hints = min(d.Attempt.Hints+1, drills.MostHints)
	d.recordLook(d.s.Now())
	open(overlay.NewViewer(d.s.Kit, msg.M("drill.hint.title", "n", d.Attempt.Hints, "of", drills.MostHints), func(w int) []string {
		var out []string
		for degree := 1; degree <= d.Attempt.Hints; degree++ {
			out = append(append(out, d.s.paint().Paragraph(theme.Plain, d.hints(degree), w, 6)...), "")
		}
		return out
	}))
	return d.keep()
}

// hints are where to look, what can be seen there, and what it is.
func (d *drilling) hints(degree int) msg.Msg {
	var c etcdops.Cause
	if len(d.verdict.Causes) > 0 {
		c = d.verdict.Causes[0]
	}
	r := d.verdict.Recommended
	where := c.Node
	if where == "" && len(r.Nodes) == 1 {
		where = r.Nodes[0]
	}
	switch {
	case degree == 1 && where != "":
		return msg.M("drill.hint.where", "node", where)
	case degree == 1 && d.IsScripted():
		return msg.M("drill.hint.plane")
	case degree == 1:
		return msg.M("drill.hint.whole")
	case degree == 2 && len(c.Evidence) > 0:
		return msg.M("drill.hint.evidence", "text", c.Evidence[0].Describe())
	case degree == 2:
		return msg.M("drill.hint.headline", "text", d.verdict.Headline)
	}
	return msg.M("drill.hint.answer", "cause", d.DescribeAnswer(d.ListAnswers()[0]), "procedure", procedureName(nodeops.Procedure(d.Repairs[0])))
}

// recordRun notes a procedure that the trainee has started.
func (d *drilling) recordRun(procedure string, estimate time.Duration) {
	if d == nil {
		return
	}
	a := &d.Attempt
	a.Runs = append(a.Runs, procedure)
	if a.ShortestMS == 0 && procedure == d.Repairs[0] {
		a.ShortestMS = estimate.Milliseconds()
	}
	if procedure != string(d.verdict.Recommended.Procedure) {
		a.Against = append(a.Against, procedure)
	}
}

// recordReport notes what a report says of the cluster.
func (d *drilling) recordReport(now time.Time, r report.Summary) {
	if d == nil || d.graded {
		return
	}
	a := &d.Attempt
	if r.Loss.Kind != dataloss.None {
		a.Lost++
	}
	if a.Proved = r.Proved && len(r.StillDown) == 0 && !r.KubernetesFails(); a.Proved {
		a.RecoveredMS = d.sinceBegin(now)
	}
}

// isGradable reports whether the drill is over, and its result can be asked for.
func (d *drilling) isGradable() bool { return d != nil && !d.Guided && d.Attempt.Proved }

// isMended reports whether nothing is left to do but to ask for the result.
func (d *drilling) isMended(v etcdops.Verdict) bool {
	return d.isGradable() && !d.graded && v.State == etcdops.ClusterHealthy && !v.Kubernetes.IsBroken()
}

// brief shows the story before anything else.
func (d *drilling) brief() {
	t := func() string { return d.In(d.s.P.Lang()).Story }
	d.story = overlay.NewMenu(d.s.Kit, msg.M("drill.story.title"), d.describeGoal(d.s.P), []overlay.Item{{Label: msg.M("drill.story.begin")}}).Show(func(w int) []string {
		return slices.Concat([]string{""}, widget.Story(t(), w), []string{""})
	})
	d.s.Open(d.story)
}
