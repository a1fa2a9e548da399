// Package rescue makes a snapshot from what is intact in corrupt databases. It fills their holes from each other, from
// older snapshots, from the WAL and from free pages, and reports by object how sure the result is. All are only read.
//
// It expects what disks and power cuts do: sectors and pages that are zeroed, garbled, missing or not written. Two faults
// leave a valid database, and go unnoticed as they do in etcd, unless the WAL or another copy shows them: a flipped bit
// within a value, and a page that has gone back to an old version of itself, whose newer version is nowhere.
package rescue

import (
	"context"
	"slices"

	"go.etcd.io/etcd/server/v3/storage/schema"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/boltpages"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/raftlog"
)

// Source is a file of this machine that nothing writes to. Name labels it in messages.
type Source struct {
	Name, Path string
	// Members are IDs of its history, if other files show them.
	Members []string
	// Fork is set for a snapshot of a history that a restore has replaced: the last revision that it has carried over.
	Fork int64
}

// Files are databases that were read.
type Files struct {
	members, snapshots []*database
	unmap              []func()
}

// AddMember reads a member's database, in whatever state it is.
func (f *Files) AddMember(s Source) error { return f.add(&f.members, s, false) }

// AddSnapshot reads an uncompressed snapshot whose checksum is correct.
func (f *Files) AddSnapshot(s Source) error { return f.add(&f.snapshots, s, true) }

func (f *Files) add(to *[]*database, s Source, isSnapshot bool) error {
	data, unmap, err := boltpages.Map(s.Path)
	if err == nil {
		db := readDatabase(s.Name, data, isSnapshot)
		if len(s.Members) > 0 && !etcdops.ShareMember(db.members, s.Members) { // A free page may have the list from before a restore.
			db.members = nil
		}
		db.members, db.fork = append(db.members, s.Members...), s.Fork
		*to, f.unmap = append(*to, db), append(f.unmap, unmap)
	}
	return err
}

// Close releases the files.
func (f *Files) Close() {
	for _, unmap := range f.unmap {
		unmap()
	}
	*f = Files{}
}

// Excess is a member's database with writes that a new snapshot lacks.
type Excess struct {
	Name string
	// Revision is the database's last. Differs means that it has other writes at the snapshot's own revisions.
	Revision int64
	Differs  bool
}

// CheckReplayed returns the report for a snapshot that a replay has made, and the members' databases whose readable
// pages contradict it. If there are any, Run may still use it.
func (f *Files) CheckReplayed(s Source) (report Report, excess []Excess, err error) {
	if err := f.AddSnapshot(s); err != nil {
		return report, nil, err
	}
	replayed := f.snapshots[len(f.snapshots)-1]
	report, _ = newLedger([]*database{replayed}).classify(nil)
	return report, f.listExcess(replayed), nil
}

// listExcess leaves out a database from before a restore that has bumped the revision.
func (f *Files) listExcess(made *database) (excess []Excess) {
	for _, db := range f.members {
		if len(db.records) == 0 || made.last-db.last >= etcddb.Bumped {
			continue
		}
		_, differ := made.compareRevisions(db)
		if differ = differ || made.hasSuperseded(db); differ || db.last > made.last {
			excess = append(excess, Excess{db.name, db.last, differ})
		}
	}
	return excess
}

// Run writes the new snapshot to a file, which it overwrites. log may be empty, and progress nil. A refusal is a
// msg.Error.
func (f *Files) Run(ctx context.Context, log raftlog.Log, progress func(done, total uint64), path string) (Report, error) {
	report, found, err := f.find(ctx, log, progress)
	if err != nil {
		return report, err
	}
	return report, found.write(ctx, log, path)
}

