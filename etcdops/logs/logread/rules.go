package logread

import (
	"strings"

	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/etcdops/logs/logsource"
)

// ForRules returns the line as the rules see it. text numbers its source among others. A line that does not count is only
// context.
func (e *Entry) ForRules(text int, counts bool) *logrules.Line {
	l, at := logrules.NewLine(e.Parsed, true), logrules.Position{Text: text, Line: e.Place}
	l.By, l.First, l.Last, l.Count = e.Line, at, at, e.Count
	if !counts {
		l.Attests = logrules.AttestsNothing
	}
	return l
}

// ShowTo gives the lines to the rules for the programs around etcd. text numbers the source among others. Only the lines
// that counts accepts are evidence; the rest is context.
func (s *Source) ShowTo(m *logrules.Matcher, text int, counts func(*Entry) bool) {
	for _, e := range s.Entries {
		l := e.ForRules(text, counts(e))
		m.Add(l)
		if e.Speaker == logsource.Etcd && strings.Contains(e.Message, " ==> ") { // The chart's start script shares etcd's log.
			script := *l
			script.By.Subject = logsource.Unknown
			m.Add(&script)
		}
	}
}

// Recognize returns the current faults in the log of one program, best first.
func Recognize(of logsource.Speaker, lines []string) []logrules.Finding {
	var b buffer
	tracker := logsource.NewTracker(of)
	for i, text := range lines {
		b.add(i+1, []byte(text), tracker.Next(text))
	}
	s, m := &Source{Program: of, Entries: b.listEntries("")}, logrules.For(logrules.Kubernetes).NewMatcher(logrules.KeepFirst, nil)
	s.trace()
	s.ShowTo(m, 0, func(e *Entry) bool { return !e.IsOver() && !e.IsFallout })
	return m.Best()
}
