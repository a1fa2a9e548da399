package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"unicode"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/cmd/novatui/internal/output"
	"github.com/novatui/novatui/cmd/novatui/internal/planscript"
	"github.com/novatui/novatui/cmd/novatui/internal/runner"
	"github.com/novatui/novatui/cmd/novatui/internal/snapshot/backup"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/history"
	"github.com/novatui/novatui/internal/recovery/replay"
	"github.com/novatui/novatui/internal/text/nodepath"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/session"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

// planned are the procedures that can be asked for by name.
var planned = workflows.Plannable()

type planFlags struct {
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

func newPlan(p *program) *cobra.Command {
	var f planFlags
	cmd := &cobra.Command{
		Use:     "plan PROCEDURE",
		GroupID: groupRepair,
		Example: `  novatui plan restart --node master-2
  novatui plan rejoin --node master-2 --out rejoin.json
  novatui plan restore --snapshot ./backups --out restore.json
  novatui plan restore --snapshot ./backups --replay --out restore.json
  novatui plan restore --snapshot ./backups --until 'before namespace shop was deleted'
  novatui plan restore --rescue --out restore.json
  novatui plan restore --snapshot master-1:/tmp/etcd_snapshot.db.tar.gz -o script
  novatui plan restore --snapshot /tmp/etcd.db --override 'restore-while-quorum=restore-while-quorum prod'
  novatui plan postrestore --delete-node worker-7 --out postrestore.json`,
		ValidArgs: planned,
		Args:      exactly(msg.M("usage.arg.procedure", "procedures", planned)),
		PreRunE:   p.offerFormats("text", "json", "script"),
		RunE: func(cmd *cobra.Command, args []string) error {
			return p.plan(cmd, args[0], f)
		},
	}
	cmd.Flags().StringSliceVar(&f.nodes, "node", nil, "help.flag.node")
	cmd.Flags().StringSliceVar(&f.gone, "gone", nil, "help.flag.gone")
	cmd.Flags().StringArrayVar(&f.snapshots, "snapshot", nil, "help.flag.snapshot")
	cmd.Flags().BoolVar(&f.replay, "replay", false, "help.flag.replay")
	cmd.Flags().BoolVar(&f.rescue, "rescue", false, "help.flag.rescue")
	cmd.Flags().StringVar(&f.until, "until", "", "help.flag.until")
	cmd.Flags().StringArrayVar(&f.overrides, "override", nil, "help.flag.override")
	cmd.Flags().StringSliceVar(&f.deleted, "delete-node", nil, "help.flag.delete-node")
	cmd.Flags().StringVar(&f.cipher, "cipher", "", "help.flag.cipher")
	cmd.Flags().StringVar(&f.out, "out", "", "help.flag.out")
	_ = cmd.MarkFlagFilename("out", "json")
	for _, flag := range []string{"node", "gone"} {
		_ = cmd.RegisterFlagCompletionFunc(flag, func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
			cluster, _ := p.named() // without one there is nothing to offer
			var names []string
			for _, n := range cluster.Nodes {
				names = append(names, n.Name)
			}
			return names, cobra.ShellCompDirectiveNoFileComp
		})
	}
	return cmd
}

func (p *program) plan(cmd *cobra.Command, procedure string, f planFlags) error {
	request, err := planRequest(cmd, procedure, f)
	if err = cmp.Or(err, f.checkRescue(request.Procedure)); err != nil {
		return err
	}
	until, err := f.parseUntil(request.Procedure)
	if err != nil {
		return err
	}
	if f.out != "" {
		if err := checkOut(f.out); err != nil {
			return err
		}
	}
	ctx := cmd.Context()
	s, err := p.openSession(ctx)
	if err != nil {
		return err
	}
	defer s.Close()
	if err := p.chooseBeforePoint(ctx, s, request.Snapshots, until); err != nil {
		return err
	}
	if request.Snapshots, err = p.backups().ChooseSources(ctx, s, request); err != nil {
		return runner.WrapRequestError(err)
	}
	facts, verdict, err := s.Diagnose(ctx)
	if err != nil {
		return err
	}
	if request.Nodes, err = nodesMeant(request, verdict); err != nil {
		return err
	}
	plan, err := p.buildAsFlagged(ctx, s, facts, verdict, request, f, until)
	if err != nil {
		return err
	}
	if request.Procedure == etcdops.ProcedureRestore && !f.wantsReplay() && !f.rescue && mayReplay(plan) {
		defer p.advise("replay.offer") // After the plan, where it is seen.
	}
	return p.printPlan(s, plan, facts, f, request.Overrides)
}

