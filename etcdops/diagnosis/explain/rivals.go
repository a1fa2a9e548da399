package explain

import (
	"regexp"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/logs/errorline"
	"github.com/novatui/novatui/etcdops/logs/logread"
	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/etcdops/logs/logsource"
	"github.com/novatui/novatui/internal/text/substring"
)

// rival is a fault or an error that the first cause does not account for.
type rival struct {
	title msg.Msg
	line  reading
}

// weighRivals leaves the first cause likely or certain only if it accounts for the other errors of the texts.
func (x *writer) weighRivals(a *Answer) {
	head := &a.Causes[0]
	if head.Symptom || head.Confidence == etcdops.Possible || head.ID == "unknown" || head.ID == "healthy" {
		return
	}
	errs := slices.DeleteFunc(x.readFailures(), reading.isOfTool)
	if x.isLastWord(*head, errs) {
		return
	}
	if at := slices.IndexFunc(errs, func(r reading) bool { return x.outweighs(r, a) }); at >= 0 {
		x.leadWith(a, errs[at])
		return
	}
	r, ok := x.findRival(a, errs)
	if !ok {
		return
	}
	check := ""
	if commands := x.inspectProgram(r.line); len(commands) > 0 {
		check = commands[0]
	}
	head.Confidence = etcdops.Possible
	head.Do = slices.Insert(head.Do, 0, msg.M("explain.do.tell-apart", "check", check))
	a.Verdict, a.Why = msg.M("explain.verdict.rivals", "cause", head.Title, "rival", r.title), msg.M("explain.why.rivals")
	if a.Remedy != logrules.FixCause && a.Remedy != logrules.Restart {
		a.Remedy = logrules.UnsafeToAct
	}
}

// isOfTool reports whether the line ends one command of the operator, and no server.
func (r reading) isOfTool() bool { return isTool(r.by) }

func isTool(by logsource.Speaker) bool {
	return by == logsource.Kubectl || by == logsource.Etcdctl || by == logsource.Kubeadm
}

// isLastWord reports whether a server has ended over a cause, which no other line can put in doubt.
func (x *ranker) isLastWord(c etcdops.Cause, errs []reading) bool {
	return x.isDataBad(c.ID) || slices.ContainsFunc(errs, func(r reading) bool {
		return r.Level == errorline.Exit && slices.ContainsFunc(c.Evidence, r.evidence.IsAt)
	})
}

func (x *ranker) isProved(c etcdops.Cause) bool {
	own := x.cause(c.ID)
	return own != nil && own.isProved()
}

func (x *ranker) accountsFor(c etcdops.Cause, id string) bool {
	return c.ID == id || slices.Contains(x.rules.Causes[c.ID].Explains, id)
}

// outweighs reports whether an error is graver than all that the first cause rests on. A server's exit outweighs the
// warnings before it, and any error outweighs a guess from a mere state, such as a restart count.
func (x *ranker) outweighs(r reading, a *Answer) bool {
	head := a.Causes[0]
	if x.isProved(head) || !x.isSeparate(r, a) {
		return false
	}
	isGuess := head.Symptom && head.Confidence == etcdops.Possible && r.Level > errorline.Warning
	return !slices.ContainsFunc(head.Evidence, func(e etcdops.Evidence) bool {
		level, isStated := errorline.FindLevel(e.Text)
		if !isStated {
			return !isGuess || logrules.Complaint.In(e.Text)
		}
		return r.Level != errorline.Exit || level > errorline.Warning || e.File != r.evidence.File || e.Line > r.evidence.Line
	})
}

// isSeparate reports whether a server's error is neither a consequence nor a part of the answer. One of no known cause
// may follow from any fault, except from those with which servers keep running.
func (x *ranker) isSeparate(r reading, a *Answer) bool {
	head := a.Causes[0]
	switch {
	case r.isOfTool(), r.Kind.Follows(), logread.IsCancellation(r.Clause):
		return false
	case r.isCause():
		return !x.accountsFor(head, r.Kind.Cause)
	}
	isOpen := slices.ContainsFunc(a.Unexplained, r.evidence.IsAt) || r.Level < errorline.Exit && !isQuotedIn(r.evidence, a.Causes)
	return isOpen && (head.Symptom || head.ID == "clock-skew" || slices.Contains(passing, head.ID))
}

