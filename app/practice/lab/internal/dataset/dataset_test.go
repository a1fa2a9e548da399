package dataset

import (
	"strings"
	"testing"
	"time"

	coordination "k8s.io/api/coordination/v1"
	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// decodeObject decodes a value as an API server stores it.
func decodeObject(t *testing.T, value string, to interface{ Unmarshal(value []byte) error }) {
	t.Helper()
	raw, stored := strings.CutPrefix(value, "k8s\x00")
	var u runtime.Unknown
	if err := u.Unmarshal([]byte(raw)); err != nil || !stored {
		t.Fatalf("not as an API server stores it: %q, %v", value, err)
	}
	if err := to.Unmarshal(u.Raw); err != nil {
		t.Fatal(err)
	}
}

// TestDatasetTellsWhoseItIs: two labs with the same data are two Kubernetes, as old as the lab, and
// the leases of their kubelets are as new as it.
func TestDatasetTellsWhoseItIs(t *testing.T) {
	t.Parallel()
	began := time.Now().Truncate(time.Second) // as precise as Kubernetes writes it
	uids := map[string]bool{}
	for range 2 {
		d := Generate(500, 1, NewKubernetes(3))
		now := map[string]string{}
		for _, p := range append(d.Before, d.Updates...) {
			now[p.Key] = p.Value
		}
		for _, key := range d.Deletes {
			delete(now, key)
		}
		var system core.Namespace
		decodeObject(t, now["/registry/namespaces/kube-system"], &system)
		uids[string(system.UID)] = true
		if age := system.CreationTimestamp.Sub(began); system.Name != "kube-system" || age < 0 || age > time.Minute {
			t.Errorf("%s was founded %s after the lab", system.Name, age)
		}
		for _, node := range []string{"master-3", "worker-9"} {
			var lease coordination.Lease
			decodeObject(t, now["/registry/leases/kube-node-lease/"+node], &lease)
			if lease.Name != node || lease.Spec.RenewTime == nil || lease.Spec.RenewTime.Time.Before(began) {
				t.Errorf("the lease of %s: %+v", node, lease.Spec)
			}
		}
	}
	if len(uids) != 2 {
		t.Errorf("the same Kubernetes twice: %v", uids)
	}
}
