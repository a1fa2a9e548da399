package explain

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/logs/logplatform"
	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/etcdops/logs/logsource"
)

// maxSymptoms is how many unrelated symptoms are shown where no cause is found.
const maxSymptoms = 2

// mergeKube weighs the findings about the programs around etcd against etcd's own causes, and drops misreadings. It
// returns the findings that come before etcd's causes and those that come after.
func (x *ranker) mergeKube(roots, symptoms []logrules.Finding) (before, after []logrules.Finding) {
	if len(roots) == 0 {
		if len(symptoms) == 0 || !x.causes[0].yieldsTo(symptoms[0]) {
			return nil, nil
		}
		x.causes = slices.DeleteFunc(x.causes, func(c weighed) bool { return !slices.Contains(listConsequences(symptoms[0]), c.id) })
		return symptoms[:min(len(symptoms), maxSymptoms)], nil
	}
	x.causes = slices.DeleteFunc(x.causes, func(c weighed) bool {
		return c.isVague() || !c.isProved() && slices.ContainsFunc(roots, func(f logrules.Finding) bool {
			return f.Cause == c.id || overrules(f, c)
		})
	})
	if len(x.causes) > 0 && x.outranks(x.causes[0], roots[0]) {
		return nil, roots
	}
	return roots, nil
}

// splitFindings returns the findings that apply: the causes, and the symptoms.
func (x *ranker) splitFindings() (roots, symptoms []logrules.Finding) {
	for _, f := range x.kubeFindings {
		own := x.cause(f.Cause)
		switch {
		case f.Alone && x.members > 1:
		case !f.Symptom && own != nil && (own.isProved() || f.Confidence == etcdops.Possible || f.Fallback && !own.symptom):
		case !f.Symptom:
			roots = append(roots, f)
		case f.Cause == "unknown" && (len(symptoms) > 0 || x.heard(logsource.Etcd)):
			// A known symptom, or etcd's last words, say more than an error that no rule knows.
		case !strings.HasPrefix(f.Cause, "etcd-") || x.in.Down != 0 && !x.allAnswer():
			symptoms = append(symptoms, f)
		}
	}
	return roots, symptoms
}

// isProved reports whether etcd's own lines make a cause certain.
func (c weighed) isProved() bool {
	return c.sure == etcdops.Certain && c.isFromEtcd()
}

func (c weighed) isFromEtcd() bool {
	return slices.ContainsFunc(c.evidence, func(e etcdops.Evidence) bool { return e.Speaker == string(logsource.Etcd) })
}

// yieldsTo reports whether a symptom is a better answer than a cause.
func (c weighed) yieldsTo(symptom logrules.Finding) bool {
	return c.isVague() || c.sure == etcdops.Possible && !c.isFromEtcd() && overrules(symptom, c) ||
		c.id == "quorum-lost" && c.variant == "client" && symptom.ID == "etcd-down" ||
		c.symptom && slices.Contains(listConsequences(symptom), c.id)
}

// isVague reports whether a cause is no answer, or a guess from a client's lines.
func (c weighed) isVague() bool {
	if c.id == "healthy" || c.id == "unknown" && c.variant == "" && c.sure == etcdops.Possible {
		return true
	}
	return c.sure == etcdops.Possible && c.id == "slow-disk" && !c.isFromEtcd()
}

// overrules reports whether a cause of etcd is a misreading of a finding. A suspicion overrules only suspicions.
func overrules(f logrules.Finding, c weighed) bool {
	return slices.Contains(f.Overrules, c.id) && (f.Confidence != etcdops.Possible || c.sure == etcdops.Possible)
}

// outranks reports whether a cause of etcd is named before a finding.
func (x *ranker) outranks(c weighed, f logrules.Finding) bool {
	if overrules(f, c) || (c.id == "quorum-lost" || c.symptom) && f.Confidence != etcdops.Possible {
		return false
	}
	return c.isProved() || c.sure.Weight() > f.Confidence.Weight() || x.rules.Causes[c.id].Data && c.sure != etcdops.Possible
}

