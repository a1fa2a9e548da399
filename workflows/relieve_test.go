package workflows

import (
	"context"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/maintain"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
)

func relieveOf(nodes ...string) planning.Request {
	return planning.Request{Procedure: nodeops.ProcedureRelieve, Nodes: nodes}
}

// fullDisk fills the file system of a node's data, with 300 MB on it that nobody needs.
func fullDisk(f *etcdops.Facts, i int) {
	n := &f.Nodes[i]
	n.Data.TotalBytes, n.Data.FreeBytes = 20<<30, 0
	n.Room = nodeops.RoomFacts{
		Looked: true, Mount: "/var", PackageManager: "apt-get", PackageBytes: 200 << 20,
		JournalDir: "/var/log/journal/0123456789abcdef0123456789abcdef", OldJournalBytes: 100 << 20,
		Uses: []nodeops.UseFacts{{Kind: nodeops.UseOther, Path: "/var/tmp/dump", Bytes: 15 << 30}},
	}
}

// wrongClock puts a node's clock an hour ahead, with a time service that does not run.
func wrongClock(f *etcdops.Facts, i int) {
	f.Nodes[i].Host.SkewMillis = 3600_000
	f.Nodes[i].Time = nodeops.TimeFacts{Looked: true, Service: "chrony.service", Synchronised: "no"}
}

// TestReliefIsRefused where it would not help, and the refusal says what would.
func TestReliefIsRefused(t *testing.T) {
	for name, c := range map[string]struct {
		ail  func(f *etcdops.Facts)
		says string
	}{
		"nothing is wrong": {func(*etcdops.Facts) {}, "has free disk space"},
		"too little can go": {func(f *etcdops.Facts) {
			fullDisk(f, 1)
			f.Nodes[1].Room.PackageBytes = 2 << 20
		}, "/var/tmp/dump"},
		"no inodes": {func(f *etcdops.Facts) {
			fullDisk(f, 1)
			f.Nodes[1].Data.FreeInodes = 0
		}, "inodes"},
		"nobody looked": {func(f *etcdops.Facts) {
			fullDisk(f, 1)
			f.Nodes[1].Room = nodeops.RoomFacts{Error: "timeout"}
		}, "du"},
		"no time service": {func(f *etcdops.Facts) {
			wrongClock(f, 1)
			f.Nodes[1].Time = nodeops.TimeFacts{Looked: true}
		}, "install chrony"},
		"synchronised": {func(f *etcdops.Facts) {
			wrongClock(f, 1)
			f.Nodes[1].Time.Synchronised = "yes"
		}, "which clock is wrong"},
	} {
		t.Run(name, func(t *testing.T) {
			f, v := factsOf(3)
			c.ail(&f)
			p := mustBuild(t, noSite{}, f, v, relieveOf("master-2"))
			final, _ := blocks(p)
			if !slices.Equal(final, []string{"relief-helps"}) || len(p.Stages) > 0 {
				t.Fatalf("blocked by %v, %d stages", final, len(p.Stages))
			}
			for _, g := range p.Guards {
				if said := msg.New("en").S(g.Reason); g.ID == "relief-helps" && !strings.Contains(said, c.says) {
					t.Errorf("%q does not say %q", said, c.says)
				}
			}
		})
	}
}

// TestAWrongClockSparesTheJournal: by such a clock all of it may look old.
func TestAWrongClockSparesTheJournal(t *testing.T) {
	f, v := factsOf(3)
	fullDisk(&f, 1)
	wrongClock(&f, 1)
	p := mustBuild(t, noSite{}, f, v, relieveOf("master-2"))
	if _, step := p.Step("vacuum-journal/master-2"); step != nil {
		t.Error("the journal is shortened by a wrong clock")
	}
	if _, step := p.Step("empty-cache/master-2"); step == nil {
		t.Error("the package cache stays")
	}
}

