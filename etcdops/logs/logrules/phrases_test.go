package logrules

import (
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops/logs/etcdlog"
	"github.com/novatui/novatui/etcdops/nodeops"
)

func TestSays(t *testing.T) {
	for _, c := range []struct {
		text, phrase string
		want         bool
	}{
		{"etcdserver: can only promote a learner member", "can only promote a learner member", true},
		{"etcdserver: can only promote a learner member which is in sync with leader", "can only promote a learner member", false},
		{"failed to open database: invalid database", "failed to open database", true},
		{"failed to open database (timeout)", "failed to open database", true},
		{"failed to open database /var/lib/etcd/member/snap/db", "failed to open database", true},
		{"failed to open database path = /x", "failed to open database", true},
		{"failed to open database etcd.example.com", "failed to open database", true},
		{"failed to open database for the migration", "failed to open database", false},
		{"failed to open database copies", "failed to open database", false},
		{"failed to open databases", "failed to open database", false},
		{"failed to open databases; failed to open database", "failed to open database", true},
		{"«failed to open database»", "failed to open database", true},
		{"exited with code 20", "exited with code 2", false},
		{"certificate is valid for localhost, not m2", "certificate is valid for…", true},
		{"repairing", "repair", true},
		{"", "a b", false},
	} {
		if got := says(c.text, c.phrase); got != c.want {
			t.Errorf("%q in %q: %v", c.phrase, c.text, got)
		}
	}
}

// TestLongerMessagesAreOthers: no rule takes a message for the one with which it begins, and each
// still knows its own with values behind it.
func TestLongerMessagesAreOthers(t *testing.T) {
	whole := 0
	for _, r := range For(Etcd).List {
		for _, m := range slices.Concat(r.Match, r.With) {
			for _, list := range []phrases{m.Text, m.Msg, m.Error} {
				for _, s := range list {
					if !strings.Contains(s, " ") || strings.HasSuffix(s, more) || !isWordy(rune(s[len(s)-1])) {
						continue
					}
					whole++
					if says(s+" once more than that", s) {
						t.Errorf("%s: %q is taken for a longer message", r.ID, s)
					}
					for _, value := range []string{"", ": x", " 12", ` "x"`, " (x)", ", x", " /x", " n=1"} {
						if !says(s+value, s) {
							t.Errorf("%s: %q is not known with %q behind it", r.ID, s, value)
						}
					}
				}
			}
		}
	}
	if whole < 400 {
		t.Errorf("only %d whole messages", whole)
	}
}

// TestRulesOfLongerMessages: the same where real messages of etcd begin alike.
func TestRulesOfLongerMessages(t *testing.T) {
	for _, c := range []struct {
		rule, own, longer string
	}{
		{"known-bug/promoted", `{"level":"warn","msg":"etcdserver: can only promote a learner member"}`, `{"level":"warn","msg":"etcdserver: can only promote a learner member which is in sync with leader"}`},
		{"cert-bad/files", `{"level":"fatal","msg":"discovery failed","error":"tls: failed to parse certificate"}`, `{"level":"fatal","msg":"discovery failed","error":"tls: failed to parse certificate from server: x"}`},
		{"db-corrupt/open", `{"level":"panic","msg":"failed to open database","error":"invalid database"}`, `{"level":"panic","msg":"failed to open database","error":"invalid database name"}`},
	} {
		for text, want := range map[string]bool{c.own: true, c.longer: false} {
			run := For(Etcd).NewMatcher(KeepEach, func(r *Rule) bool { return r.ID == c.rule })
			if found := run.Add(NewLine(etcdlog.Parse(nodeops.LogLine{Text: text}), false)); len(found) > 0 != want {
				t.Errorf("%s: %d hits in %s", c.rule, len(found), text)
			}
		}
	}
}
