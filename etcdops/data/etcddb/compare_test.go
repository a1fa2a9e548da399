package etcddb

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"go.etcd.io/etcd/server/v3/storage/mvcc"
	"go.etcd.io/etcd/server/v3/storage/schema"
)

func index(t testing.TB, file string) Index {
	t.Helper()
	x, err := ReadIndex(file)
	if err != nil {
		t.Fatal(err)
	}
	var wire bytes.Buffer
	if err := x.Encode(&wire); err != nil {
		t.Fatal(err)
	}
	got, err := DecodeIndex(&wire)
	if err != nil {
		t.Fatal(err)
	}
	return got
}

// reopen goes on with a copy, as a member does that was restored from it or put back to it.
func reopen(t testing.TB, file string) *store {
	t.Helper()
	b, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	mine := filepath.Join(t.TempDir(), "db")
	if err := os.WriteFile(mine, b, 0o600); err != nil {
		t.Fatal(err)
	}
	return openStore(t, mine)
}

// bump moves the revision on as etcdutl does when it restores (etcdutl/snapshot: modifyLatestRevision).
func bump(t testing.TB, file string) *store {
	t.Helper()
	s := reopen(t, file)
	to := mvcc.RevToBytes(mvcc.Revision{Main: s.kv.Rev() + 1_000_000_000}, mvcc.NewRevBytes())
	tx := s.back.BatchTx()
	tx.LockOutsideApply()
	tx.UnsafePut(schema.Key, to, []byte{})
	tx.UnsafePut(schema.Meta, schema.ScheduledCompactKeyName, to)
	tx.Unlock()
	s.close()
	return openStore(t, s.file) // which compacts it
}

func TestCompare(t *testing.T) {
	s := openStore(t, filepath.Join(t.TempDir(), "db"))
	s.kubernetes("8c1e")
	for i := range 30 {
		s.put("/registry/configmaps/default/c"+strconv.Itoa(i), "x")
	}
	last := born.Add(time.Hour)
	s.renew("master-1", last)
	early := s.copy()
	at := s.kv.Rev()
	for i := range 15 {
		s.put("/registry/configmaps/default/after"+strconv.Itoa(i), "x")
	}
	s.renew("master-1", last.Add(time.Minute))
	late := s.copy()

	back := reopen(t, early) // a disk that was put back, and served again
	for i := range 25 {
		back.put("/registry/secrets/default/s"+strconv.Itoa(i), "x")
	}
	busy := reopen(t, early) // the same, and only signs of life since: all that is left of them came after the others' end
	for i := range 60 {
		busy.renew("worker-"+strconv.Itoa(i%10), last.Add(time.Duration(i)*time.Minute))
	}
	busy.compact(busy.kv.Rev())
	restored := bump(t, early)
	untouched := restored.copy()
	restored.put("/registry/secrets/default/new", "x")
	compacted := reopen(t, late)
	compacted.put("/registry/configmaps/default/c1", "y")
	compacted.compact(compacted.kv.Rev())
	other := openStore(t, filepath.Join(t.TempDir(), "db"))
	other.kubernetes("77aa")
	empty := openStore(t, filepath.Join(t.TempDir(), "db"))

	for name, c := range map[string]struct {
		a, b          string
		line          Line
		first, second int64
		object        string
	}{
		"the same":                          {early, early, Same, 0, 0, ""},
		"an earlier one":                    {early, late, Older, 0, 16, ""},
		"a later one":                       {late, early, Newer, 16, 0, "/registry/configmaps/default/after14"},
		"a disk that was put back":          {late, back.copy(), Parted, 16, 25, "/registry/configmaps/default/after14"},
		"put back, and busy since":          {late, busy.copy(), Parted, 16, 10, "/registry/configmaps/default/after14"},
		"restored, and nothing written":     {early, untouched, Same, 0, 0, ""},
		"restored, and the rest is lost":    {late, untouched, Newer, 16, 0, "/registry/configmaps/default/after14"},
		"restored, and both were written":   {late, restored.copy(), Parted, 16, 1, "/registry/configmaps/default/after14"},
		"its history was compacted":         {early, compacted.copy(), Older, 0, 17, ""},
		"its history was compacted, turned": {compacted.copy(), late, Newer, 1, 0, "/registry/configmaps/default/c1"},
		"another Kubernetes":                {late, other.copy(), Foreign, 0, 0, ""},
	} {
		r := Compare(index(t, c.a), index(t, c.b))
		if r.Line != c.line || r.First.Changes != c.first || r.Second.Changes != c.second {
			t.Errorf("%s: %+v", name, r)
		}
		if c.object != "" && !slices.Contains(r.First.Objects, c.object) {
			t.Errorf("%s: %s is not among %v", name, c.object, r.First.Objects)
		}
		if c.line == Parted && (r.Common != at || !r.Since.Equal(last)) {
			t.Errorf("%s: parted after revision %d and %s; it was %d, %s", name, r.Common, r.Since, at, last)
		}
		if turned := Compare(index(t, c.b), index(t, c.a)); fmt.Sprint(turned) != fmt.Sprint(r.Turned()) {
			t.Errorf("%s: the other way round %+v", name, turned)
		}
	}
	// Where the history was dropped, a key that is not there any more may have been deleted.
	since := reopen(t, late)
	since.del("/registry/configmaps/default/after3")
	since.put("/registry/configmaps/default/c2", "y")
	since.compact(since.kv.Rev())
	if r := Compare(index(t, late), index(t, since.copy())); r.Line != Older || !slices.Equal(r.Absent.Objects, []string{"/registry/configmaps/default/after3"}) {
		t.Errorf("a key was deleted, and its history dropped: %+v", r)
	}
	if r := Compare(index(t, late), asked(index(t, since.copy()))); r.Second.Changes != 2 {
		t.Errorf("a deletion and a write are %d changes", r.Second.Changes)
	}
	if r := Compare(index(t, late), Index{}); r.Line != Unknown {
		t.Errorf("nothing is known of one: %+v", r)
	}
	if r := Compare(index(t, late), index(t, empty.copy())); r.Line != Newer || r.First.Changes == 0 {
		t.Errorf("an empty one: %+v", r)
	}
}

