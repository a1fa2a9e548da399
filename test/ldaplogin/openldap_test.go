package ldaplogin

import (
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"strings"
	"testing"

	"github.com/novatui/novatui/test/testkit/labtest"
)

const (
	bindFailed   = "failed to bind as user"
	nestedFilter = "(member:1.2.840.113556.1.4.1941:={{.UserDN}})"
	bob          = "uid=bob," + people
)

func TestVerdictsAgreeWithLoginsOnOpenLDAP(t *testing.T) {
	labtest.OnlyMore(t)
	slapd := findProgram(t, "slapd")
	f := newFixture(t)
	f.checkRows(listConnectionFaults(t, f, slapd))
	f.checkRows(listUserFaults())
	f.checkRows(listGroupFaults())
	f.checkPasswords()
	f.checkLockouts()
	f.checkOIDC()
	f.checkFilesAndText()
	f.checkSecrets()
}

func listConnectionFaults(t *testing.T, f *fixture, slapd string) []row {
	plain, secure := f.startOpenLDAP(slapd)
	down := fmt.Sprint("ldap://127.0.0.1:", labtest.FreePorts(t, 1)[0])
	listener, err := net.Listen("tcp", "127.0.0.1:0") // the kernel completes connections that are never accepted
	must(t, err)
	t.Cleanup(func() { listener.Close() })
	otherCA, _ := newCertificate(t, "other")
	return []row{
		{name: "no fault"},
		{name: "ldaps", config: object{"url": secure}},
		{name: "starttls", config: object{"starttls": true}},
		{name: "insecure_tls", config: object{"url": secure, "certificate": otherCA, "insecure_tls": true}},
		{name: "wrong CA", config: object{"url": secure, "certificate": otherCA}, cause: "certificate", vaultSays: "x509"},
		{name: "wrong CA with starttls", config: object{"starttls": true, "certificate": otherCA}, cause: "certificate", vaultSays: "x509"},
		{name: "the node's CAs", config: object{"url": secure, "certificate": ""}, unknown: true, mentions: "x509"},
		{name: "ldaps on the plain port", config: object{"url": strings.Replace(plain, "ldap", "ldaps", 1)}, cause: "tls"},
		{name: "server down", config: object{"url": down}, cause: "unreachable", vaultSays: "connection refused"},
		{name: "first server down", config: object{"url": down + "," + plain}, mentions: "earlier URLs failed"},
		{name: "space in url", config: object{"url": down + ", " + plain}, cause: "invalid-url", vaultSays: "error parsing url"},
		{
			name: "first server hangs", config: object{"url": "ldap://" + listener.Addr().String() + "," + plain, "request_timeout": 1},
			cause: "not-responding", mentions: plain + ": OK", vaultSays: bindFailed,
		},
		{name: "wrong bindpass", config: object{"bindpass": "Wrong-" + servicePassword}, cause: "service-credentials", vaultSays: bindFailed},
		{name: "wrong binddn", config: object{"binddn": "cn=typo," + suffix}, cause: "service-credentials", vaultSays: bindFailed},
		{name: "another account", account: bob},
		{name: "no account", account: "-", unknown: true, mentions: "anonymous search found nothing", searchStatus: 50},
	}
}

