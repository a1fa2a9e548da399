package workflows

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
	"github.com/novatui/novatui/workflows/rollback"
	"github.com/novatui/novatui/workflows/verify"
)

// checkAgain judges a run that is to be gone on with. Hours or days may lie between, and a
// colleague may have repaired the cluster meanwhile, or founded another one of the same
// name. What decides is what the cluster itself shows: who its machines and members are,
// and what of the run's work is still there. No clock is compared, and the journal only
// tells which changes are this run's.
//
// Right after a crash nothing of that is so, and the run goes on: no rule here judges
// what the run itself has made.
func checkAgain(pl *draft.Planner, s engine.State) engine.Again {
	later := resumeCheck{pl.In}
	f, v := pl.Live.Latest()
	j := journalled{s}
	changed, healthy := later.findObsolete(f, v, j), healthyNow(pl.In, f, v)
	if changed.Zero() {
		rules := append(later.stillRight(j), later.authRules(f)...)
		if fix := v.Recommended; needsQuorum(pl.In.Request.Procedure, pl.In.Stored.Verdict) && !v.Quorum.Holds && planning.Replaces(fix.Procedure) {
			rules = []guard.Rule{{ID: "run-fits", Evaluate: func(etcdops.Facts, etcdops.Verdict) guard.Result {
				return guard.Block(DescribeDeadEnd(engine.RunInfo{ID: s.Run, Standing: engine.Superseded, Why: msg.M("runs.why.no-quorum")}, v))
			}}}
		}
		return engine.Again{Guards: pl.Guards(rules...)}
	}
	held, unseen := later.heldBy(f, j)
	if off, parts := later.planeKeptOff(f, j); len(held) == 0 && !unseen && off != "" {
		return engine.Again{Guards: pl.Guards(guard.Rule{ID: "run-fits", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) guard.Result {
			h, err := f.Host(off)
			if err != nil {
				return guard.Block(msg.M("guard.run-fits.block", "why", changed)).WithFact("%v", err)
			}
			return guard.Block(msg.M("guard.run-fits.plane", "why", changed, "node", off, "parts", parts, "line", h.Plane().LetGoByHand()))
		}})}
	}
	if healthy && len(held) == 0 && !unseen {
		return engine.Again{Overtaken: changed}
	}
	return engine.Again{Guards: pl.Guards(guard.Rule{ID: "run-fits", Evaluate: func(etcdops.Facts, etcdops.Verdict) guard.Result {
		if len(held) == 0 {
			return guard.Block(msg.M("guard.run-fits.block", "why", changed))
		}
		if pl.In.Request.Procedure == nodeops.ProcedureRejoin && rollback.MembershipChange(pl.In, f, held[0]) != "" {
			h, err := f.Host(held[0])
			if err != nil {
				return guard.Block(msg.M("guard.run-fits.block", "why", changed)).WithFact("%v", err)
			}
			return guard.Block(msg.M("guard.run-fits.holds-past", "why", changed, "node", held[0], "line", h.Service().LetGoByHand()))
		}
		return guard.Block(msg.M("guard.run-fits.holds", "why", changed, "nodes", held, "run", s.Run))
	}})}
}

// resumeCheck compares the cluster with what a run has left behind, before that run is resumed.
type resumeCheck struct{ in *planning.Input }

// journalled is what a run has done, by kinds of steps.
type journalled struct{ engine.State }

// begun reports whether a step of a kind was begun, on the node or (empty) on any.
func (j journalled) begun(kind planning.StepKind, node string) bool {
	for id, st := range j.Steps {
		if does, on := planning.About(id); does == kind && (node == "" || on == node) && st.Runs > 0 {
			return true
		}
	}
	return false
}

// done reports whether a step of a kind was done on a node.
func (j journalled) done(kind planning.StepKind, node string) bool {
	return j.Step(planning.StepID(kind, node)).Status.Finished()
}

