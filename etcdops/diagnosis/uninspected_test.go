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

func TestUninspectedData(t *testing.T) {
	const backup = "/backup/etcd.db"
	noexec := func(f *etcdops.Facts) {
		for i := range f.Nodes {
			f.Nodes[i].Uninspected = msg.M("program.noexec", "path", "/var/lib/novatui/bin")
		}
	}
	young := func(f *etcdops.Facts) { serves(f, newcomer) }
	empty := func(f *etcdops.Facts) {
		serves(f, etcddb.Kubernetes{})
		for i := range f.Nodes {
			f.Nodes[i].Endpoint.DBSizeInUse = 20 << 10
		}
	}
	// The backup was copied to the node after the loss, and the empty cluster has been backed up since.
	copied := func(f *etcdops.Facts) {
		for i := range f.Nodes {
			e := &f.Nodes[i].Endpoint
			e.DBSize, e.Revision, e.RaftIndex = 100<<10, 90, 100
		}
		n := &f.Nodes[0]
		n.Snapshots[0].Modified = when.Add(-time.Second)
		n.Snapshots = append(n.Snapshots, nodeops.Snapshot{Node: n.Node, Path: "/backup/new.db", SizeBytes: 100 << 10, Modified: when})
	}
	dated := func(f *etcdops.Facts) {
		files := f.Nodes[0].Snapshots
		files[0].Modified, files[1].SizeBytes = when.Add(-time.Hour), 1<<20
	}
	largeUnread := func(f *etcdops.Facts) {
		f.Copies.List = append(f.Copies.List, f.Copies.List[0])
		f.Copies.List[0].Condition, f.Copies.List[1].Path = etcddb.Damaged, "/backup/new.db"
	}
	newerRead := func(f *etcdops.Facts) {
		n := &f.Nodes[0]
		n.Snapshots = append(n.Snapshots, nodeops.Snapshot{Node: n.Node, Path: "/backup/own.db", SizeBytes: 1 << 20, Modified: when.Add(-time.Millisecond)})
		own := etcddb.Copy{Node: n.Node, Kind: etcddb.Snapshot, Path: "/backup/own.db", Condition: etcddb.Whole, Keys: 90, Kubernetes: newcomer}
		f.Copies.List = append(f.Copies.List, etcdops.Copy{Copy: own})
	}
	authority := func(at time.Time) func(*etcdops.Facts) {
		return func(f *etcdops.Facts) {
			for i := range f.Nodes {
				f.Nodes[i].Certs = []nodeops.CertFacts{{Use: "ca", Subject: "CN=etcd-ca", Issuer: "CN=etcd-ca", NotBefore: at, NotAfter: when.AddDate(9, 0, 0)}}
			}
		}
	}
	unread := func(f *etcdops.Facts) {
		f.Copies.List = []etcdops.Copy{{Copy: etcddb.Copy{Node: "master-1", Kind: etcddb.Snapshot, Path: backup, Condition: etcddb.Unread}}}
	}
	incomplete := func(f *etcdops.Facts) {
		f.Copies.LookedAt, f.Copies.Unsearched = when, map[string][]string{"master-1": {"/backup"}}
	}
	crashes := func(line string) func(*etcdops.Facts) {
		return func(f *etcdops.Facts) { journal(crashing(f, 3), 7, line) }
	}
	corrupt := crashes(`{"level":"panic","msg":"failed to recover v3 backend from snapshot","error":"failed to find database snapshot file (snap: snapshot file doesn't exist)"}`)
	differs := crashes(`{"level":"panic","msg":"tocommit(900) is out of range [lastIndex(400)]. Was the raft log corrupted, truncated, or lost?"}`)
	type changes = []func(*etcdops.Facts)
	for name, c := range map[string]struct {
		changes   changes
		state     etcdops.ClusterState
		procedure nodeops.Procedure
		unsafe    bool
		question  etcdops.OpenQuestion
		says      string
	}{
		"inspected":                   {nil, etcdops.ClusterHealthy, nodeops.ProcedureNone, false, "", ""},
		"an old cluster":              {changes{noexec}, etcdops.ClusterHealthy, nodeops.ProcedureNone, false, "", "noexec (master-1, master-2, master-3)"},
		"younger than a backup":       {changes{noexec, young}, etcdops.ClusterUnknown, nodeops.ProcedureNone, true, etcdops.QuestionReplaced, "Unknown: the data was not inspected, because"},
		"smaller than a backup":       {changes{noexec, young, copied}, etcdops.ClusterUnknown, nodeops.ProcedureNone, true, etcdops.QuestionReplaced, "noexec"},
		"unread beside a large file":  {changes{unread, young, copied, dated}, etcdops.ClusterUnknown, nodeops.ProcedureNone, true, etcdops.QuestionReplaced, backup + " was not read in time"},
		"unread beside a bad file":    {changes{unread, young, copied, dated, largeUnread}, etcdops.ClusterUnknown, nodeops.ProcedureNone, true, etcdops.QuestionReplaced, "new.db was not read in time"},
		"unread beside its own file":  {changes{unread, young, copied, newerRead}, etcdops.ClusterHealthy, nodeops.ProcedureNone, false, "", ""},
		"no Kubernetes, and a backup": {changes{noexec, empty}, etcdops.ClusterUnknown, nodeops.ProcedureNone, true, etcdops.QuestionReplaced, "noexec"},
		"the backup was not read":     {changes{unread, young}, etcdops.ClusterUnknown, nodeops.ProcedureNone, true, etcdops.QuestionReplaced, backup + " was not read in time"},
		"the backup was not reached":  {changes{incomplete, young}, etcdops.ClusterUnknown, nodeops.ProcedureNone, true, etcdops.QuestionReplaced, "the search is incomplete in /backup"},
		"incomplete, and not needed":  {changes{incomplete}, etcdops.ClusterHealthy, nodeops.ProcedureNone, false, "", "whether the nodes have more backups"},
		"unread, and not needed":      {changes{unread}, etcdops.ClusterHealthy, nodeops.ProcedureNone, false, "", ""},
		"recreated on purpose":        {changes{noexec, young, authority(when.Add(-11 * time.Minute))}, etcdops.ClusterHealthy, nodeops.ProcedureNone, false, "", "Not checked"},
		"younger than its CA":         {changes{noexec, young, authority(when.AddDate(-1, 0, 0))}, etcdops.ClusterReplaced, nodeops.ProcedureNone, true, etcdops.QuestionNewestCopy, "noexec"},
		"a stopped member":            {changes{noexec, func(f *etcdops.Facts) { stopped(f, 3).Data.DBUsedBytes = 1 << 20 }}, etcdops.ClusterDegraded, nodeops.ProcedureRestart, false, "", "Not checked"},
		"a corrupt member":            {changes{noexec, corrupt}, etcdops.ClusterDegraded, nodeops.ProcedureRejoin, false, etcdops.QuestionNewerMember, "whether master-3 has newer data"},
		"a member that differs":       {changes{noexec, differs}, etcdops.ClusterDegraded, nodeops.ProcedureNone, true, etcdops.QuestionNewerMember, "whether master-3 has newer data"},
	} {
		t.Run(name, func(t *testing.T) {
			f := cluster(3)
			serves(&f, theirs)
			f.Nodes[0].Snapshots = []nodeops.Snapshot{{Node: "master-1", Path: backup, SizeBytes: 1 << 20, Modified: when.Add(-time.Hour)}}
			for _, change := range c.changes {
				change(&f)
			}
			v := Diagnose(f)
			if r := v.Recommended; v.State != c.state || r.Procedure != c.procedure || r.Unsafe != c.unsafe || v.Uninspected.Question != c.question {
				t.Errorf("state %s, question %q, recommended %+v", v.State, v.Uninspected.Question, r)
			}
			en := msg.New("en")
			if note := en.S(v.Uninspected.Note); !strings.Contains(note, c.says) || (note == "") != (c.says == "") {
				t.Errorf("the note is %q, want %q in it", note, c.says)
			}
			if why := en.S(v.Recommended.Why); strings.Contains(why, "found on the nodes") {
				t.Errorf("claims a search that was not made: %s", why)
			}
			if disputed := c.unsafe && c.question == etcdops.QuestionNewerMember; slices.Contains(v.Uninspected.Disputed, "master-3") != disputed {
				t.Errorf("disputed: %v", v.Uninspected.Disputed)
			}
		})
	}
}

