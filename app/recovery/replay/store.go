package replay

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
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
	"go.uber.org/zap/zapcore"
	"golang.org/x/crypto/bcrypt"

	"github.com/novatui/novatui/etcdops/data/raftlog"
)

const (
	// commitBytes and compactBytes are how much is applied between two commits, and between two compactions. They bound
	// the memory for dirty pages and for the index of revisions.
	commitBytes  = 16 << 20
	compactBytes = 32 << 20
	// minLeaseTTL is that of an etcd with the default election timeout, in seconds.
	minLeaseTTL = 2
)

// store is a database with the parts of an etcd server that apply entries. There is no raft, hence no leader, so only an
// entry revokes a lease.
type store struct {
	backend backend.Backend
	kv      mvcc.KV
	lessor  lease.Lessor
	alarms  *v3alarm.AlarmStore
	applier apply.UberApplier

	// compactTo is a compaction that is postponed: each one reads the whole database, and Kubernetes asks for one every
	// five minutes.
	compactTo                 int64
	uncommitted, sinceCompact int
	// refused counts transactions by findRefusingVersion.
	refused map[string]int
}

// noRaft supplies the headers of responses, which nobody reads.
type noRaft struct{ apply.RaftStatusGetter }

func (noRaft) MemberID() types.ID { return 0 }
func (noRaft) Term() uint64       { return 0 }

// withStore opens a database for use. etcd reports a full disk or a bad page by a panic, which becomes the error.
func withStore(path string, use func(*store) error) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("etcd's storage failed: %v", p)
		}
	}()
	log := zap.NewNop().WithOptions(zap.WithFatalHook(zapcore.WriteThenPanic))
	config := backend.DefaultBackendConfig(log)
	// Without a timer, commits and their panics stay in this goroutine.
	config.Path, config.UnsafeNoFsync, config.BatchInterval = path, true, math.MaxInt64
	s, cluster := &store{backend: backend.New(config), refused: map[string]int{}}, membership.NewCluster(log)
	s.lessor = lease.NewLessor(log, s.backend, cluster, lease.LessorConfig{MinLeaseTTL: minLeaseTTL})
	defer s.lessor.Stop()
	s.kv = mvcc.NewStore(log, s.backend, s.lessor, mvcc.StoreConfig{CompactionSleepInterval: time.Nanosecond})
	tokens, err := auth.NewTokenProvider(log, "", nil, 0)
	if err == nil {
		s.alarms, err = v3alarm.NewAlarmStore(log, schema.NewAlarmBackend(log, s.backend))
	}
	if err == nil {
		s.applier = apply.NewUberApplier(apply.ApplierOptions{
			Logger: log, KV: s.kv, Backend: s.backend, Lessor: s.lessor, AlarmStore: s.alarms, Cluster: cluster, RaftStatus: noRaft{},
			AuthStore: auth.NewAuthStore(log, schema.NewAuthBackend(log, s.backend), tokens, bcrypt.DefaultCost),
			// A write over the quota is applied all the same. Only the entry that raises the alarm stops the next ones.
			QuotaBackendBytesCfg: -1, WarningApplyDuration: math.MaxInt64,
			// As in etcd. Otherwise each transaction copies all uncommitted writes, which takes half of the time.
			TxnModeWriteWithSharedBuffer: true,
		})
		err = use(s)
	}
	// After a panic these are skipped, because they would wait for a lock that is still held.
	return errors.Join(err, s.kv.Close(), s.backend.Close())
}

// apply has etcd apply a request of some size. A request that etcd refuses now was refused then, except as
// findRefusingVersion says.
func (s *store) apply(r *pb.InternalRaftRequest, size int) {
	if r.Compaction != nil && len(s.alarms.Get(pb.AlarmType_CORRUPT)) == 0 {
		if r.Compaction.Revision <= s.kv.Rev() {
			s.compactTo = max(s.compactTo, r.Compaction.Revision)
		}
		return
	}
	if s.sinceCompact += size; s.sinceCompact > compactBytes || r.Alarm != nil || readsPast(r.Txn) {
		s.compact()
	}
	if result := s.applier.Apply(&apply.InternalRaftRequestWrapper{InternalRaftRequest: r, SkipRangeExecution: true}, membership.ApplyBoth); result != nil {
		s.refused[findRefusingVersion(r.Txn, result.Err)]++
	}
	if s.uncommitted += size; s.uncommitted > commitBytes {
		s.backend.ForceCommit()
		s.uncommitted = 0
	}
}

// readsPast reports whether a transaction reads at a revision, so that a compaction decides whether it fails.
func readsPast(txn *pb.TxnRequest) bool {
	return slices.ContainsFunc(raftlog.ListOps(txn), func(op *pb.RequestOp) bool { return op.GetRequestRange().GetRevision() > 0 })
}

// compact runs the postponed compaction.
func (s *store) compact() {
	if s.compactTo == 0 {
		return
	}
	r := &pb.InternalRaftRequest{Compaction: &pb.CompactionRequest{Revision: s.compactTo}}
	if result := s.applier.Apply(&apply.InternalRaftRequestWrapper{InternalRaftRequest: r}, membership.ApplyBoth); result.Err == nil {
		<-result.Physc
	}
	s.compactTo, s.sinceCompact = 0, 0
}

// finish records the last entry that was applied, so that a later replay can continue. It removes the alarms, which
// name members that the restored cluster will not have.
func (s *store) finish(last raftlog.EntryID) {
	s.compact()
	for _, alarm := range s.alarms.Get(pb.AlarmType_NONE) {
		s.alarms.Deactivate(types.ID(alarm.MemberID), alarm.Alarm)
	}
	tx := s.backend.BatchTx()
	tx.LockOutsideApply()
	defer tx.Unlock()
	if _, term := schema.UnsafeReadConsistentIndex(tx); term == 0 { // etcd 3.4 has no such key.
		last.Term = 0
	}
	schema.UnsafeUpdateConsistentIndex(tx, last.Index, last.Term)
}
