package auditlog

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/internal/text/textfile"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// Coverage says whether the audit policy logs the requests that were searched for.
type Coverage string

// The coverages.
const (
	Logged        Coverage = "logged"
	MayOmit       Coverage = "may-omit"
	Omitted       Coverage = "omitted"
	PolicyUnknown Coverage = "unknown"
)

type policy struct {
	Kind  string
	Rules []rule
}

type rule struct {
	Level                                                 string
	Users, UserGroups, Verbs, Namespaces, NonResourceURLs []string
	Resources                                             []ruleResources
}

type ruleResources struct {
	Group                    string
	Resources, ResourceNames []string
}

// match is the answer to a question that the available facts may not settle.
type match int

const (
	no match = iota
	maybe
	yes
)

func matchIf(condition bool) match {
	if condition {
		return yes
	}
	return no
}

func readCoverage(ctx context.Context, conn remote.Conn, file string, f filter) Coverage {
	if script.CheckPath(file) != nil {
		return PolicyUnknown
	}
	command := remote.Command{Argv: []string{"head", "-c", strconv.Itoa(remote.DefaultMaxOutput + 1), file}, Effect: remote.Read, Timeout: configTimeout}
	result, err := conn.Run(ctx, command, remote.Streams{})
	if err != nil || result.Exit != 0 || result.Truncated {
		return PolicyUnknown
	}
	return evaluatePolicy(result.Stdout, f.target, f.topic)
}

// evaluatePolicy returns the coverage of a topic's requests for target, or for any object if target is zero.
func evaluatePolicy(content []byte, target kubeobject.Object, topic Topic) Coverage {
	var p policy
	if yaml.Unmarshal(textfile.Decode(content), &p) != nil || p.Kind != "Policy" {
		return PolicyUnknown
	}
	var logs, omits bool
	for _, verb := range topic.listVerbs() {
		settled := false
		for _, r := range p.Rules { // the first rule that matches decides
			m := r.matchRequest(verb, target)
			if m != no {
				logs, omits = logs || r.Level != "None", omits || r.Level == "None"
			}
			if settled = m == yes; settled {
				break
			}
		}
		omits = omits || !settled
	}
	switch {
	case !logs:
		return Omitted
	case omits:
		return MayOmit
	}
	return Logged
}

func (r rule) matchRequest(verb string, target kubeobject.Object) match {
	if len(r.NonResourceURLs) > 0 || len(r.Verbs) > 0 && !slices.Contains(r.Verbs, verb) {
		return no
	}
	m := yes
	if len(r.Users)+len(r.UserGroups) > 0 {
		m = maybe
	}
	switch {
	case len(r.Namespaces) == 0:
	case target.Namespace == "":
		m = maybe
	case !slices.Contains(r.Namespaces, target.Namespace):
		return no
	}
	if len(r.Resources) == 0 {
		return m
	}
	best := no
	for _, resources := range r.Resources {
		best = max(best, resources.matchObject(target))
	}
	return min(m, best)
}

func (r ruleResources) matchObject(target kubeobject.Object) match {
	if target.Kind == "" {
		return maybe
	}
	if len(r.ResourceNames) > 0 && target.Name == "" {
		r.ResourceNames = nil
		return min(maybe, r.matchObject(target))
	}
	if len(r.ResourceNames) > 0 && !slices.Contains(r.ResourceNames, target.Name) {
		return no
	}
	all := len(r.Resources) == 0 || slices.Contains(r.Resources, "*")
	if _, group, resource, ok := kubeobject.FindBuiltIn(target.Kind); ok {
		return matchIf((r.Group == group || r.Group == "*") && (all || slices.Contains(r.Resources, resource)))
	}
	_, group, qualified := strings.Cut(target.Kind, ".")
	named := all || slices.ContainsFunc(r.Resources, func(resource string) bool {
		return kubeobject.Object{Kind: resource + "." + group}.Is(target.Kind)
	})
	switch {
	case !named || r.Group == "":
		return no
	case !qualified && r.Group != "*":
		return maybe
	}
	return matchIf(r.Group == group || r.Group == "*")
}
