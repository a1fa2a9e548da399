// Package kuberules knows what the messages of the programs around etcd mean: kubectl, the
// control plane, the kubelet, kubeadm, etcdctl, K3s and RKE2. The rules are data, in
// assets/rules/kubernetes. Package logrules has those for etcd's own log.
package kuberules

import (
	"errors"
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"sync"

	yaml "go.yaml.in/yaml/v3"

	"github.com/novatui/novatui/assets"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/etcdops/logs/logsource"
)

// Rule maps lines to a cause. Of two rules that are equally sure, the earlier one is the better.
//
// A pattern is a list of terms joined by " & ", all of which must hold for one line. A term is a
// list of phrases joined by " | ", one of which the line must contain, in any case. "!" negates a
// term. A term that begins with "@" lists speakers; without one, a pattern reads every speaker
// but etcd and the shell, and "@any" adds etcd. The term "@fatal" asks for a line with which a program exits.
type Rule struct {
	ID         string             `yaml:"id"` // CAUSE or CAUSE/VARIANT
	Confidence etcdops.Confidence `yaml:"confidence"`
	// Symptom marks a consequence, which is the answer only if no cause is found.
	Symptom bool `yaml:"symptom"`
	// Match are the patterns of the evidence; one is enough.
	Match []string `yaml:"match"`
	// With are patterns each of which must match some line.
	With []string `yaml:"with"`
	// Unless are patterns that cancel the rule wherever they match.
	Unless []string `yaml:"unless"`
	// Over are patterns that cancel the rule if they match after the last evidence. They are only for ends that logread does
	// not know: by default, a later success of a line's subject ends it.
	Over []string `yaml:"over"`
	// Values are regular expressions whose named groups are taken from the lines of Match and With.
	Values []string `yaml:"values"`
	// Needs are values without which the rule does not hold.
	Needs []string `yaml:"needs"`
	// Same is a value that the lines of Match and With must share. It becomes the list of all shared ones.
	Same string `yaml:"same"`
	// Alone limits the rule to clusters that are not known to have several members.
	Alone bool `yaml:"alone"`
	// Rancher marks messages that only K3s and RKE2 write.
	Rancher bool `yaml:"rancher"`
	// Overrules are the causes that are dropped as misreadings of the same fault. Its consequences are in
	// rules/causes.yaml.
	Overrules []string `yaml:"overrules"`
	// Fallback limits the rule to lines in which no other rule has found a cause.
	Fallback bool `yaml:"fallback"`
	// General marks a rule that covers many different errors, so that the answer must name the one at hand.
	General bool `yaml:"general"`
	// Mistake marks a fault of the operator's own client, which comes first only if nothing else fails.
	Mistake bool `yaml:"mistake"`
	// Remedy is fix-cause-then-restart if it is not given.
	Remedy logrules.Remedy `yaml:"remedy"`
	// On says where the commands run.
	On Place `yaml:"on"`
	// Commands are keyed by platform, "rancher" (K3s and RKE2) or "any". {name} is a value or a macro.
	Commands map[string][]string `yaml:"commands"`
	// From is the source of the knowledge.
	From string `yaml:"from"`

	values []*regexp.Regexp
}

// Place is the kind of machine on which commands run.
type Place string

// The places.
const (
	AffectedNode Place = "node"
	ControlPlane Place = "control-plane"
	HealthyNode  Place = "healthy"
	EachNode     Place = "each"
	// Client is the shell in which kubectl or etcdctl failed.
	Client Place = "client"
)

// pattern is a compiled pattern.
type pattern struct {
	speakers  []logsource.Speaker
	all       []logrules.Literals // each must meet the line's literals
	none      logrules.Literals
	firstTerm []string
	fatal     bool
}

func (p *pattern) matches(line *lineKind) bool {
	set := &line.phrases
	for i := range p.all {
		if !p.all[i].Meets(set) {
			return false
		}
	}
	return !p.none.Meets(set) && slices.Contains(p.speakers, line.subject) && (line.fatal || !p.fatal)
}

// Rules are the compiled rules.
type Rules struct {
	List     []Rule
	patterns map[string]*pattern
	index    *logrules.Index
	// Phrases are all that the patterns look for, in lower case.
	Phrases []string
}

// Known returns the built-in rules. One that does not parse is a defect of the build that the
// tests find, hence the panic.
var Known = sync.OnceValue(func() *Rules {
	rules, err := load(assets.Rules)
	if err != nil {
		panic("reading the Kubernetes rules: " + err.Error())
	}
	return rules
})

// Rule returns the first rule with an id, which must exist.
func (k *Rules) Rule(id string) *Rule {
	return &k.List[slices.IndexFunc(k.List, func(r Rule) bool { return r.ID == id })]
}

