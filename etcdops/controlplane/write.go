package controlplane

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strings"
)

// The objects that are created with server-side dry run, which passes authorization, admission and validation, and
// stores nothing. The pod meets the restricted Pod Security Standard, and a quota's demand for limits.
const (
	dryRun       = "?dryRun=All&fieldManager=novatui"
	testMetadata = `"metadata":{"generateName":"novatui-dry-run-","labels":{"app":"novatui-dry-run"}}`
	testPodSpec  = `"spec":{"securityContext":{"runAsNonRoot":true,"seccompProfile":{"type":"RuntimeDefault"}},"containers":[{"name":"pause",` +
		`"image":"pause:3.10","resources":{"limits":{"cpu":"100m","memory":"64Mi"}},` +
		`"securityContext":{"allowPrivilegeEscalation":false,"capabilities":{"drop":["ALL"]}}}]}`
	testConfigMap  = `{"apiVersion":"v1","kind":"ConfigMap",` + testMetadata + `}`
	testPod        = `{"apiVersion":"v1","kind":"Pod",` + testMetadata + `,` + testPodSpec + `}`
	testDeployment = `{"apiVersion":"apps/v1","kind":"Deployment",` + testMetadata +
		`,"spec":{"selector":{"matchLabels":{"app":"novatui-dry-run"}},"template":{` + testMetadata + `,` + testPodSpec + `}}}`
)

// Object names an object in the API, as kubectl takes it.
type Object struct {
	Resource  string `json:"resource"`
	Namespace string `json:"namespace,omitempty"`
	Name      string `json:"name"`
}

// DryRun is the outcome of creating an object with server-side dry run. It is zero if that was not tried.
type DryRun struct {
	Kind  string `json:"kind"`
	Reply Reply  `json:"reply"`
	// Local is only in the bundles and plans of earlier versions.
	Local bool `json:"local,omitempty"`
	// Refuser is the configuration of a webhook that cannot be called, if it was found.
	Refuser Object `json:"refuser,omitzero"`
}

// Passed reports whether the API server would have created the object.
func (d DryRun) Passed() bool { return d.Reply.Status == http.StatusCreated }

// Refused reports whether the API server answered that it will not create the object. A server that is too busy, or
// has not set up the namespace yet, or has a webhook that takes no dry run, has decided nothing.
func (d DryRun) Refused() bool {
	undecided := []int{http.StatusUnauthorized, http.StatusNotFound, http.StatusTooManyRequests, http.StatusServiceUnavailable, http.StatusGatewayTimeout}
	return d.Reply.Status >= http.StatusBadRequest && !slices.Contains(undecided, d.Reply.Status) &&
		!strings.Contains(d.Reply.Text, "does not support dry run")
}

// TimedOut reports whether the request got no decision in time.
func (d DryRun) TimedOut() bool {
	return d.Reply.Failure == FailureTimeout || d.Reply.Status == http.StatusGatewayTimeout
}

// apiClient sends requests to one API server.
type apiClient struct {
	transport *http.Transport
	server    string
}

// tryWrites creates a ConfigMap, and then what a deploy does, up to the first object that fails. It goes on after a policy's
// denial, which is no fault and could hide a dead webhook for the next kind.
func (c apiClient) tryWrites(ctx context.Context) (write, deploy DryRun) {
	write = c.tryCreate(ctx, "ConfigMap", "/api/v1/namespaces/default/configmaps", testConfigMap)
	if !write.Passed() && !write.DeniedByPolicy() {
		return write, DryRun{}
	}
	deploy = c.tryCreate(ctx, "Deployment", "/apis/apps/v1/namespaces/default/deployments", testDeployment)
	if !deploy.Passed() && !deploy.DeniedByPolicy() {
		return write, deploy
	}
	// A Pod that passes does not make up for a denied Deployment.
	if pod := c.tryCreate(ctx, "Pod", "/api/v1/namespaces/default/pods", testPod); deploy.Passed() || pod.WebhookFails() {
		return write, pod
	}
	return write, deploy
}

func (c apiClient) tryCreate(ctx context.Context, kind, collection, object string) DryRun {
	d := DryRun{Kind: kind, Reply: send(ctx, c.transport, http.MethodPost, c.server+collection+dryRun, object)}
	if d.WebhookFails() {
		d.Refuser = c.findRefuser(ctx, d.Reply.Text)
	}
	return d
}

// webhookRefusal is how the admission plugin names a webhook that fails (k8s.io/apiserver, pkg/admission/plugin).
var webhookRefusal = regexp.MustCompile(`failed calling webhook "([\w.-]+)"`)

func (c apiClient) findRefuser(ctx context.Context, refusal string) Object {
	found := webhookRefusal.FindStringSubmatch(refusal)
	if found == nil {
		return Object{}
	}
	// A refusal names the webhook, and not the configuration that registers it. Mutating webhooks are called first.
	for _, resource := range []string{"mutatingwebhookconfiguration", "validatingwebhookconfiguration"} {
		if names := c.listConfigurations(ctx, resource, found[1]); len(names) == 1 {
			return Object{Resource: resource, Name: clip(names[0])}
		} else if len(names) > 1 {
			break
		}
	}
	return Object{}
}

// listConfigurations returns the names of the configurations that have a webhook of that name.
func (c apiClient) listConfigurations(ctx context.Context, resource, webhook string) []string {
	const maxList = 8 << 20
	request, err := newRequest(ctx, http.MethodGet, c.server+"/apis/admissionregistration.k8s.io/v1/"+resource+"s", "")
	if err != nil {
		return nil
	}
	response, err := c.transport.RoundTrip(request)
	if err != nil {
		return nil
	}
	defer response.Body.Close()
	type named struct{ Name string }
	var list struct {
		Items []struct {
			Metadata named
			Webhooks []named
		}
	}
	if json.NewDecoder(io.LimitReader(response.Body, maxList)).Decode(&list) != nil {
		return nil
	}
	var names []string
	for _, item := range list.Items {
		if slices.Contains(item.Webhooks, named{webhook}) {
			names = append(names, item.Metadata.Name)
		}
	}
	return names
}

// WebhookFails reports whether the refusal is that of a webhook that could not be called, which nobody intends.
func (d DryRun) WebhookFails() bool {
	return d.Refused() && strings.Contains(d.Reply.Text, "failed calling webhook")
}

// Forbidden reports whether the authorizer refused the user.
func (d DryRun) Forbidden() bool {
	return d.Reply.Status == http.StatusForbidden && strings.Contains(d.Reply.Text, "cannot create resource")
}

// policyDenial is how a webhook, an admission policy and a quota word their decision (k8s.io/apiserver, pkg/admission/plugin).
var policyDenial = regexp.MustCompile(`denied (?:the )?request|(?:exceeded|failed|status unknown for) quota`)

// DeniedByPolicy reports whether one of those has decided against the object. It may well admit the cluster's own objects.
func (d DryRun) DeniedByPolicy() bool {
	return d.Refused() && policyDenial.MatchString(d.Reply.Text) && !strings.Contains(d.Reply.Text, "denied request: failed to configure")
}
