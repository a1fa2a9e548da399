package kuberules

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops/logs/etcdlog"
	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/etcdops/logs/logsource"
	"github.com/novatui/novatui/internal/text/lazyregexp"
)

// Bounds of what a Matcher keeps, however long the text is.
const (
	keepLines = 16   // per pattern
	keepBytes = 4096 // of a line
)

// Position is the place of a line among all texts.
type Position struct {
	Text, Line int
}

// Evidence is the first line that matched a pattern.
type Evidence struct {
	Speaker     logsource.Speaker
	Host        string
	Text        string // safe to show
	First, Last Position
	Count       int
}

// Finding is a rule that holds.
type Finding struct {
	*Rule
	Cause, Variant string
	Evidence       []Evidence
	// Values are safe to put on a command line.
	Values map[string]string
}

// hit holds the lines that matched one pattern.
type hit struct {
	Evidence
	messages []string
}

type lineKind struct {
	subject logsource.Speaker
	phrases logrules.Literals
	fatal   bool
}

// Matcher applies the rules to a stream of lines.
type Matcher struct {
	rules *Rules
	// hits has the lines that can be evidence, and all has those of the context too. Both are by pattern.
	hits, all map[string]*hit
	kinds     map[lineKind][]string // the patterns that match
}

// NewMatcher returns a matcher of the built-in rules.
func NewMatcher() *Matcher {
	return &Matcher{rules: Known(), hits: map[string]*hit{}, all: map[string]*hit{}, kinds: map[lineKind][]string{}}
}

// Line is a line as the rules see it.
type Line struct {
	logsource.Line
	// Text is the whole line, safe to show.
	Text  string
	At    Position
	Count int
	// IsContext says that it is no evidence, and counts only for a rule's With, Unless and Over.
	IsContext bool
}

// Add shows a line to the rules.
func (m *Matcher) Add(l Line) {
	kind := lineKind{subject: l.Subject}
	if !m.rules.index.Scan([]byte(l.Message), &kind.phrases) {
		return
	}
	kind.fatal = logsource.IsFatal(l.Message)
	names, known := m.kinds[kind]
	if !known {
		for name, p := range m.rules.patterns {
			if p.matches(&kind) {
				names = append(names, name)
			}
		}
		m.kinds[kind] = names
	}
	for _, name := range names {
		if m.all[name] = m.all[name].add(l); !l.IsContext {
			m.hits[name] = m.hits[name].add(l)
		}
	}
}

func (h *hit) add(l Line) *hit {
	if h == nil {
		h = &hit{Evidence: Evidence{Speaker: l.Speaker, Host: l.Host, Text: strings.TrimSpace(l.Text), First: l.At}}
	}
	if h.Last, h.Count = l.At, h.Count+l.Count; len(h.messages) < keepLines {
		h.messages = append(h.messages, l.Message[:min(len(l.Message), keepBytes)])
	}
	return h
}

// Findings returns the rules that hold, best first, and one for each cause.
func (m *Matcher) Findings() []Finding {
	var all []Finding
	for i := range m.rules.List {
		if f, ok := m.apply(&m.rules.List[i]); ok {
			all = append(all, f)
		}
	}
	weight := func(f Finding) int {
		if f.Symptom {
			return 0
		}
		if f.Fallback {
			return 1
		}
		return 1 + f.Confidence.Weight()
	}
	slices.SortStableFunc(all, func(a, b Finding) int { return cmp.Compare(weight(b), weight(a)) })
	var best []Finding
	for _, f := range all {
		if !slices.ContainsFunc(best, func(o Finding) bool { return o.displaces(f) }) {
			best = append(best, f)
		}
	}
	return best
}

// displaces reports whether a better finding leaves nothing for another one to say.
func (f Finding) displaces(other Finding) bool {
	return f.Cause == other.Cause || slices.Contains(f.Overrules, other.Cause) ||
		other.Fallback && slices.ContainsFunc(f.Evidence, func(e Evidence) bool { return e.First == other.Evidence[0].First || e.Last == other.Evidence[0].Last })
}

