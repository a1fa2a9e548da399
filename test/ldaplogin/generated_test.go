package ldaplogin

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/novatui/novatui/test/testkit/labtest"
)

// scenario is a configuration of Vault, and the name that a user types. Its zero values work.
type scenario struct {
	User string
	// Config has changes to the mount's config.
	Config object
	// Group is how Vault's mappings and aliases spell the group Devs.
	Group string
	// IsLocal puts the user into that group through users/NAME.
	IsLocal bool
	// Policies are given through PolicySource.
	Policies     []string
	PolicySource string
	// Assigned is who may use the OIDC client. Without it there is no client.
	Assigned    string
	ClientFault string
	// After is what happens between an earlier login and the one that is checked.
	After string
}

// policyTexts overlap, so that Vault's priorities decide whether a token may use the authorize endpoint.
var policyTexts = map[string]string{
	"secrets":    `path "secret/*" { capabilities = ["read"] }`,
	"everything": `path "*" { capabilities = ["read", "update"] }`,
	"exact":      `{"path": {"identity/oidc/provider/default/authorize": {"capabilities": ["read"]}}}`,
	"legacy":     `path "/identity/+/prov*" { policy = "read" }`,
	"list-only":  `path "identity/oidc/*" { capabilities = ["list"] }`,
	"deny-wide":  `path "identity/*" { capabilities = ["deny"] }`,
	"deny-same":  `path "identity/oidc/provider/+/authorize" { capabilities = ["deny"] }`,
}

func pick[T any](r *rand.Rand, values ...T) T { return values[r.IntN(len(values))] }

// rarely returns one of the values once in n times, and otherwise the zero value.
func rarely[T any](r *rand.Rand, n int, values ...T) (value T) {
	if r.IntN(n) == 0 {
		return pick(r, values...)
	}
	return value
}

func generateScenario(seed int) scenario {
	r := rand.New(rand.NewPCG(uint64(seed), 0))
	s := scenario{
		User:         cmp.Or(rarely(r, 6, "loner", "bob", "Capital", "nopassword"), pick(r, "member", "posix", "unique", "mixed")),
		Config:       object{"case_sensitive_names": r.IntN(3) == 0, "username_as_alias": r.IntN(3) == 0, "token_no_default_policy": r.IntN(4) == 0},
		Group:        pick(r, "Devs", "Devs", "devs"),
		IsLocal:      r.IntN(4) == 0,
		PolicySource: pick(r, "group", "user", "mount", "identity-group", "parent", "entity"),
		Assigned:     pick(r, "", "", "", "group", "group", "parent", "entity", "allow_all", "allow_all", "star"),
		ClientFault:  rarely(r, 5, "provider", "key", "redirect"),
		After:        rarely(r, 3, "nothing", "nothing", "alias-deleted", "disabled"),
	}
	s.User = pick(r, s.User, s.User, strings.ToUpper(s.User), strings.ToUpper(s.User[:1])+s.User[1:])
	for range r.IntN(4) {
		s.Policies = append(s.Policies, cmp.Or(rarely(r, 8, "default", "Default", "undefined", "response-wrapping"), pick(r, slices.Sorted(maps.Keys(policyTexts))...)))
	}
	maps.Copy(s.Config, rarely(r, 3, object{"groupfilter": "(memberUid={{.Username}})"}, object{"groupfilter": "(member={{.UserDN}})"},
		object{"groupdn": ""}, object{"groupattr": "description"}, object{"groupdn": people, "groupfilter": "(uid={{.Username}})", "groupattr": "seeAlso"}))
	maps.Copy(s.Config, rarely(r, 4, object{"token_bound_cidrs": "192.0.2.0/24"}, object{"token_bound_cidrs": "2001:db8::/32,192.0.2.7"},
		object{"token_bound_cidrs": "192.0.2.0/24,127.0.0.1"}, object{"token_bound_cidrs": "0.0.0.0/0"}))
	maps.Copy(s.Config, rarely(r, 3, object{"token_num_uses": 1}, object{"token_type": "batch"}, object{"token_ttl": "50s"}, object{"token_period": "1h"}))
	return s
}

