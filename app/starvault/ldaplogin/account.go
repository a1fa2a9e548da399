package ldaplogin

import (
	"context"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/go-ldap/ldap/v3"

	"github.com/novatui/novatui/assets/msg"
)

// The states in which a directory refuses even the right password.
const (
	accountLocked   CauseID = "account-locked"
	accountDisabled CauseID = "account-disabled"
	accountExpired  CauseID = "account-expired"
	passwordExpired CauseID = "password-expired"
	passwordReset   CauseID = "password-must-change"
	noPassword      CauseID = "no-password"
)

// Active Directory's account flags.
const (
	flagDisabled         = 0x2
	flagLocked           = 0x10
	flagPasswordOptional = 0x20
	flagPasswordExpired  = 0x800000
	computedFlags        = "msDS-User-Account-Control-Computed"
	// A FILETIME counts 100ns since 1601.
	filetimePerSecond = 10_000_000
	filetimeToUnix    = 11_644_473_600
)

// permanentLock is the pwdAccountLockedTime that only an administrator lifts.
const permanentLock = "000001010000Z"

// buildAccountQuery asks for the attributes that tell whether an account may bind.
func (d *directoryCheck) buildAccountQuery(dn string) query {
	attrs := []string{"pwdAccountLockedTime", "pwdChangedTime", "pwdGraceUseTime", "pwdPolicySubentry"}
	if d.isActiveDirectory {
		attrs = []string{"userAccountControl", computedFlags, "accountExpires", "pwdLastSet", "badPwdCount"}
	}
	return query{base: dn, filter: anyEntry, baseOnly: true, attrs: attrs}
}

// accountState is what an entry's attributes tell about a bind.
type accountState struct {
	fault    CauseID
	likely   bool
	unknown  bool // the attributes that would tell are not readable
	evidence []string
}

// checkAccount replaces Vault's bind as the user, which would need the password.
func (d *directoryCheck) checkAccount(ctx context.Context) bool {
	entries, err := d.search(ctx, d.buildAccountQuery(d.entry.DN))
	if err != nil {
		return d.out.giveUp(msg.M("ldap.unknown.request"), err.Error())
	}
	state := accountState{unknown: true}
	if len(entries) == 1 {
		state = d.readAccountState(ctx, entries[0])
	}
	switch {
	case state.fault != "":
		return d.fail(finding{id: state.fault, evidence: state.evidence, likely: state.likely})
	case len(entries) == 1 && d.lacksPassword(ctx, entries[0]):
		// Likely only: a directory can pass the bind on to another server.
		return d.fail(finding{id: noPassword, evidence: state.evidence, likely: true})
	case state.unknown:
		d.out.record(Unknown, msg.M("ldap.step.account.unknown"), state.evidence...)
	default:
		d.out.record(Pass, msg.M("ldap.step.account"))
	}
	return true
}

// lacksPassword reports whether an account was seen to have no password. It never asks for a password's hash.
func (d *directoryCheck) lacksPassword(ctx context.Context, e *ldap.Entry) bool {
	if d.isActiveDirectory {
		return readNumber(e, "userAccountControl")&flagPasswordOptional != 0 && e.GetEqualFoldAttributeValue("pwdLastSet") == "0"
	}
	q := query{base: e.DN, filter: "(userPassword=*)", baseOnly: true, attrs: []string{noAttribute}}
	if found, _ := d.dir.search(ctx, q); len(found) > 0 {
		return false
	}
	// Neither filter matches a hidden attribute on OpenLDAP. Another server may treat it as absent, so the account
	// must also see that some entry other than its own has a password.
	others := query{base: d.config.UserDN, filter: q.filter, attrs: q.attrs, sizeLimit: 2}
	q.filter = "(!" + q.filter + ")"
	if found, _ := d.dir.search(ctx, q); len(found) > 0 {
		found, _ = d.dir.search(ctx, others)
		if slices.ContainsFunc(found, func(other *ldap.Entry) bool { return !isSameDN(other.DN, d.dir.boundAs) }) {
			d.out.commands = append(d.out.commands, d.dir.formatSearch(q))
			return true
		}
	}
	d.out.note(msg.M("ldap.note.password-hidden"))
	return false
}

