package workflows

import (
	"cmp"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/fixcause"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/kubejoin"
	"github.com/novatui/novatui/workflows/loss"
	"github.com/novatui/novatui/workflows/maintain"
	"github.com/novatui/novatui/workflows/member"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/postrestore"
	"github.com/novatui/novatui/workflows/query"
	"github.com/novatui/novatui/workflows/renew"
	"github.com/novatui/novatui/workflows/restore"
	"github.com/novatui/novatui/workflows/rollback"
	"github.com/novatui/novatui/workflows/stepkit"
)

// Scope says on which nodes a procedure acts.
type Scope int

// The scopes. Of a procedure for all nodes the operator chooses none.
const (
	AllNodes Scope = iota
	SomeNodes
	OneNode
)

// procedure is what the rest of the program has to know of one way to act. The procedures
// themselves are in files of their own.
type procedure struct {
	name  nodeops.Procedure
	scope Scope
	// operated: it is for OpenShift alone, and repairs nothing.
	operated bool
	// waits is how long it takes where operators have a part in it, as a rough guess.
	waits time.Duration
	// gone: it can do without machines that are gone for good (Request.Gone).
	gone  bool
	build func(*draft.Planner, planning.Request) (engine.Plan, error)
	// takes is how long it takes on n nodes as a rule, with a small database. perGB is added for each gigabyte, and inPods
	// where it waits for kubelets (docs/dev/benchmarks.md).
	takes         func(n int) time.Duration
	perGB, inPods time.Duration
	// offered gives the nodes for which it is judged as long as nobody has chosen any. A
	// procedure without nodes is not listed among those that could be run.
	offered func(etcdops.Facts, etcdops.Verdict) []string
	guards  func(in *planning.Input, nodes []string) []guard.Rule
	// sideEffects declare what it undoes or widens.
	sideEffects []declaration
	again
}

// again is what is asked when a run of a procedure is gone on with, hours or days later (see
// planner.again).
type again struct {
	// needless reports whether a healthy cluster shows that the run is not needed any more: it
	// was begun for one that was not, and has not come to the step that mends it. nil: it never
	// shows that, because the cluster may have been healthy before.
	needless func(*planning.Input, journalled) bool
	// right are the rules that decide whether what is left to do is still right, as long as no
	// member was started, removed or added; nil: its steps ask all that they need.
	right func(in *planning.Input, nodes []string, j journalled) []guard.Rule
}

// procedures lists them in the order in which they are offered: what loses least first.
func procedures() []procedure {
	return slices.Concat([]procedure{
		{
			name: nodeops.ProcedureFixCause, scope: SomeNodes, build: fixCause, takes: estimateFix,
			offered: listFixable, guards: fixcause.ListGuards, sideEffects: []declaration{declareActions},
		},
		{
			name: nodeops.ProcedureRenew, scope: SomeNodes, build: renew.Plan, takes: renew.Takes,
			offered: renew.Renewable, guards: renew.Guards,
			again: again{needless: renewNeedless, right: authoritiesValid},
		},
		{
			name: nodeops.ProcedureRestart, scope: SomeNodes, build: member.Restart,
			takes:   func(n int) time.Duration { return time.Duration(5+5*n) * time.Second },
			offered: repairable(nodeops.ProcedureRestart), guards: member.RestartGuards, sideEffects: []declaration{declareMovedManifest},
			again: again{needless: noneBegun(planning.StepRestart), right: restartRight},
		},
		{
			name: nodeops.ProcedureDefrag, build: maintain.Defrag, takes: maintain.DefragTakes, perGB: copyingPerGB, waits: 3 * stepkit.DefragRest,
			offered: maintain.DefragOffered, guards: maintain.DefragGuards,
			again: again{needless: defragNeedless, right: sameData},
		},
		{
			name: nodeops.ProcedureRelieve, scope: SomeNodes, build: maintain.Relieve, takes: always(30 * time.Second),
			offered: maintain.Ailing, guards: maintain.RelieveGuards, sideEffects: []declaration{declareVacuum},
		},
		{
			name: nodeops.ProcedureReaddress, scope: SomeNodes, build: member.Readdress,
			takes: member.ReaddressTakes, offered: member.MovedNodes, guards: member.ReaddressGuards, sideEffects: []declaration{declareUnmasking, declareMove},
			again: again{needless: noneBegun(planning.StepAddress, planning.StepEnv), right: restartRight},
		},
		{
			name: nodeops.ProcedureRejoin, scope: OneNode, build: rejoinOrRebuild, waits: 15 * time.Minute, takes: always(20 * time.Second), perGB: copyingPerGB,
			offered: func(f etcdops.Facts, v etcdops.Verdict) []string {
				nodes := repairable(nodeops.ProcedureRejoin)(f, v)
				return nodes[:min(1, len(nodes))]
			},
			guards:      func(in *planning.Input, nodes []string) []guard.Rule { return member.RejoinGuards(in, nodes[0]) },
			again:       again{needless: noneBegun(planning.StepRemove, planning.StepAdd), right: rejoinRight},
			sideEffects: []declaration{declareUnmasking, declareAddition, declareMovedManifest},
		},
		{
			name: nodeops.ProcedureRemove, scope: SomeNodes, build: member.Remove,
			takes: func(n int) time.Duration { return time.Duration(10+5*n) * time.Second },
			// Without quorum nothing can be removed, and the other procedures do without the machine.
			offered: func(f etcdops.Facts, v etcdops.Verdict) []string {
				if !v.Quorum.Holds {
					return nil
				}
				return draft.SilentMembers(f)
			},
			guards: member.RemoveGuards,
		},
	}, replacingProcedures(), []procedure{
		{
			name: nodeops.ProcedureJoin, scope: OneNode, gone: true, build: member.Join, takes: always(time.Minute), perGB: copyingPerGB,
			offered:     joinable,
			guards:      func(in *planning.Input, nodes []string) []guard.Rule { return member.JoinGuards(in, nodes[0]) },
			again:       again{needless: noneBegun(planning.StepRemove, planning.StepAdd, planning.StepStart), right: joinRight},
			sideEffects: []declaration{declareUnmasking, declareAddition, declareKeys, declarePattern},
		},
		{
			name: nodeops.ProcedurePostRestore, build: postrestore.Plan, takes: always(30 * time.Second),
			offered: postrestore.ListOffered, guards: postrestore.Guards,
			again: again{right: postRestoreRight},
		},
		{name: nodeops.ProcedureRollback, build: rollback.Plan, takes: always(15 * time.Second)},
		{name: nodeops.ProcedurePractice, build: restore.Practice, takes: always(30 * time.Second), again: again{needless: quorumIsBack, right: replaceRight}},
	}, operatedProcedures())
}

