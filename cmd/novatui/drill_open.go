package main

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/cmd/novatui/internal/output"
	"github.com/novatui/novatui/cmd/novatui/internal/training/drill"
	"github.com/novatui/novatui/drills"
	"github.com/novatui/novatui/inventory"
	"github.com/novatui/novatui/lab"
	"github.com/novatui/novatui/session"
)

// drillIdle is how long the lab of a drill stays when nobody is in it.
const drillIdle = time.Hour

// train opens the wizard on the cluster of a drill. One that was graded ends with it.
func (p *program) train(ctx context.Context, s drills.Scenario, o drill.State) error {
	file, stays, ends := filepath.Join(o.Lab, "novatui.yaml"), p.advicePrinter().T("cmd.drill.stays"), p.t("cmd.drill.stopping")
	if o.Machines != nil {
		file, stays, ends = o.Machines.Cluster, p.advicePrinter().T("practice.stays", "time", o.Machines.Until.Local().Format("15:04")), p.t("practice.undoing")
	}
	cluster, _, err := inventory.Load(file)
	if err != nil {
		return fmt.Errorf("reading the drill's cluster file: %w", err)
	}
	p.training = &drill.Training{Scenario: s, State: o}
	err = p.openWizard(ctx, cluster, s.Name, false)
	p.training = nil
	switch now, there, _ := p.drillStore().Load(); {
	case there && !now.Graded:
		p.say("%s", output.WrapSentence(stays, ""))
		return err
	case !there && o.Machines != nil: // its time was over, or somebody has ended it
		p.say("%s", p.t("practice.undone.before"))
		return err
	}
	p.say("%s", ends)
	return errors.Join(err, p.endDrill(ctx, ""))
}

// endDrill takes the lab of the open drill down, or gives its machines back what they had. confirm is the
// cluster's name where it was given for this rollback, and not for the start of the drill.
func (p *program) endDrill(ctx context.Context, confirm string) error {
	o, there, err := p.drillStore().Load()
	if err != nil || !there {
		return err
	}
	if o.Machines != nil {
		p.flags.cluster = o.Machines.Cluster
		return p.drillUndo(ctx, o.Machines.Run, drill.RollbackTerms{Confirm: confirm})
	}
	l, err := lab.Open(o.Lab)
	if err == nil {
		err = drill.StopLab(ctx, l)
	}
	if err != nil {
		return fmt.Errorf("ending the drill: %w", err)
	}
	return p.drillStore().Forget()
}

func newDrillEnd(p *program) *cobra.Command {
	var keep bool
	c := &cobra.Command{
		Use: "end",
		Example: `  novatui drill end
  novatui drill end --keep-data`,
		Args: exactly(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			o, there, err := p.drillStore().Load()
			if err != nil || !there {
				p.say("%s", p.t("cmd.drill.none-open"))
				return err
			}
			if keep && o.Machines != nil {
				return p.keepDrillData(*o.Machines)
			}
			if err := p.endDrill(cmd.Context(), confirmFlag(cmd)); err != nil {
				return err
			}
			p.say("%s", p.t("cmd.drill.ended"))
			return nil
		},
	}
	c.Flags().BoolVar(&keep, "keep-data", false, "help.flag.keep-data")
	return c
}

// drillOnMachines plays a drill on the machines of the cluster file.
func (p *program) drillOnMachines(ctx context.Context, s drills.Scenario, f drillFlags) error {
	own, err := p.openSession(ctx)
	if err != nil {
		return err
	}
	defer own.Close()
	open := drill.State{Name: s.Name, Folder: f.folder, Guided: f.guided, Attempt: drills.Attempt{Drill: s.Name}}
	_, err = p.drills().BreakStaging(ctx, own, s, f.staging, func(m drill.Machines) error {
		open.Machines = &m
		p.say("%s", output.WrapSentence(p.advicePrinter().T("practice.breaking", "time", m.Until.Local().Format("15:04")), ""))
		return errors.Join(p.drillStore().Save(open), p.drillStore().ScheduleRollback(m, p.env))
	})
	if err != nil {
		return err
	}
	open.Attempt.At = time.Now().UTC()
	if err := p.drillStore().Save(open); err != nil {
		return err
	}
	return p.train(ctx, s, open)
}

// keepDrillData closes a drill on machines without touching them, and says what stays.
func (p *program) keepDrillData(m drill.Machines) error {
	if err := p.drillStore().KeepData(m); err != nil {
		return err
	}
	p.say("%s", output.WrapSentence(p.advicePrinter().T("practice.data-kept", "tag", m.Tag), ""))
	return nil
}

func (p *program) drillStore() drill.Store { return drill.Store{Dir: p.stateDir()} }

// drills has the console of this moment: ask for it after the cluster file was read.
func (p *program) drills() drill.Driver {
	return drill.Driver{Runner: p.runner(), NewSession: func(cluster inventory.Cluster, t *drill.Training) *session.Session {
		p.training = t
		defer func() { p.training = nil }()
		return p.newSession(cluster, &terminalAsker{p: p}, p.warn)
	}}
}
