// Package workflows holds novatui's procedures. Each is one file that reads
// top-down like the runbook it replaces: guards first, then the stages. What
// only it needs is in the files that begin with its name, such as
// rebuild_steps.go and rebuild_guards.go. Shared steps are in internal/stepkit,
// and the verifications in internal/verify. Guards are in internal/guard, and
// those that need a plan's input (internal/planning) in guards*.go.
//
// A procedure is planned from facts and a request, as plain data with
// functions beside it. The same function builds the plan again, from the facts
// stored in the plan when a run is resumed, from fresh facts when a saved plan
// is applied; nothing else may influence it.
package workflows

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
)

// ErrRequest is a request that makes no sense as it stands (an unknown node,
// no snapshot named): a usage error, found before any guard is asked.
var ErrRequest = errors.New("bad request")

// badRequest is ErrRequest with what is wrong, in the reader's language.
func badRequest(m msg.Msg) error { return fmt.Errorf("%w: %w", ErrRequest, msg.Error{Msg: m}) }

// Site is the cluster as a procedure meets it: facts, fresh facts, snapshots.
type Site interface {
	// Collect asks etcd everywhere, and the given nodes for everything; what
	// it does not ask for is as prev has it. With nodes nil it asks all nodes.
	Collect(ctx context.Context, prev etcdops.Facts, nodes []string) (etcdops.Facts, error)
	// Status asks for unit and endpoint states only, for waiting.
	Status(ctx context.Context, prev etcdops.Facts) (etcdops.Facts, error)
	// Readyz asks a node's API server alone, for waiting.
	Readyz(ctx context.Context, node string) nodeops.ReadyzFacts
	// FindCopies finds all copies of the data on the nodes, and compares them; those in files too where a quorum
	// serves, if files says so.
	FindCopies(ctx context.Context, f etcdops.Facts, files bool) (etcdops.Facts, error)
	// CompareCopy compares a copy that FindCopies has only listed.
	CompareCopy(ctx context.Context, f etcdops.Facts, node, path string) etcdops.Facts
	// Inspect looks into a snapshot file on a node without changing it. known
	// is what was looked into before: a file with the sha256 of one of them is
	// that one, and is not unpacked and read again.
	Inspect(ctx context.Context, f etcdops.Facts, node, path string, known []nodeops.Snapshot) (nodeops.Snapshot, error)
	// CountKeys counts the user keys through a node's endpoint, as they were at
	// a revision (0: now). etcdops.ErrCompacted when it is not kept any more.
	CountKeys(ctx context.Context, node string, revision int64) (int64, error)
	// Kubernetes reads through a node's endpoint what the parts of Kubernetes say of
	// themselves, as it was at a revision (0: now).
	Kubernetes(ctx context.Context, node string, revision int64) (etcdops.KubernetesFacts, error)
	// OwnProgram is novatui itself, for nodes that have no tool for a snapshot.
	OwnProgram() nodeops.OwnProgram
	// Equip says of every node whether that can be used there.
	Equip(ctx context.Context, f etcdops.Facts) etcdops.Facts
}

// Build plans a procedure on facts. The plan's guards are evaluated but not
// enforced: a plan that is blocked can still be shown.
func Build(ctx context.Context, site Site, f etcdops.Facts, v etcdops.Verdict, r planning.Request) (engine.Plan, error) {
	return buildKnowing(ctx, site, f, v, r, planning.Stored{})
}

// checkPlatform refuses a platform for which there is neither a repair nor a runbook. Blank nodes can be rebuilt.
func checkPlatform(f etcdops.Facts, r planning.Request, known planning.Stored) error {
	rebuilds := usesFullBackup(r) || known.Undone != nil && known.Undone.Rebuild != nil
	if p := f.Platform(); p.Foreign() && !isManual(f) && (!rebuilds || p != nodeops.PlatformNone) {
		return fmt.Errorf("%w: %w", engine.ErrRefused, &etcdops.PlatformError{Platform: p})
	}
	return nil
}

