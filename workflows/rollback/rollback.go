package rollback

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
	"github.com/novatui/novatui/workflows/renew"
	"github.com/novatui/novatui/workflows/stepkit"
)

// Steps builds the steps of a rollback. Its input has the facts that the run began with.
type Steps struct{ *stepkit.Builder }

// Plan leads back to the facts that a run began with, in the reverse order
// of what it did. What the run restored is set aside like everything else,
// never deleted. Nothing old starts before everything new is proved stopped
// (docs/reference/promises.md, promise C).
//
// How far it goes: a restart and everything before `member remove` of a rejoin
// can be taken back as if it had not been. After the removal there is no way
// back, because etcd refuses the data of a removed member for ever
// (etcd's documentation, runtime reconfiguration: "a member's data directory
// cannot be reused"). A full restore and a salvage can be taken back as long as
// the old data lie aside, at the cost, once the new cluster was started, of what
// clients wrote into it.
func Plan(pl *draft.Planner, r planning.Request) (engine.Plan, error) {
	undo := Steps{pl.Builder}
	u := pl.In.Undone
	if u == nil {
		return engine.Plan{}, draft.BadRequest(msg.M("request.rollback"))
	}
	if u.Rebuild != nil {
		return rollbackRebuild(pl, r)
	}
	if u.Request.Procedure == nodeops.ProcedureFixCause {
		return rollbackFix(pl, r)
	}
	if pl.In.JoinsKubeadmNode() {
		return rollbackKubeadmJoin(pl, r)
	}
	p := newRollback(pl, r)
	p.Guards(rollbackGuards(pl.In)...)
	if u.MayServe() && len(u.BegunOn(planning.StepAPIOff)) < len(u.Hosts()) { // elsewhere the rollback restarts them itself
		p.Afterwards(msg.M("rollback.afterwards"))
	}
	// An API server that the run has taken off for its own list alone goes back by itself.
	off, alone := lists.Without(u.BegunOn(planning.StepAPIOff), lists.Without(u.Hosts(), u.Targets())), lists.Without(u.BegunOn(planning.StepAPIOff), u.Targets())
	if moved := slices.Concat(u.BegunOn(planning.StepAside), u.BegunOn(planning.StepPlace), u.BegunOn(planning.StepEnv), u.BegunOn(planning.StepStart)); len(moved) > 0 {
		held := u.BegunOn(planning.StepStop)
		p.Stage("api-off", msg.M("stage.api-off"), pl.API.Stop(off)...)
		p.Stage("stop", msg.M("restore.stage.stop"), stepkit.Each(held, func(node string) engine.Step {
			return pl.Service.MaskAndStop(node, CheckServing(pl.In), CheckWrites(pl.In))
		})...)
		p.Stage("stopped", msg.M("restore.stage.stopped"), stepkit.Each(held, pl.Service.VerifyStopped)...)
	}
	p.Stage("restored-aside", msg.M("rollback.stage.restored-aside"), stepkit.Each(u.BegunOn(planning.StepPlace), undo.setRestoredAside)...)
	var back, units []engine.Step
	for _, node := range u.Hosts() {
		if u.HasBegun(planning.StepAside, node) || u.HasBegun(planning.StepPlace, node) {
			back = append(back, undo.moveBack(node)...)
		}
		units = append(units, undo.ServiceAsBefore(node)...)
	}
	p.Stage("back", msg.M("rollback.stage.back"), back...)
	if len(back) > 0 {
		p.Stage("data-back", msg.M("rollback.stage.data-back"), undo.proveBack())
	}
	p.Stage("env", msg.M("rollback.stage.env"), stepkit.Each(u.BegunOn(planning.StepEnv), undo.revertEnv)...)
	if pl.In.Operated() {
		p.Stage("manifests", msg.M("command.manifests-back"), stepkit.Each(u.BegunOn(planning.StepStart), func(node string) engine.Step {
			return pl.Service.MoveManifests("back", node, u.Request.Tag)
		})...)
	}
	p.Stage("certs", msg.M("renew.stage.back"), append(stepkit.Each(renew.RenewedCerts(pl.In), undo.revertRenewedCert), renew.ReissueSteps(undo).RevertCAs()...)...)
	undo.revertKubernetesCerts(p)
	undo.deleteJoinKeys(p)
	p.Stage("address-certs", msg.M("rollback.stage.address-certs"), undo.revertAddressCerts()...)
	p.Stage("kube", msg.M("rollback.stage.kube"), stepkit.Each(u.BegunOn(planning.StepKube), undo.revertKubeAddresses)...)
	p.Stage("address", msg.M("rollback.stage.address"), stepkit.Each(u.BegunOn(planning.StepAddress), undo.revertPeerURLs)...)
	p.Stage("encryption-config", msg.M("rollback.stage.encryption-config"), stepkit.Encryption(undo).Revert()...)
	p.Stage("units", msg.M("rollback.stage.units"), units...)
	p.Stage("api-list", msg.M("servers.stage.back"), stepkit.Each(lists.Without(u.BegunOn(planning.StepAPIEtcd), alone), undo.revertEndpoints)...)
	// An API server on an empty cluster makes the kubelets stop every workload. The next restore starts them.
	if u.Verdict.State != etcdops.ClusterReplaced {
		p.Stage("api-on", msg.M("stage.api-on"), pl.API.Start(off)...)
	}
	draft.RestartAPIsInTurn(pl, p, alone, undo.revertEndpoints)
	if u.Unapproved {
		p.Stage("withdraw", msg.M("rollback.stage.withdraw"), stepkit.Each(u.Hosts(), undo.withdraw)...)
	}
	p.Stage("prove", msg.M("rollback.stage.prove"), undo.proveAsBefore())
	return p.Finish()
}

