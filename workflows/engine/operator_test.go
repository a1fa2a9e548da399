package engine

import (
	"os"
	"os/user"
	"reflect"
	"testing"
)

// loadOperators returns the operators in a run's journal, by the type of their event.
func loadOperators(t *testing.T, l *local, id string) map[EventType]Operator {
	t.Helper()
	_, journal, err := LoadRun(options(l, Plan{}).Dir, id)
	if err != nil {
		t.Fatal(err)
	}
	operators := map[EventType]Operator{}
	for _, e := range journal {
		if e.Operator != nil {
			operators[e.Type] = *e.Operator
		}
	}
	return operators
}

func TestJournalRecordsTheOperator(t *testing.T) {
	account, err := user.Current()
	if err != nil {
		t.Skip(err)
	}
	host, _ := os.Hostname()
	first := Operator{User: account.Username, Host: host, SelfDeclared: true}

	t.Setenv("SUDO_USER", "")
	l := newLocal(t)
	r := begunAhead(t, l, readAhead())
	if err := r.Approve(t.Context(), r.plan, Approval{Confirm: "nova-test"}); err != nil {
		t.Fatal(err)
	}
	r.Wait()
	if got := loadOperators(t, l, r.ID()); !reflect.DeepEqual(got, map[EventType]Operator{RunStarted: first, RunApproved: first}) {
		t.Errorf("approved run: %+v", got)
	}

	l = newLocal(t)
	id := stopped(t, l)
	t.Setenv("SUDO_USER", "colleague")
	o := options(l, build(t, twoStages()))
	o.SSHUsers = map[string]string{"n1": "ops"}
	if r, err = Resume(t.Context(), o, id); err != nil {
		t.Fatal(err)
	}
	r.Wait()
	second := first
	second.SudoUser, second.SSHUsers = "colleague", o.SSHUsers
	if got := loadOperators(t, l, id); !reflect.DeepEqual(got, map[EventType]Operator{RunStarted: first, RunResumed: second}) {
		t.Errorf("resumed run: %+v", got)
	}
}
