package auditlog

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/internal/kubeobject"
)

func TestRecentChangesAreSummedUpByPerson(t *testing.T) {
	report := Report{Nodes: []NodeSearch{{Node: "master-1", State: Searched, Policy: Logged}}}
	add := func(user, verb, name string, outcome Outcome) {
		report.Events = append(report.Events, Event{
			User: user, Verb: verb, Outcome: outcome, Time: time.Unix(int64(1e9+len(report.Events)), 0),
			Object: kubeobject.Object{Kind: "ConfigMap", Namespace: "shop", Name: name},
		})
	}
	for _, name := range []string{"a", "b", "c", "d", "d"} {
		add("alice", "patch", name, Succeeded)
	}
	add("bob", "delete", "e", Succeeded)
	add("bob", "delete", "f", DryRun)
	add("mallory", "delete", "g", Refused)
	got, _, _ := strings.Cut(printReport(t, "en", report), "TIME")
	for _, want := range []string{": - alice: 5 changes, last at", "ConfigMap shop/d, ConfigMap shop/c, ConfigMap shop/b, … - bob: 1 change (a deletion)"} {
		if !strings.Contains(got, want) || strings.Contains(got, "mallory") {
			t.Errorf("want %q and no refused user in: %s", want, got)
		}
	}
	for i := range maxPeople {
		add(fmt.Sprint("user-", i), "create", "h", Succeeded)
	}
	if got := printReport(t, "ru", report); !strings.Contains(got, "alice: 5 изменений") || !strings.Contains(got, "других пользователей: 2") {
		t.Error(got)
	}
}
