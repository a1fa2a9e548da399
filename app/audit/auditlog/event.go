// Package auditlog finds out who deleted, changed or read an object, from the API servers' audit logs on the nodes. It is
// the logic of `novatui who`. No request or response body leaves this package.
package auditlog

import (
	"bytes"
	"cmp"
	"encoding/json"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/internal/text/untrusted"
	"github.com/novatui/novatui/remote"
)

// Outcome is how a request ended.
type Outcome string

// The outcomes. At level Metadata, a dry run of a deletion is logged as Succeeded.
const (
	Succeeded  Outcome = "succeeded"
	DryRun     Outcome = "dry-run"
	Refused    Outcome = "refused"
	Failed     Outcome = "failed"
	NoResponse Outcome = "unknown"
)

// Event is a request. Its texts are safe to print.
type Event struct {
	ID   string    `json:"audit_id"`
	Time time.Time `json:"time"`
	Node string    `json:"node"`
	User string    `json:"user"`
	// As is the impersonated user.
	As   string `json:"as,omitempty"`
	Verb string `json:"verb"`
	// Object has no name in a request for a collection.
	Object      kubeobject.Object `json:"object"`
	Subresource string            `json:"subresource,omitempty"`
	Outcome     Outcome           `json:"outcome"`
	Code        int               `json:"code,omitempty"`
	// Path is that of a request which is for no object, such as /metrics.
	Path string `json:"path,omitempty"`
	// SourceIPs ends with the peer's address. Those before it come from headers, which the client can set.
	SourceIPs []string `json:"source_ips,omitempty"`
	UserAgent string   `json:"user_agent,omitempty"`

	labelSelector, fieldSelector string
	// hasBody means that the log has the request's options, so that a dry run would show.
	hasBody bool
}

// loggedEvent is the part of audit.k8s.io/v1 Event that is read.
type loggedEvent struct {
	AuditID          string
	Verb             string
	RequestURI       string
	User             struct{ Username string }
	ImpersonatedUser struct{ Username string }
	SourceIPs        []string
	UserAgent        string
	ObjectRef        struct{ Resource, Namespace, Name, APIGroup, Subresource string }
	ResponseStatus   struct{ Code int }
	RequestObject    requestOptions

	RequestReceivedTimestamp time.Time
}

// requestOptions is all that is kept of a request body.
type requestOptions struct{ logged, dryRun bool }

// UnmarshalJSON accepts any body: that of a JSON patch is an array, and a custom resource can have any field.
func (o *requestOptions) UnmarshalJSON(body []byte) error {
	var options struct {
		Kind          string
		DryRun        []string
		DeleteOptions struct{ DryRun []string }
	}
	o.logged = true
	if bytes.Contains(body, []byte(`"dryRun"`)) && json.Unmarshal(body, &options) == nil {
		o.dryRun = options.Kind == "DeleteOptions" && len(options.DryRun) > 0 || options.Kind == "Eviction" && len(options.DeleteOptions.DryRun) > 0
	}
	return nil
}

const (
	maxText      = 320
	maxSelector  = 2048
	maxSourceIPs = 4
)

func cleanText(s string) string { return remote.OneLine(untrusted.Truncate(s, maxText)) }

// decodeEvent returns the event of a log line; ok is false if the line is cut or is no event.
func decodeEvent(line []byte) (e Event, ok bool) {
	var l loggedEvent
	// A power cut can leave NUL bytes before the next line.
	if json.Unmarshal(bytes.TrimLeft(line, "\x00"), &l) != nil || l.AuditID == "" || l.RequestReceivedTimestamp.IsZero() {
		return Event{}, false
	}
	ref := l.ObjectRef
	e = Event{
		ID: cleanText(l.AuditID), Time: l.RequestReceivedTimestamp, User: cleanText(l.User.Username), As: cleanText(l.ImpersonatedUser.Username),
		Verb: cleanText(l.Verb), Subresource: cleanText(ref.Subresource), Code: l.ResponseStatus.Code, UserAgent: cleanText(l.UserAgent),
		Object: kubeobject.Object{
			Kind: cleanText(kubeobject.KindOfResource(ref.APIGroup, ref.Resource)), Namespace: cleanText(ref.Namespace), Name: cleanText(ref.Name),
		},
	}
	if e.Object.Kind == namespaceKind { // the API server logs a namespace as being in itself
		e.Object.Namespace = ""
	}
	for _, ip := range l.SourceIPs[max(0, len(l.SourceIPs)-maxSourceIPs):] {
		e.SourceIPs = append(e.SourceIPs, cleanText(ip))
	}
	path, rawQuery, _ := strings.Cut(l.RequestURI, "?")
	if ref.Resource == "" {
		e.Path = cleanText(path)
	}
	query, _ := url.ParseQuery(rawQuery) // like the API server, use the pairs that are valid
	e.labelSelector, e.fieldSelector = boundSelector(query.Get("labelSelector")), boundSelector(query.Get("fieldSelector"))
	e.Outcome = findOutcome(e.Code, l.RequestObject.dryRun || query.Has("dryRun"))
	e.hasBody = l.RequestObject.logged
	return e, true
}

