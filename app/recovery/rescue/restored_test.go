package rescue

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/etcdutl/v3/snapshot"
	"go.etcd.io/etcd/pkg/v3/traceutil"
	"go.etcd.io/etcd/server/v3/lease"
	"go.etcd.io/etcd/server/v3/storage/backend"
	"go.etcd.io/etcd/server/v3/storage/mvcc"
	"go.uber.org/zap"

	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/raftlog"
)

// restoreCluster restores a snapshot with etcdutl, and writes one object afterwards.
func restoreCluster(t *testing.T, data []byte) cluster {
	dir := t.TempDir()
	source, path := filepath.Join(dir, "snapshot"), filepath.Join(dir, "data/member/snap/db")
	check(t, os.WriteFile(source, data, 0o600))
	check(t, snapshot.NewV3(zap.NewNop()).Restore(snapshot.RestoreConfig{
		SnapshotPath: source, OutputDataDir: filepath.Join(dir, "data"), SkipHashCheck: true, RevisionBump: 1e9, MarkCompacted: true,
		Name: "a", PeerURLs: []string{"http://192.0.2.1:2380"}, InitialCluster: "a=http://192.0.2.1:2380",
	}))
	l := &load{t: t, path: path, backend: backend.NewDefaultBackend(zap.NewNop(), path)}
	l.kv = mvcc.NewStore(zap.NewNop(), l.backend, &lease.FakeLessor{}, mvcc.StoreConfig{})
	defer func() { l.kv.Close(); l.backend.Close() }()
	l.kv.Put([]byte("/registry/configmaps/default/restored"), []byte("{}"), lease.NoLease)
	revision := l.kv.Rev()
	compacted, err := l.kv.Compact(traceutil.TODO(), revision)
	check(t, err)
	<-compacted
	l.commit()
	return cluster{file: l.readFile(), stored: revision, last: revision, states: map[int64]map[string]*mvccpb.KeyValue{revision: readKeys(t, l.kv, 0)}}
}

// eraseRecords returns a copy of a file with zeros in the place of some records.
func eraseRecords(file []byte, erase func(*record) bool) []byte {
	data := slices.Clone(file)
	for _, r := range readDatabase("", file, false).records {
		if r.key != "" && erase(r) {
			clear(data[r.offset:r.end])
		}
	}
	return data
}

// TestSnapshotThatARestoreDiscarded: a cluster is restored from its older snapshot, and then loses every record that
// would contradict the newer one.
func TestSnapshotThatARestoreDiscarded(t *testing.T) {
	for seed := range uint64(6) {
		before := makeCluster(t, seed, 240)
		c := restoreCluster(t, before.snapshot)
		restored := readDatabase("", before.snapshot, true).last
		contradicts := func(r *record) bool {
			return r.revision < c.stored && before.states[before.stored][r.key].GetModRevision() != r.revision
		}
		rescue := func(what string, files *Files, whole bool) {
			files.snapshots = slices.Insert(files.snapshots, 0, readDatabase("restored", before.snapshot, true), readDatabase("discarded", before.file, true))
			what = fmt.Sprintf("seed %d, %s", seed, what)
			report := new(tally).rescue(t, what, c, files, raftlog.Log{})
			for key := range c.states[c.stored] {
				if whole && !slices.ContainsFunc(report.Objects, func(o Object) bool { return o.Key == key }) {
					t.Errorf("%s: %s is left out, although the restored snapshot has it", what, key)
				}
			}
		}
		corrupt := cluster{file: eraseRecords(c.file, contradicts)}
		for percent := 0; percent < 20; percent += 5 {
			files := readMembers(zeroPages(corrupt, rand.New(rand.NewPCG(seed, 3)), percent))
			if percent > 0 && files.members[0].last < etcddb.Bumped {
				continue // Nothing is left that tells of the restore.
			}
			rescue(fmt.Sprintf("%d%% zeros", percent), files, percent == 0)
		}

		// The member that goes furthest has a hole where the discarded writes were, and another file has none.
		holed := eraseRecords(c.file, func(r *record) bool { return contradicts(r) || r.revision > restored-10 && r.revision < c.stored })
		two := readMembers(holed, eraseRecords(c.file, func(r *record) bool { return r.revision == c.stored }))
		two.members[1].last--
		rescue("two members", two, true)
		one := readMembers(holed)
		one.snapshots = []*database{readDatabase("since", c.file, true)}
		rescue("a later snapshot", one, true)
	}
}