// replacingProcedures are those that give the whole cluster new data.
func replacingProcedures() []procedure {
	all := func(f etcdops.Facts, _ etcdops.Verdict) []string { return planning.RestoreHosts(f) }
	replacing := again{needless: quorumIsBack, right: replaceRight}
	replacingEffects := []declaration{declareUnmasking, declareReturn, declareMove, declareMovedManifest}
	return []procedure{
		{
			name: nodeops.ProcedureSalvage, gone: true, build: restore.Salvage, waits: 15 * time.Minute,
			takes: always(10 * time.Second), perGB: copyingPerGB, inPods: 20 * time.Second,
			offered: all, guards: restore.SalvageGuards,
			again: replacing, sideEffects: replacingEffects,
		},
		{
			name: nodeops.ProcedureRestore, gone: true, build: restore.FromSnapshot, waits: 30 * time.Minute,
			takes: always(10 * time.Second), perGB: copyingPerGB, inPods: 20 * time.Second,
			offered: all,
			guards: func(in *planning.Input, nodes []string) []guard.Rule {
				return append(restore.Guards(in, nodes, in.ChosenCopy), loss.NewerThanSnapshot(in))
			},
			again: replacing, sideEffects: replacingEffects,
		},
		{
			name: nodeops.ProcedureRebuild, gone: true, build: restore.RebuildCluster, takes: always(time.Minute),
			offered: restore.Rebuildable, guards: restore.RebuildGuards,
			again: again{needless: quorumIsBack},
		},
	}
}

func operatedProcedures() []procedure {
	const rewriting = 20 * time.Minute
	return []procedure{
		{
			name: nodeops.ProcedureBackup, operated: true, build: maintain.Backup, takes: always(30 * time.Second), guards: maintain.BackupGuards,
			offered: func(f etcdops.Facts, _ etcdops.Verdict) []string { return query.MemberNodes(f) },
		},
		{name: nodeops.ProcedureEncrypt, operated: true, build: maintain.Encrypt, takes: always(rewriting), offered: maintain.WhileEncryption(false), guards: maintain.EncryptGuards},
		{name: nodeops.ProcedureDecrypt, operated: true, build: maintain.Encrypt, takes: always(rewriting), offered: maintain.WhileEncryption(true), guards: maintain.EncryptGuards},
	}
}

// rejoinOrRebuild plans a rejoin. A blank node gets its files from a full backup first.
func rejoinOrRebuild(pl *draft.Planner, r planning.Request) (engine.Plan, error) {
	if pl.In.Rebuild != nil && len(r.Nodes) == 1 {
		return restore.RebuildMember(pl, r)
	}
	return member.Rejoin(pl, r)
}

