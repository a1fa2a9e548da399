package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/cmd/novatui/internal/runner"
)

func newWatch(p *program) *cobra.Command {
	var stop bool
	cmd := &cobra.Command{
		Use:     "watch [RUN]",
		GroupID: groupRuns,
		Example: `  novatui watch
  novatui watch RUN --stop`,
		Args:              atMost(1),
		ValidArgsFunction: p.completeRuns,
		PreRunE:           p.offerFormats("text", "json"),
		RunE:              func(cmd *cobra.Command, args []string) error { return p.watch(cmd.Context(), args, stop) },
	}
	cmd.Flags().BoolVar(&stop, "stop", false, "help.flag.stop")
	return cmd
}

// watch follows a run that another process has under way. Its end is the end of this
// one too, with the same exit status; a signal only ends the watching.
func (p *program) watch(ctx context.Context, args []string, stop bool) error {
	s, named, err := p.openFor(ctx, args)
	if err != nil {
		return err
	}
	defer s.Close()
	return p.runner().Watch(ctx, s, runner.WatchOptions{Run: named, Stop: stop, JSON: p.wantsJSON()})
}
