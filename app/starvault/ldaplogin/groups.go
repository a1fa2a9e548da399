package ldaplogin

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

	"github.com/go-ldap/ldap/v3"

	"github.com/novatui/novatui/assets/msg"
)

const (
	// nestedGroupFilter uses Active Directory's LDAP_MATCHING_RULE_IN_CHAIN.
	nestedGroupFilter = "(member:1.2.840.113556.1.4.1941:={{.UserDN}})"
	// anyCaseGroupFilter overrides the matching rule of memberUid, which is case-sensitive (RFC 2307).
	anyCaseGroupFilter = "(memberUid:caseIgnoreIA5Match:={{.Username}})"
	// maxGroups is the most groups that fit an access token of Active Directory.
	maxGroups = 1024
	// diagnosticPageSize keeps the searches that Vault does not make below a server's size limit.
	diagnosticPageSize = 500
)

// nearMiss is a name that Vault does not get for the user, and the fault if Vault expects it.
type nearMiss struct {
	name  string
	cause CauseID
}

// findGroups finds the names of the user's groups as Vault derives them.
func (c *checker) findGroups(ctx context.Context) bool {
	c.viewDiffers = c.viewDiffers && !c.Config.AnonymousGroupSearch
	if c.Config.AnonymousGroupSearch && c.dir.boundAs != "" {
		// A new connection is anonymous without a bind.
		dir, err := openDirectory(ctx, c.Dial, c.Config, c.dir.url)
		if err != nil {
			return c.giveUp(msg.M("ldap.unknown.request"), err.Error())
		}
		c.dir.close()
		c.dir = dir
	}
	var entries []*ldap.Entry
	var err error
	switch {
	case c.Config.UseTokenGroups:
		if entries, err = c.readTokenGroups(ctx); err != nil {
			return c.giveUp(msg.M("ldap.unknown.request"), err.Error())
		}
	case c.Config.GroupDN != "":
		q, err := c.buildGroupQuery(c.Config.GroupDN, cmp.Or(c.Config.GroupFilter, defaultGroupFilter))
		if err != nil {
			return c.failTemplate("groupfilter", err)
		}
		q.attrs, q.pageSize = []string{c.Config.GroupAttr}, c.Config.MaxPageSize
		if entries, err = c.search(ctx, q); resultCode(err) == ldap.LDAPResultSizeLimitExceeded {
			return c.fail(finding{id: "size-limit", args: []any{"count", len(entries)}, evidence: []string{err.Error()}, absence: true})
		} else if err != nil {
			return c.failSearch("groupdn", c.Config.GroupDN, err)
		}
	}
	if len(entries) == 0 {
		return c.warnNoGroups(ctx)
	}
	if c.Config.GroupFilter == "" && !c.Config.UseTokenGroups {
		c.fallback = c.newCause(finding{id: "groupfilter", effect: NoGroups, likely: true, args: []any{"filter", defaultGroupFilter}})
		c.note(msg.M("ldap.note.empty-groupfilter"))
	}
	c.nameGroups(entries)
	c.record(Pass, msg.Raw(cleanLine(joinNames(c.groups))))
	return true
}

// warnNoGroups lets the walk continue, as a login does: Vault has other sources of groups and policies.
func (c *checker) warnNoGroups(ctx context.Context) bool {
	f := c.explainNoGroups(ctx)
	if c.viewDiffers && c.dir.boundAs == "" {
		return c.giveUp(msg.M("ldap.unknown.anonymous"), f.evidence...)
	}
	f.effect, f.likely = NoGroups, c.viewDiffers
	c.noGroups = c.newCause(f)
	c.record(Warn, c.noGroups.Why, f.evidence...)
	return true
}

// lacksGroups reports whether the user has no group at all, or has some in the directory that Vault does not find.
func (c *checker) lacksGroups() bool {
	return c.noGroups != nil && (len(c.groups) == 0 || c.noGroups.ID != "no-membership")
}

func (c *checker) buildGroupQuery(base, template string) (query, error) {
	filter, err := renderGroupFilter(template, c.User, c.entry.DN)
	return query{base: base, filter: filter, attrs: []string{noAttribute}, pageSize: diagnosticPageSize}, err
}

