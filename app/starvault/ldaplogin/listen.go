package ldaplogin

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/go-ldap/ldap/v3"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/starvault"
	"github.com/novatui/novatui/remote"
)

const (
	maxMonitored = 64 << 20 // bytes of the server's log
	// loggerTimeout bounds a change of the log level, which an interrupt does not cut short.
	loggerTimeout = 30 * time.Second
	settleTime    = 2 * time.Second
)

// ListenOptions is the input of Listen beside the Request.
type ListenOptions struct {
	// Wait is how long the user has to try.
	Wait time.Duration
	// Notify is told when the user can try, and when the log level is back.
	Notify func(msg.Msg)
	// Reconnect finds the server on Request.Node again. While Listen waits, the SSH connection may break, or another
	// process may take the server's port.
	Reconnect func(context.Context) (*starvault.Client, error)
}

// Listen reads Vault's own log while the user logs in once, which alone shows whether the stored bindpass works. It
// sets the mount's logger to debug, and back before it returns, also when ctx ends. If that fails, the error comes
// with the report; with any other error the report has no steps.
func Listen(ctx context.Context, r Request, o ListenOptions) (Report, error) {
	c := newChecker(r, Report{User: r.User, Node: r.Node})
	c.out.begin(StepLockout)
	var err error
	// The login of a name that Vault has locked never reaches the LDAP method.
	if !c.vault.checkLockout(ctx) {
		c.out.step, c.out.report.Cause, c.out.report.Incomplete = StepListen, nil, false
		err = c.vault.listen(ctx, o)
	}
	if ctx.Err() == nil && (err == nil || c.out.report.hasStep(StepListen)) {
		c.audit.summarize(ctx)
		if ctx.Err() == nil {
			return c.out.report, err
		}
	}
	return Report{}, cmp.Or(err, fmt.Errorf("waiting for a login: %w", ctx.Err()))
}

func (v *vaultCheck) listen(ctx context.Context, o ListenOptions) (err error) {
	log := logger{client: v.mount.client, name: "auth." + v.mount.kind + "." + v.mount.accessor}
	before, err := log.readLevel(ctx)
	if err != nil {
		return explainListenDenial(err)
	}
	waiting, cancel := context.WithTimeout(ctx, o.Wait)
	defer cancel()
	// The stream comes first, so that a token that may not read it changes nothing.
	stream, err := log.client.Stream(waiting, http.MethodGet, "sys/monitor?log_level=debug&log_format=json", nil, maxMonitored)
	if err != nil {
		return explainListenDenial(err)
	}
	defer stream.Close()
	if before != "debug" && before != "trace" {
		// Cancelled in flight, this request could arrive after the one that reverts it.
		uncancelled, done := context.WithTimeout(context.WithoutCancel(ctx), loggerTimeout)
		defer done()
		if err = log.setLevel(uncancelled, "debug"); starvault.StatusOf(err)/100 == 4 {
			return explainListenDenial(err)
		}
		defer func() { err = cmp.Or(log.restoreLevel(ctx, before, o), err) }()
		if err != nil {
			return err
		}
	}
	o.Notify(cleanMessage(msg.M("ldap.listen.ready", "user", v.user, "node", v.node, "until", msg.Stamp(time.Now().Add(o.Wait)))))
	switch line, err := awaitLogin(stream, cancel, log.name, v.user); {
	case err == nil:
		v.evaluateLogLine(line)
	case errors.Is(waiting.Err(), context.DeadlineExceeded):
		v.out.giveUp(msg.M("ldap.listen.timeout"))
	default:
		v.out.giveUp(msg.M("ldap.listen.broken"), err.Error())
	}
	return nil
}

func explainListenDenial(err error) error {
	if starvault.StatusOf(err) == http.StatusForbidden {
		return msg.WithHint(err, msg.M("ldap.listen.token-hint"))
	}
	return err
}

// logger is one of the server's loggers. Its level is kept in memory, on that server only.
type logger struct {
	client *starvault.Client
	name   string
}

func (l logger) locate() string { return "sys/loggers/" + url.PathEscape(l.name) }

var logLevel = regexp.MustCompile(`^(trace|debug|info|warn|error)$`)

// readLevel fails for a level that setLevel could not put back.
func (l logger) readLevel(ctx context.Context) (string, error) {
	var response struct{ Data map[string]string }
	if err := l.client.Get(ctx, l.locate(), &response); err != nil {
		return "", err
	}
	if level := response.Data[l.name]; logLevel.MatchString(level) {
		return level, nil
	}
	return "", msg.Error{Msg: cleanMessage(msg.M("ldap.listen.no-logger", "name", l.name))}
}

func (l logger) setLevel(ctx context.Context, level string) error {
	return l.client.Post(ctx, l.locate(), map[string]string{"level": level}, nil)
}