func always(d time.Duration) func(int) time.Duration { return func(int) time.Duration { return d } }

// repairable gives the nodes that a procedure would repair: those of the recommendation
// where it is the recommended one, or else those that are down, or else all.
func repairable(p nodeops.Procedure) func(etcdops.Facts, etcdops.Verdict) []string {
	return func(f etcdops.Facts, v etcdops.Verdict) []string {
		if v.Recommended.Procedure == p && len(v.Recommended.Nodes) > 0 {
			return v.Recommended.Nodes
		}
		if down := query.DownNodes(v); len(down) > 0 {
			return down
		}
		return slices.DeleteFunc(query.NodeNames(f), func(node string) bool { // a machine that was given up
			_, judged := v.MemberOn(node)
			return !judged && len(v.Members) > 0
		})
	}
}

// joinable gives the machine that would join: the recommended one, or else the first that has
// no etcd.
func joinable(f etcdops.Facts, v etcdops.Verdict) []string {
	if r := v.Recommended; r.Procedure == nodeops.ProcedureJoin && len(r.Nodes) > 0 {
		return r.Nodes[:1]
	}
	for _, n := range f.Nodes {
		if plane, _ := f.ControlPlane.Node(n.Node); n.Bare() || f.Spare(n) || plane.LacksDirectory() && n.Platform == nodeops.PlatformNone {
			return []string{n.Node}
		}
	}
	return nil
}

// procedureOf finds a procedure; known is false for what novatui does not run.
func procedureOf(name nodeops.Procedure) (p procedure, known bool) {
	all := procedures()
	return lists.Find(all, func(p procedure) bool { return p.name == name })
}

// Plannable lists the procedures that can be asked for by name.
func Plannable() []string {
	var names []string
	for _, p := range procedures() {
		if p.offered != nil {
			names = append(names, string(p.name))
		}
	}
	return names
}

// Repairs lists those of them that mend something, on whatever platform.
func Repairs() []string {
	return slices.DeleteFunc(Plannable(), func(name string) bool {
		p, _ := procedureOf(nodeops.Procedure(name))
		return p.operated || p.name == nodeops.ProcedurePostRestore || p.name == nodeops.ProcedureRebuild
	})
}

// Takes is Estimate for the platform and the database of a cluster.
func Takes(name nodeops.Procedure, f etcdops.Facts, n int) time.Duration {
	return EstimateFrom(name, f, n, nodeops.Snapshot{})
}

// EstimateFrom is Takes with the snapshot that a restore starts from, which may be zero.
func EstimateFrom(name nodeops.Procedure, f etcdops.Facts, n int, source nodeops.Snapshot) time.Duration {
	own := Estimate(name, n)
	if name == nodeops.ProcedureRenew {
		own += renew.EstimateKubeCerts(f, n)
	}
	return scaleEstimate(own, name, f, source)
}

// copyingPerGB is what a restore takes for each gigabyte. The other procedures that copy a database are assumed to match it.
const copyingPerGB = 25 * time.Second

// scaleEstimate returns how long a procedure takes on a cluster, given its time with a small database under systemd.
func scaleEstimate(own time.Duration, name nodeops.Procedure, f etcdops.Facts, source nodeops.Snapshot) time.Duration {
	p, _ := procedureOf(name)
	var size int64
	for _, n := range f.Nodes {
		size = max(size, n.Endpoint.DBSize, n.Data.DBBytes)
	}
	if name == nodeops.ProcedureRestore { // The members may have no data left.
		size = cmp.Or(source.ContentBytes, max(size, loss.FindRecommendedSnapshot(f, etcdops.Verdict{}).ContentBytes))
	}
	own += time.Duration(float64(p.perGB) * float64(size) / 1e9).Round(5 * time.Second)
	if f.Platform().Traits().Pods {
		own += p.inPods
	}
	return max(own, operatorsTake(name, f))
}

func operatorsTake(name nodeops.Procedure, f etcdops.Facts) time.Duration {
	if p, _ := procedureOf(name); f.Platform().Traits().Operated {
		return p.waits
	}
	return 0
}

// ScopeOf says on which nodes a procedure acts.
func ScopeOf(name nodeops.Procedure) Scope {
	p, _ := procedureOf(name)
	return p.scope
}

// Estimate is how long a procedure on n nodes takes as a rule, 0 where novatui
// does not do it itself.
func Estimate(name nodeops.Procedure, n int) time.Duration {
	if p, known := procedureOf(name); known {
		return p.takes(n)
	}
	return 0
}

// noneBegun: the run has begun no step of these kinds, which are those that mend.
func noneBegun(kinds ...planning.StepKind) func(*planning.Input, journalled) bool {
	return func(_ *planning.Input, j journalled) bool {
		return !slices.ContainsFunc(kinds, func(kind planning.StepKind) bool { return j.begun(kind, "") })
	}
}

