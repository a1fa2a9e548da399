package monitor

import (
	"math"
	"testing"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
)

var start = time.Date(2026, 11, 3, 14, 0, 0, 0, time.UTC)

func after(seconds int) time.Time { return start.Add(time.Duration(seconds) * time.Second) }

var (
	healthy  = nodeops.EndpointFacts{Asked: true, Answers: true, Healthy: true}
	noLeader = nodeops.EndpointFacts{Asked: true, Answers: true, HealthError: "etcdserver: no leader"}
	refused  = nodeops.EndpointFacts{Asked: true, Error: "connect failed: Connection refused"}
	timedOut = nodeops.EndpointFacts{Asked: true, Error: "no answer within 2s"}
	frozen   = nodeops.EndpointFacts{Asked: true, Frozen: true}
	slowRead = nodeops.EndpointFacts{Asked: true, Answers: true, LeaderID: "1"}
	noSpace  = nodeops.EndpointFacts{Asked: true, Answers: true, Healthy: true, Alarms: []string{etcdops.AlarmNoSpace}}
)

func newHealthyCluster() (etcdops.Facts, etcdops.Verdict) {
	f := etcdops.Facts{CollectedAt: start}
	v := etcdops.Verdict{State: etcdops.ClusterHealthy, Quorum: etcdops.Quorum{Voters: 3, Healthy: 3, Needed: 2, Holds: true}}
	v.Kubernetes.Writes = etcdops.ClaimWorking
	for _, node := range []string{"a", "b", "c"} {
		f.Nodes = append(f.Nodes, nodeops.NodeFacts{Node: node, Reachable: true, Endpoint: healthy, Readyz: nodeops.ReadyzFacts{Asked: true, OK: true}})
		v.Members = append(v.Members, etcdops.MemberVerdict{Node: node, State: nodeops.StateHealthy, Healthy: true})
	}
	return f, v
}

func TestEvaluate(t *testing.T) {
	type poll struct {
		node   string
		second int
		result nodeops.EndpointFacts
	}
	for name, c := range map[string]struct {
		polls  []poll
		state  State
		writes etcdops.Claim
	}{
		"unchanged":                        {[]poll{{"a", 1, healthy}}, Healthy, etcdops.ClaimWorking},
		"poll older than the diagnosis":    {[]poll{{"a", -1, refused}}, Healthy, etcdops.ClaimWorking},
		"one is down":                      {[]poll{{"b", 1, refused}}, Degraded, etcdops.ClaimWorking},
		"two are down, the third hangs":    {[]poll{{"a", 1, healthy}, {"b", 2, refused}, {"c", 2, refused}}, QuorumLost, etcdops.ClaimFailing},
		"two ports closed, a read passes":  {[]poll{{"b", 1, refused}, {"c", 1, refused}, {"a", 2, healthy}}, Degraded, etcdops.ClaimWorking},
		"two are frozen":                   {[]poll{{"a", 1, healthy}, {"b", 2, frozen}, {"c", 2, frozen}}, QuorumLost, etcdops.ClaimFailing},
		"the leader freezes":               {[]poll{{"a", 1, frozen}, {"b", 1, slowRead}, {"c", 1, slowRead}}, Unknown, etcdops.ClaimUnknown},
		"no leader anywhere":               {[]poll{{"a", 1, noLeader}, {"b", 1, noLeader}, {"c", 1, timedOut}}, QuorumLost, etcdops.ClaimFailing},
		"two unseen could have quorum":     {[]poll{{"a", 1, noLeader}, {"b", 1, timedOut}, {"c", 1, timedOut}}, Unknown, etcdops.ClaimUnknown},
		"the operator's network has gone":  {[]poll{{"a", 1, timedOut}, {"b", 1, timedOut}, {"c", 1, timedOut}}, Unknown, etcdops.ClaimUnknown},
		"an alarm blocks a healthy member": {[]poll{{"a", 1, noSpace}}, WritesBlocked, etcdops.ClaimFailing},
	} {
		t.Run(name, func(t *testing.T) {
			var m Monitor
			for _, p := range c.polls {
				m.RecordEndpoint(p.node, after(p.second), p.result)
			}
			f, v := newHealthyCluster()
			if s := m.Evaluate(f, v, start); s.State != c.state || s.Writes != c.writes || s.Outdated != (c.state != Healthy) {
				t.Errorf("got %+v, want %s with writes %s", s, c.state, c.writes)
			}
		})
	}
}

func TestPollsNeverCallABrokenClusterHealthy(t *testing.T) {
	f, v := newHealthyCluster()
	f.Nodes[0].Endpoint, v.State = refused, etcdops.ClusterDegraded
	var m Monitor
	m.RecordEndpoint("a", after(1), healthy)
	if s := m.Evaluate(f, v, start); s.State != Degraded || !s.Outdated {
		t.Errorf("got %+v", s)
	}
}

