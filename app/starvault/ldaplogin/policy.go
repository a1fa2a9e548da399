package ldaplogin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/hashicorp/hcl"
	"github.com/hashicorp/hcl/hcl/ast"

	"github.com/novatui/novatui/assets/msg"
)

const (
	defaultPolicy = "default"
	maxPolicySize = 256 << 10
	maxRules      = 100_000
)

var errBadPolicy = errors.New("not an ACL policy")

// rule is a path of an ACL policy.
type rule struct {
	policy, pattern string
	capabilities    []string
}

// parsePolicy reads a policy in HCL or JSON, with the parser that Vault uses.
func parsePolicy(name, text string) (rules []rule, err error) {
	defer func() {
		if recover() != nil { // the library panics on some invalid literals
			rules, err = nil, errBadPolicy
		}
	}()
	if len(text) > maxPolicySize {
		return nil, errBadPolicy
	}
	file, err := hcl.Parse(text)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errBadPolicy, err)
	}
	list, ok := file.Node.(*ast.ObjectList)
	if !ok {
		return nil, errBadPolicy
	}
	for _, item := range list.Filter("path").Items {
		var body struct {
			Capabilities []string
			Policy       string // the older syntax
		}
		if len(item.Keys) == 0 || hcl.DecodeObject(&body, item.Val) != nil {
			return nil, errBadPolicy
		}
		if body.Policy != "" { // every level includes read, and deny overrides it
			body.Capabilities = append(body.Capabilities, body.Policy, "read")
		}
		rules = append(rules, rule{name, strings.TrimPrefix(fmt.Sprint(item.Keys[0].Token.Value()), "/"), body.Capabilities})
	}
	return rules, nil
}

// matches treats + as any one segment, and a final * as any rest.
func (r rule) matches(path string) bool {
	pattern, isPrefix := strings.CutSuffix(r.pattern, "*")
	parts, segments := strings.Split(pattern, "/"), strings.Split(path, "/")
	for i := range min(len(parts), len(segments)) {
		if parts[i] == "+" {
			parts[i] = segments[i]
		}
	}
	pattern = strings.Join(parts, "/")
	return pattern == path || isPrefix && strings.HasPrefix(path, pattern)
}

// comparePriority orders the rules that match one path as Vault does.
func comparePriority(a, b rule) int {
	rank := func(p string) []int {
		return []int{strings.IndexAny(p+"*", "+*"), -strings.Count(p, "*"), -strings.Count(p, "+"), len(p)}
	}
	return cmp.Or(slices.Compare(rank(a.pattern), rank(b.pattern)), strings.Compare(a.pattern, b.pattern))
}

// selectRules returns the rules that decide about a provider's authorize endpoint: those with the best pattern.
func selectRules(rules []rule, provider string) []rule {
	rules = slices.DeleteFunc(slices.Clone(rules), func(r rule) bool { return !r.matches(locateAuthorize(provider)) })
	if len(rules) == 0 {
		return nil
	}
	best := slices.MaxFunc(rules, comparePriority)
	return slices.DeleteFunc(rules, func(r rule) bool { return r.pattern != best.pattern })
}

func locateAuthorize(provider string) string {
	return "identity/oidc/provider/" + provider + "/authorize"
}

func grants(rules []rule, capability string) bool {
	var all []string
	for _, r := range rules {
		all = append(all, r.capabilities...)
	}
	return slices.Contains(all, capability) && !slices.Contains(all, "deny")
}

// listAuthorized returns the providers whose authorize endpoint the user's token may read.
func (v *vaultCheck) listAuthorized(ctx context.Context, providers []string) []string {
	a := &v.access
	for i, name := range a.listPolicies() {
		var rules []rule
		text, err := readData[struct{ Policy string }](ctx, v.mount, "sys/policies/acl/"+url.PathEscape(name))
		if err == nil {
			rules, err = parsePolicy(name, text.Policy)
		}
		if a.rules = append(a.rules, rules...); err != nil || i >= maxGroups || len(a.rules) > maxRules {
			v.out.note(msg.M("ldap.note.policy-unread", "name", name))
			if a.rules, a.rulesUnknown = nil, true; slices.Contains(a.listPolicies(), defaultPolicy) {
				return providers // as that policy is shipped
			}
			return nil
		}
	}
	return slices.DeleteFunc(slices.Clone(providers), func(name string) bool { return !grants(selectRules(a.rules, name), "read") })
}

// explainUnauthorized names why the user's token may ask none of the providers.
func (v *vaultCheck) explainUnauthorized(providers []string) finding {
	a := v.access
	hasTemplate := slices.ContainsFunc(a.rules, func(r rule) bool { return strings.Contains(r.pattern, "{{") })
	f := finding{id: "authorize-denied", args: []any{"path", locateAuthorize(providers[0])}, likely: a.rulesUnknown || hasTemplate || v.directory.viewDiffers}
	for _, name := range providers {
		rules := selectRules(a.rules, name)
		f.likely = f.likely || grants(rules, "update") // a browser reads, but another client may post
		for _, r := range rules {
			f.evidence = append(f.evidence, fmt.Sprintf("%s: path %q %v", r.policy, r.pattern, r.capabilities))
		}
	}
	if !slices.Contains(a.listPolicies(), defaultPolicy) {
		f.id = "no-default-policy"
	}
	return f
}
