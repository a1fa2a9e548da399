package ldaplogin

import (
	"encoding/json"
	"net/http"
	"os/exec"
	"strings"
	"testing"

	"github.com/novatui/novatui/test/testkit/vaulttest"
)

// checkCauses pins which setting is blamed, which a real login does not tell.
func (f *fixture) checkCauses() {
	secrets, exactCase, noDefault := []string{"secrets"}, object{"case_sensitive_names": true}, object{"token_no_default_policy": true}
	for _, c := range []struct {
		name            string
		scenario        scenario
		cause, mentions string
	}{
		{"case loses all groups", scenario{User: "Posix", Assigned: "group"}, "name-spelling", "log in as posix"},
		{"case loses one group", scenario{User: "MIXED", Assigned: "group"}, "name-spelling", "log in as mixed"},
		{"case loses a group, but not access", scenario{User: "MIXED", Assigned: "allow_all"}, "", "As mixed"},
		{"case loses the user's mapping", scenario{User: "Bob", Config: exactCase, IsLocal: true, Assigned: "group"}, "name-spelling", "log in as bob"},
		{"case loses all groups, but not access", scenario{User: "Posix", Assigned: "allow_all"}, "", "Fix: log in as posix"},
		{"case hides a wrong groupdn", scenario{User: "Posix", Assigned: "group", Config: object{"groupdn": people}}, "groupdn", "log in as posix"},
		{"groupdn loses the only policy", scenario{
			User: "member", Assigned: "group", Config: object{"groupdn": people, "token_no_default_policy": true}, PolicySource: "group", Policies: []string{"exact"},
		}, "groupdn", "token_no_default_policy"},
		{"case of memberUid", scenario{User: "Capital", Assigned: "group"}, "member-case", "cn=Devs"},
		{"memberUid in any case", scenario{User: "Capital", Assigned: "group", Config: object{"groupfilter": "(memberUid:caseIgnoreIA5Match:={{.Username}})"}}, "", ""},
		{"case of a mapping", scenario{User: "member", Config: exactCase, Group: "devs", PolicySource: "group", Policies: secrets}, "group-case", "devs"},
		{"local groups", scenario{User: "loner", IsLocal: true, Assigned: "group"}, "", "no group under"},
		{"access without groups", scenario{User: "member", Assigned: "allow_all", Config: object{"groupdn": ""}}, "", "Fix: set groupdn"},
		{"token_policies", scenario{User: "bob", PolicySource: "mount", Policies: secrets}, "", "secrets"},
		{"root policy", scenario{User: "member", PolicySource: "group", Policies: []string{"root"}}, "reserved-policy", "root"},
		{"provider", scenario{User: "member", Assigned: "group", ClientFault: "provider"}, "oidc-provider", "allowed_client_ids"},
		{"key", scenario{User: "member", Assigned: "group", ClientFault: "key"}, "oidc-key", "allowed_client_ids"},
		{"star is no wildcard", scenario{User: "member", Assigned: "star"}, "no-assignment", ""},
		{"alias deleted", scenario{User: "member", Assigned: "group", After: "alias-deleted"}, "no-alias", ""},
		{"CIDRs", scenario{User: "member", Assigned: "group", Config: object{"token_bound_cidrs": "192.0.2.0/24"}}, "token-bound-cidrs", "192.0.2.0/24"},
		{"no default policy", scenario{User: "member", Assigned: "group", Config: noDefault}, "no-default-policy", "token_no_default_policy"},
		{"another policy instead", scenario{User: "member", Assigned: "group", Config: noDefault, PolicySource: "parent", Policies: []string{"exact"}}, "", ""},
		{"denying policy", scenario{User: "member", Assigned: "group", PolicySource: "user", Policies: []string{"deny-same"}}, "authorize-denied", "deny-same"},
		{"no password", scenario{User: "nopassword", Assigned: "allow_all"}, "no-password", ""},
		{"no value of userattr", scenario{User: "bob", Config: object{"userattr": "mail", "userfilter": "(uid={{.Username}})"}}, "alias-attribute", ""},
	} {
		f.apply(c.scenario)
		f.t.Run(c.name, func(t *testing.T) {
			if cause, all := f.judge(t, c.scenario.User); cause != c.cause || !strings.Contains(all, c.mentions) {
				t.Errorf("want the cause %q, mentioning %q:\n%s", c.cause, c.mentions, all)
			}
		})
	}
}

