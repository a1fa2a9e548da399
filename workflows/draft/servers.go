package draft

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
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
	"github.com/novatui/novatui/workflows/stepkit"
	"github.com/novatui/novatui/workflows/verify"
)

// Edit is the list that an API server needs when the run is over, made from the one that it
// has. What the run does not know stays in it, such as a proxy, and it never becomes empty.
func (el EndpointList) Edit(list []string) []string {
	if len(list) == 0 {
		return nil // no API server, or nobody knows
	}
	if !el.isIn(list) {
		return list
	}
	staying := el.clientURLs()
	var gone []string
	for _, host := range el.In.Gone() {
		gone = append(gone, el.hostsOf(host)...)
	}
	now := slices.DeleteFunc(etcdconf.Readdress(list, el.In.Moves()), func(u string) bool {
		return etcdops.OnHost(u, gone) && !slices.Contains(staying, u)
	})
	if el.In.Request.Procedure == nodeops.ProcedureJoin && el.listsMembers(list) {
		node := el.In.Request.Nodes[0]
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
		once = lists.AppendNew(once, u)
	}
	return once
}

// EndpointList computes the etcd endpoints that API servers need when the run is over.
type EndpointList struct{ In *planning.Input }

// isIn reports whether an API server's list is about this etcd. Machines may run a second one, at other
// ports, for Kubernetes' events.
func (el EndpointList) isIn(list []string) bool {
	port := func(address string) string {
		u, err := url.Parse(address)
		if err != nil {
			return ""
		}
		return u.Port()
	}
	var ours []string
	for _, m := range el.In.Facts.Members {
		for _, u := range m.ClientURLs {
			ours = append(ours, port(u))
		}
	}
	return len(ours) == 0 || slices.ContainsFunc(list, func(u string) bool { return slices.Contains(ours, port(u)) })
}

// urlsOf are the URLs at which clients on other machines find the member of a node when the
// run is over.
func (el EndpointList) urlsOf(node string) []string {
	urls := el.In.Host(node).ClientURLs()
	if m, _ := el.In.Facts.MemberOf(node); len(urls) == 0 {
		urls = m.ClientURLs
	}
	return slices.DeleteFunc(etcdconf.Readdress(urls, el.In.Moves()), etcdops.OnlyLocal)
}

// clientURLs are those of all members that there are when the run is over.
func (el EndpointList) clientURLs() []string {
	var all []string
	for _, n := range el.In.Facts.Nodes {
		if el.becomesMember(n.Node) && !slices.Contains(el.In.Gone(), n.Node) {
			all = append(all, el.urlsOf(n.Node)...)
		}
	}
	return all
}

// becomesMember reports whether a node has a member, or gets one by the run.
func (el EndpointList) becomesMember(node string) bool {
	_, listed := el.In.Facts.MemberOf(node)
	return listed || slices.Contains(el.In.Targets(), node)
}

// RestoreHosts are the addresses and names by which a URL may lead to a machine; it is named as a
// removal names it.
func (el EndpointList) hostsOf(host string) []string {
	n := el.In.Node(host)
	m, _ := query.FindMember(el.In.Facts, host)
	return append(etcdops.HostsOf(slices.Concat(m.ClientURLs, m.PeerURLs, n.Env.ClientURLs(), n.Env.PeerURLs())),
		host, n.Address, n.Host.Hostname, m.Name)
}

