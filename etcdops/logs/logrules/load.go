package logrules

import (
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"sync"

	yaml "go.yaml.in/yaml/v3"

	"github.com/novatui/novatui/assets"
	"github.com/novatui/novatui/etcdops"
)

// Rules is everything that assets/rules holds.
type Rules struct {
	Causes map[string]Cause // by id
	List   []Rule
	order  []string // the ids of causes as the file lists them, roots first
}

// Rank is the place of a cause in rules/causes.yaml, where roots stand before what usually
// follows from them.
func (k *Rules) Rank(cause string) int {
	if at := slices.Index(k.order, cause); at >= 0 {
		return at
	}
	return len(k.order)
}

// Literals lists what a raw line must have one of, in lower case, to be evidence for any rule.
func (k *Rules) Literals() []string {
	var list []string
	seen := map[string]bool{}
	for _, r := range k.List {
		for _, m := range r.Match {
			for _, s := range m.Needs() {
				if s = literalOf(s); !seen[s] {
					seen[s] = true
					list = append(list, s)
				}
			}
		}
	}
	return list
}

// Known returns the rules that the program has, and parses them when they are first needed.
// A rule that does not parse is a defect of the build that the tests find, hence the panic.
var Known = sync.OnceValue(func() *Rules {
	k, err := read(assets.Rules)
	if err != nil {
		panic("reading the diagnosis rules: " + err.Error())
	}
	return k
})

// read reads the folder rules of a file system, and refuses unknown keys, causes and
// conditions.
func read(fsys fs.FS) (*Rules, error) {
	k := &Rules{Causes: map[string]Cause{}}
	var causes []declaredCause
	if err := readYAML(fsys, "rules/causes.yaml", &causes); err != nil {
		return nil, err
	}
	for _, c := range causes {
		c.Explains = listConsequences(c, causes)
		k.Causes[c.ID] = c.Cause
		k.order = append(k.order, c.ID)
	}
	for _, c := range causes {
		for _, id := range c.Explains {
			if _, ok := k.Causes[id]; !ok {
				return nil, fmt.Errorf("cause %s explains %s, which is no cause", c.ID, id)
			}
		}
	}
	files, err := fs.Glob(fsys, "rules/*.yaml")
	if err != nil {
		return nil, fmt.Errorf("listing the rules: %w", err)
	}
	seen := map[string]bool{}
	for _, file := range files {
		if file == "rules/causes.yaml" || file == "rules/effects.yaml" {
			continue
		}
		var rules []Rule
		if err := readYAML(fsys, file, &rules); err != nil {
			return nil, err
		}
		for _, r := range rules {
			openEnds(r.Unless)
			if err := k.check(&r); err != nil {
				return nil, fmt.Errorf("%s: rule %s: %w", file, r.ID, err)
			}
			if seen[r.ID] {
				return nil, fmt.Errorf("%s: rule %s stands twice", file, r.ID)
			}
			seen[r.ID] = true
			k.List = append(k.List, r)
		}
	}
	return k, nil
}

// declaredCause is an entry of rules/causes.yaml.
type declaredCause struct {
	Cause   `yaml:",inline"`
	Symptom bool `yaml:"symptom"`
}

// listConsequences returns what a cause explains, and the symptoms that follow from its symptoms. A chain then holds
// although the evidence lacks one of its links.
func listConsequences(c declaredCause, causes []declaredCause) []string {
	findSymptom := func(id string) int {
		return slices.IndexFunc(causes, func(o declaredCause) bool { return o.ID == id && o.Symptom })
	}
	list := slices.Clone(c.Explains)
	for i := 0; i < len(list); i++ {
		at := findSymptom(list[i])
		if at < 0 {
			continue
		}
		for _, id := range causes[at].Explains {
			if id != c.ID && findSymptom(id) >= 0 && !slices.Contains(list, id) {
				list = append(list, id)
			}
		}
	}
	return list
}

// openEnds lets what takes evidence away be said with any words behind it: too little evidence
// does less harm than too much.
func openEnds(matchers []Matcher) {
	for _, m := range matchers {
		for _, list := range []oneOrMore{m.Text, m.Msg, m.Error} {
			for i, s := range list {
				list[i] = strings.TrimSuffix(s, more) + more
			}
		}
	}
}

func (k *Rules) check(r *Rule) error {
	var ok bool
	if r.Cause, _, ok = strings.Cut(r.ID, "/"); !ok {
		return fmt.Errorf("its id is not CAUSE/WHAT")
	}
	if _, ok := k.Causes[r.Cause]; !ok {
		return fmt.Errorf("%s is no cause", r.Cause)
	}
	if len(r.Match) == 0 || r.From == "" {
		return fmt.Errorf("it matches nothing or does not say where the knowledge is from")
	}
	switch r.Confidence {
	case etcdops.Certain, etcdops.Likely, etcdops.Possible:
	default:
		return fmt.Errorf("confidence %q", r.Confidence)
	}
	if r.Blames != "" && r.Blames != "remote" {
		return fmt.Errorf("blames %q", r.Blames)
	}
	if r.Remedy != "" && !slices.Contains(Remedies, r.Remedy) {
		return fmt.Errorf("remedy %q", r.Remedy)
	}
	for _, in := range r.In {
		if !slices.Contains(sources, in) {
			return fmt.Errorf("source %q", in)
		}
	}
	for _, c := range slices.Concat(r.When, r.Not, r.Past) {
		if !slices.Contains(Conditions, c) {
			return fmt.Errorf("condition %q is unknown", c)
		}
	}
	if err := r.checkReleases(); err != nil {
		return err
	}
	return r.checkMatchers()
}

func (r *Rule) checkReleases() error {
	if r.Defect != "" && (!r.Defect.Known() || len(r.Versions) > 0) {
		return fmt.Errorf("defect %q is unknown, or stands beside versions", r.Defect)
	}
	for _, v := range r.Versions {
		if _, err := parseVersions(v); err != nil {
			return err
		}
	}
	return nil
}

func (r *Rule) checkMatchers() error {
	if r.Compare != "" && comparisons[r.Compare] == nil {
		return fmt.Errorf("no comparison is called %q", r.Compare)
	}
	for _, m := range slices.Concat(r.Match, r.With, r.Unless) {
		for _, name := range m.Is {
			if lineTests[name] == nil {
				return fmt.Errorf("no test of lines is called %q", name)
			}
		}
		if len(m.Needs()) == 0 {
			return fmt.Errorf("a matcher without text, msg or error reads every line")
		}
	}
	return nil
}

// UnmarshalYAML accepts a string or a list of strings.
func (a *oneOrMore) UnmarshalYAML(n *yaml.Node) error {
	var list []string
	if n.Kind == yaml.ScalarNode {
		list = []string{n.Value}
	} else if err := n.Decode(&list); err != nil {
		return fmt.Errorf("a string or a list of strings: %w", err)
	}
	for _, s := range list {
		*a = append(*a, strings.ToLower(s))
	}
	return nil
}

func readYAML(fsys fs.FS, path string, into any) error {
	f, err := fsys.Open(path)
	if err != nil {
		return fmt.Errorf("opening a rule file: %w", err)
	}
	defer func() { _ = f.Close() }()
	d := yaml.NewDecoder(f)
	d.KnownFields(true)
	if err := d.Decode(into); err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	return nil
}
