package ldaplogin

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/assets/msg"
)

// Document is a report as -o json prints it.
type Document struct {
	Schema string `json:"schema"`
	User   string `json:"user"`
	Node   string `json:"node"`
	// Verdict is "fault", "no-fault-found" or "unknown".
	Verdict string         `json:"verdict"`
	Steps   []documentStep `json:"steps"`
	Cause   *documentCause `json:"cause,omitempty"`
	Notes   []string       `json:"notes,omitempty"`
	Users   []User         `json:"users,omitempty"`
}

type documentStep struct {
	ID       StepID   `json:"id"`
	Result   Result   `json:"result"`
	Reason   string   `json:"reason"`
	Evidence []string `json:"evidence,omitempty"`
	Commands []string `json:"commands,omitempty"`
}

type documentCause struct {
	ID         CauseID  `json:"id"`
	Step       StepID   `json:"step"`
	Effect     Effect   `json:"effect"`
	Confidence string   `json:"confidence"`
	Why        string   `json:"why"`
	Do         []string `json:"do"`
}

// FoundNoFault reports whether every step ran and none found a fault.
func (r Report) FoundNoFault() bool { return r.Cause == nil && !r.Incomplete }

// NewDocument translates a report.
func NewDocument(r Report, pr *msg.Printer) Document {
	d := Document{Schema: "novatui/login/v1", User: r.User, Node: r.Node, Verdict: "unknown", Users: r.Users}
	for _, s := range r.Steps {
		d.Steps = append(d.Steps, documentStep{ID: s.ID, Result: s.Result, Reason: pr.S(s.Detail), Evidence: s.Evidence, Commands: s.Commands})
	}
	for _, note := range r.Notes {
		d.Notes = append(d.Notes, pr.S(note))
	}
	if r.FoundNoFault() {
		d.Verdict = "no-fault-found"
	}
	if c := r.Cause; c != nil {
		d.Verdict, d.Cause = "fault", &documentCause{ID: c.ID, Step: c.Step, Effect: c.Effect, Confidence: "likely", Why: pr.S(c.Why)}
		if c.Certain {
			d.Cause.Confidence = "certain"
		}
		for _, do := range c.Do {
			d.Cause.Do = append(d.Cause.Do, pr.S(do))
		}
	}
	return d
}

// WriteUsers prints the table of ListUsers, if it has rows.
func WriteUsers(c output.Console, users []User) error {
	if len(users) == 0 {
		return nil
	}
	table := output.Table{Columns: []output.Column{{Title: c.T("ldap.users.col.name")}, {Title: "USERFILTER"}, {Title: "DN"}}}
	for _, u := range users {
		table.Add(u.Name, c.T("ldap.users.filter."+string(u.Filter)), u.DN)
	}
	return c.WriteTable(table)
}

// WriteText prints a line per step, the cause with its fix, and the searches as commands.
func WriteText(w io.Writer, r Report, pr *msg.Printer) error {
	pr = pr.Marked()
	lines := []string{output.Wrap(pr.T("ldap.title", "user", cleanLine(r.User), "node", r.Node), "", output.Width), ""}
	addParagraph := func(m msg.Msg) { lines = append(lines, "", output.Wrap(pr.S(m), "", output.Width)) }
	var commands []string
	for _, s := range r.Steps {
		mark := fmt.Sprintf("%-8s %-11s ", msg.Unmarked(pr.T("ldap.result."+string(s.Result))), msg.Unmarked(pr.T("ldap.label."+string(s.ID))))
		detail := s.Detail
		if r.Cause != nil && r.Cause.Step == s.ID {
			detail = msg.M("ldap.step.see-cause")
		}
		lines = append(lines, output.WrapItem(pr.S(detail), mark, output.Width))
		for _, line := range s.Evidence {
			lines = append(lines, "         | "+line)
		}
		commands = append(commands, s.Commands...)
	}
	switch c := r.Cause; {
	case c != nil:
		addParagraph(msg.M("ldap.verdict.cause", "certain", c.Certain, "why", c.Why, "effect", msg.M("ldap.effect."+string(c.Effect))))
		for _, do := range c.Do {
			addParagraph(msg.M("ldap.verdict.fix", "do", do))
		}
	case r.User == "": // a list has no verdict
	case r.Incomplete:
		addParagraph(msg.M("ldap.verdict.unknown"))
	case r.hasStep(StepListen):
		addParagraph(msg.M("ldap.listen.verdict"))
	default:
		addParagraph(msg.M("ldap.verdict.none"))
	}
	if len(commands) > 0 {
		addParagraph(msg.M("ldap.commands", "node", r.Node))
		for _, command := range slices.Compact(commands) {
			lines = append(lines, "    "+command)
		}
	}
	for _, note := range r.Notes {
		addParagraph(note)
	}
	if _, err := io.WriteString(w, strings.Join(lines, "\n")+"\n"); err != nil {
		return fmt.Errorf("printing the report: %w", err)
	}
	return nil
}
