package logrules

import (
	"cmp"
	"slices"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// Index finds the rules to which a line says something, by the literals that it has.
// Nearly no line says anything to any rule, and none is tried against all of them.
type Index struct {
	rules     *Rules
	scanner   *Scanner
	numbers   map[string]int // of the literals
	patterns  []pattern      // those of one rule stand together
	byLiteral [][]int        // literal → patterns that it may fulfil
	first     []int          // rule → its first pattern; one more at the end
	valued    Literals       // those of the lines that have values to compare
}

// pattern is one matcher of one rule.
type pattern struct {
	rule    *Rule
	role    role
	matcher *Matcher
}

// role is what a pattern is for in its rule.
type role int

const (
	asEvidence role = iota // Rule.Match
	asCompany              // Rule.With
	asDenial               // Rule.Unless
)

// NewIndex makes the index of rules. It can look for other literals too, which must be in
// lower case.
func NewIndex(rules *Rules, others ...string) *Index {
	ix := &Index{rules: rules, numbers: map[string]int{}}
	var literals []string
	number := func(s string) int {
		n, ok := ix.numbers[s]
		if !ok {
			n = len(literals)
			ix.numbers[s] = n
			literals = append(literals, s)
			ix.byLiteral = append(ix.byLiteral, nil)
		}
		return n
	}
	for _, s := range others {
		number(s)
	}
	for r := range rules.List {
		rule := &rules.List[r]
		ix.first = append(ix.first, len(ix.patterns))
		if rule.Compare != "" {
			for _, s := range valueLiterals {
				ix.valued.add(number(s))
			}
		}
		for as, list := range [][]Matcher{asEvidence: rule.Match, asCompany: rule.With, asDenial: rule.Unless} {
			for i := range list {
				for _, s := range list[i].Needs() {
					n := number(literalOf(s))
					ix.byLiteral[n] = append(ix.byLiteral[n], len(ix.patterns))
				}
				ix.patterns = append(ix.patterns, pattern{rule, role(as), &list[i]})
			}
		}
	}
	ix.first = append(ix.first, len(ix.patterns))
	if len(literals) > maxLiterals {
		panic("the diagnosis rules look for too many literals")
	}
	ix.scanner = NewScanner(literals)
	return ix
}

// Scan adds the literals that a raw line has to a set, and reports whether there are any.
func (ix *Index) Scan(line []byte, set *Literals) bool { return ix.scanner.Scan(line, set) }

// Set is the set of some of the literals that the index looks for.
func (ix *Index) Set(literals ...string) Literals {
	var set Literals
	for _, s := range literals {
		set.add(ix.numbers[s])
	}
	return set
}

// Hit is a line that a matcher of a rule found, and what was said like it afterwards.
type Hit struct {
	Line        *Line // as it was said first
	First, Last int   // the places in the log at which it was said first and last
	Count       int
	// Harmless says that the line is no sign of a fault by itself.
	Harmless bool
	peers    []string
}

// keepPeers is how many peers are told apart.
const keepPeers = 16

// meet notes which peer a line is about.
func (h *Hit) meet(l *Line) {
	id := l.PeerID()
	if id == "" {
		id = l.Field("remote-peer-endpoint")
	}
	if id == "" {
		id = l.PeerInText()
	}
	if id != "" && len(h.peers) < keepPeers && !slices.Contains(h.peers, id) {
		h.peers = append(h.peers, id)
	}
}

// Run is what the lines of one process have said to the rules.
type Run struct {
	index  *Index
	reads  func(*Rule) bool
	keep   Keep
	hits   map[int][]*Hit // by pattern
	values runValues
}

// Keep says what a run keeps of the lines that one matcher finds.
type Keep int

const (
	// KeepEach makes each line a hit of its own.
	KeepEach Keep = iota
	// KeepFirst makes one hit of them, with the first line and the number of all. What is
	// kept does not grow with the log then.
	KeepFirst
)

// NewRun begins a run, whose lines are shown to those rules only that reads accepts.
func (ix *Index) NewRun(keep Keep, reads func(*Rule) bool) *Run {
	return &Run{index: ix, reads: reads, keep: keep, hits: map[int][]*Hit{}}
}

// Add shows a line to the rules and returns the hits that it has made or repeated. first and
// last are the places in the log at which the line was said first and last, and set has the
// literals that Scan found in it.
func (r *Run) Add(l *Line, first, last int, set *Literals) []*Hit {
	if set.Meets(&r.index.valued) {
		r.values.read(l)
	}
	var found []*Hit
	var done [16]int
	seen := done[:0]
	for n, patterns := range r.index.byLiteral {
		if !set.has(n) {
			continue
		}
		for _, p := range patterns {
			if slices.Contains(seen, p) {
				continue
			}
			seen = append(seen, p)
			pattern := r.index.patterns[p]
			if pattern.role == asEvidence && l.Attests != nil && !l.Attests(pattern.rule.Cause) {
				continue
			}
			if r.reads(pattern.rule) && pattern.matcher.matches(l) {
				found = append(found, r.hit(p, l, first, last))
			}
		}
	}
	return found
}

func (r *Run) hit(p int, l *Line, first, last int) *Hit {
	if r.keep == KeepEach || len(r.hits[p]) == 0 {
		r.hits[p] = append(r.hits[p], &Hit{Line: l, First: first, Harmless: r.index.patterns[p].rule.harmless()})
	}
	h := r.hits[p][len(r.hits[p])-1]
	h.Last = last
	h.Count++
	h.meet(l)
	return h
}

// Facts are what decides about rules beside the lines of a run.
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

// Finding is a rule that holds over a run.
type Finding struct {
	Rule       *Rule
	Confidence etcdops.Confidence
	Variant    string
	Hits       []*Hit // the evidence, in the order in which it was said first
	Peers      int    // how many peers the evidence is about
	// Repaired names the release that repairs the rule's defect, for whoever runs this one.
	Repaired string
	// Detail has the values that the rule's comparison found, for the argument "detail" of its texts.
	Detail string
}

// Findings returns the rules that hold over the run.
func (r *Run) Findings(known Facts) []Finding {
	var list []Finding
	for n := range r.index.rules.List {
		if f, ok := r.finding(n, known); ok {
			list = append(list, f)
		}
	}
	return list
}

// finding applies one rule, by its place in the list.
func (r *Run) finding(n int, known Facts) (f Finding, holds bool) {
	rule := &r.index.rules.List[n]
	hits, whole := r.evidence(n, known)
	if len(hits) == 0 || !whole || !all(rule.When, known.Is) || slices.ContainsFunc(rule.Not, known.Is) {
		return f, false
	}
	var peers []string
	for _, h := range hits {
		peers = append(peers, h.peers...)
	}
	slices.Sort(peers)
	f = Finding{Rule: rule, Variant: rule.Variant, Peers: len(slices.Compact(peers)), Repaired: rule.Defect.RepairedIn(known.Version)}
	if f.Peers < rule.Peers {
		return f, false
	}
	if rule.Compare != "" {
		if f.Detail = comparisons[rule.Compare](&r.values); f.Detail == "" {
			return f, false
		}
	}
	// Two matchers may have found the same line.
	slices.SortStableFunc(hits, func(a, b *Hit) int { return cmp.Compare(a.First, b.First) })
	f.Hits = slices.CompactFunc(hits, func(a, b *Hit) bool { return a.First == b.First })
	if len(rule.Past) > 0 && all(rule.Past, known.Is) {
		f.Confidence, f.Variant = etcdops.Possible, "past"
		return f, true
	}
	f.Confidence, holds = rule.confidence(known.Version)
	return f, holds
}

// evidence returns the hits that count for a rule. whole says that everything was said that
// the rule asks for besides, and nothing that takes the evidence away.
func (r *Run) evidence(n int, known Facts) (hits []*Hit, whole bool) {
	rule := &r.index.rules.List[n]
	company := 0
	for p := r.index.first[n]; p < r.index.first[n+1]; p++ {
		found := r.hits[p]
		if len(found) == 0 {
			continue
		}
		switch r.index.patterns[p].role {
		case asDenial:
			return nil, false
		case asCompany:
			company++
		case asEvidence:
			for _, h := range found {
				if rule.Last && h.Last < known.Served || rule.Passes && known.IsOver(h) {
					continue
				}
				hits = append(hits, h)
			}
		}
	}
	return hits, company == len(rule.With)
}

// confidence is how sure the rule is of a version of etcd.
func (r *Rule) confidence(v nodeops.Version) (etcdops.Confidence, bool) {
	switch {
	case len(r.Versions) == 0 && (r.Defect == "" || r.Later):
		return r.Confidence, true
	case v.Major == 0:
		return r.Unversioned, r.Unversioned != ""
	case r.Defect.In(v):
		return r.Confidence, true
	}
	for _, s := range r.Versions {
		if affected, err := parseVersions(s); err == nil && affected.has(v) {
			return r.Confidence, true
		}
	}
	return "", false
}
