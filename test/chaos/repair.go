package chaos

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/test/suite"
)

// Exit statuses of the contract (docs/reference/scripting.md), and -1: by a signal.
const (
	exitDone        = 0
	exitFailed      = 1 // nothing known to have changed
	exitUsage       = 2 // also: there is no run to resume
	exitRefused     = 3 // nothing changed
	exitStopped     = 4
	exitLocked      = 5
	exitUnknown     = 6
	exitInterrupted = 130
	exitKilled      = -1
)

// operator is somebody who goes by the exit statuses.
type operator struct {
	*run
	resume                 bool // a run was interrupted, so status says what is next
	refused, waits, locked int
	typed                  []string // the phrases for the plan at hand, as flags
	// screen is the last status, and futile how many of the commands that it has named have failed in a row.
	screen string
	futile int
}

// execute strikes an apply and a resume with the scenario's faults, and runs any other command undisturbed.
func (o *operator) execute(ctx context.Context, args []string) Answer {
	if args[0] == "apply" || args[0] == "resume" {
		return o.try(ctx, args)
	}
	return o.follow(ctx, args)
}

// checkProof looks at the cluster right after novatui has called it healthy.
func (x *run) checkProof(ctx context.Context) {
	x.result.Outcome = "proved"
	if seen, err := x.atOnce(ctx); err != nil {
		x.breaks("E: novatui said proved, and %v (%+v)", err, seen.members)
	}
}

// repair does what an operator does until novatui says that the cluster is
// proved healthy or that there is nothing to repair. It tells when; never when
// it did not.
func (x *run) repair(ctx context.Context) time.Time {
	o := &operator{run: x}
	for x.result.Tries-o.locked < mostTries && ctx.Err() == nil {
		if x.s.Patient {
			x.world.Wait()
		}
		began := time.Now()
		args, isPrinted, end := o.next(ctx)
		if end && x.brokeSince(began) {
			continue
		}
		if end {
			return time.Now()
		}
		if args == nil {
			if o.waits++; o.waits > 40 {
				x.breaks("the end: for 40 looks there was no command:\n%s", o.screen)
				return time.Time{}
			}
			after(time.Second, ctx.Done())
			continue
		}
		a := o.execute(ctx, args)
		if isPrinted && !o.checkProgress(a, began) {
			return time.Time{}
		}
		if a.Exit == exitDone && args[0] != "repair" && !o.isAsDamaged() {
			o.resume = false // It has mended one fault, and there may be another.
			continue
		}
		if a.Exit == exitDone {
			x.checkProof(ctx)
			if x.brokeSince(began) {
				o.resume = false
				continue
			}
			return a.Ended
		}
		if !o.learn(ctx, a) {
			return time.Time{}
		}
	}
	x.breaks("the end: not repaired after %d tries, exits %v", x.result.Tries, x.result.Exits)
	return time.Time{}
}

// isAsDamaged reports whether the cluster has had no other fault than the one of which the right repair is known.
func (x *run) isAsDamaged() bool { return x.shakenAt().IsZero() && x.s.Damage.Extra != Isolated }

// next is what to call now; nothing when there is no plan. Once a try has failed, it is what status prints. end: the
// cluster is healthy.
func (o *operator) next(ctx context.Context) (args []string, isPrinted, end bool) {
	if o.resume || !o.isAsDamaged() && o.result.Tries > 0 {
		if args = o.askStatus(ctx); args != nil {
			return args, true, false
		}
		if _, err := healthy(ctx, o.World, o.clients); err != nil || strings.Contains(o.screen, "Repair in progress") {
			return nil, false, false
		}
	}
	plan, end := o.begin(ctx)
	if end {
		o.result.Outcome = cmp.Or(o.result.Outcome, "healthy")
		return nil, false, true
	}
	if plan == "" {
		return nil, false, false
	}
	args = append([]string{"apply", plan, "--confirm", o.World.Cluster()}, o.typed...)
	if o.locked > 0 && o.seats > 0 {
		args = append(args, "--take-over") // as it says itself
	}
	return args, false, false
}

// learn draws the conclusions from an exit status; false: there are none.
func (o *operator) learn(ctx context.Context, a Answer) bool {
	switch a.Exit {
	case exitStopped, exitUnknown, exitInterrupted, exitKilled:
		o.resume, o.refused = true, 0
	case exitLocked:
		if o.locked++; o.locked > 20 {
			o.breaks("the end: locked for ever, exits %v", o.result.Exits)
			return false
		}
		after(3*time.Second, ctx.Done())
	case exitUsage:
		if !o.resume {
			o.breaks("E: exit 2: %s", oneLine(a.Stderr))
			return false
		}
		o.resume = false // it never began
	case exitFailed, exitRefused:
		o.world.Wait() // what the operator cannot mend mends itself
		if o.refused++; o.refused > 2 {
			o.resume = false
		}
		after(time.Second, ctx.Done())
	default:
		o.breaks("E: exit %d is not in the contract: %s", a.Exit, oneLine(a.Stderr))
		return false
	}
	return true
}

