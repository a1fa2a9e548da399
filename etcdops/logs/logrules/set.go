package logrules

import (
	"fmt"
	"slices"
	"sync"

	"github.com/novatui/novatui/assets"
	"github.com/novatui/novatui/etcdops/logs/logsource"
)

// Scope says to which lines a rule applies. It is the name of the rule's directory or file in assets/rules.
type Scope string

// The scopes.
const (
	// Etcd is one process of a member: its own lines, and what systemd, the kernel and tools say of it.
	Etcd Scope = "etcd"
	// Kubernetes is the whole input. Unless a pattern names its programs, it reads all but etcd and the shell.
	Kubernetes Scope = "kubernetes"
	// Errors is the error in one line of any program. The first rule that matches is its kind.
	Errors Scope = "errors"
	// Subjects is one clause of an error of no known kind. The first rule that matches chooses the next check.
	Subjects Scope = "subjects"
	// Successes is one line. The first rule that matches says what works again.
	Successes Scope = "successes"
	// Topics is one line. The first rule that matches says whose success ends it. Programs are as in Kubernetes.
	Topics Scope = "topics"
	// Signs is one line, of which code asks a single rule.
	Signs Scope = "signs"
)

// findsCauses reports whether the rules of a scope are applied by a Matcher, to many lines.
func (s Scope) findsCauses() bool { return s == Etcd || s == Kubernetes }

var builtIn = func() map[Scope]func() *Set {
	signs := sync.OnceValue(func() *Set { return must(readSet(assets.Rules, Signs, Known(), nil)) })
	sets := map[Scope]func() *Set{Signs: signs}
	for _, scope := range []Scope{Etcd, Kubernetes, Errors, Subjects, Successes, Topics} {
		sets[scope] = sync.OnceValue(func() *Set { return must(readSet(assets.Rules, scope, Known(), signs().List)) })
	}
	return sets
}()

// must panics, because a built-in rule that does not load is a defect of the build that the tests find.
func must[T any](value T, err error) T {
	if err != nil {
		panic("reading the diagnosis rules: " + err.Error())
	}
	return value
}

// For returns the rules of a scope, and reads them when they are first needed.
func For(scope Scope) *Set { return builtIn[scope]() }

// Set is the rules of one scope. Of two that are equally sure, the earlier one is the better.
type Set struct {
	List []*Rule

	patterns []placedPattern // those of one rule stand together
	first    []int           // rule → its first pattern; one more at the end
	index    func() *index
}

// placedPattern is a pattern with what it is for.
type placedPattern struct {
	*Pattern
	rule *Rule
	role role
}

type role int

const (
	asEvidence role = iota // Rule.Match
	asCompany              // Rule.With
	asDenial               // Rule.Unless
	asEnd                  // Rule.Over
)

func (r *Rule) listPatterns() (all []placedPattern) {
	for as, list := range [][]Pattern{asEvidence: r.Match, asCompany: r.With, asDenial: r.Unless, asEnd: r.Over} {
		for i := range list {
			all = append(all, placedPattern{&list[i], r, role(as)})
		}
	}
	return all
}

func newSet(rules []*Rule) *Set {
	s := &Set{List: rules, first: []int{0}}
	for _, r := range rules {
		s.patterns = append(s.patterns, r.listPatterns()...)
		s.first = append(s.first, len(s.patterns))
	}
	s.index = sync.OnceValue(s.buildIndex)
	return s
}

// Rule returns the first rule with an ID, which must exist.
func (s *Set) Rule(id string) *Rule {
	at := slices.IndexFunc(s.List, func(r *Rule) bool { return r.ID == id })
	if at < 0 {
		panic(fmt.Sprintf("no rule is called %q", id))
	}
	return s.List[at]
}

// First returns the first rule that matches a single line, or nil.
func (s *Set) First(l *Line) *Rule {
	if at := slices.IndexFunc(s.List, func(r *Rule) bool { return r.Matches(l) }); at >= 0 {
		return s.List[at]
	}
	return nil
}

// Literals lists what a raw line must have one of, in lower case, to be evidence for any rule.
func (s *Set) Literals() []string {
	return s.listLiterals(func(p placedPattern) bool { return p.role == asEvidence })
}

// Keywords lists what a raw line of a program must have one of to matter to any rule, unless it is fatal.
func (s *Set) Keywords(of logsource.Speaker) []string {
	return append(s.listLiterals(func(p placedPattern) bool { return p.reads(of) && !slices.Contains(p.Is, "fatal") }), s.listValued()...)
}

// Phrases lists all that the patterns look for, or must not find, in a line as it was written.
func (s *Set) Phrases() (list []string) {
	for _, p := range s.patterns {
		list = append(append(list, p.listWanted()...), p.Not...)
	}
	slices.Sort(list)
	return slices.Compact(list)
}

func (s *Set) listLiterals(accepts func(placedPattern) bool) (list []string) {
	for _, p := range s.patterns {
		if !accepts(p) {
			continue
		}
		for _, phrase := range p.Needs() {
			list = append(list, literalOf(phrase))
		}
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// listValued returns the literals of the lines whose values the rules compare.
func (s *Set) listValued() []string {
	if slices.ContainsFunc(s.List, func(r *Rule) bool { return r.Compare != "" }) {
		return valueLiterals
	}
	return nil
}

// index finds the patterns that a line may match, by its literals. Nearly no line says anything to any rule, and none is
// tried against all of them.
type index struct {
	*Scanner
	byLiteral [maxLiterals][]int
	valued    Literals
}

func (s *Set) buildIndex() *index {
	ix := &index{Scanner: NewScanner(append(s.listLiterals(func(placedPattern) bool { return true }), s.listValued()...))}
	ix.valued = ix.Set(s.listValued()...)
	for i, p := range s.patterns {
		for _, phrase := range p.Needs() {
			n := ix.numbers[literalOf(phrase)]
			ix.byLiteral[n] = append(ix.byLiteral[n], i)
		}
	}
	return ix
}
