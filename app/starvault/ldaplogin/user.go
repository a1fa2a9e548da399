package ldaplogin

import (
	"context"
	"slices"
	"strings"

	"github.com/go-ldap/ldap/v3"

	"github.com/novatui/novatui/assets/msg"
)

// nameAttrs are the attributes in which directories keep a login name.
var nameAttrs = []string{"sAMAccountName", "uid", "userPrincipalName", "mail", "cn"}

func (c *checker) buildUserQuery(user string) (query, error) {
	q := query{base: c.Config.UserDN, attrs: []string{c.Config.UserAttr}}
	var err error
	switch {
	case c.Config.searchesForUser():
		q.filter, err = c.Config.renderUserFilter(user)
	case c.Config.UPNDomain != "":
		q.filter = "(userPrincipalName=" + ldap.EscapeFilter(user+"@"+c.Config.UPNDomain) + ")"
	default:
		q.base, q.filter, q.baseOnly = c.Config.buildUserDN(user), anyEntry, true
	}
	return q, err
}

// findUser finds the one entry as which Vault would bind.
func (c *checker) findUser(ctx context.Context) bool {
	q, err := c.buildUserQuery(c.User)
	if err != nil {
		return c.failTemplate("userfilter", err)
	}
	entries, err := c.search(ctx, q)
	code := resultCode(err)
	switch {
	case len(entries) > 1 || code == ldap.LDAPResultSizeLimitExceeded:
		return c.fail(finding{id: "user-ambiguous", args: []any{"filter", q.filter}, evidence: listDNs(entries)})
	case q.baseOnly && code == ldap.LDAPResultNoSuchObject:
		if _, err := c.dir.search(ctx, query{base: c.Config.UserDN, filter: anyEntry, baseOnly: true, attrs: []string{noAttribute}}); err != nil {
			return c.failSearch("userdn", c.Config.UserDN, err)
		}
	case err != nil:
		return c.failSearch("userdn", c.Config.UserDN, err)
	case len(entries) == 1:
		c.entry = entries[0]
		c.ownName = c.findOwnName(ctx)
		c.record(Pass, msg.Raw(cleanLine(c.entry.DN)))
		return true
	}
	f := c.explainMissingUser(ctx, q)
	f.absence = true
	return c.fail(f)
}

// stripDomain returns NAME of NAME@DOMAIN or DOMAIN\NAME.
func stripDomain(user string) string {
	name, _, _ := strings.Cut(user[strings.LastIndex(user, `\`)+1:], "@")
	if name == "" {
		return user
	}
	return name
}

// explainMissingUser searches more widely than Vault, to name what excludes the user.
func (c *checker) explainMissingUser(ctx context.Context, failed query) finding {
	name := stripDomain(c.User)
	if q, err := c.buildUserQuery(name); err == nil && name != c.User {
		if entries, err := c.dir.search(ctx, q); err == nil && len(entries) == 1 {
			c.commands = append(c.commands, c.dir.formatSearch(q))
			return finding{id: "name-with-domain", args: []any{"name", name}, evidence: listDNs(entries)}
		}
	}
	filter := "(|(userPrincipalName=" + ldap.EscapeFilter(name) + "@*)"
	attrs := nameAttrs
	if attributeName.MatchString(c.Config.UserAttr) && !slices.Contains(attrs, c.Config.UserAttr) {
		attrs = append(slices.Clone(attrs), c.Config.UserAttr)
	}
	for _, attr := range attrs {
		for _, value := range slices.Compact([]string{c.User, name}) {
			filter += "(" + attr + "=" + ldap.EscapeFilter(value) + ")"
		}
	}
	entries, err := c.search(ctx, query{base: c.root, filter: filter + ")", attrs: attrs})
	if len(entries) == 0 {
		if err != nil {
			return finding{id: "user-missing", args: []any{"base", c.Config.UserDN}, evidence: []string{err.Error()}}
		}
		return finding{id: "user-missing", args: []any{"base", c.root}}
	}
	i := slices.IndexFunc(entries, func(e *ldap.Entry) bool { return isWithin(e.DN, c.Config.UserDN) })
	if i < 0 {
		return finding{id: "user-outside", args: []any{"base", c.Config.UserDN}, evidence: listDNs(entries), likely: len(entries) > 1}
	}
	f := c.explainExclusion(ctx, entries[i], failed)
	f.likely = len(entries) > 1
	return f
}

// explainExclusion names why Vault's search misses an entry below userdn.
func (c *checker) explainExclusion(ctx context.Context, e *ldap.Entry, failed query) finding {
	evidence := append([]string{e.DN}, listValues(e)...)
	if failed.baseOnly {
		return finding{id: "built-dn", args: []any{"dn", failed.base}, evidence: evidence}
	}
	var unmet []string
	conditions := splitConditions(failed.filter)
	for _, condition := range conditions[:min(len(conditions), 32)] {
		if found, err := c.dir.search(ctx, query{base: e.DN, filter: condition, baseOnly: true, attrs: []string{noAttribute}}); err == nil && len(found) == 0 {
			unmet = append(unmet, condition)
		}
	}
	isUnmet := func(attr string) bool {
		return slices.ContainsFunc(unmet, func(s string) bool { return strings.HasPrefix(strings.ToLower(s), "("+strings.ToLower(attr)+"=") })
	}
	if c.Config.UPNDomain != "" && isUnmet("userPrincipalName") {
		return finding{id: "upn-mismatch", args: []any{"upn", c.User + "@" + c.Config.UPNDomain}, evidence: evidence}
	}
	for _, attr := range nameAttrs {
		if isUnmet(c.Config.UserAttr) && !strings.EqualFold(attr, c.Config.UserAttr) && containsFold(e.GetEqualFoldAttributeValues(attr), c.User) {
			return finding{id: "userattr", args: []any{"attr", c.Config.UserAttr, "better", attr}, evidence: evidence}
		}
	}
	if len(unmet) == 0 {
		unmet = []string{failed.filter}
	}
	return finding{id: "user-filtered", args: []any{"condition", joinNames(unmet)}, evidence: evidence}
}

// checkEntityName checks the value after which Vault names the user's entity alias.
func (c *checker) checkEntityName(context.Context) bool {
	c.entityName = c.User
	values := c.entry.GetEqualFoldAttributeValues(c.Config.UserAttr)
	if !c.Config.UsernameAsAlias && len(values) > 0 {
		c.entityName = values[0]
	}
	if c.Config.UsernameAsAlias || len(values) == 1 {
		c.record(Pass, msg.M("ldap.step.entity", "name", c.entityName))
		return true
	}
	f := finding{id: "alias-attribute", likely: true, args: []any{"attr", c.Config.UserAttr, "count", len(values)}}
	if len(values) == 0 {
		return c.fail(f)
	}
	f.effect = RefusedByVersion
	c.fallback = c.newCause(f)
	c.record(Warn, c.fallback.Why, listValues(c.entry)...)
	return true
}

func listValues(e *ldap.Entry) []string {
	var lines []string
	for _, a := range e.Attributes {
		lines = append(lines, a.Name+": "+joinNames(a.Values))
	}
	return lines
}

func containsFold(values []string, want string) bool {
	return slices.ContainsFunc(values, func(v string) bool { return strings.EqualFold(v, want) })
}