func TestFailedAPIServerOutdatesTheDiagnosis(t *testing.T) {
	f, v := newHealthyCluster()
	var m Monitor
	m.RecordReadyz("a", after(1), nodeops.ReadyzFacts{Asked: true})
	if s := m.Evaluate(f, v, start); s.State != Degraded || !s.KubernetesDegraded || !s.Outdated {
		t.Errorf("got %+v", s)
	}
}

func TestWritesAreUnknownOnceTheRevisionStands(t *testing.T) {
	f, v := newHealthyCluster()
	var m Monitor
	for second := 1; second < 40; second++ {
		e := healthy
		e.Revision = int64(min(second, 20))
		m.RecordEndpoint("a", after(second), e)
		if s := m.Evaluate(f, v, start); (s.Writes == etcdops.ClaimUnknown) != (second >= 37) {
			t.Errorf("after %ds writes are %s", second, s.Writes)
		}
	}
}

func TestWriteRateHasGapsAndIsBounded(t *testing.T) {
	var m Monitor
	record := func(second int, revision int64) {
		e := healthy
		e.Revision = revision
		m.RecordEndpoint("a", after(second), e)
	}
	record(0, 100)
	record(2, 120)
	record(4, 2e9) // A restore bumps the revision.
	record(10, 2e9+6)
	if r := m.WriteRate(); len(r) != 5 || r[0] != 10 || !math.IsNaN(r[1]) || !math.IsNaN(r[4]) {
		t.Errorf("got %v", r)
	}
	for second := 11; second < 5000; second++ {
		record(second, 2e9+int64(second))
	}
	if n := len(m.WriteRate()); n != maxValues {
		t.Errorf("%d values are kept", n)
	}
}

func TestFsyncs(t *testing.T) {
	var m Monitor
	m.RecordFsyncs("a", Fsyncs{Count: 1000, Fast: 500, Seconds: 50}, true)
	m.RecordFsyncs("a", Fsyncs{Count: 1100, Fast: 580, Seconds: 51}, true)
	if percent, slow := m.SlowFsyncPercent("a"); percent != 20 || !slow || m.FsyncLatency("a")[1] != 0.01 {
		t.Errorf("%d%% are slow, latency %v", percent, m.FsyncLatency("a"))
	}
	m.RecordFsyncs("a", Fsyncs{Count: 3, Fast: 3, Seconds: 0.01}, true)
	if _, slow := m.SlowFsyncPercent("a"); slow || !math.IsNaN(m.FsyncLatency("a")[2]) {
		t.Errorf("a restart counts as latency: %v", m.FsyncLatency("a"))
	}
	if events := m.Events(); len(events) != 1 || events[0].Text.ID != "ui.dash.event.restart" {
		t.Errorf("the events are %+v", events)
	}
}

func FuzzParseFsyncs(f *testing.F) {
	const name = "\netcd_disk_wal_fsync_duration_seconds_"
	valid := name + `bucket{le="0.016"} 7` + name + "sum 0.25" + name + "count 1e+01\n"
	if got, ok := ParseFsyncs([]byte(valid)); !ok || got != (Fsyncs{Count: 10, Fast: 7, Seconds: 0.25}) {
		f.Fatalf("got %+v, %t", got, ok)
	}
	for _, seed := range []string{valid, valid[:len(valid)-3], name + "count NaN" + valid, name + "sum -1" + valid, name + "sum +Inf" + valid, ""} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, metrics []byte) {
		got, ok := ParseFsyncs(metrics)
		if sum := got.Count + got.Seconds; ok && (math.IsNaN(sum) || got.Fast > got.Count || min(got.Fast, got.Seconds) < 0) {
			t.Errorf("accepted %+v", got)
		}
	})
}

func TestQuorumThatReturnsIsUnknownUntilDiagnosed(t *testing.T) {
	f, v := newHealthyCluster()
	f.Nodes[0].Endpoint, f.Nodes[1].Endpoint, f.Nodes[2].Endpoint = noLeader, refused, refused
	v.State, v.Kubernetes.Writes = etcdops.ClusterQuorumLost, etcdops.ClaimFailing
	var m Monitor
	m.RecordEndpoint("a", after(1), healthy)
	if s := m.Evaluate(f, v, start); s.State != Unknown || s.Writes != etcdops.ClaimUnknown || !s.Outdated {
		t.Errorf("got %+v", s)
	}
}

