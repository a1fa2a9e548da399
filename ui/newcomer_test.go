package ui

import (
	"errors"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/screens"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/report"
)

// TestCoachLeadsBack: whoever strays from what is recommended is led back, and
// not on into a restore.
func TestCoachLeadsBack(t *testing.T) {
	d := drive(t, "en", "one-down", 80, 24, drill)
	d.toDiagnose().press("down", "down")
	d.showsRow("› Restore snapshot", "▲ not recommended")
	d.shows("Drill: the recommended fix is Rejoin member, not this one. Press ↑ to select it.")
	d.f.scenario = "healthy"
	d.press("a", "home")
	d.shows("HEALTHY 3/3 healthy", "Drill: the cluster is healthy again")
}

// TestCursorStaysOnItsProcedure: fresh facts change the order of the ways to
// act, and enter must plan the one that was read.
func TestCursorStaysOnItsProcedure(t *testing.T) {
	d := drive(t, "en", "one-down", 120, 36, nil)
	d.toDiagnose()
	d.showsRow("› Rejoin member", "★ recommended")
	d.press("down", "up")
	d.f.scenario = "quorum-lost"
	d.press("a")
	d.showsRow("Restore snapshot", "★ recommended")
	d.showsRow("› Rejoin member", "✗ blocked")
}

// TestCursorFollowsTheRecommendation until the operator moves it.
func TestCursorFollowsTheRecommendation(t *testing.T) {
	d := drive(t, "en", "one-down", 80, 24, nil)
	d.toDiagnose()
	d.f.scenario = "quorum-lost"
	d.press("a")
	d.showsRow("› Restore snapshot", "★ recommended")
}

// TestSilentHostIsLookedForOutside: nobody gets into a machine that gives no sign of life, so the
// way to it is told, and nothing is claimed of its data.
func TestSilentHostIsLookedForOutside(t *testing.T) {
	d := drive(t, "en", "unreachable", 100, 40, nil)
	d.toDiagnose().press("enter")
	d.pass(time.Second)
	d.press("r")
	d.shows("Check the node's console")
	d.hides("No procedure will help")
}

