package monitor

import (
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// maxEvents bounds the deletions that are kept, and likewise the other events.
const maxEvents = 200

// EventType is what an event is about.
type EventType string

// The types of events.
const (
	EventLeader   EventType = "leader"
	EventMember   EventType = "member"
	EventAlarm    EventType = "alarm"
	EventDeletion EventType = "deletion"
	EventLog      EventType = "log"
)

// Event is a change that was observed.
type Event struct {
	At   time.Time
	Type EventType
	Text msg.Msg
	Bad  bool
	// Deleted is the object of an EventDeletion.
	Deleted kubeobject.Object
}

// IsDeletion reports whether the event has a deleted object.
func (e Event) IsDeletion() bool { return e.Type == EventDeletion }

// Events returns the observed changes, newest first.
func (m *Monitor) Events() []Event {
	all := slices.Concat(m.events, m.deletions)
	slices.Reverse(all)
	slices.SortStableFunc(all, func(a, b Event) int { return b.At.Compare(a.At) })
	return all
}

func (m *Monitor) addEvent(e Event) { m.events = appendBounded(m.events, maxEvents, e) }

// IsRoutine reports whether controllers delete objects of this kind all the time.
func IsRoutine(id kubeobject.Object) bool {
	return slices.Contains([]string{"Pod", "ReplicaSet", "Job", "Endpoints", "EndpointSlice", "ControllerRevision",
		"CertificateSigningRequest", "IPAddress", "ciliumendpoints.cilium.io", "ciliumidentities.cilium.io", "ipamhandles.crd.projectcalico.org"}, id.Kind)
}

// RecordDeletions takes objects whose deletion was seen at the given time.
func (m *Monitor) RecordDeletions(at time.Time, deleted []kubeobject.Object) {
	var events []Event
	for _, id := range deleted {
		if !IsRoutine(id) {
			events = append(events, Event{At: at, Type: EventDeletion, Text: msg.M("ui.dash.event.deleted", "object", id.String()), Deleted: id})
		}
	}
	m.deletions = appendBounded(m.deletions, maxEvents, events...)
}

func (m *Monitor) recordChanges(node string, at time.Time, before, now nodeops.EndpointFacts) {
	switch {
	case now.Healthy && !before.Healthy:
		m.addEvent(Event{At: at, Type: EventMember, Text: msg.M("ui.dash.event.healthy", "node", node)})
	case !now.Answers && before.Answers:
		m.addEvent(Event{At: at, Type: EventMember, Text: msg.M("ui.dash.event.no-response", "node", node), Bad: true})
	case !now.Healthy && before.Healthy:
		m.addEvent(Event{At: at, Type: EventMember, Text: msg.M("ui.dash.event.unhealthy", "node", node), Bad: true})
	}
	if !before.Answers || !now.Answers {
		return
	}
	for _, alarm := range now.Alarms {
		if !slices.Contains(before.Alarms, alarm) {
			m.addEvent(Event{At: at, Type: EventAlarm, Text: msg.M("ui.dash.event.alarm", "node", node, "alarm", alarm), Bad: true})
		}
	}
	for _, alarm := range before.Alarms {
		if !slices.Contains(now.Alarms, alarm) {
			m.addEvent(Event{At: at, Type: EventAlarm, Text: msg.M("ui.dash.event.disarmed", "node", node, "alarm", alarm)})
		}
	}
}
