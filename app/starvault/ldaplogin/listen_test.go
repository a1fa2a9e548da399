package ldaplogin

import (
	"encoding/json"
	"strings"
	"testing"
)

// Vault 1.14 is not packaged, so its lines follow its source; test/ldaplogin covers 1.19 with a real server.
func TestLogOfVault114(t *testing.T) {
	const module, refusal = "auth.ldap.auth_ldap_1", `LDAP Result Code 49 "Invalid Credentials": `
	searching, found := logLine{Message: logSearching}, logLine{Message: logUserFound, Username: "Alice"}
	for want, lines := range map[CauseID][]logLine{
		"stored-bindpass":     {{Message: logSearchFailed, Error: "LDAP bind (service) failed: " + refusal}},
		"encryption-required": {{Message: logSearchFailed, Error: "LDAP bind (service) failed: LDAP Result Code 8"}},
		"user-credentials":    {searching, found, {Message: logUserBindFailed, Error: refusal}},
		accountLocked:         {searching, found, {Message: logUserBindFailed, Error: refusal + "AcceptSecurityContext error, data 775, v1db1"}},
		"": {
			searching, {Message: logUserFound, Username: "bob"}, {Message: logUserBindFailed, Error: refusal},
			searching, found, {Message: logGroupsFound},
		},
	} {
		var stream strings.Builder
		stream.WriteString("not JSON\n" + `{"@module":"core","@message":"` + logSearchFailed + `","error":"x"}` + "\n")
		for _, line := range lines {
			line.Module = module
			json.NewEncoder(&stream).Encode(line)
		}
		line, err := awaitLogin(strings.NewReader(stream.String()), func() {}, module, "alice")
		var got CauseID
		if line.Error != "" {
			got = classifyLogLine(line, "cn=vault").id
		}
		if err != nil || got != want {
			t.Errorf("got %q, want %q; error %v", got, want, err)
		}
	}
}

func FuzzAwaitLogin(f *testing.F) {
	f.Add(`{"@module":"m","@message":"user binddn fetched","username":"alice"}` + "\nnull\n{")
	f.Fuzz(func(t *testing.T, stream string) {
		// An empty line would be reported as a successful login.
		if line, err := awaitLogin(strings.NewReader(stream), func() {}, "m", "alice"); err == nil && line == (logLine{}) {
			t.Error("neither a line nor an error")
		}
	})
}
