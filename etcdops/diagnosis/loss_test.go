package diagnosis

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
)

func TestEtcdWithoutTheObjects(t *testing.T) {
	orphaned, initialised := etcddb.Kubernetes{Orphaned: true, AsOf: when}, newcomer
	initialised.Kubeadm = true
	backup, before := []etcdops.Copy{snapshotOf(theirs)}, when.Add(-time.Hour)
	for name, c := range map[string]struct {
		served etcddb.Kubernetes
		copies []etcdops.Copy
		joined time.Time
		data   etcdops.DataState
		advice string
	}{
		"API servers kept running":       {orphaned, backup, before, etcdops.DataEmpty, "replaced"},
		"the same without a backup":      {orphaned, nil, time.Time{}, etcdops.DataEmpty, "no-copy"},
		"API servers are off":            {etcddb.Kubernetes{Absent: true}, backup, time.Time{}, etcdops.DataEmpty, "replaced"},
		"refilled":                       {newcomer, backup, before, etcdops.DataEmpty, "replaced"},
		"refilled, without a backup":     {newcomer, nil, before, etcdops.DataEmpty, "no-copy"},
		"just set up by kubeadm":         {initialised, nil, before, etcdops.DataPresent, ""},
		"just set up by another tool":    {newcomer, nil, when, etcdops.DataPresent, ""},
		"the cluster's own":              {theirs, backup, before, etcdops.DataPresent, ""},
		"not Kubernetes' etcd":           {etcddb.Kubernetes{Absent: true}, nil, time.Time{}, etcdops.DataUnknown, ""},
		"an etcd for events on the node": {etcddb.Kubernetes{Absent: true}, nil, before, etcdops.DataUnknown, ""},
		"the keys cannot be read":        {etcddb.Kubernetes{}, backup, before, etcdops.DataUnknown, ""},
	} {
		for _, size := range []int{1, 3} {
			f := cluster(size)
			serves(&f, c.served)
			f.Copies = etcdops.CopiesFacts{LookedAt: when, List: c.copies}
			for i := range f.Nodes {
				f.Nodes[i].Endpoint.DBSizeInUse, f.Nodes[i].Env.KubeletJoined = 50<<20, c.joined
			}
			v := Diagnose(f)
			empty := c.data == etcdops.DataEmpty
			if v.Kubernetes.Data != c.data || empty != (v.State == etcdops.ClusterReplaced) || empty && !DataInDoubt(f, v) {
				t.Errorf("%s, %d nodes: state %s, data %s", name, size, v.State, v.Kubernetes.Data)
			}
			if empty && v.Recommended.Why.ID != "diagnosis.rec."+c.advice {
				t.Errorf("%s, %d nodes: recommended %+v", name, size, v.Recommended)
			}
		}
	}
}

func TestForeignSnapshotDoesNotReplaceAFailedOne(t *testing.T) {
	f, own, foreign := cluster(1), snapshotOf(theirs), snapshotOf(newcomer)
	own.PeerURLs = f.Members[0].PeerURLs
	foreign.Path, foreign.PeerURLs = "/tmp/staging.db", []string{"https://192.0.2.99:2380"}
	f.Copies = etcdops.CopiesFacts{LookedAt: when, List: []etcdops.Copy{own, foreign}, Failed: []etcdops.FailedSource{{Node: own.Node, Path: own.Path}}}
	chooser := sourceChooser{facts: f}
	if r := chooser.withoutSoundMember(nil, nil); !r.LacksSnapshot {
		t.Errorf("recommended %+v", r)
	}
}

func TestOldCAAloneStopsNoBackup(t *testing.T) {
	for kubeadm, want := range map[bool]etcdops.DataState{true: etcdops.DataPresent, false: etcdops.DataUnknown} {
		f, k := cluster(1), newcomer
		k.Kubeadm = kubeadm
		serves(&f, k)
		f.Nodes[0].Certs = []nodeops.CertFacts{{Use: "ca", Subject: "CN=etcd-ca", Issuer: "CN=etcd-ca", NotBefore: when.AddDate(-1, 0, 0), NotAfter: when.AddDate(9, 0, 0)}}
		if v := Diagnose(f); v.Kubernetes.Data != want || kubeadm != (v.State == etcdops.ClusterHealthy) {
			t.Errorf("set up by kubeadm: %t, state %s, data %s", kubeadm, v.State, v.Kubernetes.Data)
		}
	}
}

