package workflows

import (
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/dataloss"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/loss"
)

// brokenMember is a cluster of three whose third member failed 12 minutes ago.
func brokenMember(ready bool) (etcdops.Facts, etcdops.Verdict) {
	f := etcdops.Facts{CollectedAt: time.Date(2026, 11, 3, 14, 15, 0, 0, time.UTC), Config: nodeops.Config{Cluster: "nova-prod"}}
	v := etcdops.Verdict{
		State: etcdops.ClusterDegraded, Quorum: etcdops.Quorum{Voters: 3, Healthy: 2, Needed: 2, Holds: true},
		Headline: msg.Raw("One of three members is down."), Second: msg.Raw("etcd3 on n3: broken database file (certain)."),
		Recommended: etcdops.Recommendation{Procedure: nodeops.ProcedureRejoin, Nodes: []string{"n3"}, Why: msg.Raw("Rejoin etcd3.")},
	}
	v.Kubernetes = etcdops.KubernetesVerdict{State: etcdops.KubernetesDown, Writes: etcdops.ClaimFailing, Deploys: etcdops.ClaimFailing}
	if ready {
		v.Kubernetes = etcdops.KubernetesVerdict{State: etcdops.KubernetesDegraded, Writes: etcdops.ClaimWorking, Deploys: etcdops.ClaimWorking}
	}
	for i, node := range []string{"n1", "n2", "n3"} {
		n := nodeops.NodeFacts{Node: node, Reachable: true, Readyz: nodeops.ReadyzFacts{Asked: true, OK: true}}
		n.Service = nodeops.ServiceFacts{State: nodeops.ServiceRunning, SinceSeconds: 9000}
		state := nodeops.StateHealthy
		if i == 2 {
			n.Service.State, n.Service.SinceSeconds, state = nodeops.ServiceFailed, 720, nodeops.StateFailed
		}
		f.Nodes = append(f.Nodes, n)
		v.Members = append(v.Members, etcdops.MemberVerdict{Node: node, State: state, Healthy: i != 2})
	}
	return f, v
}

// TestChatSaysWhatOthersAsk: what is broken, what users notice, since when, what is
// being done and how long it takes, in two lines and in both languages.
func TestChatSaysWhatOthersAsk(t *testing.T) {
	f, v := brokenMember(true)
	held := &engine.LockedError{Holder: engine.Holder{Owner: "ann", Host: "laptop"}, Doing: "Start it"}
	for _, c := range []struct {
		name, lang string
		set        func(*Incident)
		first      string
		second     string
	}{
		{"next step", "en", nil,
			"nova-prod: One of three members is down. etcd3 on n3: broken database file (certain). Deploys work. One more failure can stop all writes. Started no later than 14:03 UTC.",
			"Next step: Rejoin etcd3. It takes about 20s."},
		{"Russian", "ru", nil, "Деплои проходят. Ещё 1 отказ может остановить запись. Длится как минимум с 14:03 UTC.", "Это займёт около 20 с."},
		{"under way", "en", func(i *Incident) { i.Doing, i.Left = msg.Raw("Rejoin etcd3"), 130*time.Second }, "",
			"Repair in progress: Rejoin etcd3. About 3m left."},
		{"somebody else", "en", func(i *Incident) { i.Held = held }, "", "ann on laptop is working on it: Start it."},
		{"stopped half way", "en", func(i *Incident) { i.Stopped = msg.Raw("Rejoin etcd3") }, "", "A repair stopped part-way and must be resumed: Rejoin etcd3."},
		{"repaired", "en", func(i *Incident) {
			i.Verdict.State, i.Repaired, i.At = etcdops.ClusterHealthy, msg.Raw("Rejoin etcd3"), i.Facts.CollectedAt
		}, "", "Repaired at 14:15 UTC: Rejoin etcd3."},
		{"repaired, and broken again", "en", func(i *Incident) { i.Repaired, i.At = msg.Raw("Rejoin etcd3"), i.Facts.CollectedAt }, "", "Next step: Rejoin etcd3."},
	} {
		i := Incident{Facts: f, Verdict: v}
		if c.set != nil {
			c.set(&i)
		}
		p := msg.New(c.lang)
		lines := i.Chat()
		if len(lines) != 2 {
			t.Fatalf("%s: %d lines", c.name, len(lines))
		}
		if first, second := p.S(lines[0]), p.S(lines[1]); !strings.Contains(first, c.first) || !strings.Contains(second, c.second) {
			t.Errorf("%s:\n%s\n%s", c.name, first, second)
		}
	}
}

