package rollback

import (
	"maps"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/member"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
	"github.com/novatui/novatui/workflows/renew"
	"github.com/novatui/novatui/workflows/restore"
	"github.com/novatui/novatui/workflows/verify"
)

// rollbackGuards are the rules for taking a run back. That the run is not still
// going, and that nobody went on with it since, the engine makes sure of under
// its lease.
func rollbackGuards(in *planning.Input) []guard.Rule {
	nodes := in.Undone.Targets()
	rules := []guard.Rule{
		RequirePossible(in),
		guard.RequireReachable(nodes),
		in.RequireIdentity(nodes),
		guard.RequireSaneDataDir(nodes),
		OldDataThere(in),
		EnvOurs(in),
		LaterChanges(in),
		RequireHealthy(in),
		CheckServing(in),
		CheckWrites(in),
	}
	if in.Undone.Request.Procedure == nodeops.ProcedureRenew {
		rules = append(rules, renew.OldCertsValid(in))
	}
	if in.Operated() {
		rules = append(rules, member.NotRolledOut(in))
	}
	return rules
}

// RequirePossible refuses a run that is past its point of no return.
// A member that was removed can never come back with its old
// data, so a rejoin is taken back only while its membership stands, confirmed
// by quorum. Where the member was in no membership to begin with, the point is
// that it was added.
func RequirePossible(in *planning.Input) guard.Rule {
	return guard.Rule{ID: "rollback-possible", Evaluate: func(f etcdops.Facts, v etcdops.Verdict) guard.Result {
		u := in.Undone
		if !slices.Contains([]nodeops.Procedure{nodeops.ProcedureRejoin, nodeops.ProcedureJoin, nodeops.ProcedureRemove}, u.Request.Procedure) {
			return guard.Pass(msg.M("guard.rollback-possible.pass"))
		}
		var healthy []string
		for _, m := range v.Members {
			if m.Healthy && m.Node != "" {
				healthy = append(healthy, m.Node)
			}
		}
		how := membershipSince(in, f)
		if f.MembersFrom != etcdops.FromLinearizable && !verify.MemberListsAgree(f, healthy) {
			how = "unknown"
		}
		switch {
		case how == "":
			return guard.Pass(msg.M("guard.rollback-possible.pass"))
		case u.Done:
			how = "done"
		}
		node, left := u.Request.Nodes[0], leftSince(in, f)
		return guard.Block(msg.M("guard.rollback-possible."+how, "member", in.Label(node), "node", node, "run", u.Run, "n", len(left), "members", query.MemberLabels(left))).
			WithFact("members %s from %s", strings.Join(query.MemberIDs(f.Members), ", "), f.MembersFrom)
	}}
}

// membershipSince says what has happened to the membership since the run that is taken back was
// planned, after which there is no way back: see replaced; a join and a removal also have other
// members leave.
func membershipSince(in *planning.Input, f etcdops.Facts) string {
	r := in.Undone.Request
	if r.Procedure != nodeops.ProcedureRejoin && len(leftSince(in, f)) > 0 {
		return "left"
	}
	if r.Procedure == nodeops.ProcedureRemove {
		return ""
	}
	how := MembershipChange(in, f, r.Nodes[0])
	if r.Procedure == nodeops.ProcedureJoin && how == "" && !sameAsBefore(in, f) {
		how = "added"
	}
	return how
}

// leftSince are the members that are in the membership no more since the facts that w rests on.
func leftSince(in *planning.Input, f etcdops.Facts) []nodeops.Member {
	return slices.DeleteFunc(slices.Clone(in.Facts.Members), func(m nodeops.Member) bool {
		return slices.ContainsFunc(f.Members, func(o nodeops.Member) bool { return o.ID == m.ID })
	})
}

// MembershipChange returns what has happened to a node's membership since the facts that w rests
// on, after which its old data can never join again: the member was removed, or added
// as a new one. Empty while neither is so.
func MembershipChange(in *planning.Input, f etcdops.Facts, node string) string {
	old, listed := in.Facts.MemberOf(node)
	here := func(m nodeops.Member) bool { return m.ID == old.ID }
	added := func(m nodeops.Member) bool { return m.ID != old.ID && query.SharesPeerURL(m, in.Node(node)) }
	switch {
	case listed && !slices.ContainsFunc(f.Members, here):
		return "removed"
	case slices.ContainsFunc(f.Members, added):
		return "added"
	}
	return ""
}

