package member

import (
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
	"github.com/novatui/novatui/workflows/stepkit"
	"github.com/novatui/novatui/workflows/verify"
)

// Readdress brings members back whose machines have new addresses, one after the other,
// while the others hold quorum. The member keeps its id and its data: the cluster is told
// where it is now, and it starts there (docs/dev/etcd.md, "A member with a new address"). Its
// new peer URL goes into the membership first, so that from its start on the others find
// it. What the other nodes have written down of the old address comes last: no member that
// runs reads it.
//
// Without quorum the membership cannot be changed. Then the cluster is built anew from the
// newest data, with the new addresses: a salvage does that, and so does a restore, see moves.
func Readdress(pl *draft.Planner, r planning.Request) (engine.Plan, error) {
	endpoints := draft.EndpointSteps{Builder: pl.Builder}
	if len(r.Nodes) == 0 {
		return engine.Plan{}, draft.BadRequest(msg.M("request.readdress"))
	}
	p := draft.New(pl, r, msg.M("readdress.title", "members", pl.In.Labels(r.Nodes)))
	p.Estimate(len(r.Nodes))
	p.Kept(msg.M("readdress.kept", "moves", movesSaid(pl.In)))
	p.WayBack(msg.M("readdress.way-back"))
	p.Guards(ReaddressGuards(pl.In, r.Nodes)...)
	helper, ok := pl.In.ChooseHelper(r.Nodes...)
	if !ok {
		return p.Finish() // its guards say that quorum is lost
	}
	p.Stage("way-back", msg.M("stage.way-back"), pl.Snapshot.Save(helper.Node)...)
	p.Stage("copy", msg.M("rejoin.stage.copy"), pl.Snapshot.CopyToSecondNode(helper.Node, r.Nodes[0])...)
	var told []string
	for _, node := range query.OrderMovedNodes(query.ListMoves(pl.In.Facts, r.Nodes)) {
		label := pl.In.Label(node)
		api := slices.DeleteFunc(pl.In.APIsToStop(), func(other string) bool { return other != node })
		p.Stage("api-off-"+node, msg.M("stage.api-off"), pl.API.Stop(api)...)
		p.Stage("stop-"+node, msg.M("rejoin.stage.stop", "member", label), pl.Service.MaskAndStop(node, guard.RequireNewAddress([]string{node}), guard.RequireOldAddressFree(r.Nodes), guard.RequireQuorumOfOthers(r.Nodes)))
		p.Stage("address-"+node, msg.M("readdress.stage.member", "member", label), pl.Member.UpdateAddress(helper, node))
		p.Stage("env-"+node, msg.M("readdress.stage.env", "member", label), pl.Config.WriteAddresses(node, "env-address"))
		p.Stage("certs-"+node, msg.M("readdress.stage.certs"), pl.Certs.IssueForNewAddresses(node)...)
		p.Stage("kube-"+node, msg.M("readdress.stage.kube"), pl.Config.WriteKubeAddresses(api...)...)
		p.Stage("start-"+node, msg.M("readdress.stage.start", "member", label), pl.Service.UnmaskAndStart(node), pl.Service.WaitHealthy(node))
		p.Stage("api-list-"+node, msg.M("servers.stage.while-off"), endpoints.UpdateStoppedAPIs(api)...)
		p.Stage("api-on-"+node, msg.M("stage.api-on"), pl.API.Start(api)...)
		told = append(told, api...)
	}
	p.Stage("others", msg.M("readdress.stage.others"), stepkit.Each(othersToTell(pl.In, r.Nodes), func(node string) engine.Step {
		return pl.Config.WriteAddresses(node, "env-others")
	})...)
	draft.UpdateRunningAPIs(pl, p, r.Nodes, told...)
	p.Stage("prove", msg.M("stage.prove"), pl.Verifier.FinalStep(r.Nodes, verify.Options{})...)
	return p.Finish()
}

func ReaddressGuards(in *planning.Input, nodes []string) []guard.Rule {
	return []guard.Rule{
		guard.RequireReachable(nodes),
		guard.RequireQuorumOfOthers(nodes),
		guard.RequireNewAddress(nodes),
		guard.RequireOldAddressFree(nodes),
		guard.RequireListed(nodes),
		guard.RequirePeerURLsFree(nodes),
		guard.RequireLearnerKept(nodes),
		in.RequireIdentity(nodes),
		guard.RequireAddressEffective(nodes),
		guard.RequireCertNames(nodes),
		guard.RequireValidCerts(nodes),
		guard.RequireWAL(nodes),
		guard.RequireSameHistory(nodes),
		guard.RequireConsistent(nodes),
		guard.RequireStartable(nodes, false),
		draft.GuardReconciler(in, nodes),
		guard.CheckClocks(),
	}
}

// ReaddressTakes is how long n members take: each is started and waited for.
func ReaddressTakes(n int) time.Duration { return time.Duration(10+10*n) * time.Second }

// MovedNodes are the nodes whose machines have new addresses.
func MovedNodes(f etcdops.Facts, _ etcdops.Verdict) []string {
	var nodes []string
	for _, m := range f.Moves() {
		nodes = append(nodes, m.Node)
	}
	return nodes
}

// movesSaid are the new addresses as a person reads them: a wrong one is seen before anything
// is done, and not among the commands.
func movesSaid(in *planning.Input) []string {
	var said []string
	for _, m := range in.Moves() {
		if m.New != "" {
			said = append(said, m.Said())
		}
	}
	return said
}

// othersToTell lists the other nodes that have an old address in their settings and can be
// given the new one while their member runs. A manifest cannot: the kubelet would start its
// etcd anew, and etcd does not read the list of members as long as it has data.
func othersToTell(in *planning.Input, moved []string) []string {
	var nodes []string
	for _, n := range in.Facts.Nodes {
		if !slices.Contains(moved, n.Node) && n.Reachable && !n.Service.Pod() && !n.Platform.Traits().Pods &&
			len(in.AddressSettings(n.Node)) > 0 && n.Env.WhereOf(in.AddressSettings(n.Node)).Zero() {
			nodes = append(nodes, n.Node)
		}
	}
	return nodes
}
