package walarchive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/fullbackup"
	"github.com/novatui/novatui/etcdops/data/lineage"
	"github.com/novatui/novatui/test/testkit/labtest"
)

const (
	scheduleMembers = 3
	// entriesPerMoment fill one segment, and are more than a replay compares before its snapshot.
	entriesPerMoment = 1_000_000
)

// moment is a state of the cluster in a schedule's ledger.
type moment struct {
	clock time.Time
	// history is the archived one that has it, with the segment that ends with it; nil while nothing is archived.
	history *historyDir
	segment string
	// snapshot is set if one was saved and is intact, with so many of the nodes' archives.
	snapshot string
	archives int
}

// schedule runs the retention over months of a directory. The files are empty: it reads only their names and times.
type schedule struct {
	*upkeep
	t       *testing.T
	clock   time.Time
	keep    int // --keep
	ledger  []moment
	current *historyDir
	state   position
	failing bool
	// deleted is set when a file was deleted since the ledger last looked.
	deleted bool
	gone    map[string]bool
}

func newSchedule(t *testing.T, keep int) *schedule {
	s := &schedule{t: t, keep: keep, clock: time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC), gone: map[string]bool{}}
	dir := t.TempDir()
	s.upkeep = newUpkeep(&follower{root: filepath.Join(dir, "wal_test"), Options: Options{
		Dir: dir, KeepDays: keep, Report: func(msg.Msg) { s.deleted = true },
	}})
	s.now, s.read = func() time.Time { return s.clock }, map[fileVersion][]etcddb.Copy{}
	s.save = func(context.Context) (etcddb.Copy, error) {
		if s.failing {
			return etcddb.Copy{}, errors.New("saving fails")
		}
		return s.saveSnapshot(0, etcddb.Whole), nil
	}
	return s
}

func (s *schedule) create(path string) {
	check(s.t, os.MkdirAll(filepath.Dir(path), 0o700))
	check(s.t, errors.Join(os.WriteFile(path, nil, 0o600), os.Chtimes(path, s.clock, s.clock)))
}

// advance lets time pass, in which the cluster writes and the follower, if it has a history, copies.
func (s *schedule) advance(d time.Duration) {
	s.clock = s.clock.Add(d)
	s.state.Index += entriesPerMoment
	s.state.Revision += entriesPerMoment
	s.ledger = append(s.ledger, moment{clock: s.clock})
	s.copySegment()
}

func (s *schedule) copySegment() {
	h, now := s.current, &s.ledger[len(s.ledger)-1]
	if h == nil {
		return
	}
	now.history = h
	now.segment = filepath.Join(h.streams[0].path, fmt.Sprintf("%016x-%016x.wal", len(s.ledger), s.state.Index-entriesPerMoment+1))
	s.create(now.segment)
	h.LastIndex, h.CopiedAt = s.state.Index, s.clock
	content := fmt.Sprintf(`{"schema":%q,"base":{"index":%d,"revision":%d},"base_saved_at":%q,"last_index":%d,"copied_at":%q}`,
		stateSchema, h.Base.Index, h.Base.Revision, h.BaseSavedAt.Format(time.RFC3339), h.LastIndex, h.CopiedAt.Format(time.RFC3339))
	check(s.t, os.WriteFile(filepath.Join(h.path, stateName), []byte(content), 0o600)) // writeState would sync.
}

func (s *schedule) beginHistory() {
	s.advance(time.Minute)
	s.saveSnapshot(0, etcddb.Whole)
	path := filepath.Join(s.root, fmt.Sprintf("%08d", len(s.ledger)))
	s.current = &historyDir{state{Base: s.state, BaseSavedAt: s.clock}, path, []streamDir{nameStream(path, 1, s.state.Index)}}
	s.copySegment()
}

