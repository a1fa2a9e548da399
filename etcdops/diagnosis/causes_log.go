package diagnosis

import (
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/etcdlog"
	"github.com/novatui/novatui/etcdops/logrules"
)

// readLog adds what the rules say to a node's journal.
func readLog(causes *causeBuilder, f etcdops.Facts, nodes nodeList, c *nodeCase) {
	decided := decisive(c.runs)
	if c.isJournalOutdated() {
		decided = len(c.runs)
	}
	loaded := false // a later run read the data, and found them whole
	// Newest first: the first evidence of a rule is the freshest.
	for i := len(c.runs) - 1; i >= 0; i-- {
		r := reading{c: c, run: &c.runs[i], earlier: i < decided}
		for _, match := range r.findings(loaded) {
			believe(causes, f, nodes, r, match)
		}
		loaded = loaded || c.runs[i].loaded
	}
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
		if r.served >= 0 || r.loaded || slices.ContainsFunc(r.lines, etcdlog.Line.IsError) {
			return i
		}
	}
	return 0
}

// believe adds the cause that a rule has found. In an earlier run than the decisive one that
// is no more than a suspicion, unless the rule says that later runs cannot disprove it.
func believe(causes *causeBuilder, f etcdops.Facts, nodes nodeList, r reading, match logrules.Finding) {
	sure := match.Confidence
	if r.earlier && !match.Rule.Stays {
		sure = etcdops.Possible
	}
	for _, h := range match.Hits {
		node, source := r.c.facts.Node, "log"
		if match.Rule.Blames == "remote" {
			source = "peers"
			node = peerOf(f, h.Line.Line, node)
			if target := nodes.find(node); target == nil || target.healthy {
				continue
			}
		}
		causes.add(finding{
			cause: match.Rule.Cause, node: node, confidence: sure, variant: match.Variant, repaired: match.Repaired,
			evidence: etcdops.Evidence{Source: source, Node: r.c.facts.Node, Line: r.run.lines[h.Last].N, Text: h.Line.Text},
		})
	}
}

// peerOf finds the node of the peer that a line names, by member id or by the
// address of the connection where that address is one node's alone.
func peerOf(f etcdops.Facts, l etcdlog.Line, self string) string {
	if id := l.PeerID(); id != "" {
		for _, m := range f.Members {
			if sameID(m.ID, id) {
				return m.Node
			}
		}
		return ""
	}
	at, err := netip.ParseAddrPort(l.Field("remote-addr"))
	if err != nil || at.Addr().IsLoopback() {
		return ""
	}
	node := ""
	for _, n := range f.Nodes {
		if n.Address == at.Addr().String() && n.Node != self {
			if node != "" {
				return ""
			}
			node = n.Node
		}
	}
	return node
}

// distinct is a line of a run that no other line of it repeats, with the
// places of its first and last appearance in the run.
type distinct struct {
	line        *logrules.Line
	first, last int
}

// distinctLines folds a run's lines that say the same: a crash loop's journal
// is mostly repetition, and rules need to see each thing once.
func distinctLines(r *run) []distinct {
	type key struct {
		origin              etcdlog.Origin
		level, caller, m, e string
		peer                string
	}
	seen := make(map[key]int, len(r.lines))
	list := make([]distinct, 0, len(r.lines))
	for i, l := range r.lines {
		k := key{l.Origin, l.Level, l.Caller, l.Msg, l.Err, l.PeerID()}
		if at, ok := seen[k]; ok {
			list[at].last = i
			continue
		}
		seen[k] = len(list)
		list = append(list, distinct{line: logrules.NewLine(l, false), first: i, last: i})
	}
	return list
}

// reading is one run as rules see it.
type reading struct {
	c       *nodeCase
	run     *run
	earlier bool // than the decisive run: its evidence is a suspicion
}

// index is that of the rules.
var index = sync.OnceValue(func() *logrules.Index { return logrules.NewIndex(logrules.Known()) })

// findings are the rules that hold over the run. loaded says that a later run read the
// member's data.
func (r reading) findings(loaded bool) []logrules.Finding {
	badEnd := endedBadly(r.c.facts.Service)
	said := index().NewRun(logrules.KeepEach, func(rule *logrules.Rule) bool {
		return !rule.Pasted && (!loaded || rule.Stays) && (!r.c.healthy || rule.Healthy) && (!rule.Last || badEnd)
	})
	var text []byte
	for _, d := range distinctLines(r.run) {
		var literals logrules.Literals
		text = append(append(append(text[:0], d.line.LowerMsg...), '\n'), d.line.LowerErr...)
		if index().Scan(text, &literals) {
			said.Add(d.line, d.first, d.last, &literals)
		}
	}
	version, _ := etcdops.ParseVersion(r.c.facts.Versions.Etcd)
	return said.Findings(logrules.Facts{Served: r.run.served, Is: r.is, IsOver: r.isOver, Version: version})
}

// is reports whether a condition holds on the node's facts.
func (r reading) is(c logrules.Condition) bool { return conditions[c](r) }

// isOver reports whether a symptom has passed: there has been a leader since.
func (r reading) isOver(*logrules.Hit) bool { return r.c.healthy }

// endedBadly reports whether the service's last exit is one that etcd chose
// itself. A process that was killed or that ended cleanly did not end over
// its last error line. What is not known does not speak against it.
func endedBadly(u etcdops.ServiceFacts) bool {
	switch {
	case u.ExitCode == "killed" && (u.ExitStatus == 9 || u.ExitStatus == 15):
		return false
	case u.ExitCode == "exited" && u.ExitStatus == 0 && u.State == etcdops.ServiceStopped && u.Result == etcdops.ResultSuccess:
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
		if bad {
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
