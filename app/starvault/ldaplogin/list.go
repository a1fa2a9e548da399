package ldaplogin

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/go-ldap/ldap/v3"

	"github.com/novatui/novatui/assets/msg"
)

const (
	personFilter = "(|(objectClass=person)(objectClass=posixAccount)(objectClass=account)(objectClass=simpleSecurityObject))"
	// placeholder stands for the typed name in a filter, where a * would be escaped.
	placeholder = "novatui-any-name"
)

var nameCondition = regexp.MustCompile(`\((\w[\w-]*)=` + placeholder + `([^()*]*)\)`)

// nameSource is an attribute that Vault compares with the typed name followed by a suffix, such as upndomain.
type nameSource struct{ attr, suffix string }

// listNameSources returns where login names are. A userfilter need not use userattr.
func (d *directoryCheck) listNameSources() (sources []nameSource) {
	q, _ := d.buildUserQuery(placeholder) // an invalid filter has no conditions
	for _, m := range nameCondition.FindAllStringSubmatch(q.filter, maxListed) {
		sources = append(sources, nameSource{m[1], m[2]})
	}
	return append(sources, nameSource{attr: d.config.UserAttr})
}

// findLoginName returns what the user has to type.
func findLoginName(e *ldap.Entry, sources []nameSource) string {
	for _, s := range sources {
		for _, value := range e.GetEqualFoldAttributeValues(s.attr) {
			if end := len(value) - len(s.suffix); end > 0 && strings.EqualFold(value[end:], s.suffix) {
				return value[:end]
			}
		}
	}
	return ""
}

// Match says whether Vault's search for a user can find an entry.
type Match string

// The values of Match.
const (
	Matched      Match = "matched"
	Excluded     Match = "excluded"
	MatchUnknown Match = "unknown"
)

// User is an entry below userdn. Its texts are safe to print.
type User struct {
	Name   string `json:"name"`
	DN     string `json:"dn"`
	Filter Match  `json:"filter"`
}

// ListUsers returns a report with the users below userdn. It returns an error only if ctx ends.
func ListUsers(ctx context.Context, r Request) (Report, error) {
	c := newChecker(r, Report{Node: r.Node})
	defer c.directory.close()
	c.walk(ctx, []plannedStep{{StepConnect, c.directory.connect}, {StepBind, c.directory.bindAccount}, {StepUser, c.directory.listUsers}})
	if err := ctx.Err(); err != nil {
		return Report{}, fmt.Errorf("listing the users: %w", err)
	}
	return c.out.report, nil
}

func (d *directoryCheck) listUsers(ctx context.Context) bool {
	base, sources := d.config.UserDN, d.listNameSources()
	var attrs []string
	for _, s := range sources {
		attrs = append(attrs, s.attr)
	}
	entries, err := d.search(ctx, query{base: base, filter: personFilter, attrs: slices.Compact(attrs), pageSize: diagnosticPageSize})
	switch {
	case len(entries) == 0 && err != nil:
		return d.failSearch("userdn", base, err)
	case len(entries) == 0:
		return d.fail(finding{id: "no-users", args: []any{"base", base}, absence: true, likely: true})
	}
	matches, others := d.matchUsers(ctx, entries)
	for _, e := range entries {
		d.out.report.Users = append(d.out.report.Users, User{cleanLine(findLoginName(e, sources)), cleanLine(e.DN), cmp.Or(matches[e.DN], others)})
	}
	slices.SortFunc(d.out.report.Users, func(a, b User) int {
		return cmp.Or(strings.Compare(strings.ToLower(a.Name), strings.ToLower(b.Name)), strings.Compare(a.DN, b.DN))
	})
	if err != nil {
		return d.out.giveUp(msg.M("ldap.users.partial", "count", len(entries)), err.Error())
	}
	d.out.record(Pass, msg.M("ldap.users.count", "count", len(entries), "base", base))
	return true
}

// matchUsers runs Vault's search with a wildcard for the name. It returns the DNs found, and what holds for the others.
func (d *directoryCheck) matchUsers(ctx context.Context, all []*ldap.Entry) (matches map[string]Match, others Match) {
	q, err := d.buildUserQuery(placeholder)
	var found []*ldap.Entry
	switch {
	case err != nil:
	case q.baseOnly:
		found = slices.DeleteFunc(slices.Clone(all), func(e *ldap.Entry) bool {
			return !isSameDN(e.DN, d.config.buildUserDN(e.GetEqualFoldAttributeValue(d.config.UserAttr)))
		})
	default:
		q.filter, q.pageSize = strings.ReplaceAll(q.filter, placeholder, "*"), diagnosticPageSize
		found, err = d.search(ctx, q)
	}
	matches = map[string]Match{}
	for _, e := range found {
		matches[e.DN] = Matched
	}
	if err != nil || strings.Contains(q.filter, ":=*") { // an extensible match has no wildcard
		return matches, MatchUnknown
	}
	return matches, Excluded
}
