package auditlog

import (
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/novatui/novatui/etcdops/data/kubeobject"
)

// Via is how a request deleted an object.
type Via string

// The values of Via.
const (
	Direct     Via = "delete"
	Eviction   Via = "eviction"
	Collection Via = "collection"
	Namespace  Via = "namespace"
	Owner      Via = "owner"
	Definition Via = "definition" // of a custom resource
)

// Deletion is the request that deleted an object, or asked to.
type Deletion struct {
	Via Via `json:"via"`
	// Certain is false if the request may not have concerned the object, or its result is not logged.
	Certain bool  `json:"certain"`
	Event   Event `json:"event"`
}

// subject is the object that is asked about, with what etcd or a snapshot knows of it.
type subject struct {
	// Object.Kind is as the user typed it, unless the kind is built in or the object was found.
	kubeobject.Object
	// found means that it exists or existed. decoded means that labels, created and owners are known.
	found, decoded bool
	labels         map[string]string
	created        time.Time
	owners         []subject
}

func (s subject) hasClusterOwner() bool {
	return slices.ContainsFunc(s.owners, func(o subject) bool { return o.Namespace == "" || o.hasClusterOwner() })
}

// isInScope reports whether a request is for the subject's kind and namespace. As for kubectl, no namespace means
// "default" for a kind that has one.
func (s subject) isInScope(e Event) bool {
	return (e.Object.Namespace == s.Namespace || s.Namespace == "" && !s.found && e.Object.Namespace == "default") &&
		(e.Object.Kind == s.Kind || e.Object.Is(s.Kind))
}

func (s subject) isNamedBy(e Event) bool { return e.Object.Name == s.Name && s.isInScope(e) }

func (s subject) isNamespaceOf(e Event) bool {
	return e.Object.Kind == namespaceKind && e.Object.Name == s.Namespace && s.Namespace != ""
}

func (s subject) isDefinedBy(e Event) bool {
	_, _, _, builtIn := kubeobject.FindBuiltIn(s.Kind)
	return e.Object.Kind == definitionKind && !builtIn && kubeobject.Object{Kind: e.Object.Name}.Is(s.Kind)
}

// mayBeOwnedBy guesses by name, as Pod web-5d8f-x2 comes from Deployment web, where the owners are unknown.
func (s subject) mayBeOwnedBy(e Event) bool {
	return e.Object.Namespace == s.Namespace && e.Object.Name != "" && strings.HasPrefix(s.Name, e.Object.Name+"-") &&
		slices.Contains([]string{"Deployment", "ReplicaSet", "StatefulSet", "DaemonSet", "Job", "CronJob", "Service"}, e.Object.Kind)
}

// isConcernedBy reports whether a request changed the subject or can have led to its deletion.
func (s subject) isConcernedBy(e Event) bool {
	switch {
	case s.isNamedBy(e):
		return true
	case !e.isDeletion():
		return false
	case s.matchCollection(e) != no, s.isNamespaceOf(e), s.isDefinedBy(e), !s.decoded && s.mayBeOwnedBy(e):
		return true
	}
	return slices.ContainsFunc(s.owners, func(o subject) bool { return o.isConcernedBy(e) })
}

// matchCollection reports whether the selectors of a deletecollection request cover the subject.
func (s subject) matchCollection(e Event) match {
	if !e.isCollection() || !s.isInScope(e) {
		return no
	}
	m := yes
	if selector, err := labels.Parse(e.labelSelector); err != nil || !selector.Empty() && !s.decoded {
		m = maybe
	} else if !selector.Matches(labels.Set(s.labels)) {
		return no
	}
	selector, err := fields.ParseSelector(e.fieldSelector)
	if err != nil {
		return maybe
	}
	known := map[string]string{"metadata.name": s.Name, "metadata.namespace": e.Object.Namespace}
	for _, r := range selector.Requirements() {
		if value, ok := known[r.Field]; !ok {
			m = maybe
		} else if (value == r.Value) == (r.Operator == "!=") {
			return no
		}
	}
	return m
}

func findLast(events []Event, matches func(Event) bool) (Event, bool) {
	for _, e := range slices.Backward(events) {
		if matches(e) {
			return e, true
		}
	}
	return Event{}, false
}

func newDeletion(via Via, e Event, certain bool) *Deletion {
	return &Deletion{Via: via, Event: e, Certain: certain && e.Outcome == Succeeded}
}