// saveSnapshot saves one as `snapshot save` does. A corrupt one has become so later.
func (s *schedule) saveSnapshot(archives int, condition etcddb.Condition) etcddb.Copy {
	s.advance(time.Second)
	saved := etcddb.Copy{
		Path: filepath.Join(s.dir, fmt.Sprintf("etcd_snapshot_test_%d.db", len(s.ledger))), Modified: s.clock, Condition: condition,
		Applied: s.state.Index, Revision: s.state.Revision, PeerURLs: make([]string, scheduleMembers),
	}
	s.create(saved.Path)
	for node := range archives {
		s.create(fullbackup.NameArchive(saved.Path, fmt.Sprint(node)))
	}
	s.read[fileVersion{filepath.Base(saved.Path), 0, s.clock.UnixNano()}] = []etcddb.Copy{saved}
	if condition != etcddb.Whole {
		return saved
	}
	now := &s.ledger[len(s.ledger)-1]
	now.snapshot, now.archives = saved.Path, archives
	if s.keep > 0 {
		s.expire()
	}
	return saved
}

func (s *schedule) expire() {
	snapshots, err := s.listSnapshots(s.t.Context())
	check(s.t, err)
	for _, b := range ListUnneeded(s.dir, "test", s.clock, s.keep, historyDir{}.listBackups(snapshots, fullbackup.CountArchives(s.dir))) {
		if _, valid := b.Read(); valid {
			check(s.t, os.Remove(b.Path))
			s.deleted = true
		}
	}
}

// findBase returns the newest moment from whose snapshot a moment can be restored or replayed, or -1.
func (s *schedule) findBase(target int, usable func(base int) bool) int {
	h := s.ledger[target].history
	for i := target; i >= 0; i-- {
		m := s.ledger[i]
		exists := m.snapshot != "" && !s.gone[m.snapshot] && usable(i)
		switch {
		case exists && i == target:
			return i
		case h == nil:
			return -1
		case m.history == h && s.gone[m.segment], m.history != h:
			return -1
		case exists && !m.clock.Before(h.BaseSavedAt): // A replay does not consider a file that predates the history.
			return i
		}
	}
	return -1
}

// listPromised names what can be recovered now, of all that is promised: each moment back to the last one before the
// window, and the newest full backup with each later moment of its history.
func (s *schedule) listPromised() (promised []string) {
	start := s.clock.AddDate(0, 0, -cmp.Or(s.keep, 7))
	for i := len(s.ledger) - 1; i >= 0; i-- {
		// Outside an archive, only the clock says which snapshot was the last before the window.
		m := s.ledger[i]
		overtaken := m.history == nil && m.clock.Before(start) &&
			slices.ContainsFunc(s.ledger[:i], func(o moment) bool { return o.clock.After(m.clock) && o.clock.Before(start) })
		if !overtaken && s.findBase(i, func(int) bool { return true }) >= 0 {
			promised = append(promised, fmt.Sprint("moment ", i))
		}
		if m.clock.Before(start) {
			break
		}
	}
	for _, archives := range []int{1, scheduleMembers} {
		full := -1
		for i, m := range s.ledger {
			if m.archives >= archives && !s.gone[m.snapshot] && (full < 0 || m.clock.After(s.ledger[full].clock)) {
				full = i
			}
		}
		for i := full; full >= 0 && i < len(s.ledger) && s.findBase(i, func(base int) bool { return base == full }) >= 0; i++ {
			promised = append(promised, fmt.Sprint("moment ", i, " from the full backup ", full))
		}
	}
	return promised
}

// judge runs something that may delete files, and requires that all that was promised can still be recovered.
func (s *schedule) judge(do func()) {
	if do(); !s.deleted {
		return
	}
	before := s.listPromised()
	for _, m := range s.ledger {
		for _, path := range []string{m.snapshot, m.segment} {
			if path != "" && !s.gone[path] {
				_, err := os.Stat(path)
				s.gone[path] = err != nil
			}
		}
	}
	after := s.listPromised()
	for _, promised := range before {
		if !slices.Contains(after, promised) {
			s.t.Fatalf("--keep %d: at moment %d, %s was lost", s.keep, len(s.ledger)-1, promised)
		}
	}
	s.deleted = false
}

