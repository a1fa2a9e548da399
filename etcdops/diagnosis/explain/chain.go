package explain

import (
	"slices"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/etcdops/logs/logsource"
)

// chain collects the causes of an answer, best first, and links each to the nearest earlier one that explains it.
// Links that only point back cannot form a cycle, although rules/causes.yaml has some.
type chain struct {
	causes   []etcdops.Cause
	explains [][]string         // by place in causes
	findings []logrules.Finding // those among causes
}

// findParent returns the cause from which another one follows. A suspicion explains only symptoms and suspicions.
func (ch *chain) findParent(c etcdops.Cause) etcdops.CauseRef {
	for i, parent := range slices.Backward(ch.causes) {
		isCredible := parent.Confidence != etcdops.Possible || c.Symptom || c.Confidence == etcdops.Possible
		// A symptom leads to a cause only as a link in the chain of a root.
		hasRoot := !parent.Symptom || c.Symptom || parent.ExplainedBy.ID != ""
		if parent.ID != c.ID && isCredible && hasRoot && slices.Contains(ch.explains[i], c.ID) {
			return etcdops.CauseRef{ID: parent.ID}
		}
	}
	return etcdops.CauseRef{}
}

func (ch *chain) addEtcdCause(c etcdops.Cause) {
	c.ExplainedBy = ch.findParent(c)
	ch.causes, ch.explains = append(ch.causes, c), append(ch.explains, logrules.Known().Causes[c.ID].Explains)
}

// addFinding links only a symptom: any other finding names a fault of its own.
func (ch *chain) addFinding(c etcdops.Cause, f logrules.Finding) {
	if f.Symptom {
		c.ExplainedBy = ch.findParent(c)
	}
	ch.causes, ch.explains, ch.findings = append(ch.causes, c), append(ch.explains, listConsequences(f)), append(ch.findings, f)
}

// addSymptom adds a symptom if it follows from an earlier cause.
func (ch *chain) addSymptom(c etcdops.Cause, f logrules.Finding) {
	if c.ID != "unknown" && ch.findParent(c).ID != "" && !slices.ContainsFunc(ch.causes, func(o etcdops.Cause) bool { return o.ID == c.ID }) {
		ch.addFinding(c, f)
	}
}

// listConsequences returns what a finding explains. A mistake on the command line of etcdctl or kubectl shares its ID
// with a fault of etcd, but has none of its consequences.
func listConsequences(f logrules.Finding) []string {
	cause := logrules.Known().Causes[f.Cause]
	by := f.Evidence[0].Line.By.Speaker
	if cause.Remedy != "" && (f.Symptom || by == logsource.Etcdctl || by == logsource.EtcdClient || by == logsource.Kubectl) {
		return nil
	}
	return cause.Explains
}