func TestRisingRevisionShowsThatWritesWork(t *testing.T) {
	f, v := newHealthyCluster()
	v.Kubernetes.Writes = etcdops.ClaimUnknown
	var m Monitor
	for i, want := range []etcdops.Claim{etcdops.ClaimUnknown, etcdops.ClaimUnknown, etcdops.ClaimWorking} {
		e := healthy
		e.Revision = int64(i / 2)
		m.RecordEndpoint("a", after(1+2*i), e)
		if s := m.Evaluate(f, v, start); s.Writes != want {
			t.Errorf("poll %d: writes are %s, want %s", i, s.Writes, want)
		}
	}
}

func TestGrowth(t *testing.T) {
	var m Monitor
	e := healthy
	for second := range 400 {
		e.DBSize = 1e6 + int64(second)*1000
		m.RecordEndpoint("a", after(second), e)
		if rate, known := m.GrowthPerHour("a"); known != (second >= 300) || known && math.Abs(float64(rate)-3.6e6) > 1 {
			t.Fatalf("after %ds: %d bytes an hour, known: %t", second, rate, known)
		}
	}
	e.DBSize = 1e6
	m.RecordEndpoint("a", after(400), e)
	if rate, known := m.GrowthPerHour("a"); known {
		t.Errorf("a defragmentation counts as growth by %d", rate)
	}
}

// TestLastingDisagreementDoesNotRepeatTheDiagnosis: a diagnosis gives a member the alarm of one that was removed, which
// no poll of that member returns.
func TestLastingDisagreementDoesNotRepeatTheDiagnosis(t *testing.T) {
	f, v := newHealthyCluster()
	f.Nodes[0].Endpoint, f.CollectedAt = noSpace, after(2)
	var m Monitor
	for _, second := range []int{1, 3} {
		m.RecordEndpoint("a", after(second), healthy)
		m.RecordReadyz("a", after(second), nodeops.ReadyzFacts{Asked: true})
	}
	if s := m.Evaluate(f, v, after(2)); s.Outdated || s.State != WritesBlocked {
		t.Errorf("got %+v", s)
	}
}

func TestReturnAndNewAlarmSupersedeTheDiagnosis(t *testing.T) {
	healthy, _ := newHealthyCluster()
	serving := healthy.Nodes[1].Endpoint
	alarmed := serving
	alarmed.Alarms = []string{etcdops.AlarmNoSpace}
	for name, c := range map[string]struct {
		diagnosed, polled nodeops.EndpointFacts
		superseded        bool
	}{
		"back":        {refused, serving, true},
		"still down":  {refused, refused, false},
		"new alarm":   {serving, alarmed, true},
		"known alarm": {alarmed, alarmed, false},
	} {
		f, v := newHealthyCluster()
		f.Nodes[1].Endpoint, v.State = c.diagnosed, etcdops.ClusterDegraded
		var m Monitor
		m.RecordEndpoint("b", after(1), c.polled)
		if s := m.Evaluate(f, v, start); s.Superseded != c.superseded {
			t.Errorf("%s: superseded %t", name, s.Superseded)
		}
	}
}

func TestServiceOfADownMember(t *testing.T) {
	service := func(state nodeops.ServiceState, restarts int) nodeops.ServiceFacts {
		return nodeops.ServiceFacts{State: state, Restarts: restarts}
	}
	stopped, looping := service(nodeops.ServiceStopped, 0), service(nodeops.ServiceRetrying, 3)
	for name, c := range map[string]struct {
		diagnosed, polled    nodeops.ServiceFacts
		second               int
		outdated, superseded bool
	}{
		"started into a crash loop":   {stopped, looping, 1, true, true},
		"stopped in a crash loop":     {looping, stopped, 1, true, true},
		"first crash":                 {service(nodeops.ServiceStarting, 0), looping, 1, true, false},
		"start limit reached":         {looping, service(nodeops.ServiceFailed, 5), 1, true, false},
		"restarted manually":          {looping, service(nodeops.ServiceRetrying, 1), 1, true, false},
		"next turn of the crash loop": {looping, service(nodeops.ServiceRunning, 4), 1, false, false},
		"unreadable":                  {looping, nodeops.ServiceFacts{}, 1, false, false},
		"known before the diagnosis":  {stopped, looping, -1, false, false},
	} {
		f, v := newHealthyCluster()
		f.Nodes[1].Endpoint, f.Nodes[1].Service, v.State = refused, c.diagnosed, etcdops.ClusterDegraded
		var m Monitor
		m.RecordService("b", after(c.second), c.polled)
		m.RecordService("b", after(3), c.polled)
		if s := m.Evaluate(f, v, start); s.Outdated != c.outdated || s.Superseded != c.superseded {
			t.Errorf("%s: outdated %t, superseded %t", name, s.Outdated, s.Superseded)
		}
	}
}
