package workflows

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/workflows/engine"
)

// Undone is the run that a rollback takes back: what it was asked to do, the
// facts that it began with (which is what the rollback leads back to), and
// which of its steps were begun.
type Undone struct {
	Run     string          `json:"run"`
	Request Request         `json:"request"`
	Title   msg.Msg         `json:"title"`
	Facts   etcdops.Facts   `json:"facts"`
	Verdict etcdops.Verdict `json:"verdict"`
	// Begun are the changing steps whose action was begun, whatever is known of
	// its end: the steps that take them back ask reality first.
	Begun []string `json:"begun"`
	// Joined is the initial cluster that a rejoin was given, and wrote down.
	Joined string `json:"joined,omitempty"`
	// Done says that the run had ended well.
	Done bool `json:"done,omitempty"`
	// Unapproved: it has only prepared a restore, and was killed before it could take that away again.
	Unapproved bool `json:"unapproved,omitempty"`
	// Seq is the number of the last event in its journal.
	Seq uint64 `json:"seq"`
}

// begun reports whether the run has begun a step of a kind that is about a node.
func (u *Undone) begun(kind StepKind, node string) bool {
	return slices.Contains(u.Begun, stepID(kind, node))
}

// rolling is a rollback: a world whose base is what was when the run began that it takes back.
type rolling struct{ *world }

// on lists the nodes, in the facts' order, on which a kind of step was begun.
func (u *Undone) on(kind StepKind) []string {
	return slices.DeleteFunc(u.hosts(), func(node string) bool { return !u.begun(kind, node) })
}

// serves reports whether the run may have started a cluster that it restored, into
// which clients then write. A rejoin starts its member in the cluster that is there.
func (u *Undone) serves() bool { return len(u.on(StepPlace)) > 0 && len(u.on(StepStart)) > 0 }

// nodes are those that the run acts on.
func (u *Undone) nodes() []string {
	if u.Request.Procedure == etcdops.ProcedureJoin || u.Request.Procedure == etcdops.ProcedureRemove {
		return nil // until they can be taken back no more, they have changed nothing on a member's node
	}
	if len(u.Request.Nodes) > 0 {
		return u.Request.Nodes
	}
	return u.hosts()
}

// hosts are those on which the run may have done anything.
func (u *Undone) hosts() []string { return founders(u.Facts, u.Request.givenUp()) }

// Rollback plans to take a run back, from its stored plan, from what its journal
// adds up to, and from the facts as they are now. The guards say how far it can
// go; see engine.CanUndo for what is refused before.
func Rollback(ctx context.Context, site Site, f etcdops.Facts, v etcdops.Verdict, stored engine.Plan, state engine.State) (engine.Plan, error) {
	if err := engine.CanUndo(stored, state); err != nil {
		return engine.Plan{}, fmt.Errorf("taking back run %s: %w", state.Run, err)
	}
	o, err := Open(stored)
	if err != nil {
		return engine.Plan{}, err
	}
	r := o.Request
	r.Overrides = nil
	r.Tag = stored.Tag
	u := &Undone{
		Run: state.Run, Request: r, Title: stored.Title, Facts: o.Before.Facts, Verdict: o.Before.Verdict,
		Begun: engine.Changing(stored, state), Joined: state.Values[slotCluster],
		Done: state.Outcome == engine.OutcomeDone, Seq: state.LastSeq,
	}
	u.Unapproved = Ahead(stored) != "" && state.Approval.Confirm == "" && !state.Taken && len(u.on(StepStop)) == 0
	request := Request{Procedure: etcdops.ProcedureRollback, Run: state.Run, Tag: tagAfter(f.CollectedAt, stored.Tag)}
	back, err := buildKnowing(ctx, site, f, v, request, Stored{Undone: u})
	if err != nil || !state.Taken {
		return back, err
	}
	found, unseen := back.Taken(back.Nodes)
	if len(unseen) > 0 && !found.Stops() {
		return back, fmt.Errorf("%w: %w", engine.ErrRefused, msg.Error{Msg: msg.M("engine.taken-unseen", "nodes", unseen)})
	}
	if found.Stops() {
		return back, &engine.RefusedError{Findings: []engine.Finding{found}}
	}
	return back, nil
}

