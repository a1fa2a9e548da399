package ldaplogin

import (
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit/labtest"
	"github.com/novatui/novatui/test/testkit/vaulttest"
)

// The parts share servers, whose start takes much of the time.
func TestListenAuditSummaryAndPrompts(t *testing.T) {
	labtest.OnlyFull(t)
	slapd := findProgram(t, "slapd")
	f := newFixture(t)
	plain, secure := f.startOpenLDAP(slapd)
	f.configure(nil)
	f.checkListenRefusals()
	f.checkAuditSummary(plain)
	f.checkListen()
	f.checkListenExits()
	f.checkPasswordPrompt(secure)
	f.checkTokenPrompt()
	f.checkSecrets()
}

// Every command that takes a token, a share or a password runs with --debug; then all output and files are searched.
func TestEveryCommandLeaksNoSecret(t *testing.T) {
	labtest.OnlyFull(t)
	slapd := findProgram(t, "slapd")
	f := newFixture(t)
	_, secure := f.startOpenLDAP(slapd)
	f.configure(nil)
	f.allow(optionalPolicy)
	f.expect(0, f.argsFor("alice"), "No fault found")
	f.checkPasswordPrompt(secure)
	f.checkListenLosesServer()
	f.checkRecordedCommands()
	f.useEtcdPassword()
	f.checkSecrets()
}

func (f *fixture) checkAuditSummary(url string) {
	f.expect(0, f.argsFor("alice"), "not searched: StarVault has no audit device")
	node := f.vault.Nodes[0]
	log := filepath.Join(f.dir, "audit.log")
	// With log_raw, the file has the passwords and tokens in clear.
	f.write("sys/audit/file", object{"type": "file", "options": object{"file_path": log, "log_raw": "true", "prefix": "vault:"}})
	f.logIn("alice", userPassword)
	f.logIn("alice", "Wrong-"+userPassword)
	f.logIn(userPassword, "typed into the wrong field")
	f.logIn("bob", userPassword)
	f.expect(0, f.argsFor("Alice"), "this user's logins have failed since", "(failures: 1); other users since then: 1 succeeded, 1 failed", "on master-1 since")

	must(f.t, os.Rename(log, log+".1"))
	node.Signal(syscall.SIGHUP)
	vaulttest.Await(f.t, "Vault reopens its audit log", func() bool {
		_, err := os.Stat(log)
		return err == nil
	})
	f.configure(object{"url": fmt.Sprint("ldap://127.0.0.1:", labtest.FreePorts(f.t, 1)[0])}) // logged without an error
	f.logIn("alice", userPassword)
	f.logIn("bob", userPassword)
	f.configure(object{"url": url})
	f.expect(0, f.argsFor("alice"), "(failures: 2, user names: 2): suspect the service account or the directory")
	f.logIn("alice", userPassword)
	f.expect(0, f.argsFor("alice", "--lang", "ru"), "всего успешных входов: 3, ошибок: 4")
}

func (f *fixture) checkPasswordPrompt(secure string) {
	const warning = "the connection is not encrypted"
	for _, config := range []object{nil, {"url": secure}} {
		f.configure(config)
		term, _ := f.startOnTerminal("starvault", "login", "alice", "--bind-dn", "cn=spaces,"+suffix)
		term.Await("(hidden):")
		term.Type(" " + f.token + " \n")
		term.Await("anonymously):")
		term.Type(passwordWithSpaces + "\n")
		if words := term.Expect(0, "searching as cn=spaces"); strings.Contains(words, warning) != (config == nil) {
			f.t.Errorf("config %v: the warning is wrong", config)
		}
	}
}

// checkTokenPrompt kills Vault: the token must not go to whatever has its port after the prompt.
func (f *fixture) checkTokenPrompt() {
	term, _ := f.startOnTerminal("starvault", "login", "alice")
	term.Await("(hidden):")
	stop := f.vault.Nodes[0].Replace()
	term.Type(f.token + "\n")
	term.Expect(1, "StarVault was not found")
	if n := stop(); n > 0 {
		f.t.Errorf("%d requests went to the process that took the port", n)
	}
}

// mustRun runs any command, and returns its stdout and everything it printed.
func (f *fixture) mustRun(want int, args ...string) (stdout, all string) {
	f.t.Helper()
	status, out, all := f.runCommand(args...)
	if status != want {
		f.t.Fatalf("%q: exit status %d, want %d\n%s", args, status, want, all)
	}
	return string(out), all
}