func (d *directoryCheck) readAccountState(ctx context.Context, e *ldap.Entry) accountState {
	switch {
	case d.isActiveDirectory:
		return judgeFlags(e, d.now)
	case len(e.Attributes) == 0:
		return accountState{unknown: true}
	}
	q := query{base: d.root, filter: "(objectClass=pwdPolicy)", attrs: []string{"pwdLockout", "pwdLockoutDuration", "pwdMaxAge", "pwdGraceAuthNLimit"}}
	if dn := e.GetEqualFoldAttributeValue("pwdPolicySubentry"); dn != "" {
		q.base, q.baseOnly = dn, true
	}
	var policy *ldap.Entry
	if policies, err := d.dir.search(ctx, q); err == nil && len(policies) == 1 {
		policy = policies[0]
	}
	state := judgePolicy(e, policy, d.now)
	// Only cn=config names the default policy, so the directory's only one is assumed to be it.
	state.likely = state.likely || !q.baseOnly && state.fault == passwordExpired
	return state
}

func readNumber(e *ldap.Entry, attr string) int64 {
	n, _ := strconv.ParseInt(e.GetEqualFoldAttributeValue(attr), 10, 64) // absent counts as 0
	return n
}

// judgeFlags interprets an entry of Active Directory.
func judgeFlags(e *ldap.Entry, now time.Time) accountState {
	s := accountState{evidence: listValues(e)}
	computed, expires := readNumber(e, computedFlags), readNumber(e, "accountExpires")
	switch {
	case computed&flagLocked != 0:
		s.fault = accountLocked
	case readNumber(e, "userAccountControl")&flagDisabled != 0:
		s.fault = accountDisabled
	case expires > 0 && expires != math.MaxInt64 && expires/filetimePerSecond-filetimeToUnix < now.Unix():
		s.fault = accountExpired
	case computed&flagPasswordExpired != 0 && e.GetEqualFoldAttributeValue("pwdLastSet") == "0":
		s.fault = passwordReset
	case computed&flagPasswordExpired != 0:
		s.fault = passwordExpired
	default:
		s.unknown = e.GetEqualFoldAttributeValue(computedFlags) == "" || e.GetEqualFoldAttributeValue("userAccountControl") == ""
	}
	return s
}

// judgePolicy interprets an entry under OpenLDAP's ppolicy overlay. The policy is nil if it is not known.
func judgePolicy(e, policy *ldap.Entry, now time.Time) accountState {
	s := accountState{evidence: listValues(e)}
	locked := e.GetEqualFoldAttributeValue("pwdAccountLockedTime")
	if policy == nil {
		if s.unknown = locked == ""; !s.unknown {
			s.fault, s.likely = accountLocked, locked != permanentLock
		}
		return s
	}
	s.evidence = append(append(s.evidence, policy.DN), listValues(policy)...)
	hasElapsed := func(since string, seconds int64) bool {
		t, err := time.Parse("20060102150405Z0700", since)
		return err == nil && seconds > 0 && now.Unix()-t.Unix() >= seconds
	}
	locksOut := strings.EqualFold(policy.GetEqualFoldAttributeValue("pwdLockout"), "TRUE")
	graceLeft := readNumber(policy, "pwdGraceAuthNLimit") - int64(len(e.GetEqualFoldAttributeValues("pwdGraceUseTime")))
	switch {
	case locked != "" && !hasElapsed(locked, readNumber(policy, "pwdLockoutDuration")):
		s.fault, s.likely = accountLocked, !locksOut
	case hasElapsed(e.GetEqualFoldAttributeValue("pwdChangedTime"), readNumber(policy, "pwdMaxAge")) && graceLeft <= 0:
		s.fault = passwordExpired
	}
	return s
}

var refusalData = regexp.MustCompile(`\bdata ([0-9a-f]+)\b`)

// parseRefusal returns the state that a refused bind names, in Active Directory's text or OpenLDAP's control.
func parseRefusal(text, policyReason string) CauseID {
	if m := refusalData.FindStringSubmatch(text); m != nil {
		return map[string]CauseID{"775": accountLocked, "533": accountDisabled, "701": accountExpired, "532": passwordExpired, "773": passwordReset}[m[1]]
	}
	return map[string]CauseID{
		ldap.BeheraPasswordPolicyErrorMap[ldap.BeheraAccountLocked]:   accountLocked,
		ldap.BeheraPasswordPolicyErrorMap[ldap.BeheraPasswordExpired]: passwordExpired,
	}[policyReason]
}
