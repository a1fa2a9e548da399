package logrules

import (
	"fmt"
	"io/fs"
	"slices"
	"sync"

	"github.com/novatui/novatui/assets"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
)

// Cause is what is known of a cause, whatever led to it (rules/causes.yaml).
type Cause struct {
	ID string `yaml:"id"`
	// Data says that the cause is broken, lost or foreign data of this member.
	Data bool `yaml:"data"`
	// Outside says that the cause lies outside the data: a rejoin or a restore would not
	// help.
	Outside bool `yaml:"outside"`
	// SparesData says that a member that is down for this cause alone still has whole data.
	SparesData bool `yaml:"spares_data"`
	// RejoinFixes says that a rejoin writes anew what is wrong, so that an open cause of
	// this kind does not forbid it.
	RejoinFixes bool `yaml:"rejoin_fixes"`
	// Explains are the causes that are often only a consequence of this one, with the symptoms
	// that follow from its symptoms.
	Explains []string `yaml:"explains"`
	// Remedy is what helps against the cause, as far as texts alone can tell. The causes of the
	// programs around etcd have none, and no advice: they are listed for what they explain.
	Remedy Remedy `yaml:"remedy"`
	// Do and DoNot are the names of the advice, whose texts are diagnosis.do.NAME and
	// diagnosis.dont.NAME.
	Do    []string `yaml:"do"`
	DoNot []string `yaml:"do_not"`
	// Variants have their own advice where the cause's would be wrong.
	Variants map[string]Advice `yaml:"variants"`
}

// Advice is what to do and what not to do, by the names that Cause has for it.
type Advice struct {
	Do    []string `yaml:"do"`
	DoNot []string `yaml:"do_not"`
}

// Describe returns a cause of this kind with its texts, or with those of a variant that has its own.
// args gives the arguments of each text, by its id.
func (c Cause) Describe(variant string, args func(id string) []any) etcdops.Cause {
	id := "diagnosis." + c.ID
	if variant != "" {
		id += "." + variant
	}
	how, ok := c.Variants[variant]
	if !ok {
		how = Advice{Do: c.Do, DoNot: c.DoNot}
	}
	w := etcdops.Cause{ID: c.ID, Title: msg.M(id + ".title"), Why: msg.M(id+".why", args(id+".why")...)}
	for _, name := range how.Do {
		w.Do = append(w.Do, msg.M("diagnosis.do."+name, args("diagnosis.do."+name)...))
	}
	for _, name := range how.DoNot {
		w.DoNot = append(w.DoNot, msg.M("diagnosis.dont."+name, args("diagnosis.dont."+name)...))
	}
	return w
}

// Remedy is what helps against a cause.
type Remedy string

// The remedies.
const (
	Restart     Remedy = "restart"
	Rejoin      Remedy = "rejoin"
	Restore     Remedy = "restore"
	FixCause    Remedy = "fix-cause-then-restart"
	Wait        Remedy = "wait"
	None        Remedy = "none"
	UnsafeToAct Remedy = "unsafe-to-act" // the evidence does not allow a choice
	// ByQuorum stands in the rules where quorum decides between the others. It is no answer.
	ByQuorum Remedy = "data"
)

// Remedies are all remedies that the rules may name.
var Remedies = []Remedy{Restart, Rejoin, Restore, FixCause, Wait, None, UnsafeToAct, ByQuorum}

// Catalog is the causes that assets/rules/causes.yaml lists.
type Catalog struct {
	Causes map[string]Cause // by id
	order  []string         // the ids as the file lists them, roots first
}

// Rank is the place of a cause in rules/causes.yaml, where roots stand before what usually
// follows from them.
func (k *Catalog) Rank(cause string) int {
	if at := slices.Index(k.order, cause); at >= 0 {
		return at
	}
	return len(k.order)
}

// Known returns the causes, and reads them when they are first needed.
var Known = sync.OnceValue(func() *Catalog { return must(readCatalog(assets.Rules)) })

func readCatalog(fsys fs.FS) (*Catalog, error) {
	k := &Catalog{Causes: map[string]Cause{}}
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
