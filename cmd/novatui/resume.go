package main

import (
	"cmp"
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/workflows/engine"
)

// registerStored adds the flags of the commands that continue from a stored run.
func (o *runOptions) registerStored(cmd *cobra.Command) {
	o.register(cmd)
	cmd.Flags().StringVar(&o.backup, "backup", "", "help.flag.backup-dir")
}

func newResume(term *terminal, sessions *connector, runs runStore) *cobra.Command {
	o := &runOptions{term: term, sessions: sessions}
	cmd := &cobra.Command{
		Use:     "resume [RUN]",
		GroupID: groupCommon,
		Example: `  novatui resume
  novatui resume RUN --cluster prod.yaml -o json`,
		Args:              atMost(1),
		ValidArgsFunction: runs.complete,
		PreRunE:           term.offerFormats("text", "json"),
		RunE:              func(cmd *cobra.Command, args []string) error { return o.resume(cmd.Context(), args) },
	}
	o.registerStored(cmd)
	return cmd
}

func (o *runOptions) resume(ctx context.Context, args []string) error {
	approval, err := o.approval()
	if err != nil {
		return err
	}
	s, named, err := o.sessions.openFor(ctx, args)
	if err != nil {
		return err
	}
	defer s.Close()
	s.FullBackups = cmp.Or(o.backup, s.FullBackups)
	named, done, err := o.term.runner().TakeOverLocal(ctx, s, named, approval)
	if err != nil || done {
		return err
	}
	id, stored, err := o.term.runner().LoadResumable(ctx, s, named, approval, func(held *engine.LockedError) error {
		return o.takeFromHolder(ctx, s, held, approval.Confirm)
	})
	if err != nil {
		return err
	}
	if s.Runs().Unreported(id) {
		return o.term.runner().ReportLate(ctx, s, id, stored, o.term.wantsJSON())
	}
	run, plan, err := s.Resume(ctx, id, stored, approval)
	if err != nil {
		return o.term.runner().ExplainStartError(err)
	}
	return o.term.runner().Finish(ctx, s, run, plan, o.term.wantsJSON())
}

// takeFromHolder takes the cluster from a run that is alive on another machine, when
// that was confirmed by the cluster's name.
func (o *runOptions) takeFromHolder(ctx context.Context, s *session.Session, held *engine.LockedError, confirm string) error {
	if tty, err := o.term.openPrompt(); confirm == "" && err == nil {
		defer tty.Close()
		o.term.printLine("runs.take-over.ask", "owner", held.Holder.Owner, "host", held.Holder.Host)
		typed, err := tty.line(ctx)
		if err != nil {
			return fmt.Errorf("%w: %w", engine.ErrNotConfirmed, err)
		}
		confirm = typed
	}
	switch confirm {
	case "":
		o.term.printLine("runs.take-over.confirm", "cluster", s.Inventory().Name)
		return held
	case s.Inventory().Name:
		return s.Runs().Lease(true).Break(ctx, held)
	}
	return fmt.Errorf("taking over the lock: %w", engine.ErrNotConfirmed)
}
