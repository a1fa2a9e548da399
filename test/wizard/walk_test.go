// Package wizard_test operates the wizard in a terminal, and compares its screens with the lab.
package wizard_test

import (
	"context"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/novatui/novatui/app/practice/lab"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
)

const (
	// screenLimit bounds the wait for a screen, which may be the end of a run.
	screenLimit = 3 * time.Minute
	// lagLimit is how long a screen may lag behind the lab. A diagnosis waits for members that do not respond.
	lagLimit = 20 * time.Second
	// minStepsToQuit is the length from which a run seldom ends before the keys that quit it arrive.
	minStepsToQuit = 6
)

// unrepaired are the faults for which the wizard recommends no fix of its own.
var unrepaired = []string{"dead-node", "old-backup"}

// rolledBack are the faults whose fix replaces the cluster, and so must offer a rollback.
var rolledBack = []string{"lose-quorum", "lose-all", "disks-back", "old-database", "empty-cluster", "torn-backup", "lose-databases"}

func TestScreensAgreeWithTheLab(t *testing.T) {
	labtest.OnlyMore(t)
	t.Setenv("PATH", strings.TrimPrefix(os.Getenv("NOVATUI_TEST_KUBERNETES")+":"+os.Getenv("PATH"), ":"))
	program, remove, err := labtest.Program()
	testkit.Must(t, err)
	t.Cleanup(func() { testkit.Must(t, remove()) })
	var cases []labtest.Case
	for _, fault := range lab.Faults() {
		if labtest.Full() || fault.Name == "lose-quorum" {
			cases = append(cases, labtest.Case{Name: fault.Name, Run: func(t *testing.T) {
				w := newWalk(t, program, fault)
				if w.walk(fault.Name); w.hasMissedQuit {
					t.Skip("the screens agree, but the run has ended before the quit, so no resume was judged")
				}
			}})
		}
	}
	labtest.RunCases(t, cases)
}

// walk is an operator in front of the wizard. Every screen that it reads is judged.
type walk struct {
	terminal
	command []string
	truth   *atomic.Pointer[truth]
	// falseSince has the claims that the lab contradicts now.
	falseSince map[string]time.Time
	// restedAt is when the run was first seen paused or ended, and atRest has the truths since then.
	restedAt time.Time
	atRest   []*truth
	// hasMissedQuit means that a long run has ended before the keys that quit it arrived.
	hasMissedQuit bool
}

func newWalk(t *testing.T, program string, fault lab.FaultInfo) *walk {
	t.Helper()
	if fault.Name == "disk-full" && (os.Geteuid() != 0 || runtime.GOOS != "linux") {
		t.Skip("only root on Linux can give a node a small disk")
	}
	options := lab.Options{Dir: filepath.Join(t.TempDir(), "lab"), Program: program, OwnedByCaller: true}
	for _, name := range fault.Programs {
		if _, err := exec.LookPath(name); err != nil {
			t.Skipf("needs Kubernetes in NOVATUI_TEST_KUBERNETES or PATH: %v", err)
		}
		options.Platform, options.Nodes = "kubeadm", 1
	}
	l, err := lab.Up(t.Context(), options)
	testkit.Must(t, err)
	t.Cleanup(func() { testkit.Must(t, l.Down(context.WithoutCancel(t.Context()))) })
	term, newest := newTerminal(t), watchLab(t, l)
	testkit.Must(t, l.Break(t.Context(), fault.Name))
	return &walk{terminal: term, command: []string{program, "--cluster", l.ClusterFile()}, truth: newest, falseSince: map[string]time.Time{}}
}

// The patterns by which the screens are told apart.
const (
	diagnosisScreen = `─ Fix|─ Needs attention`
	resultScreen    = `enter report +esc back`
	quitScreen      = `Exit status`
)

