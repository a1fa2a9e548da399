package controlplane

import (
	"strings"

	coordination "k8s.io/api/coordination/v1"
	core "k8s.io/api/core/v1"

	"github.com/novatui/novatui/etcdops/data/etcddb"
)

// ParseLease reads a lease of the controller manager, the scheduler or an API server as etcd stores it.
func ParseLease(value []byte) (Lease, bool) {
	var stored coordination.Lease
	if !etcddb.ReadObject(value, &stored) || stored.Name == "" {
		return Lease{}, false
	}
	l := Lease{Name: clip(stored.Name), Host: clip(stored.Labels["kubernetes.io/hostname"])}
	// A holder that shuts down clears its name, and sets the time of that.
	if holder := stored.Spec.HolderIdentity; holder != nil && *holder != "" && stored.Spec.RenewTime != nil {
		l.Renewed = stored.Spec.RenewTime.UTC()
		if at := stored.Spec.AcquireTime; at != nil {
			l.Acquired = at.UTC()
		}
		if host, _, _ := strings.Cut(*holder, "_"); l.Host == "" {
			l.Host = clip(host)
		}
	}
	return l, true
}

// ParseMirrorPod returns the image and the flags of a pod as etcd stores it; nil if it cannot be read.
func ParseMirrorPod(value []byte) *Manifest {
	var pod core.Pod
	if !etcddb.ReadObject(value, &pod) || len(pod.Spec.Containers) == 0 {
		return nil
	}
	return describeContainer(pod.Spec.Containers[0])
}

// ParseKeyName returns the name of the key with which a stored object is encrypted.
func ParseKeyName(value []byte) (string, bool) {
	_, name, _ := etcddb.SealedBy(value)
	return clip(name), name != ""
}
