package explain

import (
	"cmp"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/etcdops/diagnosis/fixeffect"
	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/etcdops/logs/logsource"
)

// writer gives ranked causes their words, advice and commands.
type writer struct{ *ranker }

// answer puts the explanation together.
func (x *writer) answer() Answer {
	roots, symptoms := x.splitFindings()
	x.settlePlatform(slices.Concat(roots, symptoms))
	roots, mistakes := x.splitMistakes(roots)
	before, after := x.mergeKube(roots, symptoms)
	var out Answer
	if len(before) == 0 {
		out = x.answerEtcd()
	} else {
		out = x.answerFinding(before[0])
		for _, c := range x.causes {
			out.Causes = append(out.Causes, x.words(c))
		}
	}
	var ch chain
	for _, f := range before {
		ch.addFinding(x.describeFinding(f), f)
	}
	for _, c := range out.Causes {
		ch.addEtcdCause(c)
	}
	for _, f := range slices.Concat(after, mistakes) {
		ch.addFinding(x.describeFinding(f), f)
	}
	for _, f := range symptoms {
		ch.addSymptom(x.describeFinding(f), f)
	}
	out.Causes, out.Unexplained = ch.causes, x.listUnexplained(ch.causes, ch.findings)
	if head := out.Causes[0]; head.Symptom && (len(out.Unexplained) > 0 || head.ID == "unknown" && head.Confidence == etcdops.Likely) {
		out.Verdict = msg.M("explain.verdict.fatal", "cause", head.Title)
	}
	x.addReading(&out, x.isGeneral(before))
	x.weighRivals(&out)
	x.nameEndpoints(&out)
	x.addLeftovers(&out)
	now := x.describeSituation(out)
	guardAdvice(out.Causes, now) // The next passes go by the commands that are left.
	x.replaceFailedStart(&out)
	x.withholdFailedCommand(&out.Causes[0])
	x.redirectEdits(&out.Causes[0])
	x.addNextCommand(&out.Causes[0])
	x.fitToUnits(&out.Causes[0])
	x.addPlatformNotes(&out.Causes[0])
	x.addDoubt(&out)
	withholdAcquittal(&out)
	softenAcquittal(&out)
	sortLastWords(&out.Causes[0])
	x.addOperation(&out)
	x.addClue(&out)
	x.addDeletion(&out)
	isSettled := out.Causes[0].Confidence == etcdops.Certain && !out.Causes[0].Symptom
	if !isSettled && x.isCut {
		out.Causes[0].Do = slices.Insert(out.Causes[0].Do, 0, msg.M("explain.do.uncut"))
	}
	guardAdvice(out.Causes, now)
	out.Platform, out.Speakers = x.platform.Family(), x.speakers
	return out
}

// isGeneral reports whether the first cause comes from a rule that covers many different errors.
func (x *ranker) isGeneral(before []logrules.Finding) bool {
	if len(before) > 0 {
		return before[0].Fallback || before[0].General
	}
	c := x.causes[0]
	return c.variant == "" && slices.Contains([]string{"bad-config", "cert-bad", "initial-cluster-mismatch", "permission"}, c.id)
}

