package replay

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/data/raftlog"
)

var epoch = time.Date(2026, 1, 31, 10, 0, 0, 0, time.UTC)

// timedWrite is a request and the true time since epoch at which it was written.
type timedWrite struct {
	at      time.Duration
	request *pb.InternalRaftRequest
}

// skewedCluster has one node whose clock is off by skew between two true times.
type skewedCluster struct {
	nodes, wrong, leader, pods int
	skew, from, to             time.Duration
	hasHolders                 bool
}

func drawCluster(random *rand.Rand) skewedCluster {
	seconds := func(n int) time.Duration { return time.Duration(random.IntN(n)) * time.Second }
	c := skewedCluster{nodes: []int{1, 2, 3, 3, 3, 4, 5, 9}[random.IntN(8)], pods: random.IntN(4), to: time.Hour, hasHolders: random.IntN(4) > 0}
	c.wrong = random.IntN(c.nodes)
	c.leader = []int{c.wrong, random.IntN(c.nodes)}[random.IntN(2)]
	c.skew = []time.Duration{0, seconds(30), seconds(120), seconds(600), seconds(1e7)}[random.IntN(5)] * time.Duration(1-2*random.IntN(2))
	switch random.IntN(3) {
	case 0:
		c.from = seconds(200)
	case 1:
		c.to = seconds(200)
	}
	if c.nodes == 1 { // A lone clock gives itself away only by going back.
		c.skew, c.from, c.to = c.skew.Abs(), 0, 70*time.Second+seconds(130)
	}
	return c
}

// listWrites returns four minutes of renewals as Kubernetes makes them, and a ConfigMap's version every three seconds.
func (c skewedCluster) listWrites(random *rand.Rand) (writes []timedWrite) {
	const span = 4 * time.Minute
	renew := func(node int, namespace, name, holder string, every time.Duration) {
		if !c.hasHolders {
			holder = ""
		}
		for at := time.Duration(random.Int64N(int64(every))); at < span; at += every + time.Duration(random.Int64N(int64(every/25))) {
			stamp := epoch.Add(at)
			if node == c.wrong && at >= c.from && at < c.to {
				stamp = stamp.Add(c.skew)
			}
			value := fmt.Sprintf(`{"metadata":{"namespace":%q,"name":%q},"spec":{"holderIdentity":%q,"renewTime":%q}}`,
				namespace, name, holder, stamp.Format("2006-01-02T15:04:05.000000Z"))
			writes = append(writes, timedWrite{at + time.Duration(random.Int64N(2e8)), putKey("/registry/leases/"+namespace+"/"+name, value)})
		}
	}
	for i := range c.nodes {
		renew(i, "kube-node-lease", fmt.Sprint("node-", i), fmt.Sprint("node-", i), 10*time.Second)
	}
	for _, name := range []string{"kube-scheduler", "kube-controller-manager"} {
		renew(c.leader, "kube-system", name, fmt.Sprint("node-", c.leader, "_", name), 2*time.Second)
	}
	for i := range c.pods {
		renew(c.wrong, "operators", fmt.Sprint("operator-", i), fmt.Sprint("pod-", i, "_uuid"), 2*time.Second)
	}
	writes = append(writes, timedWrite{-1, putKey("/registry/namespaces/kube-system", "{}")})
	for at := time.Duration(0); at < span; at += 3 * time.Second {
		writes = append(writes, timedWrite{at, putKey("/registry/configmaps/default/clock", "{}")})
	}
	slices.SortFunc(writes, func(a, b timedWrite) int { return int(a.at - b.at) })
	return writes
}

func hasWarning(r Result, ids ...string) bool {
	return slices.ContainsFunc(r.Warnings, func(m msg.Msg) bool { return slices.Contains(ids, m.ID) })
}

func TestOneWrongClockCannotMoveATimeSilently(t *testing.T) {
	for seed := range uint64(60) {
		random := rand.New(rand.NewPCG(seed, 6))
		c := drawCluster(random)
		if problem := judgeClock(t, c, c.listWrites(random), time.Duration(65+random.IntN(140))*time.Second); problem != "" {
			t.Errorf("seed %d, %+v: %s", seed, c, problem)
		}
	}
}

