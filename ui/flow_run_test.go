package ui

import (
	"errors"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/screens"
)

// TestAnswerNeverBecomesCommands: whoever types "yes" where a y was enough has not asked to stop the run.
func TestAnswerNeverBecomesCommands(t *testing.T) {
	d := drive(t, "en", "one-down", 80, 24, nil)
	d.toReview()
	plan := d.f.plan2()
	for i := range plan.Stages {
		for j := range plan.Stages[i].Steps {
			plan.Stages[i].Steps[j].Effect = remote.Change
		}
	}
	d.m.s.Screens.Push(screens.NewReview(d.m.s, plan, backend.PlanRequest{}))
	d.press("enter", "y", "e", "s", "x")
	d.pass(overlay.Grace)
	d.shows("RUNNING", "p pause")
	d.hides("Stop the run?", "Abort the run?")
	d.press("s")
	d.shows("Stop the run?")
}

// TestPauseStopAbort drives the run's controls.
func TestPauseStopAbort(t *testing.T) {
	d := drive(t, "en", "one-down", 80, 24, nil)
	d.toExecute()
	d.shows("RUNNING", "1/7")
	d.press("p")
	d.shows("Pausing after this step")
	d.pass(5 * time.Second)
	d.shows("Paused before: Stop etcd2")
	d.pass(time.Minute)
	d.shows("Paused before")
	d.press("p")
	d.pass(time.Second)
	d.hides("Paused")
	d.press("s", "enter") // the safe choice is to let it go on
	d.pass(10 * time.Millisecond)
	if d.f.started.stopping {
		t.Fatal("enter alone stopped the run")
	}
	d.press("s", "down", "enter")
	d.pass(5 * time.Second)
	d.shows("on request", "Nothing more will run", "novatui resume")
	d.hides("RUNNING", "STOPPING", "read-only")

	d = drive(t, "en", "one-down", 80, 24, nil)
	d.toExecute().press("x", "enter")
	d.press("x", "3")
	d.shows("Really abort?")
	d.press("enter")
	d.pass(10 * time.Millisecond)
	if d.f.started.over {
		t.Fatal("aborted without the second yes")
	}
	d.press("x", "3", "2")
	d.pass(time.Second)
	d.shows("Nothing more will run")
}

// TestQuitAsks only in a drill or during a run, which it leaves at a boundary.
func TestQuitAsks(t *testing.T) {
	d := drive(t, "en", "one-down", 80, 24, nil)
	d.toExecute()
	d.update(tea.QuitMsg{})
	d.press("esc", "ctrl+c", "esc", "q", "enter")
	if d.quit {
		t.Fatal("left a running run")
	}
	d.press("esc", "q", "2")
	if d.quit {
		t.Fatal("did not wait for the boundary")
	}
	d.pass(5 * time.Second)
	if !d.quit || !d.f.started.over {
		t.Fatalf("did not leave at the boundary: quit %v", d.quit)
	}

	d = drive(t, "en", "one-down", 80, 24, nil)
	if d.toDiagnose().press("q"); !d.quit {
		t.Fatal("did not leave at once without a run")
	}

	d = drive(t, "en", "one-down", 80, 24, drill)
	d.toDiagnose().press("q", "esc")
	if d.quit {
		t.Fatal("left a drill although esc was pressed")
	}
	d.press("q", "enter")
	if !d.quit {
		t.Fatal("did not leave the drill")
	}
}

// TestFailedStep: what failed, where, what is known, and the ways on.
func TestFailedStep(t *testing.T) {
	d := drive(t, "en", "one-down", 80, 24, func(f *fake) { f.ending = "failed" })
	d.toExecute().pass(15 * time.Second)
	d.shows("step 3 of 7", "Rejoin the member failed on master-1", "Nothing more will run", "2 of 7 actions", "Diagnose again", "Resume the run", "unhealthy cluster")
	d.hides("RUNNING", "STOPPING", "read-only")
	d.press("down", "enter")
	d.pass(15 * time.Second)
	d.shows("etcd is healthy")

	d = drive(t, "en", "one-down", 80, 24, func(f *fake) { f.ending = "unknown" })
	d.toExecute().pass(15 * time.Second)
	d.shows("the outcome of Rejoin the member on master-1 is unknown", "Unknown: Rejoin the member (master-1)")
	d.press("enter")
	d.shows("1 Cluster")
}

// TestUnfinishedRunIsOffered on the first screen.
func TestUnfinishedRunIsOffered(t *testing.T) {
	d := drive(t, "en", "one-down", 80, 24, unfinished)
	d.pass(2 * time.Second)
	d.shows("Unfinished run on this cluster", "8m ago")
	d.press("enter", "enter")
	if d.f.runs != 0 {
		t.Fatal("resumed without a yes")
	}
	d.press("y")
	d.pass(15 * time.Second)
	d.shows("etcd is healthy")

	d = drive(t, "en", "one-down", 80, 24, unfinished)
	d.pass(time.Second)
	d.press("down", "enter")
	d.shows("1 Cluster")
}

// TestRestartThatDidNotHelp: a restart that has failed leaves nothing half done, so that
// what the diagnosis recommends by now comes first.
func TestRestartThatDidNotHelp(t *testing.T) {
	d := drive(t, "en", "one-down", 80, 24, func(f *fake) {
		unfinished(f)
		f.unfinished[0].Procedure, f.unfinished[0].Title = "restart", f.say("Restart etcd2", "Перезапустить etcd2")
	})
	d.pass(2 * time.Second)
	d.press("enter") // Another fix is due, so the diagnosis comes before the resume.
	d.pass(time.Second)
	d.shows("1 Cluster", "Restart etcd2: already tried, did not help", "› Rejoin member", "★ recommended")
	d.press("enter")
	d.shows("PLAN", "Rejoin etcd2 on master-2")
}

