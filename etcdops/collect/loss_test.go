package collect

import (
	"fmt"
	"testing"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
)

func TestEmptyCopiesAreNoBackups(t *testing.T) {
	now := time.Date(2026, 11, 3, 14, 0, 0, 0, time.UTC)
	ago := func(hours int) time.Time { return now.Add(-time.Duration(hours) * time.Hour) }
	peers := []string{"https://10.0.0.1:2380"}
	snapshot := func(path string, k etcddb.Kubernetes) etcdops.Copy {
		return etcdops.Copy{Copy: etcddb.Copy{Node: "m1", Kind: etcddb.Snapshot, Path: path, Condition: etcddb.Whole, Keys: 300, PeerURLs: peers, Kubernetes: k}}
	}
	list := func() []etcdops.Copy {
		return []etcdops.Copy{
			snapshot("/refilled-again", etcddb.Kubernetes{UID: "c", Created: ago(2), AsOf: ago(1)}),
			snapshot("/refilled", etcddb.Kubernetes{UID: "b", Created: ago(4), AsOf: ago(3)}),
			snapshot("/orphaned", etcddb.Kubernetes{Orphaned: true, AsOf: ago(5)}),
			snapshot("/good", etcddb.Kubernetes{UID: "a", Created: ago(9000), AsOf: ago(6), Kubeadm: true}),
			snapshot("/not-kubernetes", etcddb.Kubernetes{}),
		}
	}
	onNodes := etcdops.Facts{CollectedAt: now, Nodes: []nodeops.NodeFacts{{Node: "m1"}}, Members: []nodeops.Member{{PeerURLs: peers}}, Copies: etcdops.CopiesFacts{LookedAt: now, List: list()}}
	markEmptyCopies(&onNodes)
	here := list()
	etcdops.MarkEmptyFiles(here)
	for _, c := range append(here, onNodes.Copies.List...) {
		if want := c.Path != "/good" && c.Path != "/not-kubernetes"; c.Empty != want {
			t.Errorf("%s: empty is %t", c.Path, c.Empty)
		}
	}
	if offered := onNodes.Snapshots(); len(offered) != 2 || offered[0].Path != "/good" {
		t.Errorf("offered for a restore: %+v", offered)
	}
	if loss := onNodes.FindLoss(nodeops.EndpointFacts{Kubernetes: here[0].Kubernetes}); loss.Copy.Path != "/good" {
		t.Errorf("the objects are said to be in %q", loss.Copy.Path)
	}
}

func TestYoungerClusterElsewhereIsNeitherEmptyNorPreferred(t *testing.T) {
	now := time.Date(2026, 11, 3, 14, 0, 0, 0, time.UTC)
	const own = "https://10.0.0.1:2380"
	snapshot := func(peer, uid string, created time.Time) etcdops.Copy {
		k := etcddb.Kubernetes{UID: uid, Created: created, AsOf: created.Add(time.Hour)}
		return etcdops.Copy{Copy: etcddb.Copy{Kind: etcddb.Snapshot, Path: uid, Condition: etcddb.Whole, Keys: 300, PeerURLs: []string{peer}, Kubernetes: k}}
	}
	for peer, want := range map[string]bool{own: true, "http://localhost:2380": true, "https://10.9.0.1:2380": false} {
		f := etcdops.Facts{CollectedAt: now, Members: []nodeops.Member{{PeerURLs: []string{own}}}}
		f.Copies.List = []etcdops.Copy{snapshot(peer, "younger", now.Add(-2*time.Hour)), snapshot(own, "ours", now.Add(-9*time.Hour))}
		if markEmptyCopies(&f); f.Copies.List[0].Empty != want {
			t.Errorf("with the peer %s: empty is %t", peer, !want)
		}
		if first, reference := f.Snapshots()[0].Path, f.Copies.List[referenceAt(&f, f.Copies.List)].Path; first != "ours" || reference != "ours" {
			t.Errorf("with the peer %s: got %s first and %s as the reference, want ours", peer, first, reference)
		}
	}
}

func TestNodesLeftOutOfARestoreAreNoReference(t *testing.T) {
	var f etcdops.Facts
	for i, token := range []string{"prod", "prod", "prod-novatui-20261103-140000"} {
		n := nodeops.NodeFacts{Node: fmt.Sprint("m", i+1)}
		n.Env.Values = map[string]string{"ETCD_INITIAL_CLUSTER_TOKEN": token}
		n.Endpoint.Answers, n.Endpoint.Healthy, n.Endpoint.ClusterID = true, true, token
		f.Nodes = append(f.Nodes, n)
		f.Copies.List = append(f.Copies.List, etcdops.Copy{Copy: etcddb.Copy{Node: n.Node, Kind: etcddb.Member, Condition: etcddb.Whole, Revision: int64(100 - i)}})
	}
	if got := f.Copies.List[referenceAt(&f, f.Copies.List)].Node; got != "m3" {
		t.Errorf("the reference is %s, want the restored m3", got)
	}
}

func TestNoSnapshotIsClaimedOnlyAfterASearch(t *testing.T) {
	empty := etcdops.Copy{Empty: true, Copy: etcddb.Copy{Kind: etcddb.Snapshot, Condition: etcddb.Whole}}
	for want, copies := range map[string]etcdops.CopiesFacts{
		"copies.unsearched":         {},
		"copies.only-empty":         {LookedAt: time.Now(), List: []etcdops.Copy{empty}},
		"copies.incomplete":         {LookedAt: time.Now(), List: []etcdops.Copy{empty}, Unsearched: map[string][]string{"m1": {"/backup"}}},
		"cmd.diagnose.no-snapshots": {LookedAt: time.Now()},
	} {
		if got := (etcdops.Facts{Copies: copies}).ExplainNoSnapshot().ID; got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestIncompleteSearchKeepsWhatTheProbeSaw(t *testing.T) {
	f := etcdops.Facts{Nodes: []nodeops.NodeFacts{{Node: "m1", Snapshots: []nodeops.Snapshot{{Node: "m1", Path: "/backup/found"}, {Node: "m1", Path: "/backup/missed"}}}}}
	f.Copies = etcdops.CopiesFacts{
		LookedAt: time.Now(), Unsearched: map[string][]string{"m1": {"/backup"}},
		List: []etcdops.Copy{{Copy: etcddb.Copy{Node: "m1", Kind: etcddb.Snapshot, Path: "/backup/found"}}},
	}
	if got := f.Snapshots(); len(got) != 2 || got[0].Path == got[1].Path {
		t.Errorf("got %+v", got)
	}
}