// OldDataThere requires that what the run set aside lies where it put it, or never left its
// place. Anything else means that somebody moved it since.
func OldDataThere(in *planning.Input) guard.Rule {
	return guard.Rule{ID: "old-data-there", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) guard.Result {
		u := in.Undone
		for _, node := range u.BegunOn(planning.StepAside) {
			n, _ := f.NodeByName(node)
			for _, d := range in.Host(node).StateDirs() {
				if wasFree(d) || !n.Reachable {
					continue // there was nothing; hosts-reachable speaks of the others
				}
				aside := nodeops.AsidePath(d, u.Request.Tag)
				lies := slices.Contains(n.Asides, aside) || slices.Contains(n.Asides, aside+".part")
				now := dirNow(n, d)
				inPlace := !u.HasBegun(planning.StepPlace, node) && now.Exists && !now.Empty && now.HasMember == d.HasMember
				if !lies && !inPlace {
					return guard.Block(msg.M("guard.old-data-there.block", "node", node, "aside", aside, "path", d.Path))
				}
			}
		}
		return guard.Pass(msg.M("guard.old-data-there.pass"))
	}}
}

// wasFree reports whether a directory held nothing when the run began.
func wasFree(d nodeops.DirFacts) bool { return !d.Exists || d.Empty }

// dirNow is a state directory as it is now.
func dirNow(n nodeops.NodeFacts, d nodeops.DirFacts) nodeops.DirFacts {
	if n.WAL.Path == d.Path && n.Data.Path != d.Path {
		return n.WAL
	}
	return n.Data
}

// EnvOurs requires that the env file is as it was, or exactly as the run wrote it. What
// somebody else changed in it since must not be thrown away.
func EnvOurs(in *planning.Input) guard.Rule {
	return guard.Rule{ID: "env-ours", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) guard.Result {
		u := in.Undone
		if u.PreparedDrill() {
			return restore.JudgeDrillChanges(f)
		}
		for _, node := range u.BegunOn(planning.StepEnv) {
			n, _ := f.NodeByName(node)
			then := in.Node(node).Env
			if !n.Reachable || n.Env.SHA256 == then.SHA256 {
				continue
			}
			written := maps.Clone(then.Values)
			maps.Copy(written, WroteEnv(u.Input(), node, u.Joined))
			if !maps.Equal(n.Env.Values, written) {
				return guard.Block(msg.M("guard.env-ours.block", "node", node, "path", n.Env.Path))
			}
		}
		return guard.Pass(msg.M("guard.env-ours.pass"))
	}}
}

// LaterChanges checks whether a later run has set something aside or written the env file on
// a node of this run. Taking back the earlier one would undo half of both.
func LaterChanges(in *planning.Input) guard.Rule {
	return guard.Rule{ID: "later-changes", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) guard.Result {
		u := in.Undone
		if u.PreparedDrill() {
			return restore.JudgeDrillChanges(f)
		}
		for _, n := range query.Nodes(f, u.Targets()) {
			if path := laterTag(n, u.Request.Tag, in.Request.Tag); path != "" {
				return guard.Block(msg.M("guard.later-changes.block", "node", n.Node, "path", path))
			}
		}
		return guard.Pass(msg.M("guard.later-changes.pass"))
	}}
}

// RequireHealthy keeps a member that a restart, or its new address, made healthy from being stopped
// again.
func RequireHealthy(in *planning.Input) guard.Rule {
	return guard.Rule{ID: "rollback-healthy", Evaluate: func(_ etcdops.Facts, v etcdops.Verdict) guard.Result {
		for _, node := range in.Undone.BegunOn(planning.StepRestart) {
			m, ok := v.MemberOn(node)
			if ok && m.Healthy && !in.Node(node).Service.Up() {
				return guard.Block(msg.M("guard.rollback-healthy.block", "member", in.Label(node), "node", node))
			}
		}
		for _, node := range in.Undone.BegunOn(planning.StepAddress) {
			if m, ok := v.MemberOn(node); ok && m.Healthy {
				return guard.Block(msg.M("guard.rollback-healthy.address", "member", in.Label(node), "node", node))
			}
		}
		return guard.Pass(msg.M("guard.rollback-healthy.pass"))
	}}
}