// EtcdPhrases returns phrases of which a line of etcd must contain one to match any pattern, unless it is fatal.
func (k *Rules) EtcdPhrases() []string {
	var phrases []string
	for _, p := range k.patterns {
		if slices.Contains(p.speakers, logsource.Etcd) && !p.fatal {
			phrases = append(phrases, p.firstTerm...)
		}
	}
	slices.Sort(phrases)
	return slices.Compact(phrases)
}

func load(fsys fs.FS) (*Rules, error) {
	files, err := fs.Glob(fsys, "rules/kubernetes/*.yaml")
	if err != nil {
		return nil, fmt.Errorf("listing the rules: %w", err)
	}
	k := &Rules{patterns: map[string]*pattern{}}
	for _, file := range files {
		text, err := fs.ReadFile(fsys, file)
		if err != nil {
			return nil, fmt.Errorf("reading the rules: %w", err)
		}
		var rules []Rule
		decoder := yaml.NewDecoder(strings.NewReader(string(text)))
		decoder.KnownFields(true)
		if err := decoder.Decode(&rules); err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
		k.List = append(k.List, rules...)
	}
	var phrases []string
	for i := range k.List {
		r := &k.List[i]
		if err := r.prepare(); err != nil {
			return nil, fmt.Errorf("rule %s: %w", r.ID, err)
		}
		for _, text := range slices.Concat(r.Match, r.With, r.Unless, r.Over) {
			k.patterns[text] = nil
			for term := range strings.SplitSeq(text, " & ") {
				if !strings.HasPrefix(term, "@") {
					phrases = append(phrases, splitTerm(term)...)
				}
			}
		}
	}
	k.Phrases = slices.Compact(slices.Sorted(slices.Values(phrases)))
	k.index = logrules.NewIndex(&logrules.Rules{}, phrases...)
	for text := range k.patterns {
		if k.patterns[text], err = k.compile(text); err != nil {
			return nil, fmt.Errorf("pattern %q: %w", text, err)
		}
	}
	return k, nil
}

// prepare checks a rule, fills in its defaults and compiles its expressions.
func (r *Rule) prepare() error {
	if r.Remedy == "" {
		r.Remedy = logrules.FixCause
	}
	if r.On == "" {
		r.On = AffectedNode
	}
	switch {
	case len(r.Match) == 0 || r.From == "":
		return errors.New("match or from is missing")
	case !slices.Contains([]etcdops.Confidence{etcdops.Certain, etcdops.Likely, etcdops.Possible}, r.Confidence):
		return fmt.Errorf("unknown confidence %q", r.Confidence)
	case !slices.Contains(logrules.Remedies, r.Remedy) || r.Remedy == logrules.ByQuorum:
		return fmt.Errorf("unknown remedy %q", r.Remedy)
	case r.Remedy == logrules.Rejoin || r.Remedy == logrules.Restore:
		return fmt.Errorf("the remedy %q replaces data, which only etcd's own errors about its files can justify", r.Remedy)
	case !slices.Contains([]Place{AffectedNode, ControlPlane, HealthyNode, EachNode, Client}, r.On):
		return fmt.Errorf("unknown place %q", r.On)
	}
	for _, text := range r.Values {
		re, err := regexp.Compile(text)
		if err != nil {
			return fmt.Errorf("values: %w", err)
		}
		r.values = append(r.values, re)
	}
	return nil
}

func splitTerm(term string) []string {
	return strings.Split(strings.ToLower(strings.TrimLeft(term, "@!")), " | ")
}

func (k *Rules) compile(text string) (*pattern, error) {
	p := &pattern{}
	var negated []string
	for term := range strings.SplitSeq(text, " & ") {
		phrases := splitTerm(term)
		switch {
		case term == "@fatal":
			p.fatal = true
		case term == "@any":
			p.speakers = slices.DeleteFunc(slices.Clone(logsource.All), func(s logsource.Speaker) bool { return s == logsource.Shell })
		case strings.HasPrefix(term, "@"):
			for _, name := range phrases {
				if !slices.Contains(logsource.All, logsource.Speaker(name)) {
					return nil, fmt.Errorf("unknown speaker %q", name)
				}
				p.speakers = append(p.speakers, logsource.Speaker(name))
			}
		case strings.HasPrefix(term, "!"):
			negated = append(negated, phrases...)
		default:
			if p.all = append(p.all, k.index.Set(phrases...)); p.firstTerm == nil {
				p.firstTerm = phrases
			}
		}
	}
	if len(p.all) == 0 {
		return nil, errors.New("it matches every line")
	}
	if p.speakers == nil {
		p.speakers = slices.DeleteFunc(slices.Clone(logsource.All), func(s logsource.Speaker) bool { return s == logsource.Etcd || s == logsource.Shell })
	}
	p.none = k.index.Set(negated...)
	return p, nil
}