func listHits(byPattern map[string]*hit, patterns []string) []*hit {
	var hits []*hit
	for _, p := range patterns {
		if h := byPattern[p]; h != nil {
			hits = append(hits, h)
		}
	}
	return hits
}

func (m *Matcher) apply(r *Rule) (Finding, bool) {
	ends, company := listHits(m.all, r.Over), listHits(m.all, r.With)
	matched := slices.DeleteFunc(listHits(m.hits, r.Match), func(h *hit) bool {
		// The order of two files says nothing about the order of events.
		return slices.ContainsFunc(ends, func(end *hit) bool { return end.Last.Text == h.Last.Text && end.Last.Line > h.Last.Line })
	})
	if len(matched) == 0 || len(company) < len(r.With) || len(listHits(m.all, r.Unless)) > 0 {
		return Finding{}, false
	}
	f := Finding{Rule: r, Values: map[string]string{}}
	f.Cause, f.Variant, _ = strings.Cut(r.ID, "/")
	own, others := r.extract(matched), r.extract(company)
	for _, values := range []map[string][]string{others, own} {
		for name, list := range values {
			f.Values[name] = list[0]
		}
	}
	if r.Same != "" {
		shared := slices.DeleteFunc(own[r.Same], func(v string) bool { return !slices.Contains(others[r.Same], v) })
		f.Values[r.Same] = strings.Join(shared, " ")
	}
	if slices.ContainsFunc(r.Needs, func(name string) bool { return f.Values[name] == "" }) {
		return Finding{}, false
	}
	for _, h := range slices.Concat(matched, company) {
		// A command may carry a token or a password.
		if h.Speaker != logsource.Shell && !slices.ContainsFunc(f.Evidence, func(e Evidence) bool { return e.First == h.First }) {
			f.Evidence = append(f.Evidence, h.Evidence)
		}
	}
	return f, len(f.Evidence) > 0
}

// plainWord matches what a shell takes literally and no program takes for a flag.
var plainWord = lazyregexp.MustParse(`^[A-Za-z0-9/][A-Za-z0-9._:/@+-]{0,250}$`)

// IsPlainWord reports whether a value from a paste may stand in a command.
func IsPlainWord(s string) bool {
	return plainWord().MatchString(s) && !strings.Contains(s, "..") && etcdlog.Redact(s) == s
}

// extract returns the distinct values that the lines of hits carry, by name.
func (r *Rule) extract(hits []*hit) map[string][]string {
	values := map[string][]string{}
	add := func(name, value string) {
		if name != "" && IsPlainWord(value) && !slices.Contains(values[name], value) {
			values[name] = append(values[name], value)
		}
	}
	for _, h := range hits {
		for _, message := range h.messages {
			message = strings.ReplaceAll(message, `\"`, `"`)
			for _, re := range r.values {
				for i, value := range re.FindStringSubmatch(message) {
					add(re.SubexpNames()[i], value)
				}
			}
			compareMembership(message, add)
		}
	}
	return values
}

var (
	membershipError = regexp.MustCompile(`Found \[(.*?)\], expect: ([\w.-]+)=(?:https?://)?(\[[\w:]+\]|[\w.-]+)`)
	memberEntry     = regexp.MustCompile(`([\w.-]*)=https?://(\[[\w:]+\]|[\w.-]+)`)
)

// compareMembership reads K3s's "Found [NAME=URL …], expect: NAME=URL". It yields this server's
// node and new address, its old address if the list has another one for it, and "only" if the
// list has no other member.
func compareMembership(message string, add func(name, value string)) {
	m := membershipError.FindStringSubmatch(message)
	if m == nil {
		return
	}
	name, address := m[2], m[3]
	add("new", strings.Trim(address, "[]"))
	if suffix := strings.LastIndexByte(name, '-'); suffix > 0 {
		add("node", name[:suffix])
	}
	members := memberEntry.FindAllStringSubmatch(m[1], keepLines)
	for _, member := range members {
		if member[1] == name && member[2] != address {
			add("old", strings.Trim(member[2], "[]"))
			if len(members) == 1 {
				add("only", name)
			}
		}
	}
}