func listUserFaults() []row {
	noService := object{"binddn": "", "bindpass": ""}
	rows := []row{
		{name: "userdn missing", config: object{"userdn": "ou=typo," + suffix}, cause: "base-missing", searchStatus: 32},
		{name: "userdn is a referral", config: object{"userdn": "ou=remote," + suffix}, cause: "base-referral", searchStatus: 10},
		{name: "outside userdn", user: "guest", cause: "user-outside", mentions: "ou=guests"},
		{name: "no such user", user: "typo", cause: "user-missing"},
		{name: "a wildcard is literal", user: "ali*", cause: "user-missing", mentions: `ali\\2a`},
		{
			name: "a condition excludes", config: object{"userfilter": "(&(objectClass=person)(title=engineer)({{.UserAttr}}={{.Username}}))"},
			cause: "user-filtered", mentions: "does not meet (title=engineer) in",
		},
		{name: "userattr left at cn", config: object{"userattr": "cn"}, cause: "userattr", mentions: "userattr=uid"},
		{name: "name with a domain", user: "alice@example.test", cause: "name-with-domain"},
		{name: "upndomain", config: object{"upndomain": "example.test"}, cause: "upn-mismatch"},
		{name: "two entries", user: "twin", cause: "user-ambiguous", mentions: "ou=former"},
		{name: "filter without the name", config: object{"userfilter": "(objectClass=person)"}, cause: "user-ambiguous", searchStatus: 4},
		{name: "unbalanced userfilter", config: object{"userfilter": "(&(uid={{.Username}})"}, cause: "invalid-filter"},
		{name: "unknown template field", config: object{"userfilter": "(uid={{.UserName}})"}, cause: "invalid-filter"},
		{name: "locked", user: "locked", cause: "account-locked"},
		{name: "password expired", user: "expired", cause: "password-expired"},
		{name: "anonymous discovery denied", config: object{"binddn": "", "bindpass": "", "discoverdn": true}, cause: "search-denied", searchStatus: 50},
		{name: "built DN is wrong", user: "retired", config: noService, account: bob, cause: "built-dn", searchStatus: 32},
	}
	for i := range rows {
		rows[i].vaultSays = bindFailed
	}
	return append(rows,
		row{name: "built DN", config: noService, account: bob},
		row{name: "lock has expired", user: "released"},
		row{name: "capitals", user: "ALICE"},
		row{name: "special characters", user: "o'neil, (ops)*"},
		row{name: "special characters in a built DN", user: "o'neil, (ops)*", config: noService, account: bob},
		row{name: "Cyrillic", user: "иван"},
		row{name: "two values of userattr", user: "twonames", cause: "alias-attribute"},
	)
}

func listGroupFaults() []row {
	return []row{
		{name: "groupdn missing", config: object{"groupdn": "ou=typo," + suffix}, cause: "base-missing", searchStatus: 32},
		{name: "groupdn unreadable", config: object{"groupdn": "ou=private," + suffix}, cause: "base-missing", searchStatus: 32},
		{name: "groupdn empty", config: object{"groupdn": ""}, cause: "groupdn", mentions: "cn=admins"},
		{name: "groupdn is another branch", config: object{"groupdn": "ou=guests," + suffix}, cause: "groupdn", mentions: "cn=admins"},
		{name: "groupfilter matches nothing", config: object{"groupfilter": "(memberUid={{.Username}})"}, cause: "groupfilter"},
		{name: "nesting rule of AD", config: object{"groupfilter": nestedFilter}, cause: "groupfilter"},
		{name: "groupdn and groupfilter", config: object{"groupdn": people, "groupfilter": nestedFilter}, cause: "groupdn-and-filter"},
		{name: "use_token_groups", config: object{"use_token_groups": true}, cause: "token-groups"},
		{name: "unbalanced groupfilter", config: object{"groupfilter": "(&(member={{.UserDN}})"}, cause: "invalid-filter", vaultSays: "Code 201"},
		{name: "anonymous group search", config: object{"anonymous_group_search": true}, cause: "search-denied", searchStatus: 50},
		{name: "too many groups", user: "busy", cause: "size-limit", vaultSays: "Code 4", searchStatus: 4},
		{name: "paging", user: "busy", config: object{"max_page_size": 4}},
		{name: "in no group", user: "loner", cause: "no-membership"},
		{name: "groupattr that groups lack", config: object{"groupattr": "mail"}},
		{name: "wrong groupattr", config: object{"groupattr": "description"}, cause: "groupattr", mentions: "Team admins"},
		{name: "group without a policy", user: "bob", cause: "no-policy", mentions: "testers"},
	}
}

// expect runs the command and checks its exit status and its text, in which line breaks do not count.
func (f *fixture) expect(status int, args []string, texts ...string) {
	f.t.Helper()
	got, _, all := f.run(args...)
	f.t.Logf("$ novatui starvault login %s\n%s", strings.Join(args, " "), all)
	if got != status {
		f.t.Errorf("exit status %d, want %d", got, status)
	}
	for _, text := range texts {
		if !strings.Contains(strings.Join(strings.Fields(all), " "), text) {
			f.t.Errorf("no %q in the output", text)
		}
	}
}

func (f *fixture) argsFor(user string, more ...string) []string {
	return append([]string{user, "--token-file", "token", "--bind-password-file", f.writeFile("password", servicePassword)}, more...)
}

