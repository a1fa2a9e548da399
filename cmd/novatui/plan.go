package main

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"unicode"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/app/backup"
	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/output/planscript"
	"github.com/novatui/novatui/app/recovery/replay"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/app/session/runner"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text/nodepath"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
)

// planned are the procedures that can be asked for by name.
var planned = workflows.Plannable()

type planOptions struct {
	asks     bool // see planner
	term     *terminal
	finder   *clusterFinder
	sessions *connector

	nodes     []string
	gone      []string
	deleted   []string
	snapshots []string
	overrides []string
	cipher    string
	out       string
	replay    bool
	rescue    bool
	until     string
}

func newPlan(term *terminal, finder *clusterFinder, sessions *connector) *cobra.Command {
	o := &planOptions{term: term, finder: finder, sessions: sessions}
	cmd := &cobra.Command{
		Use:     "plan PROCEDURE",
		GroupID: groupRepair,
		Example: `  novatui plan restart --node master-2
  novatui plan rejoin --node master-2 --out rejoin.json
  novatui plan restore --snapshot ./backups --out restore.json
  novatui plan restore --snapshot ./backups --until 'before namespace shop was deleted'
  novatui plan restore --rescue --out restore.json
  novatui plan restore --snapshot master-1:/tmp/etcd_snapshot.db.tar.gz -o script
  novatui plan restore --snapshot /tmp/etcd.db --override 'restore-while-quorum=restore-while-quorum prod'
  novatui plan postrestore --delete-node worker-7 --out postrestore.json`,
		ValidArgs: planned,
		Args:      exactly(msg.M("usage.arg.procedure", "procedures", planned)),
		PreRunE:   term.offerFormats("text", "json", "script"),
		RunE: func(cmd *cobra.Command, args []string) error {
			return o.run(cmd, args[0])
		},
	}
	o.addNodesFlag(cmd, &o.nodes, "node")
	o.addNodesFlag(cmd, &o.gone, "gone")
	o.addSourceFlags(cmd)
	cmd.Flags().StringArrayVar(&o.overrides, "override", nil, "help.flag.override")
	cmd.Flags().StringSliceVar(&o.deleted, "delete-node", nil, "help.flag.delete-node")
	cmd.Flags().StringVar(&o.cipher, "cipher", "", "help.flag.cipher")
	cmd.Flags().StringVar(&o.out, "out", "", "help.flag.out")
	_ = cmd.MarkFlagFilename("out", "json")
	return cmd
}

func (o *planOptions) addNodesFlag(cmd *cobra.Command, nodes *[]string, flag string) {
	cmd.Flags().StringSliceVar(nodes, flag, nil, "help.flag."+flag)
	_ = cmd.RegisterFlagCompletionFunc(flag, func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
		cluster, _ := o.finder.named() // without one there is nothing to offer
		var names []string
		for _, n := range cluster.Nodes {
			names = append(names, n.Name)
		}
		return names, cobra.ShellCompDirectiveNoFileComp
	})
}

func (o *planOptions) addSourceFlags(cmd *cobra.Command) {
	cmd.Flags().StringArrayVar(&o.snapshots, "snapshot", nil, "help.flag.snapshot")
	cmd.Flags().BoolVar(&o.replay, "replay", false, "help.flag.replay")
	cmd.Flags().BoolVar(&o.rescue, "rescue", false, "help.flag.rescue")
	cmd.Flags().StringVar(&o.until, "until", "", "help.flag.until")
}

func (o *planOptions) run(cmd *cobra.Command, procedure string) error {
	return o.withPlan(cmd, procedure, func(pl planner, plan engine.Plan, facts etcdops.Facts, overrides map[string]string) error {
		return o.printPlan(pl, plan, facts, overrides)
	})
}

// withPlan builds the plan that the flags ask for, and calls use while its session is open.
func (o *planOptions) withPlan(cmd *cobra.Command, procedure string, use func(planner, engine.Plan, etcdops.Facts, map[string]string) error) error {
	request, err := o.planRequest(cmd, procedure)
	if err = cmp.Or(err, o.checkRescue(request.Procedure)); err != nil {
		return err
	}
	until, err := o.parseUntil(request.Procedure)
	if err != nil {
		return err
	}
	if o.out != "" {
		if err := checkOut(o.out); err != nil {
			return err
		}
	}
	ctx := cmd.Context()
	s, err := o.sessions.open(ctx, toChange)
	if err != nil {
		return err
	}
	defer s.Close()
	pl := planner{term: o.term, s: s, asks: o.asks}
	if o.asks && request.Overrides == nil {
		request.Overrides = map[string]string{}
	}
	if err := pl.chooseBeforePoint(ctx, request.Snapshots, until); err != nil {
		return err
	}
	d, err := pl.prepare(ctx, &request)
	if err != nil {
		return err
	}
	if request.Nodes, err = nodesMeant(request, d.verdict); err != nil {
		return err
	}
	plan, err := pl.planData(ctx, d, session.DataRequest{Request: request, Recovery: o.chooseRecovery(), Until: until})
	if err != nil {
		return err
	}
	return use(pl, plan, d.facts, request.Overrides)
}