// restoreLevel writes the earlier level. A DELETE would bring the level of the server's config file instead, and undo
// an administrator's own change.
func (l logger) restoreLevel(ctx context.Context, level string, o ListenOptions) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), loggerTimeout)
	defer cancel()
	node := l.client.Node()
	found, err := o.Reconnect(ctx)
	if err == nil {
		l.client = found
		err = l.setLevel(ctx, level)
	}
	if err != nil {
		return msg.WithHint(msg.Error{Msg: cleanMessage(msg.M("ldap.listen.not-restored", "node", node, "error", err.Error()))},
			cleanMessage(msg.M("ldap.listen.restore-hint", "path", remote.Quote(l.locate()), "level", level)))
	}
	o.Notify(msg.M("ldap.listen.restored", "level", level))
	return nil
}

// logLine is a line of sys/monitor.
type logLine struct {
	Module   string `json:"@module"`
	Message  string `json:"@message"`
	Username string `json:"username"`
	Error    string `json:"error"`
}

// The messages of the LDAP method. In Vault 1.19 logUserFound is the last line of a successful login. Vault 1.14 logs
// it before the user's bind, and continues with logUserBindFailed or logGroupsFound.
const (
	logSearching      = "discovering user" // 1.14, if it searches for the user
	logSearchFailed   = "error getting user bind DN"
	logUserFound      = "user binddn fetched"
	logUserBindFailed = "ldap bind failed"
	logGroupsFound    = "groups fetched from server"
)

// awaitLogin returns the line that ends the user's login, or the first error that may be theirs: an error names no
// user. After a line that may be the last, it gives the server settleTime to log more, and then calls endStream.
func awaitLogin(stream io.Reader, endStream func(), module, user string) (logLine, error) {
	settled := time.AfterFunc(math.MaxInt64, endStream) // armed by Reset
	defer settled.Stop()
	lines := bufio.NewScanner(stream)
	lines.Buffer(nil, maxLine)
	isFound, logsEveryStep := false, false
	for lines.Scan() {
		var line logLine
		if json.Unmarshal(lines.Bytes(), &line) != nil || line.Module != module {
			continue
		}
		switch {
		case line.Message == logSearching:
			logsEveryStep = true
		case line.Message == logUserFound && strings.EqualFold(line.Username, user):
			if isFound = true; !logsEveryStep {
				settled.Reset(settleTime)
			}
		case line.endsLogin(isFound):
			return line, nil
		}
	}
	if isFound && !settled.Stop() {
		return logLine{Message: logUserFound}, nil
	}
	return logLine{}, fmt.Errorf("sys/monitor: %w", cmp.Or(lines.Err(), io.EOF))
}

// endsLogin reports whether a line can be the result of a login whose user has, or has not yet, been found.
func (l logLine) endsLogin(isFound bool) bool {
	if l.Message == logSearchFailed {
		return !isFound
	}
	return isFound && (l.Error != "" || l.Message == logGroupsFound)
}

var loggedResult = regexp.MustCompile(`LDAP Result Code (\d+)`)

func (v *vaultCheck) evaluateLogLine(line logLine) {
	if line.Error == "" {
		v.out.record(Pass, msg.M("ldap.listen.accepted", "user", v.user))
		return
	}
	f := classifyLogLine(line, v.config.BindDN)
	f.evidence = []string{line.Message + ": " + line.Error}
	if f.likely {
		v.out.note(msg.M("ldap.listen.no-name"))
	}
	v.out.fail(f)
}

// classifyLogLine names the fault behind a logged error. A fault of the service account is certain, since it is the
// same for every user.
func classifyLogLine(line logLine, service string) finding {
	code := 0
	if m := loggedResult.FindStringSubmatch(line.Error); m != nil {
		code, _ = strconv.Atoi(m[1]) // too many digits are no known code
	}
	isRefusal, state := code == ldap.LDAPResultInvalidCredentials, parseRefusal(line.Error, "")
	isService := strings.Contains(line.Error, "bind (service) failed")
	isUser := strings.Contains(line.Error, "unable to bind user") || line.Message == logUserBindFailed
	switch {
	case code == ldap.LDAPResultStrongAuthRequired || code == ldap.LDAPResultConfidentialityRequired:
		return finding{id: "encryption-required"}
	case isRefusal && isService && state != "":
		return newServiceFinding(service, state, nil)
	case isRefusal && isService:
		return finding{id: "stored-bindpass", args: []any{"dn", service}}
	case isRefusal && isUser && state != "":
		return finding{id: state, likely: true}
	case isRefusal && isUser:
		return finding{id: "user-credentials", likely: true}
	}
	return finding{id: "logged-error", likely: true}
}

// offerListen adds the command that checks what the walk cannot.
func (c *checker) offerListen() {
	args := remote.Quote(c.User)
	if c.Mount != nil && c.Mount.isNamed {
		args += " --mount " + remote.Quote(c.Mount.Path)
	}
	c.out.note(msg.M("ldap.note.listen", "args", args))
}
