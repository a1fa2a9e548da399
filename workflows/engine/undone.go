package engine

import (
	"errors"
	"fmt"
	"os"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
)

// CanUndo says why a run cannot be taken back, as far as its plan and its journal tell:
// it is a rollback itself, it changed nothing, or it is past its point of no return.
// Everybody who offers a rollback asks this first. What speaks against it in the
// cluster, the guards of the rollback's plan find; they also decide where nobody knows
// whether a step of the point of no return took effect. The errors match ErrRefused and
// carry the sentence for people.
func CanUndo(p Plan, s State) error {
	refuse := func(m msg.Msg) error { return fmt.Errorf("%w: %w", ErrRefused, msg.Error{Msg: m}) }
	switch {
	case p.Undoes != "":
		return refuse(msg.M("rollback.of-rollback", "run", s.Run, "undoes", p.Undoes))
	case len(Changing(p, s)) == 0:
		return refuse(msg.M("rollback.nothing", "run", s.Run))
	case !pastReturn(p, s):
		return nil
	case s.Outcome == OutcomeDone:
		return refuse(msg.M("rollback.past-done", "run", s.Run, "why", p.NoReturn))
	}
	return fmt.Errorf("%w: %w", ErrPastReturn, refuse(msg.M("rollback.past", "run", s.Run, "why", p.NoReturn)))
}

// ErrPastReturn says that an unfinished run is past its point of no return.
var ErrPastReturn = errors.New("past the point of no return")

// Changing are the changing steps of a plan whose action was begun, whatever is
// known of its end. A step that was found done before it was ever begun is somebody
// else's work. Those that only another version has, which went on with the run, come last.
func Changing(p Plan, s State) []string {
	var ids, others []string
	for _, stage := range p.Stages {
		for _, step := range stage.Steps {
			if step.Effect != remote.Read && s.Step(step.ID).Runs > 0 {
				ids = append(ids, step.ID)
			}
		}
	}
	for id, st := range s.Steps {
		if _, known := p.Step(id); known == nil && rank(st.Effect) > rank(remote.Read) && st.Runs > 0 {
			others = append(others, id)
		}
	}
	slices.Sort(others)
	return append(ids, others...)
}

// pastReturn reports whether a changing step of the stage from which there is no
// rollback is done.
func pastReturn(p Plan, s State) bool { return !p.NoReturnCosts && HasPassedNoReturn(p, s) }

// HasPassedNoReturn is pastReturn, also for a stage after which a rollback is possible at a cost.
func HasPassedNoReturn(p Plan, s State) bool {
	return slices.ContainsFunc(p.Stages, func(stage Stage) bool {
		return stage.ID == p.NoReturnStage && slices.ContainsFunc(stage.Steps, func(step Step) bool {
			return step.Effect != remote.Read && s.Step(step.ID).Status.Finished()
		})
	})
}

// ErrRolledBack says that a rollback of the run has begun, or has ended well. To go on
// with the run would undo half of what the rollback did.
var ErrRolledBack = errors.New("the run was rolled back")

// RolledBackError names the rollback. It matches ErrRolledBack, and ErrRefused,
// because nothing was changed.
type RolledBackError struct {
	Run string // that was taken back
	By  string // the rollback's run
	// Done: the rollback ended well. Otherwise it is the one to go on with.
	Done bool
}

// Error names both runs.
func (e *RolledBackError) Error() string {
	return fmt.Sprintf("%v: %s by %s", ErrRolledBack, e.Run, e.By)
}

// Unwrap is ErrRolledBack and ErrRefused, and the sentence for people.
func (e *RolledBackError) Unwrap() []error {
	said := msg.M("rollback.rolling", "run", e.Run, "by", e.By)
	if e.Done {
		said = msg.M("rollback.rolled", "run", e.Run, "by", e.By)
	}
	return []error{ErrRolledBack, ErrRefused, msg.Error{Msg: said}}
}

// MarkUndone notes in a list of runs which of them a rollback in the same list
// took back or began to. Nothing is written into the folder of the run that is
// taken back: the rollback's own plan and journal say it, so that the mark is
// there as soon as the rollback has begun and can never disagree with it.
func MarkUndone(runs []RunInfo) {
	for _, by := range runs {
		if by.Undoes == "" || !by.Begun {
			continue
		}
		for i := range runs {
			if runs[i].ID != by.Undoes || runs[i].RolledBack {
				continue
			}
			runs[i].UndoneBy, runs[i].RolledBack = by.ID, by.Outcome == OutcomeDone
			runs[i].Resumable = false
		}
	}
}

// CheckUndone is a *RolledBackError when a run was taken back, or its rollback
// has begun.
func CheckUndone(dir, id string) error {
	runs, _ := Runs(dir)
	for _, r := range runs {
		if r.ID == id && r.UndoneBy != "" {
			return &RolledBackError{Run: id, By: r.UndoneBy, Done: r.RolledBack}
		}
	}
	return nil
}

// checkUndone refuses, under the lease, to go on with a run that was taken back,
// and to take a run back that does not stand where it stood when the plan was
// made: because somebody went on with it since, or another rollback has begun. A
// run that is not among those of this machine cannot be compared; the guards on
// the state of the nodes decide all the same.
func (r *Run) checkUndone(dir string, resumed bool) error {
	if resumed {
		if err := CheckUndone(dir, r.id); err != nil {
			return err
		}
	}
	if r.plan.Undoes == "" {
		return nil
	}
	_, events, err := LoadRun(dir, r.plan.Undoes)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	if now := Replay(events).LastSeq; now != r.plan.UndoesSeq {
		return fmt.Errorf("%w: run %s has advanced since planning (event %d, planned at %d)", ErrPlanStale, r.plan.Undoes, now, r.plan.UndoesSeq)
	}
	var undone *RolledBackError
	if err := CheckUndone(dir, r.plan.Undoes); errors.As(err, &undone) && undone.By != r.id {
		return err
	}
	return nil
}
