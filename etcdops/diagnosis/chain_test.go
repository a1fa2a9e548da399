package diagnosis

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
)

func saysOfPeer(peer int, message, problem string) string {
	return fmt.Sprintf(`{"level":"warn","msg":%q,"remote-peer-id":"a00%d","clock-drift":"3.1s","rtt":"0.2s","error":%q}`, message, peer, problem)
}

func saysRejected(endpoint string, peer int, problem string) string {
	return fmt.Sprintf(`{"level":"warn","msg":"rejected connection on %s endpoint","remote-addr":"10.0.0.%d:41000","error":%q}`, endpoint, peer, problem)
}

// certify gives a node a peer certificate for the address of a node, which ends some time after the facts.
func certify(n *nodeops.NodeFacts, owner int, left time.Duration) *nodeops.NodeFacts {
	n.Certs = []nodeops.CertFacts{{
		Path: "/p.pem", Use: "peer", SANs: []string{fmt.Sprintf("10.0.0.%d", owner)}, NotBefore: when.AddDate(-1, 0, 0), NotAfter: when.Add(left),
	}}
	return n
}

// formatChains returns the causes as "ID@NODE", with "?" for a suspicion and "<" before what explains it.
func formatChains(v etcdops.Verdict) string {
	var list []string
	for _, c := range v.Causes {
		s := c.ID + "@" + strings.TrimPrefix(c.Node, "master-")
		if !isCredible(c) {
			s += "?"
		}
		if !c.IsRoot() {
			s += "<" + c.ExplainedBy.ID + "@" + strings.TrimPrefix(c.ExplainedBy.Node, "master-")
		}
		list = append(list, s)
	}
	return strings.Join(list, " ")
}

