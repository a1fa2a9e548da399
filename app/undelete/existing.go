package undelete

import (
	"context"
	"slices"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/collect"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
)

// MarkExisting divides the objects of a namespace's plan into those that the cluster has now, and the deleted ones.
func (p *Plan) MarkExisting(ctx context.Context, s *session.Session, r Request) error {
	if !r.IsNamespace() {
		return nil
	}
	live, err := s.Source(ctx, session.Live)
	if err != nil {
		return err
	}
	now, err := session.Select(ctx, live, r.Selection())
	if err != nil {
		return err
	}
	p.divideObjects(now)
	return nil
}

func (p *Plan) divideObjects(now etcddb.Selected) {
	current := newStore(now)
	for _, id := range p.Objects {
		if _, exists := current[id]; exists {
			p.Existing = append(p.Existing, id)
		} else {
			p.Deleted = append(p.Deleted, id)
		}
	}
}

// findAbsent returns the deleted objects that do not exist again.
func findAbsent(deleted, now etcddb.Selected) map[kubeobject.Object]bool {
	absent, current := map[kubeobject.Object]bool{}, newStore(now)
	for id := range newStore(deleted) {
		if _, exists := current[id]; !exists {
			absent[id] = true
		}
	}
	return absent
}

// recordDeletions notes which objects were deleted before the namespace, and so perhaps on purpose.
func (p *Plan) recordDeletions(registry, namespace string, d collect.Deletions) {
	deletedAt := map[kubeobject.Object]int64{}
	for key, revision := range d.Revisions {
		if id, ok := kubeobject.Of(registry, key); ok {
			deletedAt[id] = revision
		}
	}
	var last int64
	for _, id := range p.Objects {
		last = max(last, deletedAt[id])
	}
	var revisions []int64
	for id, revision := range deletedAt {
		// Pods and Events are not recovered, but their deletions lie between those of the other objects.
		if revision <= last && (id.Namespace == namespace || slices.Contains(p.Objects, id)) {
			revisions = append(revisions, revision)
		}
	}
	key := registry + "/namespaces/" + namespace
	began := d.Terminating[key]
	if created := d.Created[key]; began == 0 || began < created && created < last { // The last deletion was not the namespace's.
		began = findLastBurst(revisions)
	}
	p.deletedEarlier = map[kubeobject.Object]bool{}
	for id, revision := range deletedAt {
		p.deletedEarlier[id] = revision < began
	}
}

// findLastBurst returns the revision at which the last series of deletions began. It stands in for the start of a
// namespace's deletion where the objects were deleted one by one, or in etcd directly.
func findLastBurst(revisions []int64) int64 {
	const maxGap = 20 // between two deletions of one command, with the writes that come in between
	slices.Sort(revisions)
	for i := len(revisions) - 1; i > 0; i-- {
		if revisions[i]-revisions[i-1] > maxGap {
			return revisions[i]
		}
	}
	return 0
}

// divideDeleted returns the objects of the last deletion, and those that were deleted before it.
func (p Plan) divideDeleted() (last, earlier []kubeobject.Object) {
	for _, id := range p.Deleted {
		if p.deletedEarlier[id] {
			earlier = append(earlier, id)
		} else {
			last = append(last, id)
		}
	}
	return last, earlier
}

// printDeleted names every object of which the user has to decide whether it should come back.
func printDeleted(c output.Console, p Plan) {
	if len(p.deletedEarlier) == 0 { // etcd remembers no deletion.
		printList(c, msg.M("undelete.title.deleted"), listByKind(p.Deleted, len(p.Deleted)))
		return
	}
	last, earlier := p.divideDeleted()
	names := len(last)
	if len(p.Existing) == 0 { // Everything else is among them.
		names = fewNames
	}
	printList(c, msg.M("undelete.title.deleted-last"), listByKind(last, names))
	printList(c, msg.M("undelete.title.deleted-earlier"), listByKind(earlier, len(earlier)))
}
