package auditlog

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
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

// After an API server restart, a snapshot's leases were 22s older than its last write.
func TestChangesThatASnapshotMayHaveAreNotCalledLost(t *testing.T) {
	since := time.Unix(1e9, 0)
	report := Report{Since: since, Nodes: []NodeSearch{{State: Searched}}, Events: []Event{
		{User: "alice", Outcome: Succeeded, Time: since.Add(22500 * time.Millisecond)},
		{User: "bob", Outcome: Succeeded, Time: since.Add(time.Minute)},
	}}
	listUsers := func(part []msg.Msg) (users string) {
		for _, line := range part[min(1, len(part)):] {
			user, _, _ := strings.Cut(msg.New("en").S(line), ":")
			users += user + " "
		}
		return users
	}
	for name, c := range map[string]struct {
		written         time.Time
		lost, uncertain string
		bounded         bool
	}{
		"written before both":      {since.Add(time.Second), "bob alice ", "", false},
		"in the second of a write": {since.Add(22 * time.Second), "bob ", "alice ", true},
		"copied later":             {since.Add(time.Hour), "", "bob alice ", true},
		"dated by a slow clock":    {since.Add(-time.Hour), "", "bob alice ", false},
		"unknown":                  {time.Time{}, "", "bob alice ", false},
	} {
		lost, uncertain := report.SummarizeLoss(c.written)
		bounded := len(uncertain) > 0 && strings.Contains(msg.New("en").S(uncertain[0]), "between")
		if listUsers(lost) != c.lost || listUsers(uncertain) != c.uncertain || bounded != c.bounded {
			t.Errorf("%s: lost %v, uncertain %v", name, lost, uncertain)
		}
	}
}
