package explain

import (
	"slices"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/logs/logread"
	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/etcdops/logs/logsource"
)

func covers(exit logread.Exit, place int) bool { return exit.Place <= place && place <= exit.Last }

// listOpenFatal returns the fatal lines of a source that neither etcd's rules nor the given findings have used.
func (x *ranker) listOpenFatal(text int, others []logrules.Finding) []logread.Exit {
	s := x.said[text]
	return slices.DeleteFunc(logread.ListExits(slices.DeleteFunc(slices.Clone(s.Entries), (*logread.Entry).IsOver)), func(line logread.Exit) bool {
		return slices.ContainsFunc(x.findings, func(f finding) bool { return f.text == s && x.cause(f.cause) != nil && f.uses(line) }) ||
			slices.ContainsFunc(others, func(f logrules.Finding) bool { return usesLine(f, text, line) })
	})
}

// uses reports whether a finding accounts for a fatal line. The Go runtime names the signal on the next line.
func (f finding) uses(line logread.Exit) bool {
	// Such a rule says why the run crashed, whatever its last words were.
	if f.rule != nil && f.rule.Last && f.rule.Compare != "" && len(f.rule.With) > 0 && line.IsOwn() && f.hits[0].First.Line < line.Place {
		return true
	}
	if f.rule != nil && f.rule.Last && !f.symptom || f.cause == "bus-error" {
		line.Last++
	}
	return slices.ContainsFunc(f.hits, func(h *logrules.Hit) bool { return covers(line, h.First.Line) || covers(line, h.Last.Line) })
}

// usesLine reports whether a finding accounts for a fatal line. A symptom does so only by quoting it.
func usesLine(f logrules.Finding, text int, line logread.Exit) bool {
	return slices.ContainsFunc(f.Evidence, func(e *logrules.Hit) bool {
		return e.First.Text == text && covers(line, e.First.Line) || !f.Symptom && e.Last.Text == text && covers(line, e.Last.Line)
	})
}

// selectKubeFindings keeps a fallback only for a fatal line that etcd's rules have left open.
func (x *ranker) selectKubeFindings() {
	m := x.matchKubeRules(func(e *logread.Entry) bool { return !e.IsOver() && !e.IsFallout })
	x.kubeFindings = slices.DeleteFunc(keepExits(m), func(f logrules.Finding) bool {
		text := f.Evidence[0].Last.Text
		if last := (line{x.said[text].Entries[f.Evidence[0].Last.Line-1], x.said[text]}); f.Cause == "unknown" && last.isSurvived() {
			return true
		}
		return f.Fallback && !slices.ContainsFunc(x.listOpenFatal(text, nil), func(line logread.Exit) bool { return usesLine(f, text, line) })
	})
}

// keepExits returns the best findings, and keeps the exits of those that they displace, so that such a line is not read
// again as a second fault. It becomes evidence of the same cause, or a symptom of the cause that explains it.
func keepExits(m *logrules.Matcher) []logrules.Finding {
	list := m.Best()
	for _, f := range m.Findings(logrules.Facts{}) {
		if f.Symptom || f.Fallback || f.General || len(f.Evidence) == 0 || !logsource.IsFatal(f.Evidence[0].Line.By.Message) {
			continue
		}
		hasExit := func(o logrules.Finding) bool {
			return slices.ContainsFunc(o.Evidence, func(e *logrules.Hit) bool { return e.First == f.Evidence[0].First })
		}
		if !slices.ContainsFunc(list, func(o logrules.Finding) bool { return isFirm(o) && hasExit(o) }) {
			list = adoptExit(list, f, hasExit)
		}
	}
	return list
}

func isFirm(f logrules.Finding) bool { return !f.Fallback && !f.Symptom }

func adoptExit(list []logrules.Finding, exit logrules.Finding, hasExit func(logrules.Finding) bool) []logrules.Finding {
	isSame := func(o logrules.Finding) bool { return isFirm(o) && o.Cause == exit.Cause }
	explains := func(o logrules.Finding) bool { return isFirm(o) && slices.Contains(listConsequences(o), exit.Cause) }
	switch {
	case slices.ContainsFunc(list, isSame):
		list = slices.DeleteFunc(list, hasExit)
		same := &list[slices.IndexFunc(list, isSame)]
		same.Evidence = append(same.Evidence, exit.Evidence[0])
	case slices.ContainsFunc(list, explains):
		rule := *exit.Rule
		rule.Symptom, exit.Rule = true, &rule
		list = append(slices.DeleteFunc(list, hasExit), exit)
	}
	return list
}

// addUnexplainedExit makes a fatal line of etcd the answer where no cause is likely.
func (x *ranker) addUnexplainedExit() {
	if slices.ContainsFunc(x.causes, func(c weighed) bool { return c.sure != etcdops.Possible && !c.symptom && c.id != "healthy" }) {
		return
	}
	roots := slices.DeleteFunc(slices.Clone(x.kubeFindings), func(f logrules.Finding) bool { return f.Symptom })
	for i, s := range x.said {
		for _, line := range x.listOpenFatal(i, roots) {
			if line.Speaker == logsource.Etcd && s.source == etcdops.FromLog {
				x.add(finding{
					cause: "unknown", variant: "exits", sure: etcdops.Likely, symptom: true,
					evidence: s.quote(line.Place), text: s, hits: []*logrules.Hit{{First: logrules.Position{Line: line.Place}}},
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
			e := s.quote(line.Place)
			if !slices.ContainsFunc(causes, func(c etcdops.Cause) bool { return slices.ContainsFunc(c.Evidence, e.IsSame) }) {
				list = append(list, e)
			}
		}
	}
	return list
}
