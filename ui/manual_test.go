package ui

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"

	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/screens"
)

// openSteps returns the wizard on the first step of the restore.
func openSteps(t *testing.T, lang string) (*driver, *manualFake) {
	t.Helper()
	d, f := openManual(t, lang)
	d.press("enter", "enter")
	f.probe(nil)
	return d, f
}

// TestGoldenManualRepair follows one restore, and compares each of its screens at all sizes.
func TestGoldenManualRepair(t *testing.T) {
	for _, lang := range []string{"en", "ru"} {
		d, f := openManual(t, lang)
		check := func(name string) {
			var b strings.Builder
			for _, s := range sizes {
				d.update(tea.WindowSizeMsg{Width: s.w, Height: s.h})
				view := d.m.render()
				checkFits(t, view, s.w, s.h)
				fmt.Fprintf(&b, "=== %dx%d\n%s\n", s.w, s.h, trimmed(view))
			}
			compare(t, filepath.Join("testdata", "manual-"+name+"."+lang+".txt"), b.String())
		}
		check("fixes")
		d.press("enter")
		check("preflight")
		d.press("enter")
		f.probe(stopServer, 1, 2)
		d.press("enter")
		check("steps")
		f.restoreSeed()
		f.probe(serveCluster("master-2"), 2)
		check("second-cluster")
		f.probe(stopServer, 2)
		f.joinOthers()
		check("result")
	}
}

func TestBlockedManualPlanShowsNoCommands(t *testing.T) {
	d, f := openManual(t, "en")
	f.block = f.finding("token-fits", "block", "the token does not fit the snapshot", "")
	d.press("enter").shows("Blocked, so no commands", "the token does not fit")
	d.press("enter", "esc", "!", "y").hides("systemctl", "Data loss")
	if d.m.s.Manual != nil || len(f.shells) > 0 {
		t.Error("the repair has begun")
	}
	f.block.ID = ""
	d.press("a").shows("have changed")
	d.press("enter").shows("systemctl disable --now")
}

func TestManualPlanAsksForItsPhrase(t *testing.T) {
	d, f := openManual(t, "en")
	f.block = f.restoreBlock()
	d.press("enter", "enter").shows("type: restore anyway", "All writes after 11:03")
	d.write("yes")
	d.press("enter").hides("systemctl")
	d.press("backspace", "backspace", "backspace").write("restore anyway")
	d.press("enter").shows("systemctl disable --now")
}

func TestOldChecksAreRepeatedBeforeCommandsAreShown(t *testing.T) {
	d, f := openManual(t, "en")
	d.press("enter").pass(31 * time.Second)
	f.block = f.finding("token-fits", "block", "the token does not fit the snapshot", "")
	d.press("enter").shows("the token does not fit")
	d.hides("systemctl")
}

func TestStepIsTickedOnlyWhenObserved(t *testing.T) {
	d, f := openSteps(t, "en")
	if d.m.render(); d.m.chooseMouseMode() != tea.MouseModeNone {
		t.Error("the commands cannot be selected with the mouse")
	}
	d.press("!", "y", "enter").shows("0/11 observed", "Step 1 on master-1")
	f.probe(stopServer, 1)
	f.probe(loseNode, 3)
	d.showsRow("✓  1 master-1", "observed")
	d.showsRow("→  2 master-2", "next")
	d.showsRow("?  3 master-3", "unknown")
	d.shows("Step 1 on master-1", "Do not repeat it")
	d.press("enter", "down", "down").shows("Step 4 on master-1", "step 2 comes first")
}

// TestEffectDuringAShellIsKept reports probes without a tick, as while a shell has the terminal.
func TestEffectDuringAShellIsKept(t *testing.T) {
	d, f := openSteps(t, "en")
	d.press("down", "!")
	if s := f.shells[0]; s.Node != "master-2" || !strings.HasSuffix(s.Banner, "\n"+f.writeBook().Steps[1].Commands[0]) {
		t.Errorf("the shell is on %q, below:\n%s", s.Node, s.Banner)
	}
	f.change(stopServer, 2)
	f.change(func(n *nodeops.NodeFacts) { *n = f.facts().Nodes[1] }, 2)
	d.pass(time.Second)
	d.showsRow("› ✓  2 master-2", "observed")
}

