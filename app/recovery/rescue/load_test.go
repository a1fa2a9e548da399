package rescue

import (
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/client/pkg/v3/types"
	"go.etcd.io/etcd/server/v3/auth"
	"go.etcd.io/etcd/server/v3/etcdserver/api/membership"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3alarm"
	"go.etcd.io/etcd/server/v3/etcdserver/apply"
	"go.etcd.io/etcd/server/v3/lease"
	"go.etcd.io/etcd/server/v3/storage/backend"
	"go.etcd.io/etcd/server/v3/storage/mvcc"
	"go.etcd.io/etcd/server/v3/storage/schema"
	"go.uber.org/zap"
	"google.golang.org/protobuf/proto"
	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/novatui/novatui/etcdops/data/raftlog"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/waltest"
)

var check = testkit.Must

// cluster is a history that etcd's own applier, store and WAL have made of requests like Kubernetes'.
type cluster struct {
	// file is the database at the power cut, a few entries behind the log. earlier are the same file before that.
	file    []byte
	earlier [][]byte
	// snapshot is the file in the middle of the history.
	snapshot []byte
	entries  [][]byte
	// states has the keys as of the last revisions; stored is that of file, and last that of the log.
	states       map[int64]map[string]*mvccpb.KeyValue
	stored, last int64
}

type load struct {
	cluster
	t       testing.TB
	random  *rand.Rand
	path    string
	backend backend.Backend
	kv      mvcc.KV
	applier apply.UberApplier
	keys    []string
	leases  []int64
	created int
	// compactTo is the revision at the last compaction, which the next one compacts.
	compactTo, compactions int64
}

type noRaft struct{ apply.RaftStatusGetter }

func (noRaft) MemberID() types.ID { return 0 }
func (noRaft) Term() uint64       { return 0 }

// makeCluster makes about a third as many objects as steps. With an odd seed, the power is cut just after a compaction.
func makeCluster(t testing.TB, seed uint64, steps int) cluster {
	l := &load{t: t, random: rand.New(rand.NewPCG(seed, 1)), path: filepath.Join(t.TempDir(), "db")}
	log := zap.NewNop()
	config := backend.DefaultBackendConfig(log)
	config.Path, config.UnsafeNoFsync, config.BatchInterval = l.path, true, math.MaxInt64
	l.backend = backend.New(config)
	members := membership.NewCluster(log)
	lessor := lease.NewLessor(log, l.backend, members, lease.LessorConfig{MinLeaseTTL: 2})
	l.kv = mvcc.NewStore(log, l.backend, lessor, mvcc.StoreConfig{CompactionSleepInterval: time.Nanosecond})
	defer func() { lessor.Stop(); l.kv.Close(); l.backend.Close() }()
	tokens, err := auth.NewTokenProvider(log, "", nil, 0)
	check(t, err)
	alarms, err := v3alarm.NewAlarmStore(log, schema.NewAlarmBackend(log, l.backend))
	check(t, err)
	l.applier = apply.NewUberApplier(apply.ApplierOptions{
		Logger: log, KV: l.kv, Backend: l.backend, Lessor: lessor, AlarmStore: alarms, Cluster: members, RaftStatus: noRaft{},
		AuthStore: auth.NewAuthStore(log, schema.NewAuthBackend(log, l.backend), tokens, 4), QuotaBackendBytesCfg: -1, WarningApplyDuration: math.MaxInt64,
	})
	period := steps / 12
	for left := steps; left > 0; left-- {
		l.step()
		compacts := left%period == []int{period / 2, 6}[seed%2]
		if left%4 == 1 || compacts {
			l.commit()
		}
		if left < 20 && left%4 == 1 && left > 1 || compacts && left < period {
			l.earlier = append(l.earlier, l.readFile())
		}
		if compacts {
			l.compact()
		}
		if left == steps/2 {
			l.snapshot = l.readFile()
		}
	}
	l.file, l.stored = l.readFile(), l.kv.Rev()
	for range 8 {
		l.step()
	}
	l.last, l.states = l.kv.Rev(), map[int64]map[string]*mvccpb.KeyValue{}
	for revision := l.last; revision >= max(l.stored-30, l.kv.FirstRev()); revision-- {
		l.states[revision] = readKeys(t, l.kv, revision)
	}
	return l.cluster
}

