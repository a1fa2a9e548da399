package engine

import (
	"encoding/json"
	"fmt"
	"reflect"
	"runtime/debug"
	"slices"
	"sync"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
)

// People upgrade in the middle of trouble, and hand a run over to a colleague who has another version. So
// any version goes on with a run that an earlier one began, by the plan that it makes itself of the facts
// which the run keeps. What was done is known by the IDs of the steps, which no version changes, and every
// other step asks reality before it acts.

// goOnWith compares the plan that a run was begun with and the one that this version makes of it. It
// returns the steps still to be done that this version does in another way. The error is for a run that
// has begun a step which this version does not have: nobody would know then what is left to do.
func (r *Run) goOnWith(stored Plan) (other []msg.Msg, err error) {
	if stored.Hash == r.plan.Hash {
		return nil, nil
	}
	for _, id := range Changing(stored, r.state) {
		if _, step := r.plan.Step(id); step == nil {
			return nil, r.otherVersion(stored)
		}
	}
	before, err := stepSums(stored)
	if err != nil {
		return nil, err
	}
	now, err := stepSums(r.plan)
	if err != nil {
		return nil, err
	}
	for _, stage := range r.plan.Stages {
		for _, step := range stage.Steps {
			if before[step.ID] != now[step.ID] && !r.state.Step(step.ID).Status.Finished() {
				other = append(other, msg.M("engine.step-named", "title", step.Title))
			}
		}
	}
	r.plan.Hash = stored.Hash // by which its journal, and the copies on the nodes, know it
	return other, nil
}

// noteVersion journals which steps this version does in another way than the one that began the run.
func (r *Run) noteVersion(began string, other []msg.Msg) {
	if len(other) > 0 {
		_, _ = r.recorder.emit(Event{Type: Warning, Text: msg.M("engine.newer-version", "began", began, "now", r.version, "steps", other)})
	}
}

// stepSums is what each step of a plan does, by its ID. Its checks and the texts of our scripts are left
// out: they change with nearly every version, and the newer one does the same thing better.
func stepSums(p Plan) (map[string]string, error) {
	h, err := hashedOf(p)
	if err != nil {
		return nil, err
	}
	sums := map[string]string{}
	for _, stage := range h.Stages {
		for _, step := range stage.Steps {
			dropScriptTexts(step.Commands)
			step.Checks = nil
			b, err := json.Marshal(step)
			if err != nil {
				return nil, fmt.Errorf("comparing step %s: %w", step.ID, err)
			}
			sums[step.ID] = string(b)
		}
	}
	return sums, nil
}

// dropScriptTexts blanks the text of each script in place; hashedCommands has copied Argv.
func dropScriptTexts(commands []hashedCommand) {
	for _, c := range commands {
		if len(c.Argv) > 3 && c.Argv[0] == "/bin/sh" && c.Argv[1] == "-c" {
			c.Argv[2] = ""
		}
	}
}

// moduleVersion returns the tag or commit that Go recorded when it built this program.
var moduleVersion = sync.OnceValue(func() string {
	if info, ok := debug.ReadBuildInfo(); ok {
		return info.Main.Version
	}
	return ""
})

// IsOfThisVersion reports whether this version of novatui has made the plan.
func (p Plan) IsOfThisVersion() bool { return p.MadeBy == moduleVersion() }

// change is what a step does to the nodes, without what a version is free to choose: script texts, checks,
// commands that only read, and time limits.
type change struct {
	stage, step, node string
	effect            remote.Effect
	commands          []hashedCommand
}

func listChanges(h hashed) []change {
	var changes []change
	for _, stage := range h.Stages {
		for _, step := range stage.Steps {
			if step.Effect == remote.Read {
				continue
			}
			commands := slices.DeleteFunc(step.Commands, func(c hashedCommand) bool { return c.Effect == remote.Read })
			dropScriptTexts(commands)
			for i := range commands {
				commands[i].Timeout, commands[i].Detach = 0, false
			}
			changes = append(changes, change{stage.ID, step.ID, step.Node, step.Effect, commands})
		}
	}
	return changes
}

// CompareChanges names the steps in which a saved plan and the plan of this version change the nodes differently:
// by other commands or arguments, on other nodes, or in another order. It returns none if both mean the same.
func CompareChanges(saved, now Plan) ([]msg.Msg, error) {
	a, err := hashedOf(saved)
	if err != nil {
		return nil, err
	}
	b, err := hashedOf(now)
	if err != nil {
		return nil, err
	}
	var names []msg.Msg
	if !reflect.DeepEqual(a.Input, b.Input) { // A later version knows options that this one would drop.
		names = append(names, msg.M("saved-plan.options"))
	}
	for _, id := range differingSteps(listChanges(a), listChanges(b)) {
		title := msg.Raw(remote.OneLine(id)) // The catalogue may lack the title of a step that this version lacks.
		if _, step := now.Step(id); step != nil {
			title = step.Title
		}
		names = append(names, msg.M("engine.step-named", "title", title))
	}
	return names, nil
}

// differingSteps returns the IDs of the changes that only one list has, or else that of the first one out of order.
func differingSteps(a, b []change) []string {
	var ids []string
	for _, c := range slices.Concat(b, a) {
		same := func(other change) bool { return reflect.DeepEqual(c, other) }
		if (!slices.ContainsFunc(a, same) || !slices.ContainsFunc(b, same)) && !slices.Contains(ids, c.step) {
			ids = append(ids, c.step)
		}
	}
	if len(ids) > 0 {
		return ids
	}
	for i := range min(len(a), len(b)) {
		if a[i].step != b[i].step {
			return []string{b[i].step}
		}
	}
	return nil
}

// otherVersion refuses a run of another version that this one cannot go on with.
func (r *Run) otherVersion(stored Plan) error {
	id := "engine.other-version"
	switch {
	case stored.Undoes != "": // nobody takes back a rollback
		id = "engine.other-version-back"
	case CanUndo(stored, r.state) != nil:
		id = "engine.other-version-past"
	}
	return fmt.Errorf("%w: %w", ErrPlanStale, msg.Error{Msg: msg.M(id,
		"run", r.id, "began", r.state.Version, "now", r.version)})
}
