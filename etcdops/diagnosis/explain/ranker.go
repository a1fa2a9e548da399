package explain

import (
	"slices"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/logs/etcdlog"
	"github.com/novatui/novatui/etcdops/logs/logrules"
)

// ranker finds the causes in an input, and their order. It knows no texts.
type ranker struct {
	*input
	rules        *logrules.Catalog
	findings     []finding
	causes       []weighed
	kubeFindings []logrules.Finding
}

func newRanker(x *input) *ranker { return &ranker{input: x, rules: logrules.Known()} }

func (x *ranker) findCauses() {
	for _, s := range x.said {
		x.judge(s)
	}
	x.selectKubeFindings()
	x.addUnexplainedExit()
	x.context()
	x.rank()
}

// finding is one rule that holds over one run of one text.
type finding struct {
	rule     *logrules.Rule
	cause    string
	sure     etcdops.Confidence
	evidence etcdops.Evidence
	remedy   logrules.Remedy
	variant  string // chooses other words than the cause's own
	peers    int    // how many peers its lines name
	repaired string // the release that repairs the defect
	detail   string // the values that were compared
	symptom  bool
	text     *said
	hits     []*logrules.Hit
}

// weighed is a cause with everything that speaks for it.
type weighed struct {
	id       string
	sure     etcdops.Confidence
	variant  string
	remedy   logrules.Remedy // of the surest rule; empty: the cause's own
	repaired string          // the release that repairs the defect that it is
	detail   string
	symptom  bool // the surest rule shows only what fails
	evidence []etcdops.Evidence
}

func (x *ranker) cause(id string) *weighed {
	if at := slices.IndexFunc(x.causes, func(c weighed) bool { return c.id == id }); at >= 0 {
		return &x.causes[at]
	}
	return nil
}

// sureOf is the weight of a cause, 0 where nothing speaks for it.
func (x *ranker) sureOf(id string) int {
	if c := x.cause(id); c != nil {
		return c.sure.Weight()
	}
	return 0
}

// add puts evidence to its cause; the surest rule gives words and remedy.
func (x *ranker) add(f finding) {
	c := x.cause(f.cause)
	if c == nil {
		x.causes = append(x.causes, weighed{id: f.cause})
		c = &x.causes[len(x.causes)-1]
	}
	x.findings = append(x.findings, f)
	if f.supersedes(c) {
		c.sure, c.variant, c.remedy, c.repaired, c.detail, c.symptom = f.sure, f.variant, f.remedy, f.repaired, f.detail, f.symptom
		c.evidence = slices.DeleteFunc(c.evidence, f.evidence.IsSame) // two rules read one line
		c.evidence = append([]etcdops.Evidence{f.evidence}, c.evidence...)
	} else if !slices.ContainsFunc(c.evidence, f.evidence.IsSame) {
		c.evidence = append(c.evidence, f.evidence)
	}
	if len(c.evidence) > maxShownLines {
		c.evidence = c.evidence[:maxShownLines]
	}
}

// supersedes reports whether a finding gives its cause words and remedy. Of two that are as sure, a cause goes before a
// symptom, and the one that says what to do goes before the one that does not, or that does not know.
func (f finding) supersedes(c *weighed) bool {
	switch {
	case f.sure != c.sure:
		return f.sure.Weight() > c.sure.Weight()
	case f.symptom != c.symptom:
		return c.symptom
	}
	return f.remedy != "" && (c.remedy == "" || c.remedy == logrules.UnsafeToAct && f.remedy != logrules.UnsafeToAct)
}

// maxShownLines is how many lines are shown for one cause.
const maxShownLines = 6

// addFact adds a cause that no line alone says.
func (x *ranker) addFact(id string, sure etcdops.Confidence, source etcdops.EvidenceSource, text string) {
	x.add(finding{cause: id, sure: sure, evidence: etcdops.Evidence{Source: source, Text: etcdlog.Sanitize(text)}})
}

// found reports whether a rule holds.
func (x *ranker) found(ruleID string) bool {
	return slices.ContainsFunc(x.findings, func(f finding) bool { return f.rule != nil && f.rule.ID == ruleID })
}
