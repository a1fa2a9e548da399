//go:build e2e && linux

package hosts

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	core "k8s.io/api/core/v1"
)

type object = map[string]any

const (
	operatorGroup = "operator.openshift.io"
	configGroup   = "config.openshift.io"
	etcdSecrets   = "/api/v1/namespaces/openshift-etcd/secrets"
)

func plural(kind string) string            { return strings.ToLower(kind) + "s" }
func collection(group, kind string) string { return "/apis/" + group + "/v1/" + plural(kind) }
func operatorPath(kind string) string      { return collection(operatorGroup, kind) + "/cluster" }

// objects asks whichever API server answers, as through a load balancer.
type objects struct {
	api  *API
	as   string       // whom it impersonates, if anybody
	last atomic.Int64 // the server that answered last
}

var errConflict = errors.New("the object is there, or has changed")

func (c *objects) ask(ctx context.Context, method, path string, body, into any) error {
	sent, err := json.Marshal(body)
	if err != nil {
		return err
	}
	if body == nil {
		sent = nil
	}
	nodes, first := c.api.nodes, int(c.last.Load())
	for i := range nodes {
		n := nodes[(first+i)%len(nodes)]
		var code int
		var said []byte
		if code, said, err = c.send(ctx, n, method, path, sent); err != nil {
			continue
		}
		if code == http.StatusConflict {
			return fmt.Errorf("%s %s: %w", method, path, errConflict)
		}
		if code >= http.StatusBadRequest { // A server that is starting does not know all kinds yet.
			err = fmt.Errorf("status %d: %s", code, tail(said))
			continue
		}
		c.last.Store(int64(n.index))
		if into == nil {
			return nil
		}
		return json.Unmarshal(said, into)
	}
	return fmt.Errorf("%s %s: %w", method, path, err)
}

func (c *objects) send(ctx context.Context, n *node, method, path string, body []byte) (int, []byte, error) {
	ctx, cancel := context.WithTimeout(ctx, 3*time.Second)
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, method, "https://"+n.address+":6443"+path, bytes.NewReader(body))
	if err != nil {
		return 0, nil, fmt.Errorf("asking %s: %w", n.name, err)
	}
	r.Header.Set("Authorization", "Bearer "+adminToken)
	switch {
	case method != http.MethodPatch:
		r.Header.Set("Content-Type", "application/json")
	case strings.HasPrefix(path, "/api/"):
		r.Header.Set("Content-Type", "application/strategic-merge-patch+json")
	default:
		r.Header.Set("Content-Type", "application/merge-patch+json")
	}
	if c.as != "" {
		r.Header.Set("Impersonate-User", c.as)
		r.Header.Set("Impersonate-Group", "system:masters")
	}
	answer, err := c.api.client.Do(r)
	if err != nil {
		return 0, nil, fmt.Errorf("asking %s: %w", n.name, err)
	}
	defer func() { _ = answer.Body.Close() }()
	said, err := io.ReadAll(answer.Body)
	return answer.StatusCode, said, err
}

func (c *objects) get(ctx context.Context, path string, into any) error {
	return c.ask(ctx, http.MethodGet, path, nil, into)
}

func (c *objects) patch(ctx context.Context, path string, body object) error {
	return c.ask(ctx, http.MethodPatch, path, body, nil)
}

// create is content with an object that is there.
func (c *objects) create(ctx context.Context, path string, body any) error {
	if err := c.ask(ctx, http.MethodPost, path, body, nil); !errors.Is(err, errConflict) {
		return err
	}
	return nil
}

type condition struct {
	Type    string `json:"type"`
	Status  string `json:"status"`
	Reason  string `json:"reason,omitempty"`
	Message string `json:"message,omitempty"`
}

func newCondition(kind string, holds bool, reason, message string) condition {
	if holds {
		return condition{kind, "True", reason, message}
	}
	return condition{kind, "False", reason, message}
}