// chooseRecovery returns the method that the flags insist on, or "".
func (o *planOptions) chooseRecovery() etcdops.Recovery {
	switch {
	case o.rescue:
		return etcdops.RecoveryRescue
	case o.wantsReplay():
		return etcdops.RecoveryReplay
	}
	return ""
}

// printPlan prints a plan, and saves it unless a preflight check blocks it.
func (o *planOptions) printPlan(pl planner, plan engine.Plan, facts etcdops.Facts, overrides map[string]string) (err error) {
	if blocked := runner.FindBlocking(plan, overrides); len(blocked) > 0 {
		defer pl.discardIntermediate(session.FindIntermediate(plan))
		switch o.term.format {
		case "text":
			err = output.WritePlan(o.term.stdout, withoutFileCommands(plan), o.term.advicePrinter())
		case "json":
			err = output.WriteJSON(o.term.stdout, plan)
		}
		if err != nil {
			return err
		}
		return o.term.runner().Refuse(plan.Procedure, blocked)
	}
	if o.out != "" || o.term.format != "text" || plan.Manual { // The plan outlives this process.
		pl.s.Intermediates.KeepSource(plan)
	}
	if o.out != "" {
		if err := writePlanFile(o.out, plan); err != nil {
			return err
		}
		if plan.Manual {
			o.term.advise("runbook.saved", "file", o.out)
		} else {
			o.term.advise("cmd.plan.saved", "file", o.out, "command", o.applyCommand(plan.Cluster))
		}
	}
	switch o.term.format {
	case "json":
		return output.WriteJSON(o.term.stdout, plan)
	case "script":
		return planscript.Write(o.term.stdout, plan, facts, pl.s.Inventory().Nodes, o.term.msgs())
	}
	return output.WritePlan(o.term.stdout, plan, o.term.advicePrinter())
}

// nodesMeant are the nodes that a procedure is asked for. One that acts on the whole cluster takes
// none, but those with which the diagnosis recommends it are its own words, and so is every member.
func nodesMeant(r planning.Request, v etcdops.Verdict) ([]string, error) {
	if workflows.ScopeOf(r.Procedure) != workflows.AllNodes || len(r.Nodes) == 0 {
		return r.Nodes, nil
	}
	var members []string
	for _, m := range v.Members {
		if m.Node != "" && m.State != nodeops.StateNoEtcd {
			members = append(members, m.Node)
		}
	}
	given := slices.Sorted(slices.Values(r.Nodes))
	if slices.Equal(given, slices.Sorted(slices.Values(members))) ||
		v.Recommended.Procedure == r.Procedure && slices.Equal(given, slices.Sorted(slices.Values(v.Recommended.Nodes))) {
		return nil, nil
	}
	return nil, wrongUsage(msg.M("usage.every-node", "procedure", string(r.Procedure)), msg.M("usage.hint.leave-out", "flags", "--node"))
}

// applyCommand is the command line that runs a saved plan as it is: apply asks the guards again,
// so that what was overridden for the plan has to be overridden there too.
func (o *planOptions) applyCommand(cluster string) string {
	parts := []string{"novatui apply", remote.Quote(o.out)}
	if flags := o.finder.origin.Flags(); flags != "" {
		parts = append(parts, flags)
	}
	for _, override := range o.overrides {
		parts = append(parts, "--override "+remote.Quote(override))
	}
	return strings.Join(append(parts, "--confirm="+remote.Quote(cluster)), " ")
}