func TestOutdatedInitialClusterDoesNotBlockARejoin(t *testing.T) {
	f := cluster(3)
	n := crashing(&f, 2)
	empty(n)
	n.Env.Values["ETCD_INITIAL_CLUSTER"] = "etcd1=https://10.0.0.1:2380,etcd2=https://10.0.0.2:2380"
	v := Diagnose(f)
	if v.Recommended.Procedure != nodeops.ProcedureRejoin || slices.ContainsFunc(v.Causes, func(c etcdops.Cause) bool { return c.Outside }) {
		t.Errorf("recommended %+v, causes %+v", v.Recommended, v.Causes)
	}
}

func ownDatabase(f *etcdops.Facts, condition etcddb.Condition) *etcdops.Copy {
	own := snapshotOf(theirs)
	own.Kind, own.Path, own.Condition, own.Applied = etcddb.Data, "/var/lib/etcd/member/snap/db", condition, 900
	f.Copies = etcdops.CopiesFacts{LookedAt: when, List: []etcdops.Copy{own}}
	return &f.Copies.List[0]
}

func TestOnlyMember(t *testing.T) {
	const (
		own       = "master-1:/var/lib/etcd/member/snap/db"
		backup    = "master-1:/backup/etcd.db"
		loaded    = `{"level":"info","msg":"restarting local member","cluster-id":"dae05cd826ec589","local-member-id":"a001","commit-index":400}`
		noPublish = `{"level":"warn","msg":"failed to publish local member to cluster through raft","error":"context deadline exceeded"}`
	)
	withBackup := func(f *etcdops.Facts) { f.Copies.List = append(f.Copies.List, snapshotOf(theirs)) }
	ofPeers := regexp.MustCompile(`(?i)quorum|rejoin|replace (the member|this member|etcd\d)|re-add|majority|network|peers|the others|other member|all members|verified snapshot`)
	for name, c := range map[string]struct {
		fault          func(*etcdops.Facts)
		cause          string
		procedure      nodeops.Procedure
		snapshot, says string
	}{
		"stopped, not read": {func(f *etcdops.Facts) { stopped(f, 1) }, "stopped-by-supervisor", nodeops.ProcedureRestart, "", "was not verified"},
		"stopped, intact": {func(f *etcdops.Facts) { stopped(f, 1); ownDatabase(f, etcddb.Whole) },
			"stopped-by-supervisor", nodeops.ProcedureRestart, "", "is intact"},
		"killed": {func(f *etcdops.Facts) { killLooped(f, 1) }, "unknown", nodeops.ProcedureRestart, "", "Restart etcd"},
		"hung":   {func(f *etcdops.Facts) { hung(f, 1) }, "stopped-by-supervisor", nodeops.ProcedureRestart, "", "Restart etcd"},
		"stopped, corrupt": {func(f *etcdops.Facts) { stopped(f, 1); ownDatabase(f, etcddb.Damaged); withBackup(f) },
			"db-corrupt", nodeops.ProcedureRestore, backup, "disk failure"},
		"stopped, emptied": {func(f *etcdops.Facts) { stopped(f, 1); ownDatabase(f, etcddb.Whole).Empty = true; withBackup(f) },
			"cluster-id-mismatch", nodeops.ProcedureRestore, backup, "lost the cluster's objects"},
		"corrupt, no backup": {func(f *etcdops.Facts) { badDB(f, 1); ownDatabase(f, etcddb.Damaged) },
			"db-corrupt", nodeops.ProcedureNone, "", "no usable snapshot or data directory"},
		"corrupt WAL": {func(f *etcdops.Facts) { badWAL(f, 1); ownDatabase(f, etcddb.Whole) }, "wal-corrupt", nodeops.ProcedureRestore, own, "disk failure"},
		"corrupt WAL and database": {func(f *etcdops.Facts) { badWAL(f, 1); ownDatabase(f, etcddb.Damaged) },
			"db-corrupt", nodeops.ProcedureNone, "", "no usable snapshot or data directory"},
		"WAL behind, stopped": {func(f *etcdops.Facts) { endsAt(stopped(f, 1), theCluster, 5, 400); ownDatabase(f, etcddb.Whole) },
			"wal-behind-db", nodeops.ProcedureRestore, own, "missing: 500"},
		"WAL behind, start not in the log": {func(f *etcdops.Facts) {
			n := silent(f, 1)
			endsAt(n, theCluster, 5, 400)
			journal(n, 0, saysRunning, saysServing, noPublish)
			ownDatabase(f, etcddb.Whole)
		}, "wal-behind-db", nodeops.ProcedureRestore, own, "own database"},
		"WAL behind, running": {func(f *etcdops.Facts) {
			n := silent(f, 1)
			endsAt(n, theCluster, 5, 400)
			journal(n, 1001, saysRunning, loaded, noPublish)
			ownDatabase(f, etcddb.Whole)
		}, "wal-behind-db", nodeops.ProcedureRestore, own, "own database"},
	} {
		f := cluster(1)
		c.fault(&f)
		v := Diagnose(f)
		if r := v.Recommended; r.Procedure != c.procedure || r.Snapshot != c.snapshot || !slices.ContainsFunc(v.Causes, func(k etcdops.Cause) bool { return k.ID == c.cause }) {
			t.Errorf("%s: recommended %+v, causes %+v", name, r, v.Causes)
		}
		texts := []msg.Msg{v.Headline, v.Second, v.Recommended.Why}
		for _, cause := range v.Causes {
			texts = slices.Concat(texts, []msg.Msg{cause.Title, cause.Why}, cause.Do, cause.DoNot)
		}
		screen := ""
		for _, text := range texts {
			screen += msg.New("en").S(text) + "\n"
		}
		if word := ofPeers.FindString(screen); word != "" || !strings.Contains(screen, c.says) {
			t.Errorf("%s: want %q and not %q in:\n%s", name, c.says, word, screen)
		}
		if !DataInDoubt(f, v) {
			t.Errorf("%s: the database would not be read", name)
		}
	}
}

