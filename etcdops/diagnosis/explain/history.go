package explain

import (
	"cmp"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/logs/logread"
	"github.com/novatui/novatui/etcdops/logs/logrules"
)

// Episode is a fault that is over. It has no advice.
type Episode struct {
	etcdops.Cause
	// Duration is that of the longest occurrence, and 0 if the lines have no times.
	Duration time.Duration
	// Occurrences is how often the fault came and went.
	Occurrences int
	// End is the success that has ended it. It is zero if the program has merely gone on without the error.
	End etcdops.Evidence
}

// Describe returns how long a fault lasted, and what shows that it is over.
func (e Episode) Describe() msg.Msg {
	duration := ""
	if e.Duration > 0 {
		duration = max(e.Duration.Round(time.Second), time.Second).String()
	}
	if e.ID == "nospace-alarm" && e.End.Line == 0 {
		return msg.M("explain.episode.alarm", "title", e.Title)
	}
	return msg.M("explain.episode", "title", e.Title, "duration", duration, "times", e.Occurrences, "line", e.End.Line)
}

const (
	// startTakes is how long an ordinary start or restart goes without a leader or a peer.
	startTakes  = 15 * time.Second
	maxEpisodes = 5
	// recursWithin is the gap up to which two occurrences are one, because they end with different lines.
	recursWithin = 2 * time.Second
)

// occurrence is the lines of one fault up to their end.
type occurrence struct{ first, last *logread.Entry }

func (o occurrence) measure() time.Duration {
	to := o.last.End
	if o.last.HasFaded {
		to = o.last
	}
	d, _ := o.first.Until(to)
	return max(d, 0)
}

// pastFault is what the lines of one source that are over say of a cause.
type pastFault struct {
	cause   etcdops.Cause
	of      *said
	entries []*logread.Entry
}

// listEpisodes returns the faults that are over, oldest first, unless the answer has them as current ones.
func (x *writer) listEpisodes(current []etcdops.Cause) (episodes []Episode) {
	for _, f := range slices.Concat(x.listPastOfEtcd(), x.listPastOfOthers()) {
		e, isNotable := f.summarize(x.lines)
		isSame := func(c etcdops.Cause) bool { return c.ID == e.ID && c.Title.ID == e.Title.ID }
		if isNotable && !slices.ContainsFunc(current, isSame) && !slices.ContainsFunc(episodes, func(o Episode) bool { return o.ID == e.ID }) {
			episodes = append(episodes, e)
		}
	}
	episodes = episodes[:min(len(episodes), maxEpisodes)]
	slices.SortStableFunc(episodes, func(a, b Episode) int {
		return cmp.Or(cmp.Compare(a.Evidence[0].File, b.Evidence[0].File), cmp.Compare(a.Evidence[0].Line, b.Evidence[0].Line))
	})
	return episodes
}

// listPastOfEtcd returns the findings of etcd's rules over the lines that are over, the surest first.
func (x *writer) listPastOfEtcd() (faults []pastFault) {
	known := logrules.Facts{Is: func(c logrules.Condition) bool { return c == logrules.Serves }, IsOver: func(*logrules.Hit) bool { return false }, Version: x.version}
	for _, s := range x.listLogs() {
		byRule := map[*logrules.Rule]int{}
		for _, p := range s.Processes {
			for _, f := range s.applyRules(p, logrules.KeepEach, (*logread.Entry).IsOver).said.Findings(known) {
				if _, seen := byRule[f.Rule]; !seen {
					c := x.words(weighed{id: f.Rule.Cause, sure: f.Confidence, variant: f.Variant, symptom: f.Rule.Symptom, repaired: f.Repaired, detail: f.Detail})
					byRule[f.Rule], faults = len(faults), append(faults, pastFault{cause: c, of: s})
				}
				for _, h := range f.Hits {
					faults[byRule[f.Rule]].entries = append(faults[byRule[f.Rule]].entries, s.Entries[h.First.Line-1])
				}
			}
		}
	}
	slices.SortStableFunc(faults, func(a, b pastFault) int { return b.cause.Confidence.Weight() - a.cause.Confidence.Weight() })
	return faults
}

