package distro

import "testing"

func TestTokensCheck(t *testing.T) {
	snapshot := []string{"aaa"}
	for name, c := range map[string]struct {
		tokens   Tokens
		node     string
		snapshot []string
		want     TokenFit
	}{
		"the same token":            {Tokens{"s1": "aaa"}, "s1", snapshot, TokenFits},
		"a rotated token":           {Tokens{"s1": "bbb"}, "s1", snapshot, TokenMismatch},
		"one of two keys":           {Tokens{"s1": "bbb"}, "s1", []string{"aaa", "bbb"}, TokenFits},
		"no key":                    {Tokens{"s1": "aaa"}, "s1", nil, TokenUnknown},
		"no token":                  {nil, "s1", snapshot, TokenUnknown},
		"the file's node decides":   {Tokens{"s1": "bbb", "s2": "aaa"}, "s1", snapshot, TokenMismatch},
		"a local file":              {Tokens{"s1": "aaa", "s2": "aaa"}, "", snapshot, TokenFits},
		"servers that differ":       {Tokens{"s1": "bbb", "s2": "aaa"}, "", snapshot, TokenUnknown},
		"servers that are all else": {Tokens{"s1": "bbb", "s2": "ccc"}, "", snapshot, TokenMismatch},
	} {
		if got := c.tokens.Check(c.node, c.snapshot); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestEffectiveTokenHash(t *testing.T) {
	for name, c := range map[string]struct {
		facts Facts
		want  string
	}{
		"only in the data directory": {Facts{TokenHash: "aaa"}, "aaa"},
		"configured":                 {Facts{TokenHash: "aaa", ConfiguredTokenHash: "bbb"}, "bbb"},
		"an unreadable token file":   {Facts{TokenHash: "aaa", Settings: []Setting{{Name: "token-file"}}}, ""},
		"an unreadable config":       {Facts{TokenHash: "aaa", Unreadable: []string{"/etc/rancher/k3s/config.yaml"}}, ""},
	} {
		if got := c.facts.EffectiveTokenHash(); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