// buildKnowing is Build where some is known from before: snapshots that were
// looked into, and the run that a rollback takes back.
func buildKnowing(ctx context.Context, site Site, f etcdops.Facts, v etcdops.Verdict, r planning.Request, known planning.Stored) (engine.Plan, error) {
	if err := checkPlatform(f, r, known); err != nil {
		return engine.Plan{}, err
	}
	isNew := r.Tag == ""
	if isNew {
		r = narrowRebuild(f, v, r)
		r.Tag = f.CollectedAt.UTC().Format(engine.TagLayout)
	}
	stored, err := collectBasis(ctx, site, f, v, r, known)
	if err != nil {
		return engine.Plan{}, err
	}
	if planning.Replaces(r.Procedure) {
		source := planning.NewInput(stored, r).SourceRevision()
		if isNew {
			r.Bump = etcdops.ChooseBump(f, source)
		}
		if r.Bump > etcdops.MaxRevision-source {
			return engine.Plan{}, fmt.Errorf("%w: %w", engine.ErrRefused, msg.Error{Msg: msg.M("request.bump-overflow", "revision", source, "bump", r.Bump)})
		}
	}
	return build(newPlanner(site, stored, r))
}

// collectBasis adds to the facts what a request needs to know of the snapshots and data directories.
func collectBasis(ctx context.Context, site Site, f etcdops.Facts, v etcdops.Verdict, r planning.Request, known planning.Stored) (planning.Stored, error) {
	if usesFullBackup(r) && !isManual(f) {
		return prepareRebuild(ctx, site, planning.Stored{Facts: f, Verdict: v}, r, known.Snapshots)
	}
	diagnosed := f.Copies
	if setsAside(r.Procedure) && f.Copies.LookedAt.IsZero() {
		var err error
		if f, err = site.FindCopies(ctx, f, r.Procedure == nodeops.ProcedureRestore); err != nil {
			return planning.Stored{}, fmt.Errorf("searching for snapshots and data directories: %w", err)
		}
	}
	stored := planning.Stored{Facts: f, Verdict: v, Undone: known.Undone}
	if r.Procedure == nodeops.ProcedureRestore {
		infos, err := inspectAll(ctx, site, f, r, known.Snapshots)
		if err != nil {
			return planning.Stored{}, err
		}
		stored.Snapshots, stored.Facts = infos, site.CompareCopy(ctx, f, infos[0].Node, infos[0].Path)
		if s := infos[0]; diagnosed.IsUnread(s.Node, s.Path) && !stored.Facts.Copies.IsUnread(s.Node, s.Path) {
			// The backup may show that the cluster was replaced, which changes the plan. apply diagnoses with it too.
			stored.Verdict = diagnosis.Diagnose(stored.Facts)
			stored.Verdict.NoWritesSince = DateOutage(planning.Stored{Facts: f, Verdict: v}, stored)
		}
		if slices.ContainsFunc(infos, func(s nodeops.Snapshot) bool { return s.Packing != etcddb.Plain }) {
			stored.Facts = site.Equip(ctx, stored.Facts) // it unpacks them
		}
	}
	stored.Facts.Encryption = checkEncryption(ctx, site, planning.NewInput(stored, r))
	return stored, nil
}

// Rebuild makes the functions of a stored plan again, from its own facts: how
// a run is resumed. Guards and probes of the steps look at fresh facts.
func Rebuild(site Site, p engine.Plan) (engine.Plan, error) {
	o, err := Open(p)
	if err != nil {
		return engine.Plan{}, err
	}
	return build(newPlanner(site, o.Before, o.Request))
}

// Reapply plans a stored plan again on fresh facts: how a saved plan is
// applied. It returns engine.ErrPlanStale when the result would do anything
// else than the stored plan. A plan of another version that makes the same changes
// is accepted: the result then has another hash, and the caller tells the user.
func Reapply(ctx context.Context, site Site, f etcdops.Facts, v etcdops.Verdict, p engine.Plan, overrides map[string]string) (engine.Plan, error) {
	o, err := Open(p)
	if err != nil {
		return engine.Plan{}, err
	}
	if err := checkUnused(o, f); err != nil {
		return engine.Plan{}, err
	}
	r := o.Request
	for id, phrase := range overrides {
		if r.Overrides == nil {
			r.Overrides = map[string]string{}
		}
		r.Overrides[id] = phrase
	}
	v.NoWritesSince = DateOutage(o.Before, planning.Stored{Facts: f, Verdict: v})
	fresh, err := buildKnowing(ctx, site, f, v, r, o.Before)
	if err != nil {
		return engine.Plan{}, err
	}
	if fresh.Hash != p.Hash {
		if err := checkSavedPlan(site, o, fresh); err != nil {
			return fresh, err
		}
	}
	fresh.CreatedAt, fresh.HasRunDir = p.CreatedAt, hasRunDir(f, p.Tag)
	return fresh, nil
}