// findDeletion returns the request behind the subject's deletion, or nil. The events are oldest first.
func (s subject) findDeletion(events []Event) *Deletion {
	// What happened before its creation concerns an earlier object of that name.
	born := s.created
	if e, ok := findLast(events, func(e Event) bool { return s.isNamedBy(e) && e.isCreation() }); ok && e.Time.After(born) {
		born = e.Time
	}
	s.found = s.found || slices.ContainsFunc(events, func(e Event) bool { return s.isNamedBy(e) && e.Outcome == Succeeded })
	events = slices.DeleteFunc(slices.Clone(events), func(e Event) bool { return !e.isDeletion() || !e.mayHaveApplied() || e.Time.Before(born) })

	// The last one counts: it found the object, so earlier ones may have been dry runs.
	if e, ok := findLast(events, func(e Event) bool { return s.isNamedBy(e) && !e.followsAnotherDeletion() }); ok {
		return s.weighNamedDeletion(e, events)
	}
	own, hasOwn := findLast(events, s.isNamedBy)
	if slices.ContainsFunc(events, func(e Event) bool { return s.isNamedBy(e) && e.isByGarbageCollector() }) {
		if d := s.findOwnerDeletion(events, own.Time); d != nil {
			return d
		}
	}
	if d := s.findBulkDeletion(events); d != nil && (!hasOwn || d.Event.Time.Before(own.Time)) {
		return d
	}
	if hasOwn {
		return newDeletion(Direct, own, true)
	}
	return nil
}

// followsAnotherDeletion reports whether a request is by a kubelet, which only completes the deletion of a pod, or by a
// controller that acts on another deletion.
func (e Event) followsAnotherDeletion() bool {
	return strings.HasPrefix(e.User, "system:node:") || e.isByGarbageCollector() || e.isByNamespaceController()
}

// weighNamedDeletion doubts a request that may have been a dry run, if a later one would have deleted the subject too.
func (s subject) weighNamedDeletion(e Event, deletions []Event) *Deletion {
	certain := e.hasBody || !slices.ContainsFunc(deletions, func(later Event) bool {
		return later.Time.After(e.Time) && s.matchCollection(later) != no
	})
	if e.isEviction() {
		return newDeletion(Eviction, e, certain)
	}
	return newDeletion(Direct, e, certain)
}

// findOwnerDeletion returns the deletion that made the garbage collector delete the subject at a time.
func (s subject) findOwnerDeletion(events []Event, at time.Time) *Deletion {
	// The clocks of two API servers differ.
	const skew = 5 * time.Second
	events = slices.DeleteFunc(slices.Clone(events), func(e Event) bool { return e.Time.After(at.Add(skew)) })
	var last *Deletion
	for _, owner := range s.owners { // it is collected when its last owner is gone
		if d := owner.findDeletion(events); d != nil && (last == nil || d.Event.Time.After(last.Event.Time)) {
			last = d
		}
	}
	if last != nil && last.Via != Namespace {
		last.Via = Owner
	}
	if e, ok := findLast(events, func(e Event) bool { return s.mayBeOwnedBy(e) && !e.isByGarbageCollector() }); ok && !s.decoded {
		return newDeletion(Owner, e, false)
	}
	return last
}

// findBulkDeletion returns the first request that covers the subject without naming it. Such a request succeeds
// whether or not the object exists, so later ones say nothing.
func (s subject) findBulkDeletion(events []Event) *Deletion {
	var possible *Deletion
	for i, e := range events {
		switch m := s.matchCollection(e); {
		case m != no && e.isByNamespaceController():
			if cause, ok := findLast(events[:i], s.isNamespaceOf); ok {
				return newDeletion(Namespace, cause, s.found && possible == nil)
			}
			return newDeletion(Collection, e, s.found && possible == nil)
		case m == yes:
			return newDeletion(Collection, e, s.found && possible == nil)
		case s.isDefinedBy(e):
			return newDeletion(Definition, e, s.found && possible == nil)
		case m == maybe && possible == nil:
			possible = newDeletion(Collection, e, false)
		}
	}
	// Without the controller's request, it may have been a dry run.
	if cause, ok := findLast(events, s.isNamespaceOf); ok {
		return newDeletion(Namespace, cause, false)
	}
	return possible
}

// findEarlierDeletion returns the deletion before the subject's last creation, or nil.
func (s subject) findEarlierDeletion(events []Event) *Deletion {
	created, ok := findLast(events, func(e Event) bool { return s.isNamedBy(e) && e.isCreation() })
	if !ok {
		return nil
	}
	// Nothing is known about the earlier object.
	earlier := subject{Object: s.Object}
	return earlier.findDeletion(slices.DeleteFunc(slices.Clone(events), func(e Event) bool { return !e.Time.Before(created.Time) }))
}
