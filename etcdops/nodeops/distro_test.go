package nodeops

import (
	"slices"
	"testing"
)

func TestSplitServerLog(t *testing.T) {
	journal := []LogLine{
		{N: 1, Unit: "systemd", Text: "Starting k3s.service"},
		{N: 2, PID: 7, Text: `time="2026-01-01T00:00:00Z" level=error msg="Failed to get etcd status: connection refused"`},
		{N: 3, PID: 7, Text: `{"level":"info","msg":"starting an etcd server"}`},
		{N: 4, PID: 7, Text: `time="2026-01-01 00:00:00" level=info msg="panic: freepages" component=etcd stream=stderr`},
		{N: 5, PID: 7, Text: `time="2026-01-01T00:00:00Z" level=fatal msg="walpb: crc mismatch"`},
	}
	numbers := func(lines []LogLine) (list []int) {
		for _, l := range lines {
			list = append(list, l.N)
		}
		return list
	}
	etcd, server := SplitServerLog(journal, nil)
	if !slices.Equal(numbers(etcd), []int{1, 3, 4, 5}) || !slices.Equal(numbers(server), []int{2, 5}) || etcd[2].PID != 0 {
		t.Errorf("etcd: %+v\nserver: %+v", etcd, server)
	}
	if etcd, _ := SplitServerLog(journal, []LogLine{{N: 9}}); !slices.Equal(numbers(etcd), []int{9}) {
		t.Errorf("with a pod's log: %+v", etcd)
	}
}
