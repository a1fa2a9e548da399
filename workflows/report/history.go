package report

import (
	"errors"
	"io/fs"
	"path/filepath"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

// Turn is a moment at which a run did not simply go on: a failure, a stop, a resume, its closing or its rollback.
type Turn struct {
	Time time.Time `json:"time"`
	Text msg.Msg   `json:"text"`
}

// listTurns returns the turns that a run's own journal has. The timeline shows only the last attempt at each step.
func listTurns(plan workflows.Opened, state engine.State) (turns []Turn) {
	var stopped time.Time
	for _, b := range state.Breaks {
		var text msg.Msg
		switch b.Type {
		case engine.StepFailed:
			title := msg.Raw(b.Step)
			if _, step := plan.Step(b.Step); step != nil {
				title = step.Title
			}
			text = msg.M("report.turn.failed", "step", title, "why", b.Why)
		case engine.RunResumed:
			text = msg.M("report.turn.resumed", "after", duration(max(b.Time.Sub(stopped), 0)))
		case engine.RunOvertaken:
			text = msg.M("report.turn.closed", "why", b.Why)
		default:
			if stopped, text = b.Time, msg.M("report.turn.died"); b.Outcome != "" {
				text = msg.M("cmd.run.outcome." + string(b.Outcome))
			}
		}
		turns = append(turns, Turn{Time: b.Time, Text: text})
	}
	return turns
}

// Update adds what has happened to a run since its report was written: that it was closed or rolled back. Its advice to
// resume it is void then.
func (r *Report) Update(runsDir string, plan workflows.Opened, state engine.State) {
	r.History = listTurns(plan, state)
	var end msg.Msg
	if !state.Overtaken.Zero() {
		end = msg.M("report.todo.closed", "why", state.Overtaken)
	}
	rollbacks := engine.SelectRuns(runsDir, func(id string, _ engine.Event) bool { return engine.IsRunOf(id, string(nodeops.ProcedureRollback)) })
	for _, by := range slices.Backward(rollbacks) {
		if by.Undoes != state.Run || !by.Begun {
			continue
		}
		isDone := by.Outcome == engine.OutcomeDone
		r.History = append(r.History, Turn{Time: by.Started, Text: msg.M("report.turn.rolled-back", "by", by.ID, "done", isDone)})
		end = msg.M("report.todo.rolled-back", "by", by.ID)
	}
	if !end.Zero() {
		r.Summary.Todo, r.Summary.Cleanup = []Todo{{Text: end}}, nil
	}
}

// Rewrite is Update for the stored report of a run, if it has one.
func Rewrite(runsDir, id string, pr *msg.Printer) error {
	stored, events, err := engine.LoadRun(runsDir, id)
	if err != nil {
		return err
	}
	plan, err := workflows.Open(stored)
	if err != nil {
		return err
	}
	dir, state := filepath.Join(runsDir, id), engine.Replay(events)
	r, err := Stored(dir, state.Ended)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	r.Update(runsDir, plan, state)
	r.Summary.Files = slices.DeleteFunc(r.Summary.Files, func(f File) bool { return f.Path == r.Summary.Path }) // Write lists it again.
	_, err = r.Write(dir, pr)
	return err
}

// listWaysOn returns how an unfinished run goes on, as far as the diagnosis after it tells.
func listWaysOn(dir string, plan workflows.Opened, state engine.State, after Look) (todo []Todo) {
	run := engine.NewInfo(filepath.Dir(dir), state.Run, plan.Plan, state, false)
	if after.Known {
		run = workflows.JudgeRun(run, after.Facts, after.Verdict)
	}
	if held := heldBy(run.ID, after); len(held) > 0 && !run.IsDeadEnd() {
		todo = append(todo, Todo{Text: msg.M("report.todo.held", "nodes", held)})
	}
	switch {
	case run.IsDeadEnd() && run.Why.ID != "runs.why.replanned":
		todo = append(todo, Todo{Text: workflows.DescribeDeadEnd(run, after.Verdict)})
	case run.Standing == engine.Waiting && !run.Why.Zero():
		todo = append(todo, Todo{Text: msg.M("report.todo.resume-later", "run", run.ID, "why", run.Why)})
	default:
		todo = append(todo, Todo{Text: msg.M("report.todo.resume", "run", run.ID)})
	}
	if run.Undoable {
		todo = append(todo, Todo{Text: msg.M("rollback.todo", "run", run.ID), Procedure: nodeops.ProcedureRollback, Run: run.ID})
	}
	return todo
}
