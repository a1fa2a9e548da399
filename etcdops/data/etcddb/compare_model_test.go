package etcddb

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
	"time"
)

// timeline is the truth about a copy: every change that led to it, compacted or not.
type timeline struct {
	log                 []Change
	revision, compacted int64
}

func (h timeline) last(key string, revision int64) (Change, bool) {
	for _, c := range slices.Backward(h.log) {
		if c.Key == key && c.Revision <= revision {
			return c, !c.Deleted
		}
	}
	return Change{}, false
}

// write returns the timeline after one transaction, which puts or deletes each of the keys.
func (h timeline) write(r *rand.Rand, keys ...string) timeline {
	h.log, h.revision = slices.Clone(h.log), h.revision+1
	for _, key := range keys {
		c := Change{Revision: h.revision, Key: key, Created: h.revision, Version: 1, Digest: r.Uint32() | 1}
		if old, exists := h.last(key, h.revision); exists && key != modelLease && r.IntN(3) == 0 {
			c = Change{Revision: h.revision, Key: key, Deleted: true}
		} else if exists {
			c.Created, c.Version = old.Created, old.Version+1
		}
		h.log = append(h.log, c)
	}
	return h
}

// file is the index of the database file.
func (h timeline) file() Index {
	x := Index{Revision: h.revision, Compacted: h.compacted}
	for _, c := range h.log {
		if kept, exists := h.last(c.Key, h.compacted); c.Revision > h.compacted || exists && kept == c {
			x.Changes = append(x.Changes, c)
		}
	}
	return x
}

// live is the index that a running member gives at a revision.
func (h timeline) live(revision int64) Index {
	x := h.file()
	x.Revision, x.Changes = revision, x.Changes[:x.from(revision+1)]
	return asked(x)
}

// views are the ways in which the copy is seen when it is compared with another: as a file, by its
// current keys, and by its earlier keys as well.
func (h timeline) views(other timeline) [][]Index {
	now := h.live(h.revision)
	return [][]Index{{h.file()}, {now}, {now, h.live(max(h.compacted, min(h.revision, other.revision)))}}
}

func (h timeline) countShared(other timeline) int {
	n := 0
	for n < len(h.log) && n < len(other.log) && h.log[n] == other.log[n] {
		n++
	}
	return n
}

const modelLease = "/registry/leases/kube-node-lease/a"

// growTimelines returns copies of a cluster that is written to, compacted, restored and put back in random order.
func growTimelines(r *rand.Rand) []timeline {
	all := []timeline{timeline{revision: 1}.write(r, modelLease)}
	bump := int64(2_201_428_480_000)
	for len(all) < 8 {
		h := all[len(all)-1]
		if r.IntN(3) == 0 {
			h = all[r.IntN(len(all))]
		}
		// A snapshot of a restored cluster that is restored in turn holds something that outlasts the first restore.
		if r.IntN(3) == 0 {
			if h.revision > Bumped {
				h = h.write(r, modelLease)
			}
			bump += BumpUnit * (1 + r.Int64N(200_000))
			h.revision += bump
			h.compacted = h.revision
		}
		for range r.IntN(8) {
			key := "/registry/configmaps/default/c" + strconv.Itoa(r.IntN(8))
			switch r.IntN(8) {
			case 0:
				h.compacted += r.Int64N(h.revision - h.compacted + 1)
			case 1:
				h = h.write(r, key, key+"-too")
			case 2, 3:
				h = h.write(r, modelLease)
			default:
				h = h.write(r, key)
			}
		}
		all = append(all, h)
	}
	return all
}

// TestCompareAgainstTheTruth compares every two copies of random clusters, in every view.
func TestCompareAgainstTheTruth(t *testing.T) {
	splits, found := 0, 0
	for seed := range uint64(150) {
		all := growTimelines(rand.New(rand.NewPCG(seed, 3))) //nolint:gosec // a seed
		for i, a := range all {
			for _, b := range all[:i] {
				shared := a.countShared(b)
				for va, first := range a.views(b) {
					for vb, second := range b.views(a) {
						got := CompareStates(first, second)
						if problem := checkRelation(a, b, got, va == 0 && vb == 0); problem != "" {
							t.Fatalf("seed %d, views %d and %d: %s\n%+v\n%+v\n%+v", seed, va, vb, problem, got, first, second)
						}
						if turned := CompareStates(second, first); fmt.Sprint(turned) != fmt.Sprint(got.Turned()) {
							t.Fatalf("seed %d: %+v, and the other way round %+v", seed, got, turned)
						}
						if va != 1 && vb != 1 && shared < len(a.log) && shared < len(b.log) {
							if splits++; got.Line == Parted {
								found++
							}
						}
					}
				}
			}
		}
	}
	t.Logf("%d of %d splits were proved", found, splits)
	if found < splits*80/100 {
		t.Error("too few")
	}
}

// checkRelation returns what is untrue or unsafe about the relation of a to b.
func checkRelation(a, b timeline, got Relation, files bool) string {
	shared := a.countShared(b)
	ownA, ownB := shared < len(a.log), shared < len(b.log)
	switch {
	case got.Loses() && !ownA && !got.MayHaveParted, got.Turned().Loses() && !ownB && !got.MayHaveParted:
		return "a prefix is said to have changes of its own"
	case got.Line == Parted && (!ownA || !ownB):
		return "one history is said to have parted"
	case !files && (got.Line != Parted || writeAlike(a.log[shared:], b.log[shared:])):
		return ""
	case ownA && ownB && got.Line != Parted && max(a.compacted, b.compacted) <= a.log[shared-1].Revision:
		return "a split is missed although nothing of it is compacted"
	}
	// An object that only a ever had is never passed over in silence.
	for _, c := range a.log[shared:] {
		_, exists := a.last(c.Key, a.revision)
		known := slices.ContainsFunc(b.log, func(d Change) bool { return d.Key == c.Key })
		if exists && !known && !slices.Contains(got.First.Objects, c.Key) && !slices.Contains(got.Absent.Objects, c.Key) {
			return c.Key + " is not named"
		}
	}
	return ""
}

