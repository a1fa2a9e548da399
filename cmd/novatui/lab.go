package main

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/practice/drill"
	"github.com/novatui/novatui/app/practice/lab"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
)

// labOptions are those of the subcommands that work on a running lab.
type labOptions struct {
	dir   string
	nodes []string
}

func newLab(term *terminal) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "lab up|status|break|power-on|down",
		GroupID: groupLearn,
		Example: `  novatui lab up --dir /tmp/lab
  novatui lab break corrupt-db --node master-2 --dir /tmp/lab
  novatui --cluster /tmp/lab/novatui.yaml
  novatui lab down --dir /tmp/lab`,
		Args: cobra.ArbitraryArgs,
		RunE: needsSubcommand,
	}
	o := &labOptions{}
	cmd.AddCommand(newLabUp(term))
	for _, sub := range []*cobra.Command{newLabStatus(term, o), newLabBreak(term, o), newLabPowerOn(o), newLabDown(o)} {
		sub.Flags().StringVar(&o.dir, "dir", "", "help.flag.dir")
		_ = sub.MarkFlagDirname("dir")
		cmd.AddCommand(sub)
	}
	return cmd
}

func newLabUp(term *terminal) *cobra.Command {
	var o lab.Options
	var isAlive bool
	cmd := &cobra.Command{
		Use: "up [--dir DIR] [--nodes N]",
		Example: `  novatui lab up
  novatui lab up --dir /tmp/lab --nodes 5
  novatui lab up --platform kubeadm
  novatui diagnose --cluster "$(novatui lab up)"`,
		Args: exactly(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if o.Nodes == 0 { // which lab.Up takes for the usual number
				return wrongUsage(msg.M("usage.bad-value", "flag", "--nodes", "given", "0"), helpHint(cmd))
			}
			l, err := lab.Up(cmd.Context(), o)
			if err != nil {
				return drill.WrapLabError(err)
			}
			if err := furnishLab(cmd.Context(), term, l, o, isAlive); err != nil {
				return errors.Join(drill.WrapLabError(err), drill.StopLab(cmd.Context(), l))
			}
			if err := output.WriteText(term.stdout, "the path of the cluster file", l.ClusterFile()+"\n"); err != nil {
				return err
			}
			term.advise("cmd.lab.next", "file", remote.Quote(l.ClusterFile()), "dir", remote.Quote(filepath.Dir(l.ClusterFile())))
			return nil
		},
	}
	cmd.Flags().StringVar(&o.Dir, "dir", "", "help.flag.new-dir")
	cmd.Flags().IntVar(&o.Nodes, "nodes", 3, "help.flag.members-of-lab")
	cmd.Flags().IntVar(&o.Spare, "spare", 0, "help.flag.spare-of-lab")
	cmd.Flags().BoolVar(&isAlive, "alive", false, "help.flag.alive")
	labPlatform(cmd, &o.Platform)
	_ = cmd.MarkFlagDirname("dir")
	return cmd
}

// furnishLab gives a kubeadm lab a real control plane, if this machine has the programs.
func furnishLab(ctx context.Context, term *terminal, l *lab.Lab, o lab.Options, isAlive bool) error {
	if o.Platform == lab.PlatformKubeadm && o.Spare == 0 && o.Nodes <= 3 && lab.HasKubernetesPrograms() {
		term.printLine("drill.lab.starting-kubernetes")
		if err := l.InstallKubernetes(ctx); err != nil {
			return err
		}
		term.advise("drill.lab.kubectl", "file", remote.Quote(l.AdminConfig()))
	}
	if isAlive {
		return l.Animate(ctx)
	}
	return nil
}

// labPlatform adds the flag that says how a lab runs etcd.
func labPlatform(cmd *cobra.Command, platform *string) {
	cmd.Flags().StringVar(platform, "platform", lab.PlatformSystemd, "help.flag.platform")
	_ = cmd.RegisterFlagCompletionFunc("platform",
		cobra.FixedCompletions([]string{lab.PlatformSystemd, lab.PlatformKubeadm}, cobra.ShellCompDirectiveNoFileComp))
}

