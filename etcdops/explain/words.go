package explain

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/etcdops/logrules"
	"github.com/novatui/novatui/internal/kube/speaker"
)

// answer puts the explanation together.
func (x *explainer) answer() Answer {
	before, after := x.mergeKube()
	var out Answer
	if len(before) == 0 {
		out = x.answerEtcd()
	} else {
		out = x.answerFinding(before[0])
		for _, f := range before {
			out.Causes = append(out.Causes, x.describeFinding(f))
		}
		for _, c := range x.causes {
			out.Causes = append(out.Causes, x.words(c))
		}
	}
	for _, f := range after {
		out.Causes = append(out.Causes, x.describeFinding(f))
	}
	x.addPlatformNotes(&out.Causes[0])
	isSettled := out.Causes[0].Confidence == etcdops.Certain && !out.Causes[0].Symptom
	if !isSettled && slices.ContainsFunc(x.said, func(s *said) bool { return s.cut }) {
		out.Causes[0].Do = slices.Insert(out.Causes[0].Do, 0, msg.M("explain.do.uncut"))
	}
	out.Lines, out.Platform = x.lines, string(x.platform)
	out.Speakers = slices.DeleteFunc(x.speakers, func(s Speaker) bool { return s.Name == string(speaker.Shell) })
	return out
}

// answerEtcd returns the answer where a cause of etcd comes first.
func (x *explainer) answerEtcd() Answer {
	var out Answer
	var reason string
	out.Remedy, reason = x.remedy()
	for i, c := range x.causes {
		e := x.words(c)
		if i == 0 {
			e.Do = x.advice(out.Remedy, reason, e.Do)
		}
		out.Causes = append(out.Causes, e)
	}
	best := x.causes[0]
	remedy := msg.M("explain.remedy." + string(out.Remedy))
	switch {
	case reason == "restore-own", reason == "release":
		remedy = msg.M("explain.remedy." + reason)
	case out.Remedy == logrules.FixCause && x.rules.Causes[best.id].Remedy == logrules.FixCause && !diagnosis.AdvisesStart(out.Causes[0].Do):
		remedy = msg.M("explain.remedy.fix-cause") // etcd runs meanwhile: the steps have no restart
	}
	out.Verdict = formatVerdict(out.Causes[0].Title, string(best.sure), remedy)
	if out.Causes[0].Title.ID == "diagnosis.unknown.title" { // there is nothing to be sure of
		out.Verdict = msg.M("explain.verdict.unknown", "remedy", remedy)
	}
	out.Why = msg.M("explain.why."+reason, "members", x.members, "down", x.down)
	if x.in.UnitState == "" && !slices.ContainsFunc(x.said, func(s *said) bool { return s.spoke }) {
		out.Why = msg.M("explain.why.empty")
	}
	if reason == "newer-data" && x.platform.IsRancher() {
		out.Why = msg.M("explain.why.newer-data.rancher")
	}
	x.adaptToPlatform(&out.Causes[0], out.Remedy, reason)
	return out
}

// formatVerdict returns the first line of an answer. Waiting or doing nothing is not called a fix.
func formatVerdict(cause msg.Msg, confidence string, remedy msg.Msg) msg.Msg {
	id := "explain.verdict"
	switch remedy.ID {
	case "explain.remedy.wait", "explain.remedy.none", "explain.remedy.unsafe-to-act":
		id = "explain.verdict.no-fix"
	}
	return msg.M(id, "cause", cause, "sure", msg.M("diagnosis.confidence."+confidence), "remedy", remedy)
}

// advice makes what a cause says is to be done fit the remedy: nobody is told
// to rejoin where that was withheld.
func (x *explainer) advice(remedy logrules.Remedy, reason string, do []msg.Msg) []msg.Msg {
	drop := func(ids ...string) {
		do = slices.DeleteFunc(do, func(m msg.Msg) bool { return slices.Contains(ids, m.ID) })
	}
	switch remedy {
	case logrules.Rejoin:
		drop("diagnosis.do.own-database")
		if !slices.ContainsFunc(do, func(m msg.Msg) bool { return m.ID == "diagnosis.do.rejoin" }) {
			drop("diagnosis.do.wait-or-promote")
			do = append(do, msg.M("diagnosis.do.rejoin", x.names("")...))
		}
	case logrules.Restore:
		drop("diagnosis.do.rejoin", "diagnosis.do.bring-back-majority", "diagnosis.do.own-database")
		if reason == "restore-own" {
			return append(do, msg.M("explain.do.restore-own"))
		}
		do = append(do, msg.M("explain.do.restore"))
	case logrules.UnsafeToAct:
		drop("diagnosis.do.rejoin", "diagnosis.do.restart", "diagnosis.do.then-restart", "diagnosis.do.choose-history")
		do = append(do, msg.M("explain.do.find-out"))
	case logrules.None:
		if reason == "none" {
			do = nil
		}
	case logrules.Wait:
		drop("diagnosis.do.restart", "diagnosis.do.then-restart")
	case logrules.Restart:
		drop("diagnosis.do.rejoin", "diagnosis.do.look-at-log")
		if !slices.ContainsFunc(do, func(m msg.Msg) bool { return m.ID == "diagnosis.do.restart" }) {
			do = append(do, msg.M("diagnosis.do.restart", x.names("")...))
		}
	default:
		drop("diagnosis.do.rejoin")
	}
	return do
}

// ofNode are the texts that stand in the genitive before the node's name,
// which some languages decline.
var ofNode = []string{"diagnosis.do.free-space", "diagnosis.do.fix-clock", "diagnosis.clock-skew.why"}

// names are the arguments of a text that speaks of a node and a member:
// a pasted log does not say what they are called.
func (x *explainer) names(id string) []any {
	here := msg.M("explain.this-node")
	if slices.Contains(ofNode, id) {
		here = msg.M("explain.of-this-node")
	}
	return []any{"node", here, "member", msg.M("explain.this-member"), "detail", ""}
}

// words gives a cause its texts.
func (x *explainer) words(c weighed) Cause {
	args := func(id string) []any { return append(x.names(id), "repaired", c.repaired) }
	out := Cause{ID: c.id, Confidence: c.sure, Evidence: slices.Clone(c.evidence), Words: x.rules.Causes[c.id].Words(c.variant, args)}
	if c.sure == "" {
		out.Confidence = etcdops.Possible
	}
	return out
}
