package diagnosis

import (
	"slices"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane/action"
	"github.com/novatui/novatui/etcdops/data/etcddb"
)

func TestSurvivorWarningNeedsAPossibleSurvivor(t *testing.T) {
	for name, third := range map[string]func(*etcdops.Facts){
		"crashes":     func(f *etcdops.Facts) { badDB(f, 3) },
		"responds":    func(*etcdops.Facts) {},
		"unreachable": func(f *etcdops.Facts) { unreachable(f, 3) },
	} {
		f := cluster(3)
		badDB(&f, 1)
		badDB(&f, 2)
		third(&f)
		noLeader(&f)
		warns := slices.ContainsFunc(Diagnose(f).Causes, func(c etcdops.Cause) bool { return says(c.DoNot, []string{"restart-survivor"}) })
		if warns != (name != "crashes") {
			t.Errorf("the third member %s: warning is %v", name, warns)
		}
	}
}

func TestBackupIsAdvisedOnlyIfADatabaseMayBeIntact(t *testing.T) {
	for corrupt, want := range map[int]bool{2: true, 3: false} {
		f := cluster(3)
		f.Copies.LookedAt = when
		for i := 1; i <= 3; i++ {
			if n := badDB(&f, i); i <= corrupt {
				var own etcdops.Copy
				own.Node, own.Kind, own.Condition, own.Path = n.Node, etcddb.Data, etcddb.Torn, "/var/lib/etcd/member/snap/db"
				f.Copies.List = append(f.Copies.List, own)
			}
		}
		if got := slices.ContainsFunc(Diagnose(f).Causes, func(c etcdops.Cause) bool { return says(c.Do, []string{"snapshot-survivors"}) }); got != want {
			t.Errorf("%d corrupt databases: a backup is advised: %v", corrupt, got)
		}
	}
}

// TestAdviceIsGuardedByItsEffects uses a text and an action whose causes do not say that they touch etcd.
func TestAdviceIsGuardedByItsEffects(t *testing.T) {
	for down, want := range []struct{ restarts, removes bool }{{true, true}, {false, true}, {false, false}} {
		f := cluster(3)
		for i := range down {
			stopped(&f, 2+i)
		}
		if down == 2 {
			noLeader(&f)
		}
		view := newClusterView(f)
		seats := assessMembers(view, findCauses(view).list)
		cause := etcdops.Cause{
			Node: "master-1", Do: []msg.Msg{msg.M("diagnosis.do.mend-first")}, Actions: []action.Action{{Kind: action.RestartPod, Name: "etcd"}},
		}
		v, plane := etcdops.Verdict{Causes: []etcdops.Cause{cause}}, []etcdops.Cause{cause}
		guardAdvice(view, seats, &v)
		guardPlaneFixes(f, view.quorum, seats, plane)
		if restarts, removes := len(plane[0].Actions) > 0, len(v.Causes[0].Do) > 0; restarts != want.restarts || removes != want.removes {
			t.Errorf("%d members down: restarts %v, removes %v, want %+v", down, restarts, removes, want)
		}
	}
}
