//go:build unix

package opensearch_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"math"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/app/practice/lab"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/test/testkit/labtest"
	"github.com/novatui/novatui/workflows/engine"
)

// operator runs novatui with a state directory of its own, as if through sudo.
type operator struct{ program, home string }

// run runs novatui, which must exit with a status. It returns stdout and stderr.
func (o operator) run(t *testing.T, status int, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), o.program, args...)
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + o.home, "XDG_STATE_HOME=" + o.home, "SUDO_USER=anna"}
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != status {
		t.Fatalf("%v: %v, want status %d:\n%s", args, err, status, out)
	}
	return string(out)
}

// send sends a run, and checks the exit status and what was printed.
func (o operator) send(t *testing.T, s server, run string, status int, want ...string) {
	t.Helper()
	out := strings.Join(strings.Fields(o.run(t, status, "events", run, "--send", string(s))), " ")
	for _, text := range want {
		if !strings.Contains(out, text) {
			t.Errorf("no %q in: %s", text, out)
		}
	}
}

// restoreHealthyCluster makes a real run that overrides a guard, and returns its ID.
func (o operator) restoreHealthyCluster(t *testing.T) string {
	t.Helper()
	l, err := lab.Up(t.Context(), lab.Options{Nodes: 1, Keys: 200, OwnedByCaller: true, Program: o.program})
	must(t, err)
	defer func() { must(t, l.Down(context.Background())) }()
	status, err := l.Status(t.Context())
	must(t, err)
	node := status.Nodes[0]
	snapshots, _ := filepath.Glob(filepath.Join(node.Root, "tmp/etcd_snapshot*"))
	if len(snapshots) == 0 {
		t.Fatal("the lab has no snapshot")
	}
	plan := filepath.Join(o.home, "plan.json")
	flags := []string{
		"--cluster", l.ClusterFile(),
		"--override", "restore-while-quorum=restore-while-quorum nova-lab", "--override", "newer-data-exists=newer-data-exists nova-lab",
	}
	o.run(t, 0, append([]string{"plan", "restore", "--snapshot", node.Name + ":" + snapshots[0], "--out", plan}, flags...)...)
	o.run(t, 0, append([]string{"apply", plan, "--confirm", "nova-lab"}, flags...)...)
	runs, problems := engine.Runs(filepath.Join(o.home, "novatui/runs"))
	if len(runs) != 1 {
		t.Fatal(runs, problems)
	}
	return runs[0].ID
}

// storeRun writes a run of January 2020 with n events, of which the last has the sequence number last.
func (o operator) storeRun(t *testing.T, id string, n int, last uint64) {
	t.Helper()
	plan := engine.Plan{Schema: engine.PlanSchema, Procedure: "restart", Cluster: "prod"}
	var err error
	plan.Hash, err = engine.HashOf(plan)
	must(t, err)
	encoded, err := engine.EncodePlan(plan)
	must(t, err)
	var journal bytes.Buffer
	for i := 1; i <= n; i++ {
		e := engine.Event{Run: id, Seq: uint64(i), Time: time.Date(2020, 1, 2, 3, 0, i, 0, time.UTC), Type: engine.StepDone, Step: "stop", Effect: remote.Change}
		switch i {
		case 1:
			e.Type, e.Schema, e.Hash = engine.RunStarted, engine.EventSchema, plan.Hash
		case n:
			e.Seq = last
		}
		must(t, json.NewEncoder(&journal).Encode(e))
	}
	dir := filepath.Join(o.home, "novatui/runs", id)
	must(t, os.MkdirAll(dir, 0o700))
	must(t, os.WriteFile(filepath.Join(dir, "plan.json"), encoded, 0o600))
	must(t, os.WriteFile(filepath.Join(dir, "journal.jsonl"), journal.Bytes(), 0o600))
}

// count returns how many documents match every FIELD=VALUE exactly. It also sorts by a field that only the template
// makes sortable.
func (s server) count(t *testing.T, terms ...string) int {
	t.Helper()
	var filters []string
	for _, term := range terms {
		field, value, _ := strings.Cut(term, "=")
		filters = append(filters, fmt.Sprintf(`{"term":{%q:%q}}`, field, value))
	}
	s.expect(t, http.StatusOK, http.MethodPost, "/novatui-*/_refresh", "")
	query := `{"size":1,"sort":["event.id"],"query":{"bool":{"filter":[` + strings.Join(filters, ",") + `]}}}`
	var found struct {
		Hits struct{ Total struct{ Value int } }
	}
	must(t, json.Unmarshal(s.expect(t, http.StatusOK, http.MethodPost, "/novatui-*/_search", query), &found))
	return found.Hits.Total.Value
}

