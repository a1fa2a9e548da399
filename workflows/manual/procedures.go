package manual

import (
	"cmp"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/distro"
	"github.com/novatui/novatui/etcdops/distro/runbook"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/query"
)

// Refuse returns what to do instead of a procedure that has no runbook; zero if it has one.
func (p Planner) Refuse() msg.Msg {
	product := p.layout.Title
	if store := p.findOtherDatastore(); store != "" {
		return msg.M("runbook.instead.datastore", "product", product, "sqlite", store == distro.DatastoreSQLite)
	}
	switch name := p.in.Request.Procedure; {
	case name == nodeops.ProcedureSalvage && !p.isRancher():
		return msg.M("runbook.instead.salvage")
	case slices.Contains([]nodeops.Procedure{nodeops.ProcedureRestart, nodeops.ProcedureRejoin, nodeops.ProcedureSalvage, nodeops.ProcedureRestore}, name):
		return msg.Msg{}
	case name == nodeops.ProcedureRenew, name == nodeops.ProcedureDefrag && p.layout.MaintainsAtStart:
		return msg.M("runbook.instead.restart", "product", product, "defrag", name == nodeops.ProcedureDefrag, "nodes", remote.Quote(strings.Join(p.ListServers(), ",")))
	case name == nodeops.ProcedureDefrag:
		return msg.M("runbook.instead.defrag")
	case name == nodeops.ProcedureRemove:
		return msg.M("runbook.instead.remove", "product", product, "rancher", p.isRancher())
	case name == nodeops.ProcedureJoin:
		return msg.M("runbook.instead.join", "product", product, "option", p.layout.JoinOption)
	case name == nodeops.ProcedureReaddress:
		return msg.M("runbook.instead.readdress", "rancher", p.isRancher())
	}
	return msg.M("runbook.instead.other", "product", product)
}

// findOtherDatastore returns the cluster's datastore if that is known not to be etcd.
func (p Planner) findOtherDatastore() (store distro.Datastore) {
	for _, n := range p.in.Facts.Nodes {
		if n.Distro.Datastore == distro.DatastoreEtcd {
			return ""
		}
		store = cmp.Or(store, n.Distro.Datastore)
	}
	return store
}

// Write returns the runbook of a procedure that Refuse accepts. Its commands are complete only if the checks pass.
func (p Planner) Write() runbook.Runbook {
	switch {
	case p.in.Replaces():
		return p.writeReplacement()
	case p.in.Request.Procedure == nodeops.ProcedureRejoin:
		return p.writeRejoin()
	}
	return p.writeRestart()
}

// orderRestarts puts the members that are down first, because they restore the margin, and the leader last.
func (p Planner) orderRestarts() []string {
	rank := func(node string) int {
		switch m, _ := p.in.Verdict.MemberOn(node); {
		case m.Leader:
			return 2
		case m.Healthy:
			return 1
		}
		return 0
	}
	return slices.SortedStableFunc(slices.Values(p.in.Request.Nodes), func(a, b string) int { return rank(a) - rank(b) })
}

func (p Planner) writeRestart() runbook.Runbook {
	book := runbook.Runbook{Goal: runbook.Goal{Nodes: p.in.ExpectedHealthy(p.in.Request.Nodes)}}
	all := p.newServers(p.orderRestarts())
	for _, s := range all {
		book.Steps = append(book.Steps, p.restartStep(s))
	}
	if !p.in.Verdict.Quorum.Holds {
		for _, s := range all {
			book.Steps = append(book.Steps, p.waitStep(s))
		}
	}
	book.Steps = append(book.Steps, p.verifyStep(book.Goal.Nodes))
	return book
}

// writeRejoin stops the member before it removes it: one that sees its own removal leaves a tombstone, on which
// releases react differently.
func (p Planner) writeRejoin() runbook.Runbook {
	s, helper := p.newServer(p.in.Request.Nodes[0]), p.newServer(p.ChooseSeed())
	goal := runbook.Goal{Nodes: p.in.ExpectedHealthy([]string{s.Node}), Seed: helper.Node}
	save := newLocalStep("snapshot", msg.M("runbook.snapshot"), p.runOwn("novatui snapshot save"))
	save.Verify = msg.M("runbook.snapshot.verify")
	back := p.startOldStep(s)
	back.Note = msg.M("runbook.rollback.rejoin")
	return runbook.Runbook{
		Steps:    slices.Concat([]runbook.Step{save, p.stopStep(s)}, p.removeStep(helper, s), p.joinSteps(s, helper), []runbook.Step{p.verifyStep(goal.Nodes)}),
		FollowUp: p.vendor.revertJoin(s, helper), Rollback: []runbook.Step{back}, Goal: goal,
	}
}

// writeReplacement returns the runbook of a restore or a salvage. The other servers keep their data until the seed
// serves the new cluster.
func (p Planner) writeReplacement() runbook.Runbook {
	seed, others := p.newServer(p.ChooseSeed()), p.listJoiners()
	book := runbook.Runbook{Goal: p.describeGoal(seed), FollowUp: p.followUpSteps(seed), Rollback: p.rollbackSteps(seed, others)}
	backUp, staged := p.copyStep(seed), ""
	if source, ok := p.findSnapshot(); ok {
		book.Steps, staged = p.stageSteps(seed, source)
		backUp = p.renameStep(seed, append(chain{require(test("-s", staged), notStaged)}, p.vendor.backUp(seed)...))
	}
	// The seed is stopped last, so that no other member takes writes after it.
	for _, s := range append(slices.Clone(others), seed) {
		book.Steps = append(book.Steps, p.stopStep(s))
	}
	book.Steps = append(book.Steps, backUp, p.resetStep(seed, staged), p.serveStep(seed, book.Goal.Revision))
	for _, s := range others {
		book.Steps = append(book.Steps, p.joinSteps(s, seed)...)
		book.FollowUp = append(book.FollowUp, p.vendor.revertJoin(s, seed)...)
	}
	book.Steps = append(book.Steps, p.verifyStep(book.Goal.Nodes))
	return book
}

func (p Planner) describeGoal(seed server) runbook.Goal {
	goal := runbook.Goal{Nodes: p.ListServers(), Seed: seed.Node, Replaces: true, OldMembers: map[string]string{}}
	for _, s := range p.newServers(lists.Without(query.NodeNames(p.in.Facts), []string{seed.Node})) {
		if id := cmp.Or(s.member.ID, s.Endpoint.MemberID); id != "" {
			goal.OldMembers[s.Node] = id
		}
	}
	data, _ := p.in.Facts.Copies.Of(seed.Node)
	goal.Revision = max(data.Revision, seed.Endpoint.Revision)
	if source, ok := p.findSnapshot(); ok {
		data, _ = p.in.ChosenCopy(p.in.Facts)
		goal.Revision = source.Revision
	}
	goal.KubernetesUID = data.Kubernetes.UID
	return goal
}

// RestoresKeys reports whether a restore brings back the API servers' encryption keys, which K3s and RKE2 keep in etcd.
func (p Planner) RestoresKeys() bool { return p.isRancher() }