// findObsolete returns what shows that the cluster was repaired or replaced without the run, or zero.
func (rc resumeCheck) findObsolete(f etcdops.Facts, v etcdops.Verdict, j journalled) msg.Msg {
	changed := rc.foreign(f, j)
	if changed.Zero() && rc.needless(j) && healthyNow(rc.in, f, v) {
		return msg.M("again.healthy")
	}
	return changed
}

// foreign says what shows that the cluster is not, or no longer, the one that the run
// has worked on and left behind; zero when nothing does.
func (rc resumeCheck) foreign(f etcdops.Facts, j journalled) msg.Msg {
	if node := rc.otherMachine(f); node != "" {
		return msg.M("again.machine", "node", node)
	}
	if rc.in.Replaces() && j.begun(planning.StepStart, "") {
		for _, n := range query.Nodes(f, rc.in.Targets()) { // a machine that was given up may be back, as it was
			if other, known := rc.in.InOtherCluster(n); known && other && !rc.hasRejoined(f, n) {
				return msg.M("again.restored", "node", n.Node)
			}
		}
		return msg.Msg{}
	}
	if rc.otherCluster(f) {
		return msg.M("again.cluster")
	}
	if rc.in.Replaces() {
		return msg.Msg{}
	}
	return rc.otherMember(f, j)
}

// hasRejoined reports whether a node is in one cluster with a member that the run has restored.
func (rc resumeCheck) hasRejoined(f etcdops.Facts, n nodeops.NodeFacts) bool {
	return n.Endpoint.ClusterID != "" && slices.ContainsFunc(query.Nodes(f, rc.in.Targets()), func(peer nodeops.NodeFacts) bool {
		other, known := rc.in.InOtherCluster(peer)
		return known && !other && peer.Endpoint.ClusterID == n.Endpoint.ClusterID
	})
}

// otherMachine names a node behind whose address another machine stands by now.
func (rc resumeCheck) otherMachine(f etcdops.Facts) string {
	for _, node := range rc.in.Targets() {
		n, _ := f.NodeByName(node)
		if was := rc.in.Node(node).Host.MachineID; n.Reachable && was != "" && n.Host.MachineID != "" && n.Host.MachineID != was {
			return node
		}
	}
	return ""
}

// otherMember says that a node of the run has become another member, which the run has
// not added itself; zero when none has.
func (rc resumeCheck) otherMember(f etcdops.Facts, j journalled) msg.Msg {
	for _, node := range rc.in.Targets() {
		was, _ := rc.in.Facts.MemberOf(node)
		now, _ := f.MemberOf(node)
		own := j.Values[planning.SlotMember] // that this run has added
		switch {
		case now.ID == "" && own != "" && f.MembersFrom == etcdops.FromLinearizable && j.done(planning.StepEnv, node):
			return msg.M("again.taken-out", "node", node) // before that it is added once more
		case now.ID == "" || was.ID == "" || now.ID == was.ID || now.ID == own:
		case own == "" && (j.begun(planning.StepAdd, "") || rc.in.Operated() && j.begun(planning.StepRemove, node)): // nobody saw which one it became
		case now.Unstarted():
			// Our journal may have ended here, or somebody has removed and added the member by
			// hand. Whoever it was did what the run does next, and the member has no data yet
			// that could be another's.
		default:
			return msg.M("again.member", "member", remote.Clean(query.MemberLabel(now)), "node", node)
		}
	}
	return msg.Msg{}
}

// otherCluster reports whether every member that told its cluster when the plan was made,
// and tells it now, tells another one. The member that a rejoin replaces may well have
// been in a wrong one.
func (rc resumeCheck) otherCluster(f etcdops.Facts) bool {
	other := false
	for _, n := range f.Nodes {
		was, now := rc.in.Node(n.Node).Endpoint.ClusterID, n.Endpoint.ClusterID
		replaced := rc.in.Request.Procedure == nodeops.ProcedureRejoin && slices.Contains(rc.in.Request.Nodes, n.Node)
		switch {
		case was == "" || now == "" || replaced:
		case was == now:
			return false
		default:
			other = true
		}
	}
	return other
}

