package planterms

import (
	"testing"

	"github.com/novatui/novatui/assets/msg"
)

func TestNotesBeginWithACapitalExceptForNames(t *testing.T) {
	m := msg.M("guard.rollback-healthy.block", "node", []string{"alpha", "beta"})
	for said, want := range map[string]string{
		"откат отменит всё": "Откат отменит всё", "the rollback": "The rollback", "etcd is down": "etcd is down",
		"master-1 is down": "master-1 is down", "alpha, beta: down": "alpha, beta: down", "/var is full": "/var is full", "": "",
	} {
		if got := capitalize(said, m); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