// findRival returns another root, or else a fatal line that nothing explains.
func (x *writer) findRival(a *Answer, errs []reading) (rival, bool) {
	head := a.Causes[0]
	for _, c := range a.Causes[1:] {
		if x.competes(c, head) {
			by := logsource.Speaker(c.Evidence[0].Speaker)
			return rival{c.Title, reading{Failure: errorline.Failure{Kind: logrules.For(logrules.Errors).Rule(errorline.Other), Program: string(by)}, by: by}}, true
		}
	}
	for _, r := range errs {
		isOpen := r.Level == errorline.Exit && !r.Kind.Follows() && !x.accountsFor(head, r.Kind.Cause) && slices.ContainsFunc(a.Unexplained, r.evidence.IsAt)
		// A certificate is checked only by a server that accepts connections.
		isClosed := head.ID == "cert-bad" && head.Confidence != etcdops.Certain && r.Kind.ID == errorline.Refused && r.Level >= errorline.Plain
		if isOpen || isClosed {
			return rival{x.describeReading(r).Title, r}, true
		}
	}
	return rival{}, false
}

// competes reports whether a cause is a second root, with lines of its own.
func (x *ranker) competes(c, head etcdops.Cause) bool {
	switch {
	case head.ID == "clock-skew" && head.Confidence == etcdops.Likely && slices.Contains(memberOnlyCauses, c.ID) && !c.Symptom:
		return true // A wrong clock closes no port.
	case c.Symptom, c.Confidence == etcdops.Possible, c.ExplainedBy.ID != "", c.ID == "unknown", c.ID == "quorum-lost", x.accountsFor(head, c.ID):
		return false
	case slices.ContainsFunc(x.kubeFindings, func(f logrules.Finding) bool { return f.Mistake && f.Cause == c.ID }):
		return false
	case x.isProved(head) && c.Confidence != etcdops.Certain:
		return false
	}
	return slices.ContainsFunc(c.Evidence, func(e etcdops.Evidence) bool { return !slices.ContainsFunc(head.Evidence, e.IsAt) })
}

var (
	serverFails = regexp.MustCompile(`was refused|connection refused|deadline exceeded|no route to host|i/o timeout|etcdserver: (?:request|no leader|mvcc)|CrashLoopBackOff|\bNotReady\b|Main process exited`)
	// defaultTarget matches what a client without its settings says of the address that it falls back on.
	defaultTarget = regexp.MustCompile(`:8080\b|:4001\b|error #\d`)
)

// splitMistakes takes the mistakes of the operator's own client out of the roots if something else fails too.
func (x *writer) splitMistakes(all []logrules.Finding) (roots, mistakes []logrules.Finding) {
	var lines []etcdops.Evidence
	for _, f := range all {
		if f.Mistake {
			mistakes, lines = append(mistakes, f), append(lines, x.describeFinding(f).Evidence...)
		} else {
			roots = append(roots, f)
		}
	}
	if len(mistakes) == 0 || !x.showsOtherFailure(roots, lines) {
		return all, nil
	}
	// Rules for etcd misread the client's lines.
	rest := slices.DeleteFunc(slices.Clone(x.causes), func(c weighed) bool {
		return !slices.ContainsFunc(c.evidence, func(e etcdops.Evidence) bool { return !slices.ContainsFunc(lines, e.IsAt) })
	})
	if x.causes = rest; len(rest) == 0 {
		x.blameNothing()
	}
	return roots, mistakes
}

// showsOtherFailure reports whether a server or a second client fails on other lines than the given ones.
func (x *ranker) showsOtherFailure(roots []logrules.Finding, own []etcdops.Evidence) bool {
	return slices.ContainsFunc(roots, func(f logrules.Finding) bool { return !f.Fallback && f.Confidence != etcdops.Possible }) ||
		slices.ContainsFunc(x.causes, func(c weighed) bool { return c.isFromEtcd() && !c.isVague() && c.sure != etcdops.Possible }) ||
		slices.ContainsFunc(x.recent, func(l line) bool {
			return l.Speaker != logsource.Shell && serverFails.MatchString(l.Text) && !defaultTarget.MatchString(l.Text) && !slices.ContainsFunc(own, l.quote().IsAt)
		})
}

// limitConfidence lowers a finding whose lines have a harmless or a second reading.
func limitConfidence(f finding, run *run) finding {
	says := func(phrases ...string) bool {
		return !slices.ContainsFunc(f.hits, func(h *logrules.Hit) bool { return !substring.ContainsAny(strings.ToLower(h.Line.Text), phrases...) })
	}
	switch {
	case f.cause == "wal-corrupt" && f.sure == etcdops.Certain && says("wal: snapshot not found", "wal: snapshot mismatch", "wal: conflicting metadata"):
		f.sure = etcdops.Likely // No checksum has failed, and another version of etcd may have written the files.
	case f.cause == "permission" && len(f.hits) == 1 && f.hits[0].Count == 1 && lookFails.MatchString(f.hits[0].Line.Text):
		f.sure = etcdops.Possible // The line does not show that it was etcd's user who looked.
	case f.cause == "cert-bad" && run.Served > 0 && len(f.hits) == 1 && f.hits[0].Count == 1 &&
		says("rejected connection") && says("does not look like a tls handshake", "oversized record"):
		f.sure = etcdops.Possible // A port scan or a mistyped curl leaves this line.
	}
	return f
}
