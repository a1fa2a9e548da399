package main

import (
	"errors"
	"fmt"
	"os"
	"slices"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/app/bundle"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text/untrusted"
	"github.com/novatui/novatui/ui"
)

// offlineSource is --from: a bundle, or files that were collected from a cluster.
type offlineSource []string

// register adds the flag. Arguments count as further paths, which is what a shell makes of --from etcd-*.
func (s *offlineSource) register(cmd *cobra.Command) {
	cmd.Flags().StringArrayVar((*[]string)(s), "from", nil, "help.flag.from-files")
	live := cmd.Args
	cmd.Args = func(cmd *cobra.Command, args []string) error {
		if len(*s) == 0 {
			return live(cmd, args)
		}
		if *s = append(*s, args...); slices.Contains(*s, "") {
			return wrongUsage(msg.M("usage.empty-flag", "flag", "--from"), helpHint(cmd))
		}
		for _, name := range []string{"cluster", "nodes", "unit"} {
			if cmd.Flag(name).Changed {
				return wrongUsage(msg.M("usage.from-and-cluster", "flag", "--"+name), msg.M("usage.hint.one-of-them"))
			}
		}
		return nil
	}
}

// refuseBarePath takes no argument, and answers one that is a path with the flag that it needs.
func refuseBarePath(cmd *cobra.Command, args []string) error {
	if len(args) > 0 {
		if _, err := os.Stat(args[0]); err == nil {
			return newNeedsFromError(args[0])
		}
	}
	return exactly()(cmd, args)
}

func newNeedsFromError(path string) error {
	return wrongUsage(msg.M("usage.needs-from", "path", path), msg.Raw("novatui diagnose --from "+untrusted.Quote(path)))
}

// readBundle returns bundle.ErrNotBundle if the paths are collected files.
func (s *offlineSource) readBundle(cmd *cobra.Command) (*bundle.Bundle, error) {
	for _, path := range *s {
		switch b, err := bundle.Read(cmd.Context(), path); {
		case errors.Is(err, bundle.ErrNotBundle):
		case cmd.Context().Err() != nil:
			return nil, fmt.Errorf("reading %s: %w", path, cmd.Context().Err())
		case err != nil:
			return nil, badFile(err, msg.Msg{})
		case len(*s) > 1:
			return nil, wrongUsage(msg.M("usage.bundle-alone", "path", path), helpHint(cmd))
		default:
			return b, nil
		}
	}
	return nil, bundle.ErrNotBundle
}

// runOffline opens the wizard on --from.
func (w *wizard) runOffline(cmd *cobra.Command) error {
	if err := w.term.needsTerminal(); err != nil {
		return err
	}
	b, err := w.from.readBundle(cmd)
	if errors.Is(err, bundle.ErrNotBundle) {
		return pageFiles(cmd.Context(), w.term, w.from)
	} else if err != nil {
		return err
	}
	return ui.Run(cmd.Context(), session.NewOfflineDesk(b), w.term.screen())
}