func (w *walk) walk(fault string) {
	w.start(w.command...)
	if strings.Contains(w.waitFor(diagnosisScreen+`|You can continue without`), "You can continue without") {
		w.press("Enter")
	}
	w.requireAgreement("the diagnosis", diagnosisScreen)
	if slices.Contains(unrepaired, fault) {
		return
	}
	w.planRecommendedFix()
	w.confirmPlan()
	if w.quitHalfway() {
		w.start(w.command...)
		w.requireAgreement("the offer to resume", `Resume the run;`)
		if strings.Contains(w.readScreen(), "› Diagnose first") {
			w.press("Down")
		}
		w.press("Enter")
		w.waitFor(`y: resume the run`)
		w.press("y")
		w.followRun("the repair")
	} else {
		w.start(w.command...)
		w.requireAgreement("the diagnosis after the repair", diagnosisScreen)
	}
	if !w.planRollback() { // The other fixes have a point of no return, or a rollback would only stop a healthy member.
		if slices.Contains(rolledBack, fault) {
			w.t.Errorf("no rollback is offered:\n%s", w.readScreen())
		}
		return
	}
	if question := w.confirmPlan(); fault == "lose-quorum" && !strings.Contains(question, "etcd1 will not respond") {
		w.t.Errorf("the confirmation does not warn that the survivor will not respond: %s", question)
	}
	w.followRun("the rollback")
	if screen := w.readScreen(); strings.Contains(screen, "to take effect") {
		w.t.Errorf("the wizard waits for the effect of a rollback:\n%s", screen)
	}
}

// readJudged returns the screen, and fails the test if it has contradicted the lab for longer than a lag explains.
func (w *walk) readJudged() string {
	w.t.Helper()
	screen, now := w.readScreen(), w.truth.Load()
	claims := now.listFalseClaims(screen)
	w.trackRest(screen, now)
	maps.DeleteFunc(w.falseSince, func(claim string, _ time.Time) bool { return !slices.Contains(claims, claim) })
	for _, claim := range claims {
		if since, known := w.falseSince[claim]; !known {
			w.falseSince[claim] = time.Now()
		} else if time.Since(since) > lagLimit || isRefuted(claim, screen, since, w.atRest) {
			w.t.Fatalf("false for %s: %q\n%s\nThe lab:\n%s", time.Since(since), claim, screen, now)
		}
	}
	return screen
}

var runAtRest = regexp.MustCompile(`Paused before|` + resultScreen + `|> REPORT|Resume the run;|` + quitScreen)

// trackRest collects the truths that are taken while the screen shows a run that is paused or has ended.
func (w *walk) trackRest(screen string, now *truth) {
	switch {
	case !runAtRest.MatchString(screen):
		w.restedAt, w.atRest = time.Time{}, nil
	case w.restedAt.IsZero():
		w.restedAt = time.Now()
	case now.askedAt.After(w.restedAt) && !slices.Contains(w.atRest, now):
		w.atRest = append(w.atRest, now)
	}
}

// waitFor returns the first screen that matches a pattern.
func (w *walk) waitFor(pattern string) (screen string) {
	w.t.Helper()
	wanted := regexp.MustCompile(pattern)
	testkit.WaitFor(w.t, screenLimit, pattern, func() error {
		screen = w.readJudged()
		return testkit.Expect(wanted.MatchString(screen), "the terminal shows\n%s", screen)
	})
	return screen
}

// requireAgreement waits for a screen, and then until a later look at the lab confirms all that it says. It has to state
// each member, unless it has no table of them.
func (w *walk) requireAgreement(name, pattern string) (screen string) {
	w.t.Helper()
	w.waitFor(pattern)
	shownAt := time.Now()
	testkit.WaitFor(w.t, 2*lagLimit, name+" to agree with the lab", func() error {
		screen = w.readJudged()
		now, rows := w.truth.Load(), listRows(screen)
		isComplete := (len(rows) >= len(now.Nodes) || !hasMembers.MatchString(screen)) && !isChecking.MatchString(screen)
		return testkit.Expect(now.askedAt.After(shownAt) && isComplete && len(now.listFalseClaims(screen)) == 0,
			"false: %q\n%s\nThe lab:\n%s", now.listFalseClaims(screen), screen, now)
	})
	w.t.Logf("%s:\n%s", name, screen)
	return screen
}

