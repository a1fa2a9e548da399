package replay

import (
	"context"
	"fmt"
	"path/filepath"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/server/v3/storage/mvcc"
	"go.etcd.io/etcd/server/v3/storage/schema"
	"google.golang.org/protobuf/proto"

	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/data/leaseclock"
	"github.com/novatui/novatui/etcdops/data/raftlog"
)

// Event is how a version of an object came about.
type Event string

// The events. Original is the version that the snapshot has.
const (
	Original    Event = "original"
	Created     Event = "created"
	Modified    Event = "modified"
	Terminating Event = "terminating"
	Deleted     Event = "deleted"
)

// Version is an object as one write has left it.
type Version struct {
	Object   kubeobject.Object
	Key      string
	Event    Event
	Revision int64
	// Time is that of the last lease before the write, which came later: by seconds, or by as long as no lease was
	// renewed. It is zero for Original, without leases, and while clocks disagree without a majority.
	Time time.Time
	// Value is as it is stored, and empty for Deleted.
	Value []byte
}

// versionReporter applies entries, and calls Job.OnVersion with what they change.
type versionReporter struct {
	Job
	registry string
	clock    *leaseclock.Clock
}

// newApplier returns the function that applies an entry of a job. scratch is a private file's path.
func newApplier(ctx context.Context, job Job, scratch string) (func(*store, raftlog.Entry), error) {
	if job.OnVersion == nil {
		return func(s *store, e raftlog.Entry) { s.apply(e.Request, e.Size) }, nil
	}
	selected, err := etcddb.Select(ctx, filepath.Dir(scratch), job.Base.Path, etcddb.Selection{})
	if err != nil {
		return nil, fmt.Errorf("reading the snapshot's key prefix: %w", err)
	}
	r := &versionReporter{Job: job, registry: selected.Registry, clock: leaseclock.StartAt(job.Base.Kubernetes.AsOf)}
	return func(s *store, e raftlog.Entry) {
		before := s.kv.Rev()
		s.apply(e.Request, e.Size)
		if renewal, ok := findRenewal(e.Request); ok {
			r.clock.Add(renewal)
		}
		if revision := s.kv.Rev(); revision > before {
			r.reportRevision(ctx, s, revision)
		}
	}, nil
}

func (r *versionReporter) reportRevision(ctx context.Context, s *store, revision int64) {
	for _, kv := range s.readRevision(revision) {
		object, ok := kubeobject.Of(r.registry, string(kv.Key))
		if !ok || object.Fleeting() {
			continue
		}
		v := Version{Object: object, Key: string(kv.Key)}
		found, err := s.kv.Range(ctx, kv.Key, nil, mvcc.RangeOptions{Rev: revision - 1})
		if err == nil && len(found.KVs) > 0 && found.KVs[0].ModRevision <= r.Base.Revision {
			v.Event, v.Revision, v.Value = Original, found.KVs[0].ModRevision, found.KVs[0].Value
			r.OnVersion(v)
		}
		v.Event, v.Revision, v.Time, v.Value = classifyWrite(kv), revision, r.readClock(), kv.Value
		r.OnVersion(v)
	}
}

func (r *versionReporter) readClock() time.Time {
	if r.clock.FindDispute().By > 0 && r.clock.CountNodes() < leaseclock.Quorum {
		return time.Time{}
	}
	return r.clock.Read()
}

func classifyWrite(kv *mvccpb.KeyValue) Event {
	switch {
	case kv.Version == 0: // A tombstone has only its key.
		return Deleted
	case kv.Version == 1:
		return Created
	case etcddb.IsTerminating(kv.Value):
		return Terminating
	}
	return Modified
}

// readRevision returns the writes of a revision. The request does not name them all: it may delete a range, or revoke
// a lease.
func (s *store) readRevision(revision int64) (writes []*mvccpb.KeyValue) {
	encode := func(main int64) []byte { return mvcc.RevToBytes(mvcc.Revision{Main: main}, mvcc.NewRevBytes()) }
	tx := s.backend.BatchTx()
	tx.LockOutsideApply()
	defer tx.Unlock()
	_, values := tx.UnsafeRange(schema.Key, encode(revision), encode(revision+1), 0)
	for _, value := range values {
		if kv := new(mvccpb.KeyValue); proto.Unmarshal(value, kv) == nil { // etcd has just encoded it.
			writes = append(writes, kv)
		}
	}
	return writes
}
