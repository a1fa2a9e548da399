//go:build e2e && linux

package e2e_test

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/yaml"

	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/data/objects"
	"github.com/novatui/novatui/test/hosts"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// shopManifest is a namespace as people have it, with a custom resource in it.
const shopManifest = `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {plural: widgets, singular: widget, kind: Widget}
  versions:
  - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
---
apiVersion: v1
kind: Namespace
metadata: {name: shop, labels: {team: sales}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: shop}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: web, image: example.com/web:1, ports: [{containerPort: 80}]}]}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: prices, namespace: shop}
data: {tea: "3"}
---
apiVersion: v1
kind: Secret
metadata: {name: card, namespace: shop}
data: {number: NDExMQ==}
---
apiVersion: v1
kind: Service
metadata: {name: till, namespace: shop}
spec: {selector: {app: web}, ports: [{port: 80}]}
---
apiVersion: example.com/v1
kind: Widget
metadata: {name: first, namespace: shop}
spec: {colour: red, sizes: [1, 2]}
`

// TestObjectsInSnapshots: what novatui says of the objects in snapshots is what Kubernetes said at those moments,
// and a namespace that somebody has deleted comes back without a restore.
func TestObjectsInSnapshots(t *testing.T) {
	labtest.OnlyFull(t)
	besideOthers(t)
	h := start(t, hosts.Options{Kubeadm: true, Versions: []string{etcd36}})
	k := &kubernetes{t: t, api: h.API()}
	defer k.api.Close()
	k.apply(shopManifest)
	before := k.namespace("shop")
	if len(before) < 5 {
		t.Fatalf("only these were made: %v", before)
	}
	const snapshot = "/root/objects.db"
	first, second := h.Nodes()[0]+":"+snapshot, h.Nodes()[1]+":"+snapshot
	save := func(node string) (revision int64) {
		t.Helper()
		if err := h.SaveSnapshot(t.Context(), node, snapshot); err != nil {
			t.Fatal(err)
		}
		var shown struct{ Revision int64 }
		ask(t, h, &shown, "snapshot", "show", node+":"+snapshot, "-o", "json")
		return shown.Revision
	}
	from := save(h.Nodes()[0])
	k.deleteNamespace("shop")
	k.apply("{apiVersion: v1, kind: ConfigMap, metadata: {name: later, namespace: default}}")
	to := save(h.Nodes()[1])

	var said objects.Difference
	ask(t, h, &said, "snapshot", "diff", first, second, "-o", "json")
	if want := difference(k.at(from), k.at(to)); !reflect.DeepEqual(said, want) {
		t.Errorf("novatui says\n%+v\nand Kubernetes\n%+v", said, want)
	} else if len(said.Removed) <= len(before) { // the namespace itself too
		t.Errorf("of %d objects in the namespace %d are gone", len(before), len(said.Removed))
	}

	if now := k.namespace("shop"); len(now) > 0 {
		t.Fatalf("still there: %v", slices.Collect(maps.Keys(now)))
	}
	live, stored := h.Novatui(t.Context(), nil, "snapshot", "get", "live", "namespace", "shop"), h.Novatui(t.Context(), nil, "snapshot", "get", first, "ns", "shop")
	if live.Exit != 0 || string(live.Stdout) != string(stored.Stdout) {
		t.Fatalf("live, it gets\n%s%s\nand from the snapshot\n%s%s", live.Stdout, live.Stderr, stored.Stdout, stored.Stderr)
	}
	k.apply(string(live.Stdout))
	if after := k.namespace("shop"); !reflect.DeepEqual(after, before) {
		t.Errorf("came back as\n%v\nand was\n%v", after, before)
	}
}

// ask runs novatui, and reads its answer.
func ask(t *testing.T, h *hosts.Hosts, into any, args ...string) {
	t.Helper()
	a := h.Novatui(t.Context(), nil, args...)
	if err := json.Unmarshal(a.Stdout, into); err != nil || a.Exit != 0 {
		t.Fatalf("%v: %d, %v\n%s", args, a.Exit, err, a.Stderr)
	}
}

// difference is what changed between two moments, by the resourceVersion of each object.
func difference(from, to map[kubeobject.Object]string) objects.Difference {
	d := objects.Difference{Removed: []kubeobject.Object{}, Changed: []kubeobject.Object{}, Added: []kubeobject.Object{}}
	for o, version := range from {
		if now, there := to[o]; !there {
			d.Removed = append(d.Removed, o)
		} else if now != version {
			d.Changed = append(d.Changed, o)
		}
	}
	for o := range to {
		if _, there := from[o]; !there {
			d.Added = append(d.Added, o)
		}
	}
	for _, all := range [][]kubeobject.Object{d.Removed, d.Changed, d.Added} {
		slices.SortFunc(all, func(a, b kubeobject.Object) int {
			return slices.Compare([]string{a.Kind, a.Namespace, a.Name}, []string{b.Kind, b.Namespace, b.Name})
		})
	}
	return d
}

// kubernetes is a client of an API server that knows nothing but its API.
type kubernetes struct {
	t   *testing.T
	api *hosts.API
}

// resource is a kind of object as an API server describes it.
type resource struct {
	group, path        string
	Name, Kind         string
	Namespaced         bool
	StorageVersionHash string // empty for what it keeps nowhere
}