// CheckServing asks before a cluster that works now and did not work before the run is
// taken down. That is a decision about a service, not about data, which stay:
// it must be typed. An empty cluster does come back up, which can harm the workloads.
func CheckServing(in *planning.Input) guard.Rule {
	return guard.Rule{ID: "rollback-serving", Evaluate: func(_ etcdops.Facts, v etcdops.Verdict) guard.Result {
		was := in.Undone.Verdict
		takesDown := v.Quorum.Holds && !was.Quorum.Holds
		switch empty := was.State == etcdops.ClusterReplaced || was.Kubernetes.Data == etcdops.DataEmpty; {
		case !in.Undone.MayServe():
		case takesDown && empty:
			return guard.BlockOverridable(msg.M("guard.rollback-serving.empty"))
		case takesDown:
			return guard.BlockOverridable(msg.M("guard.rollback-serving.block", "survivors", warnOfSurvivors(in)))
		case empty:
			return guard.Warn(msg.M("guard.rollback-serving.empty"))
		}
		return guard.Pass(msg.M("guard.rollback-serving.pass"))
	}}
}

// CheckWrites asks before the writes since the restore are given up.
// Clients may have written into the restored cluster since it
// was started. Nobody can tell by its revision alone (a lease that runs out
// writes too), so it counts as written to. The writes stay on disk and leave
// service, like those that newer-data-exists and restore-while-quorum speak of:
// therefore typed, and no block for good.
func CheckWrites(in *planning.Input) guard.Rule {
	return guard.Rule{ID: restore.WritesGuard, Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) guard.Result {
		if !in.Undone.MayServe() {
			return guard.Pass(msg.M("guard.rollback-writes.pass"))
		}
		if in.Undone.PreparedDrill() {
			return restore.JudgeDrillWrites(f, in.AsideSuffix())
		}
		said := guard.BlockOverridable(msg.M("guard.rollback-writes.block", "aside", in.AsideSuffix(), "n", in.Undone.CountWrites(f)))
		if newest := query.LastRevision(f); newest > 0 {
			return said.WithFact("revision %d now", newest)
		}
		return said
	}}
}

// OldDataBack requires that nothing old starts before the data of every node are back, and
// nothing restored is left in place. One node that came up with the restored
// data beside two with the old would be a second cluster.
func OldDataBack(in *planning.Input) guard.Rule {
	return guard.Rule{ID: "old-data-back", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) guard.Result {
		u := in.Undone
		for _, node := range u.BegunOn(planning.StepAside) {
			n, _ := f.NodeByName(node)
			for _, d := range in.Host(node).StateDirs() {
				if !n.Reachable || stillAside(in, n, d) {
					return guard.Block(msg.M("guard.old-data-back.block", "node", node, "aside", nodeops.AsidePath(d, u.Request.Tag)))
				}
			}
		}
		return guard.Pass(msg.M("guard.old-data-back.pass"))
	}}
}

// stillAside reports whether a directory has yet to be put back. One that held nothing is back when the restored
// log has left it: what etcd wrote there after the plan was made stays aside.
func stillAside(in *planning.Input, n nodeops.NodeFacts, d nodeops.DirFacts) bool {
	return slices.Contains(n.Asides, nodeops.AsidePath(d, in.Undone.Request.Tag)) &&
		(!wasFree(d) || n.HasLog() != in.Node(n.Node).HasLog())
}

// sameAsBefore reports whether no member came or went since the facts that w rests on.
func sameAsBefore(in *planning.Input, f etcdops.Facts) bool {
	return slices.Equal(query.MemberIDs(f.Members), query.MemberIDs(in.Facts.Members))
}

// IsRollbackCost reports whether a finding says what a rollback costs. To accept that is the decision to roll back, so
// at a prompt the cluster's name confirms it, and it needs no phrase of its own.
func IsRollbackCost(f engine.Finding) bool {
	return f.Stops() && f.Override != "" && (f.ID == "rollback-serving" || f.ID == restore.WritesGuard)
}

// WroteEnv returns what a run has written into the env file of a node; joined is the initial
// cluster that a rejoin was given.
func WroteEnv(in *planning.Input, node, joined string) map[string]string {
	switch in.Request.Procedure {
	case nodeops.ProcedureRejoin:
		return in.Node(node).Env.Joining(joined)
	case nodeops.ProcedureReaddress:
		return in.Node(node).Env.Readdressed(in.Moves())
	default:
		return in.RestoreEnv(node)
	}
}
