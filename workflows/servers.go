package workflows

import (
	"cmp"
	"context"
	"net/url"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
	"github.com/novatui/novatui/workflows/stepkit"
	"github.com/novatui/novatui/workflows/verify"
)

// An API server may list etcd's members one by one: kubespray writes it so, and kubeadm where
// etcd has machines of its own. Nobody tells it of a change. So a run after which etcd is to be
// found elsewhere changes these lists too, where the API server is a static pod. Of all others
// the report says what to change (APIServersLeft).

// apiEtcd is the list that an API server needs when the run is over, made from the one that it
// has. What the run does not know stays in it, such as a proxy, and it never becomes empty.
func (el endpointList) apiEtcd(list []string) []string {
	if len(list) == 0 {
		return nil // no API server, or nobody knows
	}
	if !el.isIn(list) {
		return list
	}
	staying := el.clientURLs()
	var gone []string
	for _, host := range el.in.Gone() {
		gone = append(gone, el.hostsOf(host)...)
	}
	now := slices.DeleteFunc(etcdconf.Readdress(list, el.in.Moves()), func(u string) bool {
		return etcdops.OnHost(u, gone) && !slices.Contains(staying, u)
	})
	if el.in.Request.Procedure == nodeops.ProcedureJoin && el.listsMembers(list) {
		node := el.in.Request.Nodes[0]
		if !slices.ContainsFunc(now, func(u string) bool { return etcdops.OnHost(u, el.hostsOf(node)) }) {
			now = append(now, el.urlsOf(node)...)
		}
	}
	if len(now) == 0 {
		now = staying
	}
	if len(now) == 0 || slices.Equal(now, list) {
		return list
	}
	var once []string
	for _, u := range now {
		if !slices.Contains(once, u) {
			once = append(once, u)
		}
	}
	return once
}

// endpointList computes the etcd endpoints that API servers need when the run is over.
type endpointList struct{ in *planning.Input }

// isIn reports whether an API server's list is about this etcd. Machines may run a second one, at other
// ports, for Kubernetes' events.
func (el endpointList) isIn(list []string) bool {
	port := func(address string) string {
		u, err := url.Parse(address)
		if err != nil {
			return ""
		}
		return u.Port()
	}
	var ours []string
	for _, m := range el.in.Facts.Members {
		for _, u := range m.ClientURLs {
			ours = append(ours, port(u))
		}
	}
	return len(ours) == 0 || slices.ContainsFunc(list, func(u string) bool { return slices.Contains(ours, port(u)) })
}

// urlsOf are the URLs at which clients on other machines find the member of a node when the
// run is over.
func (el endpointList) urlsOf(node string) []string {
	urls := el.in.Host(node).ClientURLs()
	if m, _ := el.in.Facts.MemberOf(node); len(urls) == 0 {
		urls = m.ClientURLs
	}
	return slices.DeleteFunc(etcdconf.Readdress(urls, el.in.Moves()), etcdops.OnlyLocal)
}

// clientURLs are those of all members that there are when the run is over.
func (el endpointList) clientURLs() []string {
	var all []string
	for _, n := range el.in.Facts.Nodes {
		if el.becomesMember(n.Node) && !slices.Contains(el.in.Gone(), n.Node) {
			all = append(all, el.urlsOf(n.Node)...)
		}
	}
	return all
}

// becomesMember reports whether a node has a member, or gets one by the run.
func (el endpointList) becomesMember(node string) bool {
	_, listed := el.in.Facts.MemberOf(node)
	return listed || slices.Contains(el.in.Targets(), node)
}

// RestoreHosts are the addresses and names by which a URL may lead to a machine; it is named as a
// removal names it.
func (el endpointList) hostsOf(host string) []string {
	n := el.in.Node(host)
	m, _ := query.FindMember(el.in.Facts, host)
	return append(etcdops.HostsOf(slices.Concat(m.ClientURLs, m.PeerURLs, n.Env.ClientURLs(), n.Env.PeerURLs())),
		host, n.Address, n.Host.Hostname, m.Name)
}

// listsMembers reports whether a list of an API server is to name each member. One that names a
// single one of several, as a rule that of its own machine, needs no other.
func (el endpointList) listsMembers(list []string) bool {
	named, all := 0, 0
	for _, m := range el.in.Facts.Members {
		if slices.Contains(el.in.Request.Nodes, m.Node) {
			continue // it joins again
		}
		all++
		hosts := el.hostsOf(cmp.Or(m.Node, m.Name, m.ID))
		if slices.ContainsFunc(list, func(u string) bool { return etcdops.OnHost(u, hosts) }) {
			named++
		}
	}
	return named > 1 || named == 1 && all == 1
}

