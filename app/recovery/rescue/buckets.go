package rescue

import (
	"cmp"
	"encoding/binary"
	"encoding/json"
	"slices"

	"go.etcd.io/etcd/api/v3/authpb"
	"go.etcd.io/etcd/server/v3/lease/leasepb"
	"go.etcd.io/etcd/server/v3/storage/backend"
	"go.etcd.io/etcd/server/v3/storage/schema"
	"google.golang.org/protobuf/proto"

	"github.com/novatui/novatui/etcdops/data/boltpages"
	"github.com/novatui/novatui/etcdops/data/raftlog"
)

// leases is what the databases and the log tell about etcd's leases.
type leases struct {
	ttls    map[int64]int64
	revoked map[int64]uint64 // the index of the entry that did it
	// keys has those that may ever have had a lease. If it is tracked, the log has its grant, and no other key had it.
	keys    map[int64]map[string]bool
	tracked map[int64]bool
}

func readLeases(l *ledger) *leases {
	s := &leases{ttls: map[int64]int64{}, revoked: map[int64]uint64{}, keys: map[int64]map[string]bool{}, tracked: map[int64]bool{}}
	for _, db := range l.dbs {
		elements, intact := db.readBucket(schema.Lease)
		for _, e := range elements {
			var lease leasepb.Lease
			if proto.Unmarshal(e.Value, &lease) == nil && string(e.Key) == string(formatLeaseID(lease.ID)) && lease.TTL > 0 {
				s.ttls[lease.ID] = lease.TTL
			} else {
				intact = false
			}
		}
		if intact {
			break
		}
	}
	for _, r := range l.records {
		s.attach(r.key, r.lease)
	}
	return s
}

func formatLeaseID(id int64) []byte { return binary.BigEndian.AppendUint64(nil, uint64(id)) } //nolint:gosec // As etcd does.

func (s *leases) attach(key string, lease int64) {
	if lease == 0 {
		return
	}
	if s.keys[lease] == nil {
		s.keys[lease] = map[string]bool{}
	}
	s.keys[lease][key] = true
}

func (s *leases) isRevoked(id int64) bool { return s.revoked[id] > 0 }

// listRevoked returns the leases that were revoked up to an entry.
func (s *leases) listRevoked(upTo uint64) map[int64]bool {
	ids := map[int64]bool{}
	for id, index := range s.revoked {
		ids[id] = index <= upTo
	}
	return ids
}

func (s *leases) noteGap() { clear(s.tracked) }

func (s *leases) noteEntry(e raftlog.Entry) {
	if grant := e.Request.LeaseGrant; grant != nil {
		s.ttls[grant.ID], s.tracked[grant.ID] = max(1, grant.TTL), true
		delete(s.revoked, grant.ID)
	}
	if revoke := e.Request.LeaseRevoke; revoke != nil {
		s.revoked[revoke.ID] = cmp.Or(s.revoked[revoke.ID], e.Index)
		delete(s.keys, revoke.ID)
		delete(s.tracked, revoke.ID)
	}
	for _, put := range raftlog.ListPuts(e.Request) {
		s.attach(string(put.Key), put.Lease)
	}
}

// bucketCopy is a small bucket that is taken over as it is.
type bucketCopy struct {
	bucket   backend.Bucket
	elements []boltpages.Element
}

// copyBuckets returns some buckets of the first member's database in which all of them are intact, and that database.
func (l *ledger) copyBuckets(buckets ...backend.Bucket) (copies []bucketCopy, from *database) {
	for _, db := range l.dbs {
		copies = nil
		for _, bucket := range buckets {
			elements, intact := db.readBucket(bucket)
			if intact && !slices.ContainsFunc(elements, func(e boltpages.Element) bool { return !isValidElement(bucket, e) }) {
				copies = append(copies, bucketCopy{bucket, elements})
			}
		}
		if len(copies) == len(buckets) {
			return copies, db
		}
	}
	return nil, nil
}

func isValidElement(bucket backend.Bucket, e boltpages.Element) bool {
	var user authpb.User
	var role authpb.Role
	switch bucket.ID() {
	case schema.AuthUsers.ID():
		return proto.Unmarshal(e.Value, &user) == nil && string(user.Name) == string(e.Key) && isText(user.Password)
	case schema.AuthRoles.ID():
		return proto.Unmarshal(e.Value, &role) == nil && string(role.Name) == string(e.Key)
	case schema.Members.ID():
		return isText(e.Key) && json.Valid(e.Value)
	case schema.Cluster.ID():
		return isText(e.Key) && isText(e.Value)
	}
	return isText(e.Key) && !e.IsBucket
}

// isAuthEnabled reports whether the root says so, or cannot tell.
func (r root) isAuthEnabled() bool {
	elements, intact := r.readBucket(schema.Auth)
	return !intact || slices.ContainsFunc(elements, func(e boltpages.Element) bool {
		return string(e.Key) == string(schema.AuthEnabledKeyName) && string(e.Value) != "\x00"
	})
}
