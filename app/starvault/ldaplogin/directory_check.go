// Package ldaplogin finds out why a user cannot log in through Vault's LDAP method, by repeating Vault's steps against
// the directory and then following the user's groups to an OIDC client.
//
// Failed logins lock accounts, both in Vault and in the directory. So the package never logs in through Vault, binds
// at most once, never with an empty password, and stops after a refusal. Only Listen changes anything: a log level.
package ldaplogin

import (
	"context"
	"errors"
	"time"

	"github.com/go-ldap/ldap/v3"

	"github.com/novatui/novatui/assets/msg"
)

// directoryCheck checks the directory's side of a login: the connection, the user's entry and the groups.
type directoryCheck struct {
	user    string
	config  Config
	account Account
	dial    DialFunc
	now     time.Time
	out     *reporter

	dir               *directory
	root              string // the naming context of userdn
	isActiveDirectory bool
	// viewDiffers is set while searches run as another account than Vault's do.
	viewDiffers bool

	entry      *ldap.Entry
	ownName    string // see findOwnName
	entityName string
	groups     []string // findPolicies adds those that the mount gives the user
	nearMisses []nearMiss
	// noGroups is why the directory gives no groups. It is the cause only if nothing else gives access.
	noGroups *Cause
}

func (d *directoryCheck) close() {
	if d.dir != nil {
		d.dir.close()
	}
}

// fail is reporter.fail, but allows for what a search as another account than Vault's does not see.
func (d *directoryCheck) fail(f finding) bool {
	if f.absence && d.viewDiffers {
		if d.dir.boundAs == "" {
			return d.out.giveUp(msg.M("ldap.unknown.anonymous"), f.evidence...)
		}
		f.likely = true
	}
	return d.out.fail(f)
}

// search runs a query, and keeps its command for the step's line.
func (d *directoryCheck) search(ctx context.Context, q query) ([]*ldap.Entry, error) {
	d.out.commands = append(d.out.commands, d.dir.formatSearch(q))
	return d.dir.search(ctx, q)
}

// failTemplate reports a filter that cannot be rendered.
func (d *directoryCheck) failTemplate(key string, err error) bool {
	if errors.Is(err, errUnboundedTemplate) {
		return d.out.giveUp(msg.M("ldap.unknown.template", "key", key), err.Error())
	}
	return d.fail(finding{id: "invalid-filter", args: []any{"key", key}, evidence: []string{err.Error()}})
}

// failSearch reports the error of a search below the base that a config key names.
func (d *directoryCheck) failSearch(key, base string, err error) bool {
	f := finding{args: []any{"key", key, "base", base}, evidence: []string{err.Error()}}
	switch resultCode(err) {
	case ldap.LDAPResultNoSuchObject:
		f.id, f.absence = "base-missing", true
		if key == "groupdn" {
			f.effect = RefusedByVersion
		}
	case ldap.LDAPResultInvalidDNSyntax:
		f.id = "base-missing"
	case ldap.LDAPResultReferral:
		f.id = "base-referral"
	case ldap.LDAPResultInsufficientAccessRights, ldap.LDAPResultOperationsError, ldap.LDAPResultInappropriateAuthentication,
		ldap.LDAPResultUnwillingToPerform: // Active Directory refuses anonymous searches with an operations error
		f.id, f.absence = "search-denied", true
	case ldap.LDAPResultStrongAuthRequired, ldap.LDAPResultConfidentialityRequired:
		f.id = "encryption-required"
	default:
		return d.out.giveUp(msg.M("ldap.unknown.request"), err.Error())
	}
	return d.fail(f)
}
