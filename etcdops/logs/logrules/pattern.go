package logrules

import (
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops/logs/etcdlog"
	"github.com/novatui/novatui/etcdops/logs/logsource"
)

// Pattern matches a line for which all of its keys hold. Of each list one entry is enough, and case is ignored.
type Pattern struct {
	// Program are the programs that wrote the line, or of which systemd speaks in it. "any" is all but the shell.
	Program phrases `yaml:"program"`

	// Line, each list of And, Not and Regexp look at any part of the line as it was written, without its prefix.
	Line   phrases      `yaml:"line"`
	And    []phrases    `yaml:"and"`
	Not    phrases      `yaml:"not"`
	Regexp []expression `yaml:"regexp"`

	// Text, Msg, Error and Caller look at the parsed line. A phrase of several words is a whole message, behind which only
	// values may stand; with "…" at its end other words may follow.
	Text   phrases `yaml:"text"` // in the message or the error
	Msg    phrases `yaml:"msg"`
	Error  phrases `yaml:"error"` // of a line that has no error of its own, in the message
	Caller phrases `yaml:"caller"`

	Level   phrases           `yaml:"level"`
	Origin  string            `yaml:"origin"`
	Package phrases           `yaml:"package"` // of etcd
	Fields  map[string]string `yaml:"fields"`  // of a JSON line, equal
	Is      phrases           `yaml:"is"`      // named tests of the line (lineTests), all of them
}

// Position is the place of a line among all texts.
type Position struct {
	Text, Line int
}

// Line is a line of a log as the rules see it.
type Line struct {
	etcdlog.Line
	// By says who wrote the line, and has it without its prefix. It is empty where that was not determined.
	By logsource.Line
	// Package is the package of etcd that logged the line.
	Package string
	// First and Last are where the line stands first and last, and Count is how often.
	First, Last Position
	Count       int
	// Attests limits the causes that the line can be evidence of; nil allows all. With, Unless and Over see every line.
	Attests func(cause string) bool

	lowerMsg, lowerErr, lowerCaller, lowerLine string
	fragment                                   bool
}

// AttestsNothing is Line.Attests for a line that is only context.
func AttestsNothing(string) bool { return false }

// NewLine makes a parsed line ready for the rules. A fragment is a line that was taken out of its journal and may have
// lost its level on the way.
func NewLine(l etcdlog.Line, fragment bool) *Line {
	message := l.Msg
	if (l.Caller == "etcdserver" || l.Caller == "wal" || l.Caller == "snap") && l.Level == "" {
		message = l.Caller + ": " + message // Without a level it may be no logger's name, but the start of an error.
	}
	reason := l.Err
	switch {
	case !fragment: // diagnose asks the members for their alarms.
	case l.Msg == "alarm raised":
		reason = "alarm:" + l.Field("alarm")
	case l.Msg == "/health error", strings.HasPrefix(l.Msg, "serving /health false"):
		reason += l.Field("output") + l.Field("alarm")
	}
	return &Line{
		Line: l, lowerMsg: strings.ToLower(message), lowerErr: strings.ToLower(reason),
		lowerCaller: strings.ToLower(l.Caller), fragment: fragment,
	}
}

// NewText makes a line of a text that is not parsed, such as one clause of an error.
func NewText(by logsource.Speaker, text string) *Line {
	return &Line{By: logsource.Line{Speaker: by, Subject: by, Message: text}}
}

// lower returns the line as it was written, in lower case. Few lines come so far.
func (l *Line) lower() string {
	if l.lowerLine == "" {
		l.lowerLine = strings.ToLower(l.By.Message)
	}
	return l.lowerLine
}

// errorText is where an error stands: in a line that has none of its own, in the message.
func (l *Line) errorText() string {
	if l.Structured {
		return l.lowerErr
	}
	return l.lowerMsg
}

func (p *Pattern) matches(l *Line) bool {
	return p.reads(l.By.Subject) && p.matchesLine(l) && p.matchesMessage(l) && p.matchesFields(l) && (len(p.Is) == 0 || p.passesTests(*l))
}

// passesTests takes a copy, so that the many lines that do not come so far can stay on the stack.
func (p *Pattern) passesTests(l Line) bool {
	return all(p.Is, func(name string) bool { return lineTests[name](&l) })
}

func (p *Pattern) reads(program logsource.Speaker) bool { return p.Program.allow(string(program)) }

func (p *Pattern) matchesFields(l *Line) bool {
	for key, value := range p.Fields {
		if l.Field(key) != value {
			return false
		}
	}
	return (p.Origin == "" || p.Origin == string(l.Origin)) && p.Package.allow(l.Package) &&
		(p.Level.allow(l.Level) || l.Level == "" && l.fragment)
}

func (p *Pattern) matchesMessage(l *Line) bool {
	return p.Msg.saidIn(l.lowerMsg) && p.Error.saidIn(l.errorText()) && p.Caller.saidIn(l.lowerCaller) &&
		(p.Text.saidIn(l.lowerMsg) || p.Text.saidIn(l.lowerErr))
}

func (p *Pattern) matchesLine(l *Line) bool {
	lower := l.lower()
	isIn := func(list phrases) bool {
		return slices.ContainsFunc(list, func(s string) bool { return strings.Contains(lower, strings.TrimSuffix(s, more)) })
	}
	return (len(p.Line) == 0 || isIn(p.Line)) && all(p.And, isIn) && !isIn(p.Not) &&
		(len(p.Regexp) == 0 || slices.ContainsFunc(p.Regexp, func(e expression) bool { return e.matches(lower) }))
}

// Needs lists phrases of which a line must have one to match. That is Line, or else the list that tells most.
func (p *Pattern) Needs() []string {
	if len(p.Line) > 0 {
		return p.Line
	}
	var best []string
	shortest := 0
	for _, list := range []phrases{p.Msg, p.Text, p.Error} {
		least := 1 << 10
		for _, s := range list {
			least = min(least, len(literalOf(s)))
		}
		if len(list) > 0 && least > shortest {
			best, shortest = list, least
		}
	}
	return best
}

// listWanted returns the phrases that the pattern looks for in the line as it was written.
func (p *Pattern) listWanted() []string { return slices.Concat(p.Line, slices.Concat(p.And...)) }

func all[T any](list []T, ok func(T) bool) bool {
	return !slices.ContainsFunc(list, func(t T) bool { return !ok(t) })
}
