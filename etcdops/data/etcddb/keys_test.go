package etcddb

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
)

// TestListKeysHasTheLiveKeys puts and deletes random keys, and compares with a map.
func TestListKeysHasTheLiveKeys(t *testing.T) {
	s, random := openStore(t, t.TempDir()+"/db"), rand.New(rand.NewPCG(1, 1))
	want := map[string]int64{"/k8s/namespaces/kube-system": s.put("/k8s/namespaces/kube-system", "x"), "no-slash": s.put("no-slash", "x")}
	for range 2000 {
		key := fmt.Sprintf("/k8s/pods/n%d/p%d", random.IntN(5), random.IntN(120))
		if delete(want, key); random.IntN(3) == 0 {
			s.del(key)
		} else {
			want[key] = s.put(key, "x")
		}
	}
	file := s.copy()
	fromFile, err := ListKeys(t.Context(), t.TempDir(), file)
	index, indexErr := ReadIndex(file)
	if err != nil || indexErr != nil {
		t.Fatal(err, indexErr)
	}
	for _, list := range []KeyList{fromFile, index.KeyList()} {
		got := map[string]int64{}
		for _, dir := range list.Dirs() {
			var order []string
			for key, revision := range list.Keys(dir) {
				got[key], order = revision, append(order, key)
			}
			if !slices.IsSorted(order) {
				t.Errorf("%s: %q", dir, order)
			}
		}
		if !maps.Equal(got, want) || list.Registry != "/k8s" {
			t.Errorf("registry %s, %d keys, want %d", list.Registry, len(got), len(want))
		}
	}
}
