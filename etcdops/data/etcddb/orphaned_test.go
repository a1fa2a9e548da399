package etcddb

import (
	"path/filepath"
	"testing"
)

func TestOrphanedDatabase(t *testing.T) {
	const namespace = "/registry/namespaces/kube-system"
	for name, c := range map[string]struct {
		fill     func(*store)
		orphaned bool
	}{
		"a cluster":                {func(s *store) { s.kubernetes("8c1e"); s.renew("master-1", born) }, false},
		"leases alone":             {func(s *store) { s.renew("master-1", born) }, true},
		"an expired master lease":  {func(s *store) { s.put("/k8s/masterleases/10.0.0.1", "x"); s.del("/k8s/masterleases/10.0.0.1") }, true},
		"kube-system was deleted":  {func(s *store) { s.kubernetes("8c1e"); s.renew("master-1", born); s.del(namespace) }, true},
		"encrypted namespaces":     {func(s *store) { s.put(namespace, "k8s:enc:aescbc:v1:key1:x"); s.renew("master-1", born) }, false},
		"an etcd for events":       {func(s *store) { s.put("/registry/events/default/e", "x") }, false},
		"another program's leases": {func(s *store) { s.put("/registry/leases/worker", "x") }, false},
	} {
		s := openStore(t, filepath.Join(t.TempDir(), "db"))
		c.fill(s)
		if got := Read(s.copy()); got.Condition != Whole || got.Kubernetes.Orphaned != c.orphaned {
			t.Errorf("%s: %+v", name, got)
		}
	}
}
