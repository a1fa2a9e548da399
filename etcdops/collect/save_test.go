package collect

import (
	"testing"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
)

func TestBackupIsNeverDatedTooLate(t *testing.T) {
	began := time.Date(2027, 1, 1, 12, 0, 0, 0, time.UTC)
	for name, c := range map[string]struct {
		skew, skewError int64
		other           nodeops.EndpointFacts
		want            time.Time
	}{
		"equal clocks":        {0, 0, nodeops.EndpointFacts{Healthy: true, LeaderID: "a"}, began},
		"node ahead":          {600_000, 10, nodeops.EndpointFacts{Healthy: true, LeaderID: "a"}, began},
		"node behind":         {-4000, 1000, nodeops.EndpointFacts{Healthy: true, LeaderID: "a"}, began.Add(-5 * time.Second)},
		"slow login":          {2000, 2000, nodeops.EndpointFacts{Healthy: true, LeaderID: "a"}, began},
		"clock unknown":       {0, -1, nodeops.EndpointFacts{Healthy: true, LeaderID: "a"}, time.Time{}},
		"the others are down": {0, 0, nodeops.EndpointFacts{}, time.Time{}},
		"two leaders":         {0, 0, nodeops.EndpointFacts{Healthy: true, LeaderID: "b"}, time.Time{}},
	} {
		n := nodeops.NodeFacts{Endpoint: nodeops.EndpointFacts{Healthy: true, LeaderID: "a"}}
		n.Host.SkewMillis, n.Host.SkewErrorMillis = c.skew, c.skewError
		f := etcdops.Facts{Nodes: []nodeops.NodeFacts{n, {Endpoint: c.other}}}
		if got := dateRead(f, n, began); !got.Equal(c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
