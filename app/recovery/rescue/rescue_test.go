package rescue

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/server/v3/lease"
	"go.etcd.io/etcd/server/v3/storage/backend"
	"go.etcd.io/etcd/server/v3/storage/mvcc"
	"go.uber.org/zap"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/boltpages"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/raftlog"
	"github.com/novatui/novatui/test/testkit/labtest"
)

var pageBytes = os.Getpagesize()

// fault corrupts some percent of the pages of a copy of the file.
type fault func(c cluster, random *rand.Rand, percent int) []byte

func eachPage(corrupt func(c cluster, random *rand.Rand, page []byte, at int)) fault {
	return func(c cluster, random *rand.Rand, percent int) []byte {
		data, pages := slices.Clone(c.file), len(c.file)/pageBytes
		for _, id := range random.Perm(pages)[:(pages*percent+99)/100] {
			corrupt(c, random, data[id*pageBytes:][:pageBytes], id*pageBytes)
		}
		return data
	}
}

func garble(random *rand.Rand, b []byte) {
	for i := range b {
		b[i] = byte(random.Uint32())
	}
}

// loseWrites gives pages that were written lately their earlier content, from some sector on.
func loseWrites(torn bool) fault {
	return func(c cluster, random *rand.Rand, percent int) []byte {
		data, pages, before := slices.Clone(c.file), len(c.file)/pageBytes, c.earlier[random.IntN(len(c.earlier))]
		before = slices.Concat(before, make([]byte, len(data)-len(before)))
		left := (pages*percent + 99) / 100
		for _, id := range random.Perm(pages) {
			from, to := id*pageBytes, (id+1)*pageBytes
			if left > 0 && !bytes.Equal(data[from:to], before[from:to]) && random.IntN(2) == 0 {
				if left--; torn {
					from += sectorBytes * (1 + random.IntN(pageBytes/sectorBytes-1))
				}
				copy(data[from:to], before[from:to])
			}
		}
		return data
	}
}

var zeroPages = eachPage(func(_ cluster, _ *rand.Rand, page []byte, _ int) { clear(page) })

var faults = map[string]fault{
	"zeros":   zeroPages,
	"garbage": eachPage(func(_ cluster, random *rand.Rand, page []byte, _ int) { garble(random, page) }),
	"one sector": eachPage(func(_ cluster, random *rand.Rand, page []byte, _ int) {
		sector := page[random.IntN(pageBytes/sectorBytes)*sectorBytes:][:sectorBytes]
		if clear(sector); random.IntN(2) == 0 {
			garble(random, sector)
		}
	}),
	"misdirected": eachPage(func(c cluster, random *rand.Rand, page []byte, _ int) {
		copy(page, c.file[random.IntN(len(c.file)/pageBytes)*pageBytes:])
	}),
	"old content": eachPage(func(c cluster, _ *rand.Rand, page []byte, at int) {
		// An old version of the same page is left out. Without the WAL nothing shows it: see the package's comment.
		old, oldOK := boltpages.File{Data: c.snapshot, PageSize: pageBytes}.ReadPage(at / pageBytes)
		now, nowOK := boltpages.File{Data: c.file, PageSize: pageBytes}.ReadPage(at / pageBytes)
		if clear(page); !oldOK || !nowOK || len(old.Elements)*len(now.Elements) == 0 || !bytes.Equal(old.Elements[0].Key, now.Elements[0].Key) {
			copy(page, c.snapshot[min(at, len(c.snapshot)):])
		}
	}),
	"lost writes": loseWrites(false),
	"torn writes": loseWrites(true),
	"beginning": func(c cluster, _ *rand.Rand, percent int) []byte {
		data := slices.Clone(c.file)
		clear(data[:max(2, len(data)/pageBytes*percent/100)*pageBytes])
		return data
	},
	"truncated": func(c cluster, random *rand.Rand, percent int) []byte {
		return c.file[:len(c.file)-len(c.file)*percent/100+random.IntN(100)]
	},
	"meta pages and zeros": func(c cluster, random *rand.Rand, percent int) []byte {
		data := zeroPages(c, random, percent)
		clear(data[:2*pageBytes])
		return data
	},
}

// tally counts the objects of some rescues.
type tally struct {
	runs, objects, back, exact, revived int
	// worst is the least share of objects that one rescue has given back.
	worst float64
}

func percent(n, of int) float64 { return 100 * float64(n) / float64(of) }

