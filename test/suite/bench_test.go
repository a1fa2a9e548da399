package suite_test

import (
	"bytes"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit"
)

// The targets, as shares of the script's: of apply, of diagnose, plan and apply together, and of a restore's outage.
const targetApply, targetAll, targetOutage = 0.9, 1.25, 0.7

// BenchmarkProcedure times novatui beside the same steps typed as one shell script over ssh (testdata), by turns on one
// lab. ratio is the median time of apply, with its verification and report, by the script's. all-ratio also counts
// diagnose and plan, which the script lacks. etcd delays every other learner by 7 s, whoever adds it
// (docs/dev/etcd.md), so undelayed-ratio compares the rounds in which it did not. outage-ratio compares the times from
// the start of a restore to the first acknowledged write.
func BenchmarkProcedure(b *testing.B) {
	if _, err := exec.LookPath("ssh"); err != nil {
		b.Skip("the scripts need ssh")
	}
	for script, name := range map[string]string{"restart": "stop", "rejoin": "corrupt-db", "restore": "lose-all"} {
		b.Run(script, func(b *testing.B) {
			w := quick(b)
			c := named(b, name)
			c.Nodes = nil
			if name != "lose-all" {
				c.Nodes = []int{1}
			}
			var all testkit.Rounds
			var ours, theirs contender
			for b.Loop() {
				c.Break(b, w)
				first := time.Now()
				file := suite.Plan(b, w, suite.Diagnose(b, w))
				planning := time.Since(first)
				all = append(all, planning+ours.measure(b, w, func() { suite.Apply(b, w, nil, file) }))
				c.Break(b, w)
				theirs.measure(b, w, func() { w.runbook(b, script) })
			}
			baseline := theirs.rounds.Report(b, "script")
			testkit.ReportAgainst(b, "ratio", ours.rounds.Report(b, "apply")/baseline, targetApply)
			testkit.ReportAgainst(b, "all-ratio", all.Report(b, "all")/baseline, targetAll)
			if script == "restore" {
				testkit.ReportAgainst(b, "outage-ratio", ours.outage.Report(b, "outage")/theirs.outage.Report(b, "script-outage"), targetOutage)
			}
			if script == "rejoin" && len(ours.undelayed) > 0 && len(theirs.undelayed) > 0 {
				b.ReportMetric(ours.undelayed.Report(b, "undelayed-apply")/theirs.undelayed.Report(b, "undelayed-script"), "undelayed-ratio")
			}
		})
	}
}

// BenchmarkOutage restores a cluster that still serves, so that only the time counts for which the restore itself
// takes it down.
func BenchmarkOutage(b *testing.B) {
	if _, err := exec.LookPath("ssh"); err != nil {
		b.Skip("the scripts need ssh")
	}
	w := quick(b)
	snapshot, _, err := w.Snapshot(b.Context())
	testkit.Must(b, err)
	run := func(args ...string) suite.Answer { return w.Novatui(b.Context(), nil, args...) }
	var ours, theirs contender
	for b.Loop() {
		ours.measure(b, w, func() {
			if a, _ := suite.Typing([]string{"restore", snapshot, "--confirm", w.Cluster()}, run); a.Exit != 0 {
				b.Fatalf("restore: exit %d\n%s", a.Exit, a.Stderr)
			}
		})
		theirs.measure(b, w, func() { w.runbook(b, "restore") })
	}
	testkit.ReportAgainst(b, "outage-ratio", ours.outage.Report(b, "outage")/theirs.outage.Report(b, "script-outage"), targetOutage)
}

// contender has the rounds of novatui or of the script.
type contender struct{ rounds, undelayed, outage testkit.Rounds }

func (c *contender) measure(b *testing.B, w *labWorld, repair func()) time.Duration {
	b.Helper()
	var clients []*clientv3.Client
	for _, node := range w.nodes {
		client, err := w.client(node)
		testkit.Must(b, err)
		defer func() { _ = client.Close() }()
		clients = append(clients, client)
	}
	write := func(ctx context.Context, member int) bool {
		// The client's own Put would wait for its connection, whose back-off would count as outage.
		connection := clients[member].ActiveConnection()
		connection.ResetConnectBackoff()
		_, err := pb.NewKVClient(connection).Put(ctx, &pb.PutRequest{Key: []byte("outage")})
		return err == nil
	}
	var took time.Duration
	outage := suite.MeasureOutage(b, len(clients), write, func() {
		began := time.Now()
		repair()
		took = time.Since(began)
	})
	c.rounds, c.outage = append(c.rounds, took), append(c.outage, outage.Duration())
	journalctl := filepath.Join(w.dir, w.nodes[1], "usr/bin/journalctl")
	journal, err := exec.CommandContext(b.Context(), journalctl, "-u", "etcd", "-o", "cat", "-n", "1000").Output() //nolint:gosec // The lab's own.
	testkit.Must(b, err)
	lastStart := journal[max(0, bytes.LastIndex(journal, []byte("starting an etcd server"))):]
	if !bytes.Contains(lastStart, []byte("failed to publish local member")) {
		c.undelayed = append(c.undelayed, took)
	}
	return took
}

// runbook types a script of testdata.
func (w *labWorld) runbook(t testing.TB, script string) {
	t.Helper()
	archive, _, err := w.Snapshot(context.Background())
	if err != nil {
		t.Fatal(err)
	}
	_, archive, _ = strings.Cut(archive, ":")
	ctx, cancel := context.WithTimeout(context.Background(), suite.Limit)
	defer cancel()
	c := exec.CommandContext(ctx, "sh", "testdata/"+script+".sh")
	c.Env = append(os.Environ(), "LAB="+w.dir, "SNAPSHOT="+archive)
	if out, err := c.CombinedOutput(); err != nil {
		t.Fatalf("%s.sh: %v\n%s", script, err, out)
	}
}

// BenchmarkDiagnose times diagnose of the lab with one dead member, the
// program's start and the connections included.
func BenchmarkDiagnose(b *testing.B) {
	w := quick(b)
	c := named(b, "stop")
	c.Break(b, w)
	for b.Loop() {
		suite.Diagnose(b, w)
	}
}

func named(t testing.TB, name string) suite.Case {
	t.Helper()
	for _, c := range suite.Cases {
		if c.Name == name {
			return c
		}
	}
	t.Fatalf("no case %q", name)
	return suite.Case{}
}
