package collect

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	certificates "k8s.io/api/certificates/v1"
	coordination "k8s.io/api/coordination/v1"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
)

// The parts of Kubernetes keep telling in etcd that they live, every ten seconds. So etcd
// alone shows which API servers write and which nodes report: also while no API server
// answers, as they were in a snapshot, and without anybody's credentials.
const (
	// Below Traits.Registry.
	serversPrefix  = "/masterleases/"
	nodesPrefix    = "/minions/"
	reportsPrefix  = "/leases/kube-node-lease/"
	requestsPrefix = "/certificatesigningrequests/"
	// compactKey is where the API servers agree on who drops the history, every five minutes
	// (kubernetes, staging/src/k8s.io/apiserver/pkg/storage/etcd3/compact.go).
	compactKey = "compact_rev_key"

	// maxHeartbeats bounds what is read of each kind; of a larger cluster nothing is told.
	maxHeartbeats    = 1000
	heartbeatTimeout = 5 * time.Second
)

// Kubernetes reads these signs of life through the endpoint of a node, as they were at a
// revision (0: now). Nothing is asked of the other members, so that it works without
// quorum. It needs a Collect before it. ErrCompacted when the revision is.
func (c *Collector) Kubernetes(ctx context.Context, n nodeops.NodeFacts, revision int64) (etcdops.KubernetesFacts, error) {
	return c.clients.readKubernetes(ctx, n, revision)
}

func (p *clientPool) readKubernetes(ctx context.Context, n nodeops.NodeFacts, revision int64) (etcdops.KubernetesFacts, error) {
	e, err := p.endpointOf(n)
	if err != nil {
		return etcdops.KubernetesFacts{}, fmt.Errorf("reading Kubernetes heartbeats: %w", err)
	}
	row := n.Platform.Traits()
	k, err := e.kubernetes(ctx, heartbeatTimeout, row.Registry, revision)
	if err == nil && row.Operated {
		k.Operators, err = e.operators(ctx, row.Registry)
	}
	if err != nil {
		return etcdops.KubernetesFacts{}, fmt.Errorf("reading Kubernetes heartbeats on %s: %w", n.Node, err)
	}
	return k, nil
}

// fillKubernetes asks the member that has the most. What cannot be read is left out.
func (p *clientPool) fillKubernetes(ctx context.Context, f *etcdops.Facts) {
	f.Kubernetes = etcdops.KubernetesFacts{}
	var best nodeops.NodeFacts
	for _, n := range f.Nodes {
		if n.Endpoint.Answers && n.Endpoint.Revision > best.Endpoint.Revision {
			best = n
		}
	}
	if best.Node == "" {
		return
	}
	if k, err := p.readKubernetes(ctx, best, 0); err == nil {
		f.Kubernetes = k
	}
}

func (e *endpoint) kubernetes(ctx context.Context, limit time.Duration, registry string, revision int64) (etcdops.KubernetesFacts, error) {
	get := func(prefix string, options ...clientv3.OpOption) clientv3.Op {
		return clientv3.OpGet(prefix, append(options, clientv3.WithPrefix(), clientv3.WithSerializable(),
			clientv3.WithRev(revision), clientv3.WithLimit(maxHeartbeats+1))...)
	}
	var r *clientv3.TxnResponse
	err := e.call(ctx, limit, func(ctx context.Context) (err error) {
		r, err = e.kv.Txn(ctx).Then(get(registry+serversPrefix, clientv3.WithKeysOnly()), get(registry+nodesPrefix, clientv3.WithKeysOnly()),
			get(registry+reportsPrefix), get(registry+requestsPrefix), get(compactKey, clientv3.WithKeysOnly())).Commit()
		return err
	})
	if errors.Is(err, rpctypes.ErrCompacted) {
		err = fmt.Errorf("%w: %w", ErrCompacted, err)
	}
	if err != nil {
		return etcdops.KubernetesFacts{}, err
	}
	var found [5][]pair
	for i := range min(len(r.Responses), len(found)) {
		kvs := r.Responses[i].GetResponseRange().GetKvs()
		if len(kvs) > maxHeartbeats {
			continue
		}
		for _, kv := range kvs {
			name := string(kv.GetKey())
			found[i] = append(found[i], pair{nodeops.TruncateLine(remote.Clean(name[strings.LastIndexByte(name, '/')+1:])), kv.GetModRevision(), kv.GetValue()})
		}
	}
	k := kubernetesFacts(found[0], found[1], found[2], found[3])
	for _, p := range found[4] {
		k.CompactedAt = max(k.CompactedAt, p.revision)
	}
	return k, nil
}

// pair is a key's last word with what lies under it.
type pair struct {
	name     string
	revision int64
	value    []byte
}

func kubernetesFacts(servers, nodes, reports, requests []pair) etcdops.KubernetesFacts {
	var k etcdops.KubernetesFacts
	for _, s := range servers {
		k.Servers = append(k.Servers, etcdops.Heartbeat{Name: s.name, Revision: s.revision})
	}
	for _, n := range nodes {
		h := etcdops.Heartbeat{Name: n.name}
		if i := slices.IndexFunc(reports, func(r pair) bool { return r.name == n.name }); i >= 0 {
			h.Revision = reports[i].revision
			var l coordination.Lease
			if etcddb.ReadObject(reports[i].value, &l) && l.Spec.RenewTime != nil {
				h.At = l.Spec.RenewTime.UTC()
			}
		}
		k.Nodes = append(k.Nodes, h)
	}
	for _, q := range requests {
		var c certificates.CertificateSigningRequest
		if etcddb.ReadObject(q.value, &c) && c.Spec.SignerName == certificates.KubeAPIServerClientKubeletSignerName &&
			len(c.Status.Conditions) == 0 && len(c.Status.Certificate) == 0 {
			k.Requests = append(k.Requests, etcdops.CertificateRequest{Name: q.name, By: nodeops.TruncateLine(remote.Clean(c.Spec.Username))})
		}
	}
	return k
}
