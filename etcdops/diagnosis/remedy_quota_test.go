package diagnosis

import (
	"testing"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// TestMemberIsRepairedBeforeItsAlarm: a defragmentation needs every member, so the alarm cannot come first.
func TestMemberIsRepairedBeforeItsAlarm(t *testing.T) {
	for want, breakIt := range map[nodeops.Procedure]func(*etcdops.Facts){
		nodeops.ProcedureReaddress: func(f *etcdops.Facts) { movedHost(f, 2) },
		nodeops.ProcedureRestart:   func(f *etcdops.Facts) { stopped(f, 2) },
		nodeops.ProcedureRejoin:    func(f *etcdops.Facts) { journal(crashing(f, 2), 77, saysRunning, saysBadDB) },
	} {
		f := cluster(3)
		breakIt(&f)
		raiseNoSpace(&f)
		if v := Diagnose(f); v.Recommended.Procedure != want || v.Causes[0].ID == "nospace-alarm" {
			t.Errorf("want %s, and its cause first:\n%s", want, describe(v))
		}
	}
}

func TestQuotaIsExceededWithoutAnAlarm(t *testing.T) {
	for size, want := range map[int64]nodeops.Procedure{99: nodeops.ProcedureNone, 102: nodeops.ProcedureDefrag} {
		f := cluster(3)
		f.Nodes[0].Endpoint.DBSize, f.Nodes[0].Endpoint.DBSizeQuota = size<<20, 100<<20
		if v := Diagnose(f); v.Recommended.Procedure != want {
			t.Errorf("at %d%% of the quota, want %s:\n%s", size, want, describe(v))
		}
	}
}
