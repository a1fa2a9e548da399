package main

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/assets/msg"
)

const (
	groupCommon  = "common"
	groupInspect = "inspect"
	groupRepair  = "repair"
	groupRuns    = "runs"
	groupLearn   = "learn"
	groupProgram = "program"
)

// newRoot is the whole command tree. Building it must stay cheap: it happens
// before the first screen and before `novatui version`.
func newRoot(p *program) *cobra.Command {
	sessions := p.newConnector()
	term, finder := sessions.term, sessions.finder
	runs := runStore{term: term}
	w := &wizard{term: term, finder: finder, sessions: sessions}
	var wantsVersion bool
	root := &cobra.Command{
		Use:           "novatui",
		SilenceErrors: true,
		SilenceUsage:  true,
		Args:          rootArgs,
		PreRunE:       term.offerFormats(""),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if wantsVersion {
				return printVersion(term)
			}
			if len(w.from) > 0 {
				return w.runOffline(cmd)
			}
			return w.run(cmd.Context())
		},
		PersistentPreRunE: func(cmd *cobra.Command, _ []string) error { return p.checkGlobals(cmd) },
	}
	root.CompletionOptions.DisableDefaultCmd = true
	root.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error {
		if args := cmd.Flags().Args(); cmd == root && len(args) > 0 { // The flag may be right for the command that was meant.
			return rootArgs(cmd, args)
		}
		return badFile(flagWords(err), helpHint(cmd))
	})
	p.globalFlags(root)
	w.from.register(root)
	root.Flags().BoolVar(&wantsVersion, "version", false, "help.flag.version")
	root.AddGroup(
		&cobra.Group{ID: groupCommon, Title: "help.group.common"},
		&cobra.Group{ID: groupInspect, Title: "help.group.inspect"},
		&cobra.Group{ID: groupRepair, Title: "help.group.repair"},
		&cobra.Group{ID: groupRuns, Title: "help.group.runs"},
		&cobra.Group{ID: groupLearn, Title: "help.group.learn"},
		&cobra.Group{ID: groupProgram, Title: "help.group.program"},
	)
	root.AddCommand(newRepairs(term, finder, sessions)...)
	root.AddCommand(
		newStatus(term, sessions), newRepairLoop(term, finder, sessions), newBackup(term, sessions), newUndelete(term, sessions),
		newDiagnose(&diagnoseOptions{term: term, sessions: sessions}), newChanges(term, sessions), newExplain(term),
		newPlan(term, finder, sessions), newApply(term, sessions), newRebuild(term, sessions),
		newSnapshot(term, finder, sessions), newWho(term, sessions), newStarVault(term, sessions),
		newHistory(term, finder, sessions, runs), newWatch(term, sessions, runs), newResume(term, sessions, runs), newRollback(term, sessions, runs),
		newReport(term, runs), newPlayback(term, runs), newEvents(term, finder, runs), newUnlock(term, sessions),
		newDrill(term, finder, sessions, w), newLab(term), newRehearse(term, sessions),
		newInit(term, finder, sessions), newInfo(term), newVersion(term), newCompletion(term), newMan(term),
	)
	for _, cmd := range root.Commands() {
		if !cmd.Hidden {
			w.commands = append(w.commands, cmd.Name())
		}
	}
	var listsAll bool
	root.SetHelpCommand(newHelp(&listsAll))
	root.SetHelpCommandGroupID(groupProgram)
	help := root.HelpFunc()
	root.SetHelpFunc(func(cmd *cobra.Command, args []string) {
		speakHelp(term.msgs(), root)
		if cmd == root && !listsAll {
			keepCommonCommands(term.msgs(), root)
		}
		if cmd == root {
			defer fmt.Fprint(cmd.OutOrStdout(), cutIntroduction(term.msgs(), root))
		}
		help(cmd, args)
	})
	return root
}

// rootArgs turns a word that is no command into a usage error that names the
// nearest commands.
func rootArgs(cmd *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	return wrongUsage(msg.M("usage.unknown-command", "given", args[0]), suggestCommand(cmd, args[0], helpHint(cmd)))
}

// subcommands are the names of what a command has.
func subcommands(cmd *cobra.Command) []string {
	var names []string
	for _, c := range cmd.Commands() {
		if c.IsAvailableCommand() {
			names = append(names, c.Name())
		}
	}
	return names
}

// exactly takes n arguments, called names in the message.
func exactly(names ...msg.Msg) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		switch {
		case len(args) < len(names):
			return wrongUsage(msg.M("usage.needs", "command", cmd.CommandPath(), "what", names[len(args):]), helpHint(cmd))
		case len(args) > len(names):
			return tooMany(cmd, args[len(names)])
		}
		return nil
	}
}

// oneOrMore requires an argument, called name in the message, and leaves the others to rest.
func oneOrMore(name msg.Msg, rest cobra.PositionalArgs) cobra.PositionalArgs {
	return cobra.MatchAll(func(cmd *cobra.Command, args []string) error { return exactly(name)(cmd, args[:min(len(args), 1)]) }, rest)
}

// atMost takes up to n arguments.
func atMost(n int) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if len(args) > n {
			return tooMany(cmd, args[n])
		}
		return nil
	}
}

func tooMany(cmd *cobra.Command, arg string) error {
	return wrongUsage(msg.M("usage.too-many", "command", cmd.CommandPath(), "given", arg), helpHint(cmd))
}

// needsSubcommand is the RunE of a command that only groups others.
func needsSubcommand(cmd *cobra.Command, args []string) error {
	names := subcommands(cmd)
	if len(args) > 0 {
		return wrongUsage(msg.M("usage.no-subcommand", "command", cmd.CommandPath(), "given", args[0]), suggestCommand(cmd, args[0], oneOf(names)))
	}
	return wrongUsage(msg.M("usage.needs-subcommand", "command", cmd.CommandPath(), "commands", names), helpHint(cmd))
}

func helpHint(cmd *cobra.Command) msg.Msg {
	return msg.M("usage.hint.help", "command", cmd.CommandPath())
}

func oneOf(list []string) msg.Msg { return msg.M("usage.hint.one-of", "list", list) }

// newHelp is cobra's help command, with a usage error where cobra would print
// the help of the program and succeed.
func newHelp(listsAll *bool) *cobra.Command {
	cmd := &cobra.Command{
		Use: "help [COMMAND]",
		Example: `  novatui help --all
  novatui help plan
  novatui help lab break`,
		ValidArgsFunction: completeCommands,
		RunE: func(cmd *cobra.Command, args []string) error {
			found, rest, err := cmd.Root().Find(args)
			if err != nil || len(rest) > 0 {
				hint := helpHint(cmd.Root())
				if err == nil {
					hint = suggestCommand(found, rest[0], hint)
				}
				return wrongUsage(msg.M("usage.no-help", "given", strings.Join(args, " ")), hint)
			}
			return found.Help()
		},
	}
	cmd.Flags().BoolVar(listsAll, "all", false, "help.flag.all-commands")
	return cmd
}

func completeCommands(cmd *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
	found, _, err := cmd.Root().Find(args)
	if err != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	var names []string
	for _, c := range found.Commands() {
		if c.IsAvailableCommand() {
			names = append(names, c.Name()+"\t"+c.Short)
		}
	}
	return names, cobra.ShellCompDirectiveNoFileComp
}
