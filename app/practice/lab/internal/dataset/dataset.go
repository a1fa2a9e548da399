// Package dataset generates the keys of a lab's etcd, which look like those of a Kubernetes cluster.
package dataset

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// Pair is one key with its value.
type Pair struct{ Key, Value string }

// Dataset is what a lab's cluster is filled with, in order.
type Dataset struct {
	Before  []Pair   // written first
	Updates []Pair   // then one by one: a revision each
	Deletes []string // then these are deleted, one by one
	After   []Pair   // written after the snapshot was taken
}

// Sizes of a dataset besides the number of keys.
const (
	maxUpdates        = 300
	maxDeletes        = 60
	KeysAfterSnapshot = 40
)

// kind is one kind of object in a dataset.
type kind struct {
	prefix  string // below /registry
	api     string
	name    string
	share   int  // of a hundred keys
	global  bool // not in a namespace
	payload func(r *rand.Rand) map[string]any
}

var namespaces = []string{
	"default", "kube-system", "kube-public", "kube-node-lease", "nova-system", "nova-monitoring", "nova-ingress",
	"nova-backup", "billing", "orders", "payments", "warehouse",
}

// kinds has no Leases. Their times date the data, so only Kubernetes.BuildLeases writes any.
var kinds = []kind{
	{"pods", "v1", "Pod", 22, false, podPayload},
	{"configmaps", "v1", "ConfigMap", 12, false, textPayload},
	{"secrets", "v1", "Secret", 10, false, secretPayload},
	{"events", "v1", "Event", 24, false, eventPayload},
	{"replicasets", "apps/v1", "ReplicaSet", 8, false, workloadPayload},
	{"deployments", "apps/v1", "Deployment", 5, false, workloadPayload},
	{"serviceaccounts", "v1", "ServiceAccount", 6, false, emptyPayload},
	{"services/specs", "v1", "Service", 4, false, servicePayload},
	{"endpointslices", "discovery.k8s.io/v1", "EndpointSlice", 4, false, servicePayload},
	{"clusterroles", "rbac.authorization.k8s.io/v1", "ClusterRole", 3, true, textPayload},
	{"apiextensions.k8s.io/customresourcedefinitions", "apiextensions.k8s.io/v1", "CustomResourceDefinition", 2, true, bigPayload},
}

// Generate returns that many generated objects, and those that identify k. The same seed gives the same data, apart
// from the latter and from time stamps.
func Generate(keys int, seed uint64, k Kubernetes) Dataset {
	r := rand.New(rand.NewPCG(seed, 0x6e6f7661)) //nolint:gosec // content of a training lab
	var d Dataset
	for i := range keys {
		d.Before = append(d.Before, makePair(r, pickKind(r), i))
	}
	for range min(maxUpdates, keys) {
		i := r.IntN(keys)
		// A label of it changes, so that it stays the object of its key.
		d.Updates = append(d.Updates, Pair{d.Before[i].Key, strings.Replace(d.Before[i].Value, `"pod-template-hash":"`, `"pod-template-hash":"`+makeSuffix(r, 3), 1)})
	}
	for _, i := range r.Perm(keys)[:min(maxDeletes, keys/10)] {
		d.Deletes = append(d.Deletes, d.Before[i].Key)
	}
	for i := range KeysAfterSnapshot {
		d.After = append(d.After, makePair(r, kinds[i%2*3], keys+i))
	}
	d.Before = append(d.Before, k.BuildObjects(namespaces)...) // nothing of them is deleted
	return d
}

// GenerateObjects returns new objects of the kind below /registry/PREFIX, different ones at each call.
func GenerateObjects(prefix string, count int) []Pair {
	r := rand.New(rand.NewPCG(uint64(time.Now().UnixNano()), 0)) //nolint:gosec // content of a training lab
	k := kinds[slices.IndexFunc(kinds, func(k kind) bool { return k.prefix == prefix })]
	all := make([]Pair, count)
	for i := range all {
		all[i] = makePair(r, k, i)
	}
	return all
}

func pickKind(r *rand.Rand) kind {
	n := r.IntN(100)
	for _, k := range kinds {
		if n -= k.share; n < 0 {
			return k
		}
	}
	return kinds[0]
}

