package etcddb

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

func TestLatestIndexAgreesWithTheWholeOne(t *testing.T) {
	s, random := openStore(t, t.TempDir()+"/db"), rand.New(rand.NewPCG(1, 1))
	s.kubernetes("8c1e")
	for i := range 5 * minPruned {
		key, value := recordKey(i/40+random.IntN(20)), "x"
		if i < 3*minPruned && random.IntN(9) == 0 {
			key = fmt.Sprint("/registry/leases/kube-node-lease/n", random.IntN(5))
			value = fmt.Sprintf(`{"kind":"Lease","spec":{"renewTime":%q}}`, time.Unix(int64(1e9+i), 0).UTC().Format("2006-01-02T15:04:05.000000Z"))
		}
		if s.put(key, value); random.IntN(3) == 0 {
			s.del(key)
		}
	}
	file := s.copy()
	whole, wholeErr := ReadIndex(file)
	latest, err := ReadLatestIndex(t.Context(), t.TempDir(), file)
	if err != nil || wholeErr != nil || len(latest.Changes) > minPruned {
		t.Fatalf("%d of %d changes are held: %v, %v", len(latest.Changes), len(whole.Changes), err, wholeErr)
	}
	replay := func(x Index) (existing map[string]Change, renewals []Change) {
		existing = map[string]Change{}
		for _, c := range x.Changes {
			if existing[c.Key] = c; c.Deleted {
				delete(existing, c.Key)
			}
			if c.At != 0 {
				renewals = append(renewals, c)
			}
		}
		return existing, renewals[len(renewals)-LastLeases:]
	}
	got, gotRenewals := replay(latest)
	if want, wantRenewals := replay(whole); !maps.Equal(got, want) || !slices.Equal(gotRenewals, wantRenewals) {
		t.Errorf("%d keys, want %d; renewals %v, want %v", len(got), len(want), gotRenewals, wantRenewals)
	}
}

// Without the prefix, a diff would list every object as deleted.
func TestDeletedNamespaceStillGivesThePrefix(t *testing.T) {
	const key = "/kubernetes.io/namespaces/kube-system"
	deletion := Change{Revision: 3, Key: key, Deleted: true}
	if kept := dropReplaced([]Change{{Revision: 2, Key: key}, deletion}); !slices.Equal(kept, []Change{deletion}) {
		t.Errorf("kept: %v", kept)
	}
}
