package logread

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/test/testkit"
)

// etcdLine returns a record of etcd, some seconds after ten o'clock.
func etcdLine(second int, level, message string, fields ...string) string {
	at := time.Date(2026, 1, 1, 10, 0, second, 0, time.UTC).Format(time.RFC3339)
	return fmt.Sprintf(`{"level":%q,"ts":%q,"caller":"etcdserver/server.go:1","msg":%q%s}`+"\n", level, at, message, strings.Join(fields, ""))
}

func field(key, value string) string { return fmt.Sprintf(",%q:%q", key, value) }

func begin(second int) string { return etcdLine(second, "info", "Running: ") }

func serve(second int) string {
	return begin(second) + etcdLine(second, "info", "ready to serve client requests")
}

func podLog(container, lines string) string {
	return "==== START logs for container " + container + " of pod kube-system/" + container + "-a ====\n" + lines
}

func readAll(t *testing.T, text string) *Text {
	t.Helper()
	read, err := Read(strings.NewReader(text), Origin{File: "log"})
	testkit.Must(t, err)
	return read
}

// TestEnds has a pair for most mechanisms: a fault that is over, and one that only seems to be. The last line with the
// word FAULT is judged.
func TestEnds(t *testing.T) {
	t.Parallel()
	const a, b, refused = "a1a1a1a1a1a1a1a1", "b2b2b2b2b2b2b2b2", ` 1 x.go:1] FAULT dial tcp 10.0.0.1:6443: connection refused` + "\n"
	probe := func(second int) string {
		return etcdLine(second, "warn", "prober detected unhealthy status FAULT", field("remote-peer-id", a))
	}
	active := func(second int, id string) string {
		return etcdLine(second, "info", "peer became active", field("peer-id", id))
	}
	calm := func(second int) string { return etcdLine(second, "info", "compacted") }
	stall := func(took string) string {
		return serve(0) + strings.Repeat(calm(1), wholeLines) + etcdLine(9, "warn", "slow fdatasync FAULT", field("took", took)) + calm(10)
	}
	freed := func(diff string) string {
		return etcdLine(3, "info", "finished defragmenting directory", `,"current-db-size-bytes-diff":`+diff)
	}
	warning, full := etcdLine(1, "warn", "FAULT"), etcdLine(1, "warn", "database space exceeded FAULT")
	crash := func(second int) string { return serve(second) + etcdLine(second+20, "fatal", "FAULT") }
	for name, c := range map[string]struct {
		log    string
		isOver bool
	}{
		"peer connects":             {probe(1) + active(2, a), true},
		"another peer connects":     {probe(1) + active(2, b), false},
		"serves without the peer":   {probe(1) + etcdLine(2, "info", "ready to serve client requests"), false},
		"prober lags":               {active(1, a) + probe(3), true},
		"peer is lost again":        {active(1, a) + etcdLine(2, "warn", "peer became inactive", field("peer-id", a)) + probe(3), false},
		"serves after a crash":      {crash(0) + serve(30), true},
		"serves in a crash loop":    {crash(0) + crash(30) + serve(60) + calm(61), false},
		"outlasts a crash loop":     {crash(0) + crash(30) + serve(60) + calm(200), true},
		"serves alone":              {begin(0) + etcdLine(1, "warn", "request cluster ID mismatch FAULT") + etcdLine(2, "info", "ready to serve client requests"), false},
		"another member serves":     {etcdLine(1, "fatal", "FAULT", field("local-member-id", a)) + serve(2) + etcdLine(3, "info", "x", field("local-member-id", b)), false},
		"success is older":          {etcdLine(50, "fatal", "FAULT") + serve(2), false},
		"fades":                     {serve(0) + warning + calm(900), true},
		"starts again much later":   {serve(0) + warning + begin(3600) + calm(3601), false},
		"is stopped much later":     {serve(0) + warning + etcdLine(900, "info", "received signal; shutting down") + calm(901), false},
		"short stall":               {stall("1.2s"), true},
		"long stall":                {stall("48s"), false},
		"alarm and restart":         {serve(0) + full + serve(5), false},
		"space is freed":            {serve(0) + full + freed("-4096"), true},
		"no space is freed":         {serve(0) + full + freed("0"), false},
		"kubelet registers":         {"E0101 10:00:01.000000" + refused + `I0101 10:00:02.000000 1 kubelet_node_status.go:1] "Successfully registered node"`, true},
		"kubelet only starts":       {"E0101 10:00:01.000000" + refused + `I0101 10:00:02.000000 1 server.go:1] "Started kubelet"`, false},
		"dump is made later":        {podLog("kube-scheduler", "E0101 09:00:00.000000"+refused) + podLog("etcd", calm(0)), true},
		"dump spans New Year":       {podLog("kube-scheduler", "I1230 09:00:00.000000 1 x.go:1] x\nE0101 10:00:00.000000"+refused) + podLog("etcd", calm(0)), false},
		"list of objects is cut":    {"{\n  \"kind\": \"PodList\",\n" + etcdLine(1, "fatal", "FAULT"), false},
		"file is named like a pod":  {"==> node2 <==\n" + etcdLine(1, "fatal", "FAULT"), false},
		"alarm before many reports": {etcdLine(0, "info", "x") + strings.Repeat(calm(0), keepFirst) + etcdLine(1, "warn", "alarm raised FAULT") + strings.Repeat(active(2, a), 3*maxRecords), false},
	} {
		var fault *Entry
		for _, s := range readAll(t, c.log).Sources {
			for _, e := range s.Entries {
				if strings.Contains(e.Text, "FAULT") && !s.IsUnrelated {
					fault = e
				}
			}
		}
		if fault == nil || fault.IsOver() != c.isOver {
			t.Errorf("%s: got %+v", name, fault)
		}
	}
}

func TestFoldingKeepsTheCount(t *testing.T) {
	t.Parallel()
	const lines = 5 * maxRecords
	log := readAll(t, strings.Repeat(etcdLine(1, "warn", "slow fdatasync")+etcdLine(1, "info", "compacted"), lines/2)).Sources[0]
	total := 0
	for _, e := range log.Entries {
		total += e.Count
	}
	if last := log.Entries[len(log.Entries)-1]; total != lines || len(log.Entries) > maxRecords || last.Number != lines {
		t.Errorf("%d entries stand for %d lines, up to line %d", len(log.Entries), total, last.Number)
	}
}

// FuzzRead checks that each entry is in one process, and is safe to show.
func FuzzRead(f *testing.F) {
	for _, seed := range []string{serve(0), podLog("etcd", begin(0)) + podLog("etcd", serve(1)), "==> Audit <==\n{\n}\n", "[pod/a/etcd] \x1b[1mx\n$ ls\n"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		read, err := Read(strings.NewReader(text), Origin{})
		if err != nil {
			return
		}
		for _, s := range read.Sources {
			var inProcesses []*Entry
			for _, p := range s.Processes {
				inProcesses = append(inProcesses, p.Entries...)
			}
			if !slices.Equal(inProcesses, s.Entries) || len(s.Entries) == 0 {
				t.Errorf("%d entries, and %d in processes", len(s.Entries), len(inProcesses))
			}
			for i, e := range s.Entries {
				if e.Place != i+1 || strings.ContainsAny(e.Parsed.Text+s.Pod+s.Host+s.Member.Name, "\x1b\r\n") {
					t.Errorf("got %+v in %+v", e, s)
				}
			}
		}
	})
}