// answerEtcd returns the answer where a cause of etcd comes first.
func (x *writer) answerEtcd() Answer {
	var out Answer
	var reason string
	out.Remedy, reason = x.guardRemedy(x.remedy())
	for i, c := range x.causes {
		e := x.words(c)
		if i == 0 {
			e.Do = slices.Concat(x.nameCertificateOwner(c), x.advice(out.Remedy, reason, e.Do))
		}
		out.Causes = append(out.Causes, e)
	}
	best := x.causes[0]
	if best.id == "peer-down" && x.found("quorum-lost/signs") {
		out.Causes[0].Title = msg.M("explain.no-leader", "cause", out.Causes[0].Title)
	}
	remedy := msg.M("explain.remedy." + string(out.Remedy))
	switch {
	case reason == "restore-own", reason == "release":
		remedy = msg.M("explain.remedy." + reason)
	case out.Remedy == logrules.FixCause && !x.rules.Causes[best.id].Data && !diagnosis.AdvisesStart(out.Causes[0].Do):
		remedy = msg.M("explain.remedy.fix-cause") // etcd runs meanwhile: the steps have no restart
	}
	out.Verdict = formatVerdict(out.Causes[0].Title, string(best.sure), remedy)
	if msg.Known("explain.next." + reason) { // The cause is known, and only the remedy is open.
		out.Verdict = formatVerdict(out.Causes[0].Title, string(best.sure), msg.M("explain.remedy.ask-others"))
	}
	if out.Causes[0].Title.ID == "diagnosis.unknown.title" { // there is nothing to be sure of
		out.Verdict = msg.M("explain.verdict.unknown", "remedy", remedy)
	}
	out.Why = x.describeReason(reason)
	if best.id == "healthy" {
		out.Verdict, out.Why = msg.M("explain.verdict.no-fault"), out.Causes[0].Why
	}
	if best.symptom && out.Remedy == logrules.UnsafeToAct {
		out.Verdict, out.Why = msg.M("explain.verdict.symptom", "cause", out.Causes[0].Title), msg.M("explain.why.symptom")
	}
	if len(x.said) == 0 {
		out.Why = msg.M("explain.why.empty")
	}
	if reason == "newer-data" && x.platform.IsRancher() {
		out.Why = msg.M("explain.why.newer-data.rancher")
	}
	x.adaptToPlatform(&out.Causes[0], out.Remedy)
	return out
}

func (x *writer) describeReason(reason string) msg.Msg {
	if reason == "restore-own" && x.down == Unknown {
		return msg.M("explain.why.restore-own.alone")
	}
	return msg.M("explain.why."+reason, "members", x.members, "down", x.down)
}

// sortLastWords puts the lines of an unknown cause, which are collected newest first, into the order of their text.
func sortLastWords(c *etcdops.Cause) {
	if c.ID == "unknown" {
		slices.SortStableFunc(c.Evidence, func(a, b etcdops.Evidence) int {
			return cmp.Or(cmp.Compare(a.File, b.File), cmp.Compare(a.Line, b.Line))
		})
	}
}

// formatVerdict returns the first line of an answer. Waiting or doing nothing is not called a fix.
func formatVerdict(cause msg.Msg, confidence string, remedy msg.Msg) msg.Msg {
	id := "explain.verdict"
	switch remedy.ID {
	case "explain.remedy.wait", "explain.remedy.ask-others", "explain.remedy.check", "explain.remedy.none", "explain.remedy.unsafe-to-act":
		id = "explain.verdict.no-fix"
	}
	return msg.M(id, "cause", cause, "sure", msg.M("diagnosis.confidence."+confidence), "remedy", remedy)
}

// courses has what each remedy makes of the member. Under any other it starts on its own data.
var courses = map[logrules.Remedy]fixeffect.Course{
	logrules.Rejoin: fixeffect.Rejoined, logrules.Restore: fixeffect.Rebuilt, logrules.UnsafeToAct: fixeffect.Untouched, logrules.Wait: fixeffect.Untouched,
}

