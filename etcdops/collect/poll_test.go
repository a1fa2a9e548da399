package collect

import (
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/novatui/novatui/app/practice/lab"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
)

func TestPollRealMembers(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3)
	col := c.collector()
	f, err := col.Collect(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	n := f.Nodes[0]
	metrics, err := col.ReadMetrics(t.Context(), n)
	for _, series := range []string{"count", "sum", `bucket{le="0.016"}`} {
		if !strings.Contains(string(metrics), "\netcd_disk_wal_fsync_duration_seconds_"+series+" ") {
			t.Errorf("no %s of fsyncs in %d bytes of metrics: %v", series, len(metrics), err)
		}
	}
	for range 3 {
		if e := col.PollEndpoint(t.Context(), n); !e.Healthy || e.Revision != n.Endpoint.Revision {
			t.Errorf("a poll returns %+v after %+v", e, n.Endpoint)
		}
	}
	c.kill("master-2")
	c.kill("master-3")
	if e := col.PollEndpoint(t.Context(), n); !e.Answers || e.Healthy {
		t.Errorf("the survivor: %+v", e)
	}
	// The first poll may still use the connection that is breaking.
	col.PollEndpoint(t.Context(), f.Nodes[1])
	if e := col.PollEndpoint(t.Context(), f.Nodes[1]); e.Answers || !strings.Contains(strings.ToLower(e.Error), "connection refused") {
		t.Errorf("a killed member: %+v", e)
	}
}

func TestPollTellsAFrozenMemberFromALostNode(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	c, conns, _ := labCluster(t, lab.Options{Nodes: 1})
	f, err := c.Collect(t.Context())
	testkit.Must(t, err)
	n := f.Nodes[0]
	if probed := c.ListProbedNodes(f.CollectedAt); len(probed) != 1 || n.Service.MainPID <= 1 {
		t.Fatalf("probed %d nodes, and found the service %+v", len(probed), n.Service)
	}
	testkit.Must(t, syscall.Kill(n.Service.MainPID, syscall.SIGSTOP))
	defer syscall.Kill(n.Service.MainPID, syscall.SIGCONT)
	testkit.WaitFor(t, time.Minute, "a frozen member", func() error {
		e := c.PollForScreen(t.Context(), n)
		return testkit.Expect(e.Frozen, "got %+v", e)
	})
	_ = conns.conns[n.Node].Close()
	if e := c.PollForScreen(t.Context(), n); e.Frozen || e.Answers {
		t.Errorf("without a connection to the node: %+v", e)
	}
}
