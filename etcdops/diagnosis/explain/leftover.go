package explain

import (
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/logs/errorline"
	"github.com/novatui/novatui/etcdops/logs/logrules"
)

// addLeftovers names an error that an open answer has passed over, because it may be the one that matters.
func (x *writer) addLeftovers(a *Answer) {
	switch c := a.Causes[0]; {
	case a.Verdict.ID == "explain.verdict.exits":
		x.addHiddenCause(a)
	case a.Verdict.ID == "explain.verdict.symptom":
		for _, r := range x.readFailures() {
			if x.addInnerError(a, r) || r.isSpecific() && x.addSecondError(a, r) {
				return
			}
		}
	case c.Confidence == etcdops.Possible && c.Title.ID == "explain.failure.title":
		list := x.readFailures()
		for _, r := range list {
			if r.Kind != list[0].Kind && (r.isSpecific() || r.Kind.ID == "handshake" || r.Kind.ID == "closed") && x.addSecondError(a, r) {
				return
			}
		}
	}
}

// addHiddenCause names a cause that stands beside the symptom over which a program has exited.
func (x *writer) addHiddenCause(a *Answer) {
	for _, r := range x.readFailures() {
		if r.isCause() && r.isSpecific() && x.addSecondError(a, r) {
			return
		}
	}
}

// isSpecific reports whether a line names a fault of its own. A healthy kubelet misses files too.
func (r reading) isSpecific() bool {
	if r.Kind.ID == errorline.Other {
		return r.Subject != nil && (r.Level >= errorline.Plain && !r.isOfTool() || r.Level == errorline.Error && r.Program == "etcd")
	}
	return r.isCause() && (r.Kind.Cause != "file-missing" || r.Level >= errorline.Plain)
}

func (x *writer) addSecondError(a *Answer, r reading) bool {
	c, own := &a.Causes[0], x.describeReading(r)
	if c.ID != "unknown" && isQuotedIn(r.evidence, a.Causes) {
		return false
	}
	if a.Verdict.ID == "explain.verdict.symptom" {
		a.Verdict = msg.M("explain.verdict.error", "cause", c.Title)
	}
	a.Verdict = msg.M("explain.verdict.second", "verdict", a.Verdict, "error", own.Title)
	c.Do = slices.Insert(c.Do, min(1, len(c.Do)), msg.M("explain.do.second", "step", own.Do[0]))
	c.Quote(r.evidence)
	return true
}

// addInnerError names the error inside a line of which the rule has read only the wrapper.
func (x *writer) addInnerError(a *Answer, r reading) bool {
	c, inner := &a.Causes[0], r.Inner()
	if inner == "" || !isQuotedIn(r.evidence, a.Causes[:1]) || !x.matchesOnlyWrapper(c.ID, r.Clause, inner) {
		return false
	}
	a.Verdict = msg.M("explain.verdict.inner", "cause", c.Title, "clause", inner)
	c.Why = msg.M("explain.inner.why")
	if r.Subject != nil {
		c.Do = slices.Insert(c.Do, 0, adviseOn(r.Subject))
	}
	return true
}

// matchesOnlyWrapper reports whether the phrases that have found a cause all end before the inner error.
func (x *ranker) matchesOnlyWrapper(cause, clause, inner string) (found bool) {
	clause = strings.ToLower(clause)
	for _, f := range x.kubeFindings {
		if f.Cause != cause {
			continue
		}
		for _, phrase := range f.Phrases() {
			phrase = strings.TrimSpace(phrase)
			at := strings.Index(clause, phrase)
			if at >= 0 && at+len(phrase) > len(clause)-len(inner) {
				return false
			}
			found = found || at >= 0
		}
	}
	return found
}

func adviseOn(s *logrules.Rule) msg.Msg { return msg.M("explain.subject." + s.ID + ".do") }

// listSubjectChecks returns the commands for the subject of an error. An etcd that has exited answers no query.
func (x *input) listSubjectChecks(r reading) []string {
	if r.Kind.ID != errorline.Other || r.Subject == nil {
		return nil
	}
	return x.expandEach(slices.DeleteFunc(r.Subject.Checks(), func(check string) bool {
		if strings.HasPrefix(check, "{etcdctl}") {
			return r.Level == errorline.Exit
		}
		return !x.platform.HasNodeTools()
	}))
}
