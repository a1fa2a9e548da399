package ui

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/app/readiness"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/risk"
	"github.com/novatui/novatui/ui/screens"
)

// fakeClusters are cluster files with what a look at each would find.
type fakeClusters struct {
	entries []backend.Entry
	found   []backend.Glance
	looks   []int
}

func (f *fakeClusters) Entries() []backend.Entry { return f.entries }

func (f *fakeClusters) Look(_ context.Context, i int) backend.Glance {
	f.looks = append(f.looks, i)
	return f.found[i]
}

func someClusters() *fakeClusters {
	f := &fakeClusters{}
	add := func(name, environment string, nodes int, g backend.Glance) {
		e := backend.Entry{File: "/home/ops/.config/novatui/clusters/" + name + ".yaml"}
		e.Name, e.Environment, e.Nodes = name, environment, nil
		for i := range nodes {
			e.Nodes = append(e.Nodes, backend.NodeInfo{Name: fmt.Sprintf("master-%d", i+1)})
		}
		g.Cluster, g.At = name, epoch
		f.entries, f.found = append(f.entries, e), append(f.found, g)
	}
	const day = 24 * time.Hour
	ready := readiness.Summary{
		State: readiness.Working, Headline: msg.M("diagnosis.head.healthy", "n", 3, "healthy", 3, "needed", 2),
		Quorum: etcdops.Quorum{Voters: 3, Healthy: 3, Needed: 2, Holds: true}, QuotaPercent: new(int64(12)), CertsExpire: epoch.Add(300 * day),
		Loss: etcdops.PotentialLoss{
			DisksLost: etcdops.LossEstimate{Seconds: new(int64(21))}, BackedUp: epoch.Add(-6 * time.Hour),
			Rehearsal: etcdops.Rehearsal{At: epoch.Add(-2 * day), Took: 12000, Restores: true},
		},
	}
	atRisk := ready
	atRisk.QuotaPercent, atRisk.CertsExpire, atRisk.Risks = new(int64(90)), epoch.Add(5*day), risk.List{
		risk.New(risk.Certificate, msg.M("threat.cert", "node", "master-2", "path", "/etc/etcd/peer.pem", "date", "2026-11-08"), "master-2").DueAt(epoch.Add(5 * day)),
		risk.New(risk.Quota, msg.M("threat.quota", "node", "master-1", "percent", 90), "master-1"),
	}
	lost := msg.M("diagnosis.head.quorum-lost", "healthy", 2, "voters", 5, "needed", 3)
	add("nova-lab", "lab", 3, backend.Glance{Summary: ready})
	add("nova-prod", "production", 5, backend.Glance{Summary: readiness.Summary{State: readiness.Down, Headline: lost, Risks: risk.List{risk.New(risk.Fault, lost)}}})
	add("nova-stage", "staging", 3, backend.Glance{Summary: readiness.NewUnchecked("", msg.M("clusters.login"), epoch), Login: true})
	add("old-prod", "production", 3, backend.Glance{Summary: readiness.NewUnchecked("", msg.M("clusters.unreachable"), epoch)})
	add("payments", "production", 3, backend.Glance{Summary: atRisk})
	f.entries = append(f.entries, backend.Entry{File: "/home/ops/.config/novatui/clusters/wrong.yaml", Problem: "wrong.yaml:3: Unknown key \"nme\" in an entry of nodes. Did you mean \"name\"?"})
	f.found = append(f.found, backend.Glance{})
	return f
}

// driveList is drive for the list of clusters.
func driveList(t testing.TB, lang string, c backend.Clusters, hold string) *driver {
	d := &driver{t: t, now: epoch, f: &fake{hold: hold}}
	return d.begin(newList(c, -1, look{lang: lang, colour: true}, d.world()), 80, 24)
}

// TestGoldenClusterList: the list in both languages and all sizes.
func TestGoldenClusterList(t *testing.T) {
	for _, lang := range []string{"en", "ru"} {
		var b strings.Builder
		for _, s := range sizes {
			d := driveList(t, lang, someClusters(), "")
			d.pass(7 * time.Second)
			d.press("down", "down", "down")
			d.update(tea.WindowSizeMsg{Width: s.w, Height: s.h})
			view := d.m.render()
			checkFits(t, view, s.w, s.h)
			b.WriteString(trimmed(view) + "\n")
		}
		d := driveList(t, lang, someClusters(), "")
		d.press("down")
		b.WriteString(trimmed(d.m.render()) + "\n")
		d = driveList(t, lang, someClusters(), "screens.glance")
		b.WriteString(trimmed(d.m.render()) + "\n")
		compare(t, filepath.Join("testdata", "clusters."+lang+".txt"), b.String())
	}
}

// TestChooseCluster: enter opens the chosen one, the filter narrows the list, a bad file is
// explained, and each is looked at again when it is a minute old.
func TestChooseCluster(t *testing.T) {
	f := someClusters()
	d := driveList(t, "en", f, "")
	if len(f.looks) != 5 {
		t.Errorf("looked at %v", f.looks)
	}
	d.pass(59 * time.Second)
	d.shows("59s ago")
	if len(f.looks) != 5 {
		t.Errorf("looked again too early: %v", f.looks)
	}
	d.pass(3 * time.Second)
	if len(f.looks) != 10 {
		t.Errorf("not looked at again: %v", f.looks)
	}
	d.press("up", "enter")
	d.shows("Cluster file errors", `Did you mean "name"?`)
	d.press("esc", "/")
	d.write("prod")
	d.shows("nova-prod", "old-prod")
	d.hides("nova-lab") // although its folder is called novatui
	d.press("enter", "down", "enter")
	if !d.quit || d.m.chosen != 3 {
		t.Errorf("quit %t, chosen %d", d.quit, d.m.chosen)
	}
	if d = driveList(t, "en", f, ""); d.m.chosen >= 0 {
		t.Error("chosen by itself")
	}
	d.press("q")
	if !d.quit || d.m.chosen >= 0 {
		t.Errorf("leaving chooses %d", d.m.chosen)
	}
}

// TestBackToTheList: esc on the first screen of the wizard leads back, where there is a list.
func TestBackToTheList(t *testing.T) {
	d := drive(t, "en", "unreachable", 80, 24, nil)
	d.pass(time.Second)
	d.press("esc")
	if d.quit {
		t.Fatal("left without a list")
	}
	d.m.s.Listed = true
	d.press("esc")
	if !d.quit || !d.m.back {
		t.Errorf("quit %t, back %t", d.quit, d.m.back)
	}
}

// TestListBegins: with a cluster that can be opened, and afterwards with
// the one that was.
func TestListBegins(t *testing.T) {
	f := someClusters()
	last := len(f.entries) - 1 // its file is wrong
	f.entries[0], f.entries[last] = f.entries[last], f.entries[0]
	for at, want := range map[int]int{-1: 1, 2: 2} {
		m := newList(f, at, look{lang: "en"}, world{
			now: time.Now, do: func(func(context.Context) tea.Msg) tea.Cmd { return nil },
			after: func(time.Duration, func(time.Time) tea.Msg) tea.Cmd { return nil },
		})
		m.Init()
		m.Update(tea.WindowSizeMsg{Width: 80, Height: 24})
		_, cmd := m.Update(tea.KeyPressMsg{Code: tea.KeyEnter})
		if cmd == nil {
			t.Fatalf("%d: enter does nothing", at)
		}
		if got, ok := cmd().(screens.Chosen); !ok || got.Index != want {
			t.Errorf("begins with %+v, want %d", got, want)
		}
	}
}
