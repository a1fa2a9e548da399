package main

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/assets/msg"
)

const (
	groupRepair  = "repair"
	groupRuns    = "runs"
	groupLearn   = "learn"
	groupProgram = "program"
)

// newRoot is the whole command tree. Building it must stay cheap: it happens
// before the first screen and before `novatui version`.
func newRoot(p *program) *cobra.Command {
	root := &cobra.Command{
		Use:           "novatui",
		SilenceErrors: true,
		SilenceUsage:  true,
		Args:          rootArgs,
		PreRunE:       p.offerFormats(""),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return p.wizard(cmd.Context())
		},
		PersistentPreRunE: func(cmd *cobra.Command, _ []string) error { return p.checkGlobals(cmd) },
	}
	root.CompletionOptions.DisableDefaultCmd = true
	root.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error {
		return badFile(flagWords(err), helpHint(cmd))
	})
	p.globalFlags(root)
	root.AddGroup(
		&cobra.Group{ID: groupRepair, Title: "help.group.repair"},
		&cobra.Group{ID: groupRuns, Title: "help.group.runs"},
		&cobra.Group{ID: groupLearn, Title: "help.group.learn"},
		&cobra.Group{ID: groupProgram, Title: "help.group.program"},
	)
	root.AddCommand(
		newDiagnose(p), newExplain(p), newPlan(p), newApply(p), newRebuild(p), newSnapshot(p), newWho(p), newStarVault(p),
		newRuns(p), newWatch(p), newResume(p), newRollback(p), newReport(p), newReplay(p), newEvents(p), newUnlock(p),
		newDrill(p), newLab(p), newRehearse(p),
		newInit(p), newInfo(p), newVersion(p), newCompletion(p), newMan(p),
	)
	for _, cmd := range root.Commands() {
		if !cmd.Hidden {
			p.commands = append(p.commands, cmd.Name())
		}
	}
	root.SetHelpCommand(newHelp())
	root.SetHelpCommandGroupID(groupProgram)
	help := root.HelpFunc()
	root.SetHelpFunc(func(cmd *cobra.Command, args []string) {
		p.speakHelp(root)
		help(cmd, args)
	})
	return root
}

func (p *program) globalFlags(root *cobra.Command) {
	f := root.PersistentFlags()
	f.StringVar(&p.flags.cluster, "cluster", "", "help.flag.cluster")
	f.StringVar(&p.flags.nodes, "nodes", "", "help.flag.nodes")
	f.StringVar(&p.flags.unit, "unit", "", "help.flag.unit")
	f.StringVar(&p.flags.etcdUser, "etcd-user", "", "help.flag.etcd-user")
	f.StringVar(&p.flags.etcdPasswordFile, "etcd-password-file", "", "help.flag.etcd-password-file")
	f.StringVar(&p.flags.lang, "lang", "", "help.flag.lang")
	f.BoolVar(&p.flags.batch, "batch", false, "help.flag.batch")
	f.BoolVar(&p.flags.debug, "debug", false, "help.flag.debug")
	f.BoolVar(&p.flags.noColor, "no-color", false, "help.flag.no-color")
	f.StringVarP(&p.flags.output, "output", "o", "", "help.flag.output")
	root.Flags().SortFlags = false
	f.SortFlags = false
	_ = root.RegisterFlagCompletionFunc("lang", cobra.FixedCompletions(msg.Languages, cobra.ShellCompDirectiveNoFileComp))
	_ = root.RegisterFlagCompletionFunc("output", p.completeFormats)
	_ = root.MarkPersistentFlagFilename("cluster", "yaml", "yml")
}

// checkGlobals refuses what no command could work with.
func (p *program) checkGlobals(cmd *cobra.Command) error {
	if p.flags.lang != "" && p.flags.lang != "auto" && !slices.Contains(msg.Languages, p.flags.lang) {
		return wrongUsage(msg.M("usage.unknown-language", "given", p.flags.lang), msg.M("usage.hint.language"))
	}
	for _, name := range []string{"cluster", "nodes", "unit"} {
		// A variable that was not set must not choose another cluster.
		if f := cmd.Flag(name); f != nil && f.Changed && f.Value.String() == "" {
			return wrongUsage(msg.M("usage.empty-flag", "flag", "--"+name), msg.M("usage.hint.empty-flag"))
		}
	}
	if p.flags.cluster != "" && p.flags.nodes != "" {
		return wrongUsage(msg.M("usage.cluster-and-nodes"), msg.M("usage.hint.one-of-them"))
	}
	if err := checkUnit(p.flags.unit); err != nil {
		return err
	}
	if err := p.openDebugLog(cmd); err != nil {
		return err
	}
	return p.readEtcdUser()
}

// rootArgs turns a word that is no command into a usage error that names the
// nearest commands.
func rootArgs(cmd *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	return wrongUsage(msg.M("usage.unknown-command", "given", args[0]), near(args[0], subcommands(cmd), helpHint(cmd)))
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

// near names the words that somebody may have meant who mistyped one; without any the hint stays.
func near(given string, words []string, hint msg.Msg) msg.Msg {
	all := &cobra.Command{SuggestionsMinimumDistance: 2}
	for _, word := range words {
		all.AddCommand(&cobra.Command{Use: word, Run: func(*cobra.Command, []string) {}})
	}
	if meant := all.SuggestionsFor(given); len(meant) > 0 {
		return msg.M("usage.hint.near", "commands", meant)
	}
	return hint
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
		return wrongUsage(msg.M("usage.no-subcommand", "command", cmd.CommandPath(), "given", args[0]), near(args[0], names, oneOf(names)))
	}
	return wrongUsage(msg.M("usage.needs-subcommand", "command", cmd.CommandPath(), "commands", names), helpHint(cmd))
}

func helpHint(cmd *cobra.Command) msg.Msg {
	return msg.M("usage.hint.help", "command", cmd.CommandPath())
}

func oneOf(list []string) msg.Msg { return msg.M("usage.hint.one-of", "list", list) }

// newHelp is cobra's help command, with a usage error where cobra would print
// the help of the program and succeed.
func newHelp() *cobra.Command {
	return &cobra.Command{
		Use: "help [COMMAND]",
		Example: `  novatui help plan
  novatui help lab break`,
		ValidArgsFunction: completeCommands,
		RunE: func(cmd *cobra.Command, args []string) error {
			found, rest, err := cmd.Root().Find(args)
			if err != nil || len(rest) > 0 {
				return wrongUsage(msg.M("usage.no-help", "given", strings.Join(args, " ")), helpHint(cmd.Root()))
			}
			return found.Help()
		},
	}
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
