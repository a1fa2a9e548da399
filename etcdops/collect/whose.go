package collect

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"

	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/objects"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// enoughLeases are more than the parts of a control plane hold.
const enoughLeases = 50

// whose asks which Kubernetes the member serves, and when it last heard from it. Only the
// member itself is asked, so that it works without quorum.
func (e *endpoint) whose(ctx context.Context) (etcddb.Kubernetes, error) {
	var ops []clientv3.Op
	for _, r := range nodeops.ListRegistries() {
		ops = append(ops, clientv3.OpGet(r+systemNamespace, clientv3.WithSerializable()),
			clientv3.OpGet(r+etcddb.KubeadmConfigKey, clientv3.WithSerializable(), clientv3.WithKeysOnly()))
		for _, of := range []string{"kube-system", "kube-node-lease"} {
			ops = append(ops, clientv3.OpGet(r+"/leases/"+of+"/", clientv3.WithPrefix(), clientv3.WithSerializable(), clientv3.WithLimit(enoughLeases)))
		}
	}
	r, err := e.kv.Txn(ctx).Then(ops...).Commit()
	if err != nil {
		return etcddb.Kubernetes{}, err //nolint:wrapcheck // call does, for all questions
	}
	var namespace []byte
	var leases []*mvccpb.KeyValue
	kubeadm := false
	for _, answer := range r.Responses {
		for _, kv := range answer.GetResponseRange().GetKvs() {
			switch key := string(kv.GetKey()); {
			case strings.Contains(key, "/leases/"):
				leases = append(leases, kv)
			case strings.HasSuffix(key, systemNamespace):
				namespace = kv.GetValue()
			default:
				kubeadm = true
			}
		}
	}
	k := etcddb.KubernetesOf(namespace)
	k.Kubeadm, k.Orphaned = kubeadm, len(namespace) == 0 && len(leases) > 0
	slices.SortFunc(leases, func(a, b *mvccpb.KeyValue) int { return cmp.Compare(a.GetModRevision(), b.GetModRevision()) })
	var values [][]byte
	for _, l := range leases {
		values = append(values, l.GetValue())
	}
	k.AsOf = etcddb.DateByLeases(values)
	if k.Known() || k.Orphaned || kubeadm || bytes.HasPrefix(namespace, []byte("k8s:enc:")) {
		return k, nil
	}
	return e.classifyKeys(ctx, len(namespace) > 0)
}

// systemNamespace is the key of kube-system, below the API server's prefix.
const systemNamespace = "/namespaces/kube-system"

// classifyKeys tells an etcd without Kubernetes from one whose API servers use another prefix. invalid says that the
// key of kube-system exists under a usual prefix, and holds no namespace.
func (e *endpoint) classifyKeys(ctx context.Context, invalid bool) (etcddb.Kubernetes, error) {
	r, err := e.kv.Get(ctx, "\x00", clientv3.WithFromKey(), clientv3.WithKeysOnly(), clientv3.WithSerializable(), clientv3.WithLimit(page))
	if err != nil {
		return etcddb.Kubernetes{}, fmt.Errorf("listing keys: %w", err)
	}
	written := false
	for _, kv := range r.Kvs {
		if !invalid && bytes.HasSuffix(kv.GetKey(), []byte(systemNamespace)) {
			return etcddb.Kubernetes{}, nil
		}
		written = written || etcddb.IsKubernetesKey(kv.GetKey())
	}
	return etcddb.Kubernetes{Absent: !r.More, Orphaned: !r.More && written && !invalid}, nil
}

// page is how many keys are asked for at once.
const page = 10_000

// index lists all keys of the member with their last change. It reads the values of the leases only.
func (e *endpoint) index(ctx context.Context, limit time.Duration, k etcddb.Kubernetes) (etcddb.Index, error) {
	return e.indexAt(ctx, limit, k, 0)
}

// indexAt is index at an earlier revision; 0 is the current one.
func (e *endpoint) indexAt(ctx context.Context, limit time.Duration, k etcddb.Kubernetes, revision int64) (etcddb.Index, error) {
	x := etcddb.Index{Kubernetes: k, Revision: revision}
	err := e.call(ctx, limit, func(ctx context.Context) error {
		for from := "\x00"; ; {
			r, err := e.kv.Get(ctx, from, clientv3.WithFromKey(), clientv3.WithKeysOnly(), clientv3.WithSerializable(),
				clientv3.WithLimit(page), clientv3.WithRev(x.Revision))
			if err != nil {
				return fmt.Errorf("listing keys: %w", err)
			}
			if x.Revision == 0 {
				x.Revision = r.Header.GetRevision()
			}
			for _, kv := range r.Kvs {
				x.Changes = append(x.Changes, etcddb.Change{
					Revision: kv.GetModRevision(), Key: string(kv.GetKey()), Created: kv.GetCreateRevision(), Version: kv.GetVersion(),
				})
			}
			if !r.More || len(r.Kvs) == 0 {
				return e.digestLeases(ctx, x)
			}
			if len(x.Changes) > etcddb.MaxChanges {
				return etcddb.ErrTooLarge
			}
			from = string(r.Kvs[len(r.Kvs)-1].GetKey()) + "\x00"
		}
	})
	if err != nil {
		return etcddb.Index{}, err // A comparison would take the keys that were not listed for missing.
	}
	// Nothing but the last change of each key is known.
	x.Compacted = x.Revision
	slices.SortFunc(x.Changes, func(a, b etcddb.Change) int { return cmp.Compare(a.Revision, b.Revision) })
	return x, nil
}

// digestLeases adds the leases' digests to an index that is still in the order of its keys. Both sides of a split go on
// renewing the same leases, sometimes at the same revision, and only the values tell that from a common change.
func (e *endpoint) digestLeases(ctx context.Context, x etcddb.Index) error {
	prefix := objects.Registry(x) + "/leases/"
	r, err := pb.NewKVClient(e.conn).Range(ctx, &pb.RangeRequest{
		Key: []byte(prefix), RangeEnd: []byte(clientv3.GetPrefixRangeEnd(prefix)), Revision: x.Revision, Limit: page, Serializable: true,
	}, grpc.MaxCallRecvMsgSize(valuesOutput))
	if err != nil {
		return fmt.Errorf("reading the leases: %w", err)
	}
	for _, kv := range r.GetKvs() {
		i, found := slices.BinarySearchFunc(x.Changes, string(kv.GetKey()), func(c etcddb.Change, key string) int { return cmp.Compare(c.Key, key) })
		if found {
			x.Changes[i] = x.Changes[i].WithValue(kv.GetValue())
		}
	}
	return nil
}

// findReadable returns the lowest revision between two that is not compacted. The member's hash names its last compaction,
// but not every member gives a hash.
func (e *endpoint) findReadable(ctx context.Context, limit time.Duration, low, high int64) (int64, error) {
	err := e.call(ctx, limit, func(ctx context.Context) error {
		for try := low; low < high; try = low + (high-low)/2 {
			_, err := e.kv.Get(ctx, "\x00", clientv3.WithCountOnly(), clientv3.WithSerializable(), clientv3.WithRev(try))
			switch {
			case errors.Is(err, rpctypes.ErrCompacted):
				low = try + 1
			case err != nil:
				return fmt.Errorf("reading at revision %d: %w", try, err)
			default:
				high = try
			}
		}
		return nil
	})
	return high, err
}

func hexHash(h uint32) string { return fmt.Sprintf("%08x", h) }
