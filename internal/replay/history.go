package replay

import (
	"context"
	"fmt"
	"hash/maphash"
	"slices"

	bolt "go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/server/v3/storage/mvcc"
	"go.etcd.io/etcd/server/v3/storage/schema"
	"google.golang.org/protobuf/proto"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/history"
	"github.com/novatui/novatui/internal/raftlog"
)

const (
	// comparedPuts is how many of the snapshot's last puts are looked for, in at most comparedEntries before its last.
	comparedPuts    = 256
	comparedEntries = 20_000
)

// FindFirstNeeded returns the index from which on a replay of a snapshot reads the log.
func FindFirstNeeded(base history.Copy) uint64 {
	return base.Applied - min(base.Applied, comparedEntries)
}

var seed = maphash.MakeSeed()

// put is a write of a key, in a snapshot or in the log.
type put struct {
	key, value uint64
	// revision is known in a snapshot.
	revision int64
	// In the log, anyValue is a put that keeps the key's value, and certain one that etcd cannot have refused.
	anyValue, certain bool
}

func newPut(key, value []byte) put {
	return put{key: maphash.Bytes(seed, key), value: maphash.Bytes(seed, value)}
}

func (p put) explains(stored put) bool {
	return p.key == stored.key && (p.anyValue || p.value == stored.value)
}

// verifyHistory returns an error unless the log is the one that the snapshot was made from. A restore starts indexes and
// terms anew, and etcd would apply the entries of another history without complaint.
func verifyHistory(ctx context.Context, base history.Copy, log raftlog.Log) error {
	term, found := log.FindTerm(base.Applied)
	switch {
	case !found && base.Applied > log.End.Index:
		return msg.Error{Msg: msg.M("replay.behind", "index", base.Applied, "end", log.End.Index)}
	case !found:
		return msg.Error{Msg: msg.M("replay.too-old", "index", base.Applied)}
	case base.Term != 0 && base.Term != term:
		return msg.Error{Msg: msg.M("replay.other-term", "index", base.Applied, "term", base.Term, "other", term)}
	}
	stored, hasAlarm, err := readLastPuts(base.Path)
	if err != nil {
		return fmt.Errorf("reading the snapshot's last writes: %w", err)
	}
	first, _ := log.FindSpan(base.Applied)
	logged, err := readLoggedPuts(ctx, log, max(first, FindFirstNeeded(base)), base.Applied, hasAlarm)
	if err != nil {
		return err
	}
	if !matchPuts(stored, logged, base.Compacted) {
		return msg.Error{Msg: msg.M("replay.other-writes", "index", base.Applied)}
	}
	return nil
}

// matchPuts reports whether the snapshot's puts, newest first, are among the log's in the same order. The oldest may
// precede the log, and the log has more: those that failed or were compacted. At least one must match in its value,
// because other histories have the same keys.
func matchPuts(stored, logged []put, compacted int64) bool {
	matched, sameValue := 0, false
	for _, p := range slices.Backward(logged) {
		switch {
		case matched == len(stored):
			return sameValue
		case p.explains(stored[matched]):
			matched, sameValue = matched+1, sameValue || !p.anyValue
		case p.certain && stored[matched].revision > compacted && !slices.ContainsFunc(stored, p.explains):
			return false
		}
	}
	return sameValue
}

// readLastPuts returns the newest puts of a database, newest first.
func readLastPuts(path string) (puts []put, hasAlarm bool, err error) {
	db, err := bolt.Open(path, 0, &bolt.Options{ReadOnly: true})
	if err != nil {
		return nil, false, fmt.Errorf("opening the database: %w", err)
	}
	defer func() { _ = db.Close() }()
	tx, err := db.Begin(false)
	if err != nil {
		return nil, false, fmt.Errorf("opening the database: %w", err)
	}
	defer func() { _ = tx.Rollback() }()
	keys, alarms := tx.Bucket(schema.Key.Name()), tx.Bucket(schema.Alarm.Name())
	if keys == nil {
		return nil, false, nil
	}
	cursor := keys.Cursor()
	for revision, value := cursor.Last(); revision != nil && len(puts) < comparedPuts; revision, value = cursor.Prev() {
		var kv mvccpb.KeyValue
		if mvcc.IsTombstone(revision) || len(value) == 0 { // An empty value is the mark of a revision bump.
			continue
		}
		if err := proto.Unmarshal(value, &kv); err != nil {
			return nil, false, fmt.Errorf("decoding a key: %w", err)
		}
		p := newPut(kv.Key, kv.Value)
		p.revision = kv.ModRevision
		puts = append(puts, p)
	}
	return puts, alarms != nil && alarms.Stats().KeyN > 0, nil
}

// readLoggedPuts returns the puts that some entries ask for. With an alarm, any of them may have been refused.
func readLoggedPuts(ctx context.Context, log raftlog.Log, first, last uint64, hasAlarm bool) ([]put, error) {
	var puts []put
	for e, err := range readEntries(ctx, log, first, last) {
		if err != nil {
			return nil, err
		}
		// Authentication refuses a request without a user too.
		hasAlarm = hasAlarm || e.request.GetAlarm() != nil && e.request.Alarm.Action != 0 || e.request.GetHeader().GetUsername() != ""
		for _, request := range listPuts(e.request) {
			p := newPut(request.Key, request.Value)
			p.anyValue, p.certain = request.IgnoreValue, e.request.Put != nil && request.Lease == 0 && !request.IgnoreValue && !request.IgnoreLease
			puts = append(puts, p)
		}
	}
	for i := range puts {
		puts[i].certain = puts[i].certain && !hasAlarm
	}
	return puts, nil
}
