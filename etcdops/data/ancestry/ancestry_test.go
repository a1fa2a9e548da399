package ancestry

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/novatui/novatui/etcdops/data/etcddb"
)

// state is a cluster at one moment. Its writes are unique, so they show which states continue which.
type state struct {
	members  []string
	revision int64
	writes   []int
	// era counts the restore that has begun its history.
	era int
}

// simulation is a cluster with a random past, and the evidence that it leaves.
type simulation struct {
	*rand.Rand
	now      state
	backups  []state
	evidence Evidence
	clock    int
	// replaced is what a rollback of the last restore would bring back, while that is possible.
	replaced *state
	// inherits plays an etcdctl that leaves the old members in a restored database.
	inherits  bool
	inherited map[int][]string
}

func (s *simulation) tick() time.Time { s.clock++; return time.Unix(int64(s.clock), 0) }

func (s *simulation) newID() string { return fmt.Sprint("id", s.tick().Unix()) }

func (s *simulation) describe(of state) Source {
	return Source{Members: slices.Concat(of.members, s.inherited[of.era]), Revision: of.revision, At: s.tick()}
}

func (s *simulation) backUp() {
	s.now.revision, s.now.writes = s.now.revision+1, append(slices.Clip(s.now.writes), s.clock)
	s.backups, s.evidence.Sources = append(s.backups, s.now), append(s.evidence.Sources, s.describe(s.now))
}

func (s *simulation) restore() {
	old, source := s.now, s.backups[s.IntN(len(s.backups))]
	s.now, s.replaced = source, &old
	s.now.members, s.now.era = []string{s.newID(), s.newID(), s.newID()}, len(s.evidence.Restores)+1
	s.now.revision += int64(s.IntN(2)) * etcddb.Bumped
	r := Restore{At: s.tick(), Founded: s.now.members, Replaced: old.members, Source: s.describe(source), Served: true}
	if s.evidence.Restores = append(s.evidence.Restores, r); s.inherits {
		s.inherited[s.now.era] = r.Source.Members
	}
}

func simulate(seed uint64) *simulation {
	s := &simulation{Rand: rand.New(rand.NewPCG(seed, 0)), inherited: map[int][]string{}} //nolint:gosec // It must repeat.
	s.inherits, s.now.members = s.IntN(4) == 0, []string{s.newID(), s.newID(), s.newID()}
	s.backUp()
	for range s.IntN(10) {
		switch n := s.IntN(10); {
		case n < 3:
			s.restore()
		case n < 5 && s.replaced != nil:
			s.now, s.replaced = *s.replaced, nil
			s.evidence.Restores[len(s.evidence.Restores)-1].RolledBack = true
		case n < 7:
			s.now.members = append(slices.Clone(s.now.members[1:]), s.newID())
			s.backUp()
		default:
			s.backUp()
		}
	}
	s.evidence.Nodes = 3
	for _, id := range s.now.members[:s.IntN(4)] {
		s.evidence.Running = append(s.evidence.Running, []string{id})
	}
	return s
}

func TestDescentAgreesWithTheWrites(t *testing.T) {
	seen := map[etcddb.Descent]int{}
	for seed := range uint64(5000) {
		s := simulate(seed)
		for i, got := range Trace(s.evidence) {
			b, want := s.backups[i], etcddb.OfOther
			switch {
			case b.era == s.now.era:
				want = etcddb.OfCurrent
			case len(b.writes) <= len(s.now.writes) && slices.Equal(b.writes, s.now.writes[:len(b.writes)]):
				want = etcddb.OfAncestor
			}
			hasNoEvidence := len(s.evidence.Running) == 0 && s.now.era == 0
			if seen[got]++; got != want && (got != "" || !hasNoEvidence || want != etcddb.OfCurrent) {
				t.Fatalf("seed %d, backup %d: got %q, want %q\n%+v", seed, i, got, want, s.evidence)
			}
		}
	}
	if min(seen[etcddb.OfCurrent], seen[etcddb.OfAncestor], seen[etcddb.OfOther]) < 500 {
		t.Errorf("the seeds draw too little: %v", seen)
	}
}

func TestEvidenceThatNoRecordExplains(t *testing.T) {
	at := func(minute int64) time.Time { return time.Unix(60*minute, 0) }
	before, after := []string{"a", "b", "c"}, []string{"x", "y", "z"}
	sources := []Source{{before, 10, at(1)}, {after, 20, at(3)}}
	record := []Restore{{At: at(2), Founded: after, Source: sources[0], Served: true}}
	for name, c := range map[string]struct {
		Evidence
		want string
	}{
		"another tool's restore":       {Evidence{Running: [][]string{{"x"}, {"y"}}, Sources: sources}, "[other current]"},
		"and its rollback":             {Evidence{Running: [][]string{{"a"}, {"b"}}, Sources: sources}, "[current other]"},
		"all members were replaced":    {Evidence{Running: [][]string{{"p"}, {"q"}}, Sources: sources[:1]}, "[undecided]"},
		"one stale node is left":       {Evidence{Running: [][]string{{"a"}}, Sources: sources}, "[undecided undecided]"},
		"one node of each":             {Evidence{Running: [][]string{{"a"}, {"y"}}, Sources: sources}, "[undecided undecided]"},
		"nothing is left":              {Evidence{Sources: sources}, "[ ]"},
		"two nodes missed the restore": {Evidence{Restores: record, Running: [][]string{{"a"}, {"b"}, {"z"}}, Sources: sources}, "[ancestor current]"},
		"old disks":                    {Evidence{Restores: record, Running: [][]string{{"a"}, {"b"}}, Sources: sources}, "[undecided undecided]"},
		"the old IDs came back, and all nodes are lost": {
			Evidence{Restores: record, Sources: append(sources[:2:2], Source{before, 30, at(4)})}, "[undecided undecided undecided]",
		},
		"a rollback by hand": {
			Evidence{Restores: record, Running: [][]string{{"a"}, {"b"}}, Sources: append(sources[:2:2], Source{before, 11, at(4)})}, "[current other current]",
		},
	} {
		c.Nodes = 3
		if got := fmt.Sprint(Trace(c.Evidence)); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}
