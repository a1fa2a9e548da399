package diagnosis

import (
	"testing"

	"github.com/novatui/novatui/etcdops"
)

// TestMemberIsRepairedBeforeItsAlarm: a defragmentation needs every member, so the alarm cannot come first.
func TestMemberIsRepairedBeforeItsAlarm(t *testing.T) {
	for want, breakIt := range map[etcdops.Procedure]func(*etcdops.Facts){
		etcdops.ProcedureReaddress: func(f *etcdops.Facts) { movedHost(f, 2) },
		etcdops.ProcedureRestart:   func(f *etcdops.Facts) { stopped(f, 2) },
		etcdops.ProcedureRejoin:    func(f *etcdops.Facts) { journal(crashing(f, 2), 77, saysRunning, saysBadDB) },
	} {
		f := cluster(3)
		breakIt(&f)
		raiseNoSpace(&f)
		if v := Diagnose(f); v.Recommended.Procedure != want || v.Causes[0].ID == "nospace-alarm" {
			t.Errorf("want %s, and its cause first:\n%s", want, describe(v))
		}
	}
}