func (o *labOptions) open(cmd *cobra.Command) (*lab.Lab, error) {
	if o.dir == "" {
		return nil, wrongUsage(msg.M("usage.needs-dir", "command", cmd.CommandPath()), msg.M("usage.hint.lab-dir"))
	}
	l, err := lab.Open(o.dir)
	return l, drill.WrapLabError(err)
}

func newLabStatus(term *terminal, o *labOptions) *cobra.Command {
	cmd := &cobra.Command{
		Use: "status --dir DIR",
		Example: `  novatui lab status --dir /tmp/lab
  novatui lab status --dir /tmp/lab -o json`,
		Args:    exactly(),
		PreRunE: term.offerFormats("table", "json", "wide"),
		RunE: func(cmd *cobra.Command, _ []string) error {
			l, err := o.open(cmd)
			if err != nil {
				return err
			}
			status, err := l.Status(cmd.Context())
			if err != nil {
				return fmt.Errorf("reading the lab status: %w", err)
			}
			if term.wantsJSON() {
				return output.WriteJSON(term.stdout, status)
			}
			return drill.WriteLabStatus(term.console(), status)
		},
	}
	return cmd
}

func newLabBreak(term *terminal, o *labOptions) *cobra.Command {
	var list bool
	cmd := &cobra.Command{
		Use: "break FAULT [--node NODE]... --dir DIR",
		Example: `  novatui lab break --list
  novatui lab break corrupt-db --node master-2 --dir /tmp/lab
  novatui lab break lose-quorum --dir /tmp/lab`,
		Args: func(cmd *cobra.Command, args []string) error {
			if list {
				return atMost(0)(cmd, args)
			}
			return exactly(msg.M("usage.arg.fault"))(cmd, args)
		},
		ValidArgsFunction: func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
			return faultNames(), cobra.ShellCompDirectiveNoFileComp
		},
		PreRunE: func(cmd *cobra.Command, args []string) error {
			if !list {
				return nil
			}
			return term.offerFormats("table", "json", "wide")(cmd, args)
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if list {
				return drill.WriteFaults(term.console(), term.wantsJSON())
			}
			if !slices.Contains(faultNames(), args[0]) {
				return wrongUsage(msg.M("usage.no-fault", "given", args[0]), near(args[0], faultNames(), msg.M("usage.hint.faults")))
			}
			l, err := o.open(cmd)
			if err != nil {
				return err
			}
			if err := l.Break(cmd.Context(), args[0], o.nodes...); err != nil {
				return drill.WrapLabError(err)
			}
			term.printLine("cmd.lab.broken", "fault", args[0])
			return nil
		},
	}
	cmd.Flags().StringSliceVar(&o.nodes, "node", nil, "help.flag.node-to-break")
	cmd.Flags().BoolVar(&list, "list", false, "help.flag.list")
	return cmd
}

func newLabPowerOn(o *labOptions) *cobra.Command {
	cmd := &cobra.Command{
		Use: "power-on [--node NODE]... --dir DIR",
		Example: `  novatui lab break dead-node --node master-3 --dir /tmp/lab
  novatui lab power-on --node master-3 --dir /tmp/lab`,
		Args: exactly(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			l, err := o.open(cmd)
			if err != nil {
				return err
			}
			return drill.WrapLabError(l.PowerOn(cmd.Context(), o.nodes...))
		},
	}
	cmd.Flags().StringSliceVar(&o.nodes, "node", nil, "help.flag.node-to-power")
	return cmd
}

func newLabDown(o *labOptions) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "down --dir DIR",
		Example: `  novatui lab down --dir /tmp/lab`,
		Args:    exactly(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if o.dir == "" {
				return wrongUsage(msg.M("usage.needs-dir", "command", cmd.CommandPath()), msg.M("usage.hint.lab-dir"))
			}
			return drill.WrapLabError(lab.Cleanup(context.WithoutCancel(cmd.Context()), o.dir))
		},
	}
	return cmd
}

func faultNames() []string {
	var names []string
	for _, f := range lab.Faults() {
		names = append(names, f.Name)
	}
	return names
}
