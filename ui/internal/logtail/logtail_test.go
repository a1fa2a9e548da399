package logtail

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/etcdops"
)

// TestCardShowsTheKill: etcd itself wrote nothing about it, and its other words say
// nothing of the trouble.
func TestCardShowsTheKill(t *testing.T) {
	var log []etcdops.LogLine
	for range 3 {
		log = append(log,
			etcdops.LogLine{Unit: "systemd", Text: "Starting etcd.service - etcd..."},
			etcdops.LogLine{Unit: "etcd", Text: `{"level":"info","msg":"recognized and used environment variable"}`},
			etcdops.LogLine{Unit: "systemd", Text: "etcd.service: Main process exited, code=killed, status=9/KILL"},
			etcdops.LogLine{Unit: "systemd", Text: "etcd.service: Failed with result 'signal'."})
	}
	told := Extract(etcdops.NodeFacts{Journal: log}, now)
	if line, found := told.FindError(); len(told.Lines) != 1 || !found || !strings.Contains(line.Text, "code=killed") {
		t.Errorf("%+v", told)
	}
}

var now = time.Date(2026, 11, 3, 2, 0, 0, 0, time.UTC)

func logAt(secondsAgo, pid int, text string) etcdops.LogLine {
	return etcdops.LogLine{Time: now.Add(-time.Duration(secondsAgo) * time.Second), PID: pid, Unit: "etcd", Text: text}
}

const (
	saysPanic   = "panic: failed to open database"
	saysRunning = `{"level":"info","msg":"Running: "}`
	saysServing = `{"level":"info","msg":"ready to serve client requests"}`
)

func TestErrorsComeFirst(t *testing.T) {
	log := []etcdops.LogLine{logAt(9, 1, `{"level":"warn","msg":"slow"}`), logAt(8, 1, saysPanic), logAt(7, 2, `{"level":"warn","msg":"later"}`)}
	for range MaxLines {
		log = append(log, logAt(6, 2, saysRunning))
	}
	var got []string
	for _, line := range Extract(etcdops.NodeFacts{Journal: log}, now).Lines {
		got = append(got, line.Text)
	}
	if want := []string{saysPanic, "warn: later", "warn: slow"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAnErrorOfAnEarlierProcessIsCurrentOnlyInACrashLoop(t *testing.T) {
	for name, c := range map[string]struct {
		service etcdops.ServiceFacts
		later   string
		current bool
	}{
		"started again":           {etcdops.ServiceFacts{State: etcdops.ServiceRunning, SinceSeconds: 20}, saysRunning, false},
		"waiting for a quorum":    {etcdops.ServiceFacts{State: etcdops.ServiceStarting, SinceSeconds: 20}, saysRunning, false},
		"served, then stopped":    {etcdops.ServiceFacts{State: etcdops.ServiceStopped, SinceSeconds: 5}, saysServing, false},
		"between two starts":      {etcdops.ServiceFacts{State: etcdops.ServiceRetrying, Restarts: 3}, saysRunning, true},
		"in a turn of its loop":   {etcdops.ServiceFacts{State: etcdops.ServiceRunning, Restarts: 3, SinceSeconds: 20}, saysRunning, true},
		"running, of unknown age": {etcdops.ServiceFacts{State: etcdops.ServiceRunning, SinceSeconds: -1}, saysRunning, true},
	} {
		told := Extract(etcdops.NodeFacts{Service: c.service, Journal: []etcdops.LogLine{logAt(40, 1, saysPanic), logAt(19, 2, c.later)}}, now)
		if _, found := told.FindError(); found != c.current || len(told.Errors) != 1 {
			t.Errorf("%s: %+v", name, told)
		}
	}
}

func TestAProcessHasServedOnlyIfItSaidSo(t *testing.T) {
	log := []etcdops.LogLine{logAt(9, 1, saysPanic), logAt(8, 2, saysRunning), logAt(7, 3, saysRunning), logAt(6, 3, saysServing)}
	if p := Extract(etcdops.NodeFacts{Journal: log}, now).Processes; len(p) != 3 || !p[0].Served || p[1].Served || !p[2].Served {
		t.Errorf("%+v", p)
	}
}

func TestACleanStopHasNoError(t *testing.T) {
	const closed = `{"level":"error","msg":"setting up serving from embedded etcd failed."}`
	log := []etcdops.LogLine{logAt(9, 1, `{"level":"info","msg":"received signal; shutting down"}`), logAt(8, 1, closed), logAt(7, 2, closed)}
	if told := Extract(etcdops.NodeFacts{Journal: log}, now); !slices.Equal(told.Errors, []time.Time{log[2].Time}) {
		t.Errorf("%+v", told)
	}
}