// newRollback is newPlan for a rollback: its basis is the facts of now beside
// the run that is taken back, while the steps work from the facts of then.
func newRollback(pl *draft.Planner, r planning.Request) *draft.Plan {
	now, verdict := pl.Live.Latest()
	u := pl.In.Undone
	p := draft.New(pl, r, msg.M("rollback.title", "run", u.Run, "what", u.Title))
	p.Undoes(u.Run, u.Seq)
	p.Basis(draft.StripJournals(planning.Stored{Facts: now, Verdict: verdict, Undone: pl.In.Stored.Undone}))
	p.Identity(rollbackIdentity(pl.In, now))
	p.FactsAt(now.CollectedAt)
	p.Estimate(1)
	switch {
	case len(u.BegunOn(planning.StepPlace)) > 0:
		p.Kept(msg.M("rollback.kept", "aside", pl.In.AsideSuffix()))
	case len(u.BegunOn(planning.StepAside)) > 0:
		p.Kept(msg.M("rollback.kept.back"))
	default:
		p.Kept(msg.M("rollback.kept.untouched"))
	}
	if u.Verdict.State != etcdops.ClusterHealthy {
		p.NoReturn("", msg.M("rollback.ends", "how", u.Verdict.Headline, "survivors", warnOfSurvivors(pl.In)))
	}
	p.WayBack(msg.M("rollback.way-back"))
	return p
}

// listStoppedSurvivors returns the members that responded without quorum until the run stopped them. No rollback brings
// that back: an etcd that starts without quorum responds to nothing.
func listStoppedSurvivors(in *planning.Input) (labels []string) {
	for _, m := range in.Undone.Verdict.Members {
		if m.State == nodeops.StateNoQuorum && in.Undone.HasBegun(planning.StepStop, m.Node) {
			labels = append(labels, in.Label(m.Node))
		}
	}
	return labels
}

// warnOfSurvivors returns what a rollback does not bring back; zero if there is no such member.
func warnOfSurvivors(in *planning.Input) msg.Msg {
	if labels := listStoppedSurvivors(in); len(labels) > 0 {
		return msg.M("rollback.survivors", "names", labels)
	}
	return msg.Msg{}
}

// rollbackIdentity is what must not change between the plan of a rollback and
// its start: machines, env files and what lies where. Whether members are
// healthy is left out: a new cluster that is just coming up changes that while
// the plan is read, and the guards judge it again anyway.
func rollbackIdentity(in *planning.Input, f etcdops.Facts) string {
	h := sha256.New()
	fmt.Fprintf(h, "run %s event %d members %q\n", in.Undone.Run, in.Undone.Seq, query.MemberIDs(f.Members))
	for _, n := range f.Nodes {
		fmt.Fprintf(h, "node %s machine %q reachable %t env %s data %q %t %t asides %q\n", n.Node, n.Host.MachineID, n.Reachable,
			n.Env.SHA256, n.Data.Path, n.Data.HasDB, n.Data.HasWAL, n.Asides)
	}
	return hex.EncodeToString(h.Sum(nil))
}

// laterTag finds something that a later run than the one of tag left beside a
// node's data or env file: what was set aside, or kept. Directories that a
// restore only prepared (….new) changed nothing.
func laterTag(n nodeops.NodeFacts, tag, own string) string {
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