func (x *writer) listPastOfOthers() (faults []pastFault) {
	for _, f := range x.matchKubeRules((*logread.Entry).IsOver).Best() {
		e := f.Evidence[0]
		if s := x.said[e.Last.Text]; e.First.Text == e.Last.Text && len(f.With) == 0 { // A recovery often refutes what several lines had suggested.
			faults = append(faults, pastFault{x.describeFinding(f), s, []*logread.Entry{s.Entries[e.First.Line-1], s.Entries[e.Last.Line-1]}})
		}
	}
	return faults
}

// matchKubeRules applies the rules for the programs around etcd to the lines that counts accepts.
func (x *input) matchKubeRules(counts func(*logread.Entry) bool) *logrules.Matcher {
	m := logrules.For(logrules.Kubernetes).NewMatcher(logrules.KeepFirst, nil)
	for i, s := range x.said {
		if s.source == etcdops.FromLog || s.source == etcdops.FromEtcdctl {
			s.ShowTo(m, i, func(e *logread.Entry) bool { return counts(e) && !(line{e, s}).isUserDenied() })
		}
	}
	return m
}

// listOccurrences groups the lines of a fault by their ends.
func (f pastFault) listOccurrences() (all []occurrence) {
	for _, entry := range slices.DeleteFunc(f.entries, isCurrent) {
		if n := len(all); n > 0 && continues(all[n-1].last, entry) {
			all[n-1].last = entry
		} else {
			all = append(all, occurrence{entry, entry})
		}
	}
	return all
}

// summarize returns the episode of a fault, and whether it is worth telling.
func (f pastFault) summarize(lines []line) (e Episode, isNotable bool) {
	all := f.listOccurrences()
	if len(all) == 0 || f.cause.ID == "healthy" || f.cause.ID == "unknown" {
		return e, false
	}
	longest := slices.MaxFunc(all, func(a, b occurrence) int { return cmp.Compare(a.measure(), b.measure()) })
	e = Episode{Cause: f.cause, Duration: longest.measure(), Occurrences: len(all)}
	e.Evidence, e.Do, e.DoNot, e.Commands, e.CommandsOn = []etcdops.Evidence{f.of.quote(longest.first.Place)}, nil, nil, nil, msg.Msg{}
	if end := longest.last.End; !longest.last.HasFaded && slices.Contains(f.of.Entries, end) {
		e.End = f.of.quote(end.Place)
	}
	if at := slices.IndexFunc(doubts, func(d doubt) bool { return d.fits(e.Cause) && d.isOpen(lines) }); at >= 0 {
		e.Title = msg.M("explain.doubt." + doubts[at].name + ".title")
	}
	return e, !f.isRoutine(e, longest)
}

// isRoutine reports whether an episode is no more than what any start or busy moment logs.
func (f pastFault) isRoutine(e Episode, longest occurrence) bool {
	end := longest.last.End
	isBrief := e.Duration < startTakes && e.Occurrences < 3
	if e.Symptom || e.Confidence == etcdops.Possible {
		return isBrief || longest.last.HasFaded
	}
	return isBrief && end.Parsed.HasServed() && e.ID != "host-crash" && slices.ContainsFunc(f.of.Processes, func(p *logread.Process) bool {
		return slices.Contains(p.Entries, end) && slices.Contains(p.Entries, longest.first)
	})
}

// continues reports whether a line belongs to the same occurrence as the one before it.
func continues(before, e *logread.Entry) bool {
	if gap, ok := before.Until(e); before.HasFaded && ok {
		return gap < time.Minute
	}
	gap, ok := before.End.Until(e)
	return before.End == e.End || before.End.Place > e.Place || ok && gap < recursWithin
}
