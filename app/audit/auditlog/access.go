package auditlog

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
)

// Topic is the kind of requests that a search is for.
type Topic string

// The topics.
const (
	Changes  Topic = ""
	Reads    Topic = "reads"
	Refusals Topic = "refused"
)

var (
	readVerbs  = []string{"get", "list", "watch"}
	writeVerbs = []string{"create", "update", "patch", "delete", "deletecollection"}
)

func (t Topic) listVerbs() []string {
	switch t {
	case Changes:
		return writeVerbs
	case Reads:
		return readVerbs
	default:
		return slices.Concat(readVerbs, writeVerbs)
	}
}

func (t Topic) includes(e Event) bool {
	if t == Refusals {
		return e.Outcome == Refused
	}
	return e.Object.Kind != "" && slices.Contains(t.listVerbs(), e.Verb)
}

// newAccessFilter selects reads or refusals. Without an object, the reads are those of Secrets by people: components
// read Secrets all the time.
func newAccessFilter(r Request) filter {
	f := filter{topic: r.Topic, target: r.Object, since: r.Since, keep: func(Event) bool { return true }}
	if r.Topic == Refusals {
		f.second = []string{`"code":401`, `"code":403`}
	} else {
		for _, verb := range readVerbs {
			f.second = append(f.second, formatField("verb", verb))
		}
	}
	if r.Topic == Reads && r.Object.Name == "" {
		f.target.Kind, f.ignoredUsers = "Secret", componentPrefixes
		f.keep = func(e Event) bool { return e.Object.Kind == "Secret" && e.isByPerson() }
	}
	if kind, _, resource, builtIn := kubeobject.FindBuiltIn(f.target.Kind); builtIn {
		f.target.Kind, f.first = kind, []string{formatField("resource", resource)}
	}
	if r.Object.Name != "" {
		f.keep = subject{Object: f.target}.mayBeReachedBy
	}
	return f
}

// mayBeReachedBy reports whether a request names the subject, or is for a collection that can have contained it. Label
// selectors do not count, because the labels of that moment are unknown.
func (s subject) mayBeReachedBy(e Event) bool {
	if e.Object.Namespace == "" { // all namespaces
		e.Object.Namespace = s.Namespace
	}
	return s.isNamedBy(e) || e.Object.Name == "" && e.Verb != "create" && s.isInScope(e)
}

// summarizeAccess returns a heading, and a line for each user.
func (r Report) summarizeAccess() []msg.Msg {
	object := ""
	if r.Object.Name != "" {
		object = cleanText(r.Object.String())
	}
	heading := msg.M("who.access", "reads", r.Topic == Reads, "object", object, "since", msg.Stamp(r.Since), "count", len(r.Events))
	return append([]msg.Msg{heading}, r.describePeople()...)
}
