package diagnosis

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// theirs is the Kubernetes of the tests, a year old; newcomer is one of today.
var (
	theirs   = etcddb.Kubernetes{UID: "8c1e", Created: when.AddDate(-1, 0, 0), AsOf: when.Add(-time.Hour)}
	newcomer = etcddb.Kubernetes{UID: "77aa", Created: when.Add(-10 * time.Minute), AsOf: when}
)

func serves(f *etcdops.Facts, k etcddb.Kubernetes) {
	for i := range f.Nodes {
		f.Nodes[i].Endpoint.Kubernetes = k
	}
}

func snapshotOf(k etcddb.Kubernetes) etcdops.Copy {
	return etcdops.Copy{Copy: etcddb.Copy{
		Node: "master-1", Kind: etcddb.Snapshot, Path: "/backup/etcd.db", Condition: etcddb.Whole, Kubernetes: k,
		Revision: 300000, Keys: 9000, PeerURLs: []string{"https://10.0.0.1:2380"},
	}}
}

func TestAnotherKubernetesInTheirPlace(t *testing.T) {
	old, recent := when.AddDate(-1, 0, 0), when.Add(-11*time.Minute)
	for name, c := range map[string]struct {
		served    etcddb.Kubernetes
		copies    []etcdops.Copy
		authority time.Time
		state     etcdops.ClusterState
		snapshot  string
	}{
		"a new one, and a snapshot of theirs": {newcomer, []etcdops.Copy{snapshotOf(theirs)}, old, etcdops.ClusterReplaced, "master-1:/backup/etcd.db"},
		"theirs":                              {theirs, []etcdops.Copy{snapshotOf(theirs)}, old, etcdops.ClusterHealthy, ""},
		"theirs, restored, and the new one set aside": {theirs, []etcdops.Copy{snapshotOf(newcomer)}, old, etcdops.ClusterHealthy, ""},
		"really just made":            {newcomer, nil, recent, etcdops.ClusterHealthy, ""},
		"made anew on purpose":        {newcomer, []etcdops.Copy{snapshotOf(theirs)}, recent, etcdops.ClusterHealthy, ""},
		"a new one, and no copy left": {newcomer, nil, old, etcdops.ClusterReplaced, ""},
		"nothing is known of any":     {etcddb.Kubernetes{}, nil, old, etcdops.ClusterHealthy, ""},
	} {
		f := cluster(3)
		serves(&f, c.served)
		f.Copies.List = c.copies
		for i := range f.Nodes {
			f.Nodes[i].Certs = []nodeops.CertFacts{{Use: "ca", Subject: "CN=etcd-ca", Issuer: "CN=etcd-ca", NotBefore: c.authority, NotAfter: when.AddDate(9, 0, 0)}}
		}
		v := Diagnose(f)
		if v.State != c.state || v.Recommended.Snapshot != c.snapshot {
			t.Errorf("%s: %s, recommended %+v", name, v.State, v.Recommended)
		}
		if replaced := c.state == etcdops.ClusterReplaced; replaced == v.Quorum.Holds {
			t.Errorf("%s: quorum holds: %t", name, v.Quorum.Holds)
		}
	}
	f := cluster(3)
	serves(&f, newcomer)
	foreign := snapshotOf(theirs)
	foreign.PeerURLs = []string{"https://192.0.2.7:2380"}
	f.Copies.List = []etcdops.Copy{foreign}
	if v := Diagnose(f); v.State != etcdops.ClusterHealthy {
		t.Errorf("a snapshot of other machines lies there: %s", v.State)
	}
}

// TestTurnedAwayByTheNewCluster: a member without data that does not fit what took the place of its cluster
// has settings that are right, and they are no reason against the restore.
func TestTurnedAwayByTheNewCluster(t *testing.T) {
	f := cluster(3)
	serves(&f, newcomer)
	journal(crashing(&f, 2), 7, `{"level":"fatal","msg":"discovery failed","error":"error validating peerURLs {ClusterID:a7}: member count is unequal"}`)
	before := Diagnose(f)
	f.Copies.List = []etcdops.Copy{snapshotOf(theirs)}
	after := Diagnose(f)
	for _, c := range []struct {
		v       etcdops.Verdict
		outside bool
	}{{before, true}, {after, false}} {
		i := slices.IndexFunc(c.v.Causes, func(c etcdops.Cause) bool { return c.ID == "initial-cluster-mismatch" })
		if i < 0 || c.v.Causes[i].Outside != c.outside || (len(c.v.Causes[i].Do) > 0) != c.outside {
			t.Errorf("%s: %+v", c.v.State, c.v.Causes)
		}
	}
}

