package main

import (
	"github.com/spf13/cobra"

	"github.com/novatui/novatui/app/session/runner"
)

// newWatch follows a run that another process has under way. Its end is the end of this
// one too, with the same exit status; a signal only ends the watching.
func newWatch(term *terminal, sessions *connector, runs runStore) *cobra.Command {
	var stop bool
	cmd := &cobra.Command{
		Use:     "watch [RUN]",
		GroupID: groupRuns,
		Example: `  novatui watch
  novatui watch RUN --stop`,
		Args:              atMost(1),
		ValidArgsFunction: runs.complete,
		PreRunE:           term.offerFormats("text", "json"),
		RunE: func(cmd *cobra.Command, args []string) error {
			s, named, err := sessions.openFor(cmd.Context(), args)
			if err != nil {
				return err
			}
			defer s.Close()
			return term.runner().Watch(cmd.Context(), s, runner.WatchOptions{Run: named, Stop: stop, JSON: term.wantsJSON()})
		},
	}
	cmd.Flags().BoolVar(&stop, "stop", false, "help.flag.stop")
	term.addVerboseFlag(cmd)
	return cmd
}