// follow is the follower's work at one moment.
func (s *schedule) follow() {
	if s.current == nil && !s.failing {
		s.judge(s.beginHistory)
	}
	s.judge(func() {
		if err := s.run(s.t.Context()); err != nil && !s.failing {
			s.t.Fatal(err)
		}
	})
}

func (s *schedule) drawEvent(random *rand.Rand) {
	drawDays := func() time.Duration { return time.Duration(1+random.IntN(12*24)) * time.Hour }
	switch random.IntN(16) {
	case 0:
		s.judge(func() { s.saveSnapshot(scheduleMembers, etcddb.Whole) })
	case 1:
		s.judge(func() { s.saveSnapshot(random.IntN(scheduleMembers), etcddb.Whole) })
	case 2:
		s.saveSnapshot(scheduleMembers, "corrupt")
	case 3:
		s.failing = !s.failing
	case 4: // A restore.
		s.current, s.state = nil, position{Revision: s.state.Revision + 1000*entriesPerMoment}
	case 5: // The follower is stopped, and finds a gap.
		s.current = nil
		s.advance(drawDays())
	case 6:
		s.advance(drawDays())
	case 7:
		s.advance(-drawDays())
	}
}

func TestCorruptSnapshotDoesNotBeginTheWindow(t *testing.T) {
	now := time.Now()
	save := func(name string, daysAgo int, isValid bool) Backup {
		return Backup{Path: name, SavedAt: now.AddDate(0, 0, -daysAgo), Read: func() (etcddb.Copy, bool) { return etcddb.Copy{}, isValid }}
	}
	backups := []Backup{save("recent", 1, true), save("corrupt", 8, false), save("needed", 9, true), save("old", 10, true)}
	var got []string
	for _, b := range ListUnneeded(t.TempDir(), "test", now, 7, backups) {
		got = append(got, b.Path)
	}
	if want := []string{"corrupt", "old"}; !slices.Equal(got, want) {
		t.Errorf("got %q as unneeded, want %q", got, want)
	}
}

func TestRetentionKeepsItsPromise(t *testing.T) {
	t.Parallel()
	if lineage.FindFirstNeeded(etcddb.Copy{Applied: 2 * entriesPerMoment}) <= entriesPerMoment {
		t.Fatal("a replay needs more than the segment of its snapshot")
	}
	seeds := uint64(20)
	if labtest.Full() {
		seeds = 1000
	}
	for seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			random := rand.New(rand.NewPCG(seed, 0))
			s := newSchedule(t, []int{0, 0, 1, 3, 7}[seed%5])
			for range 50 {
				s.drawEvent(random)
				s.advance(time.Duration(1+random.IntN(30*60)) * time.Minute)
				s.follow()
			}

			// Once all is well for longer than the window, nothing from before is left.
			latest := slices.MaxFunc(s.ledger, func(a, b moment) int { return a.clock.Compare(b.clock) })
			s.clock, s.failing = latest.clock, false
			s.advance(time.Hour)
			s.follow()
			troubled := len(s.ledger) - 1
			s.judge(func() { s.saveSnapshot(scheduleMembers, etcddb.Whole) })
			for range s.keepDays + 1 {
				s.advance(26 * time.Hour)
				s.follow()
			}
			for i, m := range s.ledger[:troubled] {
				if m.segment != "" && !s.gone[m.segment] || m.snapshot != "" && s.gone[m.snapshot] != (s.keep > 0) {
					t.Errorf("--keep %d: moment %d has its entries: %t, its snapshot: %t", s.keep, i, !s.gone[m.segment], !s.gone[m.snapshot])
				}
			}
		})
	}
}
