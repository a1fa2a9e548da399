// Package guard holds the preconditions of procedures that are pure functions of facts and verdict. Require… blocks
// when its condition is not met; Check… mostly warns.
package guard

import (
	"fmt"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/workflows/engine"
)

// Rule is a guard that is not yet bound to a plan. Plans and overrides store its ID, so that never changes.
type Rule struct {
	ID       string
	Evaluate func(f etcdops.Facts, v etcdops.Verdict) Result
}

// Result is the outcome of evaluating a rule.
type Result struct {
	Status engine.GuardResult
	Reason msg.Msg
	Fact   string
	// Overridable marks a block that the operator can lift by typing a phrase.
	Overridable bool
	// Phrase replaces the default phrase, which is the rule's ID and the cluster's name.
	Phrase string
}

// Pass returns a result that lets the run go on.
func Pass(reason msg.Msg) Result { return Result{Status: engine.Pass, Reason: reason} }

// Warn returns a result that lets the run go on with a warning.
func Warn(reason msg.Msg) Result { return Result{Status: engine.Warn, Reason: reason} }

// Block returns a refusal that no phrase lifts.
func Block(reason msg.Msg) Result { return Result{Status: engine.Block, Reason: reason} }

// BlockOverridable returns a refusal that the operator can lift by typing a phrase.
func BlockOverridable(reason msg.Msg) Result {
	return Result{Status: engine.Block, Reason: reason, Overridable: true}
}

// WithFact returns r with the fact that it rests on.
func (r Result) WithFact(format string, args ...any) Result {
	r.Fact = fmt.Sprintf(format, args...)
	return r
}
