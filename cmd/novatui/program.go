package main

import (
	"context"
	"slices"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/app/session/runner"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote/inventory"
)

// program is one invocation. It holds what the global flags set, and newRoot hands each command the parts that it needs.
type program struct {
	term  terminal
	login etcdLogin
	debug debugLog
}

// run executes the command line and returns the exit status. It is the only
// place that prints errors.
func (p *program) run(args []string) int {
	ctx, stop := runner.WithSignals(context.Background())
	defer stop()
	root := newRoot(p)
	root.SetArgs(args)
	root.SetIn(p.term.stdin)
	root.SetOut(p.term.stdout)
	root.SetErr(p.term.stderr)
	if len(args) > 0 && args[0] == cobra.ShellCompRequestCmd {
		speakHelp(p.term.msgs(), root) // a shell shows the short texts beside the names
	}
	err := root.ExecuteContext(ctx)
	if err != nil {
		p.term.printError(ctx, err)
	}
	status := exitStatus(ctx, err)
	p.debug.close(&p.term, status)
	return status
}

// newConnector returns the connector, and through it the finder, that all commands of an invocation share.
func (p *program) newConnector() *connector {
	finder := &clusterFinder{term: &p.term, origin: &p.term.origin}
	return &connector{term: &p.term, finder: finder, login: &p.login, debug: &p.debug}
}

func (p *program) globalFlags(root *cobra.Command) {
	f := root.PersistentFlags()
	f.StringVar(&p.term.origin.ClusterFile, "cluster", "", "help.flag.cluster")
	f.StringVar(&p.term.origin.Nodes, "nodes", "", "help.flag.nodes")
	f.StringVar(&p.term.origin.Unit, "unit", "", "help.flag.unit")
	f.StringVar(&p.login.user, "etcd-user", "", "help.flag.etcd-user")
	f.StringVar(&p.login.passwordFile, "etcd-password-file", "", "help.flag.etcd-password-file")
	f.StringVar(&p.term.lang, "lang", "", "help.flag.lang")
	f.BoolVar(&p.term.batch, "batch", false, "help.flag.batch")
	f.BoolVar(&p.debug.enabled, "debug", false, "help.flag.debug")
	f.BoolVar(&p.term.noColor, "no-color", false, "help.flag.no-color")
	f.StringVarP(&p.term.output, "output", "o", "", "help.flag.output")
	root.Flags().SortFlags = false
	f.SortFlags = false
	_ = root.RegisterFlagCompletionFunc("lang", cobra.FixedCompletions(msg.Languages, cobra.ShellCompDirectiveNoFileComp))
	_ = root.RegisterFlagCompletionFunc("output", p.term.completeFormats)
	_ = root.MarkPersistentFlagFilename("cluster", "yaml", "yml")
}

// checkGlobals refuses what no command could work with.
func (p *program) checkGlobals(cmd *cobra.Command) error {
	if p.term.lang != "" && p.term.lang != "auto" && !slices.Contains(msg.Languages, p.term.lang) {
		return wrongUsage(msg.M("usage.unknown-language", "given", p.term.lang), msg.M("usage.hint.language"))
	}
	for _, name := range []string{"cluster", "nodes", "unit"} {
		// A variable that was not set must not choose another cluster.
		if f := cmd.Flag(name); f != nil && f.Changed && f.Value.String() == "" {
			return wrongUsage(msg.M("usage.empty-flag", "flag", "--"+name), msg.M("usage.hint.empty-flag"))
		}
	}
	if p.term.origin.ClusterFile != "" && p.term.origin.Nodes != "" {
		return wrongUsage(msg.M("usage.cluster-and-nodes"), msg.M("usage.hint.one-of-them"))
	}
	if given := p.term.origin.ClusterFile; given != "" {
		file, err := inventory.Resolve(given, p.term.env.get("XDG_CONFIG_HOME"))
		if p.term.origin.ClusterFile = file; err != nil {
			return badFile(err, msg.Msg{})
		}
	}
	if err := checkUnit(p.term.origin.Unit); err != nil {
		return err
	}
	if err := p.debug.open(cmd, p.term.env.stateDir()); err != nil {
		return err
	}
	return p.login.read(cmd.Context(), p.term.env)
}
