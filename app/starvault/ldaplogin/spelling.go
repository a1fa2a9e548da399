package ldaplogin

import (
	"context"
	"slices"

	"github.com/novatui/novatui/assets/msg"
)

// findOwnName returns the name in the user's entry, if it is not the typed one and a login with it finds that entry.
func (c *checker) findOwnName(ctx context.Context) string {
	names := c.entry.GetEqualFoldAttributeValues(c.Config.UserAttr)
	if len(names) == 0 || slices.Contains(names, c.User) {
		return ""
	}
	q, err := c.buildUserQuery(names[0])
	if err != nil {
		return ""
	}
	if entries, err := c.dir.search(ctx, q); err != nil || len(entries) != 1 || entries[0].DN != c.entry.DN {
		return ""
	}
	return names[0]
}

// retryOwnName repeats the steps after the bind with the entry's own name. The directory finds a user in any case, but
// Vault passes the name as it was typed to groupfilter, where memberUid is case-sensitive, and to users/NAME.
func (c *checker) retryOwnName(ctx context.Context) {
	cause := c.report.Cause
	if c.ownName == "" || c.entityName == "" || cause != nil && cause.Effect == Refused || c.report.Incomplete {
		return
	}
	retry := &checker{Request: c.Request, dir: c.dir, root: c.root, isActiveDirectory: c.isActiveDirectory, viewDiffers: c.viewDiffers, entry: c.entry}
	retry.User = c.ownName
	retry.walk(ctx, retry.listAccessSteps())
	gained := subtract(retry.groups, c.groups)
	if len(gained) == 0 {
		gained = subtract(retry.access.listPolicies(), c.access.listPolicies())
	}
	blameSpelling := func(instead *Cause) *Cause {
		c.step = instead.Step
		return c.newCause(finding{id: "name-spelling", effect: instead.Effect, likely: !instead.Certain, args: []any{"typed", c.User, "name", c.ownName}})
	}
	if old := c.noGroups; old != nil && old.ID == "member-case" && (retry.noGroups == nil || retry.noGroups.ID != old.ID) {
		better := blameSpelling(old) // memberUid is right
		if other := retry.noGroups; other != nil {
			better.ID, better.Why, better.Do = other.ID, other.Why, slices.Concat(other.Do, better.Do)
		}
		*old = *better
		c.findStep(StepGroups).Detail = better.Why
	}
	switch {
	case cause != nil && (retry.report.FoundNoFault() || cause.Effect == NoGroups && len(gained) > 0):
		c.blameStep(blameSpelling(cause))
	case len(gained) > 0:
		c.note(msg.M("ldap.note.spelling", "name", c.ownName, "gained", joinNames(gained)))
	}
}