// advice makes what a cause says is to be done fit the remedy: nobody is told
// to rejoin where that was withheld.
func (x *writer) advice(remedy logrules.Remedy, reason string, do []msg.Msg) []msg.Msg {
	do = fixeffect.Situation{Course: cmp.Or(courses[remedy], fixeffect.Started)}.Filter(do)
	drop := func(ids ...string) {
		do = slices.DeleteFunc(do, func(m msg.Msg) bool { return slices.Contains(ids, m.ID) })
	}
	switch remedy {
	case logrules.Rejoin:
		if !slices.ContainsFunc(do, func(m msg.Msg) bool { return m.ID == "diagnosis.do.rejoin" }) {
			drop("diagnosis.do.wait-or-promote")
			do = append(do, msg.M("diagnosis.do.rejoin", x.names("")...))
		}
	case logrules.Restore:
		drop("diagnosis.do.own-database")
		if reason == "restore-own" {
			return append(do, msg.M("explain.do.restore-own"))
		}
		do = append(do, msg.M("explain.do.restore"))
	case logrules.UnsafeToAct:
		drop("diagnosis.do.choose-history", "diagnosis.do.stop-foreign")
		if msg.Known("explain.next." + reason) {
			return append(do, msg.M("explain.next."+reason))
		}
		if !x.causes[0].symptom {
			do = append(do, msg.M("explain.do.find-out"))
		}
	case logrules.None:
		if reason == "none" {
			do = nil
		}
	case logrules.Restart:
		drop("diagnosis.do.look-at-log")
		if reason == "restart-down" {
			return append(do, msg.M("explain.do.start-others"))
		}
		if !slices.ContainsFunc(do, func(m msg.Msg) bool { return m.ID == "diagnosis.do.restart" }) {
			do = append(do, msg.M("diagnosis.do.restart", x.names("")...))
		}
	default:
	}
	return do
}

// ofNode are the texts that stand in the genitive before the node's name,
// which some languages decline.
var ofNode = []string{"diagnosis.clock-skew.why"}

// names are the arguments of a text that speaks of a node and a member:
// a pasted log does not say what they are called.
func (x *writer) names(id string) []any {
	here := msg.M("explain.this-node")
	if slices.Contains(ofNode, id) {
		here = msg.M("explain.of-this-node")
	}
	return []any{"node", here, "member", msg.M("explain.this-member"), "detail", ""}
}

// findBlame reports whose certificate the lines of etcd about a cause reject: another host's, or this node's.
func (x *ranker) findBlame(c weighed) (remote, own bool) {
	for _, f := range x.findings {
		if f.cause == c.id && f.rule != nil && f.evidence.Source == etcdops.FromLog && f.evidence.Speaker == string(logsource.Etcd) {
			remote, own = remote || f.rule.Blames == "remote", own || strings.HasSuffix(f.rule.ID, "/own")
		}
	}
	return remote, own
}

// nameCertificateOwner says whose certificate is rejected, unless a variant of the cause does.
func (x *writer) nameCertificateOwner(c weighed) []msg.Msg {
	switch remote, own := x.findBlame(c); {
	case c.variant != "" || remote == own:
		return nil
	case remote:
		return []msg.Msg{msg.M("explain.do.their-certificate")}
	}
	return []msg.Msg{msg.M("explain.do.own-certificate")}
}

// chooseVariant refines a rule's variant by what else the texts show.
func (x *ranker) chooseVariant(c weighed) string {
	switch {
	case c.id == "stopped-by-supervisor" && c.symptom && x.found("stopped-by-supervisor/timeout"):
		return "timeout"
	case c.id == "stopped-by-supervisor" && c.symptom && c.variant == "":
		return "signal" // Unlike diagnose, explain does not see who sent it.
	case c.id == "quorum-lost" && c.variant == "two" && (x.facts.HasAdded || x.tool.unstarted > 0):
		return "added"
	}
	return c.variant
}

// words gives a cause its texts.
func (x *writer) words(c weighed) etcdops.Cause {
	remote, own := x.findBlame(c)
	args := func(id string) []any {
		list := append(x.names(id), "repaired", c.repaired, "detail", c.detail)
		if remote && !own {
			list = append(list, "node", msg.M("explain.owner-node"))
		}
		return list
	}
	out := x.rules.Causes[c.id].Describe(x.chooseVariant(c), args)
	out.ID, out.Confidence, out.Symptom, out.Evidence = c.id, cmp.Or(c.sure, etcdops.Possible), c.symptom, slices.Clone(c.evidence)
	// diagnose has measured what its texts say. Where lines alone show less, they have texts of their own.
	if id := "explain.pasted." + c.id; x.chooseVariant(c) == "" && msg.Known(id+".title") {
		out.Title, out.Why = msg.M(id+".title"), msg.M(id+".why")
		if msg.Known(id + ".do") {
			out.Do = []msg.Msg{msg.M(id + ".do")}
		}
	}
	return out
}