func TestIncompleteSearchRulesOutNoSnapshot(t *testing.T) {
	f := cluster(1)
	badDB(&f, 1)
	ownDatabase(&f, etcddb.Damaged)
	f.Copies.Unsearched = map[string][]string{"master-1": {"/srv/backup"}}
	v, en := Diagnose(f), msg.New("en")
	if why := en.S(v.Recommended.Why); strings.Contains(why, "Nothing to restore from") || !strings.Contains(why, "master-1:/srv/backup") {
		t.Errorf("recommended: %s", why)
	}
	want := "Unknown whether the nodes have more backups: the search is incomplete in /srv/backup (master-1)."
	if u := v.Uninspected; u.Question != etcdops.QuestionNewestCopy || en.S(u.Note) != want {
		t.Errorf("question %q, note %q", u.Question, en.S(u.Note))
	}
}

func TestRestartClaimsOnlyWhatWasRead(t *testing.T) {
	f := cluster(3)
	serves(&f, theirs)
	n := stopped(&f, 3)
	n.Data.DBUsedBytes = 1 << 20
	if v := Diagnose(f); DataInDoubt(f, v) || !strings.Contains(msg.New("en").S(v.Recommended.Why), "was not verified") {
		t.Errorf("with a meta page: %+v", v.Recommended)
	}
	if n.Data.DBUsedBytes = 0; !DataInDoubt(f, Diagnose(f)) {
		t.Error("a database without a meta page is not read before a restart is recommended")
	}
}

