package collect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/agent/protocol"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/baseline"
	"github.com/novatui/novatui/etcdops/data/mirrorpod"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/remote"
)

// Baselines reads and records what the nodes looked like when they served.
type Baselines struct {
	access *nodeAccess

	mu sync.Mutex
	// mirrors has the last reading for each node. A run diagnoses every two seconds, and a reading takes the entire WAL.
	mirrors map[string]mirrorReading
	// surveys has the last one of each node, so that one diagnosis is compared and recorded from the same.
	surveys map[string]takenSurvey
}

type takenSurvey struct {
	factsOf time.Time
	survey  *baseline.Survey
}

type mirrorReading struct {
	at     time.Time
	values mirrorpod.Values
}

// mirrorsLast is short, because a pod that becomes ready meanwhile is the new baseline.
const mirrorsLast = 20 * time.Second

// Baselines returns the part of the collector that is about the nodes' earlier files.
func (c *Collector) Baselines() *Baselines { return &c.baselines }

// AddChanges returns the facts with the changes on some nodes. suspects has the programs that fail on each, which may be
// none. A node that cannot be read is named in the error, and has no changes.
func (b *Baselines) AddChanges(ctx context.Context, f etcdops.Facts, suspects map[string][]string) (etcdops.Facts, error) {
	nodes := slices.Clone(f.ControlPlane.Nodes)
	peer := slices.IndexFunc(nodes, func(n controlplane.Node) bool { return len(suspects[n.Name]) == 0 && n.Read.OK() })
	surveys, others := make([]*baseline.Survey, len(nodes)), make([]baseline.Elsewhere, len(nodes))
	errs := remote.Each(nodes, func(i int, n controlplane.Node) (err error) {
		programs, isWanted := suspects[n.Name]
		if isWanted || i == peer {
			surveys[i], err = b.survey(ctx, f, n)
		}
		if len(programs) > 0 && len(n.Components) > 0 {
			others[i] = b.readFromEtcd(ctx, f, n, programs)
		}
		return err
	})
	for i, n := range nodes {
		if peer >= 0 {
			others[i].Peer, others[i].Translation = surveys[peer], controlplane.Translation{From: identify(f, nodes[peer]), To: identify(f, n)}
		}
		if !n.Read.OK() {
			nodes[i].IssuingConfig = others[i].IssuingConfig
		}
		if programs, isWanted := suspects[n.Name]; isWanted && surveys[i] != nil {
			nodes[i].Changes, nodes[i].Baseline = surveys[i].Compare(others[i], programs), surveys[i].Describe()
		}
	}
	f.ControlPlane.Nodes = nodes
	return f, errors.Join(errs...)
}

// Record writes the record of some nodes, which were seen to serve.
func (b *Baselines) Record(ctx context.Context, f etcdops.Facts, nodes []string) error {
	return errors.Join(remote.Each(nodes, func(_ int, name string) error {
		n, _ := f.ControlPlane.Node(name)
		survey, err := b.survey(ctx, f, n)
		if err != nil {
			return err
		}
		conn, err := b.access.conns.Conn(ctx, name)
		if err != nil {
			return fmt.Errorf("connecting to %s: %w", name, err)
		}
		return survey.Record(ctx, conn)
	})...)
}

func (b *Baselines) survey(ctx context.Context, f etcdops.Facts, n controlplane.Node) (*baseline.Survey, error) {
	b.mu.Lock()
	last := b.surveys[n.Name]
	b.mu.Unlock()
	if last.survey != nil && last.factsOf.Equal(f.CollectedAt) {
		return last.survey, nil
	}
	conn, err := b.access.conns.Conn(ctx, n.Name)
	if err != nil {
		return nil, fmt.Errorf("connecting to %s: %w", n.Name, err)
	}
	host, _ := f.NodeByName(n.Name)
	survey, err := baseline.Read(ctx, conn, baseline.Node{Host: host, Plane: n})
	b.mu.Lock()
	defer b.mu.Unlock()
	b.surveys[n.Name] = takenSurvey{f.CollectedAt, survey}
	return survey, err
}

func identify(f etcdops.Facts, n controlplane.Node) controlplane.Identity {
	host, _ := f.NodeByName(n.Name)
	api, _ := n.Manifest(controlplane.APIServer)
	addresses := append(etcdops.HostsOf(host.Env.PeerURLs()), api.Value("advertise-address"))
	return controlplane.Identity{Address: addresses[0], Name: strings.ToLower(host.Host.Hostname)}
}

// readFromEtcd returns the mirror pods of some programs on a node, and the cluster's config for the kubelet.
func (b *Baselines) readFromEtcd(ctx context.Context, f etcdops.Facts, n controlplane.Node, programs []string) baseline.Elsewhere {
	host, _ := f.NodeByName(n.Name)
	registry := f.Platform().Traits().Registry
	certified, _ := n.FindCertifiedName()
	podKey := func(name string) string {
		return registry + "/pods/kube-system/" + name + "-" + cmp.Or(certified, n.KubeletFlags.Name, strings.ToLower(host.Host.Hostname))
	}
	query := mirrorpod.Query{Others: []string{registry + "/configmaps/kube-system/kubelet-config", registry + "/configmaps/kube-system/kubeadm-config"}}
	for _, name := range controlplane.StaticPods() {
		query.Pods = append(query.Pods, podKey(name))
	}
	values := b.readMirrors(ctx, f, host, query)
	found := baseline.Elsewhere{Pods: map[string]baseline.MirrorPod{}}
	for _, stored := range values[query.Others[0]] {
		found.KubeletConfig = baseline.ParseKubeletConfig(stored)
	}
	for _, stored := range values[query.Others[1]] {
		found.IssuingConfig = baseline.ParseIssuingConfig(stored)
	}
	for _, name := range programs {
		var ledUntil time.Time
		if lease, has := f.ControlPlane.Lease(name); has && !f.LeaseRenewed(lease) {
			ledUntil = lease.Renewed
		}
		if pod, ok := baseline.ChooseMirrorPod(values[podKey(name)], ledUntil); ok {
			found.Pods[name] = pod
		}
	}
	return found
}

// readMirrors asks a healthy member, which has the latest pods, or else the node's own. Without an answer the other
// sources have to do.
func (b *Baselines) readMirrors(ctx context.Context, f etcdops.Facts, host nodeops.NodeFacts, query mirrorpod.Query) mirrorpod.Values {
	b.mu.Lock()
	last := b.mirrors[host.Node]
	b.mu.Unlock()
	member := host
	if healthy, found := lists.Find(f.Nodes, func(n nodeops.NodeFacts) bool { return n.Reachable && n.Endpoint.Healthy }); found && !host.Endpoint.Healthy {
		member = healthy
	}
	if time.Since(last.at) < mirrorsLast || !member.Data.HasDB {
		return last.values
	}
	query.DB, query.WAL = path.Join(member.Data.Actual(), "member/snap/db"), member.WAL.Actual()
	values, _ := queryAgent(ctx, b.access, member, &protocol.MirrorPods{Query: query}, callLimits{timeout: 2 * copiesLimit, maxOutput: copiesOutput})
	b.mu.Lock()
	defer b.mu.Unlock()
	b.mirrors[host.Node] = mirrorReading{time.Now(), values}
	return values
}
