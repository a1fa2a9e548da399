package workflows

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/dataloss"
	"github.com/novatui/novatui/internal/sideeffect"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/planning"
)

// Question is something in a plan that only a person can accept, so `repair --confirm` stops before it.
type Question struct {
	Text msg.Msg
	// Override is the ID of the preflight check whose phrase accepts it. It is empty where naming the procedure does:
	// `novatui join --node X` means that X becomes a member.
	Override string
}

// ListQuestions returns what a person has to accept before a plan runs. It is empty for a plan that can only repair.
func ListQuestions(plan engine.Plan) []Question {
	var questions []Question
	// A plan that replaces no data has an unknown loss only because the cluster's is unknown.
	if plan.Destroys() && plan.Loss.Kind != dataloss.None {
		questions = append(questions, Question{Text: msg.M("fix.loop.stop.loss", "loss", plan.Loss.Label())})
	}
	for _, e := range plan.SideEffects {
		q := Question{Text: e.Text}
		if !isImplied(nodeops.Procedure(plan.Procedure), e.Kind) {
			q.Override = string(e.Kind)
		}
		questions = append(questions, q)
	}
	return questions
}

// isImplied reports whether whoever names a procedure has asked for a kind of side effect.
func isImplied(p nodeops.Procedure, kind sideeffect.Kind) bool {
	switch {
	case p == nodeops.ProcedureFixCause: // Its name does not say what it changes.
		return false
	case kind == sideeffect.MemberList: // A restore names no node.
		return ScopeOf(p) != AllNodes
	}
	return true
}

// listConsentRules returns an overridable block for each kind of side effect that the request does not imply. So the
// commands, apply and the wizard all ask for the same phrase.
func listConsentRules(in *planning.Input) []guard.Rule {
	var ids []string
	texts := map[string][]msg.Msg{}
	for _, q := range ListQuestions(engine.Plan{Procedure: string(in.Request.Procedure), SideEffects: listSideEffects(in)}) {
		if q.Override != "" && !slices.Contains(ids, q.Override) {
			ids = append(ids, q.Override)
		}
		texts[q.Override] = append(texts[q.Override], q.Text)
	}
	var rules []guard.Rule
	for _, id := range ids {
		reason := draft.JoinSentences(texts[id]...)
		rules = append(rules, guard.Rule{ID: id, Evaluate: func(etcdops.Facts, etcdops.Verdict) guard.Result { return guard.BlockOverridable(reason) }})
	}
	return rules
}