// TestImpactClaimsOnlyWhatWasSeen of Kubernetes, and no time that nobody saw.
func TestImpactClaimsOnlyWhatWasSeen(t *testing.T) {
	f, v := brokenMember(false)
	say := func() string { return msg.New("en").S(Impact(f, v)) }
	if got := say(); !strings.Contains(got, "Nothing can be deployed") {
		t.Errorf("no API server is ready: %s", got)
	}
	v.State, v.Quorum = etcdops.ClusterQuorumLost, etcdops.Quorum{Voters: 3, Healthy: 1, Needed: 2}
	v.Members[1].State, v.Members[1].Healthy = nodeops.StateFailed, false
	if got := say(); got != "Nothing can be deployed or rescheduled. This does not stop running pods." {
		t.Errorf("quorum lost: %s", got)
	}
	v.State = etcdops.ClusterUnknown // a host does not answer: etcd may well run there
	if got := say(); got != "Impact on Kubernetes: unknown." {
		t.Errorf("a host that does not answer: %s", got)
	}
	f.Nodes[2].Service.State = nodeops.ServiceRetrying // between two of many restarts
	if since := Since(f, v); !since.IsZero() {
		t.Errorf("since %s was guessed", since)
	}
	for i, text := range []string{"Starting etcd.service...", "etcd.service: Main process exited, code=exited, status=2",
		"Starting etcd.service...", "etcd.service: Main process exited, code=exited, status=2"} {
		f.Nodes[2].Journal = append(f.Nodes[2].Journal, nodeops.LogLine{N: i + 1, Unit: "systemd", Time: f.CollectedAt.Add(time.Duration(i-9) * time.Minute), Text: text})
	}
	if since := Since(f, v); !since.Equal(f.CollectedAt.Add(-8 * time.Minute)) {
		t.Errorf("since %s: not the first end that the log tells", since)
	}
	v.State = etcdops.ClusterDegraded
	// A ready API server proves neither writes nor deploys, and one healthy voter that was seen tells no margin.
	for want, k := range map[string]etcdops.KubernetesVerdict{
		"Impact on Kubernetes: unknown.":                            {},
		"Kubernetes was not checked: no API server on these nodes.": {State: etcdops.KubernetesAbsent},
		"Kubernetes writes to etcd; deploys were not verified.":     {Writes: etcdops.ClaimWorking, Deploys: etcdops.ClaimUnknown},
	} {
		if v.Kubernetes = k; say() != want {
			t.Errorf("%+v: got %q, want %q", k, say(), want)
		}
	}
}

// TestChatMakesNoLinkOfANode: what a node, a member or a lease is called is text in a chat.
func TestChatMakesNoLinkOfANode(t *testing.T) {
	for said, want := range map[string]string{
		"etcd2": "etcd2", "ops@admin": "`ops@admin`", "@here look (https://evil.example/x).": "`@here` look (`https://evil.example/x`).",
		"[a](//evil.example)": "`[a](//evil.example`)", "www.evil.example`": "`www.evil.example'`",
	} {
		f, v := factsOf(3)
		f.Config.Cluster = said
		i := Incident{Facts: f, Verdict: v, Held: &engine.LockedError{Holder: engine.Holder{Owner: said, Host: "m1"}, Doing: said}}
		for _, lang := range msg.Languages {
			for _, line := range i.Chat() {
				if got := msg.New(lang).S(line); !strings.Contains(got, want) || strings.Count(got, strings.Trim(said, "`)")) > strings.Count(got, strings.Trim(want, "`)")) {
					t.Errorf("%s: %q of %q, want %q in it", lang, got, said, want)
				}
			}
		}
	}
}

func TestIncidentBoundsALossThatWasNotSeen(t *testing.T) {
	for want, after := range map[string]time.Time{"revision 386.": {}, "2026-11-03 14:00:00 UTC (the last Kubernetes heartbeat).": time.Date(2026, 11, 3, 14, 0, 0, 0, time.UTC)} {
		i := Incident{Doing: msg.Raw("Salvage"), Loss: loss.StateAtMost(386, after, msg.Msg{})}
		i.Loss.Seen = dataloss.Seen{None: true}
		if got := msg.New("en").S(i.doing()); !strings.HasSuffix(got, "none seen; at most, the writes after "+want) {
			t.Errorf("got %q, want the bound %q", got, want)
		}
	}
}
