package logrules

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
)

// TestRulesAreWhole: every cause has its words in every language, and every
// id of the contract's list is a cause.
func TestRulesAreWhole(t *testing.T) {
	k := Known()
	for _, id := range strings.Fields(`db-corrupt wal-corrupt snap-missing data-inconsistent raft-lost-log removed-member
		cluster-id-mismatch already-bootstrapped initial-cluster-mismatch cert-expired cert-bad nospace-alarm disk-full
		slow-disk oom-killed host-crash stopped-by-supervisor port-in-use listen-addr-absent dns network-partition
		permission fd-limit lock-held clock-skew quorum-lost no-quorum-safe-guard version-mismatch known-bug
		learner-behind bad-config snapshot-file-bad data-dir-exists healthy unknown`) {
		if _, ok := k.Causes[id]; !ok {
			t.Errorf("%s is no cause", id)
		}
	}
	var ids []string
	for id, kd := range k.Causes {
		if kd.Remedy == "" {
			continue // Its texts are those of the Kubernetes rules.
		}
		ids = append(ids, id+".title", id+".said", id+".why")
		for _, how := range append(slices.Collect(maps.Values(kd.Variants)), Advice{Do: kd.Do, DoNot: kd.DoNot}) {
			for _, do := range how.Do {
				ids = append(ids, "do."+do)
			}
			for _, do := range how.DoNot {
				ids = append(ids, "dont."+do)
			}
		}
		if kd.Data && kd.Outside {
			t.Errorf("%s is of the data and outside", id)
		}
	}
	for _, r := range For(Etcd).List {
		if r.Variant != "" {
			ids = append(ids, r.Cause+"."+r.Variant+".title", r.Cause+"."+r.Variant+".said", r.Cause+"."+r.Variant+".why")
		}
		if k.Causes[r.Cause].Data && r.Confidence == etcdops.Certain && !r.Last && r.Cause != "removed-member" {
			t.Errorf("rule %s speaks against data for certain, but not only when the process ended over it", r.ID)
		}
	}
	for _, lang := range msg.Languages {
		p := msg.New(lang)
		for _, id := range ids {
			if s := p.T("diagnosis."+id, "node", "n", "member", "m", "detail", "d"); strings.HasPrefix(s, "diagnosis.") {
				t.Errorf("%s: %s has no text", lang, id)
			}
		}
	}
}

func TestRulesAreChecked(t *testing.T) {
	causes := `[{id: a, explains: [b]}, {id: b}]`
	for _, c := range []struct{ causes, rules, want string }{
		{causes, `[{id: a/x, confidence: certain, from: f, match: [{msg: m}]}]`, ""},
		{`[{id: a, explains: [c]}]`, `[]`, "which is no cause"},
		{causes, `[{id: a, confidence: certain, from: f, match: [{msg: m}]}]`, "not CAUSE/WHAT"},
		{causes, `[{id: z/x, confidence: certain, from: f, match: [{msg: m}]}]`, "no cause"},
		{causes, `[{id: a/x, confidence: sure, from: f, match: [{msg: m}]}]`, "confidence"},
		{causes, `[{id: a/x, confidence: certain, match: [{msg: m}]}]`, "where the knowledge is from"},
		{causes, `[{id: a/x, confidence: certain, from: f, match: []}]`, "matches nothing"},
		{causes, `[{id: a/x, confidence: certain, from: f, match: [{msg: m}], defect: none-such}]`, "defect"},
		{causes, `[{id: a/x, confidence: certain, from: f, match: [{massage: m}]}]`, "massage"},
		{causes, `[{id: a/x, confidence: certain, from: f, match: [{msg: m}], when: [never]}]`, "condition"},
		{causes, `[{id: a/x, confidence: certain, from: f, match: [{msg: m}], compare: none}]`, "no comparison"},
		{causes, `[{id: a/x, confidence: certain, from: f, match: [{msg: m}]}, {id: a/x, confidence: certain, from: f, match: [{msg: m}]}]`, "twice"},
	} {
		err := loadRules(Etcd, c.causes, c.rules)
		switch {
		case c.want == "" && err != nil:
			t.Errorf("%s: %v", c.rules, err)
		case c.want != "" && (err == nil || !strings.Contains(err.Error(), c.want)):
			t.Errorf("%s %s: got %v, want %q", c.causes, c.rules, err, c.want)
		}
	}
}

func loadRules(scope Scope, causes, rules string) error {
	fsys := fstest.MapFS{"rules/causes.yaml": {Data: []byte(causes)}, "rules/" + string(scope) + ".yaml": {Data: []byte(rules)}}
	known, err := readCatalog(fsys)
	if err == nil {
		_, err = readSet(fsys, scope, known, For(Signs).List)
	}
	return err
}

func TestBadRulesOfOtherScopesAreRefused(t *testing.T) {
	const sound = `confidence: certain, from: f, `
	for _, c := range []struct {
		scope      Scope
		rule, want string
	}{
		{Kubernetes, `confidence: sure, from: f, match: [{line: m}]`, "confidence"},
		{Kubernetes, `confidence: certain, match: [{line: m}]`, "where the knowledge is from"},
		{Kubernetes, sound + `match: [{program: nobody, line: m}]`, "unknown program"},
		{Kubernetes, sound + `match: [{not: m}]`, "every line"},
		{Kubernetes, sound + `match: [{regexp: [m]}]`, "every line"},
		{Kubernetes, sound + `match: [{line: m}], remedy: x`, "remedy"},
		{Kubernetes, sound + `match: [{line: m}], remedy: rejoin`, "replaces data"},
		{Kubernetes, sound + `match: [{line: m}], remedy: restore`, "replaces data"},
		{Kubernetes, sound + `match: [{line: m}], on: x`, "place"},
		{Kubernetes, sound + `match: [{line: m}], values: [(]`, "values"},
		{Errors, `match: [{line: $nothing}]`, "no sign"},
		{Errors, `match: [{line: $hint}]`, "one list of phrases"},
		{Successes, `match: [{line: m}], proof: x`, "proof"},
		{Errors, `match: [{regexp: [(]}]`, "missing closing"},
		{Errors, `match: [{line: m}], unless: [{line: n}]`, "only one"},
		{Errors, `match: [{line: m}], remedy: rejoin`, "replaces data"},
	} {
		if err := loadRules(c.scope, `[]`, "[{id: a, "+c.rule+"}]"); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want %q", c.rule, err, c.want)
		}
	}
}

// TestSaidOfSeveral: what is said of one member has words for several, unless it fits
// them as it is or is never said of a member.
func TestSaidOfSeveral(t *testing.T) {
	of1 := regexp.MustCompile(`\b(it|its)\b`)
	p := msg.New("en")
	for id := range Known().Causes {
		variants := []string{""}
		for _, r := range For(Etcd).List {
			if r.Cause == id && r.Variant != "" {
				variants = append(variants, "."+r.Variant)
			}
		}
		for _, variant := range variants {
			if said := "diagnosis." + id + variant; of1.MatchString(p.T(said+".said")) && !msg.Known(said+".they") {
				t.Errorf("%s: %q has no words for several members", said, p.T(said+".said"))
			}
		}
	}
}