// setConditions writes only what has changed, so that a quiet cluster stays quiet.
func (c *objects) setConditions(ctx context.Context, path string, conditions ...condition) error {
	var now operatorObject
	if err := c.get(ctx, path, &now); err != nil || slices.Equal(now.Status.Conditions, conditions) {
		return err
	}
	return c.patch(ctx, path+"/status", object{"status": object{"conditions": conditions}})
}

// definition is a CRD that takes any fields.
func definition(group, kind string) object {
	names := object{"kind": kind, "plural": plural(kind)}
	if kind == "ClusterOperator" {
		names["shortNames"] = []string{"co"}
	}
	return object{
		"metadata": object{"name": plural(kind) + "." + group},
		"spec": object{"group": group, "scope": "Cluster", "names": names, "versions": []object{{
			"name": "v1", "served": true, "storage": true, "subresources": object{"status": object{}},
			"schema": object{"openAPIV3Schema": object{"type": "object", "x-kubernetes-preserve-unknown-fields": true}},
		}}},
	}
}

// furnishAPI makes the objects that an installed cluster has, and waits for the Nodes.
func (s *OpenShift) furnishAPI(ctx context.Context) (err error) {
	ctx, cancel := context.WithTimeout(ctx, bootTime)
	defer cancel()
	c := &objects{api: s.api()}
	defer c.api.Close()
	create := func(path string, body any) {
		if err == nil { // A new kind is served only after a moment.
			err = until(ctx, func() error { return c.create(ctx, path, body) })
		}
	}
	type custom struct{ group, kind, name string }
	customs := []custom{
		{operatorGroup, "OpenShiftAPIServer", "cluster"}, {operatorGroup, "Authentication", "cluster"},
		{configGroup, "APIServer", "cluster"},
		{configGroup, "Authentication", "cluster"}, // It is what oc finds for whoever leaves the group out.
	}
	namespaces := []string{"openshift-etcd-operator", ovnNamespace}
	for _, p := range operands {
		customs = append(customs, custom{operatorGroup, p.kind, "cluster"}, custom{configGroup, "ClusterOperator", p.name})
		namespaces = append(namespaces, p.namespace())
	}
	for _, o := range customs {
		create("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", definition(o.group, o.kind))
	}
	for _, name := range namespaces {
		create("/api/v1/namespaces", object{"metadata": object{"name": name}})
	}
	for name, pair := range s.installer.firstCerts {
		create(etcdSecrets, tlsSecret(name, pair))
	}
	for _, o := range customs {
		spec := object{}
		if o.group == operatorGroup {
			spec["managementState"] = "Managed"
		}
		create(collection(o.group, o.kind), object{"apiVersion": o.group + "/v1", "kind": o.kind, "metadata": object{"name": o.name}, "spec": spec})
	}
	if err != nil {
		return err
	}
	return on(s.nodes, func(n *node) error {
		return until(ctx, func() error { return c.get(ctx, "/api/v1/nodes/"+n.name, nil) })
	})
}

// pairs are the data of etcd's secrets, by their names.
type pairs map[string]map[string][]byte

func tlsSecret(name string, pair map[string][]byte) object {
	return object{"metadata": object{"name": name}, "type": core.SecretTypeTLS, "data": pair}
}

// missingPairs issues the certificates that some masters lack.
func (mi *masterInstaller) missingPairs(masters []*node, there pairs) (pairs, error) {
	made := pairs{}
	for _, n := range masters {
		for _, use := range []string{"etcd-peer-", "etcd-serving-", "etcd-serving-metrics-"} {
			if there[use+n.name] != nil {
				continue
			}
			cert, key, err := mi.authority.Issue(use+n.name, "localhost", "127.0.0.1", n.address)
			if err != nil {
				return nil, err
			}
			made[use+n.name] = map[string][]byte{"tls.crt": cert, "tls.key": key}
		}
	}
	return made, nil
}