// boundSelector replaces a long selector by an invalid one, because a part of it would match other objects.
func boundSelector(selector string) string {
	if len(selector) > maxSelector {
		return "("
	}
	return strings.Clone(selector)
}

func findOutcome(code int, dryRun bool) Outcome {
	switch {
	case code == http.StatusUnauthorized, code == http.StatusForbidden:
		return Refused
	case code >= http.StatusBadRequest && code < http.StatusInternalServerError:
		return Failed
	case dryRun:
		return DryRun
	case code == 0, code >= http.StatusInternalServerError: // a write that timed out may have been committed
		return NoResponse
	}
	return Succeeded
}

const (
	namespaceKind  = "Namespace"
	definitionKind = "CustomResourceDefinition"
)

func (e Event) isEviction() bool { return e.Verb == "create" && e.Subresource == "eviction" }

func (e Event) isCollection() bool { return e.Verb == "deletecollection" }

func (e Event) isDeletion() bool {
	return e.Verb == "delete" && e.Subresource == "" || e.isCollection() || e.isEviction()
}

// isCreation includes server-side apply, which creates with a patch.
func (e Event) isCreation() bool {
	return e.Code == http.StatusCreated && e.Subresource == "" && e.Outcome == Succeeded
}

// mayHaveApplied reports whether the request can have changed anything.
func (e Event) mayHaveApplied() bool { return e.Outcome == Succeeded || e.Outcome == NoResponse }

// isByController reports whether a controller of kube-controller-manager sent the request. The user agent counts
// only where the controllers share one user.
func (e Event) isByController(name string) bool {
	return e.User == "system:serviceaccount:kube-system:"+name ||
		e.User == "system:kube-controller-manager" && strings.HasSuffix(e.UserAgent, "/"+name)
}

func (e Event) isByNamespaceController() bool { return e.isByController("namespace-controller") }

func (e Event) isByGarbageCollector() bool { return e.isByController("generic-garbage-collector") }

func (e Event) isByFlux() bool {
	return strings.HasPrefix(e.User, "system:serviceaccount:") &&
		(strings.HasSuffix(e.User, ":kustomize-controller") || strings.HasSuffix(e.User, ":helm-controller"))
}

// componentPrefixes begin the user names of Kubernetes' components; OpenShift's system:admin is a person.
// audit-search.sh uses them in regular expressions.
var componentPrefixes = []string{
	"system:node:", "system:serviceaccount:", "system:kube-", "system:apiserver",
	"system:k3s-", "system:rke2-", "k3s-cloud-controller-manager", "rke2-cloud-controller-manager",
}

func isComponent(user string) bool {
	return slices.ContainsFunc(componentPrefixes, func(prefix string) bool { return strings.HasPrefix(user, prefix) })
}

func (e Event) isByPerson() bool { return !isComponent(e.User) || e.As != "" && !isComponent(e.As) }

// isChangeByPerson leaves out components, and the reviews that are created but never stored.
func (e Event) isChangeByPerson() bool {
	isReview := strings.HasSuffix(e.Object.Kind, "reviews.authorization.k8s.io") || strings.HasSuffix(e.Object.Kind, "reviews.authentication.k8s.io")
	return e.isByPerson() && !isReview && (e.isDeletion() || !e.Object.Fleeting())
}

func compareEvents(a, b Event) int { return cmp.Or(a.Time.Compare(b.Time), cmp.Compare(a.ID, b.ID)) }
