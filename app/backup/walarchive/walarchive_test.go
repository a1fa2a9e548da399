package walarchive

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/lineage"
	"github.com/novatui/novatui/test/testkit/labtest"
	"github.com/novatui/novatui/test/testkit/waltest"
	"github.com/novatui/novatui/workflows/engine"
)

const begun, following, broken = "archive.begun", "archive.following", "archive.broken"

func TestArchiveSurvivesRolloversPurgesAndCrashes(t *testing.T) {
	t.Parallel()
	seeds := uint64(1)
	if labtest.Full() {
		seeds = 30
	}
	for seed := range seeds {
		c, random := newTestCluster(t), rand.New(rand.NewPCG(seed, 0))
		c.pass(begun, following)
		for range 10 {
			c.write(random.IntN(4), 1+random.IntN(1<<random.IntN(18)))
			var events []string
			if random.IntN(2) == 0 { // A kill leaves a part of the last write.
				path := filepath.Join(c.stream.dir, c.stream.segment)
				content, err := os.ReadFile(path)
				check(t, err)
				check(t, os.WriteFile(path, append(content[:len(content)-random.IntN(min(len(content), 200))], make([]byte, random.IntN(50))...), 0o600))
				c.restart()
				events = []string{following}
			}
			c.pass(events...)
			c.requireArchived(c.saved[0])
			c.purge("m1")
		}
	}
}

func TestOnlyNewBytesAreSentIntoPrivateFiles(t *testing.T) {
	t.Parallel()
	c := newTestCluster(t)
	c.write(5, waltest.SegmentBytes/2)
	c.pass(begun, following)
	c.write(1, 100)
	c.pass()
	c.write(1, 100)
	c.sent = 0
	if c.pass(); c.sent > minWindow+2*overlapBytes {
		t.Errorf("%d bytes were sent for one small entry", c.sent)
	}
	check(t, filepath.Walk(c.root, func(path string, info fs.FileInfo, err error) error {
		if err == nil && info.Mode()&0o077 != 0 {
			t.Errorf("%s has the mode %s", path, info.Mode())
		}
		return err
	}))
	check(t, os.Chmod(c.stream.dir, 0o777))
	if _, err := openFirst(t, c.saved[0]); err == nil && etcddb.CheckLocalWriters(c.saved[0].Path).Reason == "" {
		t.Error("entries that any user can replace were offered for a replay")
	}
}

func TestAnotherMemberContinuesTheHistory(t *testing.T) {
	t.Parallel()
	c := newTestCluster(t)
	_, _ = c.save(t.Context())
	c.pass(begun, following)
	c.down = []string{"m1"}
	c.write(3, waltest.SegmentBytes/2)
	c.pass(following)
	archive := c.requireArchived(c.saved[0])
	if len(c.saved) != 1 || len(archive.WALs) != 2 {
		t.Errorf("%d snapshots and %d streams, want 1 and 2", len(c.saved), len(archive.WALs))
	}
	if h := lineage.Group(append(archive.WALs, c.scanNode("m1"), c.scanNode("m2"))).ChooseCurrent(); len(h.WALs) != 4 {
		t.Errorf("the members' own WALs are refused: %v", h.WALs)
	}

	// Without a healthy member, what the source still has is copied, and no later time is claimed.
	c.write(1, 10)
	c.down = testNodes
	if err := c.copyEntries(t.Context()); err == nil {
		t.Error("a pass without a healthy member succeeded")
	}
	later, err := openFirst(t, c.saved[0])
	if check(t, err); later.WALs[1].End().Index != uint64(len(c.puts)) || !later.CopiedAt.Equal(archive.CopiedAt) {
		t.Errorf("the archive ends at %v as of %v", later.WALs[1].End(), later.CopiedAt)
	}
}

func TestRestoreWithTheSameIDsBeginsAHistory(t *testing.T) {
	t.Parallel()
	c := newTestCluster(t)
	c.pass(begun, following)
	c.write(4, 10)
	c.pass()
	before := c.puts
	c.bootstrap()
	c.write(6, 10)
	c.pass(broken, begun, following)
	c.requireArchived(c.saved[1])
	c.puts = before
	wals := append(c.requireArchived(c.saved[0]).WALs, c.scanNode("m1"))
	if h, err := lineage.Group(wals).MatchSnapshot(t.Context(), c.saved[0]); err != nil || !slices.Equal(h.WALs, wals[:1]) {
		t.Errorf("two histories are mixed: %v, %v", h, err)
	}
}

func TestGapNeedsANewSnapshot(t *testing.T) {
	t.Parallel()
	for name, skip := range map[string]func(*testCluster){
		"purged": func(c *testCluster) { c.write(7, waltest.SegmentBytes/2); c.write(1, 10); c.purge("m1"); c.purge("m2") },
		"raft snapshot": func(c *testCluster) {
			c.down = testNodes
			c.write(3, 10)
			for _, w := range c.wals {
				w.ReceiveSnapshot(1, uint64(len(c.puts)))
			}
			c.down = nil
			c.write(2, 10)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newTestCluster(t)
			c.pass(begun, following)
			skip(c)
			c.pass(broken, begun, following)
			c.requireArchived(c.saved[1])
		})
	}
}

