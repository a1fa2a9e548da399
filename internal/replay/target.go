package replay

import (
	"bytes"
	"context"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/storage/mvcc"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/history"
	"github.com/novatui/novatui/internal/kubeobject"
)

// Target is the point in time at which a replay stops. At most one field is set.
type Target struct {
	Revision int64
	// Time is by the clocks of Kubernetes' components, which write it into their leases.
	Time time.Time
	// Deleted stops before the object's last deletion began. Its Kind is as it is typed for kubectl.
	Deleted kubeobject.Object
}

// IsZero reports whether the target is the end of the log.
func (t Target) IsZero() bool { return t == Target{} }

var beforeDeletion = regexp.MustCompile(`^before ([\w.-]+) (?:([^\s/]+)/)?([^\s/]+) was deleted$`)

// ParseTarget reads REVISION, "before KIND [NAMESPACE/]NAME was deleted", or a time with parseTime.
func ParseTarget(text string, parseTime func(string) (time.Time, bool)) (t Target, ok bool) {
	text = strings.Join(strings.Fields(text), " ")
	if m := beforeDeletion.FindStringSubmatch(text); m != nil {
		return Target{Deleted: kubeobject.Object{Kind: m[1], Namespace: m[2], Name: m[3]}}, true
	}
	if revision, err := strconv.ParseInt(text, 10, 64); err == nil {
		return Target{Revision: revision}, revision > 0
	}
	t.Time, ok = parseTime(text)
	return t, ok && !t.Time.IsZero()
}

// resolveTarget turns a time into the last index, and a deletion into a revision.
func (p *pass) resolveTarget(ctx context.Context) (err error) {
	switch {
	case !p.Until.Time.IsZero():
		p.last, err = p.findTime(ctx)
	case p.Until.Deleted.Name != "":
		p.Until.Revision, err = p.findDeletion(ctx)
	case p.Until.Revision > 0 && p.Until.Revision < p.Base.Revision:
		err = msg.Error{Msg: msg.M("replay.revision-before", "revision", p.Until.Revision, "first", p.Base.Revision)}
	}
	return err
}

// findTime returns the index of the last lease that was renewed by the target's time. Leader election renews one every
// two seconds. One clock may be wrong, so the search ends only when most of the last renewals are later.
func (p *pass) findTime(ctx context.Context) (index uint64, err error) {
	var clock leaseClock
	var first time.Time
	passed := false
	for e, err := range readEntries(ctx, p.log, p.Base.Applied+1, p.last) {
		if err != nil {
			return 0, err
		}
		lease, renewed := findRenewal(e.request)
		if lease == nil {
			continue
		}
		if first.IsZero() {
			first = renewed
		}
		clock.add(lease)
		if passed = len(clock) == comparedLeases && clock.read().After(p.Until.Time); passed {
			break
		}
		if !renewed.After(p.Until.Time) {
			index = e.Index
		}
	}
	switch {
	case first.IsZero():
		return 0, msg.Error{Msg: msg.M("replay.no-times")}
	case index == 0:
		return 0, msg.Error{Msg: msg.M("replay.time-before", "time", msg.Stamp(p.Until.Time), "first", msg.Stamp(first))}
	case !passed && p.last < p.log.End.Index: // The writes after the gap may precede the target too.
		return 0, msg.Error{Msg: msg.M("cmd.until.time-after-gap", "time", msg.Stamp(clock.read()), "index", p.last+1)}
	}
	return index, nil
}

const comparedLeases = 3

// leaseClock tells the time of an entry by the last leases that were renewed. One wrong clock among them does no harm.
type leaseClock [][]byte

func (c *leaseClock) add(lease []byte) { *c = append((*c)[max(0, len(*c)-comparedLeases+1):], lease) }

func (c *leaseClock) read() time.Time { return history.AsOf(*c) }

// findRenewal returns the Kubernetes lease that a request writes, and its time; nil if there is none.
func findRenewal(r *pb.InternalRaftRequest) ([]byte, time.Time) {
	for _, put := range listPuts(r) {
		if !bytes.Contains(put.Key, []byte("/leases/")) {
			continue
		}
		if renewed := history.AsOf([][]byte{put.Value}); !renewed.IsZero() {
			return put.Value, renewed
		}
	}
	return nil, time.Time{}
}

// findDeletion returns the last revision at which the target's object existed before a deletion. Only applying an entry
// tells whether its transaction succeeded, so this takes a pass of its own.
func (p *pass) findDeletion(ctx context.Context) (revision int64, err error) {
	_, err = p.run(ctx, func(s *store, e entry) (stop bool) {
		key, before := findKeyOf(p.Until.Deleted, e.request), s.kv.Rev()
		existed := key != nil && s.hasObject(ctx, key)
		if s.apply(e.request, e.size); existed && !s.hasObject(ctx, key) {
			revision = before
		}
		return false
	})
	switch {
	case err != nil || revision > 0:
	case p.last < p.log.End.Index:
		err = msg.Error{Msg: msg.M("cmd.until.deletion-after-gap", "object", p.Until.Deleted.String(), "index", p.last+1)}
	default:
		err = msg.Error{Msg: msg.M("replay.not-deleted", "object", p.Until.Deleted.String())}
	}
	return revision, err
}

// findKeyOf returns the key of an object, if a request may write or delete it.
func findKeyOf(wanted kubeobject.Object, r *pb.InternalRaftRequest) []byte {
	keys := [][]byte{r.GetPut().GetKey(), r.GetDeleteRange().GetKey()}
	for _, op := range listOps(r.GetTxn()) {
		keys = append(keys, op.GetRequestPut().GetKey(), op.GetRequestDeleteRange().GetKey())
	}
	i := slices.IndexFunc(keys, func(key []byte) bool {
		if !bytes.HasSuffix(key, []byte("/"+wanted.Name)) {
			return false
		}
		registry, _, _ := strings.Cut(string(key[1:]), "/")
		o, ok := kubeobject.Of("/"+registry, string(key))
		// Without a namespace it is kubectl's, as for snapshot get.
		return ok && (o.Namespace == wanted.Namespace || o.Namespace == "default" && wanted.Namespace == "") && o.Is(wanted.Kind)
	})
	if i < 0 {
		return nil
	}
	return keys[i]
}

// hasObject reports whether a key exists, and its deletion has not begun. That of an encrypted object cannot be seen.
func (s *store) hasObject(ctx context.Context, key []byte) bool {
	found, err := s.kv.Range(ctx, key, nil, mvcc.RangeOptions{})
	return err == nil && len(found.KVs) > 0 && !isTerminating(found.KVs[0].Value)
}

func isTerminating(value []byte) bool {
	var object meta.PartialObjectMetadata
	return history.ReadObject(value, &object) && object.DeletionTimestamp != nil
}