// planRequest checks the command line before anything is connected.
func (o *planOptions) planRequest(cmd *cobra.Command, procedure string) (planning.Request, error) {
	r := planning.Request{Procedure: nodeops.Procedure(procedure), Nodes: o.nodes, Gone: o.gone, Cipher: o.cipher, DeleteNodes: o.deleted}
	scope, restores := workflows.ScopeOf(r.Procedure), r.Procedure == nodeops.ProcedureRestore || r.Procedure == nodeops.ProcedureRebuild
	switch {
	case !slices.Contains(planned, string(r.Procedure)):
		return r, wrongUsage(msg.M("usage.unknown-procedure", "given", procedure), suggestProcedure(cmd.Root(), procedure))
	case len(o.deleted) > 0 && r.Procedure != nodeops.ProcedurePostRestore:
		return r, wrongUsage(msg.M("usage.delete-node"), msg.M("usage.hint.leave-out", "flags", "--delete-node"))
	case scope != workflows.AllNodes && len(o.nodes) == 0:
		return r, wrongUsage(msg.M("usage.needs-node", "procedure", procedure), msg.M("usage.hint.node"))
	case scope == workflows.OneNode && len(o.nodes) > 1:
		return r, wrongUsage(msg.M("usage.one-node", "procedure", procedure), msg.M("usage.hint.one-node"))
	case scope != workflows.AllNodes && len(o.snapshots) > 0:
		return r, wrongUsage(msg.M("usage.no-snapshot", "procedure", procedure), helpHint(cmd))
	case restores && o.lacksSource():
		return r, wrongUsage(msg.M("usage.needs-snapshot"), msg.M("usage.hint.snapshot"))
	case scope == workflows.AllNodes && !restores && len(o.snapshots) > 0:
		return r, wrongUsage(msg.M("usage.every-node", "procedure", procedure), msg.M("usage.hint.leave-out", "flags", "--node, --snapshot"))
	}
	var err error
	if r.Snapshots, err = parseSnapshots(r.Procedure, o.snapshots); err != nil {
		return r, err
	}
	r.Overrides, err = parseOverrides(o.overrides)
	return r, err
}

func (o *planOptions) wantsReplay() bool { return o.replay || o.until != "" }

func (o *planOptions) lacksSource() bool { return len(o.snapshots) == 0 && !o.rescue }

// parseUntil checks --replay and --until.
func (o *planOptions) parseUntil(procedure nodeops.Procedure) (replay.Target, error) {
	if o.wantsReplay() && procedure != nodeops.ProcedureRestore && procedure != nodeops.ProcedureRebuild {
		return replay.Target{}, wrongUsage(msg.M("replay.usage.procedure"), msg.M("usage.hint.leave-out", "flags", "--replay, --until"))
	}
	if o.until == "" {
		return replay.Target{}, nil
	}
	return parsePoint(o.until)
}

// checkRescue checks that --rescue stands alone: it chooses its sources and its moment itself.
func (o *planOptions) checkRescue(procedure nodeops.Procedure) error {
	switch {
	case !o.rescue:
	case procedure != nodeops.ProcedureRestore:
		return wrongUsage(msg.M("usage.rescue.procedure"), msg.M("usage.hint.leave-out", "flags", "--rescue"))
	case len(o.snapshots) > 0 || o.wantsReplay():
		return wrongUsage(msg.M("usage.rescue.sources"), msg.M("usage.hint.leave-out", "flags", "--snapshot, --replay, --until"))
	}
	return nil
}

func parseSnapshots(procedure nodeops.Procedure, given []string) ([]planning.SnapshotRef, error) {
	var refs []planning.SnapshotRef
	for _, s := range given {
		ref, err := parseSnapshot(s)
		if err != nil {
			return nil, err
		}
		if procedure == nodeops.ProcedureRebuild && ref.Node == "" { // Blank nodes have no backup.
			ref.Node = etcdops.LocalNode
		}
		refs = append(refs, ref)
	}
	return refs, nil
}

// parseSnapshot reads [NODE:]PATH. A relative path or a stream is on this machine. A control character in the path is
// refused as an unsafe request, not as a typing error: no command is made of it.
func parseSnapshot(s string) (planning.SnapshotRef, error) {
	ref := planning.SnapshotRef{Path: s}
	if strings.IndexFunc(s, unicode.IsControl) >= 0 {
		return ref, fmt.Errorf("%w: the snapshot path %q contains a control character", engine.ErrRefused, s)
	}
	if filepath.IsAbs(s) {
		return ref, nil
	}
	if strings.HasPrefix(s, "s3://") {
		return ref, wrongUsage(msg.M("local.s3", "given", s), msg.M("local.hint.s3"))
	}
	if node, path := nodepath.Split(s); node == etcdops.LocalNode || nodepath.Matches(s) {
		return planning.SnapshotRef{Node: node, Path: path}, nil
	}
	if _, _, err := etcddb.ResolveLinks(s); s == "" || errors.Is(err, fs.ErrNotExist) && !backup.IsStdin(s) {
		return ref, wrongUsage(msg.M("usage.snapshot-path", "given", s), msg.M("usage.hint.snapshot-path"))
	}
	ref.Node = etcdops.LocalNode
	return ref, nil
}

// parseOverrides reads CHECK=PHRASE pairs.
func parseOverrides(list []string) (map[string]string, error) {
	if len(list) == 0 {
		return nil, nil
	}
	overrides := make(map[string]string, len(list))
	for _, o := range list {
		guard, phrase, ok := strings.Cut(o, "=")
		if !ok || guard == "" || phrase == "" {
			return nil, wrongUsage(msg.M("usage.override", "given", o), msg.M("usage.hint.override"))
		}
		overrides[guard] = phrase
	}
	return overrides, nil
}
