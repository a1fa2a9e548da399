package ldaplogin

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"io"
	"io/fs"
	"maps"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/novatui/novatui/app/practice/lab"
	"github.com/novatui/novatui/etcdops/starvault"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
	"github.com/novatui/novatui/test/testkit/vaulttest"
)

const (
	userPassword       = "Planted-user-7Qx"
	servicePassword    = "Planted-service-4Zk"
	passwordWithSpaces = "  Planted spaces-2Wm "
	clientPath         = "identity/oidc/client/oidc-kubernetes-client"
	redirectURI        = "http://127.0.0.1/callback" // never requested
)

// readOnlyPolicy has the permissions that --help lists.
const readOnlyPolicy = `path "sys/auth" { capabilities = ["read"] }
path "sys/locked-users" { capabilities = ["read"] }
path "auth/ldap/*" { capabilities = ["read"] }
path "identity/*" { capabilities = ["read", "list"] }
path "identity/lookup/*" { capabilities = ["update"] }`

type object = map[string]any

// fixture is a one-node lab with Vault, whose LDAP method maps the group admins to the policy admin.
type fixture struct {
	t        *testing.T
	lab      *lab.Lab
	vault    *vaulttest.Cluster
	program  string
	home     string // novatui's
	dir      string // the test's, with the secrets and certificates
	token    string
	accessor string
	clientID string
	config   object
	// secretValue is from a Secret in etcd, so snapshots contain it.
	secretValue string
	secrets     []string
	printed     bytes.Buffer
	// listBinds returns the DNs of all binds so far, if the directory logs them.
	listBinds func() []string
}

var must = testkit.Must

func findProgram(t *testing.T, name string) string {
	path, err := exec.LookPath(name)
	if err != nil {
		if path, err = exec.LookPath("/usr/sbin/" + name); err != nil {
			t.Skipf("needs %s", name)
		}
	}
	return path
}

func newFixture(t *testing.T) *fixture {
	vaulttest.Program(t)
	findProgram(t, "ldapsearch")
	program, remove, err := labtest.Program()
	must(t, err)
	t.Cleanup(func() { remove() })
	f := &fixture{t: t, program: program, home: t.TempDir(), dir: t.TempDir()}
	f.lab, err = lab.Up(t.Context(), lab.Options{Program: program, Nodes: 1, Keys: 300, OwnedByCaller: true})
	must(t, err)
	t.Cleanup(func() { f.lab.Down(context.Background()) })
	f.vault = vaulttest.Start(t, f.lab.NodeRoot(f.lab.NodeNames()[0]))
	f.write("sys/auth/ldap", object{"type": "ldap"})
	f.write("auth/ldap/groups/admins", object{"policies": "admin"})
	f.write("sys/policies/acl/check", object{"policy": readOnlyPolicy})
	f.accessor = f.read("sys/auth/ldap")["accessor"].(string)
	var created struct {
		Auth struct {
			Token string `json:"client_token"`
		}
	}
	f.vault.Call(http.MethodPost, "auth/token/create", `{"policies":["check"]}`, &created)
	f.token = created.Auth.Token
	f.writeFile("token", f.token)
	f.secrets = []string{f.token, f.vault.RootToken, userPassword, servicePassword, strings.TrimSpace(passwordWithSpaces)}
	for _, share := range f.vault.Shares {
		data, _ := starvault.Secret(share).Decode()
		f.secrets = append(f.secrets, string(data))
	}
	return f
}

func (f *fixture) writeFile(name, content string) string {
	path := filepath.Join(f.dir, name)
	must(f.t, os.WriteFile(path, []byte(content), 0o600))
	return path
}

func (f *fixture) write(path string, data object) object {
	body, _ := json.Marshal(data)
	status, text := f.vault.Nodes[0].Call(f.vault.RootToken, http.MethodPost, path, string(body))
	if status/100 != 2 {
		f.t.Fatalf("%s: %d %s", path, status, text)
	}
	var response struct{ Data object }
	json.Unmarshal(text, &response) // may be empty
	return response.Data
}

func (f *fixture) read(path string) object {
	var response struct{ Data object }
	f.vault.Call(http.MethodGet, path, "", &response)
	return response.Data
}

// addGroup creates an external identity group with an alias, and returns its ID.
func (f *fixture) addGroup(name, alias string) string {
	id := f.write("identity/group", object{"name": name, "type": "external"})["id"].(string)
	f.write("identity/group-alias", object{"name": alias, "mount_accessor": f.accessor, "canonical_id": id})
	return id
}

func (f *fixture) addClient(groupIDs ...string) {
	f.write("identity/oidc/assignment/kubernetes", object{"group_ids": groupIDs})
	f.write(clientPath, object{"redirect_uris": redirectURI, "assignments": "kubernetes"})
	client := f.read(clientPath)
	f.clientID = client["client_id"].(string)
	f.secrets = append(f.secrets, client["client_secret"].(string))
}

