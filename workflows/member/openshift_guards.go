package member

import (
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
)

func RefuseOnPlatform(why msg.Msg) guard.Rule {
	return guard.Rule{ID: "platform", Evaluate: func(etcdops.Facts, etcdops.Verdict) guard.Result { return guard.Block(why) }}
}

// OperatorRules are those of a run beside operators that are at work; none on other platforms.
func OperatorRules(in *planning.Input, more ...guard.Rule) []guard.Rule {
	if !in.Operated() {
		return nil
	}
	return append(more, guard.RequireQuorumGuard(), guard.RequireNoRollout())
}

// FoundingRules are those of a restore and a salvage under OpenShift.
func FoundingRules(in *planning.Input, all []string) []guard.Rule {
	rules := []guard.Rule{WayWorks(in, all), guard.RequireNoRollout()}
	if len(in.Snapshots) == 0 {
		return rules
	}
	rules = append(rules, guard.RequireBackupPair(in.Snapshots[0]))
	if pair := in.Snapshots[0].Pair; pair.Whole {
		rules = append(rules, guard.RequireSameRelease(pair), guard.RequireBackupKey(pair, in.ReplacesPlane()))
	} else {
		rules = append(rules, guard.RequireEncryptionKeys(in.ChosenCopy))
	}
	if script, node := in.SeedScript(); script == nodeops.RestoreScript {
		rules = append(rules, guard.RequireNoStrayFiles(node), guard.RequireFirstScriptRun(node))
	}
	return rules
}

// WayWorks says which of the vendor's two ways is taken, where it can be.
func WayWorks(in *planning.Input, all []string) guard.Rule {
	script, node := in.SeedScript()
	undecided := in.Request.Procedure == nodeops.ProcedureRestore && len(in.Snapshots) == 0
	return guard.Rule{ID: "vendor-way", Evaluate: func(f etcdops.Facts, v etcdops.Verdict) guard.Result {
		for _, n := range query.Nodes(f, all) {
			if n.Reachable && !n.OpenShift.HasOC {
				return guard.Block(msg.M("guard.lacks", "node", n.Node, "program", "oc"))
			}
			if n.Reachable && !in.ReplacesPlane() && !undecided && !in.Host(n.Node).Plane().HoldsAPI() {
				return guard.Block(msg.M("guard.vendor-way.api", "node", n.Node))
			}
		}
		switch n, _ := f.NodeByName(node); {
		case script == nodeops.RestoreScript && n.OpenShift.NoPodman:
			return guard.Block(msg.M("guard.no-podman", "node", node, "script", script))
		case undecided:
			return guard.Pass(msg.M("guard.vendor-way.later"))
		case script != "":
			return guard.Pass(msg.M("guard.vendor-way.script", "script", script, "node", node))
		case query.FindRestorePod(f) != "":
			return guard.RequireOwnManifest(query.NodeNames(f)).Evaluate(f, v)
		}
		return guard.Pass(msg.M("guard.vendor-way.each"))
	}}
}

// NotRolledOut checks that the operator has rolled out nothing since the run.
// The old data know nothing of a later revision, nor of its certificates.
func NotRolledOut(in *planning.Input) guard.Rule {
	return guard.Rule{ID: "not-rolled-out", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) guard.Result {
		for _, n := range query.Nodes(f, in.Undone.BegunOn(planning.StepStop)) {
			if n.Reachable && n.Env.SHA256 != in.Node(n.Node).Env.SHA256 && !n.OpenShift.RestorePod {
				return guard.Block(msg.M("guard.not-rolled-out.block", "node", n.Node))
			}
		}
		return guard.Pass(msg.M("guard.not-rolled-out.pass"))
	}}
}
