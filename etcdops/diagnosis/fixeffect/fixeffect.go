// Package fixeffect declares what advice does, and decides whether it may be given. The diagnosis and explain each describe
// their Situation, and the same rules judge their texts, commands and actions.
package fixeffect

import (
	"fmt"
	"regexp"
	"strings"
	"sync"

	yaml "go.yaml.in/yaml/v3"

	"github.com/novatui/novatui/assets"
	"github.com/novatui/novatui/assets/msg"
)

// Effect is a set of things that advice does, needs or warns of.
type Effect uint32

// None is the effect of advice that may be given in every situation.
const None Effect = 0

// The effects. assets/rules/effects.yaml says what each one means.
const (
	RestartsEtcd Effect = 1 << iota
	RestartsUnit
	LetsEtcdStart
	StopsEtcd
	StopsAPIServer
	RemovesMember
	ReplacesMember
	ReplacesData
	RegainsQuorum
	InstallsCerts
	NeedsPeers
	NeedsKubeadm
	NeedsKubeadmFiles
	NeedsKubeconfig
	WarnsOfStart
	WarnsOfRejoin
	WarnsOfForce
	ClearsData
	ReliesOnRestart
)

var names = map[string]Effect{
	"unguarded": None, "restarts-etcd": RestartsEtcd, "restarts-unit": RestartsUnit, "lets-etcd-start": LetsEtcdStart,
	"stops-etcd": StopsEtcd, "stops-apiserver": StopsAPIServer, "removes-member": RemovesMember, "replaces-member": ReplacesMember,
	"replaces-data": ReplacesData, "regains-quorum": RegainsQuorum, "installs-certs": InstallsCerts, "needs-peers": NeedsPeers,
	"needs-kubeadm": NeedsKubeadm, "needs-kubeadm-files": NeedsKubeadmFiles, "needs-kubeconfig": NeedsKubeconfig,
	"warns-of-start": WarnsOfStart, "warns-of-rejoin": WarnsOfRejoin, "warns-of-force": WarnsOfForce, "clears-data": ClearsData,
	"relies-on-restart": ReliesOnRestart,
}

// Has reports whether e includes any of the effects in other.
func (e Effect) Has(other Effect) bool { return e&other != None }

// OfTexts returns the effects that some texts have together.
func OfTexts(texts ...msg.Msg) (e Effect) {
	for _, m := range texts {
		e |= load().texts[m.ID]
	}
	return e
}

// OfCommand returns the effects of a shell line.
func OfCommand(line string) (e Effect) {
	for one, pattern := range load().commands {
		if pattern.MatchString(line) {
			e |= one
		}
	}
	return e
}

type declarations struct {
	texts    map[string]Effect
	commands map[Effect]*regexp.Regexp
}

// load parses the declarations when they are first needed. An error is a defect of the build, which the tests find.
var load = sync.OnceValue(func() declarations {
	text, _ := assets.Rules.ReadFile("rules/effects.yaml")
	d, err := parseDeclarations(text)
	if err != nil {
		panic("reading rules/effects.yaml: " + err.Error())
	}
	return d
})

func parseDeclarations(text []byte) (declarations, error) {
	d := declarations{texts: map[string]Effect{}, commands: map[Effect]*regexp.Regexp{}}
	var file map[string]map[string]string
	if err := yaml.Unmarshal(text, &file); err != nil {
		return d, fmt.Errorf("parsing: %w", err)
	}
	for name, entries := range file {
		e, ok := names[name]
		if !ok {
			return d, fmt.Errorf("%s is no effect", name)
		}
		for form, value := range entries {
			if form == "command" {
				d.commands[e] = regexp.MustCompile(value)
				continue
			}
			for word := range strings.FieldsSeq(value) {
				d.texts[strings.Replace(form, "*", word, 1)] |= e
			}
		}
	}
	return d, nil
}
