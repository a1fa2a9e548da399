package explain

import (
	"regexp"
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/etcdops/logs/logsource"
	"github.com/novatui/novatui/internal/text/substring"
)

// judge lets every rule speak about one text.
func (x *ranker) judge(s *said) {
	runs := s.runs
	loaded := false
	decided := x.decisive(s, runs)
	for i, run := range runs { // newest first
		age := 0
		if i > decided {
			age = i - decided
		}
		for _, f := range x.apply(s, run) {
			if loaded && f.rule.Last && !f.rule.Stays {
				continue
			}
			if f.rule.ID == "stopped-by-supervisor/farewell" && x.platform.IsRancher() {
				continue // K3s and RKE2 stop a temporary etcd at every start.
			}
			if f.rule.ID == "host-crash/reboot" && (runs[0].HasFailed || x.in.UnitState == "" && x.failsAfter(s, runs[0], f.hits[0].Last.Line)) {
				continue // A start after the reboot has failed, so another one will not help.
			}
			if f.rule.ID == "known-bug/go-panic" && x.hasForeignStack() {
				continue
			}
			x.add(x.weaken(limitConfidence(f, run), age))
		}
		loaded = loaded || run.Loaded > 0
	}
}

// failsAfter reports whether a run shows a fault of its own behind a place.
func (x *ranker) failsAfter(s *said, run *run, place int) bool {
	return slices.ContainsFunc(x.apply(s, run), func(f finding) bool {
		return f.cause != "healthy" && f.cause != "host-crash" && f.hits[0].Last.Line > place
	})
}

// stackFrame matches a function of a module in Go's stack trace.
var stackFrame = regexp.MustCompile(`^\w+(\.\w+)+/\S+\(`)

// hasForeignStack reports whether the texts have a stack trace, and none of etcd's code is in it.
func (x *ranker) hasForeignStack() bool {
	found := false
	for _, l := range x.recent {
		if l.Speaker == logsource.Etcd || substring.ContainsAny(l.Message, "go.etcd.io/", "coreos/etcd/", "-io/etcd/") {
			return false
		}
		found = found || stackFrame.MatchString(l.Message)
	}
	return found
}

// weaken takes from a finding of an earlier run than the one that decides:
// what that one died of may be mended since. A cause outside the data often
// spoke once and left others to speak after it.
func (x *ranker) weaken(f finding, age int) finding {
	if age == 0 || f.rule.Stays {
		return f
	}
	if x.rules.Causes[f.cause].Data || f.sure == etcdops.Possible || age > 1 && f.sure == etcdops.Likely {
		f.sure = etcdops.Possible
		return f
	}
	f.sure = etcdops.Likely
	return f
}

// decisive is the newest of runs that came far enough to show what is wrong.
func (x *ranker) decisive(s *said, runs []*run) int {
	for i, run := range runs {
		if run.Served > 0 || run.Loaded > 0 || run.bad > 0 || len(x.apply(s, run)) > 0 {
			return i
		}
	}
	return 0
}

// apply returns the rules that hold over one run.
func (x *ranker) apply(s *said, run *run) []finding {
	known := logrules.Facts{Is: x.is, IsOver: func(*logrules.Hit) bool { return x.isSaidToBeWell(run) }, Version: x.version}
	if s.source == etcdops.FromLog {
		known.Served = run.Served
	}
	var list []finding
	for _, f := range run.said.Findings(known) {
		h := f.Hits[len(f.Hits)-1] // what began last
		e := s.quoteSeries(h.First.Line, h.Last.Line, h.Count)
		list = append(list, finding{
			rule: f.Rule, cause: f.Rule.Cause, sure: f.Confidence, variant: f.Variant, evidence: e, remedy: f.Rule.Remedy, peers: f.Peers, repaired: f.Repaired,
			detail: f.Detail, symptom: f.Rule.Symptom, text: s, hits: f.Hits,
		})
	}
	return list
}

// isSaidToBeWell reports whether the operator says that all members run, and the log has a leader.
func (x *ranker) isSaidToBeWell(run *run) bool {
	return run.Led > run.Leaderless && x.in.Down == 0 && x.unitRuns() && !x.unitBad()
}

// is reports whether a named condition holds, as far as texts can tell.
func (x *ranker) is(c logrules.Condition) bool {
	switch c {
	case logrules.Down:
		return x.in.Down != 0 && !x.unitRuns()
	case logrules.Serves:
		return x.inOrder()
	default:
		return false // needs facts
	}
}

// unitRuns reports whether the unit is said to be in order.
func (x *input) unitRuns() bool {
	s := strings.ToLower(x.in.UnitState)
	return strings.HasPrefix(s, "active") || strings.Contains(s, "(running)") && !strings.Contains(s, "fail")
}

// unitBad reports whether the unit is said to fail.
func (x *input) unitBad() bool {
	s := strings.ToLower(x.in.UnitState)
	for _, w := range []string{"fail", "loop", "crash", "exit", "dead", "error", "auto-restart", "inactive", "activating", "backoff", "terminated", "waiting", "0/1", "not ready"} {
		if strings.Contains(s, w) {
			return true
		}
	}
	return false
}

// isExplained reports whether another cause explains this one.
func (x *ranker) isExplained(c weighed) bool {
	return slices.ContainsFunc(x.causes, func(o weighed) bool {
		switch {
		case o.id == c.id || o.sure.Weight() < 2 || o.symptom && !c.symptom || !slices.Contains(x.rules.Causes[o.id].Explains, c.id):
			return false
		case o.id == "slow-disk" && c.id == "network-partition" && c.sure.Weight() > 1:
			return false // no disk makes a connection time out
		case o.id == "quorum-lost" && x.down == 1:
			return false // the one that is down is this one: its peers are there
		}
		return o.sure.Weight() >= c.sure.Weight() || !x.rules.Causes[c.id].Data || x.rules.Causes[o.id].Outside
	})
}

// rank puts the best cause first: what explains before what is explained, the
// sure before the suspected, roots before what usually follows from them.
func (x *ranker) rank() {
	closer := slices.ContainsFunc(x.causes, func(o weighed) bool {
		return o.id != "quorum-lost" && o.sure.Weight() > 1 && (x.down == 1 || !slices.Contains(x.rules.Causes["quorum-lost"].Explains, o.id))
	})
	score := func(c weighed) [3]int {
		s := [3]int{0, -c.sure.Weight(), x.rules.Rank(c.id)}
		switch {
		case c.id == "quorum-lost" && (closer || c.sure.Weight() < 2), c.id == "unknown" && c.sure == etcdops.Possible:
			s[0] = 2
		case c.id == "slow-disk" && c.symptom && x.cause("quorum-lost") != nil:
			s[0] = 3 // Without a leader every request times out.
		case c.id != "quorum-lost" && x.isExplained(c):
			s[0] = 1
		}
		return s
	}
	slices.SortStableFunc(x.causes, func(a, b weighed) int {
		p, q := score(a), score(b)
		return slices.Compare(p[:], q[:])
	})
}
