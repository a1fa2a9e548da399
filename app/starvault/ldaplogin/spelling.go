package ldaplogin

import (
	"context"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/lists"
)

// findOwnName returns the name in the user's entry, if it is not the typed one and a login with it finds that entry.
func (d *directoryCheck) findOwnName(ctx context.Context) string {
	names := d.entry.GetEqualFoldAttributeValues(d.config.UserAttr)
	if len(names) == 0 || slices.Contains(names, d.user) {
		return ""
	}
	q, err := d.buildUserQuery(names[0])
	if err != nil {
		return ""
	}
	if entries, err := d.dir.search(ctx, q); err != nil || len(entries) != 1 || entries[0].DN != d.entry.DN {
		return ""
	}
	return names[0]
}

// retryOwnName repeats the steps after the bind with the entry's own name. The directory finds a user in any case, but
// Vault passes the name as it was typed to groupfilter, where memberUid is case-sensitive, and to users/NAME.
func (c *checker) retryOwnName(ctx context.Context) {
	cause := c.out.report.Cause
	if c.directory.ownName == "" || c.directory.entityName == "" || cause != nil && cause.Effect == Refused || c.out.report.Incomplete {
		return
	}
	request := c.Request
	request.User = c.directory.ownName
	retry := newChecker(request, Report{})
	retry.directory.continueFrom(c.directory)
	retry.walk(ctx, retry.listAccessSteps())
	gained := lists.Without(retry.directory.groups, c.directory.groups)
	if len(gained) == 0 {
		gained = lists.Without(retry.vault.access.listPolicies(), c.vault.access.listPolicies())
	}
	blameSpelling := func(instead *Cause) *Cause {
		c.out.step = instead.Step
		return c.out.newCause(finding{id: "name-spelling", effect: instead.Effect, likely: !instead.Certain, args: []any{"typed", c.User, "name", c.directory.ownName}})
	}
	if old := c.directory.noGroups; old != nil && old.ID == "member-case" && (retry.directory.noGroups == nil || retry.directory.noGroups.ID != old.ID) {
		better := blameSpelling(old) // memberUid is right
		if other := retry.directory.noGroups; other != nil {
			better.ID, better.Why, better.Do = other.ID, other.Why, slices.Concat(other.Do, better.Do)
		}
		*old = *better
		c.out.findStep(StepGroups).Detail = better.Why
	}
	switch {
	case cause != nil && (retry.out.report.FoundNoFault() || cause.Effect == NoGroups && len(gained) > 0):
		c.out.blameStep(blameSpelling(cause))
	case len(gained) > 0:
		c.out.note(msg.M("ldap.note.spelling", "name", c.directory.ownName, "gained", joinNames(gained)))
	}
}

// continueFrom takes over the connection of another check, and the entry that it has found.
func (d *directoryCheck) continueFrom(other *directoryCheck) {
	d.dir, d.root, d.isActiveDirectory = other.dir, other.root, other.isActiveDirectory
	d.viewDiffers, d.entry = other.viewDiffers, other.entry
}