var (
	hasMembers = regexp.MustCompile(`NODE +(MEMBER|STATE|ETCD)|─ Needs attention`)
	isChecking = regexp.MustCompile(`master-\d +◌ checking|The state of etcd is unknown`)
)

func (w *walk) planRecommendedFix() {
	if !strings.Contains(w.waitFor(`★ recommended|─ Needs attention`), "★ recommended") {
		w.press("f")
		w.waitFor(`★ recommended`)
	}
	w.press("Enter")
	if !strings.Contains(w.waitFor(`> PLAN >|(?s)Snapshots? .*enter plan`), "> PLAN >") {
		w.press("Enter")
	}
}

var phrase = regexp.MustCompile(`type: ([a-z-]+ nova-lab)`)

// confirmPlan types whatever the plan asks for, and returns the question's words.
func (w *walk) confirmPlan() string {
	w.requireAgreement("the plan", `enter confirm`)
	w.press("Enter")
	screen := w.requireAgreement("the confirmation", `─ Confirm ─`)
	screen = strings.Join(strings.Fields(strings.ReplaceAll(screen[strings.Index(screen, "─ Confirm ─"):], "│", " ")), " ")
	if !strings.Contains(screen, "enter accept") {
		w.press("y")
		return screen
	}
	for _, found := range phrase.FindAllStringSubmatch(screen, -1) {
		w.press(found[1], "Enter")
	}
	if strings.Contains(screen, "cluster name") {
		w.press("nova-lab", "Enter")
	}
	return screen
}

var runStep = regexp.MustCompile(`step (\d+)/(\d+)`)

// quitHalfway quits the wizard in the middle of its run, and reports whether that has left something to resume.
func (w *walk) quitHalfway() bool {
	w.waitFor(`> RUN >`)
	var at, steps int
	testkit.WaitFor(w.t, screenLimit, "half of the run", func() error {
		screen := w.readJudged()
		if found := runStep.FindStringSubmatch(screen); found != nil {
			at, _ = strconv.Atoi(found[1])
			steps, _ = strconv.Atoi(found[2])
		}
		return testkit.Expect(at > 0 && at >= steps/2, "the terminal shows\n%s", screen)
	})
	w.press("q")
	if screen := w.requireAgreement(fmt.Sprintf("the quit at step %d of %d", at, steps), `Paused before|`+resultScreen+`|`+quitScreen); strings.Contains(screen, "Run in progress") {
		w.press("Down", "Enter")
	} else if !strings.Contains(screen, quitScreen) {
		w.press("q")
	}
	isUnfinished := strings.Contains(w.requireAgreement("the last words", quitScreen), "novatui resume")
	w.hasMissedQuit = !isUnfinished && steps >= minStepsToQuit
	return isUnfinished
}

// followRun goes from a run that has begun through its result and its report to the next diagnosis.
func (w *walk) followRun(name string) {
	w.requireAgreement("the result of "+name, `(?s)(DONE|DEGRADED|LOST|REPLACED|DOWN|BRAIN|VERIFIED|BACK)   .*`+resultScreen+`|enter choose +esc back to`)
	if screen := w.readScreen(); strings.Contains(screen, "enter choose") {
		w.t.Fatalf("%s has stopped:\n%s", name, screen)
	}
	w.press("Enter")
	w.requireAgreement("the report of "+name, `> REPORT`)
	w.press("Escape")
	w.requireAgreement("the diagnosis after "+name, diagnosisScreen)
}

// planRollback asks for the rollback of the newest run, and reports whether there is one to confirm.
func (w *walk) planRollback() bool {
	w.press("4")
	if !strings.Contains(w.requireAgreement("the history", `─ Runs, 1 of`), "U roll back") {
		return false
	}
	w.press("U")
	return strings.Contains(w.requireAgreement("the rollback", `enter confirm|enter why blocked|was not rolled back`), "enter confirm")
}
