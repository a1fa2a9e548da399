package ldaplogin

import "testing"

// What the rules allow is compared with Vault in test/ldaplogin.
func FuzzParsePolicy(f *testing.F) {
	for _, text := range []string{`path "+/*" { policy = "write" }`, `{"path":{"*":{"capabilities":["read"]}}}`, `path "\400" {}`, `path = 1`, `{"\0`} {
		for end := range len(text) + 1 {
			f.Add(text[:end])
		}
	}
	f.Fuzz(func(t *testing.T, text string) {
		rules, err := parsePolicy("p", text)
		if err != nil && len(rules) > 0 {
			t.Errorf("%v, with the rules %v", err, rules)
		}
		if grants(selectRules(append(rules, rule{"q", locateAuthorize("a"), []string{"deny"}}), "a"), "read") {
			t.Error("a rule overrides the denial of the exact path")
		}
	})
}
