package drill

import (
	"context"
	"fmt"
	"slices"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/output/clierr"
	"github.com/novatui/novatui/app/practice/drills"
	"github.com/novatui/novatui/app/practice/drills/staging"
	"github.com/novatui/novatui/assets/msg"
)

// ListNames returns the names of scenarios.
func ListNames(all []drills.Scenario) []string {
	names := make([]string, len(all))
	for i, s := range all {
		names[i] = s.Name
	}
	return names
}

func newUnknownError(name string, all []drills.Scenario) error {
	return clierr.Usage(msg.M("usage.no-drill", "given", name), clierr.Near(name, ListNames(all), msg.M("usage.hint.drills")))
}

// Choose returns the scenario that args name, or without any what is to be practised next.
func (s Store) Choose(all []drills.Scenario, args []string, onStaging bool) (drills.Scenario, error) {
	if onStaging {
		all = slices.DeleteFunc(all, func(s drills.Scenario) bool { return !staging.Possible(s) })
	}
	if len(args) == 0 {
		done, err := drills.History(s.HistoryFile())
		next, found := drills.Next(all, done, onStaging)
		if !found && len(all) > 0 { // All lack a program, and starting one says which.
			next = all[0]
		}
		return next, err
	}
	switch i := slices.Index(ListNames(all), args[0]); {
	case i >= 0:
		return all[i], nil
	case onStaging:
		return drills.Scenario{}, clierr.Usage(msg.M("practice.impossible", "name", args[0]), msg.M("practice.hint.possible", "names", ListNames(all)))
	}
	return drills.Scenario{}, newUnknownError(args[0], all)
}

// errCheck means that a scenario cannot be played as it is written.
var errCheck = fmt.Errorf("%w: some drills failed the check", clierr.ErrReported)

// Check calls play with the named scenarios of a folder, and prints the summary of each.
func (d Driver) Check(ctx context.Context, folder string, names []string, onStaging bool, play func(drills.Scenario) (string, error)) error {
	all, err := d.selectPlayable(folder, names, onStaging)
	if err != nil {
		return err
	}
	var bad error
	for _, s := range all {
		summary, err := play(s)
		switch {
		case ctx.Err() != nil:
			return fmt.Errorf("running drill %s: %w", s.Name, ctx.Err())
		case err != nil && onStaging: // No more is broken on machines where something went wrong.
			return err
		case err != nil:
			summary, bad = d.T("cmd.drill.check.wrong", "name", s.Name, "why", err.Error()), errCheck
		}
		if err := output.WriteText(d.Stdout, "the answer", summary+"\n"); err != nil {
			return err
		}
	}
	return bad
}

// selectPlayable returns the named scenarios, or an error if one cannot be played here. Without names it returns all
// that can.
func (d Driver) selectPlayable(folder string, names []string, onStaging bool) (playable []drills.Scenario, err error) {
	all, err := LoadScenarios(folder)
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		if !slices.Contains(ListNames(all), name) {
			return nil, newUnknownError(name, all)
		}
	}
	var unavailable []drills.Scenario
	for _, s := range all {
		named := slices.Contains(names, s.Name)
		switch {
		case len(names) > 0 && !named:
		case onStaging && !staging.Possible(s):
			if named {
				return nil, clierr.Usage(msg.M("practice.impossible", "name", s.Name), msg.M("usage.hint.drills"))
			}
		case !onStaging && RequirePrograms(s) != nil:
			if named {
				return nil, RequirePrograms(s)
			}
			unavailable = append(unavailable, s)
		default:
			playable = append(playable, s)
		}
	}
	printUnavailable(d.Console, unavailable)
	return playable, nil
}