// TestUselessFileHidesNoUnreadBackup: a file that the search has rejected says nothing of the cluster, whatever its date.
func TestUselessFileHidesNoUnreadBackup(t *testing.T) {
	const node, backup, useless = "master-1", "/backup/etcd.db", "/backup/useless.db"
	found := func(path string, condition etcddb.Condition, doubt etcddb.Doubt) []etcdops.Copy {
		return []etcdops.Copy{{Copy: etcddb.Copy{Node: node, Kind: etcddb.Snapshot, Path: path, Condition: condition, Doubt: doubt}}}
	}
	for name, rejected := range map[string][]etcdops.Copy{
		"no database": nil,
		"empty":       found(useless, etcddb.Whole, etcddb.Doubt{}),
		"truncated":   found(useless, etcddb.Torn, etcddb.Doubt{}),
		"corrupt":     found(useless, etcddb.Damaged, etcddb.Doubt{}),
		"growing":     found(useless, etcddb.Growing, etcddb.Doubt{}),
		"encrypted":   found(useless, etcddb.Unreadable, etcddb.Doubt{}),
		"untrusted":   found(useless, etcddb.Unread, etcddb.Doubt{Reason: "owner"}),
	} {
		for _, backupAge := range []time.Duration{time.Second, 2 * time.Hour} {
			for _, uselessAge := range []time.Duration{0, time.Hour, 3 * time.Hour} {
				f := cluster(3)
				serves(&f, newcomer)
				for i := range f.Nodes {
					e := &f.Nodes[i].Endpoint
					e.DBSize, e.Revision, e.RaftIndex = 100<<10, 90, 100
				}
				f.Nodes[0].Snapshots = []nodeops.Snapshot{
					{Node: node, Path: backup, SizeBytes: 1 << 20, Modified: when.Add(-backupAge)},
					{Node: node, Path: useless, SizeBytes: 1 << 20, Modified: when.Add(-uselessAge)},
				}
				f.Copies.LookedAt, f.Copies.List = when, slices.Concat(rejected, found(backup, etcddb.Unread, etcddb.Doubt{}))
				v := Diagnose(f)
				if note := msg.New("en").S(v.Uninspected.Note); v.State != etcdops.ClusterUnknown || !strings.Contains(note, backup) {
					t.Errorf("%s, %s old, beside a backup %s old: state %s, note %q", name, uselessAge, backupAge, v.State, note)
				}
			}
		}
	}
}

