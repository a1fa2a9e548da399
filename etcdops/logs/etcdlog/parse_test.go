package etcdlog

import (
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops/nodeops"
)

func TestParse(t *testing.T) {
	for _, c := range []struct {
		name, in string
		want     Line
	}{
		{"json", `{"level":"fatal","ts":"2026-11-03T14:00:00.5Z","caller":"etcdmain/etcd.go:157","msg":"discovery failed","error":"bind: \"x\"","local-member-id":"a1","stacktrace":"go\n\tmain"}`,
			Line{Origin: Etcd, Level: "fatal", Caller: "etcdmain/etcd.go:157", Msg: "discovery failed", Err: `bind: "x"`, Structured: true, Fields: []Field{{"local-member-id", "a1"}}}},
		{"json cut by the journal viewer", `{"level":"warn","msg":"slow fdatasync","took":"1.2s","expected-dur`,
			Line{Origin: Etcd, Level: "warn", Msg: "slow fdatasync", Structured: true, Fields: []Field{{"took", "1.2s"}}}},
		{"json with other values", `{"msg":"m","n":12,"list":["a","}"],"o":{"x":1},"b":true}`,
			Line{Origin: Etcd, Msg: "m", Structured: true, Fields: []Field{{"n", "12"}, {"list", `["a","}"]`}, {"o", `{"x":1}`}, {"b", "true"}}}},
		{"journalctl's prefix", `Nov 03 14:00:00 master-2 etcd[310]: {"level":"info","msg":"hello"}`,
			Line{Origin: Etcd, PID: 310, Level: "info", Msg: "hello", Structured: true}},
		{"systemd", `Nov 03 14:00:00 master-2 systemd[1]: etcd.service: Main process exited, code=killed, status=9/KILL`,
			Line{Origin: Systemd, PID: 1, Msg: "etcd.service: Main process exited, code=killed, status=9/KILL"}},
		{"container runtime", `2022-02-03T22:40:02.301472214Z stderr F {"level":"info","msg":"received signal; shutting down"}`,
			Line{Origin: Etcd, Level: "info", Msg: "received signal; shutting down", Structured: true}},
		{"capnslog", `2017-02-04 10:11:44.784748 C | etcdmain: open /var/lib/etcd/member: permission denied`,
			Line{Origin: Etcd, Level: "fatal", Caller: "etcdmain", Msg: "open /var/lib/etcd/member: permission denied"}},
		{"panic", `panic: freepages: failed to get all reachable pages`,
			Line{Origin: Etcd, Level: "panic", Msg: "panic: freepages: failed to get all reachable pages"}},
		{"a table with a bar", `NAME | STATE | LEADER`, Line{Origin: Etcd, Msg: `NAME | STATE | LEADER`}},
		{"nothing", ``, Line{Origin: Etcd}},
	} {
		t.Run(c.name, func(t *testing.T) {
			got := Parse(nodeops.LogLine{Text: c.in})
			if got.Origin != c.want.Origin || got.Level != c.want.Level || got.Msg != c.want.Msg || got.Err != c.want.Err ||
				got.Caller != c.want.Caller || got.PID != c.want.PID || got.Structured != c.want.Structured {
				t.Errorf("got  %+v\nwant %+v", got, c.want)
			}
			if len(got.Fields) != len(c.want.Fields) {
				t.Fatalf("fields %+v, want %+v", got.Fields, c.want.Fields)
			}
			for i := range got.Fields {
				if got.Fields[i] != c.want.Fields[i] {
					t.Errorf("field %+v, want %+v", got.Fields[i], c.want.Fields[i])
				}
			}
			if strings.Contains(got.Text, "stacktrace") {
				t.Errorf("shown with its stack trace: %s", got.Text)
			}
		})
	}
}
