package logtail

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
	told := Extract(log, 0)
	if last := told.Lines[len(told.Lines)-1]; len(told.Lines) != 6 || !last.Bad || !strings.Contains(last.Text, "code=killed") {
		t.Errorf("%+v", told)
	}
}
