package lineage

import (
	"hash/maphash"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
)

var seed = maphash.MakeSeed()

// Lock is the condition of a request as an API server sends it: it writes one key, if that still has some mod revision.
type Lock struct {
	Key []byte
	// Revision is 0 for a key that must not exist.
	Revision int64
}

// FindLock returns false for a request of any other shape.
func FindLock(r *pb.InternalRaftRequest) (Lock, bool) {
	txn := r.GetTxn()
	if len(txn.GetCompare()) != 1 || len(txn.Success) != 1 {
		return Lock{}, false
	}
	c, op := txn.Compare[0], txn.Success[0]
	for _, otherwise := range txn.Failure {
		if otherwise.GetRequestRange() == nil {
			return Lock{}, false
		}
	}
	writesKey := string(op.GetRequestPut().GetKey()) == string(c.Key) || string(op.GetRequestDeleteRange().GetKey()) == string(c.Key)
	return Lock{c.Key, c.GetModRevision()}, writesKey && c.Target == pb.Compare_MOD && c.Result == pb.Compare_EQUAL && len(c.RangeEnd) == 0
}

// Admits reports whether a put under the lock can have left a record with some revisions. Histories share values: the
// API server's own lease counts from 1 after each restore. They rarely share the revisions too.
func (l Lock) Admits(create, mod int64) bool {
	if l.Revision == 0 {
		return create == mod
	}
	return create <= l.Revision && l.Revision < mod
}

// storedPut is a record of a snapshot.
type storedPut struct {
	key, value  uint64
	create, mod int64
}

// loggedPut is a put that an entry asks for.
type loggedPut struct {
	index uint64
	key   string
	value uint64
	// lock is the revision of its Lock, if locked.
	lock   int64
	locked bool
	// keepsValue marks a put of the lease alone.
	keepsValue bool
	// certain means that nothing but its lock can have stopped it.
	certain bool
}

func (p loggedPut) explains(s storedPut) bool {
	return (p.keepsValue || p.value == s.value) && maphash.String(seed, p.key) == s.key &&
		(!p.locked || Lock{Revision: p.lock}.Admits(s.create, s.mod))
}

// Divergence notices a replay onto the wrong data by what the clients have seen. Its zero value is ready.
type Divergence struct {
	ahead map[string]lockRun
}

// lockRun is a key's successive locks, each on a later revision than the last, and than the replay has reached.
type lockRun struct {
	revision int64
	length   int
}

// divergentLocks is more than stale clients explain. After a restore without a bump, each may name one revision of the
// former history, but the response then corrects it.
const divergentLocks = 3

// Observe takes the next request and the replay's revision before it. It reports whether the clients have been writing
// to other data.
func (d *Divergence) Observe(r *pb.InternalRaftRequest, revision int64) bool {
	lock, found := FindLock(r)
	if !found {
		return false
	}
	if lock.Revision <= revision {
		delete(d.ahead, string(lock.Key))
		return false
	}
	if d.ahead == nil {
		d.ahead = map[string]lockRun{}
	}
	run := d.ahead[string(lock.Key)]
	if lock.Revision > run.revision {
		run = lockRun{lock.Revision, run.length + 1}
		d.ahead[string(lock.Key)] = run
	}
	return run.length >= divergentLocks
}