// TestSnapshotOfARestoreThatWasRolledBack: a restored cluster is backed up, and then gets its earlier data back.
func TestSnapshotOfARestoreThatWasRolledBack(t *testing.T) {
	for seed := range uint64(6) {
		c := makeCluster(t, seed, 240)
		abandoned := restoreCluster(t, c.snapshot)
		// Only a write that a compaction has kept contradicts the snapshot.
		atRestore := readDatabase("", c.snapshot, true)
		contradicts := func(r *record) bool {
			return r.revision <= atRestore.last && abandoned.states[abandoned.stored][r.key].GetModRevision() != r.revision
		}
		corrupt := cluster{file: eraseRecords(c.file, contradicts)}
		for percent := 0; percent < 20; percent += 5 {
			what := fmt.Sprintf("seed %d, %d%% zeros", seed, percent)
			files := readMembers(zeroPages(corrupt, rand.New(rand.NewPCG(seed, 3)), percent))
			files.snapshots = []*database{readDatabase("abandoned", abandoned.file, true)}
			if report := new(tally).rescue(t, what, c, files, raftlog.Log{}); !slices.Equal(report.Unused, []string{"abandoned"}) {
				t.Errorf("%s: the report names %q as unused", what, report.Unused)
			}
		}
	}
}

// TestDiscardedWritesStayDiscarded: the record of a restore, or the members' IDs alone, keep the writes that it discarded
// out of a rescue, also when no page is left that contradicts them.
func TestDiscardedWritesStayDiscarded(t *testing.T) {
	for seed := range uint64(6) {
		before := makeCluster(t, seed, 240)
		source := readDatabase("", before.snapshot, true)
		bumped := restoreCluster(t, before.snapshot)
		for name, c := range map[string]struct {
			file []byte
			fork int64
		}{"with a bump and a record": {bumped.file, source.last}, "with no write since, and no record": {before.snapshot, 0}} {
			contradicts := func(r *record) bool {
				return r.revision <= source.last && before.states[before.stored][r.key].GetModRevision() != r.revision
			}
			files, later := readMembers(eraseRecords(c.file, contradicts)), readDatabase("later", before.file, true)
			files.members[0].members, later.members, later.fork = []string{"new"}, []string{"old"}, c.fork
			files.snapshots = []*database{later}
			report, found, err := files.find(t.Context(), raftlog.Log{}, nil)
			check(t, err)
			for _, r := range found.records {
				if source.last < r.revision && r.revision < etcddb.Bumped {
					t.Errorf("seed %d, %s: %s is back with its discarded revision %d", seed, name, r.key, r.revision)
				}
			}
			if report.Revision != files.members[0].last {
				t.Errorf("seed %d, %s: the rescue ends at revision %d, and the member at %d", seed, name, report.Revision, files.members[0].last)
			}
		}
	}
}

// TestSnapshotOfARolledBackRestoreWithoutABump: its writes have the revisions that follow the members' last one.
func TestSnapshotOfARolledBackRestoreWithoutABump(t *testing.T) {
	for seed := range uint64(6) {
		c := makeCluster(t, seed, 240)
		files, abandoned := readMembers(c.snapshot), readDatabase("abandoned", c.file, true)
		files.members[0].members, abandoned.members = []string{"old"}, []string{"new"}
		files.snapshots = []*database{abandoned}
		want, _, err := readMembers(c.snapshot).find(t.Context(), raftlog.Log{}, nil)
		check(t, err)
		got, _, err := files.find(t.Context(), raftlog.Log{}, nil)
		if check(t, err); got.Revision != want.Revision || len(got.Objects) != len(want.Objects) || got.Count(Exact) < want.Count(Exact) {
			t.Errorf("seed %d: revision %d with %d objects, and without the snapshot %d with %d", seed, got.Revision, len(got.Objects), want.Revision, len(want.Objects))
		}
	}
}