func (s tally) String() string {
	return fmt.Sprintf("%d runs: %.2f%% back (worst %.2f%%), %.1f%% reported exact, %.2f%% deleted ones back",
		s.runs, percent(s.back, s.objects), s.worst, percent(s.exact, s.objects), percent(s.revived, s.objects))
}

func (r *record) is(kv *mvccpb.KeyValue) bool {
	hash := r.hash
	if r.db != nil {
		hash = hashPut([]byte(r.key), r.value, r.lease)
	}
	return kv != nil && r.revision == kv.ModRevision && hash == hashPut(kv.Key, kv.Value, kv.Lease)
}

// rescue fails the test if the report calls anything exact that is not, or keeps quiet about a lost object.
func (s *tally) rescue(t *testing.T, what string, c cluster, files *Files, log raftlog.Log) Report {
	t.Helper()
	report, found, err := files.find(t.Context(), log, nil)
	check(t, err)
	truth, back := c.states[report.Revision], 0
	if report.ReachesLogEnd {
		truth = c.states[c.last]
	} else if truth == nil {
		truth = c.states[c.stored]
	}
	records := map[string]*record{}
	for _, r := range found.records {
		if records[r.key] = r; r.is(truth[r.key]) {
			back++
		} else if truth[r.key] == nil {
			s.revived++
		}
	}
	named := map[string]bool{}
	for _, o := range report.Objects {
		if named[o.Key] = true; o.Status == Exact && !records[o.Key].is(truth[o.Key]) {
			t.Errorf("%s: %s is wrongly exact at revision %d; in truth it has %d", what, o.Key, o.Revision, truth[o.Key].GetModRevision())
		}
	}
	for key, kv := range truth {
		if !named[key] && len(report.LostRanges)+len(report.LostRevisions) == 0 {
			t.Errorf("%s: %s of revision %d is lost, and the report does not say that anything is", what, key, kv.ModRevision)
		}
	}
	if report.ReachesLogEnd && report.Revision != c.last && report.Count(Unverified) == 0 {
		t.Errorf("%s: the log ends at revision %d, not %d", what, c.last, report.Revision)
	}
	if share := percent(back, len(truth)); s.runs == 0 || share < s.worst {
		s.worst = share
	}
	s.runs, s.objects, s.back, s.exact = s.runs+1, s.objects+len(truth), s.back+back, s.exact+report.Count(Exact)
	return report
}

func readMembers(files ...[]byte) *Files {
	f := new(Files)
	for i, data := range files {
		f.members = append(f.members, readDatabase(fmt.Sprint("member-", i), data, false))
	}
	return f
}

// runCampaign corrupts the file of each cluster in each way, and returns the tallies by what else was at hand.
func runCampaign(t *testing.T, clusters []cluster, seeds uint64, percent int) map[string]*tally {
	tallies := map[string]*tally{}
	count := func(name string) *tally {
		if tallies[name] == nil {
			tallies[name] = new(tally)
		}
		return tallies[name]
	}
	for i, c := range clusters {
		log := c.writeLog(t, len(c.entries)/2)
		for name, corrupt := range faults {
			for seed := range seeds {
				random, what := rand.New(rand.NewPCG(seed, uint64(i))), fmt.Sprint("cluster ", i, ", ", name, ", seed ", seed)
				data := corrupt(c, random, percent)
				count("alone, "+name).rescue(t, what, c, readMembers(data), raftlog.Log{})
				switch files := readMembers(data); (int(seed) + len(name)) % 3 {
				case 0:
					count("with half of the WAL").rescue(t, what+", WAL", c, files, log)
				case 1:
					count("with another member").rescue(t, what+", two", c, readMembers(data, zeroPages(c, random, percent)), raftlog.Log{})
				case 2:
					files.snapshots = []*database{readDatabase("snapshot", c.snapshot, true)}
					count("with an older snapshot").rescue(t, what+", snapshot", c, files, raftlog.Log{})
				}
			}
		}
	}
	return tallies
}

func TestOnePercentOfThePages(t *testing.T) {
	labtest.OnlyFull(t)
	var clusters []cluster
	for seed := range uint64(4) {
		clusters = append(clusters, makeCluster(t, seed, 6000))
	}
	for _, share := range []int{1, 10} {
		tallies := runCampaign(t, clusters, map[int]uint64{1: 10, 10: 2}[share], share)
		for _, name := range slices.Sorted(maps.Keys(tallies)) {
			s := tallies[name]
			if t.Logf("%d%%, %s: %s", share, name, s); share == 1 && percent(s.back, s.objects) < 98 {
				t.Errorf("%s: less than 98%% of the objects came back", name)
			}
		}
	}
}

