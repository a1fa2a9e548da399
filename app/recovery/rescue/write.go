package rescue

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"

	bolt "go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/server/v3/lease/leasepb"
	"go.etcd.io/etcd/server/v3/storage/backend"
	"go.etcd.io/etcd/server/v3/storage/schema"
	"google.golang.org/protobuf/proto"

	"github.com/novatui/novatui/app/recovery/replay"
	"github.com/novatui/novatui/etcdops/data/raftlog"
)

const (
	// commitBytes bounds the memory for dirty pages.
	commitBytes = 4 << 20
	// lostLeaseTTL is for a lease that only its keys tell of, in seconds. It is that of Kubernetes' Events.
	lostLeaseTTL = 3600
)

// content is what a rescue has found for the new snapshot.
type content struct {
	records  []*record
	revision int64
	// lastDeleted is a key that this revision has deleted, if any.
	lastDeleted    string
	leases         *leases
	buckets        []bucketCopy
	storageVersion []byte
}

// writer fills a new database. Its first error ends it.
type writer struct {
	db          *bolt.DB
	tx          *bolt.Tx
	uncommitted int
	err         error
}

// write makes a snapshot that is compacted at its revision. It has no consistent index, so that no later replay or
// rescue takes it for an exact base.
func (c content) write(ctx context.Context, log raftlog.Log, path string) error {
	if err := os.WriteFile(path, nil, 0o600); err != nil {
		return err
	}
	db, err := bolt.Open(path, 0o600, &bolt.Options{NoSync: true, NoGrowSync: true, NoFreelistSync: true})
	if err != nil {
		return fmt.Errorf("creating the rescued snapshot: %w", err)
	}
	w := &writer{db: db}
	w.tx, w.err = db.Begin(true)
	for _, bucket := range schema.AllBuckets {
		if w.err == nil {
			_, w.err = w.tx.CreateBucket(bucket.Name())
		}
	}
	c.writeBuckets(w)
	c.writeRecords(ctx, w, log)
	c.markRevision(w)
	if w.err == nil {
		w.err = w.tx.Commit()
	} else if w.tx != nil {
		_ = w.tx.Rollback() // It may be closed already.
	}
	if err := errors.Join(w.err, db.Close()); err != nil {
		return fmt.Errorf("writing the rescued snapshot: %w", err)
	}
	return replay.MakeSnapshot(path)
}

func (c content) writeBuckets(w *writer) {
	for _, b := range c.buckets {
		for _, e := range b.elements {
			w.put(b.bucket, e.Key, e.Value)
		}
	}
	w.put(schema.Meta, schema.ScheduledCompactKeyName, formatRevision(c.revision, 0))
	w.put(schema.Meta, schema.FinishedCompactKeyName, formatRevision(c.revision, 0))
	if c.storageVersion != nil {
		w.put(schema.Meta, schema.MetaStorageVersionName, c.storageVersion)
	}
	ttls := map[int64]int64{}
	for id, ttl := range c.leases.ttls {
		if !c.leases.isRevoked(id) {
			ttls[id] = ttl
		}
	}
	for _, r := range c.records {
		if r.lease != 0 { // Without its lease, a key would never expire.
			ttls[r.lease] = cmp.Or(c.leases.ttls[r.lease], lostLeaseTTL)
		}
	}
	for id, ttl := range ttls {
		w.putMessage(schema.Lease, formatLeaseID(id), &leasepb.Lease{ID: id, TTL: ttl})
	}
}

func (c content) writeRecords(ctx context.Context, w *writer, log raftlog.Log) {
	slices.SortFunc(c.records, compareRecords)
	byEntry := map[uint64][]*record{}
	for i, r := range c.records {
		if i > 0 && c.records[i-1].revision == r.revision { // The log does not know the deletions of lost keys.
			r.sub = max(r.sub, c.records[i-1].sub+1)
		}
		if w.err = cmp.Or(w.err, ctx.Err()); r.db != nil {
			w.putRecord(r, r.value)
		} else {
			byEntry[r.entry] = append(byEntry[r.entry], r)
		}
	}
	if len(byEntry) == 0 {
		return
	}
	for e, err := range log.ReadAllRequests(ctx) {
		if w.err = cmp.Or(w.err, err); w.err != nil {
			return
		}
		for _, r := range byEntry[e.Index] {
			for _, put := range raftlog.ListPuts(e.Request) {
				if hashPut(put.Key, put.Value, put.Lease) == r.hash {
					w.putRecord(r, put.Value)
				}
			}
		}
	}
}

// markRevision makes sure that the last revision has a record, because a restore bumps that of the last record.
func (c content) markRevision(w *writer) {
	switch key := formatRevision(c.revision, 0); {
	case c.records[len(c.records)-1].revision == c.revision:
	case c.lastDeleted != "":
		w.putMessage(schema.Key, append(key, 't'), &mvccpb.KeyValue{Key: []byte(c.lastDeleted)})
	default:
		w.put(schema.Key, key, nil) // As a bump does.
	}
}

func (w *writer) putRecord(r *record, value []byte) {
	w.putMessage(schema.Key, formatRevision(r.revision, r.sub), &mvccpb.KeyValue{
		Key: []byte(r.key), Value: value, Lease: r.lease,
		ModRevision: r.revision, CreateRevision: cmp.Or(r.create, r.revision), Version: max(1, r.version),
	})
}

func (w *writer) putMessage(bucket backend.Bucket, key []byte, m proto.Message) {
	value, err := proto.Marshal(m)
	w.err = cmp.Or(w.err, err)
	w.put(bucket, key, value)
}

func (w *writer) put(bucket backend.Bucket, key, value []byte) {
	if w.err != nil {
		return
	}
	b := w.tx.Bucket(bucket.Name())
	b.FillPercent = 0.9 // As etcd, for keys that ascend.
	w.err = b.Put(key, value)
	if w.uncommitted += len(value); w.err == nil && w.uncommitted > commitBytes {
		if w.uncommitted, w.err = 0, w.tx.Commit(); w.err == nil {
			w.tx, w.err = w.db.Begin(true)
		}
	}
}