func readKeys(t testing.TB, kv mvcc.KV, revision int64) map[string]*mvccpb.KeyValue {
	found, err := kv.Range(t.Context(), []byte{0}, []byte{}, mvcc.RangeOptions{Rev: revision})
	check(t, err)
	keys := map[string]*mvccpb.KeyValue{}
	for _, kv := range found.KVs {
		keys[string(kv.Key)] = kv
	}
	return keys
}

func (l *load) commit() {
	tx := l.backend.BatchTx()
	tx.LockOutsideApply()
	schema.UnsafeUpdateConsistentIndex(tx, uint64(len(l.entries)), 2)
	tx.Unlock()
	l.backend.ForceCommit()
}

// readFile leaves out what bbolt has preallocated, where a fault would hit nothing.
func (l *load) readFile() []byte {
	data, err := os.ReadFile(l.path)
	check(l.t, err)
	return data[:min(int64(len(data)), l.backend.Size())]
}

func (l *load) send(r *pb.InternalRaftRequest) *apply.Result {
	data, err := proto.Marshal(r)
	check(l.t, err)
	l.entries = append(l.entries, data)
	return l.applier.Apply(&apply.InternalRaftRequestWrapper{InternalRaftRequest: r}, membership.ApplyBoth)
}

func (l *load) sendIf(c *pb.Compare, op *pb.RequestOp) {
	get := &pb.RequestOp{Request: &pb.RequestOp_RequestRange{RequestRange: &pb.RangeRequest{Key: c.Key}}}
	l.send(&pb.InternalRaftRequest{Txn: &pb.TxnRequest{Compare: []*pb.Compare{c}, Success: []*pb.RequestOp{op}, Failure: []*pb.RequestOp{get}}})
}

func hasRevision(key string, revision int64) *pb.Compare {
	return &pb.Compare{Key: []byte(key), Target: pb.Compare_MOD, TargetUnion: &pb.Compare_ModRevision{ModRevision: revision}}
}

func putOp(key string, value []byte, lease int64) *pb.RequestOp {
	return &pb.RequestOp{Request: &pb.RequestOp_RequestPut{RequestPut: &pb.PutRequest{Key: []byte(key), Value: value, Lease: lease}}}
}

func (l *load) findRevision(key string) int64 {
	found, err := l.kv.Range(l.t.Context(), []byte(key), nil, mvcc.RangeOptions{})
	if check(l.t, err); len(found.KVs) == 0 {
		return 0
	}
	return found.KVs[0].ModRevision
}

func (l *load) write(key string, revision int64) {
	var lease int64
	if strings.Contains(key, "/events/") {
		lease = l.leases[len(l.leases)-1]
	}
	l.sendIf(hasRevision(key, revision), putOp(key, l.makeValue(key), lease))
}

// compact is done by one of two API servers, while the other finds its version outdated.
func (l *load) compact() {
	const key = "compact_rev_key"
	for range 2 {
		version := &pb.Compare{Key: []byte(key), Target: pb.Compare_VERSION, TargetUnion: &pb.Compare_Version{Version: l.compactions}}
		l.sendIf(version, putOp(key, fmt.Append(nil, l.compactTo), 0))
	}
	if l.compactTo > 0 {
		<-l.send(&pb.InternalRaftRequest{Compaction: &pb.CompactionRequest{Revision: l.compactTo}}).Physc
	}
	l.compactTo, l.compactions = l.kv.Rev(), l.compactions+1
}