func (c *checker) nameGroups(entries []*ldap.Entry) {
	for _, e := range entries {
		values := e.GetAttributeValues(c.Config.GroupAttr) // Vault compares the attribute's name exactly
		if len(values) == 0 {
			values = []string{e.DN}
		}
		for _, value := range values {
			c.groups = append(c.groups, c.Config.extractCN(value))
			c.nearMisses = append(c.nearMisses, nearMiss{value, "alias-is-dn"}, nearMiss{strings.ToLower(c.Config.extractCN(value)), "group-case"})
		}
		c.nearMisses = append(c.nearMisses, nearMiss{e.DN, "alias-is-dn"}, nearMiss{Config{}.extractCN(e.DN), "groupattr"})
	}
	slices.Sort(c.groups)
	c.groups = slices.Compact(c.groups)
}

// explainNoGroups varies the base and the filter, to name the one that is at fault.
func (c *checker) explainNoGroups(ctx context.Context) finding {
	type variant struct {
		base, filter string
		cause        CauseID
	}
	variants := []variant{
		{c.Config.GroupDN, defaultGroupFilter, "groupfilter"},
		{c.root, c.Config.GroupFilter, "groupdn"},
		{c.root, defaultGroupFilter, "groupdn-and-filter"},
		{c.root, anyCaseGroupFilter, "member-case"},
	}
	if c.Config.UseTokenGroups {
		variants = []variant{{c.root, defaultGroupFilter, "token-groups"}}
	}
	for _, v := range variants {
		q, err := c.buildGroupQuery(v.base, v.filter)
		if err != nil || v.base == "" {
			continue
		}
		q.pageSize = 0 // one group is evidence enough, so a size limit does no harm
		if entries, _ := c.dir.search(ctx, q); len(entries) > 0 {
			c.commands = append(c.commands, c.dir.formatSearch(q))
			return finding{id: v.cause, args: []any{"base", c.Config.GroupDN, "filter", v.filter}, evidence: listDNs(entries)}
		}
	}
	return finding{id: "no-membership", args: []any{"base", c.root}}
}

// findNestedGroups adds the groups that contain the user only through other groups.
func (c *checker) findNestedGroups(ctx context.Context) {
	q, err := c.buildGroupQuery(c.root, nestedGroupFilter)
	if err != nil || !c.isActiveDirectory {
		return
	}
	entries, _ := c.dir.search(ctx, q) // only refines a fault that is already established
	for _, e := range entries {
		cause := CauseID("nested-group")
		if !isWithin(e.DN, c.Config.GroupDN) {
			cause = "group-outside"
		}
		c.nearMisses = append(c.nearMisses, nearMiss{c.Config.extractCN(e.DN), cause})
	}
}

func (c *checker) readTokenGroups(ctx context.Context) ([]*ldap.Entry, error) {
	users, err := c.search(ctx, query{base: c.entry.DN, filter: anyEntry, baseOnly: true, attrs: []string{"tokenGroups"}})
	if err != nil || len(users) == 0 {
		return nil, err
	}
	var groups []*ldap.Entry
	sids := users[0].GetRawAttributeValues("tokenGroups")
	for _, raw := range sids[:min(len(sids), maxGroups)] {
		sid, ok := formatSID(raw)
		if !ok {
			continue
		}
		found, err := c.dir.search(ctx, query{base: "<SID=" + sid + ">", filter: anyEntry, baseOnly: true, attrs: []string{noAttribute}})
		if err != nil && resultCode(err) == 0 { // Vault skips a group that the server refuses to resolve
			return nil, err
		}
		groups = append(groups, found...)
	}
	return groups, nil
}

// formatSID converts a binary security identifier (MS-DTYP 2.4.2.2) to its S-1-… form.
func formatSID(b []byte) (string, bool) {
	const header = 8
	if len(b) < header || len(b) != header+4*int(b[1]) {
		return "", false
	}
	sid := fmt.Sprintf("S-%d-%d", b[0], binary.BigEndian.Uint64(b)&(1<<48-1))
	for part := range slices.Chunk(b[header:], 4) {
		sid += fmt.Sprintf("-%d", binary.LittleEndian.Uint32(part))
	}
	return sid, true
}
