package auditlog

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/remote"
)

// Schema names the JSON form of a Report.
const Schema = "novatui/who/v1"

// Request is a question to the audit logs.
type Request struct {
	// Object has its kind as it is typed for kubectl. It is zero in a question about any object.
	Object kubeobject.Object
	Topic  Topic
	// Since is zero for all that the files have.
	Since time.Time
	// Snapshot, if set, is read instead of the snapshots on the nodes.
	Snapshot *Snapshot
}

// Report is the answer to a Request.
type Report struct {
	Schema   string            `json:"schema"`
	Topic    Topic             `json:"topic,omitempty"`
	Object   kubeobject.Object `json:"object,omitzero"`
	Since    time.Time         `json:"since,omitzero"`
	Presence Presence          `json:"presence,omitempty"`
	Deletion *Deletion         `json:"deletion,omitempty"`
	// Recreated means that the object was created again after Deletion.
	Recreated bool `json:"recreated,omitempty"`
	// Events has the oldest first.
	Events  []Event      `json:"events"`
	Nodes   []NodeSearch `json:"nodes"`
	Restore *Restore     `json:"restore,omitempty"`

	// flags lead a command to the same cluster.
	flags string
	// unreadSnapshots means that a snapshot that was not read may have the object.
	unreadSnapshots bool
}

// Restore is how to bring a deleted object back.
type Restore struct {
	// Object is the namespace or the owner, if the deletion came through it.
	Object   kubeobject.Object `json:"object"`
	Source   string            `json:"source"`
	Commands []string          `json:"commands"`
}

// Investigate searches the audit logs of all nodes. What cannot be read, etcd included, is reported and is no error.
func Investigate(ctx context.Context, s *session.Session, r Request) (Report, error) {
	report := Report{Schema: Schema, Topic: r.Topic, Since: r.Since, flags: s.Led.Flags()}
	switch {
	case r.Topic != Changes:
		f := newAccessFilter(r)
		if r.Object.Name != "" {
			report.Object = f.target
		}
		report.Nodes, report.Events = searchNodes(ctx, s, f)
	case r.Object.Name == "":
		report.Nodes, report.Events = searchNodes(ctx, s, newPeopleFilter(r.Since))
	default:
		report.investigateObject(ctx, s, r)
	}
	if report.Events == nil {
		report.Events = []Event{}
	}
	if err := ctx.Err(); err != nil {
		return report, fmt.Errorf("searching the audit logs: %w", err)
	}
	return report, nil
}

func (r *Report) investigateObject(ctx context.Context, s *session.Session, request Request) {
	objects, want := &store{session: s}, request.Object
	if request.Snapshot != nil {
		objects.snapshots, objects.listed, objects.partial = []Snapshot{*request.Snapshot}, true, true
	}
	if kind, _, _, ok := kubeobject.FindBuiltIn(want.Kind); ok {
		want.Kind = kind
	}
	lookup, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	// The kind as typed may also mean a custom resource of the same name.
	found, presence := objects.findRecord(lookup, request.Object)
	budget := maxOwners
	target := objects.describeRecord(lookup, want, found, &budget)

	r.Object, r.Presence = target.Object, presence
	r.Nodes, r.Events = searchNodes(ctx, s, newObjectFilter(target, request.Since))
	r.findCause(target)
	r.unreadSnapshots = objects.partial
	if r.isGone() {
		lookup, cancel := context.WithTimeout(ctx, lookupTimeout)
		defer cancel()
		r.Restore = r.planRestore(lookup, objects, found)
	}
}

func (r *Report) findCause(target subject) {
	r.Deletion = target.findDeletion(r.Events)
	if r.Presence == Exists && r.Deletion != nil && !target.isNamedBy(r.Deletion.Event) {
		r.Deletion = nil // it has evidently not reached the object
	}
	if r.Deletion == nil && r.Presence != Absent {
		r.Deletion = target.findEarlierDeletion(r.Events)
		r.Recreated = r.Deletion != nil
	}
}

// isGone reports whether the object is deleted, or may be.
func (r Report) isGone() bool {
	return r.Presence == Absent || r.Presence == PresenceUnknown && r.Deletion != nil && !r.Recreated
}

// planRestore prefers the namespace or the owner that was deleted: without it, the object cannot be created or is
// collected again.
func (r Report) planRestore(ctx context.Context, objects *store, own record) *Restore {
	chosen := own
	if d := r.Deletion; d != nil && slices.Contains([]Via{Namespace, Owner}, d.Via) && d.Event.Object.Name != "" {
		if cause, presence := objects.findRecord(ctx, d.Event.Object); cause.source != "" && presence != Exists {
			chosen = cause
			if d.Via == Namespace && own.source != "" { // a newer source may have the namespace without the object
				chosen.source = own.source
			}
		}
	}
	if chosen.source == "" {
		return nil
	}
	get := formatCommand(r.flags, "snapshot", "get", chosen.source, strings.ToLower(chosen.id.Kind), formatPath(chosen.id))
	restore := &Restore{Object: chosen.id, Source: chosen.source, Commands: []string{get + " | kubectl create -f -"}}
	if chosen.id.Kind == namespaceKind { // its warnings have to be read before it is created
		file := "namespace-" + unsafeInFileName.ReplaceAllString(chosen.id.Name, "-") + ".yaml"
		restore.Commands = []string{"(umask 077; " + get + " > " + file + ")", "kubectl create -f " + file}
	}
	return restore
}

var unsafeInFileName = regexp.MustCompile(`[^a-z0-9-]+`)

func formatPath(id kubeobject.Object) string {
	return strings.TrimPrefix(id.Namespace+"/"+id.Name, "/")
}

func formatCommand(flags string, args ...string) string {
	words := []string{"novatui"}
	for _, arg := range args {
		words = append(words, remote.Quote(remote.OneLine(arg)))
	}
	return strings.TrimSpace(strings.Join(words, " ") + " " + flags)
}

// IsUnreachable reports whether no node could be connected to.
func (r Report) IsUnreachable() bool {
	return !slices.ContainsFunc(r.Nodes, func(n NodeSearch) bool { return n.State != Unreachable })
}
