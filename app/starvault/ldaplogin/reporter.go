// Package ldaplogin finds out why a user cannot log in through Vault's LDAP method, by repeating Vault's steps against
// the directory and then following the user's groups to an OIDC client.
//
// Failed logins lock accounts, both in Vault and in the directory. So the package never logs in through Vault, binds
// at most once, never with an empty password, and stops after a refusal. Only Listen changes anything: a log level.
package ldaplogin

import (
	"cmp"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
)

// reporter writes the report of a check, step by step.
type reporter struct {
	report   Report
	step     StepID
	commands []string // of the current step
	// fallback is the cause to report if no step fails.
	fallback *Cause
}

// begin starts a step.
func (r *reporter) begin(step StepID) { r.step, r.commands = step, nil }

// record adds the line of the current step.
func (r *reporter) record(result Result, detail msg.Msg, evidence ...string) {
	s := Step{ID: r.step, Result: result, Detail: cleanMessage(detail), Commands: r.commands}
	for _, line := range evidence[:min(len(evidence), maxListed)] {
		s.Evidence = append(s.Evidence, cleanLine(line))
	}
	if slices.ContainsFunc(s.Commands, func(command string) bool { return strings.HasPrefix(command, "LDAPTLS_CACERT") }) {
		r.note(msg.M("ldap.note.ca-file", "file", caFile))
	}
	r.report.Steps = append(r.report.Steps, s)
}

func (r *reporter) note(m msg.Msg) {
	if !slices.ContainsFunc(r.report.Notes, func(n msg.Msg) bool { return n.ID == m.ID }) {
		r.report.Notes = append(r.report.Notes, cleanMessage(m))
	}
}

func (r *reporter) newCause(f finding) *Cause {
	return &Cause{
		ID: f.id, Step: r.step, Effect: cmp.Or(f.effect, Refused), Certain: !f.likely,
		Why: cleanMessage(msg.M("ldap.cause."+string(f.id), f.args...)), Do: []msg.Msg{cleanMessage(msg.M("ldap.fix."+string(f.id), f.args...))},
	}
}

// fail records a fault, and returns false to end the walk.
func (r *reporter) fail(f finding) bool {
	r.report.Cause = r.newCause(f)
	r.record(Fail, r.report.Cause.Why, f.evidence...)
	return false
}

// blameStep makes a step that is already recorded the faulty one, and returns false to end the walk.
func (r *reporter) blameStep(cause *Cause) bool {
	s := r.findStep(cause.Step)
	r.report.Cause, s.Result, s.Detail = cause, Fail, cause.Why
	return false
}

// findStep returns a step that is already recorded.
func (r *reporter) findStep(id StepID) *Step {
	return &r.report.Steps[slices.IndexFunc(r.report.Steps, func(s Step) bool { return s.ID == id })]
}

// suspectRefusal records that Vault may refuse the login before it asks the directory. An earlier cause keeps its fix,
// since neither fix helps alone.
func (r *reporter) suspectRefusal(f finding, takesPriority bool) {
	f.likely = true
	cause := r.newCause(f)
	r.record(Fail, cause.Why)
	switch first := r.report.Cause; {
	case first == nil:
		r.report.Cause = cause
	case first.Effect == Refused || !takesPriority:
		first.Do = append(first.Do, cause.Do...)
		r.doubtSuccess()
	default:
		cause.Do, r.report.Cause = append(cause.Do, first.Do...), cause
	}
}

// doubtSuccess makes the cause only likely, if it claims that the login itself succeeds.
func (r *reporter) doubtSuccess() {
	if cause := r.report.Cause; cause != nil && cause.Effect != Refused {
		cause.Certain = false
	}
}

// giveUp records a step that could not be checked, and returns false to end the walk.
func (r *reporter) giveUp(why msg.Msg, evidence ...string) bool {
	r.report.Incomplete = true
	r.record(Unknown, why, evidence...)
	return false
}

func (r *reporter) giveUpOnVault(err error) bool {
	return r.giveUp(msg.M("ldap.unknown.vault"), err.Error())
}
