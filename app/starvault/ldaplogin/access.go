package ldaplogin

import (
	"context"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/lists"
)

// vaultCheck checks Vault's side of a login: the lockout, and the policies, identity groups, token and OIDC clients that
// the user gets with what the directory has told.
type vaultCheck struct {
	user, node       string
	config           Config
	mount            *Mount
	client, provider string // see Request
	out              *reporter
	directory        *directoryCheck

	access access
}

// access is what Vault gives the user after a login.
type access struct {
	token    tokenSettings
	policies []string // of the mount's users/ and groups/
	entity   identity
	// groups are the identity groups by ID, including the inherited ones.
	groups    map[string]identity
	unaliased []string
	// assigned has the groups that the checked OIDC clients admit.
	assigned assignment
	// rules are those of all the policies.
	rules        []rule
	rulesUnknown bool
}

// mapping is an entry of the mount's users/ or groups/.
type mapping struct {
	Policies []string `json:"policies"`
	Groups   string   `json:"groups"` // separated by commas
}

// listPolicies returns the names of the user's policies from all sources that were read.
func (a access) listPolicies() []string {
	names := slices.Concat(a.policies, a.token.Policies, a.entity.Policies)
	for _, group := range a.groups {
		names = append(names, group.Policies...)
	}
	if !a.token.NoDefaultPolicy {
		names = append(names, defaultPolicy)
	}
	for i, name := range names {
		names[i] = strings.ToLower(strings.TrimSpace(name))
	}
	slices.Sort(names)
	return lists.Without(slices.Compact(names), []string{""})
}

func omitDefault(policies []string) []string { return lists.Without(policies, []string{defaultPolicy}) }

func (v *vaultCheck) readMapping(ctx context.Context, kind, name string) (mapping, error) {
	if name == "" {
		return mapping{}, nil
	}
	if !v.config.CaseSensitiveNames {
		name = strings.ToLower(name)
	}
	return readData[mapping](ctx, v.mount, v.mount.locate(kind, name))
}

// findPolicies reads the policies that the mount gives to every login, to the user and to each group.
func (v *vaultCheck) findPolicies(ctx context.Context) bool {
	user, err := v.readMapping(ctx, "users", v.user)
	if err == nil {
		v.access.token, err = readData[tokenSettings](ctx, v.mount, v.mount.locate("config"))
	}
	if err != nil {
		return v.out.giveUpOnVault(err)
	}
	v.directory.groups = append(v.directory.groups, strings.FieldsFunc(user.Groups, func(r rune) bool { return r == ',' })...)
	if len(v.directory.groups) > maxGroups {
		return v.out.giveUp(msg.M("ldap.unknown.too-many", "limit", maxGroups))
	}
	policies := user.Policies
	for _, name := range v.directory.groups {
		group, err := v.readMapping(ctx, "groups", name)
		if err != nil {
			return v.out.giveUpOnVault(err)
		}
		policies = append(policies, group.Policies...)
	}
	v.access.policies = policies
	if policies = omitDefault(v.access.listPolicies()); len(policies) == 0 {
		v.out.record(Warn, msg.M("ldap.step.policies.none", "mount", v.mount.Path))
	} else {
		v.out.record(Pass, msg.Raw(cleanLine(joinNames(policies))))
	}
	return true
}

// findAliases finds the identity groups that the user would be in after a login.
func (v *vaultCheck) findAliases(ctx context.Context) bool {
	a := &v.access
	a.groups = map[string]identity{}
	var links []string
	for _, name := range v.directory.groups {
		group, err := v.mount.findByAlias(ctx, "group", name)
		if err == nil {
			err = v.addGroup(ctx, a.groups, group)
		}
		if err != nil {
			return v.out.giveUpOnVault(err)
		}
		if group.ID == "" {
			a.unaliased = append(a.unaliased, name)
		} else {
			links = append(links, name+" → "+group.Name)
		}
	}
	if err := v.addEntity(ctx); err != nil {
		return v.out.giveUpOnVault(err)
	}
	switch {
	case a.entity.Disabled:
		return v.out.fail(finding{id: "entity-disabled", args: []any{"name", a.entity.Name}})
	case len(links) == 0:
		v.out.record(Warn, msg.M("ldap.step.alias.none"))
	default:
		v.out.record(Pass, msg.Raw(cleanLine(joinNames(links))))
	}
	return true
}

