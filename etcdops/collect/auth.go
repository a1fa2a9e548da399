package collect

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// maxPrompts is how often a password is asked for, as with ssh and sudo.
const maxPrompts = 3

// Credentials are an etcd user and a password, as far as the operator gave them.
type Credentials struct {
	User string
	// Prompt allows asking for the password once etcd turns out to need one. PromptFirst asks in any case: a backup
	// may have authentication enabled while the running etcd has not.
	Prompt, PromptFirst bool
	// password is a function because fmt prints unexported fields without calling their methods.
	password func() string
}

// WithPassword returns the credentials with a password, which is root's if they name no user.
func (c Credentials) WithPassword(password string) Credentials {
	if password != "" {
		c.User, c.password = cmp.Or(c.User, nodeops.RootUser), func() string { return password }
	}
	return c
}

// Login holds the credentials of one session, for the collector's client and for etcdctl on the nodes. A nil Login has
// none. Its methods may be called from several goroutines at once.
type Login struct {
	asker remote.Asker

	mu      sync.Mutex
	given   Credentials
	prompts int
	// needed means that etcdctl's certificate was seen not to be enough.
	needed bool
	// voter is the last endpoint that issued a token. A learner issues none.
	voter *endpoint
}

// NewLogin returns a Login that prompts through asker, which may be nil.
func NewLogin(given Credentials, asker remote.Asker) *Login {
	return &Login{given: given, asker: asker}
}

// credentials returns the user and the password, or two empty strings if there is no password.
func (l *Login) credentials() (user, password string) {
	if l == nil {
		return "", ""
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.given.password == nil {
		return "", ""
	}
	return l.given.User, l.given.password()
}

// prompt asks for the password if one is missing or was mistyped, and reports whether there is a new one.
func (l *Login) prompt(ctx context.Context, a etcdops.AuthFacts) bool {
	if l == nil || l.asker == nil {
		return false
	}
	l.mu.Lock()
	given, again := l.given, l.prompts > 0 && a.Login.Access == nodeops.AccessBadPassword
	missing := given.password == nil && (given.PromptFirst || a.NeedsLogin())
	ask := given.Prompt && l.prompts < maxPrompts && (missing || again)
	if ask {
		l.prompts++
	}
	l.mu.Unlock()
	if !ask {
		return false
	}
	password, err := l.asker.Ask(ctx, remote.Question{
		Kind: etcdops.QuestionEtcdPassword, Node: "etcd", Host: "etcd", Subject: cmp.Or(given.User, nodeops.RootUser), Again: again, Secret: true,
	})
	l.mu.Lock()
	defer l.mu.Unlock()
	if err != nil || password == "" || strings.ContainsAny(password, "\n\x00") {
		l.given.Prompt = false
		return false
	}
	l.given = l.given.WithPassword(password)
	return true
}

func (l *Login) setNeeded(needed bool) {
	if l == nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.needed = needed
}

func (l *Login) setVoter(e *endpoint) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.voter = e
}

func (l *Login) lastVoter() *endpoint {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.voter
}

// Wrap returns a connection on which etcdctl runs as the user, or conn itself where etcdctl's certificate is enough:
// logging in needs quorum, and a certificate does not.
func (l *Login) Wrap(conn remote.Conn) remote.Conn {
	user, password := l.credentials()
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.needed || user == "" || conn == nil {
		return conn
	}
	return loginConn{Conn: conn, input: func() string { return user + "\n" + password + "\n" }}
}

// loginConn hands the credentials to etcdctl through standard input. It lies below the engine, so plans, journals and
// transcripts hold the same commands with and without authentication.
type loginConn struct {
	remote.Conn
	input func() string
}

// Run implements remote.Conn.
func (c loginConn) Run(ctx context.Context, cmd remote.Command, s remote.Streams) (remote.Result, error) {
	isEtcdctl := slices.ContainsFunc(cmd.Env, func(e string) bool { return strings.HasPrefix(e, "ETCDCTL_ENDPOINTS=") })
	if isEtcdctl && s.Stdin == nil && cmd.Stdin == "" {
		cmd.Argv = append([]string{"/bin/sh", "-c", script.Text("etcd-login.sh"), "novatui"}, cmd.Argv...)
		s.Stdin = strings.NewReader(c.input())
	}
	return c.Conn.Run(ctx, cmd, s)
}