// settlePlatform takes K3s for the platform where only the messages that it shares with RKE2 tell.
func (x *input) settlePlatform(findings []logrules.Finding) {
	rancher := x.heard(logsource.K3s) || slices.ContainsFunc(findings, func(f logrules.Finding) bool { return f.Rancher })
	switch {
	case x.heard(logsource.RKE2):
		x.platform = logplatform.RKE2
	case rancher && !x.platform.IsRancher():
		x.platform, x.assumed = logplatform.K3s, true
	case x.platform == logplatform.Unknown && x.heard(logsource.Kubeadm):
		x.platform = logplatform.Kubeadm
	}
}

// platformText returns a message that may use the platform's macros and a finding's values.
func (x *writer) platformText(id string, values map[string]string) msg.Msg {
	var args []any
	for _, set := range []map[string]string{x.platform.Macros(), x.addUnitMacros(values)} {
		for name, value := range set {
			args = append(args, name, value)
		}
	}
	return msg.M(id, args...)
}

// describeFinding gives a finding its texts and commands.
func (x *writer) describeFinding(f logrules.Finding) etcdops.Cause {
	values := map[string]string{"detail": f.Detail}
	maps.Copy(values, f.Values)
	text := func(parts ...string) msg.Msg {
		for _, part := range parts {
			if id := "explain.kube." + strings.ReplaceAll(f.ID, "/", ".") + "." + part; msg.Known(id) {
				return x.platformText(id, values)
			}
		}
		if f.Remedy == logrules.UnsafeToAct {
			return msg.M("explain.kube.dont.unknown")
		}
		return msg.M("explain.kube.dont")
	}
	c := etcdops.Cause{
		ID: f.Cause, Confidence: f.Confidence, Symptom: f.Symptom,
		Title: text("title"), Why: text("why"), Do: []msg.Msg{text("do")}, DoNot: []msg.Msg{text("dont")},
	}
	if x.platform.IsRancher() {
		c.Do[0] = text("do.rancher", "do")
	}
	if f.ID == "member-unstarted" {
		c.Do = append(c.Do, msg.M("explain.do.leftover-member"))
	}
	host := ""
	for _, e := range f.Evidence[:min(len(f.Evidence), maxShownLines)] {
		shown := x.said[e.First.Text].quote(e.First.Line)
		if e.Last.Text == e.First.Text {
			shown = x.said[e.First.Text].quoteSeries(e.First.Line, e.Last.Line, e.Count)
		}
		c.Evidence, host = append(c.Evidence, shown), cmp.Or(host, e.Line.By.Host)
	}
	x.setCommands(&c, f.On, host, f.CommandsOn(x.platform, x.addUnitMacros(f.Values)))
	if f.Symptom && !x.platform.IsRancher() && x.platform != logplatform.Kops && x.platform.HasNodeTools() {
		c.Do = append(c.Do, msg.M("explain.do.diagnose"))
	}
	return c
}

// setCommands sets the commands of a cause and says where they run.
func (x *writer) setCommands(c *etcdops.Cause, place logrules.Place, host string, lines []string) {
	if len(lines) == 0 {
		return
	}
	c.Commands = nil
	if place != logrules.Client && (x.platform == logplatform.Talos || x.platform == logplatform.Bitnami) {
		place = logrules.Place(x.platform) // They are managed through an API, not in a shell on the node.
	}
	c.CommandsOn = msg.M("explain.on." + string(place))
	if place != logrules.AffectedNode || !logrules.IsPlainWord(host) {
		host = ""
	} else {
		c.CommandsOn = msg.M("advice.on-node", "node", host)
	}
	for _, line := range lines {
		c.Commands = append(c.Commands, etcdops.FixCommand{Node: host, Line: line})
	}
}

// answerFinding returns the remedy and the headline for a finding that comes first.
func (x *writer) answerFinding(f logrules.Finding) Answer {
	title := x.describeFinding(f).Title
	out := Answer{Remedy: f.Remedy, Why: msg.M("explain.why.steps")}
	remedy := msg.M("explain.remedy.steps")
	switch {
	case f.Symptom:
		out.Verdict, out.Why = msg.M("explain.verdict.symptom", "cause", title), msg.M("explain.why.symptom")
		return out
	case f.Remedy == logrules.UnsafeToAct:
		remedy, out.Why = msg.M("explain.remedy.unsafe-to-act"), msg.M("explain.why.check")
	}
	out.Verdict = formatVerdict(title, string(f.Confidence), remedy)
	return out
}
