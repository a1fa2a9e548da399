package dataset

import (
	"crypto/rand"
	"fmt"
	"time"

	coordination "k8s.io/api/coordination/v1"
	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
)

// Kubernetes is the cluster whose data a lab has. The uid and age of its namespace kube-system identify it, and the
// leases of its kubelets date its data. Both are stored in protobuf, as an API server does.
//
// Nothing renews the leases in the background, because a cluster that is written to all the time never has the same
// data twice. Code that writes into a lab on purpose renews them.
type Kubernetes struct {
	uid     string // of kube-system
	created time.Time
	Nodes   []string // whose kubelets have leases
}

const (
	namespacePrefix = "/registry/namespaces/"
	leasePrefix     = "/registry/leases/kube-node-lease/"
	workers         = 9 // podPayload places pods there
)

// NewKubernetes returns a cluster that was created now, with a uid of its own.
func NewKubernetes(masters int) Kubernetes {
	k := Kubernetes{uid: NewUUID(), created: time.Now()}
	for i := range masters {
		k.Nodes = append(k.Nodes, fmt.Sprintf("master-%d", i+1))
	}
	for i := range workers {
		k.Nodes = append(k.Nodes, fmt.Sprintf("worker-%d", i+1))
	}
	return k
}

// BuildObjects returns what every Kubernetes has: namespaces, and the leases of its nodes.
func (k Kubernetes) BuildObjects(namespaces []string) []Pair {
	var all []Pair
	for _, name := range namespaces {
		uid := k.uid
		if name != meta.NamespaceSystem {
			uid = NewUUID()
		}
		all = append(all, Pair{namespacePrefix + name, encodeObject("v1", "Namespace", &core.Namespace{
			ObjectMeta: k.buildMeta(name, uid), Spec: core.NamespaceSpec{Finalizers: []core.FinalizerName{core.FinalizerKubernetes}},
			Status: core.NamespaceStatus{Phase: core.NamespaceActive},
		})})
	}
	return append(append(all, k.BuildCounter(k.created)), k.BuildLeases(k.created)...)
}

// BuildCounter returns a ConfigMap that an application keeps updating, as it is at a time.
func (k Kubernetes) BuildCounter(at time.Time) Pair {
	counter := k.buildMeta("last-order", k.uid)
	counter.Namespace = meta.NamespaceDefault
	return Pair{"/registry/configmaps/default/last-order", encodeObject("v1", "ConfigMap", &core.ConfigMap{
		ObjectMeta: counter, Data: map[string]string{"at": at.UTC().Format(time.RFC3339)},
	})}
}

// BuildLeases returns the leases of the nodes as renewed at a time.
func (k Kubernetes) BuildLeases(at time.Time) []Pair {
	var all []Pair
	for _, node := range k.Nodes {
		lease, seconds, renewed := k.buildMeta(node, k.uid), int32(40), meta.NewMicroTime(at)
		lease.Namespace = core.NamespaceNodeLease
		all = append(all, Pair{leasePrefix + node, encodeObject("coordination.k8s.io/v1", "Lease", &coordination.Lease{
			ObjectMeta: lease, Spec: coordination.LeaseSpec{HolderIdentity: &node, LeaseDurationSeconds: &seconds, RenewTime: &renewed},
		})})
	}
	return all
}

func (k Kubernetes) buildMeta(name, uid string) meta.ObjectMeta {
	return meta.ObjectMeta{Name: name, UID: types.UID(uid), CreationTimestamp: meta.NewTime(k.created)}
}

// encodeObject returns an object as an API server writes it into etcd.
func encodeObject(version, kind string, object interface{ Marshal() ([]byte, error) }) string {
	raw, err := object.Marshal()
	if err == nil {
		raw, err = (&runtime.Unknown{TypeMeta: runtime.TypeMeta{APIVersion: version, Kind: kind}, Raw: raw}).Marshal()
	}
	if err != nil {
		panic("dataset: " + err.Error()) // objects of our own always marshal
	}
	return "k8s\x00" + string(raw)
}

// NewUUID returns a random UUID, the form of an object's uid and of the kernel's boot id.
func NewUUID() string {
	b := make([]byte, 16)
	_, _ = rand.Read(b) // never fails
	b[6], b[8] = b[6]&0x0f|0x40, b[8]&0x3f|0x80
	return fmt.Sprintf("%x-%x-%x-%x-%x", b[:4], b[4:6], b[6:8], b[8:10], b[10:])
}