func (s server) expectStored(t *testing.T, run string, want int) {
	t.Helper()
	if got := s.count(t, "novatui.run="+run); got != want {
		t.Errorf("%d events of run %s are stored, want %d", got, run, want)
	}
}

// The cases share one server, because its start takes most of the time.
func TestEventsReachOpenSearch(t *testing.T) {
	labtest.OnlyMore(t)
	prefix := findPrefix(t)
	o := operator{program: filepath.Join(t.TempDir(), "novatui"), home: t.TempDir()}
	must(t, labtest.Build(o.program, false))
	restore := o.restoreHealthyCluster(t)
	s := startServer(t, prefix)
	// A site's catch-all template must not turn our indices into data streams.
	s.expect(t, http.StatusOK, http.MethodPut, "/_index_template/site", `{"index_patterns":["nova*"],"priority":100,"data_stream":{}}`)

	t.Run("sent twice, stored once", func(t *testing.T) {
		n := strings.Count(o.run(t, 0, "events", restore), "\n")
		o.send(t, s, restore, 0, fmt.Sprintf("%d new, 0 already stored.", n))
		o.send(t, s, restore, 0, fmt.Sprintf(" 0 new, %d already stored.", n))
		s.expectStored(t, restore, n)
		if s.count(t, "user.name=anna", "novatui.operator.ssh_users=ops", "novatui.guard=restore-while-quorum", "novatui.overridden=true") == 0 {
			t.Errorf("who overrode the guard is not found:\n%s", o.run(t, 0, "events", restore))
		}
		if streams := s.expect(t, http.StatusOK, http.MethodGet, "/_data_stream", ""); bytes.Contains(streams, []byte("novatui")) {
			t.Errorf("%s", streams)
		}
	})

	t.Run("search finds what was sent", func(t *testing.T) {
		o.send(t, s, restore, 0)
		total := fmt.Sprintf(`"total": %d,`, s.count(t, "novatui.run="+restore))
		if out := o.run(t, 0, "events", "search", string(s), "-o", "json"); !strings.Contains(out, total) || !strings.Contains(out, `"override"`) {
			t.Error(out)
		}
	})
	r := responder{o, s}
	t.Run("search with several pages", r.testPages)
	t.Run("search without results", r.testNothing)
	t.Run("search that fails", r.testFailures)
	t.Run("search in the audit log of Kubernetes", r.testKubernetes)
	t.Run("search in the audit log of Vault", r.testStarVault)
	t.Run("search for the other kinds", r.testSamples)

	t.Run("partial failure", func(t *testing.T) {
		o.storeRun(t, "partial", 5, math.MaxUint64) // too large for the type long
		o.send(t, s, "partial", 1, "4 new, 0 already stored, 1 rejected.", "mapper_parsing_exception")
		s.expectStored(t, "partial", 4)
	})

	t.Run("request too large", func(t *testing.T) {
		const n = 2000
		o.storeRun(t, "large", n, n)
		s.expect(t, http.StatusRequestEntityTooLarge, http.MethodPost, "/novatui-2020.01/_bulk", o.run(t, 0, "events", "large")[:2*maxRequest])
		o.send(t, s, "large", 0, "2000 new")
		s.expectStored(t, "large", n)
	})

	t.Run("blocked index", func(t *testing.T) {
		o.storeRun(t, "before", 2, 2)
		o.send(t, s, "before", 0)
		o.storeRun(t, "blocked", 5, 5)
		s.expect(t, http.StatusOK, http.MethodPut, "/novatui-2020.01/_settings", `{"index.blocks.read_only_allow_delete":true}`)
		o.send(t, s, "blocked", 1, "5 not confirmed", "writes are blocked", "HTTP 429")
		s.expect(t, http.StatusOK, http.MethodPut, "/novatui-2020.01/_settings", `{"index.blocks.read_only_allow_delete":null}`)
		o.send(t, s, "blocked", 0, "5 new")
		s.expectStored(t, "blocked", 5)
	})
}
