package workflows

import (
	"testing"

	"github.com/novatui/novatui/etcdops"
)

// TestMembersWithoutIDsAreNotCompared uses the members of a stopped cluster, which only its configuration files name.
func TestMembersWithoutIDsAreNotCompared(t *testing.T) {
	t.Parallel()
	configured := []etcdops.Member{{Name: "etcd1"}, {Name: "etcd2"}}
	listed := []etcdops.Member{{ID: "a1", Name: "etcd1"}, {ID: "b2", Name: "etcd2"}}
	for name, c := range map[string]struct {
		before, now []etcdops.Member
		changes     int
	}{
		"stopped throughout": {configured, configured, 0},
		"started since":      {configured, listed, 0},
		"stopped since":      {listed, configured, 0},
		"one removed":        {listed, listed[:1], 1},
	} {
		if got := listMemberChanges(c.before, c.now); len(got) != c.changes {
			t.Errorf("%s: got %v, want %d changes", name, got, c.changes)
		}
	}
}