func makePair(r *rand.Rand, k kind, i int) Pair {
	ns := namespaces[r.IntN(len(namespaces))]
	name := fmt.Sprintf("%s-%s-%05d", words[r.IntN(len(words))], makeSuffix(r, 5), i)
	meta := map[string]any{
		"name": name, "uid": fmt.Sprintf("%08x-%04x-4%03x-a%03x-%012x", r.Uint32(), r.Uint32N(1<<16), r.Uint32N(1<<12), r.Uint32N(1<<12), r.Uint64N(1<<48)),
		"creationTimestamp": time.Now().Add(-time.Duration(r.IntN(1e7)) * time.Second).UTC().Format(time.RFC3339),
		"labels":            map[string]string{"app.kubernetes.io/name": words[r.IntN(len(words))], "pod-template-hash": makeSuffix(r, 10)},
	}
	key := "/registry/" + k.prefix + "/" + ns + "/" + name
	if k.global {
		key = "/registry/" + k.prefix + "/" + name
	} else {
		meta["namespace"] = ns
	}
	body := map[string]any{"apiVersion": k.api, "kind": k.name, "metadata": meta}
	maps.Copy(body, k.payload(r))
	b, err := json.Marshal(body)
	if err != nil {
		panic("dataset: " + err.Error()) // maps of plain values always marshal
	}
	return Pair{key, string(b)}
}

var words = []string{
	"api", "auth", "billing", "cache", "catalog", "controller", "coredns", "exporter", "frontend", "gateway",
	"ingress", "ledger", "mailer", "metrics", "notifier", "operator", "orders", "payments", "proxy", "queue",
	"registry", "scheduler", "search", "session", "storage", "vault", "warehouse", "worker",
}

const alphabet = "bcdfghjklmnpqrstvwxz2456789" // as Kubernetes' random suffixes

func makeSuffix(r *rand.Rand, n int) string {
	b := make([]byte, n)
	for i := range b {
		b[i] = alphabet[r.IntN(len(alphabet))]
	}
	return string(b)
}

func makeProse(r *rand.Rand, count int) string {
	b := make([]byte, 0, count*8)
	for range count {
		b = append(append(b, words[r.IntN(len(words))]...), ' ')
	}
	return string(b)
}

func emptyPayload(*rand.Rand) map[string]any { return nil }

func textPayload(r *rand.Rand) map[string]any {
	return map[string]any{"data": map[string]string{"config.yaml": makeProse(r, 20+r.IntN(120)), "level": "info"}}
}

func bigPayload(r *rand.Rand) map[string]any {
	return map[string]any{"spec": map[string]any{"group": "nova.example", "schema": makeProse(r, 800+r.IntN(1200))}}
}

// secretPayload returns random bytes, because the snapshot of a real cluster does not compress well either.
func secretPayload(r *rand.Rand) map[string]any {
	b := make([]byte, 200+r.IntN(1500))
	for i := range b {
		b[i] = byte(r.Uint32())
	}
	return map[string]any{"type": "Opaque", "data": map[string]string{"token": base64.StdEncoding.EncodeToString(b)}}
}

func eventPayload(r *rand.Rand) map[string]any {
	return map[string]any{
		"reason": "Scheduled", "type": "Normal", "count": r.IntN(50), "message": makeProse(r, 12),
		"source": map[string]string{"component": "default-scheduler"},
	}
}

func podPayload(r *rand.Rand) map[string]any {
	return map[string]any{
		"spec": map[string]any{
			"nodeName": fmt.Sprintf("worker-%d", 1+r.IntN(9)), "serviceAccountName": "default",
			"containers": []map[string]any{{
				"name": "main", "image": "registry.nova.internal/apps/" + words[r.IntN(len(words))] + ":v1." + fmt.Sprint(r.IntN(40)),
				"args": []string{"--config=/etc/app/config.yaml"}, "env": makeProse(r, 40+r.IntN(60)),
				"resources": map[string]any{"requests": map[string]string{"cpu": "100m", "memory": "128Mi"}},
			}},
		},
		"status": map[string]any{"phase": "Running", "podIP": fmt.Sprintf("10.233.%d.%d", r.IntN(64), 1+r.IntN(250)), "conditions": makeProse(r, 30)},
	}
}

func workloadPayload(r *rand.Rand) map[string]any {
	return map[string]any{"spec": map[string]any{
		"replicas": 1 + r.IntN(5), "template": podPayload(r),
	}, "status": map[string]any{"observedGeneration": r.IntN(100)}}
}

func servicePayload(r *rand.Rand) map[string]any {
	return map[string]any{"spec": map[string]any{
		"clusterIP": fmt.Sprintf("10.233.%d.%d", r.IntN(64), 1+r.IntN(250)), "type": "ClusterIP",
		"ports": []map[string]any{{"name": "http", "port": 80, "targetPort": 8080, "protocol": "TCP"}},
	}}
}