// TestCoachKnowsWhoIsGone: the machine of a drill never comes back, and whoever is told to mend it
// waits for ever.
func TestCoachKnowsWhoIsGone(t *testing.T) {
	d := drive(t, "en", "unreachable", 80, 24, drill)
	d.toDiagnose().press("enter")
	d.pass(time.Second)
	facts, verdict, assessed, err := d.f.Collect(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	assessed = append(assessed, workflows.Assessed{Procedure: nodeops.ProcedureRemove, Nodes: []string{"master-3"}, Verdict: workflows.Confirm,
		Gone: []string{"master-3"}, Guards: []engine.Finding{{ID: "gone:master-3", Result: engine.Block, Override: "master-3 is gone"}}})
	d.update(screens.FactsCollected{Facts: facts, Verdict: verdict, Assessed: assessed})
	d.shows("Use ↑ and ↓ to select: Remove members.")
	d.press("down")
	d.shows("› Remove members", "Press enter to see the plan.")
}

// TestHealthyMemberWithCause: e shows the evidence of the chosen row, and must not open that of a
// member of which there is nothing to say.
func TestHealthyMemberWithCause(t *testing.T) {
	d := drive(t, "en", "healthy", 80, 24, nil)
	d.toDiagnose()
	facts, verdict, assessed, err := d.f.Collect(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	verdict.Causes = []etcdops.Cause{{ID: "clock-skew", Node: "master-2", Confidence: etcdops.Certain, Title: msg.M("diagnosis.clock-skew.title")}}
	d.update(screens.FactsCollected{Facts: facts, Verdict: verdict, Assessed: assessed})
	d.shows("› master-2")
}

// TestFailingIsNotStarting: a member that systemd starts again after each end
// must not look as if waiting helped.
func TestFailingIsNotStarting(t *testing.T) {
	d := drive(t, "en", "one-down", 80, 24, nil)
	d.toDiagnose()
	facts, verdict, assessed, err := d.f.Collect(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	verdict.Members[1].State = nodeops.StateStarting
	for restarts, want := range map[int]string{0: "master-2 ◌ starting", 14: "master-2 ✗ crash loop"} {
		facts.Nodes[1].Service.State, facts.Nodes[1].Service.Restarts = nodeops.ServiceStarting, restarts
		d.update(screens.FactsCollected{Facts: facts, Verdict: verdict, Assessed: assessed})
		d.shows(want)
	}
}

// TestLookAgain: it shows at once that it looks, and what was changed in the cluster file counts.
func TestLookAgain(t *testing.T) {
	d := drive(t, "en", "one-down", 80, 24, nil)
	d.toDiagnose()
	d.f.hold = "screens.FactsCollected"
	d.update(key("a"))
	d.shows("Refreshing…")
	d = drive(t, "en", "one-down", 80, 24, nil)
	d.toDiagnose()
	d.f.unusable = errors.New("line 3: no such key")
	d.press("a")
	d.shows("is now invalid: line 3")
	d.f.unusable, d.f.changed = nil, true
	d.press("a")
	if !d.m.reread || !d.m.leaving {
		t.Error("the changed file is not read again")
	}
}

// TestFlashMakesWay: what the footer says for a moment covers the keys, so the
// next key takes it away, and so does the end of the run that it is about.
func TestFlashMakesWay(t *testing.T) {
	d := drive(t, "en", "one-down", 80, 24, nil)
	d.toReview().press("w")
	d.shows("Saved: ")
	d.press("down")
	d.hides("Saved: ")
	d.shows("enter confirm")
	d.press("enter")
	d.write("nova-prod")
	d.press("enter")
	d.pass(overlay.Grace)
	d.press("s", "down", "enter")
	d.pass(6 * time.Second)
	d.shows("Stopped on request,", "enter choose")
	d.hides("Stopping", "STOPPING", "interrupted")
}

// TestStoppedRunIsGoneOnWith: what a run leaves half way looks like a fault of
// its own. The diagnosis must not recommend a cure for it, but the run.
func TestStoppedRunIsGoneOnWith(t *testing.T) {
	d := drive(t, "en", "one-down", 80, 24, drill)
	d.toExecute()
	unfinished(d.f)
	d.press("s", "down", "enter")
	d.pass(6 * time.Second)
	d.shows("Stopped on request", "Press enter to diagnose again")
	d.press("enter")
	d.shows("Recommended: resume or roll back the unfinished run", "Press enter to resume it.")
	d.hides("Rejoin member", "★ recommended")
	d.press("enter", "enter", "y")
	d.shows("RUNNING")
	d.f.unfinished = nil
	d.pass(20 * time.Second)
	d.press("a")
	d.hides("unfinished")
}

// TestNoSentenceIsCutInSilence: a sheet over a long first sentence leaves its
// beginning with an ellipsis.
func TestNoSentenceIsCutInSilence(t *testing.T) {
	d := drive(t, "en", "one-down", 60, 24, nil)
	d.toDiagnose().press("g")
	first := strings.TrimSpace(strings.Split(d.screen(), "\n")[2])
	if !strings.HasPrefix(first, "One of three members is down.") || !strings.HasSuffix(first, "…") {
		t.Errorf("the first line is %q", first)
	}
}

// TestWhatWasLostIsRead: the loss stands below the first line of the report, and
// the commands for later stand there in full.
func TestWhatWasLostIsRead(t *testing.T) {
	d := drive(t, "en", "one-down", 80, 24, nil)
	long := "rm -rf -- /var/lib/" + strings.Repeat("x", 70) + "/end"
	d.m.s.Screens.Push(screens.NewReport(d.m.s, report.Summary{
		Proved: true, Headline: msg.Raw("Verified healthy."), Loss: loseAtMost(msg.Raw("What was written since noon is lost.")),
		Cleanup: []report.Cleanup{{Node: "master-1", Line: long}},
	}, "1"))
	if lines := strings.Split(d.screen(), "\n"); !strings.Contains(lines[3], "Data loss") || !strings.Contains(lines[4], "since noon is lost") {
		t.Errorf("the headline is followed by %q", lines[3:5])
	}
	if all := strings.Join(strings.Fields(d.screen()), ""); !strings.Contains(all, strings.Repeat("x", 70)) && !strings.Contains(all, "/end") {
		t.Errorf("the command is cut:\n%s", d.screen())
	}
}

// TestTermsGiveWayToStages: where there is little room the terms of a plan are
// cut with a mark, the stages stay in view, and the confirmation says all.
func TestTermsGiveWayToStages(t *testing.T) {
	d := drive(t, "en", "quorum-lost", 60, 24, drill)
	d.toReview()
	plan := d.f.plan(backend.PlanRequest{Procedure: nodeops.ProcedureRestore})
	plan.Kept = msg.Raw(strings.Repeat("Everything is kept. ", 8))
	d.m.s.Screens.Push(screens.NewReview(d.m.s, plan, backend.PlanRequest{}))
	d.shows("All writes after", "enter shows losses and terms", "1 Take a safety snapshot", "3 Rejoin the member")
	d.press("end")
	d.shows("from here, rollback loses new writes")
	d.press("enter")
	d.shows("unless deleted.", strings.TrimSpace(strings.Repeat("Everything is kept. ", 8)))
}

// TestConfirmationHidesNothing: where the screen is too small for all that is at stake, it has pages.
func TestConfirmationHidesNothing(t *testing.T) {
	d := drive(t, "en", "one-down", 60, 20, nil)
	d.toDiagnose().press("down", "down", "enter", "enter", "enter")
	d.shows("205 changes", "Page 1 of 2", "(1 of 2)")
	d.hides("Nothing is deleted")
	d.press("pgdown").shows("Nothing is deleted", "Page 2 of 2")
	d.write("restore anyway")
	d.press("enter").shows("(2 of 2)", "nova-prod")
}

// TestScoreIsProvisionalUntilGraded: the trainee does not wait for the grade on an empty screen.
func TestScoreIsProvisionalUntilGraded(t *testing.T) {
	d := drive(t, "en", "one-down", 80, 24, func(f *fake) { blind(f); f.hold = "screens.gradedDrill" })
	d.toGrade().shows("Provisional", "cause: correct", "Debrief")
	d = drive(t, "en", "one-down", 80, 24, blind)
	d.toGrade().shows("Passed: 100 of 100")
	d.hides("Provisional")
	d.press("m").shows("half of a page", "esc close")
}

func TestHelpOpensOnTheFirstScreenOfADrill(t *testing.T) {
	d := drive(t, "en", "one-down", 80, 24, blind)
	d.press("?").shows("On every screen")
	d.press("esc").shows("Inspect the cluster", "? help")
}

func TestHelpExplainsFixAndChecks(t *testing.T) {
	drive(t, "en", "healthy", 80, 24, nil).toDiagnose().press("?").shows("f fix: list the repairs", "g checks: list what is verified")
}

func TestTabsKeepTheirNamesOnASmallScreen(t *testing.T) {
	d, _ := openSnapshots(t, "ru", "healthy")
	d.update(tea.WindowSizeMsg{Width: 80, Height: 24})
	d.shows("1 Кластер 2 Снапшоты 3 Место")
}
