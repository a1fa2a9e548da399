// Package ldaplogin finds out why a user cannot log in through Vault's LDAP method, by repeating Vault's steps against
// the directory and then following the user's groups to an OIDC client.
//
// Failed logins lock accounts, both in Vault and in the directory. So the package never logs in through Vault, binds
// at most once, never with an empty password, and stops after a refusal. Only Listen changes anything: a log level.
package ldaplogin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/go-ldap/ldap/v3"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/starvault"
)

// Account is the directory account that searches. The zero Account searches anonymously.
type Account struct {
	DN       string
	password func() string // a function, so that no formatting verb prints it
}

// NewAccount returns an account, which is anonymous unless it has both a name and a password.
func NewAccount(dn, password string) Account {
	if dn == "" || password == "" {
		return Account{}
	}
	return Account{DN: dn, password: func() string { return password }}
}

// Request is the input of Check, Listen and ListUsers.
type Request struct {
	User    string
	Config  Config
	Account Account
	Node    string
	Dial    DialFunc
	// Mount is nil without a token; only the directory is checked then.
	Mount *Mount
	// Client is the OIDC client to check. Empty means Nova's client for Kubernetes, or else any.
	Client string
	// Provider is the OIDC provider to check. Empty means any.
	Provider string
	// Nodes are searched for the audit log, through Conns.
	Nodes []string
	Conns starvault.Conns
}

// checker is the state of one Check.
type checker struct {
	Request
	report Report
	now    time.Time

	step     StepID
	commands []string // of the current step

	dir               *directory
	root              string // the naming context of userdn
	isActiveDirectory bool
	// viewDiffers is set while searches run as another account than Vault's do.
	viewDiffers bool

	entry      *ldap.Entry
	ownName    string // see findOwnName
	entityName string
	groups     []string
	nearMisses []nearMiss
	access     access
	// noGroups is why the directory gives no groups. It is the cause only if nothing else gives access.
	noGroups *Cause
	// fallback is the cause to report if no step fails.
	fallback *Cause
}

// Check walks the steps of a login until one fails. It returns an error only if ctx ends.
func Check(ctx context.Context, r Request) (Report, error) {
	c := &checker{Request: r, report: Report{User: r.User, Node: r.Node}, now: time.Now()}
	defer c.close()
	c.walk(ctx, c.listSteps())
	c.retryOwnName(ctx)
	if c.report.Cause == nil && c.lacksGroups() { // the login works, but Kubernetes may need the groups for RBAC
		c.note(msg.M("ldap.effect.no-groups"))
		c.note(msg.M("ldap.verdict.fix", "do", c.noGroups.Do[0]))
	}
	if c.Mount != nil {
		c.step, c.commands = StepAddress, nil
		c.checkAddress()
		c.step = StepLockout
		c.checkLockout(ctx) // also after a fault: the lock outlasts its fix
	} else {
		c.note(msg.M("ldap.note.no-token"))
	}
	c.summarizeAudit(ctx)
	if err := ctx.Err(); err != nil {
		return Report{}, fmt.Errorf("checking the login: %w", err)
	}
	if c.report.Cause = cmp.Or(c.report.Cause, c.fallback); c.report.Cause == nil {
		c.offerListen()
	}
	return c.report, nil
}

func (c *checker) close() {
	if c.dir != nil {
		c.dir.close()
	}
}

// walk runs steps until one fails.
func (c *checker) walk(ctx context.Context, steps []plannedStep) {
	for _, s := range steps {
		c.step, c.commands = s.id, nil
		if !s.run(ctx) {
			break
		}
	}
	if c.report.Cause == nil && c.lacksGroups() && (c.Mount == nil || c.report.Incomplete) {
		c.noGroups.Certain = false // what Vault itself gives the user was not seen
		c.blameStep(c.noGroups)
	}
}

// plannedStep is a step to run. Its function reports whether the next one can run.
type plannedStep struct {
	id  StepID
	run func(context.Context) bool
}

func (c *checker) listSteps() []plannedStep {
	steps := []plannedStep{{StepConnect, c.connect}, {StepBind, c.bindAccount}, {StepUser, c.findUser}}
	if c.Config.DiscoverDN && c.Config.BindDN == "" { // Vault searches for the user anonymously
		steps[1], steps[2] = steps[2], steps[1]
	}
	return slices.Concat(steps, []plannedStep{{StepAccount, c.checkAccount}}, c.listAccessSteps())
}