// healthyNow reports whether everything holds that the run would have to prove.
func healthyNow(in *planning.Input, f etcdops.Facts, v etcdops.Verdict) bool {
	return v.Quorum.Holds && len(verify.Missing(verify.Cluster(in, f, v, in.ExpectedHealthy(in.Targets())))) == 0
}

// needless reports whether a healthy cluster shows that the run is not needed any more.
func (rc resumeCheck) needless(j journalled) bool {
	p, _ := procedureOf(rc.in.Request.Procedure)
	return p.needless != nil && p.needless(rc.in, j)
}

// heldBy lists the nodes whose unit the run keeps from starting, and reports whether one
// on which it may do so cannot be seen.
func (rc resumeCheck) heldBy(f etcdops.Facts, j journalled) (nodes []string, unseen bool) {
	for _, node := range rc.in.Targets() {
		n, _ := f.NodeByName(node)
		switch {
		case !j.begun(planning.StepStop, node):
		case !n.Reachable || !n.Service.Seen():
			unseen = true
		case n.Service.Held && !rc.in.Node(node).Service.Held:
			nodes = append(nodes, node)
		}
	}
	return nodes, unseen
}

// planeKeptOff is a node on which the run has taken the API server off, and what of the
// control plane it still keeps off there.
func (rc resumeCheck) planeKeptOff(f etcdops.Facts, j journalled) (node string, parts []string) {
	for _, n := range f.Nodes {
		if parts := n.HeldPlane(); j.begun(planning.StepAPIOff, n.Node) && len(parts) > 0 && len(rc.in.Node(n.Node).HeldPlane()) == 0 {
			return n.Node, parts
		}
	}
	return "", nil
}

// stillRight are the rules that decide whether what is left to do is still right. While
// nothing was stopped yet these are the plan's own, but for those that the copies which
// the run has made since would answer otherwise. What each step needs, it asks itself.
func (rc resumeCheck) stillRight(j journalled) []guard.Rule {
	p, _ := procedureOf(rc.in.Request.Procedure)
	if p.right == nil || j.begun(planning.StepStart, "") || j.begun(planning.StepRemove, "") || j.begun(planning.StepAdd, "") {
		return nil
	}
	rules := p.right(rc.in, rc.in.Targets(), j)
	if len(rc.in.Moves()) > 0 {
		// Between two steps settings and certificates have different addresses.
		rules = slices.DeleteFunc(rules, func(r guard.Rule) bool { return r.ID == "certs-valid" })
	}
	return rules
}

// servedSince: a run that was interrupted before it put its snapshot into place would
// throw away what clients have written since. Where it had stopped etcd, the unit was
// let go by somebody; where it had not, a member has gone on although there was no quorum
// when the plan was made.
func (rc resumeCheck) servedSince(j journalled) guard.Rule {
	return guard.Rule{ID: "served-since", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) guard.Result {
		for _, n := range f.Nodes {
			if n.Reachable && n.Service.Seen() && j.done(planning.StepStop, n.Node) && !n.Service.Held {
				return guard.Block(msg.M("guard.served-since.released", "node", n.Node, "run", j.Run)).WithFact("%s: %s", n.Service.Name, n.Service.Words())
			}
			was, now := rc.in.Node(n.Node).Endpoint.Revision, n.Endpoint.Revision
			if !rc.in.Verdict.Quorum.Holds && was > 0 && now > was {
				return guard.BlockOverridable(msg.M("guard.served-since.block", "n", now-was, "run", j.Run)).WithFact("revision %d on %s, was %d", now, n.Node, was)
			}
		}
		return guard.Pass(msg.M("guard.served-since.pass"))
	}}
}