// buildAsFlagged builds the plan. With --rescue, --replay or --until it makes the plan's snapshot first.
func (p *program) buildAsFlagged(ctx context.Context, s *session.Session, facts etcdops.Facts, verdict etcdops.Verdict, request workflows.Request, f planFlags, until replay.Target) (engine.Plan, error) {
	if f.rescue {
		return p.planRescue(ctx, s, facts, request)
	}
	plan, err := s.Build(ctx, facts, verdict, request)
	if err != nil || !f.wantsReplay() || plan.Procedure == string(etcdops.ProcedureRejoin) { // A rebuild beside a quorum uses no snapshot.
		return plan, runner.WrapRequestError(err)
	}
	return p.planReplay(ctx, s, plan, until, request.Overrides)
}

// printPlan prints a plan, and saves it unless a preflight check blocks it.
func (p *program) printPlan(s *session.Session, plan engine.Plan, facts etcdops.Facts, f planFlags, overrides map[string]string) (err error) {
	if blocked := runner.FindBlocking(plan, overrides); len(blocked) > 0 {
		defer p.discardIntermediate(s, session.FindIntermediate(plan))
		switch p.format {
		case "text":
			err = output.WritePlan(p.stdout, withoutFileCommands(plan), p.advicePrinter())
		case "json":
			err = output.WriteJSON(p.stdout, plan)
		}
		if err != nil {
			return err
		}
		return p.runner().Refuse(plan.Procedure, blocked)
	}
	if f.out != "" {
		if err := writePlanFile(f.out, plan); err != nil {
			return err
		}
		if plan.Manual {
			p.advise("runbook.saved", "file", f.out)
		} else {
			p.advise("cmd.plan.saved", "file", f.out, "command", p.applyCommand(f, plan.Cluster))
		}
	}
	switch p.format {
	case "json":
		return output.WriteJSON(p.stdout, plan)
	case "script":
		return planscript.Write(p.stdout, plan, facts, s.Inventory().Nodes, p.msgs())
	}
	return output.WritePlan(p.stdout, plan, p.advicePrinter())
}