func TestStuckMemberIsReadWhateverIsRecommended(t *testing.T) {
	f := cluster(1)
	silent(&f, 1).Endpoint.PeerAnswers = true
	v := Diagnose(f)
	if v.Recommended.Procedure = nodeops.ProcedureFixCause; !DataInDoubt(f, v) {
		t.Error("its database would not be read")
	}
}

func TestWALBehindIsHarmlessBesideALongerOne(t *testing.T) {
	f := cluster(3)
	for i, index := range []uint64{400, 900, 400} {
		endsAt(stopped(&f, i+1), theCluster, 5, index)
	}
	ownDatabase(&f, etcddb.Whole)
	if v := Diagnose(f); v.Recommended.Procedure != nodeops.ProcedureRestart {
		t.Errorf("recommended %+v", v.Recommended)
	}
}

func TestUnmountedDataDir(t *testing.T) {
	const manifest = "    - --data-dir=/var/lib/etcd-new\n    - mountPath: /var/lib/etcd\n      path: /var/lib/etcd\n      path: /etc/kubernetes/pki/etcd\n"
	restored := snapshotOf(theirs)
	restored.Kind, restored.Path, restored.Applied, restored.Modified = etcddb.Aside, "/var/lib/etcd-new/member/snap/db", 1, when
	restored.PeerURLs = []string{"http://localhost:2380"}
	for name, c := range map[string]struct {
		size   int
		served etcddb.Kubernetes
		dir    string
	}{
		"the only member":              {1, etcddb.Kubernetes{Orphaned: true}, "/var/lib/etcd-new"},
		"one of three":                 {3, etcddb.Kubernetes{Orphaned: true}, "/var/lib/etcd"},
		"the data is in the container": {1, theirs, ""},
	} {
		f := cluster(c.size)
		serves(&f, c.served)
		f.Copies = etcdops.CopiesFacts{LookedAt: when, List: []etcdops.Copy{restored}}
		env := &f.Nodes[0].Env
		env.Path = filepath.Join(t.TempDir(), "manifests/etcd.yaml")
		env.Volume = etcdconf.DataVolume{DataDir: "/var/lib/etcd-new", MountPath: "/var/lib/etcd", HostPath: "/var/lib/etcd", Unmounted: true}
		v := Diagnose(f)
		cause := v.Causes[0]
		if cause.ID != "data-dir-not-mounted" || v.Recommended.Procedure != nodeops.ProcedureFixCause || (len(cause.Commands) == 0) != (c.dir == "") {
			t.Fatalf("%s: %+v, recommended %+v", name, cause, v.Recommended)
		}
		if c.dir == "" || runtime.GOOS != "linux" { // the nodes have GNU sed
			continue
		}
		must(t, os.MkdirAll(filepath.Dir(env.Path), 0o700))
		must(t, os.WriteFile(env.Path, []byte(manifest), 0o600))
		for _, command := range cause.Commands {
			if strings.Contains(command.Line, "crictl") || strings.Contains(command.Line, "systemctl") {
				continue // they need a node
			}
			if out, err := exec.Command("sh", "-c", command.Line).CombinedOutput(); err != nil {
				t.Fatalf("%s: %v: %s", command.Line, err, out)
			}
		}
		got, err := os.ReadFile(env.Path)
		if must(t, err); strings.Count(string(got), c.dir+"\n") != 3 || !strings.HasSuffix(string(got), "/pki/etcd\n") {
			t.Errorf("%s: the manifest became:\n%s", name, got)
		}
	}
}
