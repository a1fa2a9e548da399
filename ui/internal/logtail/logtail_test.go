package logtail

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/etcdops/nodeops"
)

// TestCardShowsTheKill: etcd itself wrote nothing about it, and its other words say
// nothing of the trouble.
func TestCardShowsTheKill(t *testing.T) {
	var log []nodeops.LogLine
	for range 3 {
		log = append(log,
			nodeops.LogLine{Unit: "systemd", Text: "Starting etcd.service - etcd..."},
			nodeops.LogLine{Unit: "etcd", Text: `{"level":"info","msg":"recognized and used environment variable"}`},
			nodeops.LogLine{Unit: "systemd", Text: "etcd.service: Main process exited, code=killed, status=9/KILL"},
			nodeops.LogLine{Unit: "systemd", Text: "etcd.service: Failed with result 'signal'."})
	}
	told := Extract(nodeops.NodeFacts{Journal: log}, now)
	if line, found := told.FindError(); len(told.Lines) != 1 || !found || !strings.Contains(line.Text, "code=killed") {
		t.Errorf("%+v", told)
	}
}

var now = time.Date(2026, 11, 3, 2, 0, 0, 0, time.UTC)

func logAt(secondsAgo, pid int, text string) nodeops.LogLine {
	return nodeops.LogLine{Time: now.Add(-time.Duration(secondsAgo) * time.Second), PID: pid, Unit: "etcd", Text: text}
}

const (
	saysPanic   = "panic: failed to open database"
	saysRunning = `{"level":"info","msg":"Running: "}`
	saysServing = `{"level":"info","msg":"ready to serve client requests"}`
)

func TestErrorsComeFirst(t *testing.T) {
	log := []nodeops.LogLine{logAt(9, 1, `{"level":"warn","msg":"slow"}`), logAt(8, 1, saysPanic), logAt(7, 2, `{"level":"warn","msg":"later"}`)}
	for range MaxLines {
		log = append(log, logAt(6, 2, saysRunning))
	}
	var got []string
	for _, line := range Extract(nodeops.NodeFacts{Journal: log}, now).Lines {
		got = append(got, line.Text)
	}
	if want := []string{saysPanic, "warn: later", "warn: slow"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAnErrorOfAnEarlierProcessIsCurrentOnlyInACrashLoop(t *testing.T) {
	for name, c := range map[string]struct {
		service nodeops.ServiceFacts
		later   string
		current bool
	}{
		"started again":           {nodeops.ServiceFacts{State: nodeops.ServiceRunning, SinceSeconds: 20}, saysRunning, false},
		"waiting for a quorum":    {nodeops.ServiceFacts{State: nodeops.ServiceStarting, SinceSeconds: 20}, saysRunning, false},
		"served, then stopped":    {nodeops.ServiceFacts{State: nodeops.ServiceStopped, SinceSeconds: 5}, saysServing, false},
		"between two starts":      {nodeops.ServiceFacts{State: nodeops.ServiceRetrying, Restarts: 3}, saysRunning, true},
		"in a turn of its loop":   {nodeops.ServiceFacts{State: nodeops.ServiceRunning, Restarts: 3, SinceSeconds: 20}, saysRunning, true},
		"running, of unknown age": {nodeops.ServiceFacts{State: nodeops.ServiceRunning, SinceSeconds: -1}, saysRunning, true},
	} {
		told := Extract(nodeops.NodeFacts{Service: c.service, Journal: []nodeops.LogLine{logAt(40, 1, saysPanic), logAt(19, 2, c.later)}}, now)
		if _, found := told.FindError(); found != c.current || len(told.Errors) != 1 {
			t.Errorf("%s: %+v", name, told)
		}
	}
}

func TestAProcessHasServedOnlyIfItSaidSo(t *testing.T) {
	log := []nodeops.LogLine{logAt(9, 1, saysPanic), logAt(8, 2, saysRunning), logAt(7, 3, saysRunning), logAt(6, 3, saysServing)}
	if p := Extract(nodeops.NodeFacts{Journal: log}, now).Processes; len(p) != 3 || !p[0].Served || p[1].Served || !p[2].Served {
		t.Errorf("%+v", p)
	}
}

func TestACleanStopHasNoError(t *testing.T) {
	const closed = `{"level":"error","msg":"setting up serving from embedded etcd failed."}`
	log := []nodeops.LogLine{logAt(9, 1, `{"level":"info","msg":"received signal; shutting down"}`), logAt(8, 1, closed), logAt(7, 2, closed)}
	if told := Extract(nodeops.NodeFacts{Journal: log}, now); !slices.Equal(told.Errors, []time.Time{log[2].Time}) {
		t.Errorf("%+v", told)
	}
}