// writeAlike reports whether two branches changed the same object at the same revision. Only the values tell that from
// a shared change.
func writeAlike(a, b []Change) bool {
	return slices.ContainsFunc(a, func(c Change) bool {
		return c.Key != modelLease && slices.ContainsFunc(b, func(d Change) bool { return d.Key == c.Key && d.Revision == c.Revision })
	})
}

// TestLeaseRenewedOnBothSidesHidesNoObject runs on etcd's own store: after the split, both sides renew a lease at the
// same revision.
func TestLeaseRenewedOnBothSidesHidesNoObject(t *testing.T) {
	left := openStore(t, t.TempDir()+"/db")
	left.kubernetes("8c1e")
	left.renew("master-1", born)
	snapshot := left.copy()
	right := openStore(t, snapshot)
	split := index(t, left.copy()).Revision
	for name, s := range map[string]*store{"left": left, "right": right} {
		s.put("/registry/pods/default/"+name, "x")
		s.renew("master-1", born.Add(time.Duration(len(name))*time.Second))
		s.put("/registry/secrets/default/"+name, "x")
	}

	r := Compare(asked(index(t, left.copy())), asked(index(t, right.copy())))
	if r.Line != Parted || r.Common > split {
		t.Errorf("the copies diverged after revision %d: %+v", split, r)
	}
	for name, own := range map[string]Only{"left": r.First, "right": r.Second} {
		if want := []string{"/registry/secrets/default/" + name, "/registry/pods/default/" + name}; !slices.Equal(own.Objects, want) {
			t.Errorf("only the %s side has %v, not %v", name, want, own.Objects)
		}
	}
}

// TestDeletionOnOneSideIsNoObjectOfTheOther runs on etcd's own store: a running member does not list what it has deleted.
func TestDeletionOnOneSideIsNoObjectOfTheOther(t *testing.T) {
	const pod, secret = "/registry/pods/default/job", "/registry/secrets/default/new"
	idle := openStore(t, t.TempDir()+"/db")
	idle.kubernetes("8c1e")
	idle.renew("master-1", born)
	idle.renew("master-2", born)
	idle.put(pod, "x")
	idle.renew("master-1", born.Add(time.Second))
	used := openStore(t, idle.copy())
	split := index(t, idle.copy()).Revision
	for i := range 3 {
		idle.renew("master-2", born.Add(time.Duration(i)*time.Second))
	}
	used.del(pod)
	used.put(secret, "x")

	r := Compare(asked(index(t, idle.copy())), asked(index(t, used.copy())))
	if r.Line != Parted || r.Common != split || r.First.Count() != 0 || !slices.Equal(r.Second.Objects, []string{secret}) {
		t.Errorf("only the second side wrote an object after revision %d: %+v", split, r)
	}
}

// TestMemberThatFailsAfterARestoreIsOlder runs on etcd's own store: the last keys of the snapshot are
// rewritten or deleted after the restore.
func TestMemberThatFailsAfterARestoreIsOlder(t *testing.T) {
	s := openStore(t, t.TempDir()+"/db")
	s.kubernetes("8c1e")
	s.put("/registry/pods/default/deleted", "x")
	s.put("/registry/configmaps/default/busy", "1")
	s.renew("master-1", born.Add(time.Hour))
	snapshot := s.copy()
	s.put("/registry/configmaps/default/abandoned", "x")
	abandoned := s.copy()

	restored := bump(t, snapshot)
	atRestore := asked(index(t, restored.copy()))
	restored.put("/registry/configmaps/default/busy", "2")
	failed := restored.copy()
	restored.put("/registry/configmaps/default/busy", "3")
	restored.del("/registry/pods/default/deleted")
	restored.renew("master-1", born.Add(2*time.Hour))
	serves := asked(index(t, restored.copy()))

	if r := Compare(index(t, failed), serves); r.Line != Older || r.MayHaveParted {
		t.Errorf("the failed member: %+v", r)
	}
	if r := CompareStates([]Index{index(t, snapshot)}, []Index{serves, atRestore}); r.Line != Older || r.Absent.Count() != 0 {
		t.Errorf("the snapshot: %+v", r)
	}
	r := CompareStates([]Index{index(t, abandoned)}, []Index{serves, atRestore})
	if r.Line != Parted || !slices.Equal(r.First.Objects, []string{"/registry/configmaps/default/abandoned"}) {
		t.Errorf("the abandoned state: %+v", r)
	}
}

func TestPrecedesAcrossARestore(t *testing.T) {
	s := openStore(t, t.TempDir()+"/db")
	s.renew("master-1", born)
	backup := s.copy()
	s.renew("master-1", born.Add(time.Hour))
	abandoned, since := index(t, s.copy()), index(t, bump(t, backup).copy())
	if !Precedes(abandoned, since) || Precedes(since, abandoned) || !Precedes(index(t, backup), abandoned) {
		t.Error("the order is not backup, abandoned state, restored state")
	}
}
