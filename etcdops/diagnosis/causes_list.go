package diagnosis

import (
	"path"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/distro"
	"github.com/novatui/novatui/etcdops/logs/etcdlog"
	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/internal/text/nodepath"
	"github.com/novatui/novatui/remote"
)

// kindOf returns what assets/rules/causes.yaml says of a cause.
func kindOf(id string) logrules.Cause { return logrules.Known().Causes[id] }

// isCredible reports whether a cause is more than a suspicion.
func isCredible(c etcdops.Cause) bool { return c.Confidence.Weight() > 1 }

// causeList has at most one cause for each ID and node. The empty node is the whole cluster.
type causeList []etcdops.Cause

// listCredible returns the causes on a node that are more than a suspicion.
func (causes causeList) listCredible(node string) causeList {
	return slices.DeleteFunc(slices.Clone(causes), func(c etcdops.Cause) bool { return c.Node != node || !isCredible(c) })
}

// has reports whether a cause is known on a node with more than a suspicion.
func (causes causeList) has(node, id string) bool { return causes.listCredible(node).contains(id) }

// contains reports whether a cause is known or suspected on any node.
func (causes causeList) contains(id string) bool {
	return slices.ContainsFunc(causes, func(c etcdops.Cause) bool { return c.ID == id })
}

// listOutside returns the credible causes outside the data of a node.
func (causes causeList) listOutside(node string) causeList {
	return slices.DeleteFunc(causes.listCredible(node), func(c etcdops.Cause) bool { return !c.Outside })
}

// borne are causes outside the data that etcd starts and serves with, if slowly
// (etcd tuning documentation; FAQ, "slow applying").
var borne = []string{"slow-disk", "clock-skew", "network-partition"}

// listKeepingDown lists the causes outside the data that keep a node's member down.
// What it bore until somebody stopped it does not.
func (causes causeList) listKeepingDown(node string) []etcdops.Cause {
	list := causes.listOutside(node)
	if !causes.has(node, "stopped-by-supervisor") {
		return list
	}
	return slices.DeleteFunc(list, func(c etcdops.Cause) bool { return slices.Contains(borne, c.ID) })
}

// provesBadData reports whether it is positively known that a node's data is
// broken, lost or foreign. Data that differs counts only where a majority of
// voters holds other data: otherwise the odd one may be the right one.
func (causes causeList) provesBadData(node string, hashes hashComparison) bool {
	othersAgree := len(hashes.split) == 0 && hashes.compared >= hashes.needed && !slices.Contains(hashes.reported, node)
	return slices.ContainsFunc(causes.listCredible(node), func(c etcdops.Cause) bool {
		refusedToStart := c.Confidence == etcdops.Likely && othersAgree
		return c.Data && (c.ID != "data-inconsistent" || slices.Contains(hashes.odd, node) || refusedToStart)
	})
}

// nameOutside returns the title of the first credible cause outside the data of a node.
func (causes causeList) nameOutside(node string) msg.Msg {
	return causes.listCredible(node).nameFirst(func(c etcdops.Cause) bool { return c.Outside })
}

// nameFirst returns the title of the first cause that matches, or else that of the cause "unknown".
func (causes causeList) nameFirst(match func(etcdops.Cause) bool) msg.Msg {
	if at := slices.IndexFunc(causes, match); at >= 0 {
		return causes[at].Title
	}
	return msg.M("diagnosis.unknown.title")
}

// maxEvidence is how many lines are kept for one cause from one source.
const maxEvidence = 3

// finding is one piece of evidence for a cause on a node.
type finding struct {
	cause, node string
	confidence  etcdops.Confidence
	variant     string // chooses other words than the cause's own
	detail      string // the words' argument "detail"
	repaired    string // the release that repairs the defect, the words' argument "repaired"
	evidence    etcdops.Evidence
	outside     bool // the cause is outside the data, whatever its kind says
}

// causeBuilder collects findings into causes. It has the facts and the nodes only to word them.
type causeBuilder struct {
	facts etcdops.Facts
	nodes nodeList
	list  causeList
	// wordedByLog has the causes whose words are those of a log line.
	wordedByLog map[etcdops.CauseRef]bool
}

func newCauseBuilder(view clusterView) *causeBuilder {
	return &causeBuilder{facts: view.facts, nodes: view.nodes, wordedByLog: map[etcdops.CauseRef]bool{}}
}

// add puts evidence to the cause it belongs to, which takes the words of its
// surest evidence. Where a log line only tells the kind of an outside fault, a measurement that names it goes first.
func (b *causeBuilder) add(e finding) {
	kd := kindOf(e.cause)
	e.evidence.Text = etcdlog.Sanitize(e.evidence.Text)
	at := slices.IndexFunc(b.list, func(c etcdops.Cause) bool { return c.ID == e.cause && c.Node == e.node })
	if at < 0 {
		at = len(b.list)
		b.list = append(b.list, etcdops.Cause{ID: e.cause, Node: e.node, Data: kd.Data, Outside: kd.Outside})
	}
	c := &b.list[at]
	isSurer := c.Confidence == "" || e.confidence.Weight() > c.Confidence.Weight()
	if isSurer {
		c.Confidence, c.Outside = e.confidence, kd.Outside || e.outside
	}
	if isSurer || b.wordedByLog[c.Ref()] && kd.Outside && e.namesMeasuredFault() {
		b.say(c, e.variant, e.detail, e.repaired)
		b.wordedByLog[c.Ref()] = isLogLine(e.evidence)
	}
	addEvidence(c, e.evidence)
}

