package etcddb

import (
	"testing"

	"github.com/novatui/novatui/etcdops/data/backupfile"
)

func TestMemberDatabaseIsNeverLabelledAsAnotherProgram(t *testing.T) {
	for kind, labelled := range map[Kind]bool{Snapshot: true, Data: false, Aside: false} {
		c := Copy{Kind: kind, Condition: Damaged, Unreadable: &backupfile.UnreadableError{Cause: backupfile.CauseOtherBolt}}
		if c.Label().Zero() == labelled {
			t.Errorf("%s: label %v", kind, c.Label())
		}
	}
}