// Whatever is written, deleted and compacted in whatever order: of one history copies are on one
// line, and two that were written to after a common copy have parted.
func TestCompareAnyHistory(t *testing.T) {
	r := rand.New(rand.NewPCG(28, 1)) //nolint:gosec // a seed
	for round := range 25 {
		write := func(s *store, who string, n int) {
			for i := range n {
				key := "/registry/configmaps/default/c" + strconv.Itoa(r.IntN(12))
				switch r.IntN(8) {
				case 0:
					s.del(key)
				case 1:
					s.put(key, who+strconv.Itoa(i)) // a revision above the last one that was compacted
					s.compact(s.kv.Rev())
				default:
					s.put(key, who+strconv.Itoa(i))
				}
			}
		}
		s := openStore(t, filepath.Join(t.TempDir(), "db"))
		write(s, "before", 5+r.IntN(40))
		s.put("/registry/configmaps/default/common", "x")
		common := s.copy()
		write(s, "one", r.IntN(30))
		s.put("/registry/configmaps/default/one", "x")
		one := s.copy()
		if got := Compare(index(t, common), index(t, one)); got.Line != Older {
			t.Errorf("round %d: of one line: %+v", round, got)
		}
		b := bump(t, common)
		restored := asked(index(t, b.copy()))
		b.put("/registry/configmaps/default/two", "x")
		write(b, "two", r.IntN(30))
		if got := Compare(index(t, common), asked(index(t, one))); got.Line != Older {
			t.Errorf("round %d: of one line, by its keys: %+v", round, got)
		}
		two := index(t, b.copy())
		if got := CompareStates([]Index{index(t, one)}, []Index{asked(two), restored}); got.Line != Parted {
			t.Errorf("round %d: parted, by its keys: %+v", round, got)
		}
		// Once the restore is compacted, a key that only one created may as well have been deleted in two.
		for _, x := range []Index{two, asked(two)} {
			got := Compare(index(t, one), x)
			if got.Line != Parted && !got.MayHaveParted || !slices.Contains(slices.Concat(got.First.Objects, got.Absent.Objects), "/registry/configmaps/default/one") {
				t.Errorf("round %d: parted: %+v", round, got)
			}
		}
	}
}

// asked is an index as a member gives it that is asked for its keys: the last change of each, and not
// what was written, except to leases.
func asked(x Index) Index {
	last := map[string]Change{}
	for _, c := range x.Changes {
		if !strings.Contains(c.Key, "/leases/") {
			c.Digest = 0
		}
		if c.At = 0; c.Deleted {
			delete(last, c.Key)
		} else {
			last[c.Key] = c
		}
	}
	x.Compacted = x.Revision
	x.Changes = slices.SortedFunc(maps.Values(last), func(a, b Change) int { return cmp.Compare(a.Revision, b.Revision) })
	return x
}

func FuzzDecodeIndex(f *testing.F) {
	var b bytes.Buffer
	x := Index{Revision: 9, Changes: []Change{{Revision: 8, Key: "/a/b"}, {Revision: 9, Key: "/a/c", Deleted: true}}}
	if err := x.Encode(&b); err != nil {
		f.Fatal(err)
	}
	f.Add(b.Bytes())
	f.Fuzz(func(t *testing.T, b []byte) {
		x, err := DecodeIndex(bytes.NewReader(b))
		if err == nil {
			Compare(x, x)
		}
	})
}

// TestWhatFollowedARestoreWasChangedAgain: of a member that serves only the last change of each key is known.
// That leaves nothing of what came right after a restore, and is no sign that an older copy went on alone.
func TestWhatFollowedARestoreWasChangedAgain(t *testing.T) {
	const restored = 2_201_428_480_386
	change := func(key string, created, revision, version int64) Change {
		return Change{Key: key, Created: created, Revision: revision, Version: version}
	}
	old := Index{Revision: restored + 2, Changes: []Change{
		change("a", 1, 1, 1), change("b", 2, 2, 1), change("c", 3, 3, 1), change("a", 1, restored+1, 2), change("b", 2, restored+2, 2),
	}}
	serves := Index{Revision: restored + 51, Compacted: restored + 51, Changes: []Change{
		change("c", 3, 3, 1), change("a", 1, restored+50, 3), change("b", 2, restored+51, 3),
	}}
	if r := Compare(old, serves); r.Line != Older {
		t.Errorf("%+v", r)
	}
	// The other side of that restore: it went on without it.
	alone := Index{Revision: 4, Changes: []Change{change("a", 1, 1, 1), change("b", 2, 2, 1), change("c", 3, 3, 1), change("d", 4, 4, 1)}}
	if r := Compare(alone, serves); !r.MayHaveParted || r.Absent.Count() != 1 {
		t.Errorf("d may have been deleted since the restore: %+v", r)
	}
	atRestore := Index{Revision: 2_201_428_480_003, Compacted: 2_201_428_480_003, Changes: alone.Changes[:3]}
	if r := CompareStates([]Index{alone}, []Index{serves, atRestore}); r.Line != Parted || r.First.Count() != 1 {
		t.Errorf("d was not in the snapshot: %+v", r)
	}
}
