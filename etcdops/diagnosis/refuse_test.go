package diagnosis

import (
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
)

// locked makes a host answer without letting anybody look at it.
func locked(f *etcdops.Facts, i int, why remote.Failure) {
	unreachable(f, i)
	f.Nodes[i-1].ErrorKind, f.Nodes[i-1].Error = why, "no"
}

// TestHealthyHostsThatRefuse: a host that answers and lets nobody in is not called
// unreachable, its etcd not down, and quorum not lost.
func TestHealthyHostsThatRefuse(t *testing.T) {
	for _, why := range remote.Failures {
		if why.Silent() {
			continue
		}
		t.Run(string(why), func(t *testing.T) {
			f := cluster(3)
			locked(&f, 2, why)
			one := Diagnose(f)
			for i := range f.Nodes {
				locked(&f, i+1, why)
			}
			f.Members, f.MembersFrom = nil, ""
			every := Diagnose(f)
			if every.State != etcdops.ClusterUnknown {
				t.Errorf("state %s of a cluster that nobody saw", every.State)
			}
			for _, v := range []etcdops.Verdict{one, every} {
				checkWords(t, v)
				if m, _ := v.MemberOn("master-2"); m.State != nodeops.StateNoAccess {
					t.Errorf("master-2 is %s", m.State)
				}
				said := describe(v)
				for _, untrue := range []string{"does not answer", "do not answer", "is down", "are down", "lost", "bring"} {
					if strings.Contains(strings.ToLower(said), untrue) {
						t.Errorf("it says %q:\n%s", untrue, said)
					}
				}
				if what := msg.New("en").S(v.Recommended.Why); !strings.Contains(what, "Do not power") {
					t.Errorf("the advice is %q", what)
				}
			}
		})
	}
}

// TestLostNeedsWitnesses: quorum is lost only when enough members were seen without it.
func TestLostNeedsWitnesses(t *testing.T) {
	for _, c := range []struct {
		name  string
		spoil func(f *etcdops.Facts)
		want  etcdops.ClusterState
	}{
		{"one stopped, two not seen", func(f *etcdops.Facts) {
			stopped(f, 1)
			unreachable(f, 2)
			locked(f, 3, remote.FailureAuth)
		}, unknown},
		{"two stopped, one not seen", func(f *etcdops.Facts) { stopped(f, 1); stopped(f, 2); unreachable(f, 3) }, lost},
		{"one of three given, and it is stopped", func(f *etcdops.Facts) {
			stopped(f, 1)
			f.Nodes = f.Nodes[:1]
			f.Members[1].Node, f.Members[2].Node = "", ""
		}, unknown},
	} {
		f := cluster(3)
		c.spoil(&f)
		noLeader(&f)
		if v := Diagnose(f); v.State != c.want {
			t.Errorf("%s: %s, want %s\n%s", c.name, v.State, c.want, describe(v))
		}
	}
}
