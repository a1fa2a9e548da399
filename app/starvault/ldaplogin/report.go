package ldaplogin

import (
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text/untrusted"
	"github.com/novatui/novatui/remote"
)

// StepID names a step of a login.
type StepID string

// The steps, in the order of a report.
const (
	StepConnect    StepID = "connect"
	StepBind       StepID = "bind"
	StepUser       StepID = "user"
	StepAccount    StepID = "account"
	StepGroups     StepID = "groups"
	StepEntity     StepID = "entity"
	StepPolicies   StepID = "policies"
	StepAlias      StepID = "alias"
	StepToken      StepID = "token"
	StepAssignment StepID = "assignment"
	StepAddress    StepID = "address"
	StepLockout    StepID = "lockout"
	StepListen     StepID = "listen"
	StepAudit      StepID = "audit"
)

// Result is the outcome of a step.
type Result string

// The outcomes of a step.
const (
	Pass    Result = "pass"
	Warn    Result = "warn"
	Fail    Result = "fail"
	Unknown Result = "unknown"
)

// Effect is what a fault does to a real login.
type Effect string

// The effects of a fault.
const (
	Refused          Effect = "refused"
	RefusedByVersion Effect = "refused-by-some-versions" // by Vault 1.14, and not by 1.19
	NoGroups         Effect = "no-groups"
	NoPolicy         Effect = "no-policy"
	OIDCDenied       Effect = "oidc-denied"
)

// CauseID names a fault. Its texts are ldap.cause.ID and ldap.fix.ID.
type CauseID string

// Step is one line of a report.
type Step struct {
	ID       StepID
	Result   Result
	Detail   msg.Msg
	Evidence []string
	Commands []string // ldapsearch, to repeat what the step asked
}

// Cause is the fault to fix first.
type Cause struct {
	ID      CauseID
	Step    StepID
	Effect  Effect
	Certain bool
	Why     msg.Msg
	Do      []msg.Msg
}

// Report is the result of Check, Listen or ListUsers.
type Report struct {
	User  string // empty for ListUsers
	Users []User
	Node  string // from which the directory was reached
	Steps []Step
	Cause *Cause
	// Incomplete is set if a step that could not be checked may hide a fault.
	Incomplete bool
	Notes      []msg.Msg
}

func (r Report) hasStep(id StepID) bool {
	return slices.ContainsFunc(r.Steps, func(s Step) bool { return s.ID == id })
}

// finding is a fault as a step reports it.
type finding struct {
	id       CauseID
	effect   Effect // Refused if empty
	args     []any
	evidence []string
	// absence marks a fault inferred from what a search did not return, which depends on who searches.
	absence bool
	likely  bool
}

// maxListed limits the names and lines of evidence in one place.
const maxListed = 8

func joinNames(names []string) string {
	if len(names) > maxListed {
		return strings.Join(names[:maxListed], ", ") + ", …"
	}
	return strings.Join(names, ", ")
}

// cleanMessage makes the string arguments of a new message safe to print: most come from a server.
func cleanMessage(m msg.Msg) msg.Msg {
	for name, value := range m.Args {
		if s, ok := value.(string); ok {
			m.Args[name] = cleanLine(s)
		}
	}
	return m
}

func cleanLine(s string) string {
	const maxBytes = 1000
	s = untrusted.Truncate(s, maxBytes)
	return strings.ReplaceAll(remote.Clean(strings.TrimSuffix(strings.TrimRight(s, "\x00\n"), ": ")), "\n", " ")
}