// nodesMeant are the nodes that a procedure is asked for. One that acts on the whole cluster takes
// none, but those with which the diagnosis recommends it are its own words, and so is every member.
func nodesMeant(r workflows.Request, v etcdops.Verdict) ([]string, error) {
	if workflows.ScopeOf(r.Procedure) != workflows.AllNodes || len(r.Nodes) == 0 {
		return r.Nodes, nil
	}
	var members []string
	for _, m := range v.Members {
		if m.Node != "" && m.State != etcdops.StateNoEtcd {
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
func (p *program) applyCommand(f planFlags, cluster string) string {
	parts := []string{"novatui apply", remote.Quote(f.out)}
	if flags := p.ledBy().Flags(); flags != "" {
		parts = append(parts, flags)
	}
	for _, o := range f.overrides {
		parts = append(parts, "--override "+remote.Quote(o))
	}
	return strings.Join(append(parts, "--confirm="+remote.Quote(cluster)), " ")
}

// planRequest checks the command line before anything is connected.
func planRequest(cmd *cobra.Command, procedure string, f planFlags) (workflows.Request, error) {
	r := workflows.Request{Procedure: etcdops.Procedure(procedure), Nodes: f.nodes, Gone: f.gone, Cipher: f.cipher, DeleteNodes: f.deleted}
	scope, restores := workflows.ScopeOf(r.Procedure), r.Procedure == etcdops.ProcedureRestore || r.Procedure == etcdops.ProcedureRebuild
	switch {
	case !slices.Contains(planned, string(r.Procedure)):
		return r, wrongUsage(msg.M("usage.unknown-procedure", "given", procedure), near(procedure, planned, oneOf(planned)))
	case len(f.deleted) > 0 && r.Procedure != etcdops.ProcedurePostRestore:
		return r, wrongUsage(msg.M("usage.delete-node"), msg.M("usage.hint.leave-out", "flags", "--delete-node"))
	case scope != workflows.AllNodes && len(f.nodes) == 0:
		return r, wrongUsage(msg.M("usage.needs-node", "procedure", procedure), msg.M("usage.hint.node"))
	case scope == workflows.OneNode && len(f.nodes) > 1:
		return r, wrongUsage(msg.M("usage.one-node", "procedure", procedure), msg.M("usage.hint.one-node"))
	case scope != workflows.AllNodes && len(f.snapshots) > 0:
		return r, wrongUsage(msg.M("usage.no-snapshot", "procedure", procedure), helpHint(cmd))
	case restores && f.lacksSource():
		return r, wrongUsage(msg.M("usage.needs-snapshot"), msg.M("usage.hint.snapshot"))
	case scope == workflows.AllNodes && !restores && len(f.snapshots) > 0:
		return r, wrongUsage(msg.M("usage.every-node", "procedure", procedure), msg.M("usage.hint.leave-out", "flags", "--node, --snapshot"))
	}
	var err error
	if r.Snapshots, err = parseSnapshots(r.Procedure, f.snapshots); err != nil {
		return r, err
	}
	r.Overrides, err = parseOverrides(f.overrides)
	return r, err
}

func parseSnapshots(procedure etcdops.Procedure, given []string) ([]workflows.SnapshotRef, error) {
	var refs []workflows.SnapshotRef
	for _, s := range given {
		ref, err := parseSnapshot(s)
		if err != nil {
			return nil, err
		}
		if procedure == etcdops.ProcedureRebuild && ref.Node == "" { // Blank nodes have no backup.
			ref.Node = etcdops.LocalNode
		}
		refs = append(refs, ref)
	}
	return refs, nil
}

// parseSnapshot reads [NODE:]PATH. A relative path or a stream is on this machine. A control character in the path is
// refused as an unsafe request, not as a typing error: no command is made of it.
func parseSnapshot(s string) (workflows.SnapshotRef, error) {
	ref := workflows.SnapshotRef{Path: s}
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
		return workflows.SnapshotRef{Node: node, Path: path}, nil
	}
	if _, _, err := history.ResolveLinks(s); s == "" || errors.Is(err, fs.ErrNotExist) && !backup.IsStdin(s) {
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

// writePlanFile writes a plan where only its owner can read it: it holds the
// facts about the cluster. An existing file is replaced whole or not at all, and
// a link stays one.
func writePlanFile(path string, plan engine.Plan) error {
	b, err := engine.EncodePlan(plan)
	if err != nil {
		return err
	}
	if target, err := filepath.EvalSymlinks(path); err == nil {
		path = target
	}
	if err := engine.WriteFile(path, b); err != nil {
		return badFile(err, msg.M("usage.hint.writable"))
	}
	return nil
}

// checkOut refuses to write a plan over what is no file: renaming one onto
// /dev/stdout or /dev/null, as root, would take the device away from everybody.
// It is asked before anything is connected.
func checkOut(path string) error {
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() {
		return wrongUsage(msg.M("usage.out-not-file", "path", path), msg.M("usage.hint.out-not-file"))
	}
	if info, err := os.Stat(filepath.Dir(path)); err != nil || !info.IsDir() {
		return wrongUsage(msg.M("usage.out-no-folder", "path", filepath.Dir(path)), msg.M("usage.hint.out-no-folder"))
	}
	return nil
}