// listAccessSteps returns the steps that follow the user's bind.
func (c *checker) listAccessSteps() []plannedStep {
	steps := []plannedStep{{StepGroups, c.findGroups}, {StepEntity, c.checkEntityName}}
	if c.Mount == nil {
		return steps
	}
	return append(steps, plannedStep{StepPolicies, c.findPolicies}, plannedStep{StepAlias, c.findAliases},
		plannedStep{StepToken, c.checkToken}, plannedStep{StepAssignment, c.checkOIDC})
}

// record adds the line of the current step.
func (c *checker) record(result Result, detail msg.Msg, evidence ...string) {
	s := Step{ID: c.step, Result: result, Detail: cleanMessage(detail), Commands: c.commands}
	for _, line := range evidence[:min(len(evidence), maxListed)] {
		s.Evidence = append(s.Evidence, cleanLine(line))
	}
	if slices.ContainsFunc(s.Commands, func(command string) bool { return strings.HasPrefix(command, "LDAPTLS_CACERT") }) {
		c.note(msg.M("ldap.note.ca-file", "file", caFile))
	}
	c.report.Steps = append(c.report.Steps, s)
}

func (c *checker) note(m msg.Msg) {
	if !slices.ContainsFunc(c.report.Notes, func(n msg.Msg) bool { return n.ID == m.ID }) {
		c.report.Notes = append(c.report.Notes, cleanMessage(m))
	}
}

func (c *checker) newCause(f finding) *Cause {
	return &Cause{
		ID: f.id, Step: c.step, Effect: cmp.Or(f.effect, Refused), Certain: !f.likely,
		Why: cleanMessage(msg.M("ldap.cause."+string(f.id), f.args...)), Do: []msg.Msg{cleanMessage(msg.M("ldap.fix."+string(f.id), f.args...))},
	}
}

// fail records a fault, and returns false to end the walk.
func (c *checker) fail(f finding) bool {
	if f.absence && c.viewDiffers {
		if c.dir.boundAs == "" {
			return c.giveUp(msg.M("ldap.unknown.anonymous"), f.evidence...)
		}
		f.likely = true
	}
	c.report.Cause = c.newCause(f)
	c.record(Fail, c.report.Cause.Why, f.evidence...)
	return false
}

// blameStep makes a step that is already recorded the faulty one, and returns false to end the walk.
func (c *checker) blameStep(cause *Cause) bool {
	s := c.findStep(cause.Step)
	c.report.Cause, s.Result, s.Detail = cause, Fail, cause.Why
	return false
}

// findStep returns a step that is already recorded.
func (c *checker) findStep(id StepID) *Step {
	return &c.report.Steps[slices.IndexFunc(c.report.Steps, func(s Step) bool { return s.ID == id })]
}

// suspectRefusal records that Vault may refuse the login before it asks the directory. An earlier cause keeps its fix,
// since neither fix helps alone.
func (c *checker) suspectRefusal(f finding, takesPriority bool) {
	f.likely = true
	cause := c.newCause(f)
	c.record(Fail, cause.Why)
	switch first := c.report.Cause; {
	case first == nil:
		c.report.Cause = cause
	case first.Effect == Refused || !takesPriority:
		first.Do = append(first.Do, cause.Do...)
		c.doubtSuccess()
	default:
		cause.Do, c.report.Cause = append(cause.Do, first.Do...), cause
	}
}

// doubtSuccess makes the cause only likely, if it claims that the login itself succeeds.
func (c *checker) doubtSuccess() {
	if cause := c.report.Cause; cause != nil && cause.Effect != Refused {
		cause.Certain = false
	}
}

// giveUp records a step that could not be checked, and returns false to end the walk.
func (c *checker) giveUp(why msg.Msg, evidence ...string) bool {
	c.report.Incomplete = true
	c.record(Unknown, why, evidence...)
	return false
}

// search runs a query, and keeps its command for the step's line.
func (c *checker) search(ctx context.Context, q query) ([]*ldap.Entry, error) {
	c.commands = append(c.commands, c.dir.formatSearch(q))
	return c.dir.search(ctx, q)
}

// failTemplate reports a filter that cannot be rendered.
func (c *checker) failTemplate(key string, err error) bool {
	if errors.Is(err, errUnboundedTemplate) {
		return c.giveUp(msg.M("ldap.unknown.template", "key", key), err.Error())
	}
	return c.fail(finding{id: "invalid-filter", args: []any{"key", key}, evidence: []string{err.Error()}})
}

// failSearch reports the error of a search below the base that a config key names.
func (c *checker) failSearch(key, base string, err error) bool {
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
		return c.giveUp(msg.M("ldap.unknown.request"), err.Error())
	}
	return c.fail(f)
}
