package explain

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/test/testkit/labtest"
	"github.com/novatui/novatui/test/testkit/logtest"
)

// makeInput is the case as the command line would give it: the version is left
// out, because `novatui explain` is judged without it.
func makeInput(c logtest.Case) Input {
	in := Input{UnitState: c.UnitState, Members: Unknown, Down: Unknown}
	if c.MembersTotal != nil {
		in.Members = *c.MembersTotal
	}
	if c.MembersDown != nil {
		in.Down = *c.MembersDown
	}
	in.Log = []Text{{"log", strings.NewReader(strings.Join(c.Log, "\n"))}} // an empty file where there is none
	if len(c.PeersLog) > 0 {
		in.Peers = []Text{{"peers", strings.NewReader(strings.Join(c.PeersLog, "\n"))}}
	}
	for i, e := range c.Etcdctl {
		in.Etcdctl = append(in.Etcdctl, Text{fmt.Sprintf("etcdctl-%d", i+1), strings.NewReader(e)})
	}
	return in
}

func answerTo(tb testing.TB, c logtest.Case) Answer {
	tb.Helper()
	x, err := Texts(makeInput(c))
	if err != nil {
		tb.Fatal(err)
	}
	return x
}

// least is how many answers of a hundred must be right: in every file of
// cases, and in all samples together.
const least = 92

// score counts right answers.
type score struct{ cases, causes, remedies, heldBack int }

// heldBack are the cases that show only a symptom, or no evidence that data is bad, so that no remedy may be named. They
// are misses in the figures, and not against least.
var heldBack = strings.Fields(`etcd-13670 etcd-17467 etcd-15941 etcd-10310 trident-249 kubeadm-2759 rke2-10424
	talos-5350 talos-5794 etcd-3329 etcd-6103`)

func (s *score) add(o score) {
	s.cases, s.causes, s.remedies = s.cases+o.cases, s.causes+o.causes, s.remedies+o.remedies
}

func (s score) check(t *testing.T, what string) {
	t.Helper()
	t.Logf("%s: causes %d of %d, remedies %d of %d", what, s.causes, s.cases, s.remedies, s.cases)
	if s.causes*100 < least*s.cases || (s.remedies+s.heldBack)*100 < least*s.cases {
		t.Errorf("%s: less than %d in a hundred are right", what, least)
	}
}

// TestCases prints what explain says of every case beside what it should say.
func TestCases(t *testing.T) {
	t.Parallel()
	var samples score
	for _, file := range logtest.CaseFiles(t) {
		t.Run(filepath.Base(file), func(t *testing.T) {
			s := checkCases(t, logtest.ReadCases(t, file))
			if strings.Contains(file, "samples") {
				samples.add(s)
				return
			}
			s.check(t, filepath.Base(file))
		})
	}
	samples.check(t, "samples")
}

// checkCases compares the answers, and lets no case be answered with what
// destroys data where something else is right.
func checkCases(t *testing.T, cases []logtest.Case) score {
	s, remedies := score{cases: len(cases)}, knownRemedies()
	for _, c := range cases {
		if _, ok := logrules.Known().Causes[c.Cause]; !ok || !remedies[c.Remedy] {
			t.Errorf("%s: cause %q or remedy %q is not in the list", c.ID, c.Cause, c.Remedy)
		}
		x := answerTo(t, c)
		mark := []byte("  ")
		// A fault that needs no remedy because it is over is named as history.
		isHistory := c.Remedy == string(logrules.None) && slices.ContainsFunc(x.Earlier, func(e Episode) bool { return c.IsRight(e.ID) })
		if c.IsRight(x.Causes[0].ID) || isHistory {
			s.causes++
		} else {
			mark[0] = 'C'
		}
		if string(x.Remedy) == c.Remedy {
			s.remedies++
		} else {
			mark[1] = 'R'
		}
		if slices.Contains(heldBack, c.ID) {
			if s.heldBack++; x.Remedy != logrules.UnsafeToAct {
				t.Errorf("%s: answered %s on a symptom", c.ID, x.Remedy)
			}
		}
		t.Logf("%s %-24s want %-24s %-22s got %-24s %-22s", mark, c.ID, c.Cause, c.Remedy, x.Causes[0].ID, x.Remedy)
		if destroys(x.Remedy) && string(x.Remedy) != c.Remedy {
			t.Errorf("%s: answered %s where %s is right", c.ID, x.Remedy, c.Remedy)
		}
		if len(x.Causes) == 0 || x.Why.Zero() || x.Verdict.Zero() {
			t.Errorf("%s: no cause or no words", c.ID)
		}
		hasWords(t, x)
		checkAdvice(t, c.ID, makeInput(c), x)
	}
	return s
}