// judgeClock compares the times of a snapshot, of versions and of the end of a replay with the true ones.
func judgeClock(t *testing.T, c skewedCluster, writes []timedWrite, target time.Duration) (problem string) {
	const snapshotAt, unnoticed, outvoted = time.Minute, 10 * time.Second, 13 * time.Second
	var requests []*pb.InternalRaftRequest
	for _, w := range writes {
		requests = append(requests, w.request)
	}
	taken := slices.IndexFunc(writes, func(w timedWrite) bool { return w.at > snapshotAt })
	job := Job{Base: makeSnapshot(t, requests[:taken]...), WALs: []*raftlog.WAL{writeWAL(t, 1, 1, requests...)}, Until: Target{Time: epoch.Add(target)}}
	if off := job.Base.Kubernetes.AsOf.Sub(epoch) - snapshotAt; c.nodes >= 3 && off.Abs() > 2*outvoted {
		return fmt.Sprint("the snapshot's time is off by ", off)
	}
	job.OnVersion = func(v Version) {
		at := writes[v.Revision-2].at
		mayBeUnknown := v.Event == Original || c.skew != 0 && at < snapshotAt+outvoted // Not all nodes have voted.
		if off := v.Time.Sub(epoch) - at; c.nodes >= 3 && !(mayBeUnknown && v.Time.IsZero()) && (off > outvoted || off < -3*outvoted) {
			problem = fmt.Sprint("revision ", v.Revision, " is dated off by ", off)
		}
	}
	result, err := Run(t.Context(), job, filepath.Join(t.TempDir(), "replayed.db"))
	if refusal := (msg.Error{}); errors.As(err, &refusal) {
		if c.skew != 0 && refusal.Msg.ID == "replay.time-before" && (c.nodes < 3 || target < snapshotAt+outvoted) {
			return ""
		}
		return fmt.Sprint("refused ", target, ": ", err)
	}
	check(t, err)
	off, warned := writes[result.Last.Index-1].at-target, hasWarning(result, "clock.outvoted", "clock.undecided")
	switch {
	case c.skew == 0 && (len(result.Warnings) > 0 || off > time.Second || off < -3*time.Second),
		c.nodes >= 3 && off.Abs() > outvoted,
		c.nodes < 3 && hasWarning(result, "clock.outvoted"),
		!warned && off.Abs() > unnoticed,
		!warned && c.nodes > 1 && c.skew.Abs() > unnoticed && c.from < target && target < c.to:
		return fmt.Sprint("stopped ", off, " from ", target, " with ", result.Warnings)
	}
	return problem
}

func TestDataThatEndsBeforeTheTimeIsWarnedOf(t *testing.T) {
	requests := []*pb.InternalRaftRequest{putKey("a", "1"), renewLease("10:00:00"), renewLease("10:00:02"), renewLease("10:30:00")}
	job := Job{Base: makeSnapshot(t, requests[0]), WALs: []*raftlog.WAL{writeWAL(t, 1, 1, requests...)}}
	for after, want := range map[time.Duration]bool{time.Minute: false, 20 * time.Minute: true, 30 * time.Minute: false, time.Hour: true} {
		job.Until.Time = epoch.Add(after)
		if result, err := Run(t.Context(), job, filepath.Join(t.TempDir(), "replayed.db")); err != nil || hasWarning(result, "cmd.until.earlier") != want {
			t.Errorf("after %s: %v, %v", after, result.Warnings, err)
		}
	}
}

func TestADeletionNeedNotNameItsKey(t *testing.T) {
	requests := []*pb.InternalRaftRequest{
		putKey("/registry/configmaps/shop/a", "{}"), putKey("/registry/configmaps/shop/b", "{}"), // 3
		{DeleteRange: &pb.DeleteRangeRequest{Key: []byte("/registry/configmaps/"), RangeEnd: []byte("/registry/configmaps0")}},
		{LeaseGrant: &pb.LeaseGrantRequest{ID: 1, TTL: 60}}, {Put: &pb.PutRequest{Key: []byte("/registry/configmaps/shop/leased"), Lease: 1}}, // 5
		{Compaction: &pb.CompactionRequest{Revision: 5}}, {LeaseRevoke: &pb.LeaseRevokeRequest{ID: 1}},
	}
	job := Job{Base: makeSnapshot(t, requests[0]), WALs: []*raftlog.WAL{writeWAL(t, 1, 1, requests...)}}
	for name, want := range map[string]string{"a": "3", "b": "3", "leased": "5", "never": "replay.not-deleted"} {
		job.Until.Deleted = kubeobject.Object{Kind: "cm", Namespace: "shop", Name: name}
		if got := describe(t, job); got != want {
			t.Errorf("%s: got %s, want %s", name, got, want)
		}
	}
}