func (k *kubernetes) ask(method, path, body string) (status int, answer []byte) {
	k.t.Helper()
	a, err := k.api.Ask(k.t.Context(), 0, method, path, strings.NewReader(body))
	if err != nil {
		k.t.Fatal(err)
	}
	defer func() { _ = a.Body.Close() }()
	if answer, err = io.ReadAll(a.Body); err != nil {
		k.t.Fatal(err)
	}
	return a.StatusCode, answer
}

func (k *kubernetes) get(path string, into any) {
	k.t.Helper()
	status, answer := k.ask(http.MethodGet, path, "")
	if err := json.Unmarshal(answer, into); err != nil || status != http.StatusOK {
		k.t.Fatalf("%s: %d, %v\n%s", path, status, err, answer)
	}
}

// resources are all kinds that it stores.
func (k *kubernetes) resources() []resource {
	k.t.Helper()
	var groups struct {
		Groups []struct {
			Name             string
			PreferredVersion struct{ GroupVersion string }
		}
	}
	k.get("/apis", &groups)
	var all []resource
	add := func(group, path string) {
		var list struct{ Resources []resource }
		k.get(path, &list)
		for _, r := range list.Resources {
			if r.group, r.path = group, path; r.StorageVersionHash != "" {
				all = append(all, r)
			}
		}
	}
	add("", "/api/v1")
	for _, g := range groups.Groups {
		add(g.Name, "/apis/"+g.PreferredVersion.GroupVersion)
	}
	return all
}

// read is what the tests read of an object.
type read struct {
	Metadata struct{ Name, Namespace, ResourceVersion string }
	Spec     map[string]any
	Data     map[string]string
}

// at are the objects at a revision, each with its resourceVersion.
func (k *kubernetes) at(revision int64) map[kubeobject.Object]string {
	k.t.Helper()
	all := map[kubeobject.Object]string{}
	for _, r := range k.resources() {
		var list struct{ Items []read }
		k.get(fmt.Sprintf("%s/%s?resourceVersion=%d&resourceVersionMatch=Exact", r.path, r.Name, revision), &list)
		kind := r.Kind
		if strings.Contains(r.group, ".") && !strings.HasSuffix(r.group, ".k8s.io") {
			kind = r.Name + "." + r.group
		}
		for _, o := range list.Items {
			all[kubeobject.Object{Kind: kind, Namespace: o.Metadata.Namespace, Name: o.Metadata.Name}] = o.Metadata.ResourceVersion
		}
	}
	return all
}

// namespace are the objects in one, and what their owner has written in each, by their paths.
func (k *kubernetes) namespace(name string) map[string]string {
	k.t.Helper()
	all := map[string]string{}
	for _, r := range k.resources() {
		if !r.Namespaced || r.Kind == "Event" {
			continue
		}
		path := fmt.Sprintf("%s/namespaces/%s/%s", r.path, name, r.Name)
		var list struct{ Items []read }
		k.get(path, &list)
		for _, o := range list.Items {
			delete(o.Spec, "clusterIP") // a new one is given
			delete(o.Spec, "clusterIPs")
			all[path+"/"+o.Metadata.Name] = fmt.Sprint(o.Spec, o.Data)
		}
	}
	return all
}

// deleteNamespace does what kubectl delete namespace and the controllers of Kubernetes do.
func (k *kubernetes) deleteNamespace(name string) {
	k.t.Helper()
	path := "/api/v1/namespaces/" + name
	for _, do := range [][3]string{{http.MethodDelete, path}, {http.MethodPut, path + "/finalize", `{"apiVersion":"v1","kind":"Namespace","metadata":{"name":"` + name + `"}}`}} {
		if do[0] == http.MethodPut {
			for object := range k.namespace(name) {
				if status, said := k.ask(http.MethodDelete, object, ""); status != http.StatusOK {
					k.t.Fatalf("%s: %d\n%s", object, status, said)
				}
			}
		}
		if status, said := k.ask(do[0], do[1], do[2]); status != http.StatusOK {
			k.t.Fatalf("%v: %d\n%s", do, status, said)
		}
	}
}

// apply applies manifests in their order, as kubectl does. A kind that was defined just now is served a moment later.
func (k *kubernetes) apply(manifests string) {
	k.t.Helper()
	for _, manifest := range strings.Split(manifests, "\n---\n") {
		var o struct {
			APIVersion, Kind string
			Metadata         struct{ Name, Namespace string }
		}
		if err := yaml.Unmarshal([]byte(manifest), &o); err != nil {
			k.t.Fatalf("%v\n%s", err, manifest)
		}
		deadline := time.Now().Add(30 * time.Second)
		for {
			status, said := 0, []byte("no such kind")
			if path := k.pathOf(o.APIVersion, o.Kind, o.Metadata.Namespace); path != "" {
				status, said = k.ask(http.MethodPatch, path+"/"+o.Metadata.Name+"?fieldManager=test", manifest)
			}
			if status == http.StatusOK || status == http.StatusCreated {
				break
			}
			if time.Now().After(deadline) || status != 0 && status != http.StatusNotFound {
				k.t.Fatalf("%s: %d\n%s\n%s", o.Metadata.Name, status, said, manifest)
			}
			time.Sleep(100 * time.Millisecond)
		}
	}
}

func (k *kubernetes) pathOf(version, kind, namespace string) string {
	k.t.Helper()
	for _, r := range k.resources() {
		if r.Kind != kind || !strings.HasSuffix(r.path, "/"+version) {
			continue
		}
		if namespace != "" {
			return r.path + "/namespaces/" + namespace + "/" + r.Name
		}
		return r.path + "/" + r.Name
	}
	return ""
}
