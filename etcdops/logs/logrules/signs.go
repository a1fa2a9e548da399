package logrules

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops/logs/logsource"
)

// Sign is the ID of a rule in assets/rules/signs.yaml, which says what each one means.
type Sign string

// The signs.
const (
	Complaint Sign = "complaint"
	Hint      Sign = "hint"
	Routine   Sign = "routine"

	UnknownFlag        Sign = "unknown-flag"
	Farewell           Sign = "farewell"
	NotPublished       Sign = "not-published"
	NoBootstrapData    Sign = "no-bootstrap-data"
	BoltCorrupt        Sign = "bolt-corrupt"
	KubeletGivesUp     Sign = "kubelet-gives-up"
	KubeletCertInvalid Sign = "kubelet-cert-invalid"
	SandboxFailed      Sign = "sandbox-failed"
	ImageNotPulled     Sign = "image-not-pulled"
	ContainerBlocked   Sign = "container-blocked"
	Forbidden          Sign = "forbidden"
	APIRejects         Sign = "api-rejects"
	DependencyAway     Sign = "dependency-away"
)

// In reports whether a line, or a part of one, shows the sign.
func (s Sign) In(text string) bool {
	return For(Signs).Rule(string(s)).Matches(NewText(logsource.Unknown, text))
}

// Value returns one of the sign's values in a line, or "".
func (s Sign) Value(name, text string) string { return For(Signs).Rule(string(s)).Value(name, text) }

// expandSigns replaces each $ID in a pattern with the phrases of that sign, whose values the rule then has too.
func (ld *loader) expandSigns(p placedPattern) (err error) {
	lists := []*phrases{&p.Line, &p.Not, &p.Text, &p.Msg, &p.Error}
	for i := range p.And {
		lists = append(lists, &p.And[i])
	}
	for _, list := range lists {
		if *list, err = ld.expand(*list, p.rule); err != nil {
			return err
		}
	}
	return nil
}

func (ld *loader) expand(list phrases, of *Rule) (expanded phrases, err error) {
	for _, phrase := range list {
		id, isSign := strings.CutPrefix(phrase, "$")
		if !isSign {
			expanded = append(expanded, phrase)
			continue
		}
		at := slices.IndexFunc(ld.signs, func(r *Rule) bool { return r.ID == id && r.isPlainList() })
		if at < 0 {
			return nil, fmt.Errorf("%s is no sign that consists of one list of phrases", phrase)
		}
		expanded = append(expanded, ld.signs[at].Match[0].Line...)
		of.values = append(of.values, ld.signs[at].values...)
	}
	return expanded, nil
}

func (r *Rule) isPlainList() bool {
	return len(r.Match) == 1 && reflect.DeepEqual(r.Match[0], Pattern{Line: r.Match[0].Line})
}
