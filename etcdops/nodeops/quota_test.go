package nodeops

import (
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
)

// TestTightQuota: what to set is said with a figure and a place, and never more than etcd
// recommends.
func TestTightQuota(t *testing.T) {
	for name, c := range map[string]struct {
		used, quota int64
		env         string
		pod         bool
		want        string
	}{
		"roomy":                    {used: 1 << 30, quota: 2 << 30},
		"tight":                    {used: 1700 << 20, quota: 2 << 30, want: "Set ETCD_QUOTA_BACKEND_BYTES=4294967296 (4 GiB) in /etc/etcd.env and restart"},
		"tight, in a pod":          {used: 1700 << 20, quota: 2 << 30, pod: true, want: "Set --quota-backend-bytes=4294967296 (4 GiB) in /etc/etcd.env, one node at a time; the kubelet"},
		"large":                    {used: 3500 << 20, quota: 4 << 30, want: "=8589934592 (8 GiB)"},
		"as large as it should be": {used: 7 << 30, quota: 8 << 30, want: "recommends at most 8 GiB"},
		"etcd before 3.6":          {used: 1700 << 20, env: "2147483648", want: "=4294967296"},
		"etcd's own default":       {used: 1700 << 20, want: "=4294967296"},
		"no quota at all":          {used: 30 << 30, env: "-1"},
	} {
		n := NodeFacts{
			Node: "m1", Env: etcdconf.EnvFacts{Path: "/etc/etcd.env", Values: map[string]string{"ETCD_QUOTA_BACKEND_BYTES": c.env}},
			Endpoint: EndpointFacts{Answers: true, DBSize: c.used, DBSizeInUse: c.used, DBSizeQuota: c.quota},
		}
		if c.pod {
			n.Platform = PlatformKubeadm
		}
		tight := n.TightQuota()
		if said := msg.New("en").S(tight); tight.Zero() != (c.want == "") || !strings.Contains(said, c.want) {
			t.Errorf("%s: %q, want %q", name, said, c.want)
		}
	}
}