// configure writes the working config with changes. Vault keeps the keys that a write omits.
func (f *fixture) configure(changes object) object {
	config := object{
		"userfilter": "({{.UserAttr}}={{.Username}})", "groupattr": "cn", "bindpass": servicePassword,
		"groupfilter": "(|(memberUid={{.Username}})(member={{.UserDN}})(uniqueMember={{.UserDN}}))",
		"upndomain":   "", "starttls": false, "insecure_tls": false, "discoverdn": false, "use_token_groups": false,
		"max_page_size": 0, "anonymous_group_search": false, "request_timeout": 90,
	}
	maps.Copy(config, f.config)
	maps.Copy(config, changes)
	f.write("auth/ldap/config", config)
	return config
}

func (f *fixture) command(args ...string) *exec.Cmd {
	cmd := exec.Command(f.program, slices.Concat(args, []string{"--cluster", f.lab.ClusterFile(), "--debug"})...)
	cmd.Dir = f.dir
	cmd.Env = append(os.Environ(), "HOME="+f.home, "TMPDIR="+f.home, "XDG_STATE_HOME="+f.home, "XDG_CONFIG_HOME="+f.home, "LC_ALL=C.UTF-8", "SSH_AUTH_SOCK=")
	return cmd
}

// run is runCommand for `starvault login`.
func (f *fixture) run(args ...string) (status int, stdout []byte, all string) {
	return f.runCommand(slices.Concat([]string{"starvault", "login"}, args)...)
}

// runCommand returns the exit status of a command, its stdout, and everything it printed.
func (f *fixture) runCommand(args ...string) (status int, stdout []byte, all string) {
	cmd := f.command(slices.Concat(args, []string{"--batch"})...)
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	stdout, _ = cmd.Output()
	all = stderr.String() + string(stdout)
	f.printed.WriteString(all)
	return cmd.ProcessState.ExitCode(), stdout, all
}

// outcome is what a real login shows.
type outcome struct {
	status    int
	text      string
	isAdmin   bool
	isAllowed bool // by the OIDC client, or without one by a policy
}

func (f *fixture) logIn(user, password string) outcome {
	node := f.vault.Nodes[0]
	status, body := node.Call("", http.MethodPost, "auth/ldap/login/"+url.PathEscape(user), `{"password":"`+password+`"}`)
	if status != http.StatusOK {
		return outcome{status: status, text: string(body)}
	}
	var response struct {
		Auth struct {
			Token    string `json:"client_token"`
			Policies []string
		}
	}
	must(f.t, json.Unmarshal(body, &response))
	o := outcome{status: status, isAdmin: slices.Contains(response.Auth.Policies, "admin")}
	o.isAllowed = slices.ContainsFunc(response.Auth.Policies, func(name string) bool { return name != "default" })
	if f.clientID != "" {
		status, body = node.Call(response.Auth.Token, http.MethodGet, "identity/oidc/provider/default/authorize?scope=openid&response_type=code&state=s&nonce=n&client_id="+
			f.clientID+"&redirect_uri="+redirectURI, "")
		if status == http.StatusOK {
			request := object{"grant_type": "authorization_code", "redirect_uri": redirectURI, "client_id": f.clientID, "client_secret": f.read(clientPath)["client_secret"]}
			must(f.t, json.Unmarshal(body, &request)) // adds the code
			body, _ = json.Marshal(request)
			status, body = node.Call("", http.MethodPost, "identity/oidc/provider/default/token", string(body))
		}
		o.isAllowed, o.text = status == http.StatusOK, string(body)
	}
	return o
}

// row is one fault, or its absence.
type row struct {
	name, user string
	config     object
	// account searches instead of the service account; "-" is no account.
	account string
	cause   string
	// unknown expects no verdict.
	unknown bool
	// mentions is expected in novatui's output, and vaultSays in the response to the real login.
	mentions, vaultSays string
	// searchStatus is the LDAP result with which a printed command repeats the fault.
	searchStatus int
}

// document is the JSON of novatui starvault login, as a script would read it.
type document struct {
	Verdict string
	Cause   *struct{ ID, Step, Effect string }
	Steps   []struct {
		Result   string
		Commands []string
	}
}

func (f *fixture) checkRows(rows []row) {
	for _, r := range rows {
		f.t.Run(r.name, func(t *testing.T) {
			r.user = cmp.Or(r.user, "alice")
			d, password := f.diagnose(t, r)
			f.compareWithLogin(t, r, d)
			f.runSearches(t, r, d, password)
		})
	}
}

