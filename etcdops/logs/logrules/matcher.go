package logrules

import (
	"cmp"
	"slices"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/logs/logsource"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// Bounds of what a hit keeps, however long the text is.
const (
	keepPeers = 16
	keepLines = 16
	keepBytes = 4096 // of a line
)

// Hit is a line that a pattern found, and those like it afterwards.
type Hit struct {
	Line        *Line // the first one
	First, Last Position
	Count       int
	// Harmless says that the line is no sign of a fault by itself.
	Harmless bool

	peers, messages []string
}

func (h *Hit) add(l *Line) {
	h.Last, h.Count = l.Last, h.Count+max(l.Count, 1)
	if len(h.messages) < keepLines {
		h.messages = append(h.messages, l.By.Message[:min(len(l.By.Message), keepBytes)])
	}
	id := cmp.Or(l.PeerID(), l.Field("remote-peer-endpoint"))
	if id == "" {
		id = l.PeerInText()
	}
	if id != "" && len(h.peers) < keepPeers && !slices.Contains(h.peers, id) {
		h.peers = append(h.peers, id)
	}
}

// Finding is a rule that holds.
type Finding struct {
	*Rule
	Confidence etcdops.Confidence
	Variant    string
	// Hits are the lines that Match has found, in the order of the log.
	Hits []*Hit
	// Evidence are the lines to quote: the first of each pattern of Match, and then of With.
	Evidence []*Hit
	// Values are safe to put on a command line.
	Values map[string]string
	// Peers is how many peers the hits are about.
	Peers int
	// Repaired names the release that repairs the rule's defect, for whoever runs this one.
	Repaired string
	// Detail has the values that the rule's comparison found, for the argument "detail" of its texts.
	Detail string
}

// Facts are what decides about rules beside their lines. With the zero value, nothing is known.
type Facts struct {
	// Served is the place of the last line with which the process said that it serves. It
	// did not end over anything that it said before.
	Served int
	// Is reports whether a condition holds. One of which nothing is known does not.
	Is func(Condition) bool
	// IsOver reports whether a symptom that can pass has passed.
	IsOver func(*Hit) bool
	// Version is that of etcd, zero where it is not known.
	Version nodeops.Version
}

func (k Facts) holds(c Condition) bool { return k.Is != nil && k.Is(c) }

// dismisses reports whether a hit is no evidence of a rule any more.
func (k Facts) dismisses(r *Rule, h *Hit) bool {
	return r.Last && h.Last.Line < k.Served || r.Passes && k.IsOver != nil && k.IsOver(h)
}

// Keep says what a matcher keeps of the lines that one pattern finds.
type Keep int

const (
	// KeepEach makes each line a hit of its own.
	KeepEach Keep = iota
	// KeepFirst makes one hit of them, with the first line and the number of all. What is
	// kept does not grow with the log then.
	KeepFirst
)

// Matcher applies a set of rules to a stream of lines.
type Matcher struct {
	set    *Set
	index  *index
	reads  func(*Rule) bool
	keep   Keep
	hits   map[int][]*Hit // by pattern
	values runValues
}

// NewMatcher returns a matcher of the rules that reads accepts, or of all if it is nil.
func (s *Set) NewMatcher(keep Keep, reads func(*Rule) bool) *Matcher {
	return &Matcher{set: s, index: s.index(), reads: reads, keep: keep, hits: map[int][]*Hit{}}
}

// Add shows a line to the rules, and returns the hits that it has made or repeated.
func (m *Matcher) Add(l *Line) (found []*Hit) {
	ix := m.index
	var literals Literals
	for _, text := range []string{l.By.Message, l.lowerMsg, l.lowerErr} {
		ix.Scan([]byte(text), &literals)
	}
	if literals.Meets(&ix.valued) {
		m.values.read(l)
	}
	tried := make([]int, 0, 16)
	for n := range literals.all {
		for _, p := range ix.byLiteral[n] {
			if slices.Contains(tried, p) {
				continue
			}
			if tried = append(tried, p); m.accepts(m.set.patterns[p], l) {
				found = append(found, m.hit(p, l))
			}
		}
	}
	return found
}

func (m *Matcher) accepts(p placedPattern, l *Line) bool {
	mayCount := p.role != asEvidence || l.Attests == nil || l.Attests(p.rule.Cause)
	return mayCount && (m.reads == nil || m.reads(p.rule)) && p.matches(l)
}

func (m *Matcher) hit(p int, l *Line) *Hit {
	if m.keep == KeepEach || len(m.hits[p]) == 0 {
		m.hits[p] = append(m.hits[p], &Hit{Line: l, First: l.First, Harmless: m.set.patterns[p].rule.harmless()})
	}
	h := m.hits[p][len(m.hits[p])-1]
	h.add(l)
	return h
}

// Findings returns the rules that hold, in their own order. One with a variant comes before those that know the same
// line only by its cause, so that a specific fault gets its own texts and advice.
func (m *Matcher) Findings(known Facts) (list []Finding) {
	for n, rule := range m.set.List {
		if f, ok := m.collect(n, known); ok && all(rule.When, known.holds) && !slices.ContainsFunc(rule.Not, known.holds) && m.judge(&f, known) {
			list = slices.Insert(list, f.findPlace(list), f)
		}
	}
	return list
}

func (f Finding) findPlace(list []Finding) int {
	isOwn := func(h *Hit) bool { return slices.ContainsFunc(f.Hits, func(o *Hit) bool { return o.First == h.First }) }
	at := slices.IndexFunc(list, func(o Finding) bool {
		return o.Cause == f.Cause && o.Variant == "" && slices.ContainsFunc(o.Hits, isOwn)
	})
	if at < 0 || f.Rule.Variant == "" || f.Symptom {
		return len(list)
	}
	return at
}

// collect returns the lines of a rule, by its place in the list, if its patterns are all satisfied.
func (m *Matcher) collect(n int, known Facts) (f Finding, holds bool) {
	rule := m.set.List[n]
	var byRole [asEnd + 1][][]*Hit
	for p := m.set.first[n]; p < m.set.first[n+1]; p++ {
		if found, as := m.hits[p], m.set.patterns[p].role; len(found) > 0 {
			byRole[as] = append(byRole[as], found)
		}
	}
	if len(byRole[asEvidence]) == 0 || len(byRole[asCompany]) < len(rule.With) || len(byRole[asDenial]) > 0 {
		return f, false
	}
	ends := slices.Concat(byRole[asEnd]...)
	for _, found := range byRole[asEvidence] {
		current := slices.DeleteFunc(slices.Clone(found), func(h *Hit) bool { return known.dismisses(rule, h) || slices.ContainsFunc(ends, h.precedes) })
		f.Hits = append(f.Hits, current...)
		f.quote(current)
	}
	for _, found := range byRole[asCompany] {
		f.quote(found)
	}
	f.Rule, f.Values = rule, rule.findValues(f.Hits, slices.Concat(byRole[asCompany]...))
	return f, len(f.Hits) > 0
}

// precedes is false for the hits of two files, whose order says nothing about the order of events.
func (h *Hit) precedes(o *Hit) bool { return h.Last.Text == o.Last.Text && h.Last.Line < o.Last.Line }

// quote adds the first of some hits to the evidence, unless it is a command, which may carry a token or a password.
func (f *Finding) quote(hits []*Hit) {
	if len(hits) > 0 && hits[0].Line.By.Speaker != logsource.Shell && !slices.ContainsFunc(f.Evidence, func(e *Hit) bool { return e.First == hits[0].First }) {
		f.Evidence = append(f.Evidence, hits[0])
	}
}

// judge completes a finding whose lines are there, and reports whether its values and the version bear it out.
func (m *Matcher) judge(f *Finding, known Facts) (holds bool) {
	rule := f.Rule
	var peers []string
	for _, h := range f.Hits {
		peers = append(peers, h.peers...)
	}
	slices.Sort(peers)
	f.Variant, f.Peers, f.Repaired = rule.Variant, len(slices.Compact(peers)), rule.Defect.RepairedIn(known.Version)
	if f.Peers < rule.Peers || slices.ContainsFunc(rule.Needs, func(name string) bool { return f.Values[name] == "" }) {
		return false
	}
	if rule.Compare != "" {
		if f.Detail = comparisons[rule.Compare](&m.values); f.Detail == "" {
			return false
		}
	}
	// Two patterns may have found the same line.
	slices.SortStableFunc(f.Hits, func(a, b *Hit) int {
		return cmp.Or(cmp.Compare(a.First.Text, b.First.Text), cmp.Compare(a.First.Line, b.First.Line))
	})
	f.Hits = slices.CompactFunc(f.Hits, func(a, b *Hit) bool { return a.First == b.First })
	if len(rule.Past) > 0 && all(rule.Past, known.holds) {
		f.Confidence, f.Variant = etcdops.Possible, "past"
		return true
	}
	f.Confidence, holds = rule.confidence(known.Version)
	return holds
}

// Best returns the rules that hold by their lines alone, best first, and one for each cause.
func (m *Matcher) Best() (best []Finding) {
	list := m.Findings(Facts{})
	slices.SortStableFunc(list, func(a, b Finding) int { return cmp.Compare(b.weigh(), a.weigh()) })
	for _, f := range list {
		if len(f.Evidence) > 0 && !slices.ContainsFunc(best, func(o Finding) bool { return o.displaces(f) }) {
			best = append(best, f)
		}
	}
	return best
}

func (f Finding) weigh() int {
	switch {
	case f.Symptom:
		return 0
	case f.Fallback:
		return 1
	}
	return 1 + f.Confidence.Weight()
}

// displaces reports whether a better finding leaves nothing for another one to say.
func (f Finding) displaces(other Finding) bool {
	return f.Cause == other.Cause || slices.Contains(f.Overrules, other.Cause) ||
		other.Fallback && slices.ContainsFunc(f.Evidence, func(e *Hit) bool { return e.First == other.Evidence[0].First || e.Last == other.Evidence[0].Last })
}
