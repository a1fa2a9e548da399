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
func (d *directoryCheck) findGroups(ctx context.Context) bool {
	d.viewDiffers = d.viewDiffers && !d.config.AnonymousGroupSearch
	if d.config.AnonymousGroupSearch && d.dir.boundAs != "" {
		// A new connection is anonymous without a bind.
		dir, err := openDirectory(ctx, d.dial, d.config, d.dir.url)
		if err != nil {
			return d.out.giveUp(msg.M("ldap.unknown.request"), err.Error())
		}
		d.dir.close()
		d.dir = dir
	}
	var entries []*ldap.Entry
	var err error
	switch {
	case d.config.UseTokenGroups:
		if entries, err = d.readTokenGroups(ctx); err != nil {
			return d.out.giveUp(msg.M("ldap.unknown.request"), err.Error())
		}
	case d.config.GroupDN != "":
		q, err := d.buildGroupQuery(d.config.GroupDN, cmp.Or(d.config.GroupFilter, defaultGroupFilter))
		if err != nil {
			return d.failTemplate("groupfilter", err)
		}
		q.attrs, q.pageSize = []string{d.config.GroupAttr}, d.config.MaxPageSize
		if entries, err = d.search(ctx, q); resultCode(err) == ldap.LDAPResultSizeLimitExceeded {
			return d.fail(finding{id: "size-limit", args: []any{"count", len(entries)}, evidence: []string{err.Error()}, absence: true})
		} else if err != nil {
			return d.failSearch("groupdn", d.config.GroupDN, err)
		}
	}
	if len(entries) == 0 {
		return d.warnNoGroups(ctx)
	}
	if d.config.GroupFilter == "" && !d.config.UseTokenGroups {
		d.out.fallback = d.out.newCause(finding{id: "groupfilter", effect: NoGroups, likely: true, args: []any{"filter", defaultGroupFilter}})
		d.out.note(msg.M("ldap.note.empty-groupfilter"))
	}
	d.nameGroups(entries)
	d.out.record(Pass, msg.Raw(cleanLine(joinNames(d.groups))))
	return true
}

// warnNoGroups lets the walk continue, as a login does: Vault has other sources of groups and policies.
func (d *directoryCheck) warnNoGroups(ctx context.Context) bool {
	f := d.explainNoGroups(ctx)
	if d.viewDiffers && d.dir.boundAs == "" {
		return d.out.giveUp(msg.M("ldap.unknown.anonymous"), f.evidence...)
	}
	f.effect, f.likely = NoGroups, d.viewDiffers
	d.noGroups = d.out.newCause(f)
	d.out.record(Warn, d.noGroups.Why, f.evidence...)
	return true
}

// lacksGroups reports whether the user has no group at all, or has some in the directory that Vault does not find.
func (d *directoryCheck) lacksGroups() bool {
	return d.noGroups != nil && (len(d.groups) == 0 || d.noGroups.ID != "no-membership")
}

func (d *directoryCheck) buildGroupQuery(base, template string) (query, error) {
	filter, err := renderGroupFilter(template, d.user, d.entry.DN)
	return query{base: base, filter: filter, attrs: []string{noAttribute}, pageSize: diagnosticPageSize}, err
}

func (d *directoryCheck) nameGroups(entries []*ldap.Entry) {
	for _, e := range entries {
		values := e.GetAttributeValues(d.config.GroupAttr) // Vault compares the attribute's name exactly
		if len(values) == 0 {
			values = []string{e.DN}
		}
		for _, value := range values {
			d.groups = append(d.groups, d.config.extractCN(value))
			d.nearMisses = append(d.nearMisses, nearMiss{value, "alias-is-dn"}, nearMiss{strings.ToLower(d.config.extractCN(value)), "group-case"})
		}
		d.nearMisses = append(d.nearMisses, nearMiss{e.DN, "alias-is-dn"}, nearMiss{Config{}.extractCN(e.DN), "groupattr"})
	}
	slices.Sort(d.groups)
	d.groups = slices.Compact(d.groups)
}

// explainNoGroups varies the base and the filter, to name the one that is at fault.
func (d *directoryCheck) explainNoGroups(ctx context.Context) finding {
	type variant struct {
		base, filter string
		cause        CauseID
	}
	variants := []variant{
		{d.config.GroupDN, defaultGroupFilter, "groupfilter"},
		{d.root, d.config.GroupFilter, "groupdn"},
		{d.root, defaultGroupFilter, "groupdn-and-filter"},
		{d.root, anyCaseGroupFilter, "member-case"},
	}
	if d.config.UseTokenGroups {
		variants = []variant{{d.root, defaultGroupFilter, "token-groups"}}
	}
	for _, v := range variants {
		q, err := d.buildGroupQuery(v.base, v.filter)
		if err != nil || v.base == "" {
			continue
		}
		q.pageSize = 0 // one group is evidence enough, so a size limit does no harm
		if entries, _ := d.dir.search(ctx, q); len(entries) > 0 {
			d.out.commands = append(d.out.commands, d.dir.formatSearch(q))
			return finding{id: v.cause, args: []any{"base", d.config.GroupDN, "filter", v.filter}, evidence: listDNs(entries)}
		}
	}
	return finding{id: "no-membership", args: []any{"base", d.root}}
}

// findNestedGroups adds the groups that contain the user only through other groups.
func (d *directoryCheck) findNestedGroups(ctx context.Context) {
	q, err := d.buildGroupQuery(d.root, nestedGroupFilter)
	if err != nil || !d.isActiveDirectory {
		return
	}
	entries, _ := d.dir.search(ctx, q) // only refines a fault that is already established
	for _, e := range entries {
		cause := CauseID("nested-group")
		if !isWithin(e.DN, d.config.GroupDN) {
			cause = "group-outside"
		}
		d.nearMisses = append(d.nearMisses, nearMiss{d.config.extractCN(e.DN), cause})
	}
}

func (d *directoryCheck) readTokenGroups(ctx context.Context) ([]*ldap.Entry, error) {
	users, err := d.search(ctx, query{base: d.entry.DN, filter: anyEntry, baseOnly: true, attrs: []string{"tokenGroups"}})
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
		found, err := d.dir.search(ctx, query{base: "<SID=" + sid + ">", filter: anyEntry, baseOnly: true, attrs: []string{noAttribute}})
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
