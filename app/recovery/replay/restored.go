package replay

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"strconv"

	bolt "go.etcd.io/bbolt"
	"go.etcd.io/etcd/server/v3/storage/mvcc"
	"go.etcd.io/etcd/server/v3/storage/schema"

	"github.com/novatui/novatui/etcdops/data/ancestry"
	"github.com/novatui/novatui/etcdops/data/lineage"
	"github.com/novatui/novatui/internal/ctxio"
)

// The log that a restore begins shares no write with the snapshot that was restored, nor with a backup from before its
// first write. Either continues into the log only on other evidence: the record of novatui's run, or else the revisions
// that the log's clients have seen (see lockProbe).

// fitRestored returns the pass over a log that begins with a restore, if the base is proved to be that restore's
// source, or a backup from before the first write. unwritten means that the log has the base's last entry, and no put
// before it.
func (p pass) fitRestored(ctx context.Context, unwritten bool) (fitted pass, proved bool, err error) {
	record, recorded := p.history.FindRestore(p.Restores)
	switch {
	case !p.history.BeginsWithRestore():
		return p, false, nil
	case recorded:
		return p.fitRecorded(ctx, record, unwritten)
	case p.Base.Applied == 0: // A rescue has made it, so its revision does not identify its content.
		return p, false, nil
	case unwritten && p.history.HasMemberOf(p.Base):
		if bump, proved, err := p.probeLocks(ctx); err != nil || proved && bump == 0 {
			return p, proved, err
		}
	}
	if p, err = p.restoreAt(ctx, p.Base.Revision); err != nil {
		return p, false, err
	}
	bump, proved, err := p.probeLocks(ctx)
	p.Base.Revision, p.restore.bumped = p.Base.Revision+bump, bump > 0
	return p, proved, err
}

func (p pass) fitRecorded(ctx context.Context, r ancestry.Restore, unwritten bool) (fitted pass, proved bool, err error) {
	// Without a put, only deletions have taken revisions, as when leases expire.
	since := p.Base.Revision - r.Source.Revision - r.Bump
	if unwritten && p.history.HasMemberOf(p.Base) && since >= 0 && uint64(since) <= p.Base.Applied {
		return p, true, nil
	}
	if p.Base.Revision != r.Source.Revision {
		return p, false, nil
	}
	sum, err := hashFile(ctx, p.Base.Path)
	if err != nil || sum != r.SourceSHA256 {
		return p, false, err
	}
	revision := p.Base.Revision
	if r.Bump > 0 { // etcdutl bumps that of the last record, which a compaction may have left lower.
		if revision, err = readLastRecord(p.Base.Path); err != nil {
			return p, false, err
		}
	}
	if p, err = p.restoreAt(ctx, revision+r.Bump); err == nil {
		p.restore.bumped = r.Bump > 0
	}
	return p, err == nil, err
}

// restoreEdit is what a restore changes in its source (etcdutl/snapshot/v3_snapshot.go).
type restoreEdit struct {
	// members are in the form of their bucket.
	members map[uint64][]byte
	bumped  bool
}

// restoreAt returns the pass whose base is what the log's restore has made of it: at a revision, with the founding
// members, and after the entries that add them.
func (p pass) restoreAt(ctx context.Context, revision int64) (pass, error) {
	p.restore = &restoreEdit{members: map[uint64][]byte{}}
	_, last := p.log.FindSpan(1)
	for raw, err := range p.log.ReadEntries(ctx, 1, last) {
		if err != nil {
			return p, err
		}
		if raw.GetTerm() > 1 {
			break
		}
		changeMembers(p.restore.members, raw)
		p.Base.Applied, p.Base.Term = raw.GetIndex(), raw.GetTerm()
	}
	p.Base.Revision = revision
	return p, nil
}

// write edits a copy of the source. revision is the bumped one.
func (e *restoreEdit) write(path string, revision int64) error {
	db, err := bolt.Open(path, 0o600, &bolt.Options{NoSync: true, NoFreelistSync: true})
	if err != nil {
		return fmt.Errorf("opening the copy of the snapshot: %w", err)
	}
	return errors.Join(db.Update(func(tx *bolt.Tx) (err error) {
		for _, name := range [][]byte{schema.Members.Name(), schema.MembersRemoved.Name()} {
			if tx.Bucket(name) != nil {
				err = errors.Join(err, tx.DeleteBucket(name))
			}
		}
		put := func(bucket []byte, key, value []byte) {
			b, failed := tx.CreateBucketIfNotExists(bucket)
			if failed == nil && key != nil {
				failed = b.Put(key, value)
			}
			err = errors.Join(err, failed)
		}
		put(schema.MembersRemoved.Name(), nil, nil)
		for id, member := range e.members {
			put(schema.Members.Name(), []byte(strconv.FormatUint(id, 16)), member)
		}
		if mark := mvcc.RevToBytes(mvcc.Revision{Main: revision}, mvcc.NewRevBytes()); e.bumped {
			put(schema.Key.Name(), mark, []byte{})
			put(schema.Meta.Name(), schema.ScheduledCompactKeyName, mark)
		}
		return err
	}), db.Close())
}

// readLastRecord returns the revision of a database's last record.
func readLastRecord(path string) (revision int64, err error) {
	err = lineage.ViewDatabase(path, func(tx *bolt.Tx) error {
		if keys := tx.Bucket(schema.Key.Name()); keys != nil {
			if key, _ := keys.Cursor().Last(); key != nil {
				revision = mvcc.BytesToRev(key).Main
			}
		}
		return nil
	})
	return revision, err
}

func hashFile(ctx context.Context, path string) (string, error) {
	file, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer func() { _ = file.Close() }()
	hash := sha256.New()
	_, err = io.Copy(hash, ctxio.NewReader(ctx, file))
	return hex.EncodeToString(hash.Sum(nil)), err
}