// tagAfter is a tag of its own for the rollback, later than that of the run,
// whose names stand on the nodes.
func tagAfter(at time.Time, tag string) string {
	own := at.UTC().Format(engine.TagLayout)
	for own <= tag {
		at = at.Add(time.Second)
		own = at.UTC().Format(engine.TagLayout)
	}
	return own
}

// rollback leads back to the facts that a run began with, in the reverse order
// of what it did. What the run restored is set aside like everything else,
// never deleted. Nothing old starts before everything new is proved stopped
// (docs/procedures.md, "Never two clusters").
//
// How far it goes: a restart and everything before `member remove` of a rejoin
// can be taken back as if it had not been. After the removal there is no way
// back, because etcd refuses the data of a removed member for ever
// (etcd's documentation, runtime reconfiguration: "a member's data directory
// cannot be reused"). A full restore and a salvage can be taken back as long as
// the old data lie aside, at the cost, once the new cluster was started, of what
// clients wrote into it.
func rollback(w *world, r Request) (engine.Plan, error) {
	rolls := rolling{w}
	u := w.undone
	if u == nil {
		return engine.Plan{}, badRequest(msg.M("request.rollback"))
	}
	p := rolls.newRollback(r)
	p.Guards(rolls.rollbackGuards()...)
	if u.serves() && len(u.on(StepAPIOff)) < len(u.hosts()) { // elsewhere the rollback restarts them itself
		p.Afterwards(msg.M("restore.afterwards"))
	}
	// An API server that the run has taken off for its own list alone goes back by itself.
	off, alone := without(u.on(StepAPIOff), without(u.hosts(), u.nodes())), without(u.on(StepAPIOff), u.nodes())
	if moved := slices.Concat(u.on(StepAside), u.on(StepPlace), u.on(StepEnv), u.on(StepStart)); len(moved) > 0 {
		held := u.on(StepStop)
		p.Stage("api-off", msg.M("stage.api-off"), w.apiOff(off)...)
		p.Stage("stop", msg.M("restore.stage.stop"), each(held, func(node string) engine.Step {
			return w.holdDown(node, rolls.rollbackServing(), rolls.rollbackWrites())
		})...)
		p.Stage("stopped", msg.M("restore.stage.stopped"), each(held, w.proveStopped)...)
	}
	p.Stage("restored-aside", msg.M("rollback.stage.restored-aside"), each(u.on(StepPlace), rolls.setRestoredAside)...)
	var back, units []engine.Step
	for _, node := range u.hosts() {
		if u.begun(StepAside, node) || u.begun(StepPlace, node) {
			back = append(back, rolls.moveBack(node)...)
		}
		units = append(units, rolls.serviceAsBefore(node)...)
	}
	p.Stage("back", msg.M("rollback.stage.back"), back...)
	if len(back) > 0 {
		p.Stage("data-back", msg.M("rollback.stage.data-back"), rolls.proveBack())
	}
	p.Stage("env", msg.M("rollback.stage.env"), each(u.on(StepEnv), rolls.envBack)...)
	if w.operated() {
		p.Stage("manifests", msg.M("command.manifests-back"), each(u.on(StepStart), func(node string) engine.Step {
			return w.heldManifests("back", node, u.Request.Tag)
		})...)
	}
	p.Stage("certs", msg.M("renew.stage.back"), eachCert(rolls.renewed(), rolls.certBack)...)
	p.Stage("address-certs", msg.M("rollback.stage.address-certs"), rolls.oldCerts()...)
	p.Stage("kube", msg.M("rollback.stage.kube"), each(u.on(StepKube), rolls.kubeAddressBack)...)
	p.Stage("address", msg.M("rollback.stage.address"), each(u.on(StepAddress), rolls.addressBack)...)
	p.Stage("units", msg.M("rollback.stage.units"), units...)
	p.Stage("api-list", msg.M("servers.stage.back"), each(without(u.on(StepAPIEtcd), alone), rolls.untellAPI)...)
	p.Stage("api-on", msg.M("stage.api-on"), w.apiOn(off)...)
	telling{w}.oneByOne(p, alone, rolls.untellAPI)
	if u.Unapproved {
		p.Stage("withdraw", msg.M("rollback.stage.withdraw"), each(u.hosts(), rolls.withdraw)...)
	}
	p.Stage("prove", msg.M("rollback.stage.prove"), rolls.proveAsBefore())
	return p.finish()
}

