package stepkit

import (
	"context"
	"errors"
	"regexp"
	"slices"
	"strconv"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/collect"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/live"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
	"github.com/novatui/novatui/workflows/verify"
)

// After a restore of OpenShift the kubelets and the network of the masters remember what the cluster has forgotten.

const (
	// kubeletPatience is how long a kubelet may take to report before its certificates are blamed.
	kubeletPatience = 3 * time.Minute
	// networkLimit: the vendor expects five to ten minutes.
	networkLimit = 20 * time.Minute
	slotRequest  = "request"
)

// nodeSlot returns the name of a slot for a node. It uses the node's position, because its name may have characters
// that a slot's must not.
func (sb Operator) nodeSlot(name, node string) string {
	return name + "-" + strconv.Itoa(slices.Index(query.NodeNames(sb.In.Facts), node)+1)
}

// RestartKubelet restarts the kubelet of a node.
func (sb Operator) RestartKubelet(node string) engine.Step {
	restart, which := sb.Host(node).OpenShift().RestartKubelet()
	s, slot := New("kubelet", node, remote.Change), sb.nodeSlot("kubelet", node)
	s.Commands, s.Checks = sb.OnAll(node, []remote.Command{restart}), sb.OnAll(node, []remote.Command{which})
	s.Probe = func(ctx context.Context, x *engine.Exec) (engine.Probed, error) {
		r, err := x.Run(ctx, node, which)
		before, known := x.Value(slot)
		return DoneIf(known && before != remote.OneLine(string(r.Stdout)), err)
	}
	s.Do = func(ctx context.Context, x *engine.Exec) error {
		r, err := x.Run(ctx, node, which)
		if err == nil {
			err = x.Set(slot, remote.OneLine(string(r.Stdout)))
		}
		if err != nil {
			return err
		}
		return x.RunAll(ctx, s.Commands)
	}
	return s
}

// silentNodes returns the nodes of Kubernetes that have not reported to the restored cluster.
func (sb Operator) silentNodes(ctx context.Context, x *engine.Exec) ([]string, error) {
	k, err := sb.readKubernetes(ctx, x)
	if err != nil {
		return nil, err
	}
	began, err := verify.RestoredRevision(sb.In, x, sb.In.Facts, sb.Via)
	return k.SilentSince(began), err
}

// ApproveRequests approves the valid requests of kubelets one by one, until the masters report. Each is journalled with
// who has asked. Without must it gives up on a silent master after kubeletPatience.
func (sb Operator) ApproveRequests(kind planning.StepKind, masters []string, must bool) engine.Step {
	h := sb.Master()
	requests, nodes, approve := h.Get(collect.RequestsPath), h.Get(collect.NodesPath), h.Approve("@{"+slotRequest+"}")
	probe := func(ctx context.Context, x *engine.Exec) (open []collect.NodeRequest, report bool, err error) {
		asked, err := sb.retryOC(ctx, x, requests)
		if err != nil {
			return nil, false, err
		}
		known, nodesErr := sb.retryOC(ctx, x, nodes)
		silent, err := sb.silentNodes(ctx, x)
		if err = errors.Join(nodesErr, err); err != nil {
			return nil, false, err
		}
		open, err = collect.ParseNodeRequests(asked, known, lists.Without(silent, sb.In.Labels(sb.In.Gone())))
		return open, len(lists.Without(sb.In.Labels(masters), silent)) == len(masters), err
	}
	valid := func(r collect.NodeRequest) bool { return r.Valid }
	s := New(kind, sb.Via, remote.Change)
	s.Commands, s.Checks = sb.OnAll(sb.Via, []remote.Command{approve}), sb.OnAll(sb.Via, []remote.Command{requests, nodes})
	s.Probe = func(ctx context.Context, x *engine.Exec) (engine.Probed, error) {
		open, report, err := probe(ctx, x)
		return DoneIf(report && len(open) == 0, err)
	}
	s.Do = func(ctx context.Context, x *engine.Exec) error {
		began := time.Now()
		return live.Poll(ctx, x, networkLimit, operatorEvery, msg.M("openshift.wait.reports"), func(ctx context.Context) (bool, error) {
			open, report, err := probe(ctx, x)
			if i := slices.IndexFunc(open, valid); i >= 0 {
				return false, sb.approve(ctx, x, approve, open[i])
			}
			return report || !must && time.Since(began) > kubeletPatience, err
		})
	}
	s.Verify = func(ctx context.Context, x *engine.Exec) error {
		open, _, err := probe(ctx, x)
		for _, r := range open {
			if must {
				x.Warn(msg.M("openshift.request.left", "name", r.Name, "by", r.By, "node", r.Node))
			}
		}
		return err
	}
	return s
}

