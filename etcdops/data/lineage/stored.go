package lineage

import (
	"encoding/json"
	"errors"
	"fmt"
	"hash/maphash"
	"slices"

	bolt "go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/server/v3/etcdserver/api/membership"
	"go.etcd.io/etcd/server/v3/storage/mvcc"
	"go.etcd.io/etcd/server/v3/storage/schema"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
)

// stored is what a snapshot shows of its last entries.
type stored struct {
	// newest are its last puts, newest first.
	newest []storedPut
	// last has those of the wanted keys that exist.
	last map[string]storedPut
	// mayRefuse means that it has an alarm, or authentication.
	mayRefuse bool
}

// ViewDatabase reads an intact database that nothing writes to.
func ViewDatabase(path string, view func(*bolt.Tx) error) error {
	db, err := bolt.Open(path, 0, &bolt.Options{ReadOnly: true})
	if err != nil {
		return fmt.Errorf("opening the database: %w", err)
	}
	return errors.Join(db.View(view), db.Close())
}

func readStored(path string, wanted map[string][]loggedPut) (stored, error) {
	s := stored{last: map[string]storedPut{}}
	err := ViewDatabase(path, func(tx *bolt.Tx) error {
		keys, alarms, auth := tx.Bucket(schema.Key.Name()), tx.Bucket(schema.Alarm.Name()), tx.Bucket(schema.Auth.Name())
		s.mayRefuse = alarms != nil && alarms.Stats().KeyN > 0 || auth != nil && string(auth.Get(schema.AuthEnabledKeyName)) == "\x01"
		if keys == nil {
			return nil
		}
		return s.readKeys(keys.Cursor(), wanted)
	})
	return s, err
}

func (s *stored) readKeys(cursor *bolt.Cursor, wanted map[string][]loggedPut) error {
	seen := map[string]bool{}
	for revision, value := cursor.Last(); revision != nil && (len(s.newest) < comparedPuts || len(seen) < len(wanted)); revision, value = cursor.Prev() {
		if len(value) == 0 { // The mark of a revision bump.
			continue
		}
		key, _ := protowire.ConsumeBytes(value[1:]) // It is the first field. Decoding the rest would copy every value.
		isLast := wanted[string(key)] != nil && !seen[string(key)]
		if isLast {
			seen[string(key)] = true
		}
		if mvcc.IsTombstone(revision) || !isLast && len(s.newest) == comparedPuts {
			continue
		}
		var kv mvccpb.KeyValue
		if err := proto.Unmarshal(value, &kv); err != nil {
			return fmt.Errorf("decoding a key: %w", err)
		}
		put := storedPut{maphash.Bytes(seed, kv.Key), maphash.Bytes(seed, kv.Value), kv.CreateRevision, kv.ModRevision}
		if isLast {
			s.last[string(key)] = put
		}
		if len(s.newest) < comparedPuts {
			s.newest = append(s.newest, put)
		}
	}
	return nil
}

// ReadMembers returns Reach.Members for a snapshot on this machine, or none if it leaves open who votes. etcd 3.5.1 to
// 3.5.19 do not store a learner's promotion with the member (etcd-io/etcd#19557), so raft's own list must settle that.
// That list alone will not do: a restore leaves the former members in it.
func ReadMembers(path string) (map[uint64]bool, error) {
	votes, open := map[uint64]bool{}, false
	err := ViewDatabase(path, func(tx *bolt.Tx) error {
		members := tx.Bucket(schema.Members.Name())
		if members == nil {
			return nil
		}
		var raft struct{ Voters, Learners []uint64 }
		if meta := tx.Bucket(schema.Meta.Name()); meta != nil {
			_ = json.Unmarshal(meta.Get(schema.MetaConfStateName), &raft) // Without it, a learner stays open.
		}
		return members.ForEach(func(_, value []byte) error {
			var m membership.Member
			if err := json.Unmarshal(value, &m); err != nil {
				return fmt.Errorf("decoding a member: %w", err)
			}
			id := uint64(m.ID)
			votes[id] = !m.IsLearner || slices.Contains(raft.Voters, id)
			open = open || !votes[id] && !slices.Contains(raft.Learners, id)
			return nil
		})
	})
	if open {
		clear(votes)
	}
	return votes, err
}
