package workflows

import (
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// TestHalfDone: what a run has left is seen in the cluster, also where every member is healthy.
func TestHalfDone(t *testing.T) {
	const rejoin, readdress = nodeops.ProcedureRejoin, nodeops.ProcedureReaddress
	old := func(s string) string { return strings.ReplaceAll(s, "10.0.0.2", "10.0.0.99") }
	for name, c := range map[string]struct {
		procedure nodeops.Procedure
		left      func(f *etcdops.Facts, v *etcdops.Verdict)
		want      bool
	}{
		"nothing":                     {rejoin, func(*etcdops.Facts, *etcdops.Verdict) {}, false},
		"nothing of new addresses":    {readdress, func(f *etcdops.Facts, _ *etcdops.Verdict) { f.Nodes[0].APIEtcd = f.Members[0].ClientURLs }, false},
		"a learner":                   {rejoin, func(f *etcdops.Facts, _ *etcdops.Verdict) { f.Members[1].Learner = true }, true},
		"a member that never started": {rejoin, func(f *etcdops.Facts, _ *etcdops.Verdict) { f.Members[1].Name = "" }, true},
		"a unit that is kept down":    {rejoin, func(f *etcdops.Facts, _ *etcdops.Verdict) { f.Nodes[1].Service.Held = true }, true},
		"an API server that is off": {rejoin, func(f *etcdops.Facts, _ *etcdops.Verdict) {
			f.Nodes[1].Plane = []nodeops.PlaneFacts{{Name: "kube-apiserver", Held: "/x"}}
		}, true},
		"a member that is down": {rejoin, func(f *etcdops.Facts, v *etcdops.Verdict) { down(f, v, 1, brokenDB) }, true},
		"an old address in a list": {readdress, func(f *etcdops.Facts, _ *etcdops.Verdict) {
			n := f.Nodes[0].Env.Values
			n["ETCD_INITIAL_CLUSTER"] = old(n["ETCD_INITIAL_CLUSTER"])
		}, true},
		"that is no matter of a rejoin": {rejoin, func(f *etcdops.Facts, _ *etcdops.Verdict) {
			n := f.Nodes[0].Env.Values
			n["ETCD_INITIAL_CLUSTER"] = old(n["ETCD_INITIAL_CLUSTER"])
		}, false},
		"an API server looks there": {readdress, func(f *etcdops.Facts, _ *etcdops.Verdict) {
			f.Nodes[0].APIEtcd = []string{f.Members[0].ClientURLs[0], old(f.Members[1].ClientURLs[0])}
		}, true},
		"an API server asks a balancer": {readdress, func(f *etcdops.Facts, _ *etcdops.Verdict) { f.Nodes[0].APIEtcd = []string{"https://etcd.example:2379"} }, false},
	} {
		f, v := factsOf(3)
		c.left(&f, &v)
		if got := HalfDone(c.procedure, f, v); got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}