func TestCausesAndTheirLinks(t *testing.T) {
	const year, probe, drift = 365 * 24 * time.Hour, "prober detected unhealthy status", "prober found high clock drift"
	const wrongName = "x509: certificate is valid for 10.0.0.1, not 10.0.0.2"
	for _, c := range []struct {
		name    string
		breakIt func(f *etcdops.Facts)
		want    string
	}{
		{"a full disk explains a corrupt database", func(f *etcdops.Facts) { badDB(f, 2).Data.FreeBytes = 0 },
			"disk-full@2 db-corrupt@2<disk-full@2"},
		{"a down member explains the quorum and its peer's network errors", func(f *etcdops.Facts) {
			badDB(f, 2)
			badDB(f, 3)
			noLeader(f)
			journal(&f.Nodes[0], 1001, saysOfPeer(3, probe, "connect: no route to host"))
		}, "db-corrupt@2 db-corrupt@3 network-partition@1<db-corrupt@3 quorum-lost@<db-corrupt@2"},
		{"a partition explains the quorum of members that all run", func(f *etcdops.Facts) {
			noLeader(f)
			journal(&f.Nodes[0], 1001, saysOfPeer(3, probe, "connect: no route to host"))
		}, "network-partition@1 quorum-lost@<network-partition@1"},
		{"no quorum explains timeouts", func(f *etcdops.Facts) {
			unreachable(f, 2)
			stopped(f, 3)
			noLeader(f)
			journal(&f.Nodes[0], 1001, saysOfPeer(2, probe, "i/o timeout"))
		}, "stopped-by-supervisor@3 network-partition@1?<quorum-lost@ quorum-lost@<stopped-by-supervisor@3"},
		{"a clock explains a certificate that is valid by the right one", func(f *etcdops.Facts) {
			certify(silent(f, 2), 2, time.Hour).Host.SkewMillis = 7_200_000
		}, "clock-skew@2 cert-expired@2<clock-skew@2"},
		{"a clock does not explain one that has expired by any", func(f *etcdops.Facts) {
			certify(silent(f, 2), 2, -time.Hour).Host.SkewMillis = 5000
		}, "cert-expired@2 clock-skew@2"},
		{"a fatal line that no rule knows stands beside a cause", func(f *etcdops.Facts) { weird(f, 2).Data.FreeBytes = 0 },
			"disk-full@2 unknown@2?"},

		{"clocks that agree overrule a drift", func(f *etcdops.Facts) { journal(&f.Nodes[0], 1001, saysOfPeer(2, drift, "")) }, ""},
		{"a drift is about the clock that is off", func(f *etcdops.Facts) {
			f.Nodes[1].Host.SkewMillis = 9000
			journal(&f.Nodes[0], 1001, saysOfPeer(2, drift, ""))
		}, "clock-skew@2"},
		{"a clock that was not read overrules nothing", func(f *etcdops.Facts) {
			f.Nodes[1].Host.SkewErrorMillis = -1
			journal(&f.Nodes[0], 1001, saysOfPeer(2, drift, ""))
		}, "clock-skew@2?"},
		{"a rough measurement leaves a suspicion", func(f *etcdops.Facts) {
			f.Nodes[1].Host.SkewErrorMillis = 4000
			journal(&f.Nodes[0], 1001, saysOfPeer(2, drift, ""))
		}, "clock-skew@1?"},
		{"a free port", func(f *etcdops.Facts) { journal(crashing(f, 2), 7, saysRunning, saysPort) }, "port-in-use@2? unknown@2?"},
		{"ports that were not looked at", func(f *etcdops.Facts) {
			journal(crashing(f, 2), 7, saysRunning, saysPort)
			f.Nodes[1].Ports = nil
		}, "port-in-use@2"},
		{"a disarmed alarm", func(f *etcdops.Facts) {
			journal(&f.Nodes[0], 1001, `{"level":"warn","msg":"failed to apply request","error":"etcdserver: mvcc: database space exceeded"}`)
		}, ""},
		{"a certificate that is in date", func(f *etcdops.Facts) {
			journal(certify(silent(f, 2), 2, year), 1002, saysRejected("peer", 1, "remote error: tls: expired certificate"))
		}, "unknown@2?"},

		{"who rejects a certificate is not who has it", func(f *etcdops.Facts) {
			silent(f, 2)
			silent(f, 3)
			noLeader(f)
			journal(&f.Nodes[0], 1001, saysRejected("peer", 2, wrongName), saysRejected("peer", 3, wrongName))
		}, "cert-bad@2 cert-bad@3 quorum-lost@<cert-bad@2"},
		{"a client is not the member on its node", func(f *etcdops.Facts) {
			stopped(f, 2)
			journal(&f.Nodes[0], 1001, saysRejected("client", 2, "x509: certificate signed by unknown authority"))
		}, "stopped-by-supervisor@2"},
		{"a sound certificate is not blamed for a peer's", func(f *etcdops.Facts) {
			certify(silent(f, 2), 1, year)
			stopped(f, 3)
			noLeader(f)
			journal(certify(&f.Nodes[0], 1, year), 1001, saysRejected("peer", 2, "remote error: tls: bad certificate"))
		}, "stopped-by-supervisor@3 cert-bad@2 quorum-lost@<stopped-by-supervisor@3"},
	} {
		t.Run(c.name, func(t *testing.T) {
			v := Diagnose(brokenBy(3, c.breakIt)())
			if got := formatChains(v); got != c.want {
				t.Errorf("got  %s\nwant %s\n%s", got, c.want, describe(v))
			}
			checkWords(t, v)
		})
	}
}

func TestSymptomQuotesTheFatalLine(t *testing.T) {
	f := cluster(3)
	journal(crashing(&f, 2), 7, saysRunning, `{"level":"error","msg":"an earlier error"}`, saysWeird)
	v := Diagnose(f)
	if c := v.Causes[0]; !c.Symptom || c.Evidence[0].Text != saysWeird || !strings.HasSuffix(msg.New("en").S(v.Second), "(symptom).") {
		t.Error(describe(v))
	}
}

func TestLinksThatAreSetStay(t *testing.T) {
	f := cluster(3)
	badDB(&f, 2).Data.FreeBytes = 0
	view := newClusterView(f)
	causes := append(findCauses(view).list, etcdops.Cause{ID: "runtime-down", Node: "master-2", Confidence: etcdops.Certain, Title: msg.Raw("no runtime")})
	causes[0].ExplainedBy = causes[2].Ref()
	linkCauses(view, assessMembers(view, causes), causes)
	if said := msg.New("en").S(describeRoot(view.nodes, causes)); causes[0].ExplainedBy != causes[2].Ref() || !strings.Contains(said, "no runtime") {
		t.Errorf("%s: %+v", said, causes)
	}
}

