package diagnosis

import (
	"net"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/logs/etcdlog"
	"github.com/novatui/novatui/etcdops/logs/logread"
	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/etcdops/logs/logsource"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// readLog adds what the rules say to a node's journal. It returns the fatal line of the deciding run, if no rule has used it.
func readLog(causes *causeBuilder, view clusterView, c *nodeCase) (unused etcdops.Evidence) {
	decided := decisive(c.runs)
	if c.isJournalOutdated() {
		decided = len(c.runs)
	}
	loaded := false // a later run read the data, and found them whole
	// Newest first: the first evidence of a rule is the freshest.
	for i := len(c.runs) - 1; i >= 0; i-- {
		r := reading{c: c, run: &c.runs[i], earlier: i < decided}
		lastUsed := -1
		for _, match := range r.findings(loaded) {
			lastUsed = max(lastUsed, believe(causes, view, r, match))
		}
		if at := findFatalLine(r.run); at > lastUsed && !r.earlier && unused.Text == "" {
			unused = etcdops.Evidence{Source: "log", Node: c.facts.Node, Line: r.run.lines[at].N, Text: r.run.lines[at].Text}
		}
		loaded = loaded || c.runs[i].Loaded > 0
	}
	return unused
}

// findFatalLine returns the index of the line with which a process began to die, or -1.
func findFatalLine(r *run) int {
	for _, exit := range logread.ListExits(r.Entries[r.served+1:]) {
		if exit.Speaker == logsource.Etcd {
			return exit.Place - r.Entries[0].Place
		}
	}
	return -1
}

// isJournalOutdated reports whether the journal ends long before the service came into its
// present state: then it does not speak of that state.
func (c *nodeCase) isJournalOutdated() bool {
	r, u := c.newest(), c.facts.Service
	if r == nil || !u.Seen() || u.SinceSeconds < 0 || c.collectedAt.IsZero() {
		return false
	}
	since := c.now()
	if !u.ComingUp() { // there something is tried again and again
		since = since.Add(-time.Duration(u.SinceSeconds) * time.Second)
	}
	last := r.lines[len(r.lines)-1].Time
	return !last.IsZero() && since.Sub(last) > pause
}

// decisive is the newest run that came far enough to show what is wrong now:
// what an earlier one died of may be mended since, and is only a suspicion.
func decisive(runs []run) int {
	for i := len(runs) - 1; i > 0; i-- {
		r := &runs[i]
		if r.served >= 0 || r.Loaded > 0 || slices.ContainsFunc(r.lines, etcdlog.Line.IsError) {
			return i
		}
	}
	return 0
}

// believe adds the cause that a rule has found. In an earlier run than the decisive one that
// is no more than a suspicion, unless the rule says that later runs cannot disprove it.
// It returns the index of the last line that it has used, or -1.
func believe(causes *causeBuilder, view clusterView, r reading, match logrules.Finding) (lastUsed int) {
	sure := match.Confidence
	if r.earlier && !match.Rule.Stays {
		sure = etcdops.Possible
	}
	lastUsed = -1
	for _, h := range match.Hits {
		reporter := r.c.facts.Node
		e := finding{
			cause: match.Rule.Cause, node: findSubject(view, r.c, match.Rule, h.Line.Line), confidence: sure, variant: match.Variant, repaired: match.Repaired,
			detail:   match.Detail,
			evidence: etcdops.Evidence{Source: "log", Node: reporter, Line: r.run.lines[h.Last.Line].N, Text: h.Line.Text},
		}
		if e.node == "" {
			continue
		}
		if e.node != reporter {
			e.evidence.Source = "peers"
		}
		if e, holds := weighLine(view, e, h.Line.Line); holds {
			causes.add(e)
			if h.Line.Origin != etcdlog.Systemd { // What systemd says of an exit does not explain etcd's last words.
				lastUsed = max(lastUsed, h.Last.Line)
			}
		}
	}
	return lastUsed
}

// distinctLines folds a run's lines that say the same: a crash loop's journal
// is mostly repetition, and rules need to see each thing once.
func distinctLines(r *run) []*logrules.Line {
	type key struct {
		origin              etcdlog.Origin
		level, caller, m, e string
		peer                string
	}
	seen := make(map[key]int, len(r.lines))
	list := make([]*logrules.Line, 0, len(r.lines))
	for i, l := range r.lines {
		// Lines about different peers have different subjects.
		host, _, _ := net.SplitHostPort(l.Field("remote-addr"))
		k := key{l.Origin, l.Level, l.Caller, l.Msg, l.Err, l.PeerID() + host}
		if at, ok := seen[k]; ok {
			list[at].Last.Line = i
			continue
		}
		seen[k] = len(list)
		line := logrules.NewLine(l, false)
		line.First.Line, line.Last.Line = i, i
		list = append(list, line)
	}
	return list
}

// reading is one run as rules see it.
type reading struct {
	c       *nodeCase
	run     *run
	earlier bool // than the decisive run: its evidence is a suspicion
}

// findings are the rules that hold over the run. loaded says that a later run read the
// member's data.
func (r reading) findings(loaded bool) []logrules.Finding {
	badEnd := endedBadly(r.c.facts.Service)
	said := logrules.For(logrules.Etcd).NewMatcher(logrules.KeepEach, func(rule *logrules.Rule) bool {
		return !rule.Pasted && (!loaded || rule.Stays) && (!r.c.healthy || rule.Healthy) && (!rule.Last || badEnd)
	})
	for _, l := range distinctLines(r.run) {
		if e := r.run.Entries[l.Last.Line]; e.IsOver() && !e.HasFaded { // Whether the rest lasts, the facts tell.
			l.Attests = logrules.AttestsNothing
		}
		said.Add(l)
	}
	version, _ := nodeops.ParseVersion(r.c.facts.Versions.Etcd)
	return said.Findings(logrules.Facts{Served: r.run.served, Is: r.is, IsOver: r.isOver, Version: version})
}

// is reports whether a condition holds on the node's facts.
func (r reading) is(c logrules.Condition) bool { return conditions[c](r) }

// isOver reports whether a symptom has passed: there has been a leader since.
func (r reading) isOver(*logrules.Hit) bool { return r.c.healthy }

// endedBadly reports whether the service's last exit is one that etcd chose
// itself. A process that was killed or that ended cleanly did not end over
// its last error line. What is not known does not speak against it.
func endedBadly(u nodeops.ServiceFacts) bool {
	switch {
	case u.ExitCode == "killed" && (u.ExitStatus == 9 || u.ExitStatus == 15):
		return false
	case u.ExitCode == "exited" && u.ExitStatus == 0 && u.State == nodeops.ServiceStopped && u.Result == nodeops.ResultSuccess:
		return false
	}
	return true
}

// conditions tell from a run and its node's facts whether the conditions of rules hold.
var conditions = map[logrules.Condition]func(reading) bool{
	logrules.HasWAL:  func(r reading) bool { return r.c.facts.Data.Error == "" && r.c.facts.HasLog() },
	logrules.HasRoom: func(r reading) bool { return roomy(r.c.facts) },
	logrules.IsMember: func(r reading) bool {
		own := ownID(r.c.newest())
		return r.c.confirmed && r.c.listed && !r.c.member.Unstarted() && (own == "" || sameID(own, r.c.member.ID))
	},
	logrules.IsFormer: func(r reading) bool { return r.c.replaces(ownID(r.run)) },
	logrules.Serves:   func(r reading) bool { return r.c.facts.Endpoint.Answers },
	logrules.Down:     func(r reading) bool { return !r.c.facts.Service.Up() },
}

// lastWords are the newest lines of etcd's that are no mere information, for
// the eye of whoever must judge where no rule does.
func lastWords(c *nodeCase) []etcdops.Evidence {
	r := c.newest()
	if r == nil {
		return nil
	}
	var list []etcdops.Evidence
	for i := len(r.lines) - 1; i >= 0 && len(list) < maxEvidence; i-- {
		l := r.lines[i]
		bad := l.IsError() ||
			l.Level == "" && l.Origin == etcdlog.Etcd && strings.TrimSpace(l.Msg) != "" && !isFrame(l.Msg) ||
			l.Origin == etcdlog.Systemd && strings.Contains(l.Msg, "exited")
		if bad && !r.Entries[i].IsFallout {
			list = append(list, etcdops.Evidence{Source: "log", Node: c.facts.Node, Line: l.N, Text: l.Text})
		}
	}
	slices.Reverse(list)
	return list
}

// isFrame matches the lines of a Go stack trace.
func isFrame(m string) bool {
	m = strings.TrimSpace(m)
	return strings.HasPrefix(m, "/") || strings.HasSuffix(m, ")") || strings.HasPrefix(m, "goroutine ") ||
		strings.HasPrefix(m, "created by ") || strings.HasPrefix(m, "main.")
}
