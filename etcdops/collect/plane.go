package collect

import (
	"context"
	"slices"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
)

const (
	// secretSample is how many Secrets are read for the names of their encryption keys.
	secretSample    = 3
	maxServerLeases = 50
)

// planeProbes holds the probe of each node's control plane; nil where it is not wanted, or failed.
type planeProbes []*controlplane.Probe

func (p planeProbes) start(ctx context.Context, i int, conn remote.Conn) {
	if p != nil {
		p[i], _ = controlplane.Start(ctx, conn) // A node without a probe has no facts, and nothing is claimed of it.
	}
}

// listNodes returns what the probes have found so far.
func (p planeProbes) listNodes() []controlplane.Node {
	var nodes []controlplane.Node
	for _, probe := range p {
		if probe != nil {
			nodes = append(nodes, probe.Node)
		}
	}
	return nodes
}

// AddControlPlane adds to facts that CollectEtcd has just returned what Collect has beyond them.
func (c *Collector) AddControlPlane(ctx context.Context, f etcdops.Facts) etcdops.Facts {
	probes, conns := make(planeProbes, len(f.Nodes)), probedConns{c.access.conns, f.Nodes}
	remote.Each(f.Nodes, func(i int, n nodeops.NodeFacts) error {
		conn, err := conns.Conn(ctx, n.Node)
		if err == nil {
			probes.start(ctx, i, conn)
		}
		return err
	})
	f.ControlPlane = c.clients.finishPlane(ctx, f.Nodes, probes)
	f.Network = c.access.measureNetwork(ctx, listNetworkNodes(f, f.ControlPlane.Nodes))
	f.StarVault = c.surveyStarVault(ctx, f.Nodes, f.Members)
	c.usage.fill(ctx, &f)
	return f
}

// finishPlane reads the control plane's leases from etcd, and completes the probes with the evidence for broken layers.
func (p *clientPool) finishPlane(ctx context.Context, nodes []nodeops.NodeFacts, probes planeProbes) controlplane.Facts {
	var plane controlplane.Facts
	if probes == nil {
		return plane
	}
	probes = slices.DeleteFunc(probes, func(probe *controlplane.Probe) bool { return probe == nil })
	serving := slices.IndexFunc(nodes, func(n nodeops.NodeFacts) bool { return n.Reachable && n.Endpoint.Healthy })
	if serving >= 0 {
		if e, err := p.endpointOf(nodes[serving]); err == nil {
			registry := nodes[serving].Platform.Traits().Registry
			plane = e.readPlaneState(ctx, registry)
			for _, probe := range probes {
				e.readMirrorPods(ctx, registry, &probe.Node)
			}
		}
	}
	var idle []string
	for _, l := range plane.Leases {
		if !(etcdops.Facts{Nodes: nodes, ControlPlane: plane}).LeaseRenewed(l) {
			idle = append(idle, l.Name)
		}
	}
	remote.Each(probes, func(_ int, probe *controlplane.Probe) error {
		n, _ := (etcdops.Facts{Nodes: nodes}).NodeByName(probe.Node.Name)
		if n.Distro.HasAPIServer() {
			probe.AskDistro(ctx, n.Distro.Path(n.Platform.Traits().Distro.Kubeconfig))
		}
		probe.Finish(ctx, controlplane.Situation{EtcdServes: serving >= 0, MemberDown: n.Service.Pod() && !n.Endpoint.Answers, Idle: idle})
		return nil
	})
	plane.Nodes = probes.listNodes()
	return plane
}

// readPlaneState reads the leases and the names of the encryption keys in use; zero if etcd does not tell.
func (e *endpoint) readPlaneState(ctx context.Context, registry string) controlplane.Facts {
	leases := registry + "/leases/"
	reads := []clientv3.Op{
		clientv3.OpGet(registry+"/secrets/", clientv3.WithPrefix(), clientv3.WithLimit(secretSample)),
		clientv3.OpGet(leases + "kube-system/" + controlplane.ControllerManager),
		clientv3.OpGet(leases + "kube-system/" + controlplane.Scheduler),
		clientv3.OpGet(leases + "openshift-kube-scheduler/" + controlplane.Scheduler),
		clientv3.OpGet(leases+"kube-system/apiserver-", clientv3.WithPrefix(), clientv3.WithLimit(maxServerLeases)),
	}
	var response *clientv3.TxnResponse
	err := e.call(ctx, askTimeout, func(ctx context.Context) (err error) {
		response, err = e.kv.Txn(ctx).Then(reads...).Commit()
		return err
	})
	if err != nil {
		return controlplane.Facts{}
	}
	plane := controlplane.Facts{ReadAt: time.Now()}
	for i, r := range response.Responses {
		for _, kv := range r.GetResponseRange().GetKvs() {
			if i == 0 {
				if key, ok := controlplane.ParseKeyName(kv.GetValue()); ok && !slices.Contains(plane.Keys, key) {
					plane.Keys = append(plane.Keys, key)
				}
			} else if lease, ok := controlplane.ParseLease(kv.GetValue()); ok {
				plane.Leases = append(plane.Leases, lease)
			}
		}
	}
	return plane
}
