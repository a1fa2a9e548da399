package auditlog

import (
	"cmp"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
)

const (
	maxPeople = 10
	// maxExamples is how many objects are named for each person.
	maxExamples = 3
)

// person sums up the requests of one user.
type person struct {
	last                Event
	requests, deletions int
	// objects has the most recent first.
	objects []string
}

// groupByPerson returns the users whose requests had an outcome, the most active first. events has the oldest first.
func groupByPerson(events []Event, outcome Outcome) []person {
	type identity struct{ user, as string }
	var people []person
	index := map[identity]int{}
	for _, e := range slices.Backward(events) {
		if e.Outcome != outcome {
			continue
		}
		at, known := index[identity{e.User, e.As}]
		if !known {
			at, people = len(people), append(people, person{last: e})
			index[identity{e.User, e.As}] = at
		}
		p := &people[at]
		p.requests++
		if e.isDeletion() {
			p.deletions++
		}
		// One more than is shown tells that there are others.
		if object := e.formatObject(); len(p.objects) <= maxExamples && !slices.Contains(p.objects, object) {
			p.objects = append(p.objects, object)
		}
	}
	slices.SortStableFunc(people, func(a, b person) int { return cmp.Compare(b.requests, a.requests) })
	return people
}

// describePeople returns a line for each user who changed, read or was refused something.
func (r Report) describePeople() []msg.Msg {
	outcome := Succeeded
	if r.Topic == Refusals {
		outcome = Refused
	}
	people := groupByPerson(r.Events, outcome)
	var lines []msg.Msg
	for _, p := range people[:min(len(people), maxPeople)] {
		user, last := p.last.formatUser(), msg.Stamp(p.last.Time)
		objects, more := p.objects[:min(len(p.objects), maxExamples)], len(p.objects) > maxExamples
		line := msg.M("who.person", "user", user, "n", p.requests, "deletions", p.deletions, "last", last, "objects", objects, "more", more)
		if r.Topic != Changes {
			line = msg.M("who.access.user", "user", user, "reads", r.Topic == Reads, "count", p.requests, "last", last, "objects", objects, "more", more)
		}
		lines = append(lines, line)
	}
	if len(people) > maxPeople {
		lines = append(lines, msg.M("who.more-people", "count", len(people)-maxPeople))
	}
	return lines
}

// SummarizeLoss divides the changes by people into those that a snapshot lacks and those that it may have. Each part
// is empty or begins with a heading. The snapshot was taken between r.Since and written, which is zero if unknown.
// Revisions would be exact, but an audit log has them only at level RequestResponse.
func (r Report) SummarizeLoss(written time.Time) (lost, uncertain []msg.Msg) {
	early, late := r, r
	late.Since, late.Events = time.Time{}, nil
	if !written.IsZero() && !written.Before(r.Since) { // A file that is older than its content was dated by a wrong clock.
		late.Since = written.Truncate(time.Second).Add(time.Second) // Some file systems keep whole seconds.
		if at := slices.IndexFunc(r.Events, func(e Event) bool { return !e.Time.Before(late.Since) }); at >= 0 {
			early.Events, late.Events = r.Events[:at], r.Events[at:]
		}
	}
	people := early.describePeople()
	if len(people) == 0 {
		return r.Summarize(), nil
	}
	if len(late.describePeople()) > 0 {
		lost = late.Summarize()
	}
	return lost, append([]msg.Msg{msg.M("ui.plan.who.uncertain", "from", msg.Stamp(r.Since), "to", msg.Stamp(late.Since))}, people...)
}