// listsMembers reports whether a list of an API server is to name each member. One that names a
// single one of several, as a rule that of its own machine, needs no other.
func (el EndpointList) listsMembers(list []string) bool {
	named, all := 0, 0
	for _, m := range el.In.Facts.Members {
		if slices.Contains(el.In.Request.Nodes, m.Node) {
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

// APIsToUpdate are the nodes whose API server gets another list by the run.
func (el EndpointList) APIsToUpdate() []string {
	var nodes []string
	for _, n := range el.In.Facts.Nodes {
		h, now := el.In.Host(n.Node), el.Edit(n.APIEtcd)
		_, oldOdd := h.Plane().CheckEtcd(n.APIEtcd)
		_, newOdd := h.Plane().CheckEtcd(now)
		if n.Reachable && n.APIEtcdIn != "" && h.Plane().HoldsAPI() && el.becomesMember(n.Node) &&
			oldOdd == nil && newOdd == nil && !slices.Equal(now, n.APIEtcd) {
			nodes = append(nodes, n.Node)
		}
	}
	return nodes
}

// APIElsewhere speaks of API servers that write into etcd from other machines than etcd's own.
func (el EndpointList) APIElsewhere(f etcdops.Facts) []msg.Msg {
	var before, servers []string
	for _, m := range el.In.Facts.Members {
		before = append(before, slices.DeleteFunc(slices.Clone(m.ClientURLs), etcdops.OnlyLocal)...)
	}
	for _, s := range f.Kubernetes.Servers {
		servers = append(servers, s.Name)
	}
	now := el.Edit(before)
	if len(servers) == 0 || slices.Equal(now, before) || slices.ContainsFunc(el.In.Facts.Nodes, func(n nodeops.NodeFacts) bool {
		return n.APIServer != "" || len(n.APIEtcd) > 0
	}) {
		return nil
	}
	return []msg.Msg{msg.M("servers.todo.elsewhere", "servers", servers, "setting", nodeops.APIEtcdSetting(now))}
}

// EndpointSteps builds the steps that give API servers a new list of etcd endpoints.
type EndpointSteps struct{ *stepkit.Builder }

// tellTime is how long it takes to give one API server another list, until it is ready again.
const tellTime = 20 * time.Second

// setEndpoints gives an API server that is off the list of etcd's addresses that it needs.
func (sb EndpointSteps) setEndpoints(node string) engine.Step {
	was := sb.In.Node(node).APIEtcd
	now := EndpointList{sb.In}.Edit(was)
	set, err := sb.Host(node).Plane().SetEtcd(now, sb.In.Request.Tag)
	return sb.APIListStep(planning.StepAPIEtcd, node, sb.On(node, set, err), was, now)
}

// APIListStep changes the list in a manifest from what the run knows to what it has to be. A
// list that somebody else has changed meanwhile stays as he wants it: the report compares it.
func (sb EndpointSteps) APIListStep(id planning.StepKind, node string, change engine.NodeCommand, from, to []string) engine.Step {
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

// RestartAPIsInTurn adds a stage for each of some API servers that run: it goes off, its manifest is
// changed, and it comes back. The next one follows when this one is ready, if it was before.
func RestartAPIsInTurn(pl *Planner, p *Plan, nodes []string, change func(node string) engine.Step) {
	for _, node := range nodes {
		list := change(node)
		off, on := pl.API.Stop([]string{node})[0], pl.API.Start([]string{node})[0]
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
		p.Stage("api-etcd-"+node, msg.M("servers.stage.one", "node", node), append([]engine.Step{off, list, on}, EndpointSteps{pl.Builder}.apiReady(node)...)...)
	}
}

// UpdateStoppedAPIs gives those of some API servers that the run keeps off their new lists.
func (sb EndpointSteps) UpdateStoppedAPIs(off []string) []engine.Step {
	return stepkit.Each(slices.DeleteFunc(EndpointList{sb.In}.APIsToUpdate(), func(node string) bool { return !slices.Contains(off, node) }), sb.setEndpoints)
}

// UpdateRunningAPIs gives the API servers that the run has not taken off their new lists, when the
// members are proved to be healthy.
func UpdateRunningAPIs(pl *Planner, p *Plan, repaired []string, told ...string) {
	if nodes := lists.Without(EndpointList{pl.In}.APIsToUpdate(), told); len(nodes) > 0 {
		p.EstimatePlus(len(pl.In.Request.Nodes), time.Duration(len(nodes))*tellTime)
		p.Stage("members", msg.M("servers.stage.members"), EndpointSteps{pl.Builder}.waitForMembers(repaired))
		RestartAPIsInTurn(pl, p, nodes, EndpointSteps{pl.Builder}.setEndpoints)
	}
}

// waitForMembers waits until everything holds that the run has to prove of etcd itself.
func (sb EndpointSteps) waitForMembers(repaired []string) engine.Step {
	expected := sb.In.ExpectedHealthy(repaired)
	return engine.Step{
		ID: "members", Node: expected[0], Effect: remote.Read,
		Title: msg.M("step.members.title"), Why: msg.M("step.members.why"), IfItFails: msg.M("step.members.fail"),
		Do: func(ctx context.Context, x *engine.Exec) error {
			return sb.Live.PollFacts(ctx, x, verify.AllowForCluster(sb.In), msg.M("servers.wait.members"), func(f etcdops.Facts, v etcdops.Verdict) bool {
				proofs := slices.DeleteFunc(verify.Cluster(sb.In, f, v, expected), func(p verify.Proof) bool { return p.Title.ID == "proof.api" })
				return len(verify.Missing(proofs)) == 0
			})
		},
	}
}

// apiReady waits until an API server is ready again. One that was not before is not waited for.
func (sb EndpointSteps) apiReady(node string) []engine.Step {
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