// atOnce looks at the cluster right after novatui said that it is healthy. When
// a node was hurt meanwhile it may be wrong already.
func (x *run) atOnce(ctx context.Context) (outside, error) {
	o, err := healthy(ctx, x.World, x.clients)
	if err != nil && x.strikes.nodeHurtSince(time.Now().Add(-settleLimit)) {
		x.Log("healthy no more, after a fault of a node: %v", err)
		return o, nil
	}
	return o, err
}

// begin diagnoses and plans. end: the cluster is healthy, there is nothing to
// do. No plan and no end: not now.
func (o *operator) begin(ctx context.Context) (plan string, end bool) {
	a := o.call(ctx, "diagnose", "-o", "json")
	var d suite.Diagnosis
	if a.Exit != 0 || json.Unmarshal(a.Stdout, &d) != nil {
		o.Log("diagnose: exit %d: %s", a.Exit, oneLine(a.Stderr))
		return "", false
	}
	var said struct{ Recommended struct{ Why string } }
	_ = json.Unmarshal(a.Stdout, &said) // It was parsed above.
	o.Log("%s: %s on %v: %s", d.State, d.Recommended.Procedure, d.Recommended.Nodes, said.Recommended.Why)
	plan = filepath.Join(o.Dir, fmt.Sprintf("plan-%d.json", o.result.Tries))
	before := fingerprint(o.World)
	planned := false
	if o.typed = nil; o.wentBack().At.IsZero() && o.s.Damage.Fault != loseDatabases && o.isAsDamaged() {
		a, planned = o.asExpected(ctx, d, plan)
	} else {
		a, planned = o.bySight(ctx, plan)
	}
	if !planned {
		return "", d.State == "healthy"
	}
	if a.Exit != 0 {
		o.Log("planning %s: exit %d: %s", d.Recommended.Procedure, a.Exit, oneLine(a.Stderr))
		if diff := differences(before, fingerprint(o.World)); a.Exit == exitRefused && len(diff) > 0 && !o.strikes.nodeHurtSince(time.Now().Add(-settleLimit)) {
			o.breaks("E: the plan was refused, and %v", diff)
		}
		return "", false
	}
	p, err := ReadPlan(plan)
	if err != nil {
		o.breaks("%v", err)
		return "", false
	}
	o.strikes.aim(plan, p)
	return plan, false
}

// asExpected plans what is recommended for a damage of which one knows what is right. Not planned:
// it is nothing that moves the cluster on.
func (o *operator) asExpected(ctx context.Context, d suite.Diagnosis, plan string) (a suite.Answer, planned bool) {
	procedure := d.Recommended.Procedure
	args := []string{"plan", procedure}
	switch procedure {
	case "restart", "rejoin":
		args = append(args, "--node", strings.Join(d.Recommended.Nodes, ","))
	case "restore", "rebuild":
		archive, _, err := o.World.Snapshot(ctx)
		if err != nil {
			o.breaks("the snapshot: %v", err)
			return a, false
		}
		args = append(args, "--snapshot", archive)
	case "salvage":
	default:
		return a, false
	}
	if !o.want.exact && (procedure == "restore" || procedure == "salvage" || procedure == "rebuild") {
		o.breaks("E: %s was recommended for %s", procedure, o.s.Damage.Name)
	}
	return o.call(ctx, append(args, "--out", plan)...), true
}

// call runs novatui for something that only reads.
func (x *run) call(ctx context.Context, args ...string) suite.Answer {
	ctx, cancel := context.WithTimeout(ctx, suite.Limit)
	defer cancel()
	a, err := Watch(x.World.Command(ctx, x.state, nil, args...), nil)
	if err != nil {
		x.Log("%v: %v", args, err)
	}
	if ctx.Err() != nil {
		x.breaks("E: %v took more than %v", args, suite.Limit)
	}
	return suite.Answer{Exit: a.Exit, Stdout: a.Stdout, Stderr: a.Stderr}
}

