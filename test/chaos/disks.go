package chaos

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/test/suite"
)

// Disks are what is on the disks right after some were put back.
type Disks struct {
	At time.Time // zero: none was put back
	// Values are the digests of all values that a key has on any disk.
	Values map[string]bool
}

// kept are the writes of which a disk still knows. The others are lost by the disks and by nobody
// else: it is as if they had not been acknowledged.
func (d Disks) kept(writes []write) []write {
	kept := slices.Clone(writes)
	for i, w := range kept {
		kept[i].acked = w.acked && (w.sent.After(d.At) || d.Values[digest([]byte(w.value))])
	}
	return kept
}

// hit are the nodes that a fault of several hits.
func (f Fault) hit(nodes []string) []string {
	var names []string
	for i := range f.Nodes {
		names = append(names, nodes[(f.Node+i)%len(nodes)])
	}
	return names
}

// disksBack puts disks back, and takes note of what is left.
func (x *run) disksBack(ctx context.Context, f Fault) error {
	nodes := f.hit(x.World.Nodes())
	disks, err := x.World.DisksBack(ctx, nodes, f.Lasts)
	if err != nil {
		return err
	}
	x.Log("%v are as they were %v ago", nodes, f.Lasts)
	x.mu.Lock()
	defer x.mu.Unlock()
	x.disks = disks
	// Their files are others now, and raft may replace them by what the leader has.
	x.relics = slices.DeleteFunc(x.relics, func(r relic) bool { return slices.Contains(nodes, r.node) })
	return nil
}

func (x *run) wentBack() Disks {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.disks
}

// brokeSince waits for disks that are about to be put back and for an aftershock, and reports whether that was after a
// moment: then what was repaired until there need not be so any more.
func (x *run) brokeSince(t time.Time) bool {
	if !slices.ContainsFunc(x.s.Faults, func(f Fault) bool { return f.Kind == DisksBack || f.Kind == Aftershock }) {
		return false
	}
	x.world.Wait()
	return x.wentBack().At.After(t) || x.shakenAt().After(t)
}

// bySight plans what the screen recommends, and types the phrases that it names. Nobody could say
// beforehand what is right once disks went back.
func (o *operator) bySight(ctx context.Context, plan string) (a suite.Answer, planned bool) {
	a = o.call(ctx, "diagnose")
	args := suite.Recommended(a.Stdout)
	if args == nil {
		return a, false
	}
	a, o.typed = suite.Typing(append(args, "--out", plan), func(args ...string) suite.Answer { return o.call(ctx, args...) })
	return a, true
}

// unsaid judges promise F: what is gone, although a disk still had it, was named by some run before
// it was set aside.
func (x *run) unsaid(gone string) {
	said, err := x.lossSaid()
	if err != nil {
		x.breaks("F: %v", err)
	}
	if said {
		x.Log("it was said before: %s", gone)
		return
	}
	x.breaks("F: newer data were set aside, and nobody was told: %s", gone)
}

// lossSaid reports whether a run had the phrase typed for the guard that names newer data, or tells of
// a loss in its report.
func (x *run) lossSaid() (bool, error) {
	states, err := filepath.Glob(filepath.Join(x.Dir, "*", runsBelow))
	if err != nil {
		return false, err
	}
	for _, dir := range states {
		runs, err := journals(strings.TrimSuffix(dir, "/"+runsBelow))
		if err != nil {
			return false, err
		}
		for _, j := range runs {
			if j.tellsOfLoss() {
				return true, nil
			}
		}
	}
	return false, nil
}

func (j journal) tellsOfLoss() bool {
	if slices.ContainsFunc(j.events, func(e Event) bool { return e.Approval.Overrides[suite.GuardNewer] != "" }) {
		return true
	}
	var r struct {
		Loss struct {
			Summary json.RawMessage
			Details []json.RawMessage
		}
	}
	b, err := os.ReadFile(filepath.Join(j.dir, "report.json"))
	return err == nil && json.Unmarshal(b, &r) == nil && len(r.Loss.Summary)+len(r.Loss.Details) > 0
}
