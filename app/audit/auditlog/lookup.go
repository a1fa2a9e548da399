package auditlog

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/data/objects"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text/nodepath"
)

// Presence says whether etcd has an object now.
type Presence string

// The values of Presence.
const (
	Exists          Presence = "exists"
	Terminating     Presence = "terminating"
	Absent          Presence = "absent"
	PresenceUnknown Presence = "unknown"
)

// Snapshot is a file that may have the object.
type Snapshot struct {
	// Name is as `snapshot get` takes it.
	Name   string
	Source session.Source
}

const (
	// maxSnapshots bounds the files that are read for one object.
	maxSnapshots = 5
	// maxOwners bounds the owners that are looked up for one object, since references can form a cycle.
	maxOwners     = 6
	lookupTimeout = 2 * time.Minute
)

// store finds objects in etcd, in its recent history and in snapshots. None of them is required.
type store struct {
	session *session.Session
	// snapshots has the newest first. listed means that it was filled, and partial that some could not be read.
	snapshots       []Snapshot
	listed, partial bool
	deleted         map[string][]byte
}

// record is an object as a source has it.
type record struct {
	id    kubeobject.Object
	value []byte
	// source is as `snapshot get` takes it; empty if the object was not found.
	source string
}

// pickRecord chooses as `snapshot get` does: a built-in kind before a custom one, and "default" without a namespace.
func pickRecord(source, registry string, values map[string][]byte, want kubeobject.Object) record {
	var best record
	for _, key := range slices.Sorted(maps.Keys(values)) {
		id, ok := kubeobject.Of(registry, key)
		if ok && id.Name == want.Name && (id.Namespace == want.Namespace || want.Namespace == "" && id.Namespace == "default") &&
			id.Is(want.Kind) && (best.source == "" || kubeobject.Compare(id, best.id) < 0) {
			best = record{id, values[key], source}
		}
	}
	return best
}

func selectByName(ctx context.Context, from session.Source, name string) (etcddb.Selected, error) {
	return session.Select(ctx, from, etcddb.Selection{Suffixes: []string{"/" + name}})
}

// isLiveCurrent reports whether etcd has a quorum. A member without it responds too, with data that may be stale.
func (s *store) isLiveCurrent(ctx context.Context) bool {
	facts, err := s.session.LastFacts(ctx)
	return err == nil && slices.ContainsFunc(facts.Nodes, func(n nodeops.NodeFacts) bool { return n.Endpoint.Healthy })
}

func (s *store) findInEtcd(ctx context.Context, want kubeobject.Object) (record, Presence) {
	live, err := s.session.Source(ctx, session.Live)
	if err != nil || !s.isLiveCurrent(ctx) {
		return record{}, PresenceUnknown
	}
	selected, err := selectByName(ctx, live, want.Name)
	if err != nil {
		return record{}, PresenceUnknown
	}
	if r := pickRecord(session.Live, selected.Registry, selected.Values, want); r.source != "" {
		if o, err := objects.Decode(r.value); err == nil && o.GetDeletionTimestamp() != nil {
			return r, Terminating
		}
		return r, Exists
	}
	if s.deleted == nil {
		deletions, _ := s.session.ListDeletions(ctx, selected.Registry+"/") // the snapshots remain
		s.deleted = deletions.Values
	}
	return pickRecord(session.Live, selected.Registry, s.deleted, want), Absent
}

// listSnapshots leaves out the files that another user could have written: they are never chosen automatically.
func (s *store) listSnapshots(ctx context.Context) []Snapshot {
	if s.listed {
		return s.snapshots
	}
	facts, err := s.session.Copies(ctx)
	s.listed, s.partial = true, err != nil || len(facts.Copies.Unseen) > 0
	type content struct{ revision, keys int64 }
	seen := map[content]bool{}
	for _, c := range facts.Copies.List {
		if c.Kind != etcddb.Snapshot || seen[content{c.Revision, c.Keys}] {
			continue
		}
		name := nodepath.Join(c.Node, c.Path)
		from, err := s.session.Source(ctx, name)
		if err != nil || c.Condition != etcddb.Whole || c.Doubt != (etcddb.Doubt{}) || len(s.snapshots) == maxSnapshots {
			s.partial = true
			continue
		}
		seen[content{c.Revision, c.Keys}] = true
		s.snapshots = append(s.snapshots, Snapshot{name, from})
	}
	return s.snapshots
}

// findRecord returns the newest state of an object, and whether etcd has it now.
func (s *store) findRecord(ctx context.Context, want kubeobject.Object) (record, Presence) {
	r, presence := s.findInEtcd(ctx, want)
	if r.source != "" {
		return r, presence
	}
	for _, snapshot := range s.listSnapshots(ctx) {
		selected, err := selectByName(ctx, snapshot.Source, want.Name)
		s.partial = s.partial || err != nil
		if r = pickRecord(snapshot.Name, selected.Registry, selected.Values, want); r.source != "" {
			break
		}
	}
	return r, presence
}

// describeRecord returns the subject of a record with its owners, of which it looks up at most *budget.
func (s *store) describeRecord(ctx context.Context, want kubeobject.Object, r record, budget *int) subject {
	if r.source == "" {
		return subject{Object: want}
	}
	o, err := objects.Decode(r.value)
	if err != nil { // encrypted, for example
		return subject{Object: r.id, found: true}
	}
	found := subject{Object: r.id, found: true, decoded: true, labels: o.GetLabels(), created: o.GetCreationTimestamp().Time}
	for _, ref := range o.GetOwnerReferences() {
		if *budget--; *budget < 0 {
			break
		}
		id := kubeobject.Object{Kind: ref.Kind, Namespace: r.id.Namespace, Name: ref.Name}
		if group, _, ok := strings.Cut(ref.APIVersion, "/"); ok {
			id.Kind += "." + group
		}
		owner, _ := s.findRecord(ctx, id)
		if owner.source == "" && id.Namespace != "" { // a reference does not say whether its kind has namespaces
			owner, _ = s.findRecord(ctx, kubeobject.Object{Kind: id.Kind, Name: id.Name})
		}
		described := s.describeRecord(ctx, id, owner, budget)
		// An owner that was created later is another object of that name.
		if described.found = true; described.created.After(found.created) {
			described.created = time.Time{}
		}
		found.owners = append(found.owners, described)
	}
	return found
}
