package ldaplogin

import (
	"context"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
)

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
	return subtract(slices.Compact(names), []string{""})
}

func omitDefault(policies []string) []string { return subtract(policies, []string{defaultPolicy}) }

func (c *checker) readMapping(ctx context.Context, kind, name string) (mapping, error) {
	if name == "" {
		return mapping{}, nil
	}
	if !c.Config.CaseSensitiveNames {
		name = strings.ToLower(name)
	}
	return readData[mapping](ctx, c.Mount, c.Mount.locate(kind, name))
}

func (c *checker) giveUpOnVault(err error) bool {
	return c.giveUp(msg.M("ldap.unknown.vault"), err.Error())
}

// findPolicies reads the policies that the mount gives to every login, to the user and to each group.
func (c *checker) findPolicies(ctx context.Context) bool {
	user, err := c.readMapping(ctx, "users", c.User)
	if err == nil {
		c.access.token, err = readData[tokenSettings](ctx, c.Mount, c.Mount.locate("config"))
	}
	if err != nil {
		return c.giveUpOnVault(err)
	}
	c.groups = append(c.groups, strings.FieldsFunc(user.Groups, func(r rune) bool { return r == ',' })...)
	if len(c.groups) > maxGroups {
		return c.giveUp(msg.M("ldap.unknown.too-many", "limit", maxGroups))
	}
	policies := user.Policies
	for _, name := range c.groups {
		group, err := c.readMapping(ctx, "groups", name)
		if err != nil {
			return c.giveUpOnVault(err)
		}
		policies = append(policies, group.Policies...)
	}
	c.access.policies = policies
	if policies = omitDefault(c.access.listPolicies()); len(policies) == 0 {
		c.record(Warn, msg.M("ldap.step.policies.none", "mount", c.Mount.Path))
	} else {
		c.record(Pass, msg.Raw(cleanLine(joinNames(policies))))
	}
	return true
}

// findAliases finds the identity groups that the user would be in after a login.
func (c *checker) findAliases(ctx context.Context) bool {
	a := &c.access
	a.groups = map[string]identity{}
	var links []string
	for _, name := range c.groups {
		group, err := c.Mount.findByAlias(ctx, "group", name)
		if err == nil {
			err = c.addGroup(ctx, a.groups, group)
		}
		if err != nil {
			return c.giveUpOnVault(err)
		}
		if group.ID == "" {
			a.unaliased = append(a.unaliased, name)
		} else {
			links = append(links, name+" → "+group.Name)
		}
	}
	if err := c.addEntity(ctx); err != nil {
		return c.giveUpOnVault(err)
	}
	switch {
	case a.entity.Disabled:
		return c.fail(finding{id: "entity-disabled", args: []any{"name", a.entity.Name}})
	case len(links) == 0:
		c.record(Warn, msg.M("ldap.step.alias.none"))
	default:
		c.record(Pass, msg.Raw(cleanLine(joinNames(links))))
	}
	return true
}

// addEntity adds the user's entity, which exists after the first login, and its groups.
func (c *checker) addEntity(ctx context.Context) (err error) {
	if c.access.entity, err = c.Mount.findByAlias(ctx, "entity", c.entityName); err != nil {
		return err
	}
	return c.addGroupsByID(ctx, c.access.groups, c.access.entity.Groups)
}

// addGroup adds a group and those that it inherits.
func (c *checker) addGroup(ctx context.Context, groups map[string]identity, group identity) error {
	if _, seen := groups[group.ID]; seen || group.ID == "" {
		return nil
	}
	if len(groups) >= 2*maxGroups {
		return msg.Error{Msg: msg.M("ldap.unknown.too-many", "limit", 2*maxGroups)}
	}
	groups[group.ID] = group
	return c.addGroupsByID(ctx, groups, group.Parents)
}

func (c *checker) addGroupsByID(ctx context.Context, groups map[string]identity, ids []string) error {
	for _, id := range ids {
		group, err := readData[identity](ctx, c.Mount, "identity/group/id/"+url.PathEscape(id))
		// A login recomputes membership of external groups, except those of other mounts.
		if err == nil && (group.Type != "external" || group.Alias.Accessor != "" && group.Alias.Accessor != c.Mount.accessor) {
			err = c.addGroup(ctx, groups, group)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// explainDenied names why no assignment admits the user.
func (c *checker) explainDenied(ctx context.Context, clients string) bool {
	if c.lacksGroups() {
		return c.blameStep(c.noGroups)
	}
	f, err := c.findNearMiss(ctx, func(name string) (bool, error) {
		groups := map[string]identity{}
		group, err := c.Mount.findByAlias(ctx, "group", name)
		if err == nil {
			err = c.addGroup(ctx, groups, group)
		}
		return c.access.assigned.admits("", groups), err
	})
	switch {
	case err != nil:
		return c.giveUpOnVault(err)
	case f.id != "":
	case len(c.access.unaliased) == len(c.groups):
		f = finding{id: "no-alias", args: []any{"groups", joinNames(c.groups), "accessor", c.Mount.accessor, "client", clients}}
	default:
		f = finding{id: "no-assignment", args: []any{"client", clients, "unaliased", joinNames(c.access.unaliased)}}
		for _, id := range slices.Sorted(maps.Keys(c.access.groups)) {
			f.evidence = append(f.evidence, c.access.groups[id].Name+": "+id)
		}
	}
	f.likely = c.viewDiffers
	return c.deny(f)
}

// checkAnyPolicy is the last step if Vault has no OIDC client: only policies give access then.
func (c *checker) checkAnyPolicy(ctx context.Context) bool {
	if len(omitDefault(c.access.listPolicies())) > 0 {
		c.record(Warn, msg.M("ldap.step.assignment.no-client"))
		return true
	}
	if c.lacksGroups() {
		return c.blameStep(c.noGroups)
	}
	f, err := c.findNearMiss(ctx, func(name string) (bool, error) {
		if m, err := c.readMapping(ctx, "groups", name); err != nil || len(omitDefault(m.Policies)) > 0 {
			return true, err
		}
		group, err := c.Mount.findByAlias(ctx, "group", name)
		return len(omitDefault(group.Policies)) > 0, err
	})
	if err != nil {
		return c.giveUpOnVault(err)
	}
	if f.id == "" {
		f = finding{id: "no-policy", args: []any{"groups", joinNames(c.groups), "mount", c.Mount.Path}}
	}
	f.effect, f.likely = NoPolicy, c.viewDiffers
	return c.fail(f)
}

// findNearMiss returns the fault of the first name that would give access, if Vault got it for the user.
func (c *checker) findNearMiss(ctx context.Context, givesAccess func(name string) (bool, error)) (finding, error) {
	c.findNestedGroups(ctx)
	tried := map[string]bool{}
	for _, name := range c.groups {
		tried[name] = true
	}
	for _, miss := range c.nearMisses {
		if tried[miss.name] || len(tried) > 4*maxGroups {
			continue
		}
		tried[miss.name] = true
		if ok, err := givesAccess(miss.name); ok || err != nil {
			return finding{id: miss.cause, args: []any{"name", miss.name, "groups", joinNames(c.groups), "filter", nestedGroupFilter}}, err
		}
	}
	return finding{}, nil
}
