package main

import (
	"cmp"
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/session"
	"github.com/novatui/novatui/workflows/engine"
)

// resumeFlags are those of the commands that continue from a stored run.
type resumeFlags struct {
	applyFlags
	backup string
}

func (f *resumeFlags) register(cmd *cobra.Command) {
	f.applyFlags.register(cmd)
	cmd.Flags().StringVar(&f.backup, "backup", "", "help.flag.backup-dir")
}

func newResume(p *program) *cobra.Command {
	var f resumeFlags
	cmd := &cobra.Command{
		Use:     "resume [RUN]",
		GroupID: groupRuns,
		Example: `  novatui resume
  novatui resume RUN --cluster prod.yaml -o json`,
		Args:              atMost(1),
		ValidArgsFunction: p.completeRuns,
		PreRunE:           p.offerFormats("text", "json"),
		RunE:              func(cmd *cobra.Command, args []string) error { return p.resume(cmd.Context(), args, f) },
	}
	f.register(cmd)
	return cmd
}

// openFor opens the session of the cluster that a run belongs to, where one is named.
func (p *program) openFor(ctx context.Context, args []string) (s *session.Session, named string, err error) {
	if len(args) == 1 {
		named = args[0]
		if err := p.leadTo(named); err != nil {
			return nil, named, err
		}
	}
	s, err = p.openSession(ctx)
	return s, named, err
}

func (p *program) resume(ctx context.Context, args []string, f resumeFlags) error {
	approval, err := f.approval()
	if err != nil {
		return err
	}
	s, named, err := p.openFor(ctx, args)
	if err != nil {
		return err
	}
	defer s.Close()
	s.FullBackups = cmp.Or(f.backup, s.FullBackups)
	named, done, err := p.runner().TakeOverLocal(ctx, s, named, approval)
	if err != nil || done {
		return err
	}
	id, stored, err := p.runner().LoadResumable(ctx, s, named, approval, func(held *engine.LockedError) error {
		return p.takeFromHolder(ctx, s, held, approval.Confirm)
	})
	if err != nil {
		return err
	}
	if s.Unreported(id) {
		return p.runner().ReportLate(ctx, s, id, stored, p.wantsJSON())
	}
	run, plan, err := s.Resume(ctx, id, stored, approval)
	if err != nil {
		return p.runner().ExplainStartError(err)
	}
	return p.runner().Finish(ctx, s, run, plan, p.wantsJSON())
}

// takeFromHolder takes the cluster from a run that is alive on another machine, when
// that was confirmed by the cluster's name.
func (p *program) takeFromHolder(ctx context.Context, s *session.Session, held *engine.LockedError, confirm string) error {
	if tty, err := p.terminal(); confirm == "" && err == nil {
		defer tty.Close()
		p.say("%s", p.t("runs.take-over.ask", "owner", held.Holder.Owner, "host", held.Holder.Host))
		typed, err := tty.line(ctx)
		if err != nil {
			return fmt.Errorf("%w: %w", engine.ErrNotConfirmed, err)
		}
		confirm = typed
	}
	switch confirm {
	case "":
		p.say("%s", p.t("runs.take-over.confirm", "cluster", s.Inventory().Name))
		return held
	case s.Inventory().Name:
		return s.Lease(true).Break(ctx, held)
	}
	return fmt.Errorf("taking over the lock: %w", engine.ErrNotConfirmed)
}
