// Package ldaplogin finds out why a user cannot log in through Vault's LDAP method, by repeating Vault's steps against
// the directory and then following the user's groups to an OIDC client.
//
// Failed logins lock accounts, both in Vault and in the directory. So the package never logs in through Vault, binds
// at most once, never with an empty password, and stops after a refusal. Only Listen changes anything: a log level.
package ldaplogin

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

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

// checker walks the steps of a login, on the directory's side and on Vault's.
type checker struct {
	Request
	out       *reporter
	directory *directoryCheck
	vault     *vaultCheck
	audit     *auditCheck
}

func newChecker(r Request, report Report) *checker {
	out, now := &reporter{report: report}, time.Now()
	directory := &directoryCheck{user: r.User, config: r.Config, account: r.Account, dial: r.Dial, now: now, out: out}
	return &checker{
		Request: r, out: out, directory: directory,
		vault: &vaultCheck{
			user: r.User, node: r.Node, config: r.Config, mount: r.Mount, client: r.Client, provider: r.Provider, out: out, directory: directory,
		},
		audit: &auditCheck{user: r.User, mount: r.Mount, nodes: r.Nodes, conns: r.Conns, now: now, out: out},
	}
}

// Check walks the steps of a login until one fails. It returns an error only if ctx ends.
func Check(ctx context.Context, r Request) (Report, error) {
	c := newChecker(r, Report{User: r.User, Node: r.Node})
	defer c.directory.close()
	c.walk(ctx, c.listSteps())
	c.retryOwnName(ctx)
	if c.out.report.Cause == nil && c.directory.lacksGroups() { // the login works, but Kubernetes may need the groups for RBAC
		c.out.note(msg.M("ldap.effect.no-groups"))
		c.out.note(msg.M("ldap.verdict.fix", "do", c.directory.noGroups.Do[0]))
	}
	if c.Mount != nil {
		c.out.begin(StepAddress)
		c.vault.checkAddress()
		c.out.step = StepLockout
		c.vault.checkLockout(ctx) // also after a fault: the lock outlasts its fix
	} else {
		c.out.note(msg.M("ldap.note.no-token"))
	}
	c.audit.summarize(ctx)
	if err := ctx.Err(); err != nil {
		return Report{}, fmt.Errorf("checking the login: %w", err)
	}
	if c.out.report.Cause = cmp.Or(c.out.report.Cause, c.out.fallback); c.out.report.Cause == nil {
		c.offerListen()
	}
	return c.out.report, nil
}

// walk runs steps until one fails.
func (c *checker) walk(ctx context.Context, steps []plannedStep) {
	for _, s := range steps {
		c.out.begin(s.id)
		if !s.run(ctx) {
			break
		}
	}
	if c.out.report.Cause == nil && c.directory.lacksGroups() && (c.Mount == nil || c.out.report.Incomplete) {
		c.directory.noGroups.Certain = false // what Vault itself gives the user was not seen
		c.out.blameStep(c.directory.noGroups)
	}
}

// plannedStep is a step to run. Its function reports whether the next one can run.
type plannedStep struct {
	id  StepID
	run func(context.Context) bool
}

func (c *checker) listSteps() []plannedStep {
	steps := []plannedStep{{StepConnect, c.directory.connect}, {StepBind, c.directory.bindAccount}, {StepUser, c.directory.findUser}}
	if c.Config.DiscoverDN && c.Config.BindDN == "" { // Vault searches for the user anonymously
		steps[1], steps[2] = steps[2], steps[1]
	}
	return slices.Concat(steps, []plannedStep{{StepAccount, c.directory.checkAccount}}, c.listAccessSteps())
}

// listAccessSteps returns the steps that follow the user's bind.
func (c *checker) listAccessSteps() []plannedStep {
	steps := []plannedStep{{StepGroups, c.directory.findGroups}, {StepEntity, c.directory.checkEntityName}}
	if c.Mount == nil {
		return steps
	}
	return append(steps, plannedStep{StepPolicies, c.vault.findPolicies}, plannedStep{StepAlias, c.vault.findAliases},
		plannedStep{StepToken, c.vault.checkToken}, plannedStep{StepAssignment, c.vault.checkOIDC})
}
