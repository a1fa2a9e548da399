package replay

import (
	"fmt"
	"slices"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/data/raftlog"
)

func TestVersionsAreThoseThatEtcdApplied(t *testing.T) {
	const old, added, leased = "/registry/configmaps/shop/old", "/registry/configmaps/shop/new", "/registry/pods/shop/leased"
	const terminating = `{"metadata":{"deletionTimestamp":"2026-01-31T10:00:03Z"}}`
	requests := []*pb.InternalRaftRequest{
		putKey("/registry/namespaces/kube-system", "{}"), putKey(old, "1"), // The snapshot, at revision 3.
		putKey(added, "2"), renewLease("10:00:00"), deleteIf(old, 1), putKey(old, "3"), putKey("/other/a/b", "x"), // 7
		{Compaction: &pb.CompactionRequest{Revision: 7}}, putKey(added, terminating),
		{DeleteRange: &pb.DeleteRangeRequest{Key: []byte("/registry/configmaps/"), RangeEnd: []byte("/registry/configmaps0")}}, // 9
		{LeaseGrant: &pb.LeaseGrantRequest{ID: 1, TTL: 60}}, {Put: &pb.PutRequest{Key: []byte(leased), Value: []byte("4"), Lease: 1}},
		{LeaseRevoke: &pb.LeaseRevokeRequest{ID: 1}},
	}
	var got []string
	job := Job{Base: makeSnapshot(t, requests[:2]...), WALs: []*raftlog.WAL{writeWAL(t, 1, 1, requests...)}, OnVersion: func(v Version) {
		got = append(got, fmt.Sprintf("%d %s %s %s %.1s", v.Revision, v.Time.Format("15h"), v.Object.Name, v.Event, v.Value))
	}}
	want := []string{
		"4 00h new created 2", "3 00h old original 1", "6 10h old modified 3", "8 10h new terminating {",
		"9 10h new deleted ", "9 10h old deleted ", "10 10h leased created 4", "11 10h leased deleted ",
	}
	if reached := describe(t, job); reached != "11" || !slices.Equal(got, want) {
		t.Errorf("reached %s with\n%q, want\n%q", reached, got, want)
	}
}

func TestTargetsAtTheEdges(t *testing.T) {
	const app = "/registry/configmaps/default/app"
	requests := []*pb.InternalRaftRequest{putKey(app, "{}"), renewLease("10:00:00"), deleteIf(app, 2), nil, renewLease("10:00:10")}
	job := Job{Base: makeSnapshot(t, requests[0]), WALs: []*raftlog.WAL{writeWAL(t, 1, 1, requests...)}}
	for want, until := range map[string]Target{
		"3":                            {Deleted: kubeobject.Object{Kind: "cm", Name: "app"}},
		"cmd.until.deletion-after-gap": {Deleted: kubeobject.Object{Kind: "cm", Name: "other"}},
		"cmd.until.time-after-gap":     {Time: time.Date(2026, 1, 31, 10, 0, 5, 0, time.UTC)},
	} {
		if job.Until = until; describe(t, job) != want {
			t.Errorf("until %+v: got %s, want %s", until, describe(t, job), want)
		}
	}
}