func (f *fixture) checkPasswords() {
	f.configure(nil)
	if got := f.logIn("alice", "wrong"); !strings.Contains(got.text, bindFailed) {
		f.t.Errorf("a wrong password gave %+v", got)
	}
	f.expect(0, f.argsFor("alice"), "No fault found", "suspect their password", "the token needs read and sudo on sys/audit")

	before := len(f.listBinds())
	f.expect(2, []string{"alice", "--token-file", "token", "--bind-password-file", f.writeFile("empty", "\n")}, "one non-empty line")
	f.expect(1, f.argsFor("alice", "--bind-dn", bob), "did not retry")
	if binds := f.listBinds()[before:]; len(binds) != 1 {
		f.t.Errorf("an empty and a wrong password led to the binds %q, want one", binds)
	}
}

// checkLockouts lets a stale bindpass lock the service account in the directory, and the user in Vault.
func (f *fixture) checkLockouts() {
	stale := object{"binddn": "cn=stale," + suffix}
	f.configure(object{"binddn": stale["binddn"], "bindpass": "old"})
	for range 6 {
		f.logIn("иван", userPassword)
	}
	f.configure(stale)
	f.expect(1, f.argsFor("иван"), "Cause: the service account cn=stale,"+suffix+" is locked", "vault write -f 'sys/locked-users/"+f.accessor+"/unlock/иван'")
	f.checkRows([]row{
		{name: "service account locked", config: stale, cause: "service-blocked", vaultSays: bindFailed},
		{name: "service account locked, seen by another", config: stale, account: bob, cause: "service-blocked", vaultSays: bindFailed},
		{name: "locked out in Vault", user: "иван", cause: "vault-lockout", vaultSays: "permission denied"},
		{name: "unlocked in Vault", user: "иван"},
	})
}

func (f *fixture) checkOIDC() {
	byDN := f.addGroup("by-dn", "cn=admins,"+groups)
	f.addClient(byDN)
	f.checkRows([]row{{name: "alias is a DN", cause: "alias-is-dn"}, {name: "no alias", user: "bob", cause: "no-alias"}})

	f.vault.Call(http.MethodDelete, "identity/group/id/"+byDN, "", nil)
	admins, testers := f.addGroup("k8s-admins", "ADMINS"), f.addGroup("k8s-testers", "testers")
	f.addClient(admins)
	f.checkRows([]row{
		{name: "assigned", mentions: "kubernetes → oidc-kubernetes-client"},
		{name: "membership left by the last login", config: object{"groupattr": "description"}, cause: "groupattr"},
		{name: "no assignment", user: "bob", cause: "no-assignment", mentions: testers},
	})

	f.addClient(f.write("identity/group", object{"name": "parent", "member_group_ids": testers})["id"].(string))
	f.checkRows([]row{{name: "assigned through a parent group", user: "bob"}})

	entity := f.write("identity/lookup/entity", object{"alias_name": "alice", "alias_mount_accessor": f.accessor})["id"].(string)
	f.addClient(f.write("identity/group", object{"name": "internal", "member_entity_ids": entity})["id"].(string))
	f.checkRows([]row{{name: "assigned through an internal group"}})
	f.write("identity/oidc/assignment/kubernetes", object{"group_ids": []string{}, "entity_ids": entity})
	f.checkRows([]row{{name: "entity assigned"}})
	f.write("identity/oidc/client/oidc-kubernetes-client", object{"assignments": "allow_all"})
	f.checkRows([]row{{name: "allow_all", user: "bob"}})
	f.write("identity/entity/id/"+entity, object{"disabled": true})
	f.checkRows([]row{{name: "entity disabled", cause: "entity-disabled"}})
}

func (f *fixture) checkFilesAndText() {
	f.expect(1, f.argsFor("guest", "--lang", "ru"), "Причина: запись пользователя находится вне userdn", "ldapsearch -x")
	f.expect(1, f.argsFor("bob", "--oidc-client", "typo"), "there is no OIDC client typo")
	f.expect(2, f.argsFor("bob", "--mount", "typo"), "Enabled methods: ldap, token")
	f.expect(1, []string{"bob", "--token-file", f.writeFile("bad-token", "hvs.wrong")}, "The token is invalid")

	config, _ := json.Marshal(f.configure(nil)) // with bindpass, which must be neither used nor shown
	fromFile := []string{"--ldap-config", f.writeFile("ldap.json", string(config)), "--bind-password-file", "password"}
	f.expect(0, append(fromFile, "bob"), "testers", "Not checked without a token", "not searched: only a token")
	f.vault.Nodes[0].Kill()
	f.expect(1, append(fromFile, "locked"), "No active StarVault node", "the account is locked")
}