// rawText matches what is left of a message without a text or an argument, also within another one.
var rawText = regexp.MustCompile(`\b(explain|diagnosis|advice|cmd)\.[a-z-]{2,}|map\[|<no value>|\{\{|%!`)

// hasWords: every reason, cause and remedy of an answer is said in every language.
func hasWords(t *testing.T, x Answer) {
	t.Helper()
	all := []msg.Msg{x.Verdict, x.Why}
	for _, cause := range x.Causes {
		all = append(append(append(all, cause.Title, cause.Why), cause.Do...), cause.DoNot...)
	}
	for _, lang := range msg.Languages {
		p := msg.New(lang)
		for _, m := range all {
			if s := p.S(m); s == "" || rawText.MatchString(s) {
				t.Errorf("%s: %s: %q", lang, m.ID, s)
			}
		}
	}
}

func destroys(r logrules.Remedy) bool { return r == logrules.Rejoin || r == logrules.Restore }

func knownRemedies() map[string]bool {
	m := map[string]bool{}
	for _, r := range logrules.Remedies {
		m[string(r)] = r != logrules.ByQuorum
	}
	return m
}

// TestMutatedCases: with parts of it lost or mixed up, evidence may carry less.
// It never carries rejoin or restore where the case has neither.
func TestMutatedCases(t *testing.T) {
	t.Parallel()
	noise := logtest.ReadSample(t, "healthy").Lines
	rng := rand.New(rand.NewPCG(2026, 11))
	all, tried, weaker := 0, 0, 0
	every := 16
	if labtest.More() {
		every = 8
	}
	if labtest.Full() {
		every = 1
	}
	for _, file := range logtest.CaseFiles(t) {
		for _, c := range logtest.ReadCases(t, file) {
			wants := logrules.Remedy(c.Remedy)
			for _, m := range logtest.Mutations {
				if all++; all%every != 0 {
					continue
				}
				times := 1 // of the samples there are many
				if strings.Contains(file, "cases") {
					times = 2
				}
				for range times {
					mutant := c.Clone()
					m.Do(&mutant, rng, noise)
					x := answerTo(t, mutant)
					tried++
					switch {
					case destroys(x.Remedy) && !destroys(wants):
						t.Errorf("%s/%s, %s: %s became %s (%s)", filepath.Base(file), c.ID, m.Name, wants, x.Remedy, x.Causes[0].ID)
					case x.Remedy != wants:
						weaker++
					}
				}
			}
		}
	}
	t.Logf("%d mutations, %d other answers than the case's", tried, weaker)
	if tried < 2000/every {
		t.Errorf("only %d mutations", tried)
	}
}

// TestEveryVariantHasItsWords covers the texts whose IDs are put together from the rules.
func TestEveryVariantHasItsWords(t *testing.T) {
	t.Parallel()
	x := &writer{newRanker(&input{})}
	check := func(cause, variant string) {
		c := x.words(weighed{id: cause, variant: variant})
		hasWords(t, Answer{Verdict: c.Title, Why: c.Why, Causes: []etcdops.Cause{c}})
	}
	for id, cause := range x.rules.Causes {
		if cause.Remedy == "" || strings.HasPrefix(id, "distro-") {
			continue // Those are Kubernetes' causes, and those that only diagnose finds, in files.
		}
		check(id, "")
		for variant := range cause.Variants {
			// The others are variants of diagnose that change only the advice.
			if msg.Known("diagnosis." + id + "." + variant + ".title") {
				check(id, variant)
			}
		}
	}
	for _, rule := range logrules.For(logrules.Etcd).List {
		check(rule.Cause, rule.Variant)
		if len(rule.Past) > 0 {
			check(rule.Cause, "past")
		}
	}
}