// TestReliefIsOfferedWhereSomethingAils: elsewhere it is not among the ways to choose from.
func TestReliefIsOfferedWhereSomethingAils(t *testing.T) {
	offered := func(f etcdops.Facts, v etcdops.Verdict) bool {
		return slices.ContainsFunc(Assess(f, v), func(a Assessed) bool { return a.Procedure == nodeops.ProcedureRelieve })
	}
	f, v := factsOf(3)
	if offered(f, v) {
		t.Error("offered to a healthy cluster")
	}
	fullDisk(&f, 1)
	down(&f, &v, 1, etcdops.Cause{ID: "disk-full", Confidence: etcdops.Certain, Outside: true})
	if !offered(f, v) {
		t.Error("not offered for a full disk")
	}
}

// TestReliefIsTheSameWhileAMemberFlaps: on a full disk etcd works for some seconds between two
// starts. A plan that was made in such a moment starts it again too, and can be applied in any other.
func TestReliefIsTheSameWhileAMemberFlaps(t *testing.T) {
	f, v := factsOf(3)
	fullDisk(&f, 1)
	r := relieveOf("master-2")
	r.Tag = "20261103-140314"
	up := mustBuild(t, noSite{}, f, v, r)
	if _, step := up.Step("restart/master-2"); step == nil {
		t.Error("a member that is about to end is not started again")
	}
	down(&f, &v, 1, etcdops.Cause{ID: "disk-full", Confidence: etcdops.Certain, Outside: true})
	if ended := mustBuild(t, noSite{}, f, v, r); ended.Hash != up.Hash {
		t.Error("the plan is another one as soon as the member has ended")
	}
}

// TestAFullDiskIsNamed where a run waits for a member in vain, by its bytes or by its inodes.
func TestAFullDiskIsNamed(t *testing.T) {
	f, _ := factsOf(3)
	if err := query.CheckDiskSpace(f, query.NodeNames(f)...); err != nil {
		t.Fatalf("with room on all disks: %v", err)
	}
	fullDisk(&f, 1)
	for _, says := range []string{"is full", "inodes"} {
		if err := query.CheckDiskSpace(f, query.NodeNames(f)...); err == nil || !strings.Contains(err.Error(), "master-2") || !strings.Contains(err.Error(), says) {
			t.Errorf("%v does not say %q", err, says)
		}
		f.Nodes[1].Data.FreeBytes, f.Nodes[1].Data.FreeInodes = 5<<30, 0
	}
}

// slowStatusSite has a member that is down, whose status takes so long that a wait ends within a query.
type slowStatusSite struct{ draft.Site }

func (slowStatusSite) Status(ctx context.Context, f etcdops.Facts) (etcdops.Facts, error) {
	select {
	case <-ctx.Done():
	case <-time.After(maintain.ByItselfLimit * 2 / 3):
	}
	return f, ctx.Err()
}

func TestReliefRestartsWhenItsWaitEndsWithinAQuery(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, v := factsOf(3)
		down(&f, &v, 1, etcdops.Cause{})
		pl := newPlanner(slowStatusSite{}, planning.Stored{Facts: f, Verdict: v}, relieveOf("master-2"))
		s, restarted := maintain.RelieveSteps{Builder: pl.Builder}.StartUnlessUp("master-2"), false
		s.Guards, s.Verify = nil, func(context.Context, *engine.Exec) error { return nil }
		s.Do = func(context.Context, *engine.Exec) error { restarted = true; return nil }
		plan, err := engine.NewPlan("relieve", "nova-test", "lab", "", time.Now()).Title(msg.Raw("t")).Stage("s", msg.Raw("s"), s).Build()
		testkit.Must(t, err)
		run, err := engine.Start(t.Context(), engine.Options{Plan: plan, Dir: t.TempDir()})
		testkit.Must(t, err)
		if r := run.Wait(); r.Err != nil || !restarted {
			t.Errorf("restarted: %t: %v", restarted, r.Err)
		}
	})
}