func TestSecondClusterIsReportedIntoTheShell(t *testing.T) {
	d, f := openSteps(t, "en")
	f.restoreSeed()
	d.press("enter", "!")
	f.change(serveCluster("master-3"), 3)
	ctx, stop := context.WithTimeout(t.Context(), time.Minute)
	var alerts []string
	f.shells[0].Watch(ctx, func(alert string) {
		if alerts = append(alerts, ansi.Strip(alert)); len(alerts) == 1 {
			f.change(serveCluster("master-2"), 2)
		} else {
			stop()
		}
	})
	stop()
	if len(alerts) != 2 || !strings.Contains(alerts[0], "SECOND CLUSTER on master-3") || !strings.Contains(alerts[1], "SECOND CLUSTER on master-2") ||
		!strings.Contains(alerts[0], "systemctl disable --now k3s.service") {
		t.Errorf("alerts: %q, want one for each node, with the command", alerts)
	}
}

func TestSecondClusterInterruptsAnyScreen(t *testing.T) {
	d, f := openSteps(t, "en")
	f.restoreSeed()
	d.press("esc")
	f.probe(serveCluster("master-3"), 3)
	d.requireBand("SECOND CLUSTER on master-3")
	d.shows("systemctl disable --now k3s.service")
	d.pass(overlay.Grace)
	if d.press("esc", "enter", "!"); f.shells[0].Node != "master-3" {
		t.Errorf("the shell is on %q, want the node to stop", f.shells[0].Node)
	}
	f.probe(loseNode, 3)
	d.requireBand("SECOND CLUSTER on master-3")
	f.probe(func(n *nodeops.NodeFacts) { stopServer(n); n.Reachable = true }, 3)
	d.hides("SECOND CLUSTER")
}

func TestLeavingKeepsTheManualRepair(t *testing.T) {
	d, f := openSteps(t, "en")
	f.probe(stopServer, 1)
	d.press("down", "esc")
	f.probe(stopServer, 2)
	d.shows("A manual repair is in progress", "2 of 11")
	d.hides("Restart members")
	d.press("enter").shows("2/11 observed", "Step 2 on master-2")
	d.press("q").shows("half-repaired cluster", "runbook-restore-1103.txt")
	d.press("esc")
	if d.update(screens.Leave{Reread: true}); d.quit || !strings.Contains(f.saved[0], "--cluster-reset") {
		t.Errorf("quit: %v; saved: %q", d.quit, f.saved)
	}
	plan, err := f.PlanAgain(t.Context(), d.f.plan2(), nil)
	if err != nil {
		t.Fatal(err)
	}
	d.press("esc").update(screens.ShowManualPlan{From: d.m.s.Screens.Top(), Plan: plan})
	d.shows("This plan starts from the half-repaired cluster")
	d.press("esc", "x", "down", "enter").shows("Restart members")
}

func TestResultNamesWhatWasNotVerified(t *testing.T) {
	d, f := openSteps(t, "en")
	f.probe(renameData, 1)
	f.joinOthers()
	d.shows("DONE", "Steps not verified: no. 1, 2, 3", "✓ 14:03:05 one healthy cluster", "Not done yet: 1 follow-up step")
	d.hides("no etcd runs")
	if d.press("esc"); d.m.s.Manual != nil {
		t.Error("the finished repair is still open")
	}
}

func TestCommandsAreShownInFullOrNotAtAll(t *testing.T) {
	d, _ := openSteps(t, "en")
	d.update(tea.WindowSizeMsg{Width: 80, Height: 18})
	d.press("down", "down", "down").hides("uname", "mv -T")
	d.press("z").shows("uname", "mv -T", "echo FAILED")
}

func TestNoDefragmentationIsOfferedOnADistribution(t *testing.T) {
	d, f := openManual(t, "en")
	d.press("D", "3", "D").hides("D defrag")
	if d.shows("Database"); len(f.planned) > 0 {
		t.Errorf("planned %+v", f.planned)
	}
}