// try runs apply or resume while the faults strike, and checks promises D and E
// when it has ended.
func (x *run) try(ctx context.Context, args []string) Answer {
	x.result.Tries++
	settled := true
	if n := len(x.result.Exits); n > 0 {
		settled = !slices.Contains([]int{exitKilled, exitUnknown, exitInterrupted}, x.result.Exits[n-1])
	}
	limited, cancel := context.WithTimeout(ctx, tryLimit)
	defer cancel()
	before := fingerprint(x.World)
	c := x.World.Command(limited, x.state, x.strikes.environment(), append(args, "-o", "json")...)
	x.strikes.beginTry(limited)
	a, err := Watch(c, x.strikes.on)
	torn := x.strikes.endTry(a)
	if err != nil {
		x.breaks("running novatui: %v", err)
	}
	x.result.Exits = append(x.result.Exits, a.Exit)
	x.Log("%s: exit %d after %.1f s %s", args[0], a.Exit, a.Ended.Sub(a.Began).Seconds(), oneLine(a.Stderr))
	switch {
	case ctx.Err() != nil:
		return a
	case limited.Err() != nil:
		x.breaks("E: %s took more than %v", args[0], tryLimit)
	case strings.Contains(string(a.Stderr), "panic:") || strings.Contains(string(a.Stderr), "fatal error:"):
		x.breaks("E: %s: %s", args[0], oneLine(a.Stderr))
	}
	switch a.Exit {
	case exitFailed, exitUsage, exitRefused, exitLocked:
		// What a novatui that died or was aborted had sent goes on by itself.
		if diff := differences(before, fingerprint(x.World)); len(diff) > 0 && settled && !x.strikes.nodeHurtSince(a.Began) {
			x.breaks("E: %s ended with %d, and %v", args[0], a.Exit, diff)
		}
	}
	x.journalHolds(ctx, a, torn)
	return a
}

// journalHolds checks promise D after a try.
func (x *run) journalHolds(ctx context.Context, a Answer, torn bool) {
	runs, err := journals(x.state)
	if err != nil {
		x.breaks("D: %v", err)
	}
	if len(runs) == 0 {
		return
	}
	j := runs[len(runs)-1]
	for _, b := range claimsHold(ctx, x.World, j, x.clients, torn, x.begunByOthers(j)) {
		x.breaks("%s", b)
	}
	if j = findTriedRun(a, runs); !torn && !exitMatchesJournal(a, j, x.strikes.nodeHurtSince(j.events[0].Time)) {
		x.breaks("D: exit %d, and that the journal says done is %v", a.Exit, j.cutAt(a.Ended).saysDone())
	}
}

// findTriedRun returns the newest run that was written to during a try, or else the newest. A second operator on the same
// machine may have begun and finished a later one, and the try then only closes the first.
func findTriedRun(a Answer, runs []journal) journal {
	for _, j := range slices.Backward(runs) {
		if len(j.cutAt(a.Ended).events) > len(j.cutAt(a.Began).events) {
			return j
		}
	}
	return runs[len(runs)-1]
}

// exitMatchesJournal compares a try's exit status with the journal as it was when the try ended: a second operator may
// have finished the run since. nodeHurt means that a fault has struck a node since the run began.
func exitMatchesJournal(a Answer, j journal, nodeHurt bool) bool {
	isDone := j.cutAt(a.Ended).saysDone()
	switch a.Exit {
	case exitDone:
		return isDone
	case exitKilled, exitUsage: // Killed after its last event, it is done all the same, and there is nothing to resume.
		return true
	case exitFailed: // A resume that only writes the missing report fails if the cluster has broken again.
		return !isDone || nodeHurt && j.cutAt(a.Began).saysDone()
	default:
		return !isDone
	}
}

// begunByOthers are the steps that other runs of the same plan have begun, from this
// machine or another one: two operators may apply one plan, one after the other.
func (x *run) begunByOthers(own journal) map[string]bool {
	all := map[string]bool{}
	states, _ := filepath.Glob(filepath.Join(x.Dir, "*", runsBelow))
	for _, dir := range states {
		runs, err := journals(strings.TrimSuffix(dir, "/"+runsBelow))
		if err != nil {
			continue // it is judged where it is read for its own sake
		}
		for _, j := range runs {
			if j.dir != own.dir && j.plan.Tag == own.plan.Tag {
				maps.Copy(all, j.begun())
			}
		}
	}
	return all
}

// oneLine is the end of what a command printed; a data race is told from its
// beginning, where it says who wrote and who read.
func oneLine(b []byte) string {
	text := strings.Join(strings.Fields(string(b)), " ")
	if i := strings.Index(text, "WARNING: DATA RACE"); i >= 0 {
		return text[i:min(len(text), i+2000)]
	}
	if len(text) > 400 {
		text = "…" + text[len(text)-400:]
	}
	return text
}
