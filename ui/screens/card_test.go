package screens

import (
	"strings"
	"testing"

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
	told := telling(log, 0)
	if last := told.lines[len(told.lines)-1]; len(told.lines) != 6 || !last.bad || !strings.Contains(last.text, "code=killed") {
		t.Errorf("%+v", told)
	}
}
