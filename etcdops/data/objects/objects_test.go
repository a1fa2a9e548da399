package objects

import (
	"errors"
	"slices"
	"strings"
	"testing"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
)

func TestObjectOfAKey(t *testing.T) {
	for key, want := range map[string]string{
		"/registry/deployments/shop/web":                                               "Deployment shop/web",
		"/registry/minions/node-1":                                                     "Node node-1",
		"/registry/services/specs/shop/till":                                           "Service shop/till",
		"/registry/services/endpoints/shop/till":                                       "Endpoints shop/till",
		"/registry/clusterroles/system:node":                                           "ClusterRole system:node",
		"/registry/example.com/widgets/shop/first":                                     "widgets.example.com shop/first",
		"/registry/example.com/clusterwidgets/first":                                   "clusterwidgets.example.com first",
		"/registry/apiextensions.k8s.io/customresourcedefinitions/widgets.example.com": "CustomResourceDefinition widgets.example.com",
		"/registry/newthings/shop/first":                                               "newthings shop/first",
		"/registry/masterleases/10.0.0.1":                                              "",
		"/registry/ranges/serviceips":                                                  "",
		"/registry/deployments":                                                        "",
		"/registry/deployments//web":                                                   "",
		"/registry/deployments/shop/web/more":                                          "",
		"/calico/resources/x":                                                          "",
		"compact_rev_key":                                                              "",
		"":                                                                             "",
	} {
		o, ok := kubeobject.Of("/registry", key)
		if got := o.String(); ok != (want != "") || ok && got != want {
			t.Errorf("%q is %q, %t; it should be %q", key, got, ok, want)
		}
	}
}

func TestKindAsItIsTyped(t *testing.T) {
	for typed, kind := range map[string]string{
		"deploy": "Deployment", "deployments.apps": "Deployment", "Deployment": "Deployment", "svc": "Service", "services": "Service",
		"ingresses": "Ingress", "nodes": "Node", "NS": "Namespace", "widget": "widgets.example.com", "widgets.example.com": "widgets.example.com",
		"policy": "policies.example.com", "deployments.v1.apps": "Deployment", "roles.rbac": "Role", "pods.v1.": "Pod",
	} {
		if !(kubeobject.Object{Kind: kind}).Is(typed) {
			t.Errorf("%s is no %s", typed, kind)
		}
	}
	for typed, kind := range map[string]string{
		"pod": "Deployment", "widgets.other.com": "widgets.example.com", "": "Deployment", "services": "Deployment", "services.serving.knative.dev": "Service",
	} {
		if (kubeobject.Object{Kind: kind}).Is(typed) {
			t.Errorf("%q is a %s", typed, kind)
		}
	}
}

// TestDiff: an object that was deleted and made again is another one, and events are nobody's loss.
func TestDiff(t *testing.T) {
	put := func(revision int64, key string) etcddb.Change {
		return etcddb.Change{Revision: revision, Key: "/registry/" + key}
	}
	gone := func(revision int64, key string) etcddb.Change {
		return etcddb.Change{Revision: revision, Key: "/registry/" + key, Deleted: true}
	}
	from := etcddb.Index{Changes: []etcddb.Change{
		put(2, "namespaces/shop"), put(3, "pods/shop/a"), put(4, "pods/shop/b"), put(5, "events/shop/x"), put(6, "secrets/shop/s"), gone(7, "secrets/shop/s"),
	}}
	to := etcddb.Index{Changes: append(slices.Clone(from.Changes), gone(8, "pods/shop/a"), put(9, "pods/shop/b"), gone(10, "events/shop/x"), put(11, "secrets/shop/s"))}
	names := func(all []kubeobject.Object) string {
		var names []string
		for _, o := range all {
			names = append(names, o.String())
		}
		return strings.Join(names, ", ")
	}
	d := Diff(from, to)
	if got := names(d.Removed) + "; " + names(d.Changed) + "; " + names(d.Added); got != "Event shop/x, Pod shop/a; Pod shop/b; Secret shop/s" {
		t.Error(got)
	}
	if got := names(d.Lasting().Removed); got != "Pod shop/a" {
		t.Error(got)
	}
}

// stored is an object as an API server keeps it.
func stored(t testing.TB, version, kind string, o interface{ Marshal() ([]byte, error) }) []byte {
	t.Helper()
	raw, err := o.Marshal()
	if err != nil {
		t.Fatal(err)
	}
	u := runtime.Unknown{TypeMeta: runtime.TypeMeta{APIVersion: version, Kind: kind}, Raw: raw}
	b, err := u.Marshal()
	if err != nil {
		t.Fatal(err)
	}
	return append([]byte("k8s\x00"), b...)
}