func TestOnlyALostNodeIsToBeDeleted(t *testing.T) {
	for name, c := range map[string]struct {
		breakIt func(f *etcdops.Facts)
		want    string
		deletes bool
	}{
		"its etcd is down":       {func(f *etcdops.Facts) { badDB(f, 2) }, "", false},
		"its API server is down": {func(f *etcdops.Facts) { f.Nodes[1].Readyz.Asked = true }, "", false},
		"it responds":            {func(*etcdops.Facts) {}, "systemctl status kubelet", false},
		"it does not respond":    {func(f *etcdops.Facts) { unreachable(f, 2) }, "systemctl status kubelet", true},
	} {
		f := brokenBy(3, c.breakIt)()
		f.Kubernetes.Nodes = slices.Grow(f.Kubernetes.Nodes, 2)[:2]
		f.Kubernetes.Nodes[0].Name, f.Kubernetes.Nodes[0].At = "master-1", when
		f.Kubernetes.Nodes[1].Name, f.Kubernetes.Nodes[1].At = "master-2", when.Add(-time.Hour)
		said := msg.New("en").T("diagnosis.rec.with-note", "why", Diagnose(f).Risks.ListWarnings(), "note", "")
		if !strings.Contains(said, c.want) || strings.Contains(said, "master-2") != (c.want != "") || strings.Contains(said, "delete node master-2") != c.deletes {
			t.Errorf("%s: %s", name, said)
		}
	}
}

func TestMeasurementNamesTheFault(t *testing.T) {
	f := cluster(3)
	journal(certify(silent(&f, 2), 1, 24*time.Hour*365), 1002, saysRejected("peer", 1, "remote error: tls: bad certificate"))
	if v := Diagnose(f); v.Causes[0].Title.ID != "diagnosis.cert-bad.name.title" {
		t.Error(describe(v))
	}
}

// A client with the wrong CA must not block the salvage of a survivor.
func TestStrangersHandshakeIsNoFault(t *testing.T) {
	for _, c := range []struct {
		endpoint         string
		answers, isFault bool
	}{{"client", true, false}, {"client", false, true}, {"peer", true, true}} {
		f := cluster(3)
		wiped(&f, 2)
		wiped(&f, 3)
		if noLeader(&f); !c.answers {
			silent(&f, 1)
		}
		journal(&f.Nodes[0], 1001, saysRejected(c.endpoint, 9, "remote error: tls: bad certificate"))
		if v := Diagnose(f); slices.ContainsFunc(v.Causes, func(cause etcdops.Cause) bool { return cause.ID == causeCertBad }) != c.isFault {
			t.Errorf("%+v: %s", c, describe(v))
		}
	}
}

func TestDiskErrorHoldsBackRejoin(t *testing.T) {
	for _, c := range []struct {
		breakIt func(*etcdops.Facts, int) *nodeops.NodeFacts
		age     time.Duration
		chains  string
		want    nodeops.Procedure
	}{
		{badDB, time.Hour, "disk-error@2 db-corrupt@2<disk-error@2", nodeops.ProcedureFixCause},
		{badDB, 72 * time.Hour, "db-corrupt@2 disk-error@2?", nodeops.ProcedureRejoin},
		{stopped, time.Hour, "stopped-by-supervisor@2 disk-error@2?", nodeops.ProcedureRestart},
	} {
		// journalctl's short-iso has a colon in its zone only in newer versions.
		for _, layout := range []string{"2006-01-02T15:04:05-0700", "2006-01-02T15:04:05-07:00"} {
			f := cluster(3)
			c.breakIt(&f, 2).DiskErrors = []string{when.Add(-c.age).Format(layout) + " master-2 kernel: I/O error, dev sdb, sector 2048 op 0x0:(READ)"}
			if v := Diagnose(f); formatChains(v) != c.chains || v.Recommended.Procedure != c.want {
				t.Errorf("got %s and %s, want %s and %s", formatChains(v), v.Recommended.Procedure, c.chains, c.want)
			}
		}
	}
}
