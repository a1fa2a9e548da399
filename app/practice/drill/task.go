package drill

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/novatui/novatui/app/practice/drills"
	"github.com/novatui/novatui/app/practice/drilltask"
	"github.com/novatui/novatui/app/practice/lab"
	"github.com/novatui/novatui/assets/msg"
)

// RequirePrograms refuses a scenario that needs a program that is not installed, or that no lab can play.
func RequirePrograms(s drills.Scenario) error {
	if s.Script.NeedsMachines {
		return msg.WithHint(refuse("drill.needs-machines", "names", []string{s.Name}), msg.M("drill.hint.staging", "name", s.Name))
	}
	if len(s.Missing) == 0 {
		return nil
	}
	return msg.WithHint(refuse("task.missing", "name", s.Name, "programs", s.Missing), findInstallHint(s))
}

func findInstallHint(s drills.Scenario) msg.Msg {
	needsSame := cmp.Or(s.Task, drills.NamespaceDeleted) // Faults run only programs of Kubernetes, as this task does.
	return msg.M("task." + string(needsSame) + ".install")
}

// describeStart returns what is shown while the lab of a scenario starts.
func describeStart(s drills.Scenario) msg.Msg {
	if HasControlPlane(s) {
		return msg.M("drill.plane.starting")
	}
	if s.Task == "" {
		return msg.M("cmd.drill.starting")
	}
	return msg.M("task." + string(s.Task) + ".starting")
}

// startTask starts a lab, and sets up the task of a scenario in it.
func startTask(ctx context.Context, s drills.Scenario, o lab.Options) (*lab.Lab, error) {
	l, err := lab.Up(ctx, drilltask.AdjustOptions(s.Task, o))
	if err != nil {
		return nil, fmt.Errorf("starting the drill's lab: %w", WrapLabError(err))
	}
	if err := drilltask.SetUp(ctx, l, s.Task); err != nil {
		// After Ctrl-C, err lists every program that was interrupted.
		return nil, errors.Join(fmt.Errorf("setting up the drill: %w", cmp.Or(ctx.Err(), err)), StopLab(ctx, l))
	}
	return l, nil
}

// ObserveTask checks the lab, and returns the attempt with what was found and that in words.
func (b *Backend) ObserveTask(ctx context.Context, a drills.Attempt) (drills.Attempt, msg.Msg, error) {
	l, err := lab.Open(b.Training.State.Lab)
	if err != nil {
		return a, msg.Msg{}, fmt.Errorf("opening the drill's lab: %w", err)
	}
	return drilltask.Observe(ctx, l, b.Training.Scenario.Task, a)
}

// playTask checks that a task is unsolved at first, and that its solution passes. It returns a summary.
func (d Driver) playTask(ctx context.Context, s drills.Scenario, l *lab.Lab) (string, error) {
	a := drills.Attempt{Drill: s.Name, At: time.Now(), Cause: s.Causes[0], Procedure: s.Repairs[0]}
	a, _, err := drilltask.Observe(ctx, l, s.Task, a)
	if err != nil {
		return "", err
	}
	if a.Proved {
		return "", errors.New("the task is solved from the start")
	}
	if err := drilltask.Solve(ctx, l, s.Task); err != nil {
		return "", err
	}
	a, state, err := drilltask.Observe(ctx, l, s.Task, a)
	if err != nil {
		return "", err
	}
	grade := s.Judge(a)
	if !grade.Passed {
		return "", fmt.Errorf("a correct attempt scores %d points: %s", grade.Points, msg.New("en").S(state))
	}
	return d.T("cmd.drill.check.right", "name", s.Name, "cause", s.Task.Describe(a.Cause), "procedure", a.Procedure,
		"d", d.FormatDuration(time.Since(a.At)), "points", grade.Points), nil
}