// TestLogFromAnyEntry: where a log begins, the outcomes of its requests are least certain.
func TestLogFromAnyEntry(t *testing.T) {
	labtest.OnlyFull(t)
	var s tally
	complete := 0
	for seed := range uint64(100) {
		c, random := makeCluster(t, seed, 720), rand.New(rand.NewPCG(seed, 2))
		for range 5 {
			first, gap := 1+random.IntN(len(c.entries)-30), random.IntN(4*len(c.entries))
			files := readMembers(zeroPages(c, random, 1+random.IntN(20)))
			if s.rescue(t, fmt.Sprint("cluster ", seed, " from entry ", first, " without ", gap), c, files, c.writeLog(t, first, gap)).ReachesLogEnd {
				complete++
			}
		}
	}
	if t.Logf("%s; %d reach the log's end", s, complete); complete < s.runs*3/4 {
		t.Error("too few reach the log's end")
	}
}

func TestRescue(t *testing.T) {
	c := makeCluster(t, 0, 480)
	noMeta := slices.Concat(make([]byte, 2*pageBytes), c.file[2*pageBytes:])

	t.Run("nothing is wrongly exact", func(t *testing.T) { runCampaign(t, []cluster{c}, 1, 5) })

	t.Run("the WAL gives everything back", func(t *testing.T) {
		dir := t.TempDir()
		source, path := Source{Name: "member", Path: filepath.Join(dir, "db")}, filepath.Join(dir, "rescued.db")
		// bbolt's layout differs from run to run, so the fault is chosen by content: all copies of some late writes.
		data := slices.Clone(noMeta)
		for _, r := range readDatabase("", c.file, false).records {
			if c.stored-20 < r.revision && r.revision < c.stored-10 {
				clear(data[r.offset:r.end])
			}
		}
		if report := new(tally).rescue(t, "no WAL", c, readMembers(data), raftlog.Log{}); report.CountLostRevisions() == 0 {
			t.Error("without the WAL, no revision is lost")
		}
		check(t, os.WriteFile(source.Path, data, 0o600))
		var files Files
		defer files.Close()
		check(t, files.AddMember(source))
		report, err := files.Run(t.Context(), c.writeLog(t, 1), nil, path)
		check(t, err)
		if !report.ReachesLogEnd || report.Revision != c.last || report.Count(Exact) != len(report.Objects) || report.AuthUncertain {
			t.Errorf("the log ends at revision %d, and the report has %d, %+v", c.last, report.Revision, report.Objects[0])
		}
		if x, err := etcddb.Inspect(t.Context(), dir, path); err != nil || x.Hash != etcddb.HashOK || x.Revision != c.last || x.Applied != 0 {
			t.Errorf("the snapshot is %+v, %v", x, err)
		}
		be := backend.NewDefaultBackend(zap.NewNop(), path)
		defer be.Close()
		kv := mvcc.NewStore(zap.NewNop(), be, &lease.FakeLessor{}, mvcc.StoreConfig{})
		defer kv.Close()
		got := readKeys(t, kv, 0)
		for key, want := range c.states[c.last] {
			if kv := got[key]; !bytes.Equal(kv.GetValue(), want.Value) || kv.ModRevision != want.ModRevision || kv.Lease != want.Lease || len(got) != len(c.states[c.last]) {
				t.Fatalf("etcd reads %d keys, and %s as %.200v instead of %.200v", len(got), key, got[key], want)
			}
		}
	})

	t.Run("a gap ends the WAL", func(t *testing.T) {
		report := new(tally).rescue(t, "gap", c, readMembers(noMeta), c.writeLog(t, 300, len(c.entries)-2))
		if report.ReachesLogEnd || report.Revision <= c.stored || report.Revision >= c.last {
			t.Errorf("from revision %d, it reaches %d of %d (end: %t)", c.stored, report.Revision, c.last, report.ReachesLogEnd)
		}
	})

	t.Run("a lease that is revoked after the gap takes no key along", func(t *testing.T) {
		files := readMembers(noMeta)
		files.members[0].markStale() // Every old key may then be a leftover.
		report := new(tally).rescue(t, "stale", c, files, c.writeLog(t, 300, len(c.entries)-2))
		if !slices.ContainsFunc(report.Objects, func(o Object) bool {
			return o.Status == MayBeDeleted && c.states[report.Revision][o.Key].GetLease() != 0 && c.states[c.last][o.Key] == nil
		}) {
			t.Error("the report has no doubtful key that expired later")
		}
	})

	t.Run("another history is not used", func(t *testing.T) {
		other, files := makeCluster(t, 2, 240), readMembers(noMeta)
		files.snapshots = []*database{readDatabase("foreign", other.file, true)}
		report := new(tally).rescue(t, "foreign", c, files, other.writeLog(t, 1))
		if !slices.Equal(report.Unused, []string{"foreign"}) || report.ReachesLogEnd || report.Revision != c.stored {
			t.Errorf("unused are %q, and the revision is %d", report.Unused, report.Revision)
		}
	})

	t.Run("a replay is checked against the pages", func(t *testing.T) {
		for name, want := range map[string]struct {
			replayed []byte
			agree    bool
		}{"the same": {c.file, true}, "behind": {c.snapshot, false}} {
			source, files := Source{Name: name, Path: filepath.Join(t.TempDir(), "db")}, readMembers(noMeta)
			check(t, os.WriteFile(source.Path, want.replayed, 0o600))
			report, excess, err := files.CheckReplayed(source)
			agree := len(excess) == 0
			if files.Close(); err != nil || agree != want.agree || report.Count(Exact) != len(report.Objects) || len(report.LostRanges) > 0 {
				t.Errorf("%s: agree is %t, %d of %d are exact, %v", name, agree, report.Count(Exact), len(report.Objects), err)
			}
		}
	})

	t.Run("only zeros", func(t *testing.T) {
		_, _, err := readMembers(make([]byte, len(c.file)), nil).find(t.Context(), raftlog.Log{}, nil)
		if refusal := (msg.Error{}); !errors.As(err, &refusal) || refusal.Msg.ID != "rescue.nothing" {
			t.Errorf("got %v", err)
		}
	})
}

