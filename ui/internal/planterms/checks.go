package planterms

import (
	"fmt"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text/pernode"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/rollback"
)

// checkRescueExact is the ID of the preflight check that a rescue fails unless every object is exact.
const checkRescueExact = "rescue-exact"

// NeedsConsent reports whether a finding asks to accept the expected result of a fix. Its phrase overrides nothing that
// counts against the fix, so it is not shown as a block.
func NeedsConsent(f engine.Finding) bool {
	return f.Stops() && f.Override != "" && f.ID == checkRescueExact
}

// isCost reports whether a finding is the price of what was asked for, rather than a reason against it.
func isCost(f engine.Finding) bool { return NeedsConsent(f) || rollback.IsRollbackCost(f) }

// RenderRollbackCosts returns what a rollback costs, each reason once.
func (v View) RenderRollbackCosts(w int) []string {
	var reasons []msg.Msg
	for _, f := range v.Plan.Guards {
		if rollback.IsRollbackCost(f) {
			reasons = append(reasons, f.Reason)
		}
	}
	merged, _ := pernode.MergeSentences(reasons)
	return v.RenderNotes(theme.Caution, theme.Bad, merged, w)
}

// NeedsOnlyConfirmation reports whether nothing but consent, the cost of a rollback, or a permanently lost node has to
// be confirmed.
func NeedsOnlyConfirmation(findings []engine.Finding) bool {
	rest := slices.DeleteFunc(slices.Clone(findings), isCost)
	return !slices.ContainsFunc(rest, engine.Finding.Stops) || workflows.OnlyIfGone(rest)
}

// RenderSideEffects returns what the plan undoes or widens.
func (v View) RenderSideEffects(w int) (lines []string) {
	for _, e := range v.Plan.SideEffects {
		lines = append(lines, v.Wrap(theme.Warn, e.Text, w)...)
	}
	return lines
}

// RenderFindings returns the blocks, those without an override first, with the side effects, and the warnings, each merged across nodes.
func (v View) RenderFindings(w int) (blocks, warnings []string) {
	var hard, soft, asked, warned []msg.Msg
	for _, f := range v.Plan.Guards {
		switch {
		case f.Stops() && f.Override == "":
			hard = append(hard, f.Reason)
		case isCost(f):
			asked = append(asked, f.Reason)
		case f.Stops():
			soft = append(soft, f.Reason)
		case f.Result != engine.Pass && !v.repeatsLoss(f):
			warned = append(warned, f.Reason)
		}
	}
	for _, q := range workflows.ListQuestions(engine.Plan{Procedure: v.Plan.Procedure, SideEffects: v.Plan.SideEffects}) {
		if q.Override == "" { // The others are among the checks.
			asked = append(asked, q.Text)
		}
	}
	render := func(mark theme.Mark, token theme.Token, messages []msg.Msg) []string {
		merged, _ := pernode.MergeSentences(messages)
		return v.RenderNotes(mark, token, merged, w)
	}
	blocks = render(theme.Fail, theme.Bad, append(hard, soft...))
	return append(blocks, render(theme.Caution, theme.Warn, asked)...), render(theme.Caution, theme.Warn, warned)
}

// IsRefused reports whether a check blocks the plan, and no phrase overrides it.
func (v View) IsRefused() bool {
	return slices.ContainsFunc(v.Plan.Guards, func(f engine.Finding) bool { return f.Stops() && f.Override == "" })
}

// FormatCheckCounts returns the number of checks by result.
func (v View) FormatCheckCounts() string {
	if len(v.Plan.Guards) == 0 {
		return v.Say(theme.Warn, "ui.plan.unknown")
	}
	var passed, warned, blocked int
	for _, f := range v.Plan.Guards {
		switch {
		case f.Stops() && !isCost(f):
			blocked++
		case f.Result == engine.Pass:
			passed++
		default:
			warned++
		}
	}
	return v.count(theme.Done, theme.Good, passed) + "  " + v.count(theme.Caution, theme.Warn, warned) + "  " + v.count(theme.Fail, theme.Bad, blocked)
}

// count returns a mark and a number, dimmed if that is zero.
func (v View) count(mark theme.Mark, token theme.Token, n int) string {
	if n == 0 {
		token = theme.Dim
	}
	return v.T.Status(mark, token, fmt.Sprint(n))
}

// LabelOverrides returns the prompt for the phrase of each block. A reason that several nodes share stands once, in the
// first of their prompts.
func LabelOverrides(blocks []engine.Finding) []msg.Msg {
	var reasons, labels []msg.Msg
	for _, f := range blocks {
		reasons = append(reasons, f.Reason)
	}
	merged, into := pernode.MergeSentences(reasons)
	for i, f := range blocks {
		id := "ui.confirm.override"
		switch {
		case slices.Index(into, into[i]) < i:
			id = "ui.plan.confirm.also"
		case NeedsConsent(f):
			id = "recovery.confirm.accept"
		case workflows.OnlyIfGone(blocks[i : i+1]):
			id = "ui.confirm.gone"
		}
		labels = append(labels, msg.M(id, "reason", merged[into[i]], "phrase", f.Override))
	}
	return labels
}