func TestAMemberThatIsAhead(t *testing.T) {
	one, two := etcddb.Only{Changes: 3, Objects: []string{"/registry/configmaps/default/a"}},
		etcddb.Only{Changes: 3, Objects: []string{"/registry/configmaps/default/b", "/registry/configmaps/default/c"}}
	for name, c := range map[string]struct {
		to        etcddb.Relation
		state     etcdops.ClusterState
		procedure nodeops.Procedure
	}{
		"older":                         {etcddb.Relation{Line: etcddb.Older, Second: two}, etcdops.ClusterDegraded, nodeops.ProcedureRestart},
		"newer":                         {etcddb.Relation{Line: etcddb.Newer, First: one}, etcdops.ClusterSplit, nodeops.ProcedureSalvage},
		"parted, more there":            {etcddb.Relation{Line: etcddb.Parted, First: two, Second: one}, etcdops.ClusterSplit, nodeops.ProcedureRejoin},
		"parted, fewer there":           {etcddb.Relation{Line: etcddb.Parted, First: one, Second: two}, etcdops.ClusterSplit, nodeops.ProcedureRejoin},
		"parted, but for signs of life": {etcddb.Relation{Line: etcddb.Parted, First: etcddb.Only{Changes: 9}, Second: two}, etcdops.ClusterDegraded, nodeops.ProcedureRestart},
		"not known":                     {etcddb.Relation{}, etcdops.ClusterDegraded, nodeops.ProcedureRestart},
	} {
		f := cluster(3)
		stopped(&f, 3)
		f.Copies.List = []etcdops.Copy{
			{Copy: etcddb.Copy{Node: "master-1", Kind: etcddb.Member, Condition: etcddb.Whole}, Reference: true},
			{Copy: etcddb.Copy{Node: "master-3", Kind: etcddb.Data, Path: "/var/lib/etcd/member/snap/db", Condition: etcddb.Whole}, To: c.to},
		}
		v := Diagnose(f)
		if v.State != c.state || v.Recommended.Procedure != c.procedure {
			t.Errorf("%s: %s, recommended %s", name, v.State, v.Recommended.Procedure)
		}
	}
}

// Kubernetes has written more objects on the member than on the quorum, which decides nothing.
func TestSplitIsDecidedByEdits(t *testing.T) {
	edit := etcddb.Only{Objects: []string{"/registry/configmaps/default/a"}}
	to := etcddb.Relation{Line: etcddb.Parted, First: etcddb.Only{Changes: 90, More: 30}, Second: etcddb.Only{Changes: 9, More: 3}}
	for want, edits := range map[string]etcdops.Edits{
		"keep-quorum": {}, "keep-member": {Own: edit}, "keep-quorum-and-save": {Own: etcddb.Only{More: 9}, Served: edit},
	} {
		f := cluster(3)
		stopped(&f, 3)
		f.Copies.List = []etcdops.Copy{
			{Copy: etcddb.Copy{Node: "master-1", Kind: etcddb.Member, Condition: etcddb.Whole}, Reference: true},
			{Copy: etcddb.Copy{Node: "master-3", Kind: etcddb.Data, Path: "/var/lib/etcd/member/snap/db", Condition: etcddb.Whole}, To: to, Edits: &edits},
		}
		if v := Diagnose(f); v.State != etcdops.ClusterSplit || v.Recommended.Why.ID != "diagnosis.rec."+want {
			t.Errorf("got %s and %s, want %s", v.State, v.Recommended.Why.ID, want)
		}
	}
}

func TestTheNewestSoundCopyIsRecommended(t *testing.T) {
	f := cluster(3)
	for i := 1; i <= 3; i++ {
		n := crashing(&f, i)
		journal(n, 7, `{"level":"panic","msg":"failed to recover v3 backend from snapshot","error":"failed to find database snapshot file (snap: snapshot file doesn't exist)"}`)
	}
	f.MembersFrom = "env"
	own := snapshotOf(theirs)
	own.Kind, own.Node, own.Path = etcddb.Data, "master-2", "/var/lib/etcd/member/snap/db"
	older, torn := snapshotOf(theirs), snapshotOf(theirs)
	older.Kubernetes.AsOf = when.Add(-24 * time.Hour)
	torn.Condition, torn.Kubernetes.AsOf, torn.Path = etcddb.Torn, when, "/backup/half.db"
	f.Copies = etcdops.CopiesFacts{LookedAt: when, List: []etcdops.Copy{torn, older, own}}
	v := Diagnose(f)
	if v.Recommended.Procedure != nodeops.ProcedureRestore || v.Recommended.Snapshot != "master-2:/var/lib/etcd/member/snap/db" {
		t.Errorf("recommended: %+v", v.Recommended)
	}
	said := func(v etcdops.Verdict) string { return msg.New("en").S(v.Recommended.Why) }
	if strings.Contains(said(v), "possibly newer") {
		t.Errorf("all was read: %s", said(v))
	}
	unread := etcdops.Copy{Copy: etcddb.Copy{Node: "master-1", Kind: etcddb.Snapshot, Path: "/backup/last.db", Modified: when}}
	f.Copies.List = append(f.Copies.List, unread)
	f.Copies.Unseen = map[string]string{"master-3": "no answer"}
	if v := Diagnose(f); !strings.HasSuffix(said(v), "possibly newer: master-3, master-1:/backup/last.db.") {
		t.Errorf("not all was read: %s", said(v))
	}
}
