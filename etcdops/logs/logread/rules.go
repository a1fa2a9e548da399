package logread

import (
	"strings"

	"github.com/novatui/novatui/etcdops/logs/kuberules"
	"github.com/novatui/novatui/etcdops/logs/logsource"
)

// ShowTo gives the lines to the rules for the programs around etcd. text numbers the source among others. Only the lines
// that counts accepts are evidence; the rest is context.
func (s *Source) ShowTo(m *kuberules.Matcher, text int, counts func(*Entry) bool) {
	for _, e := range s.Entries {
		l := kuberules.Line{Line: e.Line, Text: e.Parsed.Text, At: kuberules.Position{Text: text, Line: e.Place}, Count: e.Count, IsContext: !counts(e)}
		m.Add(l)
		if e.Speaker == logsource.Etcd && strings.Contains(e.Message, " ==> ") { // The chart's start script shares etcd's log.
			l.Subject = logsource.Unknown
			m.Add(l)
		}
	}
}

// Recognize returns the current faults in the log of one program, best first.
func Recognize(of logsource.Speaker, lines []string) []kuberules.Finding {
	var b buffer
	tracker := logsource.NewTracker(of)
	for i, text := range lines {
		b.add(i+1, []byte(text), tracker.Next(text))
	}
	s, m := &Source{Program: of, Entries: b.listEntries("")}, kuberules.NewMatcher()
	s.trace()
	s.ShowTo(m, 0, func(e *Entry) bool { return !e.IsOver() })
	return m.Findings()
}
