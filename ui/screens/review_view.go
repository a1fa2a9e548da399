package screens

import (
	"fmt"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/ui/text"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

// Coach implements Screen.
func (r *Review) Coach() msg.Msg {
	hard, soft := r.blocks()
	switch {
	case len(hard) > 0:
		return msg.M("ui.coach.review-blocked")
	case r.starting:
		return msg.M("ui.coach.starting")
	case workflows.OnlyIfGone(r.plan.Guards):
		return msg.M("ui.coach.review-gone")
	case len(soft) > 0:
		return msg.M("ui.coach.review-advised-against")
	case r.destroys():
		return msg.M("ui.coach.review-typed", "cluster", r.plan.Cluster)
	}
	return msg.M("ui.coach.review-yes")
}

// Lines implements Screen.
func (r *Review) Lines(w, h int) []string {
	s := r.s
	if hard, _ := r.blocks(); len(hard) > 0 && len(r.plan.Stages) == 0 {
		// It does nothing, so that there is nothing to say of what it would do.
		return s.pack(h, block{lines: s.para(theme.Strong, r.plan.Title, w, 2)}, block{lines: r.guardSummary(w)})
	}
	title := s.P.T("ui.review.head", "title", r.plan.Title, "n", len(r.plan.Stages),
		"d", s.P.Duration(time.Duration(r.plan.Estimate)*time.Second))
	switch {
	case len(r.plan.Stages) == 0: // it cannot run, and has no figures
		title = s.P.S(r.plan.Title)
	case len(r.plan.Lost) == 0:
		title += " " + s.P.T("ui.review.nothing-lost")
	}
	head := s.para(theme.Strong, msg.Raw(title), w, 2)
	switch {
	case r.starting:
		head = []string{s.T.Status(theme.Busy, theme.Accent, text.Cut(s.P.T("ui.review.starting"), w-3))}
	case r.again:
		head = []string{s.T.Status(theme.Busy, theme.Accent, text.Cut(s.P.T("ui.review.replanning"), w-3))}
	}
	if age := s.Now().Sub(r.plan.CreatedAt); age > 5*time.Minute && !r.plan.CreatedAt.IsZero() {
		head = append(head, s.para(theme.Warn, msg.M("ui.review.old", "age", s.P.Duration(age)), w, 1)...)
	}
	if r.req.Snapshot != "" && h >= tallFrom {
		head = append(head, r.source(w))
	}
	head = append(head, r.ahead.lines(s, w)...)
	losses, guards := r.losses(w), r.guardSummary(w)
	if len(r.plan.Stages) == 0 {
		return s.pack(h, block{lines: head}, block{lines: guards})
	}
	if most := max(mostLosses, h/4); len(losses) > most {
		losses = append(losses[:most-1], s.para(theme.Dim, msg.M("ui.review.more-losses"), w, 1)...)
	}
	head = append(head, losses...)
	room := h - len(head) - len(guards) - 3 // the blocks are set off from each other
	lw := w
	if w >= wideFrom {
		lw = (w - 4) / 2
	}
	// The confirmation says the terms in full again: where there is little room they give way to the stages.
	terms := r.terms(w, room-len(r.stageLines(lw, room)))
	room = max(1, room-len(terms))
	stages := r.stageLines(lw, room)
	if w >= wideFrom {
		right := s.stageDetail(r.plan.Stages[r.at], w-lw-4)
		stages = columns(stages, right[:min(len(right), room)], lw, 4)
	}
	return s.pack(h, block{lines: head}, block{lines: terms, rank: 2},
		block{lines: stages, rank: 1, min: 1}, block{lines: guards})
}

// tallFrom is the height from which the review has a line for the snapshot. Below it the stages need that line, and
// only the confirmation names the file.
const tallFrom = 24

// source names the snapshot of a restore in one line. Names of snapshots differ at their end.
func (r *Review) source(w int) string {
	from := r.s.P.T("ui.review.from", "node", r.req.SnapshotNode) + " "
	return text.Cut(from+text.End(text.Clean(r.req.Snapshot), w-text.Width(from)), w)
}

// terms are what the plan keeps, and what has to be done afterwards: a line each at least, and more for the first ones
// while there is room.
func (r *Review) terms(w, room int) []string {
	type term struct {
		token theme.Token
		m     msg.Msg
	}
	said := []term{{theme.Plain, r.plan.Kept}, {theme.Warn, r.plan.Afterwards}}
	if r.plan.NoReturnAt() <= 0 { // otherwise it stands between the stages
		said = append(said, term{theme.Warn, r.plan.NoReturn}, term{theme.Plain, r.plan.WayBack})
	}
	spare := room - len(said)
	var out []string
	for _, one := range said {
		all := r.s.para(one.token, one.m, w, 3)
		more := max(0, min(spare, len(all)-1))
		spare -= more
		out = append(out, r.s.para(one.token, one.m, w, 1+more)...)
	}
	return out[:min(len(out), max(2, room))]
}

// mostLosses is how many lines what is lost gets on a small screen.
const mostLosses = 4

func (r *Review) guardSummary(w int) []string {
	var pass int
	var warn, block, over []engine.Finding
	for _, f := range r.plan.Guards {
		switch {
		case f.Stops() && f.Override == "":
			block = append(block, f)
		case f.Stops():
			over = append(over, f)
		case f.Result == engine.Pass:
			pass++
		default:
			warn = append(warn, f)
		}
	}
	t := r.s.T
	line := r.s.P.T("ui.review.guards") + "  " + t.Status(theme.OK, theme.Good, r.s.P.T("ui.review.pass", "n", pass))
	if len(warn) > 0 {
		line += "  " + t.Status(theme.Caution, theme.Warn, r.s.P.T("ui.review.warn", "n", len(warn)))
	}
	if len(over)+len(block) > 0 {
		line += "  " + t.Status(theme.Fail, theme.Bad, r.s.P.T("ui.review.block", "n", len(over)+len(block)))
	}
	out := []string{text.Cut(line, w)}
	switch {
	case len(block) > 0:
		out = append(out, r.s.para(theme.Bad, msg.M("ui.review.cannot", "why", block[0].Reason), w, 2)...)
	case workflows.OnlyIfGone(over):
		out = append(out, r.s.para(theme.Warn, msg.M("ui.review.mustconfirm", "why", over[0].Reason), w, 2)...)
	case len(over) > 0:
		out = append(out, r.s.para(theme.Warn, msg.M("ui.review.mustoverride", "why", over[0].Reason), w, 2)...)
	case len(warn) > 0:
		out = append(out, text.Cut(t.S(theme.Warn, t.Glyph(theme.Caution))+" "+r.s.P.S(warn[0].Reason), w))
	}
	return out
}

// stageLines is the numbered list with the opened stages' commands, and a rule where there is no way back any more.
func (r *Review) stageLines(w, h int) []string {
	titles := 0
	for _, st := range r.plan.Stages {
		titles = max(titles, text.Width(r.s.P.S(st.Title)))
	}
	titles = min(titles, max(18, w/2-6))
	var out []string
	focus := 0
	list := func(reason bool) {
		out = nil
		for i, st := range r.plan.Stages {
			if i == r.at {
				focus = len(out)
			}
			out = append(out, r.stageLine(i, st, titles, w))
			if r.open[i] {
				out = append(out, r.s.commandLines(st, w)...)
			}
			if i+1 == r.plan.NoReturnAt() {
				out = append(out, r.rule(w, reason)...)
			}
		}
	}
	if list(true); len(out) > h { // the confirmation says why, too
		list(false)
	}
	return r.s.window(out, focus, h)
}

// rule stands after the last stage from which there is a way back, with the reason and the way.
func (r *Review) rule(w int, reason bool) []string {
	id := "ui.review.no-way-back"
	if r.plan.NoReturnCosts {
		id = "ui.review.back-costs"
	}
	t, w := r.s.T, min(w, readable)
	said := text.Cut(r.s.P.T(id), w-8)
	out := []string{t.Line(3) + " " + t.S(theme.Warn, said) + " " + t.Line(w-5-text.Width(said))}
	if reason {
		out = append(out, indent(r.s.para(theme.Dim, r.plan.NoReturn, w-5, 2), 5)...)
		out = append(out, indent(r.s.para(theme.Dim, r.plan.WayBack, w-5, 2), 5)...)
	}
	return out
}

func (r *Review) stageLine(i int, st engine.Stage, titles, w int) string {
	t := r.s.T
	token := theme.Plain
	if i == r.at {
		token = theme.Accent
	}
	if r.achieves(st) == "" { // the title has the line to itself
		titles = max(titles, min(w-7, text.Width(r.s.P.S(st.Title))))
	}
	line := r.s.cursor(i == r.at) + t.S(theme.Dim, text.Right(fmt.Sprint(i+1), 2)+" ") +
		t.S(token, text.Left(r.s.P.S(st.Title), titles)) + "  "
	// What it achieves; the commands are a key away.
	return text.Cut(line+t.S(theme.Dim, text.Brief(r.achieves(st), w-text.Width(line))), w)
}

// achieves joins what the steps of a stage are for, each once and without what the
// stage is called already.
func (r *Review) achieves(st engine.Stage) string {
	var titles []string
	for _, step := range st.Steps {
		if title := r.s.P.S(step.Title); title != r.s.P.S(st.Title) && !contains(titles, title) {
			titles = append(titles, title)
		}
	}
	return strings.Join(titles, "; ")
}