func build(pl *planner) (engine.Plan, error) {
	r := pl.In.Request
	for _, node := range slices.Concat(r.Nodes, r.Gone) {
		_, ok := pl.In.Facts.NodeByName(node)
		if r.Procedure == nodeops.ProcedureRemove && !ok {
			_, ok = query.FindMember(pl.In.Facts, node)
		}
		if ids := namesakes(pl.In.Facts, node); len(ids) > 1 && r.Procedure == nodeops.ProcedureRemove {
			return engine.Plan{}, badRequest(msg.M("request.namesakes", "name", node, "ids", ids))
		}
		if !ok {
			return engine.Plan{}, badRequest(msg.M("request.node", "node", node, "cluster", pl.In.Facts.Config.Cluster))
		}
	}
	if r.Cipher != "" && (r.Procedure != nodeops.ProcedureEncrypt || !slices.Contains(ciphers, r.Cipher)) {
		return engine.Plan{}, badRequest(msg.M("request.cipher", "ciphers", ciphers))
	}
	if p, known := procedureOf(r.Procedure); known {
		if len(r.Gone) > 0 && !p.gone {
			return engine.Plan{}, badRequest(msg.M("request.gone", "procedure", string(r.Procedure)))
		}
		if isManual(pl.In.Facts) {
			return buildManual(pl)
		}
		if no, refused := notHere(p, pl.In.Facts); refused {
			d := newPlan(pl, r, msg.M("ui.procedure."+string(p.name)))
			d.Guards(no)
			return d.finish()
		}
		return p.build(pl, r)
	}
	return engine.Plan{}, badRequest(msg.M("request.procedure", "procedure", string(r.Procedure), "procedures", Plannable()))
}

// newPlan starts a plan with what all procedures have in common.
func newPlan(pl *planner, r planning.Request, title msg.Msg) *draft {
	f := pl.In.Facts
	b := engine.NewPlan(string(r.Procedure), f.Config.Cluster, f.Config.Environment, r.Tag, time.Now().UTC())
	b.Title(title)
	b.Nodes(query.Without(query.NodeNames(f), pl.In.Gone())...)
	// Overrides are typed at apply too and change nothing about what is done,
	// so that they are no part of what the hash covers.
	input := r
	input.Overrides = nil
	b.Input(input)
	basis := planning.Stored{Facts: f, Verdict: pl.In.Verdict, Snapshots: pl.In.Snapshots}
	if pl.In.Rebuild != nil { // Its input has the nodes as they will be.
		basis.Facts, basis.Rebuild = pl.In.Stored.Facts, pl.In.Stored.Rebuild
	}
	b.Basis(stripJournals(basis))
	b.Identity(identity(basis))
	b.FactsAt(f.CollectedAt)
	b.Refresh(pl.Live.Refresh)
	b.Taken(pl.Taken)
	d := &draft{Builder: b, pl: pl}
	pl.Frame.Begin(pl, d)
	return d
}

// inspectAll resolves the request's snapshot references and looks into each.
func inspectAll(ctx context.Context, site Site, f etcdops.Facts, r planning.Request, known []nodeops.Snapshot) ([]nodeops.Snapshot, error) {
	if len(r.Snapshots) == 0 {
		return nil, badRequest(msg.M("request.snapshot"))
	}
	var infos []nodeops.Snapshot
	for _, ref := range r.Snapshots {
		holders := holdersOf(f, ref)
		if len(holders) == 0 {
			return nil, badRequest(msg.M("request.snapshot-nowhere", "path", ref.Path))
		}
		for _, node := range holders {
			info, err := site.Inspect(ctx, f, node, ref.Path, slices.Concat(known, infos))
			if err != nil {
				return nil, fmt.Errorf("inspecting snapshot %s on %s: %w", ref.Path, node, err)
			}
			info.Own = isOwnDatabase(f, info)
			infos = append(infos, info)
		}
	}
	return infos, nil
}

// holdersOf lists the nodes that a reference can mean: the one it names, or
// every reachable one on which a copy of that path was found.
func holdersOf(f etcdops.Facts, ref planning.SnapshotRef) []string {
	if ref.Node != "" {
		return []string{ref.Node}
	}
	var nodes []string
	for _, n := range f.Nodes {
		has := slices.ContainsFunc(n.Snapshots, func(s nodeops.Snapshot) bool { return s.Path == ref.Path }) ||
			slices.ContainsFunc(f.Copies.List, func(c etcdops.Copy) bool { return c.Node == n.Node && c.Path == ref.Path })
		if n.Reachable && has {
			nodes = append(nodes, n.Node)
		}
	}
	return nodes
}