// checkRecordedCommands starts with a sealed Vault.
func (f *fixture) checkRecordedCommands() {
	shares, root := f.writeFile("shares", strings.Join(f.vault.Shares, "\n")), f.writeFile("root-token", f.vault.RootToken)
	backups := filepath.Join(f.home, "backups")
	must(f.t, os.Mkdir(backups, 0o700))
	f.mustRun(0, "diagnose", "-o", "json")
	f.mustRun(1, "snapshot", "save", "--full", "--token-file", root, f.t.TempDir())
	f.mustRun(0, "starvault", "unseal", "--shares-file", shares)
	f.mustRun(0, "starvault", "unseal", "--shares-file", shares) // sends nothing
	f.mustRun(0, "snapshot", "save", f.t.TempDir())
	saved, _ := f.mustRun(0, "snapshot", "save", "--full", "--token-file", root, backups)
	files := strings.Fields(saved)
	f.mustRun(0, "snapshot", "verify", files[len(files)-1], "--shares-file", shares, "--restore-steps")
	f.mustRun(0, "snapshot", "list", backups)
	f.mustRun(0, "snapshot", "list")
	f.mustRun(0, "snapshot", "install-timer", "--into", backups, "--full", "--token-file", root, "--print")
	f.runCommand("who", "namespace", "orders") // The lab has no API server, and so no audit log.
	f.readSecret()

	lines, _ := f.mustRun(0, "events")
	var got []string
	for line := range strings.Lines(lines) {
		var d struct {
			Event   struct{ Action, Outcome string }
			User    struct{ Name string }
			Novatui struct {
				Operator struct {
					SSHUsers []string `json:"ssh_users"`
				}
			}
		}
		must(f.t, json.Unmarshal([]byte(line), &d))
		if got = append(got, fmt.Sprint(d.Event.Action, " ", d.Event.Outcome)); d.User.Name == "" || len(d.Novatui.Operator.SSHUsers) == 0 {
			f.t.Errorf("no operator in %s", line)
		}
	}
	if want := []string{"full-backup failure", "unseal success", "backup success", "full-backup success", "secret-read success"}; !slices.Equal(got, want) {
		f.t.Errorf("the events are %q, want %q", got, want)
	}
	if again, _ := f.mustRun(0, "events"); again != lines || strings.Contains(lines, backups) || strings.Contains(lines, "orders") {
		f.t.Errorf("the events changed, or quote arguments:\n%s%s", lines, again)
	}
	f.sendEventsInVain()

	records := filepath.Join(f.home, "novatui", "secret-access.jsonl")
	must(f.t, os.Rename(records, records+".old"))
	must(f.t, os.Mkdir(records, 0o700))
	if _, all := f.mustRun(0, "snapshot", "save", "--full", "--token-file", root, f.t.TempDir()); !strings.Contains(all, "was not recorded") {
		f.t.Errorf("no warning about the unwritable record:\n%s", all)
	}
}

// readSecret prints a Secret, whose value must not be in any other output, a debug log or the record.
func (f *fixture) readSecret() {
	cmd := f.command("snapshot", "get", "live", "namespace", "orders", "--batch")
	cmd.Stderr = &f.printed
	objects, err := cmd.Output()
	_, value, found := strings.Cut(string(objects), "\n  token: ")
	if err != nil || !found {
		f.t.Fatalf("no Secret in %d bytes: %v", len(objects), err)
	}
	f.secretValue = value[:16]
}

// useEtcdPassword turns etcd's authentication on, and gives a wrong password and the right one.
func (f *fixture) useEtcdPassword() {
	const password, mistyped = "Planted-etcd-9Hv", "Planted-mistyped-3Rb"
	f.secrets = append(f.secrets, password, mistyped)
	etcd, err := suite.Dial(filepath.Join(f.lab.NodeRoot("master-1"), "etc/etcd.env"))
	must(f.t, err)
	defer etcd.Close()
	_, addErr := etcd.UserAdd(f.t.Context(), "root", password)
	_, grantErr := etcd.UserGrantRole(f.t.Context(), "root", "root")
	_, enableErr := etcd.AuthEnable(f.t.Context())
	must(f.t, errors.Join(addErr, grantErr, enableErr))

	login := func(password string, args ...string) []string {
		return append(args, "--etcd-user", "root", "--etcd-password-file", f.writeFile("etcd-password", password))
	}
	f.mustRun(1, login(mistyped, "snapshot", "save", f.home)...)
	f.mustRun(0, login(password, "snapshot", "save", f.home)...)
	f.mustRun(0, login(password, "diagnose", "-o", "json")...)
	f.mustRun(0, login(password, "plan", "defrag", "--out", filepath.Join(f.home, "plan.json"))...)
	f.mustRun(0, login(password, "snapshot", "install-timer", "--into", f.home, "--print")...)
}

// sendEventsInVain uses a server that quotes the password or the token that it refuses.
func (f *fixture) sendEventsInVain() {
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, secret, isBasic := r.BasicAuth()
		if !isBasic {
			secret = r.Header.Get("Authorization")
		}
		http.Error(w, `{"error":{"reason":"refused `+secret+`"}}`, http.StatusUnauthorized)
	}))
	defer server.Close()
	ca := f.writeFile("opensearch.pem", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})))
	const token = "Planted-opensearch-5Jd"
	f.secrets = append(f.secrets, token)
	for _, login := range [][]string{
		{"--user", "anna", "--password-file", f.writeFile("password", servicePassword)},
		{"--token-file", f.writeFile("opensearch-token", token)},
	} {
		if _, all := f.mustRun(1, append([]string{"events", "--send", server.URL, "--cacert", ca}, login...)...); !strings.Contains(all, "5 not confirmed") {
			f.t.Errorf("the records were not sent:\n%s", all)
		}
	}
}
