package collect

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/test/testkit"
)

func TestWatchReportsOnlyDeletedObjects(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	col := c.collector()
	f, err := col.Collect(t.Context())
	testkit.Must(t, err)
	for _, key := range []string{"/registry/events/shop/e", "/other/key", "/registry/deployments/shop/web"} {
		_, err = c.ctl("master-1", "put", key, "value")
		testkit.Must(t, err)
		if value, err := col.ReadKey(t.Context(), f.Nodes[0], key); string(value) != "value" {
			t.Errorf("%s has %q: %v", key, value, err)
		}
		_, err = c.ctl("master-1", "del", key)
		testkit.Must(t, err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	var deleted []kubeobject.Object
	err = col.WatchDeletions(ctx, f.Nodes[0], func(ids []kubeobject.Object) {
		if deleted = append(deleted, ids...); len(deleted) > 0 {
			cancel()
		}
	})
	if !slices.Equal(deleted, []kubeobject.Object{{Kind: "Deployment", Namespace: "shop", Name: "web"}}) {
		t.Errorf("reported %v, and ended with %v", deleted, err)
	}
}
