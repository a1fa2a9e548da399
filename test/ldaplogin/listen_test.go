package ldaplogin

import (
	"net/http"
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"github.com/novatui/novatui/test/testkit/labtest"
	"github.com/novatui/novatui/test/testkit/vaulttest"
)

// optionalPolicy has what --help lists for the audit log and for --listen.
const optionalPolicy = `
path "sys/audit" { capabilities = ["read", "sudo"] }
path "sys/monitor" { capabilities = ["read"] }
path "sys/loggers/auth.ldap.*" { capabilities = ["read", "update"] }`

const listening = "each failure counts towards a lockout."

func (f *fixture) allow(policy string) {
	f.write("sys/policies/acl/check", object{"policy": readOnlyPolicy + policy})
}

func (f *fixture) loggerPath() string { return "sys/loggers/auth.ldap." + f.accessor }

func (f *fixture) expectLevel(want string) {
	f.t.Helper()
	if got := f.read(f.loggerPath())["auth.ldap."+f.accessor]; got != want {
		f.t.Errorf("the log level is %v, want %s", got, want)
	}
}

func (f *fixture) startOnTerminal(args ...string) (*vaulttest.Terminal, *exec.Cmd) {
	cmd := f.command(args...)
	return vaulttest.StartOnTerminal(f.t, cmd, &f.printed), cmd
}

func (f *fixture) startListening(user string) (*vaulttest.Terminal, *exec.Cmd) {
	term, cmd := f.startOnTerminal("starvault", "login", user, "--listen", "--token-file", "token")
	term.Await(listening)
	return term, cmd
}

func (f *fixture) checkListenRefusals() {
	args := []string{"alice", "--listen", "--token-file", "token"}
	f.expect(2, append(args, "--bind-dn", bob), "--listen conflicts")
	for _, policy := range []string{"", strings.Replace(optionalPolicy, "sys/monitor", "other", 1), strings.Replace(optionalPolicy, `, "update"`, "", 1)} {
		f.allow(policy)
		f.expect(1, args, "Nothing was changed")
	}
	f.expectLevel("info")
	f.allow(optionalPolicy)
}

func (f *fixture) checkListen() {
	// A level that is not the server's default must come back too.
	f.write(f.loggerPath(), object{"level": "warn"})

	// The walk cannot see a stale bindpass, and offers the command that can.
	f.configure(object{"bindpass": "Stale-" + servicePassword})
	f.expect(0, f.argsFor("alice", "--mount", "ldap"), "No fault found", "novatui starvault login alice --mount ldap --listen --cluster")
	term, _ := f.startListening("alice")
	f.expectLevel("debug")
	f.logIn("alice", userPassword)
	term.Expect(1, "Cause: the directory refuses the service account "+service+" with the bindpass stored", "bind (service) failed", "back at warn")
	f.expectLevel("warn")

	f.configure(nil)
	binds := len(f.listBinds())
	term, _ = f.startOnTerminal("starvault", "login", "alice", "--listen", "--token-file", "token", "--lang", "ru")
	term.Await("приближает блокировку.")
	if got := f.listBinds()[binds:]; len(got) > 0 {
		f.t.Errorf("--listen led to the binds %q", got)
	}
	f.logIn("alice", "Wrong-"+userPassword)
	term.Expect(1, "Вероятная причина: каталог отклоняет bind самого пользователя", "может относиться к другому")

	term, _ = f.startListening("typo")
	f.logIn("typo", userPassword)
	term.Expect(1, "Likely cause: StarVault logged the error above", "not unique")

	term, _ = f.startListening("ALICE")
	f.logIn("bob", userPassword)
	f.logIn("alice", userPassword)
	if words := term.Expect(0, "accepted StarVault's binds for ALICE"); strings.Contains(words, "bob") {
		f.t.Error("another user's login was printed")
	}
	f.expectLevel("warn")

	for range 5 {
		f.logIn("stranger", userPassword)
	}
	f.expect(1, []string{"stranger", "--listen", "--token-file", "token"}, "has locked out stranger")
}

func (f *fixture) checkListenExits() {
	term, _ := f.startListening("alice")
	term.Type("\x03")
	term.Expect(130, "back at warn")
	f.expectLevel("warn")
	for _, signal := range []syscall.Signal{syscall.SIGTERM, syscall.SIGHUP} {
		term, cmd := f.startListening("alice")
		must(f.t, cmd.Process.Signal(signal))
		term.Expect(130)
		f.expectLevel("warn")
	}

	f.write(f.loggerPath(), object{"level": "trace"})
	term, _ = f.startListening("alice")
	f.expectLevel("trace")
	term.Type("\x03")
	term.Expect(130)
	f.expectLevel("trace")
	f.vault.Call(http.MethodDelete, f.loggerPath(), "", nil)
}

// The wait is longer than Vault's limit for other requests, 90 seconds.
func TestListenWaitsFiveMinutes(t *testing.T) {
	labtest.OnlyFull(t)
	slapd := findProgram(t, "slapd")
	f := newFixture(t)
	f.startOpenLDAP(slapd)
	f.configure(nil)
	f.allow(optionalPolicy)
	f.expect(1, []string{"alice", "--listen", "--token-file", "token"}, "no login was logged in time", "back at info", "The check is incomplete")
	f.expectLevel("info")
}

// checkListenLosesServer leaves Vault sealed.
func (f *fixture) checkListenLosesServer() {
	term, _ := f.startListening("alice")
	f.vault.Nodes[0].Kill()
	term.Expect(1, "the log stream ended", "may still log at level debug", "vault write "+f.loggerPath()+" level=info")
	f.vault.Nodes[0].Start()
}