// TestBackupIsOpenUntilOneLikeItIsRead: the probe lists a backup from before the cluster began, and a newer file.
func TestBackupIsOpenUntilOneLikeItIsRead(t *testing.T) {
	const node = "master-1"
	backup := nodeops.Snapshot{Node: node, Path: "/nfs/etcd.db", SizeBytes: 1 << 20, Modified: when.Add(-2 * time.Hour)}
	newer := nodeops.Snapshot{Node: node, Path: "/backup/newer.db", SizeBytes: 1 << 20, Modified: when.Add(-time.Hour)}
	found := func(s nodeops.Snapshot, condition etcddb.Condition, k etcddb.Kubernetes) etcdops.Copy {
		return etcdops.Copy{Copy: etcddb.Copy{
			Node: node, Kind: etcddb.Snapshot, Path: s.Path, SizeBytes: s.SizeBytes, Modified: s.Modified.Add(time.Millisecond),
			Condition: condition, Kubernetes: k, Keys: 90, PeerURLs: []string{"https://192.0.2.9:2380"},
		}}
	}
	var none etcddb.Kubernetes
	resolved := backup
	resolved.Path = "/mnt/share/etcd.db"
	unread, torn := found(backup, etcddb.Unread, none), found(newer, etcddb.Torn, none)
	untrusted := unread
	untrusted.Path, untrusted.Doubt = "/tmp/etcd.db", etcddb.Doubt{Reason: "owner"}
	for name, c := range map[string]struct {
		copies     []etcdops.Copy
		unsearched []string
		want       etcdops.ClusterState
	}{
		"not reached, beside a truncated file": {[]etcdops.Copy{torn}, []string{"/nfs"}, etcdops.ClusterUnknown},
		"not reached, and copied by a user":    {[]etcdops.Copy{torn, untrusted}, []string{"/nfs"}, etcdops.ClusterUnknown},
		"no database, beside a truncated file": {[]etcdops.Copy{torn}, nil, etcdops.ClusterHealthy},
		"unread behind a link":                 {[]etcdops.Copy{torn, found(resolved, etcddb.Unread, none)}, nil, etcdops.ClusterUnknown},
		"read behind a link":                   {[]etcdops.Copy{torn, found(resolved, etcddb.Whole, newcomer)}, []string{"/home"}, etcdops.ClusterHealthy},
		"unread beside another cluster's":      {[]etcdops.Copy{found(newer, etcddb.Whole, theirs), unread}, nil, etcdops.ClusterUnknown},
		"unread beside one without Kubernetes": {[]etcdops.Copy{found(newer, etcddb.Whole, none), unread}, nil, etcdops.ClusterUnknown},
		"unread beside this cluster's":         {[]etcdops.Copy{found(newer, etcddb.Whole, newcomer), unread}, nil, etcdops.ClusterHealthy},
	} {
		f := cluster(3)
		serves(&f, newcomer)
		f.Nodes[0].Snapshots = []nodeops.Snapshot{backup, newer}
		f.Copies.LookedAt, f.Copies.List, f.Copies.Unsearched = when, c.copies, map[string][]string{node: c.unsearched}
		if v := Diagnose(f); v.State != c.want {
			t.Errorf("%s: the state is %s, want %s", name, v.State, c.want)
		}
	}
}