func (f *fixture) diagnose(t *testing.T, r row) (d document, password string) {
	config := f.configure(r.config)
	args, account := []string{r.user, "-o", "json", "--token-file", "token"}, cmp.Or(r.account, config["binddn"].(string))
	if password = config["bindpass"].(string); r.account != "" && r.account != "-" {
		args, password = append(args, "--bind-dn", r.account), userPassword
	}
	var allowed []string
	if account != "" && account != "-" {
		args, allowed = append(args, "--bind-password-file", f.writeFile("password", "\ufeff"+password+"\r\n")), []string{account}
	}
	var before []string
	if f.listBinds != nil {
		before = f.listBinds()
	}
	status, stdout, all := f.run(args...)
	if err := json.Unmarshal(stdout, &d); err != nil {
		t.Fatalf("%v\n%s", err, all)
	}
	if f.listBinds != nil {
		if binds := f.listBinds()[len(before):]; len(binds) > 0 && !slices.Equal(binds, allowed) {
			t.Errorf("novatui bound as %q, want at most %q", binds, allowed)
		}
	}
	verdict, wantStatus, cause := "no-fault-found", 0, ""
	if r.unknown {
		verdict, wantStatus = "unknown", 1
	} else if r.cause != "" {
		verdict, wantStatus = "fault", 1
	}
	if d.Cause != nil {
		cause = d.Cause.ID
	}
	if cause != r.cause || d.Verdict != verdict || status != wantStatus || !strings.Contains(all, r.mentions) || strings.Contains(all, "<no value>") {
		t.Fatalf("exit status %d; want %s %q, mentioning %q:\n%s", status, verdict, r.cause, r.mentions, all)
	}
	return d, password
}

// denials has what Vault responds for the causes that are not about assignments.
var denials = map[string]string{
	"oidc-provider": "to use the provider", "oidc-key": "to use the key", "oidc-redirect": "redirect_uri is not allowed",
	"no-default-policy": "permission denied", "authorize-denied": "permission denied", "name-spelling": "denied",
}

func (f *fixture) compareWithLogin(t *testing.T, r row, d document) {
	got := f.logIn(r.user, userPassword)
	if got.status != http.StatusOK {
		f.write("sys/locked-users/"+f.accessor+"/unlock/"+url.PathEscape(r.user), nil)
	}
	agrees := got.isAllowed || r.unknown
	if d.Cause != nil {
		switch d.Cause.Effect {
		case "refused":
			agrees = got.status == http.StatusBadRequest || got.status == http.StatusForbidden
		case "refused-by-some-versions": // 1.19 lets the user in, without groups if their search failed
			agrees = got.status == http.StatusOK && got.isAdmin == (d.Cause.Step != "groups")
		case "oidc-denied":
			agrees = got.status == http.StatusOK && !got.isAllowed && strings.Contains(got.text, cmp.Or(denials[d.Cause.ID], "not authorized by client assignment"))
		case "no-groups", "no-policy":
			agrees = got.status == http.StatusOK && !got.isAllowed
		}
	}
	if !agrees || !strings.Contains(got.text, r.vaultSays) {
		t.Errorf("novatui says %s %+v, but the login gave %+v", d.Verdict, d.Cause, got)
	}
}

func (f *fixture) runSearches(t *testing.T, r row, d document, password string) {
	if r.cause == "not-responding" {
		return // its command hangs, as Vault does
	}
	repeated := r.searchStatus == 0
	for _, step := range d.Steps {
		for _, command := range step.Commands {
			ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
			cmd := exec.CommandContext(ctx, "sh", "-c", command)
			// Without a terminal, -W reads standard input.
			cmd.Dir, cmd.Stdin, cmd.SysProcAttr = f.dir, strings.NewReader(password+"\n"), &syscall.SysProcAttr{Setsid: true}
			out, _ := cmd.CombinedOutput()
			cancel()
			switch status := cmd.ProcessState.ExitCode(); {
			case status != 0 && status == r.searchStatus:
				repeated = true
			case status != 0 || step.Result == "pass" && !bytes.Contains(out, []byte("dn:")):
				t.Errorf("%s\nexit status %d: %s", command, status, out)
			}
		}
	}
	if !repeated {
		t.Errorf("no printed command gives result %d", r.searchStatus)
	}
}

// checkSecrets searches everything that novatui printed or wrote, here or on the node, also for encoded secrets.
func (f *fixture) checkSecrets() {
	texts := map[string]string{"the output": f.printed.String()}
	for _, dir := range []string{f.home, filepath.Join(f.lab.NodeRoot("master-1"), "var/lib/novatui")} {
		filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
			if err == nil && d.Type().IsRegular() && filepath.Base(filepath.Dir(path)) != "bin" { // the agent is large
				data, _ := os.ReadFile(path)
				if unzipped, err := gzip.NewReader(bytes.NewReader(data)); err == nil {
					data, _ = io.ReadAll(unzipped)
				}
				texts[path] = string(data)
			}
			return nil
		})
	}
	if logs, _ := filepath.Glob(filepath.Join(f.home, "novatui/debug/*")); len(logs) == 0 || texts[logs[0]] == "" {
		f.t.Error("no debug log was searched")
	}
	for where, text := range texts {
		if f.secretValue != "" && !strings.HasSuffix(where, ".db") && strings.Contains(text, f.secretValue) {
			f.t.Errorf("%s contains the value of a Secret", where)
		}
	}
	for _, secret := range f.secrets {
		for _, form := range []string{secret, strings.ToLower(secret), hex.EncodeToString([]byte(secret)), base64.RawStdEncoding.EncodeToString([]byte(secret))} {
			for where, text := range texts {
				if strings.Contains(text, form) {
					f.t.Errorf("%s contains %q", where, form)
				}
			}
		}
	}
}
