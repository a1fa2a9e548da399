package logrules

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strings"

	yaml "go.yaml.in/yaml/v3"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/logs/logsource"
)

// loader reads the rules of one scope, and refuses unknown keys, causes and conditions.
type loader struct {
	scope Scope
	known *Catalog
	signs []*Rule
	rules []*Rule
}

func readSet(fsys fs.FS, scope Scope, known *Catalog, signs []*Rule) (*Set, error) {
	files, err := fs.Glob(fsys, "rules/"+string(scope)+"/*.yaml")
	if err != nil {
		return nil, fmt.Errorf("listing the rules: %w", err)
	}
	if len(files) == 0 {
		files = []string{"rules/" + string(scope) + ".yaml"}
	}
	ld := loader{scope: scope, known: known, signs: signs}
	for _, file := range files {
		var rules []*Rule
		if err := readYAML(fsys, file, &rules); err != nil {
			return nil, err
		}
		for _, r := range rules {
			if err := ld.add(r); err != nil {
				return nil, fmt.Errorf("%s: rule %s: %w", file, r.ID, err)
			}
		}
	}
	return newSet(ld.rules), nil
}

// add fills in the defaults of a rule, checks it and compiles it.
func (ld *loader) add(r *Rule) error {
	if ld.scope.findsCauses() {
		r.Cause, _, _ = strings.Cut(r.ID, "/")
	}
	if r.On = cmp.Or(r.On, AffectedNode); ld.scope == Kubernetes {
		r.Remedy = cmp.Or(r.Remedy, FixCause)
	}
	if err := cmp.Or(ld.checkScope(r), r.checkNames(), r.checkReleases()); err != nil {
		return err
	}
	for _, p := range r.listPatterns() {
		if err := ld.prepare(p); err != nil {
			return err
		}
	}
	for _, text := range r.Values {
		re, err := regexp.Compile(text)
		if err != nil {
			return fmt.Errorf("values: %w", err)
		}
		r.values = append(r.values, re)
	}
	ld.rules = append(ld.rules, r)
	return nil
}

// checkScope refuses what the rule's scope does not allow. Rules for Kubernetes share an ID to share its texts.
func (ld *loader) checkScope(r *Rule) error {
	_, isCause := ld.known.Causes[r.Cause]
	switch {
	case len(r.Match) == 0:
		return errors.New("it matches nothing")
	case ld.scope != Kubernetes && slices.ContainsFunc(ld.rules, func(o *Rule) bool { return o.ID == r.ID }):
		return errors.New("it stands twice")
	case ld.scope != Etcd && slices.Contains([]Remedy{Rejoin, Restore, ByQuorum}, r.Remedy):
		return fmt.Errorf("the remedy %q replaces data, which only etcd's own errors about its files can justify", r.Remedy)
	case !ld.scope.findsCauses():
		if len(r.listPatterns()) > len(r.Match) {
			return errors.New("with, unless and over need other lines, and this scope has only one")
		}
		return nil
	case r.From == "":
		return errors.New("it does not say where the knowledge is from")
	case !slices.Contains([]etcdops.Confidence{etcdops.Certain, etcdops.Likely, etcdops.Possible}, r.Confidence):
		return fmt.Errorf("confidence %q", r.Confidence)
	case ld.scope == Etcd && r.ID == r.Cause:
		return errors.New("its id is not CAUSE/WHAT")
	case ld.scope == Etcd && !isCause:
		return fmt.Errorf("%s is no cause", r.Cause)
	}
	return nil
}

func (r *Rule) checkNames() error {
	if r.Compare != "" && comparisons[r.Compare] == nil {
		return fmt.Errorf("no comparison is called %q", r.Compare)
	}
	return cmp.Or(
		checkAmong("blames", []string{"", "remote"}, r.Blames),
		checkAmong("remedy", append([]Remedy{""}, Remedies...), r.Remedy),
		checkAmong("place", []Place{AffectedNode, ControlPlane, HealthyNode, EachNode, Client}, r.On),
		checkAmong("proof", []Proof{"", Final, Indirect, Answer}, r.Proof),
		checkAmong("source", []etcdops.EvidenceSource{etcdops.FromLog, etcdops.FromPeers, etcdops.FromEtcdctl, etcdops.FromUnit}, r.In...),
		checkAmong("condition", Conditions, slices.Concat(r.When, r.Not, r.Past)...),
	)
}

func checkAmong[T ~string](what string, known []T, given ...T) error {
	for _, name := range given {
		if !slices.Contains(known, name) {
			return fmt.Errorf("unknown %s %q", what, name)
		}
	}
	return nil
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

// prepare checks a pattern, and spells out its programs.
func (ld *loader) prepare(p placedPattern) error {
	if err := ld.expandSigns(p); err != nil {
		return err
	}
	for _, name := range p.Is {
		if lineTests[name] == nil {
			return fmt.Errorf("no test of lines is called %q", name)
		}
	}
	if len(p.Needs()) == 0 && (ld.scope.findsCauses() || len(p.Regexp)+len(p.Package) == 0) {
		return errors.New("a pattern without line, text, msg or error reads every line")
	}
	if p.role == asDenial {
		p.openEnds()
	}
	switch {
	case slices.Equal(p.Program, phrases{"any"}):
		p.Program = listProgramsBut(logsource.Shell)
	case len(p.Program) == 0 && (ld.scope == Kubernetes || ld.scope == Topics):
		p.Program = listProgramsBut(logsource.Shell, logsource.Etcd)
	}
	return checkAmong("program", listProgramsBut(), p.Program...)
}

func listProgramsBut(except ...logsource.Speaker) []string {
	list := make([]string, 0, len(logsource.All))
	for _, s := range logsource.All {
		if !slices.Contains(except, s) {
			list = append(list, string(s))
		}
	}
	return list
}

// openEnds lets what takes evidence away be said with any words behind it: too little evidence
// does less harm than too much.
func (p *Pattern) openEnds() {
	for _, list := range []phrases{p.Text, p.Msg, p.Error} {
		for i, s := range list {
			list[i] = strings.TrimSuffix(s, more) + more
		}
	}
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
