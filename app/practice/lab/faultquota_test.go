package lab

import (
	"errors"
	"testing"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/novatui/novatui/test/testkit/labtest"
)

// TestNoSpace: every member is up, and none takes a write. The fault is over when the alarm is.
func TestNoSpace(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	l := newLab(t, Options{Keys: 100})
	if err := l.Break(testContext(t), faultNameNoSpace); err != nil {
		t.Fatal(err)
	}
	for name, n := range status(t, l) {
		if !n.Etcd.Healthy || !n.Etcd.NoSpace || len(n.Faults) != 1 {
			t.Errorf("%s: %+v, faults %v", name, n.Etcd, n.Faults)
		}
	}
	c, err := dialEtcd(l.file.Nodes...)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if _, err := c.Put(testContext(t), "a", "b"); !errors.Is(err, rpctypes.ErrNoSpace) {
		t.Errorf("a write ends with %v", err)
	}
	if _, err := c.AlarmDisarm(testContext(t), &clientv3.AlarmMember{}); err != nil {
		t.Fatal(err)
	}
	eventually(t, l, "no alarm", func(nodes map[string]NodeStatus) bool { return len(nodes["master-2"].Faults) == 0 })
}