// TestVersionsExplainAHole: a hole in which only one lease was renewed casts no doubt on an older object.
func TestVersionsExplainAHole(t *testing.T) {
	for version, want := range map[int64]Status{5: Exact, 4: MayBeOlder} {
		db := &database{last: 7, treeLast: 7, holes: spans{{4, 6}}, isSnapshot: true, root: root{buckets: map[string]boltpages.Element{}}}
		for _, r := range []record{
			{key: "/registry/configmaps/a/b", revision: 2, create: 2, version: 1},
			{key: "/registry/leases/a/b", revision: 3, create: 3, version: 1},
			{key: "/registry/leases/a/b", revision: 7, create: 3, version: version},
		} {
			r.db, r.inTree, r.liveUntil = db, true, r.revision
			db.records = append(db.records, &r)
		}
		report, _ := newLedger([]*database{db}).classify(nil)
		if o := report.Objects[0]; o.Status != want || (report.CountLostRevisions() == 0) != (want == Exact) {
			t.Errorf("with version %d: %+v", version, report)
		}
	}
}

func TestReportQuotesKeys(t *testing.T) {
	var out strings.Builder
	report := Report{LostRanges: []Span{{3, 9}}, Objects: []Object{{"/a\n\x1b[2J", MayBeOlder, 12, true, true}, {"/b", Exact, 14, false, false}}}
	check(t, report.Write(&out))
	if want := "STATUS\tREVISION\tKEY\nlost-range\t3-9\t?\nmay-be-older,unverified,opaque\t12\t\"/a\\n\\x1b[2J\"\nexact\t14\t/b\n"; out.String() != want {
		t.Errorf("got %q", out.String())
	}
}

// FuzzPages writes bytes over the beginning of a page, where its header and element table are, or anywhere.
func FuzzPages(f *testing.F) {
	file, random := makeCluster(f, 0, 36).file, rand.New(rand.NewPCG(1, 2))
	for range 300 {
		at := random.IntN(len(file)/pageBytes)*pageBytes + random.IntN([]int{16, 80, pageBytes}[random.IntN(3)])
		patch := [][]byte{{0}, {1}, {byte(random.IntN(len(file) / pageBytes))}, {0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff}}[random.IntN(4)]
		f.Add(uint32(at), patch, uint32(random.IntN(2)*random.IntN(len(file))))
	}
	f.Fuzz(func(t *testing.T, at uint32, patch []byte, cut uint32) {
		data := slices.Clone(file)
		copy(data[int(at)%len(data):], patch)
		data = slices.Clip(data[:len(data)-int(cut)%len(data)])
		report, found, err := readMembers(data).find(t.Context(), raftlog.Log{}, nil)
		if err != nil && !errors.As(err, new(msg.Error)) || len(found.records) != len(report.Objects)-report.Count(Lost) {
			t.Errorf("%d records for %d objects: %v", len(found.records), len(report.Objects), err)
		}
	})
}