func (sb Operator) approve(ctx context.Context, x *engine.Exec, c remote.Command, r collect.NodeRequest) error {
	if err := x.Set(slotRequest, r.Name); err != nil {
		return err
	}
	if _, err := sb.retryOC(ctx, x, c); err != nil {
		return err
	}
	x.Warn(msg.M("openshift.request.approved", "name", r.Name, "by", r.By, "node", r.Node))
	return nil
}

// RenewKubeletCerts sets a kubelet's certificates aside so that it requests new ones, unless it reports already.
func (sb Operator) RenewKubeletCerts(node string) engine.Step {
	c, aside := sb.Host(node).OpenShift().NewKubeletCerts(sb.In.Request.Tag)
	s := sb.DoneWhenExists(New("kubelet-certs", node, remote.Change), aside, sb.On(node, c, nil))
	moved := s.Probe
	s.Probe = func(ctx context.Context, x *engine.Exec) (engine.Probed, error) {
		if silent, err := sb.silentNodes(ctx, x); err != nil || !slices.Contains(silent, sb.In.Label(node)) {
			return DoneIf(true, err)
		}
		return moved(ctx, x)
	}
	return s
}

// AwaitNetworkMembers waits until the central databases would not look for a majority among machines that are gone.
func (sb Operator) AwaitNetworkMembers() engine.Step {
	var hosts []string
	for _, node := range sb.In.Gone() {
		m, _ := sb.In.Facts.MemberOf(node)
		hosts = append(hosts, etcdops.HostsOf(m.PeerURLs)...)
	}
	s, show := New("ovn-forgets", sb.Via, remote.Read), sb.Master().OVNMasters()
	s.Checks = sb.OnAll(sb.Via, []remote.Command{show})
	s.Do = func(ctx context.Context, x *engine.Exec) error {
		return live.Poll(ctx, x, networkLimit, operatorEvery, msg.M("openshift.wait.operators"), func(ctx context.Context) (bool, error) {
			text, err := sb.retryOC(ctx, x, show)
			return !slices.ContainsFunc(hosts, func(host string) bool {
				named, _ := regexp.Match(`\b`+regexp.QuoteMeta(host)+`\b`, text)
				return named
			}), err
		})
	}
	return s
}

// RenewPods deletes pods of the network, those of one node of Kubernetes or all, and waits until younger ones run.
func (sb Operator) RenewPods(app, node, only string) engine.Step {
	list, remove, err := sb.Master().OVNPods(app, only)
	s, slot := New("ovn-pods", node, remote.Change, "app", app), sb.nodeSlot(app, node)
	s.ID = planning.StepID(planning.StepKind(app), node)
	s.Commands, s.Checks = []engine.NodeCommand{sb.On(sb.Via, remove, err)}, sb.OnAll(sb.Via, []remote.Command{list})
	probe := func(ctx context.Context, x *engine.Exec) (collect.Pods, error) {
		answer, listErr := sb.retryOC(ctx, x, list)
		silent, err := sb.silentNodes(ctx, x)
		if err = errors.Join(listErr, err); err != nil {
			return collect.Pods{}, err
		}
		return collect.ParsePods(answer, append(silent, sb.In.Labels(sb.In.Gone())...))
	}
	renewed := func(ctx context.Context, x *engine.Exec) (bool, error) {
		pods, err := probe(ctx, x)
		if _, begun := x.Value(slot); !begun {
			return pods.Count == 0, err // the files are left from a network that is not used any more
		}
		return pods.Oldest > ReadInt(x, slot) && pods.Running == pods.Count, err
	}
	s.Probe = func(ctx context.Context, x *engine.Exec) (engine.Probed, error) { return DoneIf(renewed(ctx, x)) }
	s.Do = func(ctx context.Context, x *engine.Exec) error {
		pods, err := probe(ctx, x)
		if err == nil {
			err = x.Set(slot, strconv.FormatInt(pods.Newest, 10))
		}
		if err == nil {
			_, err = sb.retryOC(ctx, x, remove)
		}
		return err
	}
	s.Verify = func(ctx context.Context, x *engine.Exec) error {
		return live.Poll(ctx, x, networkLimit, operatorEvery, msg.M("openshift.wait.pods", "app", app), func(ctx context.Context) (bool, error) { return renewed(ctx, x) })
	}
	return s
}
