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

func (d *directoryCheck) buildUserQuery(user string) (query, error) {
	q := query{base: d.config.UserDN, attrs: []string{d.config.UserAttr}}
	var err error
	switch {
	case d.config.searchesForUser():
		q.filter, err = d.config.renderUserFilter(user)
	case d.config.UPNDomain != "":
		q.filter = "(userPrincipalName=" + ldap.EscapeFilter(user+"@"+d.config.UPNDomain) + ")"
	default:
		q.base, q.filter, q.baseOnly = d.config.buildUserDN(user), anyEntry, true
	}
	return q, err
}

// findUser finds the one entry as which Vault would bind.
func (d *directoryCheck) findUser(ctx context.Context) bool {
	q, err := d.buildUserQuery(d.user)
	if err != nil {
		return d.failTemplate("userfilter", err)
	}
	entries, err := d.search(ctx, q)
	code := resultCode(err)
	switch {
	case len(entries) > 1 || code == ldap.LDAPResultSizeLimitExceeded:
		return d.fail(finding{id: "user-ambiguous", args: []any{"filter", q.filter}, evidence: listDNs(entries)})
	case q.baseOnly && code == ldap.LDAPResultNoSuchObject:
		if _, err := d.dir.search(ctx, query{base: d.config.UserDN, filter: anyEntry, baseOnly: true, attrs: []string{noAttribute}}); err != nil {
			return d.failSearch("userdn", d.config.UserDN, err)
		}
	case err != nil:
		return d.failSearch("userdn", d.config.UserDN, err)
	case len(entries) == 1:
		d.entry = entries[0]
		d.ownName = d.findOwnName(ctx)
		d.out.record(Pass, msg.Raw(cleanLine(d.entry.DN)))
		return true
	}
	f := d.explainMissingUser(ctx, q)
	f.absence = true
	return d.fail(f)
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
func (d *directoryCheck) explainMissingUser(ctx context.Context, failed query) finding {
	name := stripDomain(d.user)
	if q, err := d.buildUserQuery(name); err == nil && name != d.user {
		if entries, err := d.dir.search(ctx, q); err == nil && len(entries) == 1 {
			d.out.commands = append(d.out.commands, d.dir.formatSearch(q))
			return finding{id: "name-with-domain", args: []any{"name", name}, evidence: listDNs(entries)}
		}
	}
	filter := "(|(userPrincipalName=" + ldap.EscapeFilter(name) + "@*)"
	attrs := nameAttrs
	if attributeName.MatchString(d.config.UserAttr) && !slices.Contains(attrs, d.config.UserAttr) {
		attrs = append(slices.Clone(attrs), d.config.UserAttr)
	}
	for _, attr := range attrs {
		for _, value := range slices.Compact([]string{d.user, name}) {
			filter += "(" + attr + "=" + ldap.EscapeFilter(value) + ")"
		}
	}
	entries, err := d.search(ctx, query{base: d.root, filter: filter + ")", attrs: attrs})
	if len(entries) == 0 {
		if err != nil {
			return finding{id: "user-missing", args: []any{"base", d.config.UserDN}, evidence: []string{err.Error()}}
		}
		return finding{id: "user-missing", args: []any{"base", d.root}}
	}
	i := slices.IndexFunc(entries, func(e *ldap.Entry) bool { return isWithin(e.DN, d.config.UserDN) })
	if i < 0 {
		return finding{id: "user-outside", args: []any{"base", d.config.UserDN}, evidence: listDNs(entries), likely: len(entries) > 1}
	}
	f := d.explainExclusion(ctx, entries[i], failed)
	f.likely = len(entries) > 1
	return f
}

// explainExclusion names why Vault's search misses an entry below userdn.
func (d *directoryCheck) explainExclusion(ctx context.Context, e *ldap.Entry, failed query) finding {
	evidence := append([]string{e.DN}, listValues(e)...)
	if failed.baseOnly {
		return finding{id: "built-dn", args: []any{"dn", failed.base}, evidence: evidence}
	}
	var unmet []string
	conditions := splitConditions(failed.filter)
	for _, condition := range conditions[:min(len(conditions), 32)] {
		if found, err := d.dir.search(ctx, query{base: e.DN, filter: condition, baseOnly: true, attrs: []string{noAttribute}}); err == nil && len(found) == 0 {
			unmet = append(unmet, condition)
		}
	}
	isUnmet := func(attr string) bool {
		return slices.ContainsFunc(unmet, func(s string) bool { return strings.HasPrefix(strings.ToLower(s), "("+strings.ToLower(attr)+"=") })
	}
	if d.config.UPNDomain != "" && isUnmet("userPrincipalName") {
		return finding{id: "upn-mismatch", args: []any{"upn", d.user + "@" + d.config.UPNDomain}, evidence: evidence}
	}
	for _, attr := range nameAttrs {
		if isUnmet(d.config.UserAttr) && !strings.EqualFold(attr, d.config.UserAttr) && containsFold(e.GetEqualFoldAttributeValues(attr), d.user) {
			return finding{id: "userattr", args: []any{"attr", d.config.UserAttr, "better", attr}, evidence: evidence}
		}
	}
	if len(unmet) == 0 {
		unmet = []string{failed.filter}
	}
	return finding{id: "user-filtered", args: []any{"condition", joinNames(unmet)}, evidence: evidence}
}

// checkEntityName checks the value after which Vault names the user's entity alias.
func (d *directoryCheck) checkEntityName(context.Context) bool {
	d.entityName = d.user
	values := d.entry.GetEqualFoldAttributeValues(d.config.UserAttr)
	if !d.config.UsernameAsAlias && len(values) > 0 {
		d.entityName = values[0]
	}
	if d.config.UsernameAsAlias || len(values) == 1 {
		d.out.record(Pass, msg.M("ldap.step.entity", "name", d.entityName))
		return true
	}
	f := finding{id: "alias-attribute", likely: true, args: []any{"attr", d.config.UserAttr, "count", len(values)}}
	if len(values) == 0 {
		return d.fail(f)
	}
	f.effect = RefusedByVersion
	d.out.fallback = d.out.newCause(f)
	d.out.record(Warn, d.out.fallback.Why, listValues(d.entry)...)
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
