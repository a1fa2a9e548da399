package diagnosis

import (
	"slices"
	"testing"

	"github.com/novatui/novatui/etcdops"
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