// newRollback is newPlan for a rollback: its basis is the facts of now beside
// the run that is taken back, while the steps work from the facts of then.
func (w rolling) newRollback(r Request) *draft {
	now, verdict := w.now()
	u := w.undone
	p := newPlan(w.world, r, msg.M("rollback.title", "run", u.Run, "what", u.Title))
	p.Undoes(u.Run, u.Seq)
	p.Basis(Stored{Facts: now, Verdict: verdict, Undone: u}.stripped())
	p.Identity(w.rollbackIdentity(now))
	p.FactsAt(now.CollectedAt)
	p.Estimate(Estimate(etcdops.ProcedureRollback, 1))
	switch {
	case len(u.on(StepPlace)) > 0:
		p.Kept(msg.M("rollback.kept", "aside", w.asideSuffix()))
	case len(u.on(StepAside)) > 0:
		p.Kept(msg.M("rollback.kept.back"))
	default:
		p.Kept(msg.M("rollback.kept.untouched"))
	}
	if u.serves() {
		p.Lost(msg.M("rollback.lost.writes", "aside", w.asideSuffix()))
	}
	if u.Verdict.State != etcdops.ClusterHealthy {
		p.NoReturn("", msg.M("rollback.ends", "how", u.Verdict.Headline))
	}
	p.WayBack(msg.M("rollback.way-back"))
	return p
}

// rollbackIdentity is what must not change between the plan of a rollback and
// its start: machines, env files and what lies where. Whether members are
// healthy is left out: a new cluster that is just coming up changes that while
// the plan is read, and the guards judge it again anyway.
func (w rolling) rollbackIdentity(f etcdops.Facts) string {
	h := sha256.New()
	var members []string
	for _, m := range f.Members {
		members = append(members, m.ID)
	}
	slices.Sort(members)
	fmt.Fprintf(h, "run %s event %d members %q\n", w.undone.Run, w.undone.Seq, members)
	for _, n := range f.Nodes {
		fmt.Fprintf(h, "node %s machine %q reachable %t env %s data %q %t %t asides %q\n", n.Node, n.Host.MachineID, n.Reachable,
			n.Env.SHA256, n.Data.Path, n.Data.HasDB, n.Data.HasWAL, n.Asides)
	}
	return hex.EncodeToString(h.Sum(nil))
}

// laterTag finds something that a later run than the one of tag left beside a
// node's data or env file: what was set aside, or kept. Directories that a
// restore only prepared (….new) changed nothing.
func laterTag(n etcdops.NodeFacts, tag, own string) string {
	for _, path := range slices.Concat(n.Asides, n.Kept) {
		base := path[strings.LastIndex(path, "/")+1:]
		_, rest, ok := strings.Cut(base, "novatui-")
		if !ok || len(rest) < len(engine.TagLayout) || strings.Contains(rest, ".new") {
			continue
		}
		if other := rest[:len(engine.TagLayout)]; other > tag && other != own && validTime(other) {
			return path
		}
	}
	return ""
}

func validTime(tag string) bool {
	_, err := time.Parse(engine.TagLayout, tag)
	return err == nil
}
