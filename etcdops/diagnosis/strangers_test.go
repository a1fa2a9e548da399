package diagnosis

import (
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
)

// foundedAnew makes the given members serve a cluster that they founded after they
// had lost their data, with size bytes in it; the others are stopped and have theirs.
func foundedAnew(f *etcdops.Facts, size int64, anew ...int) {
	for i := range f.Nodes {
		n := &f.Nodes[i]
		if !slices.Contains(anew, i+1) {
			stopped(f, i+1)
			n.Data.DBUsedBytes = 140 << 20
			f.Members[i].ClientURLs = nil
			continue
		}
		e := &n.Endpoint
		e.RaftTerm, e.RaftIndex, e.Applied, e.Revision, e.DBSize, e.CompactRevision = 2, 7, 7, 1, size, -1
		e.LeaderID, e.Hash = f.Members[anew[0]-1].ID, "40a4756d"
	}
	f.HashRevision = 1
}

// TestEmptyCluster: members that lost their data and founded an empty cluster under
// the old ids are not taken for the real one; nor is a real one taken for that.
func TestEmptyCluster(t *testing.T) {
	snapshot := func(f *etcdops.Facts, size int64, days int) {
		f.Nodes[0].Snapshots = []nodeops.Snapshot{{
			Node: "master-1", Path: "/tmp/a.db.tar.gz", Archive: true, SizeBytes: size, Modified: when.AddDate(0, 0, -days),
		}}
	}
	for _, c := range []verdictCase{
		{"two of three founded anew", brokenBy(3, func(f *etcdops.Facts) { foundedAnew(f, 20<<10, 2, 3) }),
			split, "cluster-id-mismatch", salvage, "master-1", false},
		{"Kubernetes has written into it", brokenBy(3, func(f *etcdops.Facts) { foundedAnew(f, 8<<20, 2, 3) }),
			split, "cluster-id-mismatch", salvage, "master-1", false},
		{"three of five", brokenBy(5, func(f *etcdops.Facts) {
			foundedAnew(f, 20<<10, 1, 2, 3)
			journal(&f.Nodes[3], 1004, saysRunning, saysElection)
			journal(&f.Nodes[4], 1005, saysRunning, saysElection)
			endsAt(&f.Nodes[3], theCluster, 3, 394)
			endsAt(&f.Nodes[4], theCluster, 3, 397)
		}), split, "cluster-id-mismatch", salvage, "master-5", false},
		{"the data's own etcd crashes", brokenBy(3, func(f *etcdops.Facts) {
			foundedAnew(f, 20<<10, 2, 3)
			f.Nodes[0].Service = weird(f, 1).Service
		}), split, "cluster-id-mismatch", none, "", true},
		{"both hold much", brokenBy(3, func(f *etcdops.Facts) { foundedAnew(f, 90<<20, 2, 3) }),
			split, "cluster-id-mismatch", none, "", true},
		{"restored, and one has not come up yet", brokenBy(3, func(f *etcdops.Facts) {
			foundedAnew(f, 20<<20, 2, 3)
			f.Nodes[1].Endpoint.Revision, f.Nodes[2].Endpoint.Revision = 1e9, 1e9
		}), degraded, "stopped-by-supervisor master-1", restart, "master-1", false},
		{"a new cluster, whose third has never come up", brokenBy(3, func(f *etcdops.Facts) {
			foundedAnew(f, 20<<10, 2, 3)
			f.Nodes[0].Data.DBUsedBytes = 20 << 10
		}), degraded, "stopped-by-supervisor master-1", restart, "master-1", false},
		{"one that took part, and was compacted less", brokenBy(3, func(f *etcdops.Facts) {
			stopped(f, 1).Data.DBUsedBytes = 2 << 30
			f.Nodes[1].Endpoint.DBSize, f.Nodes[2].Endpoint.DBSize = 20<<20, 20<<20
		}), degraded, "stopped-by-supervisor master-1", restart, "master-1", false},

		{"the empty cluster is stopped as well", brokenBy(3, func(f *etcdops.Facts) {
			foundedAnew(f, 20<<10, 2, 3)
			stopped(f, 2).Data.DBUsedBytes = 20 << 10
			stopped(f, 3).Data.DBUsedBytes = 20 << 10
			f.MembersFrom = "env"
		}), lost, "raft-lost-log master-2", salvage, "master-1", false},

		{"all founded anew, beside a snapshot", brokenBy(3, func(f *etcdops.Facts) {
			foundedAnew(f, 20<<10, 1, 2, 3)
			snapshot(f, 1300<<10, 1)
		}), healthy, "cluster-id-mismatch", none, "", true},
		{"a new cluster", brokenBy(3, func(f *etcdops.Facts) { foundedAnew(f, 20<<10, 1, 2, 3) }), healthy, "", none, "", false},
		{"a new cluster, and a snapshot of last year", brokenBy(3, func(f *etcdops.Facts) {
			foundedAnew(f, 20<<10, 1, 2, 3)
			snapshot(f, 20<<20, 300)
		}), healthy, "", none, "", false},
		{"an old cluster, compacted since its snapshot", brokenBy(3, func(f *etcdops.Facts) {
			for i := range f.Nodes {
				f.Nodes[i].Endpoint.DBSize = 2 << 20
			}
			snapshot(f, 1<<30, 1)
		}), healthy, "", none, "", false},
		{"restored a moment ago", brokenBy(3, func(f *etcdops.Facts) {
			foundedAnew(f, 2<<20, 1, 2, 3)
			for i := range f.Nodes {
				f.Nodes[i].Endpoint.Revision = 1e9
			}
			snapshot(f, 20<<20, 1)
		}), healthy, "", none, "", false},
	} {
		t.Run(c.name, func(t *testing.T) { check(t, c) })
	}
}

