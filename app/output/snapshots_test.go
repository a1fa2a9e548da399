package output

import (
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/data/objects"
)

// TestStreamedObjectsAreTheListedOnes: the streamed JSON is byte for byte that of the whole list.
func TestStreamedObjectsAreTheListedOnes(t *testing.T) {
	for _, keys := range [][]string{nil, {
		"/registry/pods/shop/b", "/registry/pods/shop/a", "/registry/pods/shop-2/a", "/registry/minions/m1", "/registry/masterleases/10.0.0.1",
		"/registry/example.com/widgets/shop/w", "/registry/services/specs/shop/web", "/registry/pods/shop/a", "/registry/pods/", "compact_rev_key",
	}} {
		x := etcddb.Index{Revision: 20, Kubernetes: etcddb.Kubernetes{UID: "8c1e"}}
		for i, key := range keys {
			x.Changes = append(x.Changes, etcddb.Change{Revision: int64(i + 2), Key: key})
		}
		list := []kubeobject.Object{}
		for _, o := range objects.List(x) {
			list = append(list, o.Object)
		}
		var got, want strings.Builder
		if err := WriteJSON(&want, map[string]any{"schema": "novatui/objects/v1", "kubernetes": x.Kubernetes, "revision": x.Revision, "objects": list}); err != nil {
			t.Fatal(err)
		}
		if err := WriteObjectsJSON(&got, x.KeyList(), objects.All(x.KeyList(), "")); err != nil || got.String() != want.String() {
			t.Errorf("%v\ngot  %s\nwant %s", err, &got, &want)
		}
	}
}
