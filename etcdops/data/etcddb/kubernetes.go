package etcddb

import (
	"bytes"
	"encoding/json"
	"slices"
	"time"

	coordination "k8s.io/api/coordination/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/novatui/novatui/etcdops/data/leaseclock"
)

// ReadObject reads an object as an API server stores it: in protobuf, or in JSON where it is
// told to. An encrypted one is neither, and cannot be read.
func ReadObject(value []byte, to interface{ Unmarshal(value []byte) error }) bool {
	raw, isProto := bytes.CutPrefix(value, []byte("k8s\x00"))
	if !isProto {
		return json.Unmarshal(value, to) == nil
	}
	var u runtime.Unknown
	return u.Unmarshal(raw) == nil && to.Unmarshal(u.Raw) == nil
}

// IsTerminating reports whether the deletion of a stored object has begun. That of an encrypted one cannot be seen.
func IsTerminating(value []byte) bool {
	var object meta.PartialObjectMetadata
	return ReadObject(value, &object) && object.DeletionTimestamp != nil
}

// KubernetesOf says which Kubernetes it is by its namespace kube-system, as it is stored.
func KubernetesOf(namespace []byte) Kubernetes {
	var n meta.PartialObjectMetadata
	if len(namespace) == 0 || !ReadObject(namespace, &n) {
		return Kubernetes{}
	}
	return Kubernetes{UID: string(n.UID), Created: n.CreationTimestamp.UTC()}
}

// AsOf is when the newest of some leases were renewed, by the clocks of their holders: the middle
// one of those that say when. Zero where none does.
func AsOf(leases [][]byte) time.Time {
	var times []time.Time
	for _, lease := range leases {
		var l coordination.Lease
		if ReadObject(lease, &l) && l.Spec.RenewTime != nil {
			times = append(times, l.Spec.RenewTime.UTC())
		}
	}
	if len(times) == 0 {
		return time.Time{}
	}
	slices.SortFunc(times, time.Time.Compare)
	return times[len(times)/2]
}

// DateByLeases returns the time of the last renewals, which are in the order of their revisions. One node writes most of
// them, so where clocks disagree, the nodes vote.
func DateByLeases(leases [][]byte) time.Time {
	var clock leaseclock.Clock
	var renewals []leaseclock.Renewal
	for _, lease := range leases {
		var l coordination.Lease
		if !ReadObject(lease, &l) {
			continue
		}
		if r, ok := leaseclock.FindRenewal(&l); ok {
			clock.Add(r)
			renewals = append(renewals, r)
		}
	}
	date := AsOf(leases[max(0, len(leases)-LastLeases):])
	if clock.FindDispute().By > 0 && clock.CountNodes() >= leaseclock.Quorum {
		date = clock.Read()
	}
	if resumed := leaseclock.FindEndOfPause(renewals); resumed.After(date) {
		return resumed
	}
	return date
}

// KubeadmConfigKey is the key of kubeadm's ConfigMap, below the API server's prefix.
const KubeadmConfigKey = "/configmaps/kube-system/kubeadm-config"

// controlPlaneKeys are what a control plane keeps writing whatever else etcd holds. Events are not among them,
// because they often have an etcd of their own.
var controlPlaneKeys = [][]byte{
	[]byte("/masterleases/"), []byte("/leases/kube-node-lease/"), []byte("/leases/kube-system/"),
	[]byte("/ranges/serviceips"), []byte("/services/specs/default/kubernetes"), []byte("/apiregistration.k8s.io/"),
}

// IsKubernetesKey reports whether a key shows that a control plane keeps its state in this etcd.
func IsKubernetesKey(key []byte) bool {
	return slices.ContainsFunc(controlPlaneKeys, func(part []byte) bool { return bytes.Contains(key, part) })
}
