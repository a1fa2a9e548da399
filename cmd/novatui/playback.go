package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/workflows/engine"
)

type playbackOptions struct {
	term  *terminal
	runs  runStore
	speed float64
}

func newPlayback(term *terminal, runs runStore) *cobra.Command {
	o := &playbackOptions{term: term, runs: runs}
	cmd := &cobra.Command{
		Use:     "playback [RUN]",
		GroupID: groupRuns,
		Example: `  novatui playback
  novatui playback RUN --speed 4
  novatui playback RUN -o asciicast >repair.cast`,
		Args:              atMost(1),
		ValidArgsFunction: runs.complete,
		PreRunE:           term.offerFormats("text", "asciicast"),
		RunE:              func(cmd *cobra.Command, args []string) error { return o.run(cmd.Context(), args) },
	}
	cmd.Flags().Float64Var(&o.speed, "speed", 1, "help.flag.speed")
	return cmd
}

// run shows a run of this machine again as it went, or writes a recording of it.
func (o *playbackOptions) run(ctx context.Context, args []string) error {
	if o.speed <= 0 || o.speed > 1000 {
		return wrongUsage(msg.M("usage.bad-value", "flag", "--speed", "given", o.speed), msg.M("replay.hint.speed"))
	}
	id, err := o.runs.choose(args)
	if err != nil {
		return err
	}
	plan, events, err := engine.LoadRun(o.term.env.runsDir(), id)
	if errors.Is(err, fs.ErrNotExist) {
		return newNoRunError(id)
	}
	if err != nil {
		return fmt.Errorf("reading the run: %w", err)
	}
	frames, err := o.term.console().LoadFrames(o.term.env.runsDir(), id, plan, events)
	if err != nil || len(frames) == 0 {
		return err
	}
	if o.term.format == "asciicast" {
		return o.term.console().WriteCast(frames, o.term.msgs().S(plan.Title), o.speed)
	}
	return o.term.console().Replay(ctx, frames, o.speed)
}