// addEntity adds the user's entity, which exists after the first login, and its groups.
func (v *vaultCheck) addEntity(ctx context.Context) (err error) {
	if v.access.entity, err = v.mount.findByAlias(ctx, "entity", v.directory.entityName); err != nil {
		return err
	}
	return v.addGroupsByID(ctx, v.access.groups, v.access.entity.Groups)
}

// addGroup adds a group and those that it inherits.
func (v *vaultCheck) addGroup(ctx context.Context, groups map[string]identity, group identity) error {
	if _, seen := groups[group.ID]; seen || group.ID == "" {
		return nil
	}
	if len(groups) >= 2*maxGroups {
		return msg.Error{Msg: msg.M("ldap.unknown.too-many", "limit", 2*maxGroups)}
	}
	groups[group.ID] = group
	return v.addGroupsByID(ctx, groups, group.Parents)
}

func (v *vaultCheck) addGroupsByID(ctx context.Context, groups map[string]identity, ids []string) error {
	for _, id := range ids {
		group, err := readData[identity](ctx, v.mount, "identity/group/id/"+url.PathEscape(id))
		// A login recomputes membership of external groups, except those of other mounts.
		if err == nil && (group.Type != "external" || group.Alias.Accessor != "" && group.Alias.Accessor != v.mount.accessor) {
			err = v.addGroup(ctx, groups, group)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// explainDenied names why no assignment admits the user.
func (v *vaultCheck) explainDenied(ctx context.Context, clients string) bool {
	if v.directory.lacksGroups() {
		return v.out.blameStep(v.directory.noGroups)
	}
	f, err := v.findNearMiss(ctx, func(name string) (bool, error) {
		groups := map[string]identity{}
		group, err := v.mount.findByAlias(ctx, "group", name)
		if err == nil {
			err = v.addGroup(ctx, groups, group)
		}
		return v.access.assigned.admits("", groups), err
	})
	switch {
	case err != nil:
		return v.out.giveUpOnVault(err)
	case f.id != "":
	case len(v.access.unaliased) == len(v.directory.groups):
		f = finding{id: "no-alias", args: []any{"groups", joinNames(v.directory.groups), "accessor", v.mount.accessor, "client", clients}}
	default:
		f = finding{id: "no-assignment", args: []any{"client", clients, "unaliased", joinNames(v.access.unaliased)}}
		for _, id := range slices.Sorted(maps.Keys(v.access.groups)) {
			f.evidence = append(f.evidence, v.access.groups[id].Name+": "+id)
		}
	}
	f.likely = v.directory.viewDiffers
	return v.deny(f)
}

// checkAnyPolicy is the last step if Vault has no OIDC client: only policies give access then.
func (v *vaultCheck) checkAnyPolicy(ctx context.Context) bool {
	if len(omitDefault(v.access.listPolicies())) > 0 {
		v.out.record(Warn, msg.M("ldap.step.assignment.no-client"))
		return true
	}
	if v.directory.lacksGroups() {
		return v.out.blameStep(v.directory.noGroups)
	}
	f, err := v.findNearMiss(ctx, func(name string) (bool, error) {
		if m, err := v.readMapping(ctx, "groups", name); err != nil || len(omitDefault(m.Policies)) > 0 {
			return true, err
		}
		group, err := v.mount.findByAlias(ctx, "group", name)
		return len(omitDefault(group.Policies)) > 0, err
	})
	if err != nil {
		return v.out.giveUpOnVault(err)
	}
	if f.id == "" {
		f = finding{id: "no-policy", args: []any{"groups", joinNames(v.directory.groups), "mount", v.mount.Path}}
	}
	f.effect, f.likely = NoPolicy, v.directory.viewDiffers
	return v.out.fail(f)
}

// findNearMiss returns the fault of the first name that would give access, if Vault got it for the user.
func (v *vaultCheck) findNearMiss(ctx context.Context, givesAccess func(name string) (bool, error)) (finding, error) {
	v.directory.findNestedGroups(ctx)
	tried := map[string]bool{}
	for _, name := range v.directory.groups {
		tried[name] = true
	}
	for _, miss := range v.directory.nearMisses {
		if tried[miss.name] || len(tried) > 4*maxGroups {
			continue
		}
		tried[miss.name] = true
		if ok, err := givesAccess(miss.name); ok || err != nil {
			return finding{id: miss.cause, args: []any{"name", miss.name, "groups", joinNames(v.directory.groups), "filter", nestedGroupFilter}}, err
		}
	}
	return finding{}, nil
}