// apply replaces the LDAP method and the OIDC client.
func (f *fixture) apply(s scenario) {
	f.vault.Call(http.MethodDelete, "sys/auth/ldap", "", nil)
	f.vault.Call(http.MethodDelete, clientPath, "", nil)
	f.write("sys/auth/ldap", object{"type": "ldap"})
	f.accessor, f.clientID = f.read("sys/auth/ldap")["accessor"].(string), ""
	from := func(source string) []string {
		if s.PolicySource != source {
			return []string{}
		}
		return append([]string{}, s.Policies...)
	}
	config := object{"binddn": auditor, "token_policies": from("mount")}
	maps.Copy(config, s.Config)
	f.configure(config)
	name, groupName := strings.ToLower(s.User), cmp.Or(s.Group, "Devs")
	f.write("auth/ldap/groups/"+groupName, object{"policies": from("group")})
	user := object{"policies": from("user")}
	if s.IsLocal {
		user["groups"] = groupName
	}
	f.write("auth/ldap/users/"+name, user)
	group := f.write("identity/group", object{"type": "external", "policies": from("identity-group")})["id"]
	alias := f.write("identity/group-alias", object{"name": groupName, "mount_accessor": f.accessor, "canonical_id": group})["id"]
	parent := f.write("identity/group", object{"member_group_ids": group, "policies": from("parent")})["id"]
	entity := f.write("identity/entity", object{"policies": from("entity")})["id"]
	if s.PolicySource == "entity" || s.Assigned == "entity" || s.After == "disabled" {
		f.write("identity/entity-alias", object{"name": name, "mount_accessor": f.accessor, "canonical_id": entity})
	}
	if s.Assigned != "" {
		f.applyClient(s, map[string]object{
			"group": {"group_ids": group}, "parent": {"group_ids": parent}, "entity": {"entity_ids": entity}, "star": {"entity_ids": "*"},
		}[s.Assigned])
	}
	if s.After != "" {
		f.logIn(name, userPassword)
	}
	switch s.After {
	case "alias-deleted":
		f.vault.Call(http.MethodDelete, fmt.Sprint("identity/group-alias/id/", alias), "", nil)
	case "disabled":
		f.write(fmt.Sprint("identity/entity/id/", entity), object{"disabled": true})
	}
}

func (f *fixture) applyClient(s scenario, assigned object) {
	f.addClient()
	changes := object{"assignments": "allow_all"}
	if assigned != nil {
		f.write("identity/oidc/assignment/"+f.accessor, assigned)
		changes["assignments"] = f.accessor
	}
	if s.ClientFault == "redirect" {
		changes["redirect_uris"] = []string{}
	}
	f.write(clientPath, changes)
	for _, kind := range []string{"provider", "key"} {
		allowed := []string{"another"}
		if s.ClientFault != kind {
			allowed = append(allowed, f.clientID)
		}
		f.write("identity/oidc/"+kind+"/default", object{"allowed_client_ids": allowed})
	}
}

// judge compares novatui's verdict with a real login, and returns the cause's ID and all that novatui printed.
func (f *fixture) judge(t *testing.T, user string) (cause, printed string) {
	var d document
	_, stdout, all := f.run(f.argsFor(user, "-o", "json")...)
	if err := json.Unmarshal(stdout, &d); err != nil || d.Verdict == "unknown" || strings.Contains(all, "<no value>") {
		t.Fatalf("%v\n%s", err, all)
	}
	f.compareWithLogin(t, row{user: user}, d)
	if d.Cause != nil {
		cause = d.Cause.ID
	}
	return cause, all
}

// NOVATUI_TEST_SEEDS sets the number of generated configurations.
func TestGeneratedConfigurationsAgreeWithLogins(t *testing.T) {
	labtest.OnlyMore(t)
	slapd := findProgram(t, "slapd")
	f := newFixture(t)
	f.startOpenLDAP(slapd)
	for name, text := range policyTexts {
		f.write("sys/policies/acl/"+name, object{"policy": text})
	}
	f.checkUnobservable()
	f.checkUserList()
	f.allow(`path "sys/policies/acl/*" { capabilities = ["read"] }`)
	f.checkCauses()
	seeds := 15
	if labtest.Full() {
		seeds = 100
	}
	asked, _ := strconv.Atoi(os.Getenv("NOVATUI_TEST_SEEDS"))
	counts := map[string]int{}
	for seed := range cmp.Or(asked, seeds) {
		s := generateScenario(seed)
		f.apply(s)
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			cause, all := f.judge(t, s.User)
			if counts[cmp.Or(cause, "none")]++; t.Failed() {
				t.Logf("%+v\n%s", s, all)
			}
		})
	}
	t.Log("causes:", counts)
	f.checkSecrets()
}