func TestManifest(t *testing.T) {
	yes := true
	service := stored(t, "v1", "Service", &core.Service{
		ObjectMeta: meta.ObjectMeta{
			Name: "till", Namespace: "shop", UID: "1", ResourceVersion: "7", Labels: map[string]string{"a": "b"},
			OwnerReferences: []meta.OwnerReference{{Kind: "Shop", Name: "x", Controller: &yes}},
			Annotations:     map[string]string{"kubectl.kubernetes.io/last-applied-configuration": "{}"},
		},
		Spec: core.ServiceSpec{ClusterIP: "10.0.0.7", ClusterIPs: []string{"10.0.0.7"}, Ports: []core.ServicePort{{Port: 80}}},
	})
	widget := []byte(`{"apiVersion":"example.com/v1","kind":"Widget","metadata":{"name":"w","namespace":"shop","uid":"2"},"spec":{"n":1},"status":{"x":1}}`)
	for _, c := range []struct {
		value []byte
		again bool
		want  string
	}{
		{service, false, `apiVersion: v1
kind: Service
metadata:
  labels:
    a: b
  name: till
  namespace: shop
spec:
  clusterIP: 10.0.0.7
  clusterIPs:
  - 10.0.0.7
  ports:
  - port: 80
    targetPort: 0
`},
		{widget, false, `apiVersion: example.com/v1
kind: Widget
metadata:
  name: w
  namespace: shop
spec:
  "n": 1
`},
	} {
		o, err := Decode(c.value)
		if err != nil {
			t.Fatal(err)
		}
		if got, err := o.Manifest(); err != nil || string(got) != c.want || o.MadeAgain() != c.again {
			t.Errorf("%v, %t\n%s", err, o.MadeAgain(), got)
		}
	}
}

// FuzzDecode: whatever lies in etcd, it is an object or an error.
func FuzzDecode(f *testing.F) {
	f.Add(stored(f, "v1", "Pod", &core.Pod{ObjectMeta: meta.ObjectMeta{Name: "a"}}))
	f.Add([]byte(`{"kind":"Widget","metadata":{"ownerReferences":[{"controller":true}]}}`))
	f.Add([]byte(`{"kind":"Service","metadata":7,"spec":"x"}`))
	f.Add([]byte("k8s:enc:aescbc:v1:key1:\x00\x01"))
	f.Add([]byte("k8s:enc:"))
	f.Add([]byte("\xd9\xd9\xf7\xa1\x44kind\x43Job"))
	f.Fuzz(func(t *testing.T, value []byte) {
		o, err := Decode(value)
		if err != nil {
			return
		}
		o.MadeAgain()
		o.Disk()
		o.Finished()
		if _, err := o.Manifest(); err != nil && !errors.Is(err, errNotUTF8) && !errors.Is(err, errNotYAML) {
			t.Error(err)
		}
	})
}

// TestCountsInWords: a sentence names only what happens, and says that disks stay behind.
func TestCountsInWords(t *testing.T) {
	c := Difference{
		Removed: []kubeobject.Object{{Kind: "Pod", Name: "a"}, {Kind: "PersistentVolume", Name: "v"}, {Kind: "Event", Name: "e"}},
		Added:   []kubeobject.Object{{Kind: "Secret", Name: "s"}},
	}.Count()
	for want, got := range map[string]string{
		"2 objects will be deleted, 1 deleted object will be restored. This includes a PersistentVolume: its disk and contents are unchanged.":       msg.New("en").S(c.Message(true)),
		"2 objects were deleted, 1 object is new. This includes a PersistentVolume: its disk and contents are unchanged.":                            msg.New("en").S(c.Message(false)),
		"2 объекта будут удалены, 1 удалённый объект будет восстановлен. Среди них 1 PersistentVolume: его диск и данные на нём останутся как есть.": msg.New("ru").S(c.Message(true)),
		"2 objects were deleted, 1 deleted object was restored. This includes a PersistentVolume: its disk and contents are unchanged.":              msg.New("en").S(c.Message(true).Done()),
		"No Kubernetes objects differ. Other keys are not compared.":                                                                                 msg.New("en").S(Counts{}.Message(true)),
	} {
		if got != want {
			t.Errorf("it says\n%s\nand should\n%s", got, want)
		}
	}
}