func (e finding) namesMeasuredFault() bool {
	return e.variant != "" && e.confidence != etcdops.Possible && !isLogLine(e.evidence)
}

func isLogLine(e etcdops.Evidence) bool {
	return e.Source == etcdops.FromLog || e.Source == etcdops.FromPeers
}

// addEvidence adds a line to a cause, unless it has that line, or enough of the same source.
func addEvidence(c *etcdops.Cause, e etcdops.Evidence) {
	same := 0
	for _, have := range c.Evidence {
		if have.Source == e.Source && have.Node == e.Node {
			same++
			if have.Line == e.Line && have.Text == e.Text {
				return
			}
		}
	}
	if e.Text != "" && same < maxEvidence {
		c.Evidence = append(c.Evidence, e)
	}
}

// addFact adds evidence for a cause that was found on its own node.
func (b *causeBuilder) addFact(c *nodeCase, cause, variant string, sure etcdops.Confidence, source etcdops.EvidenceSource, detail, text string) {
	b.add(finding{
		cause: cause, node: c.facts.Node, confidence: sure, variant: variant, detail: detail,
		evidence: etcdops.Evidence{Source: source, Node: c.facts.Node, Text: text},
	})
}

// addOwnFact is addFact for evidence in our own words.
func (b *causeBuilder) addOwnFact(c *nodeCase, cause, variant string, sure etcdops.Confidence, source etcdops.EvidenceSource, detail string, words msg.Msg) {
	b.add(finding{cause: cause, node: c.facts.Node, confidence: sure, variant: variant, detail: detail, evidence: wordEvidence(source, c.facts.Node, words)})
}

// wordEvidence returns evidence that screens translate. Its text, which scripts read, is English.
func wordEvidence(source etcdops.EvidenceSource, node string, words msg.Msg) etcdops.Evidence {
	text := msg.New("en").S(words)
	e := etcdops.Evidence{Source: source, Node: node, Text: etcdlog.Sanitize(text)}
	if e.Text == text { // Otherwise the words have what the text must not show.
		e.Words = &words
	}
	return e
}

func (b *causeBuilder) remove(match func(etcdops.Cause) bool) {
	b.list = slices.DeleteFunc(b.list, match)
}

// removeOn removes causes from a node, where a later check knows better.
func (b *causeBuilder) removeOn(node string, ids ...string) {
	b.remove(func(c etcdops.Cause) bool { return c.Node == node && slices.Contains(ids, c.ID) })
}

// find returns a cause that was added.
func (b *causeBuilder) find(node, id string) *etcdops.Cause {
	return &b.list[slices.IndexFunc(b.list, func(c etcdops.Cause) bool { return c.Node == node && c.ID == id })]
}

// reword gives a cause the title and the explanation that the catalogue has below id, and returns the cause.
func (b *causeBuilder) reword(node, cause, id string, args ...any) *etcdops.Cause {
	c := b.find(node, cause)
	c.Title, c.Why = msg.M(id+".title"), msg.M(id+".why", args...)
	return c
}

// say gives a cause its words: those of a variant where it has some.
func (b *causeBuilder) say(c *etcdops.Cause, variant, detail, repaired string) {
	args := []any{"node", c.Node, "member", b.nodes.memberName(c.Node), "detail", etcdlog.Sanitize(detail), "repaired", repaired}
	kind := kindOf(c.ID)
	kind.ID = c.ID // A cause that only facts show need not be in the rules.
	argsOf := func(id string) []any {
		if !strings.HasPrefix(id, "diagnosis.do.") {
			return args
		}
		return slices.Concat(args, commandArgs(b.facts, c.Node))
	}
	w := kind.Describe(variant, argsOf)
	if variant != "" && !msg.Known(w.Title.ID) { // The variant differs only in its advice.
		own := kind.Describe("", argsOf)
		w.Title, w.Why = own.Title, own.Why
	}
	c.Title, c.Why, c.Do, c.DoNot = w.Title, w.Why, w.Do, w.DoNot
}

// commandArgs returns the values that the commands in a cause's advice need.
func commandArgs(f etcdops.Facts, node string) []any {
	n, _ := f.NodeByName(node)
	args := f.WithEtcdctl("hostname", n.KubernetesName(), "pods", n.Platform.Traits().Pods)
	if layout := n.Platform.Traits().Distro; layout != nil {
		args = append(listDistroArgs(f, node, layout), "pods", layout.Hosting == distro.HostingPod)
	}
	if n.Service.Name != "" {
		args = append(args, "unit", remote.Quote(n.Service.Name))
	}
	if n.Data.HasDB {
		args = append(args, "database", remote.Quote(nodepath.Join(node, path.Join(n.Data.Path, "member/snap/db"))))
	}
	return args
}
