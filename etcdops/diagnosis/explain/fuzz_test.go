package explain

import (
	"errors"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
	"unicode/utf8"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/logs/etcdlog"
	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/test/testkit/logtest"
)

// What the fuzzing of each target found worth keeping lies in
// testdata/fuzz/TARGET; `go test` replays it.

// FuzzTexts: whatever is pasted, there is an answer, its evidence is safe to
// show and bounded, and files are read in pieces as in one.
func FuzzTexts(f *testing.F) {
	for _, c := range logtest.Seeds(f) {
		in := makeInput(c)
		f.Add(strings.Join(c.Log, "\n"), strings.Join(c.PeersLog, "\n"), strings.Join(c.Etcdctl, "\n"), c.UnitState,
			int8(in.Members), int8(in.Down))
	}
	for _, s := range []string{"time;message\n1;\"panic: x\ny\"\n", `{"events":[{"message":"panic: x"}]}`, "panic: x\rpanic: y", "PK\x03\x04", "\x1f\x8b\x08"} {
		f.Add(s, "", "", "", int8(3), int8(1))
	}
	f.Fuzz(func(t *testing.T, log, peers, tool, unit string, members, down int8) {
		explain := func(r func(string) io.Reader) Answer {
			x, err := Texts(Input{
				Log: []Text{{"log", r(log)}}, Peers: []Text{{"peers", r(peers)}}, Etcdctl: []Text{{"tool", r(tool)}},
				UnitState: unit, Members: int(members), Down: int(down),
			})
			if errors.As(err, new(msg.Error)) {
				t.Skip("a file that holds no text is refused")
			}
			if err != nil || len(x.Causes) == 0 || !slices.Contains(logrules.Remedies, x.Remedy) || x.Remedy == logrules.ByQuorum {
				t.Fatalf("%v, %+v", err, x)
			}
			return x
		}
		x := explain(func(s string) io.Reader { return strings.NewReader(s) })
		for _, c := range x.Causes {
			if len(c.Evidence) > maxShownLines {
				t.Errorf("%d lines of evidence", len(c.Evidence))
			}
			for _, e := range c.Evidence {
				if strings.ContainsAny(e.Text, "\x1b\r\n") || len(e.Text) > etcdlog.MaxText+len("…") || !utf8.ValidString(e.Text) {
					t.Errorf("shown as %q", e.Text)
				}
			}
		}
		y := explain(func(s string) io.Reader { return iotest.HalfReader(strings.NewReader(s)) })
		if x.Remedy != y.Remedy || x.Causes[0].ID != y.Causes[0].ID {
			t.Errorf("in pieces %s, %s; in one %s, %s", y.Causes[0].ID, y.Remedy, x.Causes[0].ID, x.Remedy)
		}
	})
}

// FuzzTool: the outputs of etcdctl and etcdutl, all versions and forms, and
// versions of etcd, as a flag and in a text.
func FuzzTool(f *testing.F) {
	for _, file := range logtest.CaseFiles(f) {
		for _, c := range logtest.ReadCases(f, file) {
			for _, s := range c.Etcdctl {
				f.Add(s)
			}
		}
	}
	for _, s := range []string{"3.5.0", "v3.4.13", "3.5.0-3.5.2", "3.6", "..", "99999999999999999999.1.1", "-1.2.3", "etcd Version: 3.5.1"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, text string) {
		a, err := Texts(Input{Etcdctl: []Text{{"output", strings.NewReader(text)}}, Members: Unknown, Down: Unknown})
		if err == nil && strings.ContainsAny(render(a, "en"), "\x1b\r") {
			t.Errorf("shown as %q", render(a, "en"))
		}
		IsVersion(text)
	})
}
