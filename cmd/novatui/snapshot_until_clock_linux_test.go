package main

import (
	"fmt"
	"path/filepath"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// TestUntilOutvotesTheLeadersClock: of three nodes, the one that leads the scheduler and the controller manager, and so
// renews most Leases, is five minutes ahead.
func TestUntilOutvotesTheLeadersClock(t *testing.T) {
	const skew = 300
	a, start := newArchiveLab(t, 1), time.Now().Add(-time.Hour).Truncate(time.Second)
	at := func(second int) string {
		return start.Add(time.Duration(second) * time.Second).UTC().Format("2006-01-02T15:04:05.000000Z")
	}
	put := func(key, value string) {
		_, err := a.etcd.Txn(t.Context()).Then(clientv3.OpPut("/registry/"+key, value)).Commit()
		a.check(err)
	}
	renew := func(namespace, name string, second int) {
		put("leases/"+namespace+"/"+name, fmt.Sprintf(`{"metadata":{"namespace":%q,"name":%q},"spec":{"renewTime":%q}}`, namespace, name, at(second)))
	}
	runCluster := func(first, last int) {
		for second := first; second < last; second += 2 {
			renew("kube-system", "kube-scheduler", second+skew)
			renew("kube-system", "kube-controller-manager", second+skew)
			switch second % 10 {
			case 0:
				renew("kube-node-lease", "master-1", second+skew)
				put("configmaps/default/clock", fmt.Sprintf(`{"apiVersion":"v1","kind":"ConfigMap","data":{"at":"second-%d"}}`, second))
			case 4, 8:
				renew("kube-node-lease", fmt.Sprint("master-", second%10/4+1), second)
			}
		}
	}
	_, err := a.etcd.Delete(t.Context(), "/registry/leases/", clientv3.WithPrefix())
	a.check(err)
	runCluster(0, 10)
	snapshot := filepath.Join(a.dir, "s.db")
	a.run(0, "snapshot", "save", snapshot)
	runCluster(10, 460)
	_, err = a.etcd.Delete(t.Context(), "/registry/configmaps/default/", clientv3.WithPrefix())
	a.check(err)

	get := func(point string) string {
		return a.run(0, "snapshot", "get", snapshot, "cm", "default/clock", "--until", point)
	}
	a.requireText(get(at(405)), "second-400", "Leases disagree", start.Add(405*time.Second).UTC().Format(time.DateTime+" MST"))
	a.requireText(get("before cm default/clock was deleted"), "second-450")
	status, err := a.Status(t.Context())
	a.check(err)
	plan := a.run(0, "plan", "restore", "--snapshot", snapshot, "--until", "10 minutes ago", "--override", "restore-while-quorum=restore-while-quorum "+status.Cluster)
	a.requireText(plan, "Leases disagree", "Writes in between may be missing")
}
