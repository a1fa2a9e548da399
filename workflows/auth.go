package workflows

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/loss"
	"github.com/novatui/novatui/workflows/planning"
)

const authGuard = "etcd-auth"

// authRules returns the guard on the credentials, or none where no authentication is in sight.
func authRules(in *planning.Input) []guard.Rule {
	if _, stored := restoredAuth(in); !stored && !in.Facts.Auth.Enabled {
		return nil
	}
	return []guard.Rule{requireCredentials(in)}
}

// authRules asks on a resume only where the rest of the run cannot do without the root role. Any other run may have
// left etcd stopped, and must be able to finish.
func (rc resumeCheck) authRules(f etcdops.Facts) []guard.Rule {
	if !f.Auth.LacksRoot() || !runsEtcdctl(rc.in) {
		return nil
	}
	return []guard.Rule{requireCredentials(rc.in)}
}

// runsEtcdctl reports whether the procedure takes a snapshot or changes the membership through a running member.
func runsEtcdctl(in *planning.Input) bool {
	if in.Request.Procedure == nodeops.ProcedureReaddress { // without quorum it is a salvage
		return in.Verdict.Quorum.Holds
	}
	return slices.Contains([]nodeops.Procedure{
		nodeops.ProcedureRejoin, nodeops.ProcedureJoin, nodeops.ProcedureRemove, nodeops.ProcedureDefrag,
	}, in.Request.Procedure)
}

// restoredAuth returns the authentication that a restore or a salvage brings back with its source, if it is enabled.
func restoredAuth(in *planning.Input) (etcddb.Auth, bool) {
	var source etcdops.Copy
	switch {
	case in.Request.Procedure == nodeops.ProcedureRestore && len(in.Snapshots) > 0:
		source, _ = loss.FromFile(in.Snapshots[0].Node, in.Snapshots[0].Path)(in.Facts)
	case in.Request.Procedure == nodeops.ProcedureSalvage:
		n, _ := in.SalvageSource()
		source, _ = loss.OfNode(n.Node)(in.Facts)
	}
	return source.Auth, source.Auth.Enabled
}

// requireCredentials refuses a run without the root role. Where only the final verification needs it, the operator may
// override that: a lost password must not keep a cluster down.
func requireCredentials(in *planning.Input) guard.Rule {
	return guard.Rule{ID: authGuard, Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) guard.Result {
		a := f.Auth
		if stored, ok := restoredAuth(in); ok && !a.NeedsLogin() {
			return checkStoredRoots(f, stored)
		}
		switch {
		case !a.NeedsLogin():
			return guard.Pass(msg.M("guard.etcd-auth.certificate"))
		case !a.LacksRoot():
			return guard.Pass(msg.M("guard.etcd-auth.login", "user", a.Login.Name))
		case runsEtcdctl(in):
			return guard.Block(msg.M("guard.etcd-auth.block", "why", a.ExplainLack(), "how", msg.M("auth.how")))
		case a.Login.Name != "" && a.Login.Access == "":
			return guard.Warn(msg.M("guard.etcd-auth.unchecked", "user", a.Login.Name))
		}
		return guard.BlockOverridable(msg.M("guard.etcd-auth.unverified", "why", a.ExplainLack(), "how", msg.M("auth.how")))
	}}
}

// checkStoredRoots judges the credentials by the users in the data that the run brings back.
func checkStoredRoots(f etcdops.Facts, stored etcddb.Auth) guard.Result {
	switch {
	case !slices.ContainsFunc(f.Nodes, func(n nodeops.NodeFacts) bool { return n.Reachable && !slices.Contains(stored.Roots, n.ClientUser()) }):
		return guard.Pass(msg.M("guard.etcd-auth.certificate"))
	case slices.Contains(stored.Roots, f.Auth.Login.Name):
		return guard.Warn(msg.M("guard.etcd-auth.unchecked", "user", f.Auth.Login.Name))
	}
	roots := make([]string, len(stored.Roots))
	for i, name := range stored.Roots {
		roots[i] = remote.OneLine(name)
	}
	return guard.BlockOverridable(msg.M("guard.etcd-auth.unverified", "why", msg.M("auth.stored", "users", roots), "how", msg.M("auth.how")))
}