// TestHealthyWithAnUnfinishedRun: nobody is sent back into a run that is not needed.
func TestHealthyWithAnUnfinishedRun(t *testing.T) {
	d := drive(t, "en", "healthy", 80, 24, unfinished)
	d.pass(2 * time.Second)
	d.press("down", "enter")
	d.pass(time.Second)
	d.shows("1 Cluster", "but the cluster is", "novatui resume 20261103-135500-rejoin-1")
	d.hides("the unfinished run")
}

// TestHealthyWithAHalfDoneRun: every member is up, and what the run has left is seen: it is gone on
// with, and taken back only as long as that can be.
func TestHealthyWithAHalfDoneRun(t *testing.T) {
	for _, undoable := range []bool{false, true} {
		d := drive(t, "en", "healthy", 80, 24, func(f *fake) {
			unfinished(f)
			f.learning, f.unfinished[0].Undoable = "master-2", undoable
		})
		d.pass(2 * time.Second)
		d.press("down", "enter")
		d.pass(time.Second)
		d.shows("1 Cluster", "Recommended: resume", "the unfinished run")
		d.hides("but the cluster is")
		if undoable {
			d.shows("or roll back")
		} else {
			d.hides("roll back")
		}
	}
}

// TestTheQuestionIsAboutTheChoice: whoever looks at the cluster first and then goes on
// with the run is asked below the choice that the question is about.
func TestTheQuestionIsAboutTheChoice(t *testing.T) {
	d := drive(t, "en", "one-down", 80, 24, unfinished)
	d.pass(time.Second)
	d.press("down", "enter")
	d.pass(time.Second)
	d.press("enter", "enter")
	d.shows("› Resume the run", "Resume the unfinished run?")
}

// TestRollbackIsOffered beside resume, on the first screen and after a stop: its
// plan is reviewed and typed for like any other.
func TestRollbackIsOffered(t *testing.T) {
	d := drive(t, "en", "one-down", 80, 24, unfinished)
	d.pass(time.Second)
	d.press("down", "down")
	d.shows("› Roll back the run")
	d.press("enter")
	d.pass(time.Second)
	d.shows("PLAN", "Roll back run 20261103-135500-rejoin-1", "It returns to the state before the run")
	if r := d.f.planned[len(d.f.planned)-1]; r.Procedure != nodeops.ProcedureRollback || r.Run != "20261103-135500-rejoin-1" || d.f.runs != 0 {
		t.Fatalf("planned %+v, %d runs", r, d.f.runs)
	}
	d.press("enter")
	d.write("nova-prod")
	d.press("enter")
	d.pass(time.Second)
	if d.f.runs != 1 || d.f.approvals[0].Confirm != "nova-prod" {
		t.Fatalf("%d runs, %+v", d.f.runs, d.f.approvals)
	}
	d.shows("RUNNING")

	d = drive(t, "en", "one-down", 80, 24, func(f *fake) { f.ending = "failed" })
	d.toExecute().pass(15 * time.Second)
	d.press("down", "down")
	d.shows("Roll back the run")
	d.press("enter")
	d.pass(time.Second)
	d.shows("PLAN", "Roll back run")
}

// TestLooksAgainByItself: every ten seconds, also after a look that failed,
// and never twice at once; what is old says how old it is.
func TestLooksAgainByItself(t *testing.T) {
	d := drive(t, "en", "one-down", 80, 24, nil)
	d.toDiagnose().shows("One of three members is down")
	looks := d.f.looks
	d.f.collectErr = errors.New("all connections are gone")
	d.pass(25 * time.Second)
	if n := d.f.looks - looks; n != 2 {
		t.Errorf("looked %d times in 25 s", n)
	}
	d.shows("As of 2", "all connections are gone", "One of three members is down")
	d.f.collectErr = nil
	d.f.cured = true
	d.press("a")
	d.shows("HEALTHY 3/3 healthy")
	d.hides("As of")
}

// TestStaleJudgementIsForgotten: after a run the old diagnosis is gone until
// the cluster was looked at again.
func TestStaleJudgementIsForgotten(t *testing.T) {
	d := drive(t, "en", "one-down", 80, 24, nil)
	d.toExecute().pass(15 * time.Second)
	d.f.hold = "screens.FactsCollected"
	d.press("esc")
	d.shows("1 Cluster", "Checking 3 nodes")
	d.hides("is down", "Rejoin member", "corrupt database")
}

// TestUnreachableNode can be retried, and gone on without.
func TestUnreachableNode(t *testing.T) {
	d := drive(t, "en", "unreachable", 80, 24, nil)
	d.pass(time.Second)
	d.shows("2 of 3 nodes are connected", "master-3 (172.31.100.106) is not responding", "i/o timeout")
	delete(d.f.connectErr, "master-3")
	d.press("a")
	d.shows("1 Cluster")

	d = drive(t, "en", "unreachable", 80, 24, nil)
	d.press("enter")
	d.pass(time.Second)
	d.shows("1 Cluster", "? unreachable")
}

func TestEnterWhileTheReportIsWrittenOpensIt(t *testing.T) {
	d := drive(t, "en", "one-down", 80, 24, func(f *fake) { f.hold = "screens.reported" })
	d.toExecute().pass(5 * time.Minute)
	d.press("enter").shows("Writing the report")
	d.update(d.held)
	if _, opened := d.m.s.Screens.Top().(*screens.Report); !opened {
		t.Errorf("the key was lost:\n%s", d.screen())
	}
}
