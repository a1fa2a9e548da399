package ldaplogin

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
)

// The fields that tell the outcomes apart, as Vault 1.19 writes them. test/ldaplogin produces the same.
const (
	accepted      = `"auth":{"policies":["default"]},"response":{"auth":{"policies":["default"]}}`
	refused       = `"error":"invalid credentials","response":{"data":{"error":"hmac-sha256:d0"}}`
	directoryDown = `"auth":{"token_type":"default"},"response":{"data":{"error":"hmac-sha256:5d"}}`
)

func formatLogin(minute int, user, outcome string) string {
	at := now.Add(time.Duration(minute) * time.Minute).Format(time.RFC3339)
	return fmt.Sprintf(`|{%s,"request":{"id":"%d","path":"auth/ldap/login/%s"},"time":%q,"type":"response"}`+"\n", outcome, minute, user, at)
}

func readAudit(node string, chunks ...string) auditSearch {
	s := auditSearch{node: node, loginPath: "auth/ldap/login/", since: now}
	for _, chunk := range chunks {
		s.Write([]byte(chunk))
	}
	return s
}

func TestAuditSummary(t *testing.T) {
	const file = "@time 2026-12-01T00:00:00Z\n@file\n"
	good, bad := formatLogin(1, "alice", accepted), formatLogin(2, "Alice", refused)
	for _, c := range []struct {
		name     string
		searches []auditSearch
		result   Result
		want     string
	}{
		{"the leader moved", []auditSearch{readAudit("a", file, formatLogin(3, "bob", directoryDown)), readAudit("b", file, good, bad)},
			Warn, "no successful login since 2026-12-26 00:02:00 UTC (failures: 2, user names: 2)"},
		{"a file was read twice", []auditSearch{readAudit("a", file, bad, formatLogin(3, "bob", accepted), file, bad[:20], bad[20:])},
			Warn, "(failures: 1); other users since then: 1 succeeded, 0 failed"},
		{"older failures", []auditSearch{readAudit("a", file, formatLogin(-1, "alice", refused))}, Pass, "no LDAP login found"},
		{"cut and long lines", []auditSearch{readAudit("a", file, "|{\n", "|"+strings.Repeat("x", maxLine), "\n", good)}, Pass, "unreadable lines: 2"},
		{"a node is unreachable", []auditSearch{readAudit("a", file, good), {node: "b", err: errors.New("timeout")}}, Unknown, "the search failed on b"},
		{"no file", []auditSearch{readAudit("a", "@end\n")}, Unknown, "no such file on a"},
		{"a flood", []auditSearch{readAudit("a", file, strings.Repeat(good, maxPerFile))}, Unknown, "some were left out"},
	} {
		check := &auditCheck{user: "ALICE", out: &reporter{}}
		check.recordAudit(c.searches)
		step := check.out.report.Steps[0]
		if text := msg.New("en").S(step.Detail); step.Result != c.result || !strings.Contains(text, c.want) {
			t.Errorf("%s: %s: %s", c.name, step.Result, text)
		}
	}
}

func FuzzAuditOutput(f *testing.F) {
	f.Add("@time x\n@file\n"+formatLogin(1, "alice", accepted)+"|null\n|{\n@end\n", uint(30))
	f.Fuzz(func(t *testing.T, output string, cut uint) {
		cut %= uint(len(output) + 1)
		whole, split := readAudit("a", output), readAudit("a", output[:cut], output[cut:])
		if len(whole.attempts) != len(split.attempts) || whole.skipped != split.skipped || whole.ended != split.ended {
			t.Errorf("whole: %+v\nsplit: %+v", whole, split)
		}
	})
}
