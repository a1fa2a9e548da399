package replay

import (
	"context"
	"errors"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/storage/mvcc"

	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/lineage"
)

// probedEntries is how many of a log's first entries are compared with a base. Kubernetes renews each Lease within seconds.
const probedEntries = 2000

// lockProbe tests whether a log began with a base, by the mod revisions on which an API server makes its writes depend.
// A key's first lock names its revision in the base. Its second names the revision of the first write, which tells how
// far the restore has bumped. A base from another moment would need a bump that is not round.
type lockProbe struct {
	*store
	// base is the revision before any bump. The store stays without the bump, so later locks are shifted to fit it.
	base, bump int64
	hasBump    bool
	// confirmed are the keys that were locked at their revision in the base, and proved means that one of them was
	// then locked at that of its write in the log.
	confirmed map[string]bool
	proved    bool
	// unexplained is the highest revision that a client has seen and the store has not written. It does no harm within
	// the bump: that client remembers what the restore has discarded.
	unexplained int64
}

// probeLocks returns the bump with which the log's first locks fit the base, if they prove that they do.
func (p pass) probeLocks(ctx context.Context) (bump int64, proved bool, err error) {
	_, last := p.log.FindSpan(p.Base.Applied)
	requests := p.log.ReadRequests(ctx, p.Base.Applied+1, min(last, p.Base.Applied+probedEntries))
	hasLater := false
	for e, err := range requests { // Without such a lock, the base is not worth a copy.
		if err != nil {
			return 0, false, err
		}
		lock, locked := lineage.FindLock(e.Request)
		hasLater = hasLater || locked && lock.Revision > p.Base.Revision
	}
	if !hasLater {
		return 0, false, nil
	}
	probe := lockProbe{base: p.Base.Revision, confirmed: map[string]bool{}}
	err = p.openCopy(func(s *store) error {
		probe.store = s
		for e, err := range requests {
			if err == nil && e.Request != nil && e.Request.Compaction == nil {
				err = probe.add(ctx, e.Request, e.Size)
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
	if errors.Is(err, errOtherBase) {
		return 0, false, nil
	}
	return probe.bump, err == nil && probe.proved && probe.unexplained <= probe.base+probe.bump, err
}

var errOtherBase = errors.New("the log's clients have seen other data")

// add checks a request's lock, and applies it.
func (p *lockProbe) add(ctx context.Context, r *pb.InternalRaftRequest, size int) error {
	lock, locked := lineage.FindLock(r)
	switch {
	case !locked:
	case lock.Revision > p.base:
		r.Txn.Compare[0].TargetUnion = &pb.Compare_ModRevision{ModRevision: p.shiftLock(ctx, lock)}
	case lock.Revision == 0:
		// The log may create again what the restore has discarded. The failure would then hide that the base is later.
		if p.readModRevision(ctx, lock.Key, p.base) == p.base {
			return errOtherBase
		}
	case lock.Revision != p.readModRevision(ctx, lock.Key, p.base):
		return errOtherBase
	default:
		p.confirmed[string(lock.Key)] = true
	}
	p.apply(r, size)
	return nil
}

// shiftLock returns the store's revision for one from after the base, or -1 if it has none.
func (p *lockProbe) shiftLock(ctx context.Context, lock lineage.Lock) int64 {
	own := p.readModRevision(ctx, lock.Key, 0)
	if ahead := lock.Revision - own; !p.hasBump && own > p.base && ahead >= 0 && ahead%etcddb.BumpUnit == 0 {
		p.bump, p.hasBump = ahead, true
	}
	switch shifted := lock.Revision - p.bump; {
	case p.hasBump && own > p.base && shifted == own:
		p.proved = p.proved || p.confirmed[string(lock.Key)]
		return own
	case !p.hasBump, own > 0 && shifted > own:
		p.unexplained = max(p.unexplained, lock.Revision)
	}
	return -1
}

// readModRevision returns that of a key at a revision, or now for 0. It is 0 if the key does not exist.
func (p *lockProbe) readModRevision(ctx context.Context, key []byte, revision int64) int64 {
	found, err := p.kv.Range(ctx, key, nil, mvcc.RangeOptions{Rev: revision})
	if err != nil || len(found.KVs) == 0 {
		return 0
	}
	return found.KVs[0].ModRevision
}