// checkUnobservable checks that nothing is certain that depends on what novatui cannot see.
func (f *fixture) checkUnobservable() {
	f.apply(scenario{User: "member", Assigned: "group", Config: object{"token_no_default_policy": true}, PolicySource: "user", Policies: []string{"exact"}})
	f.expect(1, f.argsFor("member"), "Likely cause: token_no_default_policy", "sys/policies/acl")

	f.apply(scenario{User: "member", Assigned: "group", Config: object{"groupfilter": ""}})
	f.expect(1, f.argsFor("member"), "Likely cause: groupfilter", "Vault 1.14")

	f.apply(scenario{User: "nopassword", Assigned: "allow_all", Config: object{"binddn": service}})
	f.expect(0, f.argsFor("nopassword"), "whether the user has a password")

	f.write("identity/oidc/provider/second", object{"allowed_client_ids": "another"})
	f.expect(0, f.argsFor("member"), "but not through second")
	f.expect(1, f.argsFor("member", "--oidc-provider", "second"), "Cause: allowed_client_ids")
	f.vault.Call(http.MethodDelete, "identity/oidc/provider/second", "", nil)

	f.write("sys/auth/ldap/tune", object{"user_lockout_config": object{"lockout_threshold": "1", "lockout_duration": "1s"}})
	f.logIn("MEMBER", "wrong")
	vaulttest.Await(f.t, "the lockout expires", func() bool { return f.logIn("MEMBER", userPassword).isAllowed })
	f.expect(1, f.argsFor("MEMBER"), "Likely cause: StarVault has locked out")
}

// checkUserList compares `starvault users` with ldapsearch. The service account gets 4 entries unless it pages.
func (f *fixture) checkUserList() {
	list := func(config object, more ...string) (int, []byte, string) {
		f.configure(config)
		return f.runCommand(append([]string{"starvault"}, f.argsFor("users", more...)...)...)
	}
	filtered := object{"userfilter": "(&(!(sn=bob))({{.UserAttr}}={{.Username}}))"}
	var d struct {
		Users []struct{ Name, DN, Filter string }
	}
	status, stdout, all := list(filtered, "-o", "json")
	want, err := exec.Command("ldapsearch", "-xLLL", "-H", f.config["url"].(string), "-D", auditor, "-y", f.writeFile("password", servicePassword),
		"-b", people, "(uid=*)", "1.1").Output()
	must(f.t, err)
	if json.Unmarshal(stdout, &d) != nil || status != 0 || len(d.Users) != strings.Count(string(want), "dn:") {
		f.t.Errorf("exit status %d:\n%s\nldapsearch finds:\n%s", status, all, want)
	}
	for _, u := range d.Users {
		if (u.Filter == "excluded") != (u.Name == "bob") || u.Filter == "unknown" {
			f.t.Errorf("got %+v", u)
		}
	}
	for _, config := range []object{{"userattr": "cn", "userfilter": "(uid={{.Username}})"}, {"upndomain": "example.test"}} {
		_, stdout, all = list(config, "-o", "json")
		must(f.t, json.Unmarshal(stdout, &d))
		name := "absent"
		for _, u := range d.Users {
			if u.DN == "uid=alice,"+people {
				name = u.Name
			}
		}
		if got := f.logIn(name, userPassword); got.status != http.StatusOK {
			f.t.Errorf("%v: the listed name %q cannot log in: %s\n%s", config, name, got.text, all)
		}
	}
	for _, c := range []struct {
		config     object
		status     int
		lang, text string
	}{
		{filtered, 0, "ru", "иван"},
		{object{"binddn": "cn=limited," + suffix}, 1, "en", "incomplete"},
		{object{"userdn": groups}, 1, "en", "has no users"},
		{object{"userdn": "ou=typo," + suffix}, 1, "en", "does not exist"},
	} {
		status, _, all := list(c.config, "--lang", c.lang)
		if f.t.Log(all); status != c.status || !strings.Contains(all, c.text) {
			f.t.Errorf("%v: exit status %d; want %d and %q", c.config, status, c.status, c.text)
		}
	}
}