// TestNobodyIsSentIntoAnEmptyCluster: no cause advises to start the member that has
// the data, and the guards know it.
func TestNobodyIsSentIntoAnEmptyCluster(t *testing.T) {
	f := cluster(3)
	foundedAnew(&f, 20<<10, 2, 3)
	for _, c := range Diagnose(f).Causes {
		for _, m := range c.Do {
			if strings.HasSuffix(m.ID, "restart") {
				t.Errorf("%s on %s advises %s", c.ID, c.Node, m.ID)
			}
		}
	}
	if got := Strangers(f); !slices.Equal(got, []string{"master-1"}) {
		t.Errorf("strangers %v", got)
	}
}

// TestReturnOfAnOldMajority: machines that were given up are more than those that are left, and
// are not right for that: the cluster that was restored later is.
func TestReturnOfAnOldMajority(t *testing.T) {
	node := func(name, cluster, token string, members int) nodeops.NodeFacts {
		n := nodeops.NodeFacts{Node: name, Reachable: true, Env: etcdconf.EnvFacts{Values: map[string]string{"ETCD_INITIAL_CLUSTER_TOKEN": token}}}
		n.Endpoint = nodeops.EndpointFacts{Answers: true, Healthy: true, ClusterID: cluster, OwnMembers: make([]nodeops.Member, members)}
		return n
	}
	f := etcdops.Facts{Nodes: []nodeops.NodeFacts{
		node("a", "new", "k8s-novatui-20261103-140314", 1), node("b", "old", "k8s", 3), node("c", "old", "k8s", 3),
	}}
	id, rivals := referenceCluster(f)
	if id != "new" || !slices.Equal(rivals, []string{"old"}) || !slices.Equal(superseded(f), []string{"b", "c"}) {
		t.Errorf("reference %q, rivals %v, given up %v", id, rivals, superseded(f))
	}
	f.Nodes[0].Env.Values["ETCD_INITIAL_CLUSTER_TOKEN"] = "k8s"
	if id, _ := referenceCluster(f); id != "old" || superseded(f) != nil {
		t.Errorf("without a restore: %q, given up %v", id, superseded(f))
	}
}