func (f *Files) find(ctx context.Context, log raftlog.Log, progress func(done, total uint64)) (Report, content, error) {
	dbs, unused := selectHistory(f.members, f.snapshots)
	if len(dbs) == 0 {
		return Report{}, content{}, msg.Error{Msg: msg.M("rescue.nothing")}
	}
	l := newLedger(dbs)
	stored := l.last
	follower := &follower{
		ledger: l, leases: readLeases(l), authEnabled: dbs[0].isAuthEnabled(),
		accepted: map[string]*record{}, outdated: map[outdatedField]int64{}, alarms: map[alarm]bool{},
	}
	if alarms, _ := dbs[0].readBucket(schema.Alarm); len(alarms) > 0 {
		follower.alarms[alarm{}] = true
	}
	complete, err := follower.followLog(ctx, log, progress)
	if err != nil {
		return Report{}, content{}, err
	}
	found := content{revision: l.last, lastDeleted: l.findLastDeleted(), leases: follower.leases, storageVersion: dbs[0].storageVersion}
	report, records := l.classify(follower.leases.listRevoked(follower.reached))
	if found.records = records; len(records) == 0 {
		return report, found, msg.Error{Msg: msg.M("rescue.nothing")}
	}
	auth, from := l.copyBuckets(schema.Auth, schema.AuthUsers, schema.AuthRoles)
	members, _ := l.copyBuckets(schema.Members)
	version, _ := l.copyBuckets(schema.Cluster)
	found.buckets = slices.Concat(auth, members, version)
	report.StoredRevision, report.ReachesLogEnd, report.Unused = stored, complete, unused
	report.Excess = slices.DeleteFunc(f.listExcess(dbs[0]), func(e Excess) bool { return !slices.Contains(unused, e.Name) })
	report.AuthUncertain = from == nil || from.isSnapshot || from.index < dbs[0].index || follower.authChanged
	return report, found, nil
}

// classify returns the report, and the record that the new snapshot gets for each key.
func (l *ledger) classify(revoked map[int64]bool) (report Report, records []*record) {
	l.missing = l.missing.subtract(l.superseded)
	lost, old := l.findLost(), newSpans(Span{0, l.compacting})
	lastMissing := l.missing.findLast(endless)
	if l.dbs[0].buckets == nil { // Without a root, anything may have been compacted.
		l.compacted, old = max(l.compacted, lastMissing), newSpans(Span{0, lastMissing})
	}
	if l.endLost {
		lastMissing = endless
	}
	report = Report{Revision: l.last, LostRanges: lost.intersect(old), LostRevisions: lost.subtract(old)}
	for _, writes := range l.byKey {
		o, r, found := l.classifyKey(writes, lastMissing)
		if !found || r != nil && o.Status == MayBeDeleted && revoked[r.lease] {
			continue
		}
		if report.Objects = append(report.Objects, o); r != nil {
			records = append(records, r)
		}
	}
	slices.SortFunc(report.Objects, compareObjects)
	return report, records
}

// classifyKey returns what has become of a key, and its best record. found is false for a key that was deleted.
func (l *ledger) classifyKey(writes []*record, lastMissing int64) (o Object, best *record, found bool) {
	earlier, copies := splitLast(writes)
	last, liveUntil := copies[0], findLiveUntil(copies)
	o = Object{Key: last.key, Revision: last.revision}
	switch {
	case last.deleted && last.guessed:
		o.Status, copies = MayBeDeleted, nil
	case last.deleted, liveUntil < l.missing.findLast(endless) && l.isCompacted(copies):
		return o, nil, false
	case liveUntil >= lastMissing:
	case liveUntil >= l.compacted:
		o.Status = MayBeOlder
	default:
		o.Status = MayBeDeleted
	}
	best, verified := chooseCopy(copies)
	for best == nil && len(earlier) > 0 {
		if earlier, copies = splitLast(earlier); copies[0].deleted {
			break
		}
		best, verified = chooseCopy(copies)
		o.Status = max(o.Status, MayBeOlder)
	}
	if best == nil {
		o.Status = Lost
		return o, nil, !last.deleted
	}
	if o.Revision, o.Unverified = best.revision, !verified; !verified {
		o.Status, o.Opaque = max(o.Status, Unverified), best.db != nil && !isWellFormed(best.value)
	}
	return o, best, true
}