func TestSnapshotsAreNotSavedInVainAgain(t *testing.T) {
	t.Parallel()
	c := newTestCluster(t)
	logged := c.puts[len(c.puts)-1]
	c.puts[len(c.puts)-1] = &pb.PutRequest{Key: []byte("a write that the WAL lacks")}
	for range 2 {
		if err := c.copyEntries(t.Context()); err == nil || len(c.saved) != 1 {
			t.Fatalf("%d snapshots, %v", len(c.saved), err)
		}
	}
	c.puts[len(c.puts)-1] = logged
	c.write(1, 10)
	c.pass(begun, following)
}

func TestUpkeepRenewsAndDeletes(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	c := newTestCluster(t)
	c.pass(begun, following)
	c.bootstrap()
	c.write(1, 10)
	c.pass(broken, begun, following)
	c.down = []string{"m1"}
	c.write(1, 10)
	c.pass(following)
	c.write(21_000, 0) // A replay compares so many before its snapshot.
	c.pass()
	u := newUpkeep(c.follower)
	run := func(want int) {
		t.Helper()
		c.events = nil
		if check(t, u.run(t.Context())); len(c.events) != want {
			t.Fatalf("%d deletions, want %d", len(c.events), want)
		}
	}
	age := func(snapshot etcddb.Copy, by time.Duration) {
		at := time.Now().Add(-by)
		check(t, os.Chtimes(snapshot.Path, at, at))
		all, _ := readArchive(c.root)
		for _, h := range all {
			h.BaseSavedAt = time.Now().Add(-30 * day)
			if h.path != c.current.path {
				h.CopiedAt = h.BaseSavedAt
			}
			check(t, h.writeState())
		}
	}
	if run(0); len(c.saved) != 2 {
		t.Fatal("a fresh snapshot was renewed")
	}
	age(c.saved[0], 9*day)
	age(c.saved[1], 2*day)
	if run(1); len(c.saved) != 3 { // The history before the restore, although its snapshot stays.
		t.Fatal("an old snapshot was not renewed")
	}
	run(0)
	age(c.saved[1], 9*day)
	run(0) // The seven days begin with it.
	c.requireArchived(c.saved[1])
	age(c.saved[2], 8*day)
	run(2) // The stream of m1, and a segment of m2.
	c.requireArchived(c.saved[2])
}

func TestOneFollowerPerArchive(t *testing.T) {
	t.Parallel()
	c := newTestCluster(t)
	o := c.Options
	o.Interval, o.Warn = time.Millisecond, func(error) {}
	var second error
	o.Report = func(m msg.Msg) {
		if m.ID == following {
			second = Follow(context.Background(), c, o)
			_ = os.RemoveAll(c.root)
		}
	}
	var ended msg.Error
	if err := Follow(t.Context(), c, o); !errors.As(err, &ended) || ended.Msg.ID != "archive.gone" || !errors.Is(second, engine.ErrLocked) {
		t.Errorf("the first follower ended with %v, and the second with %v", err, second)
	}
}

func TestEstimateLoss(t *testing.T) {
	t.Parallel()
	c := newTestCluster(t)
	m := Machine{Name: "test"}
	expect := func(after time.Duration, want string) {
		t.Helper()
		f, _ := c.CollectFacts(t.Context())
		f.CollectedAt = f.CollectedAt.Add(after)
		loss := EstimateLoss(f, m)
		got := fmt.Sprint(loss.DatabasesLost.Source, " ", loss.DisksLost.Source)
		for _, warning := range loss.Warnings {
			got += " " + warning.ID
		}
		if seconds := loss.DisksLost.Seconds; got != want || seconds != nil && time.Duration(*seconds)*time.Second < after {
			t.Errorf("got %s (%+v), want %s", got, loss, want)
		}
	}
	expect(0, "unknown unknown")
	base, _ := c.save(t.Context())
	m.Saved = []etcdops.SavedSnapshot{{Snapshot: base}}
	expect(time.Hour, "wal snapshot")
	c.pass(begun, following)
	c.write(4, waltest.SegmentBytes)
	c.pass()
	expect(0, "wal archive")
	expect(time.Hour, "wal archive archive.stopped")
	if times := DateArchives([]etcdops.Copy{{Copy: base}, {}}); !slices.Equal(times, []time.Time{c.current.CopiedAt, {}}) {
		t.Errorf("the archives are dated %v", times)
	}
	m.IsNode = true
	expect(0, "wal unknown")
	m.IsNode = false
	c.write(4, waltest.SegmentBytes)
	c.purge("m1")
	c.purge("m2")
	expect(time.Hour, "archive archive archive.unreached archive.stopped")
	check(t, os.Remove(base.Path))
	expect(0, "unknown unknown")
}
