package objects

import (
	"context"

	"github.com/novatui/novatui/etcdops/data/kubeobject"
)

// The names and sizes of objects, which the agent works with too.
type (
	Object   = kubeobject.Object
	Usage    = kubeobject.Usage
	Share    = kubeobject.Share
	Weight   = kubeobject.Weight
	Group    = kubeobject.Group
	Measured = kubeobject.Measured
)

// OtherKeys stands for the kind of keys that hold no Kubernetes object.
const OtherKeys = kubeobject.OtherKeys

// Of returns the object of a key; ok is false for a key that has none.
func Of(registry, key string) (o Object, ok bool) { return kubeobject.Of(registry, key) }

// Measure says what fills the database file of an etcd, which may be running. registry is the API server's --etcd-prefix.
func Measure(ctx context.Context, path, registry string) (Measured, error) {
	return kubeobject.Measure(ctx, path, registry)
}