func quorumIsBack(in *planning.Input, j journalled) bool {
	return !in.Verdict.Quorum.Holds && !j.begun(planning.StepStart, "")
}

// defragNeedless: without the alarm the cluster was healthy to begin with.
func defragNeedless(in *planning.Input, j journalled) bool {
	return len(in.Facts.OutOfSpace()) > 0 && !j.begun(planning.StepCompact, "")
}

// renewNeedless: a healthy etcd says nothing of Kubernetes' certificates.
func renewNeedless(in *planning.Input, j journalled) bool {
	return len(renew.FindDueKubeCerts(in).Nodes) == 0 && renew.FindRepair(in).IsEmpty() &&
		!slices.ContainsFunc(query.Renewals(in.Facts, in.Request.Nodes), func(r query.Renewal) bool { return j.begun(planning.CertKind(r.Spec.Use), r.Node) })
}

func replaceRight(in *planning.Input, all []string, j journalled) []guard.Rule {
	rules := []guard.Rule{draft.RequireQuorumLost(in), resumeCheck{in}.servedSince(j), guard.RequireEnvEffective(all), guard.RequireCompatibleVersions(), guard.RequireValidCerts(all)}
	if !j.begun(planning.StepStop, "") {
		rules = append(rules, guard.RequireSameCluster())
	}
	return rules
}

func rejoinRight(in *planning.Input, nodes []string, j journalled) []guard.Rule {
	if in.Rebuild != nil {
		return restore.RebuildMemberGuards(in, in.Request.Nodes[0])
	}
	rules := []guard.Rule{guard.RequireQuorumAfterRemoval(nodes[0]), guard.RequireNoPendingMember(nodes[0]), guard.RequireEnvEffective(nodes), guard.RequireJoinFlags(nodes[0]), guard.RequireCompatibleVersions(), guard.RequireValidCerts(nodes)}
	if !j.begun(planning.StepStop, "") {
		rules = append(rules, guard.RequireUnhealthy(nodes[0]), guard.RequireDataCause(nodes[0]))
	}
	return rules
}

func joinRight(in *planning.Input, nodes []string, _ journalled) []guard.Rule {
	if source, _ := kubejoin.Choose(in.Stored.Facts, in.Stored.Verdict, nodes[0]); in.JoinsKubeadmNode() && source.KeepsMember() {
		return []guard.Rule{guard.RequireUnhealthy(nodes[0]), guard.RequireSameHistory(nodes), guard.RequireConsistent(nodes)}
	}
	helper, _ := in.ChooseJoinHelper(nodes[0])
	return []guard.Rule{
		guard.RequireQuorumAfterRemoval(nodes[0]), guard.RequireUnhealthy(nodes[0]), guard.RequireNoPendingMember(nodes[0]),
		guard.RequireOthersUp(nodes[0], helper, in.Request.Gone), guard.RequireCompatibleVersionsExcept(nodes[0]),
	}
}

// restartRight asks only about the members that are not restarted yet.
func restartRight(_ *planning.Input, nodes []string, j journalled) []guard.Rule {
	left := slices.DeleteFunc(slices.Clone(nodes), func(node string) bool { return j.done(planning.StepRestart, node) })
	return []guard.Rule{guard.RequireSameHistory(left), guard.RequireConsistent(left), guard.RequireValidCerts(left)}
}

func authoritiesValid(_ *planning.Input, nodes []string, _ journalled) []guard.Rule {
	return []guard.Rule{guard.RequireValidCA(nodes)}
}

// sameData: a member may still be blocked by what the run has begun, so each step asks for itself
// whether all are healthy.
func sameData(*planning.Input, []string, journalled) []guard.Rule {
	return []guard.Rule{guard.RequireEqualData()}
}

// notHere is the rule that refuses a procedure on a platform; refused is false where there is none.
func notHere(p procedure, f etcdops.Facts) (r guard.Rule, refused bool) {
	row := f.Platform().Traits()
	why, refused := row.Theirs[p.name]
	if how, theirs := row.Theirs[nodeops.ProcedureReaddress]; theirs && planning.Replaces(p.name) && len(member.MovedNodes(f, etcdops.Verdict{})) > 0 {
		why, refused = how, true
	}
	if p.operated && !row.Operated {
		why, refused = msg.M("guard.platform.only-openshift", "backup", p.name == nodeops.ProcedureBackup), true
	}
	return member.RefuseOnPlatform(why), refused
}

// postRestoreRight leaves the Node objects to their steps, because the run may have deleted them.
func postRestoreRight(*planning.Input, []string, journalled) []guard.Rule {
	return []guard.Rule{guard.RequireServing()}
}
