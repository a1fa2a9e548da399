package etcdlog_test

import (
	"bytes"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/etcdops/logs/etcdlog"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/test/testkit/logtest"
)

// FuzzParse: one line of a log, in whatever form, is taken apart, and judged where it is the
// journal of a member that is down.
func FuzzParse(f *testing.F) {
	for _, s := range logtest.Samples(f) {
		for i, l := range s.Lines {
			if i%5 == 0 {
				f.Add(l)
			}
		}
	}
	for _, c := range logtest.Seeds(f) {
		for i, l := range c.Log {
			if i%7 == 0 {
				f.Add(l)
			}
		}
	}
	f.Add(`Nov 21 07:00:00 master-2 etcd[12]: {"level":"fatal","msg":"cut off by the jou`)
	f.Add(`2019-05-11 03:20:18.227869 C | etcdmain: open /var/lib/etcd/member: permission denied`)
	f.Add(`2022-02-03T22:40:02.301472214Z stderr F {"msg":"x","error":{"a":["b\"]"]},"n":1.5e3,"u":"\u00`)
	f.Add("{\"msg\":\"\x1b[2J\u202e\",\"error\":\"\\")
	f.Fuzz(func(t *testing.T, text string) {
		l := etcdlog.Parse(nodeops.LogLine{N: 1, Text: text})
		if len(l.Text) > etcdlog.MaxText+len("…") || strings.ContainsAny(l.Text, "\x1b\n\r") || !utf8.ValidString(l.Text) {
			t.Errorf("shown as %q", l.Text)
		}
		if len(l.Fields) > 64 {
			t.Errorf("%d fields", len(l.Fields))
		}
		v := diagnosis.Diagnose(etcdops.Facts{Nodes: []nodeops.NodeFacts{{
			Node: "master-1", Reachable: true,
			Service: nodeops.ServiceFacts{Name: "etcd.service", State: nodeops.ServiceFailed, ExitCode: "exited", ExitStatus: 1},
			Journal: []nodeops.LogLine{{N: 1, Text: text}, {N: 2, Text: text, PID: 3}},
		}}})
		if len(v.Members) != 1 {
			t.Errorf("%d members", len(v.Members))
		}
	})
}

// FuzzUnpack: whatever is taken for an export, its lines are lines of the file, and they hold no
// more than it.
func FuzzUnpack(f *testing.F) {
	for _, s := range []string{
		"time,host,message\n1,m2,\"{\"\"level\"\":\"\"info\"\"}\"\n", "sep=;\nLine;x\n\"a\nb\";1\n",
		`{"hits":{"hits":[{"_source":{"message":["a"]}}]}}`, `[{"fields":{"message":"a\nb"}},`, `{"result":[{"values":[["1763713555000000000","x"]]}]}`,
		`{"MESSAGE":[112,97,110],"SYSLOG_IDENTIFIER":"etcd","__REALTIME_TIMESTAMP":"1"}`, "{\n}{}[]",
		`time="x" level=info msg="{\"level\":\"info\",\"msg\":\"a\"}"`,
	} {
		f.Add([]byte(s))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		etcdlog.IsExport(b)
		etcdlog.MayCarry(b)
		if inner := etcdlog.Carried(string(b)); len(inner) > len(b)+100 {
			t.Errorf("%q carries %q", b, inner)
		}
		all, ok := etcdlog.Unpack(b)
		if ok != (len(all) > 0) {
			t.Errorf("%v with %d lines", ok, len(all))
		}
		for _, r := range all {
			if r.N < 1 || r.N > 1+bytes.Count(b, []byte("\n")) || strings.Contains(r.Text, "\n") {
				t.Errorf("line %d: %q", r.N, r.Text)
			}
		}
	})
}