// apisToUpdate are the nodes whose API server gets another list by the run.
func (el endpointList) apisToUpdate() []string {
	var nodes []string
	for _, n := range el.in.Facts.Nodes {
		h, now := el.in.Host(n.Node), el.apiEtcd(n.APIEtcd)
		_, oldOdd := h.Plane().CheckEtcd(n.APIEtcd)
		_, newOdd := h.Plane().CheckEtcd(now)
		if n.Reachable && n.APIEtcdIn != "" && h.Plane().HoldsAPI() && el.becomesMember(n.Node) &&
			oldOdd == nil && newOdd == nil && !slices.Equal(now, n.APIEtcd) {
			nodes = append(nodes, n.Node)
		}
	}
	return nodes
}

// APIServersLeft tells after a run who still looks for etcd where it was, with the setting that
// each needs: API servers that are no static pods, or on machines that novatui does not know.
// Then what would bring the old settings back.
func (o Opened) APIServersLeft(f etcdops.Facts) []msg.Msg {
	in, r := o.input(), o.Request
	api := endpointList{in}
	if r.Procedure == nodeops.ProcedureJoin {
		like, _ := in.ChooseJoinHelper(r.Nodes[0])
		in.AssumeSetUp(r.Nodes[0], like)
	}
	told := api.apisToUpdate()
	if len(f.Nodes) == 0 { // nobody has looked since
		f = o.Before.Facts
		f.Nodes = slices.DeleteFunc(slices.Clone(f.Nodes), func(n nodeops.NodeFacts) bool { return slices.Contains(told, n.Node) })
	}
	var left []msg.Msg
	for _, n := range f.Nodes {
		if slices.Equal(n.APIEtcd, api.apiEtcd(in.Node(n.Node).APIEtcd)) {
			continue // It is up to date, even if it has an address that was another node's.
		}
		if now := api.apiEtcd(n.APIEtcd); !slices.Equal(now, n.APIEtcd) && !slices.Contains(in.Gone(), n.Node) {
			left = append(left, msg.M("servers.todo.list", "node", n.Node, "setting", nodeops.APIEtcdSetting(now)))
		}
	}
	left = append(left, api.apiElsewhere(f)...)
	switch {
	case r.Procedure == nodeops.ProcedureJoin && !o.Afterwards.Zero():
		left = append(left, o.Afterwards)
	case len(told)+len(left) > 0:
		left = append(left, msg.M("servers.todo.source"))
	}
	return left
}

// apiElsewhere speaks of API servers that write into etcd from other machines than etcd's own.
func (el endpointList) apiElsewhere(f etcdops.Facts) []msg.Msg {
	var before, servers []string
	for _, m := range el.in.Facts.Members {
		before = append(before, slices.DeleteFunc(slices.Clone(m.ClientURLs), etcdops.OnlyLocal)...)
	}
	for _, s := range f.Kubernetes.Servers {
		servers = append(servers, s.Name)
	}
	now := el.apiEtcd(before)
	if len(servers) == 0 || slices.Equal(now, before) || slices.ContainsFunc(el.in.Facts.Nodes, func(n nodeops.NodeFacts) bool {
		return n.APIServer != "" || len(n.APIEtcd) > 0
	}) {
		return nil
	}
	return []msg.Msg{msg.M("servers.todo.elsewhere", "servers", servers, "setting", nodeops.APIEtcdSetting(now))}
}

// endpointSteps builds the steps that give API servers a new list of etcd endpoints.
type endpointSteps struct{ *stepkit.Builder }

// tellTime is how long it takes to give one API server another list, until it is ready again.
const tellTime = 20 * time.Second

// setEndpoints gives an API server that is off the list of etcd's addresses that it needs.
func (sb endpointSteps) setEndpoints(node string) engine.Step {
	was := sb.In.Node(node).APIEtcd
	now := endpointList{sb.In}.apiEtcd(was)
	set, err := sb.Host(node).Plane().SetEtcd(now, sb.In.Request.Tag)
	return sb.apiListStep(planning.StepAPIEtcd, node, sb.On(node, set, err), was, now)
}

// apiListStep changes the list in a manifest from what the run knows to what it has to be. A
// list that somebody else has changed meanwhile stays as he wants it: the report compares it.
func (sb endpointSteps) apiListStep(id planning.StepKind, node string, change engine.NodeCommand, from, to []string) engine.Step {
	before, beforeErr := sb.Host(node).Plane().CheckEtcd(from)
	after, afterErr := sb.Host(node).Plane().CheckEtcd(to)
	before.Quiet, after.Quiet = true, true
	isBefore, isAfter := stepkit.ProbeSettings(node, before), stepkit.ProbeSettings(node, after)
	return engine.Step{
		ID: planning.StepID(id, node), Node: node, Effect: remote.Change,
		Title: msg.M("step."+string(id)+".title", "node", node), Why: msg.M("step." + string(id) + ".why"), IfItFails: msg.M("step.api-etcd.fail", "path", sb.Host(node).Plane().APIManifest()),
		Commands: []engine.NodeCommand{change},
		Checks:   []engine.NodeCommand{sb.On(node, after, afterErr), sb.On(node, before, beforeErr)},
		Guards:   sb.GuardIdentity(node),
		Probe: func(ctx context.Context, x *engine.Exec) (engine.Probed, error) {
			if p, err := isAfter(ctx, x); err != nil || p == engine.Done {
				return p, err
			}
			p, err := isBefore(ctx, x)
			return stepkit.DoneIf(err == nil && p != engine.Done, err)
		},
	}
}