func (l *load) step() {
	n := l.random.IntN(100)
	switch {
	case n < 2 || len(l.leases) == 0:
		l.leases = append(l.leases, l.random.Int64())
		l.send(&pb.InternalRaftRequest{LeaseGrant: &pb.LeaseGrantRequest{ID: l.leases[len(l.leases)-1], TTL: 3660}})
		if len(l.leases) > 6 {
			l.send(&pb.InternalRaftRequest{LeaseRevoke: &pb.LeaseRevokeRequest{ID: l.leases[0]}})
			l.leases = l.leases[1:]
		}
	case n < 44 || len(l.keys) == 0:
		kinds := []string{"pods", "pods", "configmaps", "configmaps", "secrets", "events", "events", "serviceaccounts", "serviceaccounts", "example.com/widgets"}
		l.created++
		l.keys = append(l.keys, fmt.Sprintf("/registry/%s/shop/web-%05d", kinds[l.random.IntN(len(kinds))], l.created))
		l.write(l.keys[len(l.keys)-1], 0)
	case n < 74:
		key := fmt.Sprint("/registry/leases/kube-node-lease/node-", l.random.IntN(5))
		l.write(key, l.findRevision(key))
	default:
		i := l.random.IntN(len(l.keys))
		key, revision := l.keys[i], l.findRevision(l.keys[i])
		switch {
		case n < 76:
			l.write(key, 0) // It exists already, as a rule.
		case n < 92:
			if l.write(key, revision); n < 78 {
				l.write(key, revision) // Another controller has read the same.
			}
		case revision > 0:
			l.keys = slices.Delete(l.keys, i, i+1)
			l.sendIf(hasRevision(key, revision), &pb.RequestOp{Request: &pb.RequestOp_RequestDeleteRange{RequestDeleteRange: &pb.DeleteRangeRequest{Key: []byte(key)}}})
		}
	}
}

func (l *load) makeBytes(n int, alphabet, first byte) []byte {
	b := make([]byte, n)
	for i := range b {
		b[i] = first + byte(l.random.UintN(uint(alphabet)))
	}
	return b
}

// makeValue gives all pods one size, so that a stale page fits as well as it can.
func (l *load) makeValue(key string) []byte {
	text := func(n int) string { return string(l.makeBytes(n, 26, 'a')) }
	head := func(fields int) meta.ObjectMeta {
		return meta.ObjectMeta{Name: filepath.Base(key), Namespace: "shop", Annotations: map[string]string{"id": text(36)}, ManagedFields: []meta.ManagedFieldsEntry{
			{Manager: "kubelet", FieldsV1: meta.NewFieldsV1(`{"f:` + text(fields) + `":{}}`)},
		}}
	}
	encode := func(kind string, object interface{ Marshal() ([]byte, error) }) []byte {
		raw, err := object.Marshal()
		check(l.t, err)
		value, err := (&runtime.Unknown{TypeMeta: runtime.TypeMeta{APIVersion: "v1", Kind: kind}, Raw: raw}).Marshal()
		check(l.t, err)
		return append([]byte(protobufPrefix), value...)
	}
	switch strings.Split(key, "/")[2] {
	case "pods":
		pod := &core.Pod{ObjectMeta: head(1500), Spec: core.PodSpec{Containers: []core.Container{{Name: "web", Image: text(40)}}}}
		for range 25 {
			pod.Spec.Containers[0].Env = append(pod.Spec.Containers[0].Env, core.EnvVar{Name: text(15), Value: text(30)})
		}
		return encode("Pod", pod)
	case "configmaps":
		size := l.random.IntN(1500)
		if l.random.IntN(25) == 0 {
			size = 10_000 + l.random.IntN(50_000)
		}
		return encode("ConfigMap", &core.ConfigMap{ObjectMeta: head(80), Data: map[string]string{"config": text(size)}})
	case "secrets":
		return append([]byte("k8s:enc:aescbc:v1:key1:"), l.makeBytes(300+l.random.IntN(3000), 255, 0)...)
	case "example.com":
		value, err := json.Marshal(map[string]any{"kind": "Widget", "metadata": head(300), "spec": text(l.random.IntN(2000))})
		check(l.t, err)
		return value
	}
	return encode("Event", &core.Event{ObjectMeta: head(150), Message: text(l.random.IntN(200))})
}

// writeLog returns the log from one index on, without some entries.
func (c cluster) writeLog(t testing.TB, first int, missing ...int) raftlog.Log {
	w := waltest.Create(t, 1, 1)
	for index := first; index <= len(c.entries); index++ {
		if !slices.Contains(missing, index) {
			w.Append(2, uint64(index), uint64(index), c.entries[index-1])
		}
	}
	scanned, err := raftlog.Scan(t.Context(), "member", w.Dir)
	check(t, err)
	log, err := raftlog.Merge([]*raftlog.WAL{scanned})
	check(t, err)
	return log
}
