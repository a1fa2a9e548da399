package replay

import (
	"bytes"
	"context"
	"regexp"
	"strconv"
	"strings"
	"time"

	"go.etcd.io/etcd/server/v3/storage/mvcc"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/data/lineage"
	"github.com/novatui/novatui/etcdops/data/raftlog"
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
		err = lineage.Refusal{Reason: lineage.RevisionBefore, Msg: msg.M("replay.revision-before", "revision", p.Until.Revision, "first", p.Base.Revision)}
	}
	return err
}

// findDeletion returns the last revision at which the target's object existed before a deletion. Only applying an entry
// tells what it deletes, so this takes a pass of its own.
func (p *pass) findDeletion(ctx context.Context) (revision int64, err error) {
	_, err = p.run(ctx, func(s *store, e raftlog.Entry) (stop bool) {
		before := s.kv.Rev()
		if s.apply(e.Request, e.Size); s.kv.Rev() == before {
			return false
		}
		for _, kv := range s.readRevision(before + 1) {
			if isKeyOf(p.Until.Deleted, kv.Key) && s.hasObject(ctx, kv.Key, before) && !s.hasObject(ctx, kv.Key, before+1) {
				revision = before
			}
		}
		return false
	})
	switch {
	case err != nil || revision > 0:
	case p.last < p.log.End.Index:
		err = msg.Error{Msg: msg.M("cmd.until.deletion-after-gap", "object", p.Until.Deleted.String(), "index", p.last+1)}
	default:
		err = lineage.Refusal{Reason: lineage.NotDeleted, Msg: msg.M("replay.not-deleted", "object", p.Until.Deleted.String())}
	}
	return revision, err
}

func isKeyOf(wanted kubeobject.Object, key []byte) bool {
	if !bytes.HasSuffix(key, []byte("/"+wanted.Name)) {
		return false
	}
	registry, _, _ := strings.Cut(string(key[1:]), "/")
	o, ok := kubeobject.Of("/"+registry, string(key))
	// Without a namespace it is kubectl's, as for snapshot get.
	return ok && (o.Namespace == wanted.Namespace || o.Namespace == "default" && wanted.Namespace == "") && o.Is(wanted.Kind)
}

// hasObject reports whether a key exists at a revision, and its deletion has not begun. That of an encrypted object
// cannot be seen.
func (s *store) hasObject(ctx context.Context, key []byte, revision int64) bool {
	found, err := s.kv.Range(ctx, key, nil, mvcc.RangeOptions{Rev: revision})
	return err == nil && len(found.KVs) > 0 && !etcddb.IsTerminating(found.KVs[0].Value)
}
