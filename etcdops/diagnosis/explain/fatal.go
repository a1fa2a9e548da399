package explain

import (
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/etcdops/logs/logsource"
)

// fatalLine is a line with which a program exited. The lines up to last repeat it as a panic.
type fatalLine struct {
	speaker     logsource.Speaker
	first, last int
}

func (f fatalLine) covers(place int) bool { return f.first <= place && place <= f.last }

// listFatal returns the last fatal line of each program, unless it has got past it.
func (s *said) listFatal() (list []fatalLine) {
	for _, e := range s.Entries {
		// etcdctl ends with these, whatever the error above was.
		isSummary := e.Speaker == logsource.Etcdctl && (e.Message == "Error: unhealthy cluster" || e.Message == "Error: context deadline exceeded")
		switch n := len(list); {
		case !e.IsFatal() || e.IsOver() || isSummary:
		case n > 0 && strings.HasPrefix(e.Message, "panic: ") && e.Place-list[n-1].last <= 2:
			list[n-1].last = e.Place // A logger that panics has just written the same words, with the error beside them.
		default:
			list = append(slices.DeleteFunc(list, func(f fatalLine) bool { return f.speaker == e.Speaker }), fatalLine{e.Speaker, e.Place, e.Place})
		}
	}
	return list
}

// listOpenFatal returns the fatal lines of a source that neither etcd's rules nor the given findings have used.
func (x *ranker) listOpenFatal(text int, others []logrules.Finding) []fatalLine {
	s := x.said[text]
	return slices.DeleteFunc(s.listFatal(), func(line fatalLine) bool {
		return slices.ContainsFunc(x.findings, func(f finding) bool { return f.text == s && x.cause(f.cause) != nil && f.uses(line) }) ||
			slices.ContainsFunc(others, func(f logrules.Finding) bool { return usesLine(f, text, line) })
	})
}

// uses reports whether a finding accounts for a fatal line. The Go runtime names the signal on the next line.
func (f finding) uses(line fatalLine) bool {
	// Such a rule says why the run crashed, whatever its last words were.
	if f.rule != nil && f.rule.Last && f.rule.Compare != "" && len(f.rule.With) > 0 && line.speaker == logsource.Etcd && f.hits[0].First.Line < line.first {
		return true
	}
	if f.rule != nil && f.rule.Last && !f.symptom || f.cause == "bus-error" {
		line.last++
	}
	return slices.ContainsFunc(f.hits, func(h *logrules.Hit) bool { return line.covers(h.First.Line) || line.covers(h.Last.Line) })
}

// usesLine reports whether a finding accounts for a fatal line. A symptom does so only by quoting it.
func usesLine(f logrules.Finding, text int, line fatalLine) bool {
	return slices.ContainsFunc(f.Evidence, func(e *logrules.Hit) bool {
		return e.First.Text == text && line.covers(e.First.Line) || !f.Symptom && e.Last.Text == text && line.covers(e.Last.Line)
	})
}

// selectKubeFindings keeps a fallback only for a fatal line that etcd's rules have left open.
func (x *ranker) selectKubeFindings() {
	x.kubeFindings = slices.DeleteFunc(x.matchKubeRules(isCurrent), func(f logrules.Finding) bool {
		text := f.Evidence[0].Last.Text
		if last := (line{x.said[text].Entries[f.Evidence[0].Last.Line-1], x.said[text]}); f.Cause == "unknown" && last.isSurvived() {
			return true
		}
		return f.Fallback && !slices.ContainsFunc(x.listOpenFatal(text, nil), func(line fatalLine) bool { return usesLine(f, text, line) })
	})
}

// addUnexplainedExit makes a fatal line of etcd the answer where no cause is likely.
func (x *ranker) addUnexplainedExit() {
	if slices.ContainsFunc(x.causes, func(c weighed) bool { return c.sure != etcdops.Possible && !c.symptom && c.id != "healthy" }) {
		return
	}
	roots := slices.DeleteFunc(slices.Clone(x.kubeFindings), func(f logrules.Finding) bool { return f.Symptom })
	for i, s := range x.said {
		for _, line := range x.listOpenFatal(i, roots) {
			if line.speaker == logsource.Etcd && s.source == etcdops.FromLog {
				x.add(finding{
					cause: "unknown", variant: "exits", sure: etcdops.Likely, symptom: true,
					evidence: s.quote(line.first), text: s, hits: []*logrules.Hit{{First: logrules.Position{Line: line.first}}},
				})
			}
		}
	}
}

// listUnexplained returns the fatal lines that an answer does not show otherwise.
func (x *writer) listUnexplained(causes []etcdops.Cause, shown []logrules.Finding) []etcdops.Evidence {
	var list []etcdops.Evidence
	for i, s := range x.said {
		for _, line := range x.listOpenFatal(i, shown) {
			e := s.quote(line.first)
			if !slices.ContainsFunc(causes, func(c etcdops.Cause) bool { return slices.ContainsFunc(c.Evidence, e.IsSame) }) {
				list = append(list, e)
			}
		}
	}
	return list
}