// restartAPIsInTurn adds a stage for each of some API servers that run: it goes off, its manifest is
// changed, and it comes back. The next one follows when this one is ready, if it was before.
func restartAPIsInTurn(pl *planner, p *draft, nodes []string, change func(node string) engine.Step) {
	for _, node := range nodes {
		list := change(node)
		off, on := pl.api.Stop([]string{node})[0], pl.api.Start([]string{node})[0]
		off.Why, on.Why = msg.M("step.api-off.list"), msg.M("step.api-on.list")
		off.IfItFails = on.IfItFails
		off.Checks = append(off.Checks, list.Checks...)
		isOff := off.Probe
		off.Probe = func(ctx context.Context, x *engine.Exec) (engine.Probed, error) {
			// It need not go off for a list that is right already.
			if p, err := list.Probe(ctx, x); err != nil || p == engine.Done {
				return p, err
			}
			return isOff(ctx, x)
		}
		p.Stage("api-etcd-"+node, msg.M("servers.stage.one", "node", node), append([]engine.Step{off, list, on}, endpointSteps{pl.Builder}.apiReady(node)...)...)
	}
}

// updateStoppedAPIs gives those of some API servers that the run keeps off their new lists.
func (sb endpointSteps) updateStoppedAPIs(off []string) []engine.Step {
	return stepkit.Each(slices.DeleteFunc(endpointList{sb.In}.apisToUpdate(), func(node string) bool { return !slices.Contains(off, node) }), sb.setEndpoints)
}

// updateRunningAPIs gives the API servers that the run has not taken off their new lists, when the
// members are proved to be healthy.
func updateRunningAPIs(pl *planner, p *draft, repaired []string, told ...string) {
	if nodes := query.Without(endpointList{pl.In}.apisToUpdate(), told); len(nodes) > 0 {
		p.EstimatePlus(len(pl.In.Request.Nodes), time.Duration(len(nodes))*tellTime)
		p.Stage("members", msg.M("servers.stage.members"), endpointSteps{pl.Builder}.waitForMembers(repaired))
		restartAPIsInTurn(pl, p, nodes, endpointSteps{pl.Builder}.setEndpoints)
	}
}

// waitForMembers waits until everything holds that the run has to prove of etcd itself.
func (sb endpointSteps) waitForMembers(repaired []string) engine.Step {
	expected := sb.In.ExpectedHealthy(repaired)
	return engine.Step{
		ID: "members", Node: expected[0], Effect: remote.Read,
		Title: msg.M("step.members.title"), Why: msg.M("step.members.why"), IfItFails: msg.M("step.members.fail"),
		Do: func(ctx context.Context, x *engine.Exec) error {
			return sb.Live.PollFacts(ctx, x, verify.AllowForCluster(sb.In), msg.M("servers.wait.members"), func(f etcdops.Facts, v etcdops.Verdict) bool {
				proofs := slices.DeleteFunc(verify.Cluster(sb.In, f, v, expected), func(p Proof) bool { return p.Title.ID == "proof.api" })
				return len(verify.Missing(proofs)) == 0
			})
		},
	}
}

// apiReady waits until an API server is ready again. One that was not before is not waited for.
func (sb endpointSteps) apiReady(node string) []engine.Step {
	was := sb.In.Node(node).Readyz
	if !was.OK && !was.Mute {
		return nil
	}
	return []engine.Step{{
		ID: planning.StepID("api-ready", node), Node: node, Effect: remote.Read,
		Title: msg.M("step.api-ready.title", "node", node), Why: msg.M("step.api-ready.why"), IfItFails: msg.M("step.api-ready.fail", "path", sb.Host(node).Plane().APIManifest()),
		Do: func(ctx context.Context, x *engine.Exec) error {
			return sb.Live.PollFacts(ctx, x, stepkit.HealthyLimit, msg.M("servers.wait.ready", "node", node), func(f etcdops.Facts, _ etcdops.Verdict) bool {
				n, _ := f.NodeByName(node)
				return n.Readyz.OK || was.Mute && n.Readyz.Mute // it tells only those whom it knows
			})
		},
	}}
}
