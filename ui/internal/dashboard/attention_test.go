package dashboard

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/monitor"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/theme"
)

func TestLocalSnapshotIsNotCountedAsOneOnTheNodes(t *testing.T) {
	now := time.Date(2026, 1, 31, 3, 0, 0, 0, time.UTC)
	save := func(node string, age time.Duration) etcdops.Copy {
		return etcdops.Copy{Copy: etcddb.Copy{Node: node, Kind: etcddb.Snapshot, Condition: etcddb.Whole, Keys: 1, Modified: now.Add(-age)}}
	}
	for age, wantLocal := range map[time.Duration]bool{time.Minute: true, 2 * time.Hour: false} {
		f := etcdops.Facts{Copies: etcdops.CopiesFacts{List: []etcdops.Copy{save("master-1", time.Hour), save(etcdops.LocalNode, age)}}}
		if s, taken := findNewestSnapshot(f.Snapshots()); (s.Node == etcdops.LocalNode) != wantLocal || !taken.Equal(now.Add(-min(age, time.Hour))) {
			t.Errorf("with a local snapshot %v old, the newest is of %v, on %s", age, taken, s.Node)
		}
	}
}

func TestAttentionShowsThePotentialLoss(t *testing.T) {
	v := View{Renderer: Renderer{Painter: widget.Painter{Kit: overlay.Kit{T: theme.New(false, false), P: text.New("en")}}}, Confirmed: true}
	v.Verdict.PotentialLoss = etcdops.PotentialLoss{
		DatabasesLost: etcdops.LossEstimate{Source: etcdops.LossSourceUnknown},
		DisksLost:     etcdops.LossEstimate{Source: etcdops.LossSourceArchive, Seconds: new(int64(600))},
		Warnings:      []msg.Msg{msg.M("archive.stopped", "time", "03:00", "dir", "/backup")},
	}
	v.Warnings = v.Verdict.PotentialLoss.Warnings // They reach the screen as risks.
	got := strings.Join(v.ListAttention(200), "\n")
	for _, want := range []string{
		"? If all members' databases became corrupt now, the data loss would be unknown: no usable backup was found\n",
		"· If all nodes' disks failed now, a restore from the WAL archive would lose the last 10m", "novatui backup --follow /backup",
	} {
		if !strings.Contains(got, want) {
			t.Errorf("no %q in\n%s", want, got)
		}
	}
}

func TestWritesAtRiskAgeWithTheSnapshot(t *testing.T) {
	v := View{Renderer: Renderer{Painter: widget.Painter{Kit: overlay.Kit{T: theme.New(false, false), P: text.New("en")}}}, Confirmed: true}
	v.Verdict.PotentialLoss.DisksLost = etcdops.LossEstimate{Source: etcdops.LossSourceSnapshot, Seconds: new(int64(14))}
	v.Now = v.Facts.CollectedAt.Add(54 * time.Second)
	if got := v.ListAttention(200); !slices.Contains(got, "· If all nodes' disks failed now, a restore could lose the writes of the last 68s") {
		t.Errorf("got %q", got)
	}
}

func TestFreshSnapshotHasItsOwnAgeAndNoWritesAtRisk(t *testing.T) {
	saved := time.Date(2027, 1, 5, 16, 2, 50, 0, time.UTC)
	s := nodeops.Snapshot{Path: "/b/etcd_snapshot_lab_2027-01-05_160250.db", Modified: saved, AsOf: saved.Add(-16 * time.Second)}
	if got := dateTaking(s); !got.Equal(saved) {
		t.Errorf("got %v, want %v", got, saved)
	}
	v := View{Renderer: Renderer{Painter: widget.Painter{Kit: overlay.Kit{T: theme.New(false, false), P: text.New("en")}}}, Confirmed: true}
	v.Verdict.PotentialLoss.DisksLost = etcdops.LossEstimate{Source: etcdops.LossSourceSnapshot, Seconds: new(int64(1)), Revision: 449}
	v.Now, v.Monitor = v.Facts.CollectedAt.Add(14*time.Second), &monitor.Monitor{}
	for revision, want := range map[int64]string{449: "would lose nothing: no writes since the snapshot", 450: "could lose the writes of the last 15s"} {
		v.Facts.Nodes = []nodeops.NodeFacts{{Endpoint: nodeops.EndpointFacts{Healthy: true, Revision: revision}}}
		if got := v.ListAttention(200); !slices.Contains(got, "· If all nodes' disks failed now, a restore "+want) {
			t.Errorf("at revision %d, got %q", revision, got)
		}
	}
}
