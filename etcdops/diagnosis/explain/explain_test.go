package explain

import (
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/logs/logrules"
)

// TestExplainReadsForms: the same trouble in every form in which logs are copied.
func TestExplainReadsForms(t *testing.T) {
	const plain = `{"level":"panic","ts":"2026-11-03T14:00:01Z","caller":"backend/backend.go:189","msg":"failed to open database","path":"/d/member/snap/db","error":"invalid database"}`
	wide := func(big bool, s string) string {
		var b strings.Builder
		b.WriteString(map[bool]string{true: "\xfe\xff", false: "\xff\xfe"}[big])
		for _, u := range utf16.Encode([]rune(s)) {
			hi, lo := byte(u>>8), byte(u)
			if big {
				b.Write([]byte{hi, lo})
			} else {
				b.Write([]byte{lo, hi})
			}
		}
		return b.String()
	}
	for name, text := range map[string]string{
		"as it is":          plain,
		"journalctl":        "Nov 03 14:00:01 m2 etcd[12]: " + plain,
		"journalctl iso":    "2026-11-03T14:00:01+0300 m2 etcd[12]: " + plain,
		"journalctl json":   `{"_PID":"12","SYSLOG_IDENTIFIER":"etcd","MESSAGE":` + quote(plain) + `}`,
		"docker json-file":  `{"log":` + quote(plain+"\n") + `,"stream":"stderr","time":"2026-11-03T14:00:01Z"}`,
		"cri":               "2026-11-03T14:00:01.1Z stderr F " + plain,
		"compose":           "etcd-2  | " + plain,
		"compose, coloured": "\x1b[33metcd_1  |\x1b[0m " + plain,
		"kubectl --prefix":  "[pod/etcd-m2/etcd] " + plain,
		"docker -t":         "2026-11-03T14:00:01.123456789Z " + plain,
		"windows":           plain + "\r\n",
		"utf-16":            wide(false, plain+"\r\n"),
		"utf-16, big":       wide(true, plain+"\r\n"),
		"cut off":           plain[:len(plain)-1],
		"over lines":        "{\n    \"level\": \"panic\",\n    \"msg\": \"failed to open database\",\n    \"error\": \"invalid database\"\n}\n",
		"two in a line":     `{"level":"info","msg":"opening backend"}` + plain,
		"zap console":       "2026-11-03T14:00:01Z\tPANIC\tbackend/backend.go:189\tfailed to open database\t{\"path\": \"/d\", \"error\": \"invalid database\"}",
		"other keys":        `{"severity":"fatal","message":"failed to open database","error":"invalid database"}`,
		"a long line first": `{"level":"info","msg":"` + strings.Repeat("x", 300<<10) + "\"}\n" + plain,
	} {
		t.Run(name, func(t *testing.T) {
			x, err := Texts(Input{Log: []Text{{"log", strings.NewReader(text)}}, Members: 3, Down: 1})
			if err != nil {
				t.Fatal(err)
			}
			if x.Causes[0].ID != "db-corrupt" || x.Remedy != logrules.Rejoin {
				t.Errorf("%s, %s", x.Causes[0].ID, x.Remedy)
			}
		})
	}
}

func quote(s string) string {
	return `"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`).Replace(s) + `"`
}

// TestExplainCounts: what is said again and again is shown once.
func TestExplainCounts(t *testing.T) {
	log := strings.Repeat("2026-11-03 14:00:01.000001 C | etcdmain: listen tcp 10.0.0.2:2380: bind: address already in use\n\n", 5000)
	x, err := Texts(Input{Log: []Text{{"m2.log", strings.NewReader(log)}}, Members: Unknown, Down: Unknown})
	if err != nil {
		t.Fatal(err)
	}
	e := x.Causes[0].Evidence[0]
	if x.Causes[0].ID != "port-in-use" || e.File != "m2.log" || e.Line != 1 || e.LastLine != 9999 || e.Count != 5000 {
		t.Errorf("%s: %+v", x.Causes[0].ID, e)
	}
}

// TestExplainSaysOneThing: the sentence at the top and the steps below it agree, and
// neither knows more than the lines that were given.
func TestExplainSaysOneThing(t *testing.T) {
	for _, c := range []struct{ line, cause, remedy, do, not string }{
		{"etcd.service: Main process exited, code=killed, status=9/KILL", "unknown", "Fix: restart the member", "journalctl -k", "the kernel does not speak"},
		{`{"level":"warn","msg":"failed to apply request","error":"etcdserver: mvcc: database space exceeded"}`,
			"nospace-alarm", "Fix: resolve the cause", "Compact", "then restart"},
		{`{"level":"warn","msg":"retrying of unary invoker failed","error":"rpc error: code = DeadlineExceeded desc = latest balancer error: connection error: desc = \"transport: Error while dialing: failed to do connect handshake, response: \\\"HTTP/1.1 403 Forbidden"}`,
			"bad-config", "Fix: resolve the cause", "NO_PROXY", "rejects a flag"},
		{`{"level":"info","msg":"a1 [commit: 454] ignored snapshot [index: 398, term: 3]"}` + "\n" +
			`{"level":"warn","msg":"failed to publish local member to cluster through raft","error":"etcdserver: request timed out"}`,
			"data-parted", "Next step: do not act yet", "may have the newest data", "then restart"},
		{`{"level":"fatal","msg":"discovery failed","error":"listen tcp 10.0.0.2:2380: bind: address already in use"}`,
			"port-in-use", "then restart", "Then restart", "journalctl -k"},
	} {
		x, err := Texts(Input{Log: []Text{{"log", strings.NewReader(c.line)}}, Members: Unknown, Down: Unknown})
		if err != nil {
			t.Fatal(err)
		}
		p := msg.New("en")
		best := x.Causes[0]
		all := p.S(x.Verdict) + p.S(x.Why) + p.S(best.Why)
		for _, m := range best.Do {
			all += p.S(m)
		}
		if best.ID != c.cause || !strings.Contains(p.S(x.Verdict), c.remedy) || !strings.Contains(all, c.do) || strings.Contains(all, c.not) {
			t.Errorf("%s: %s", best.ID, all)
		}
	}
}

// TestExplainOfNothing: an empty file is called so.
func TestExplainOfNothing(t *testing.T) {
	for text, want := range map[string]bool{"": true, "\r\n \n": true, "x": false} {
		x, err := Texts(Input{Log: []Text{{"log", strings.NewReader(text)}}, Members: Unknown, Down: Unknown})
		if err != nil || x.Remedy != logrules.UnsafeToAct || x.Why.ID == "explain.why.empty" != want {
			t.Errorf("%q: %s, %v", text, x.Why.ID, err)
		}
	}
}

func TestDoingNothingIsNotCalledAFix(t *testing.T) {
	for remedy, want := range map[string]string{"none": "Next step:", "wait": "Next step:", "unsafe-to-act": "Next step:", "restart": "Fix:"} {
		verdict := formatVerdict(msg.M("diagnosis.unknown.title"), "likely", msg.M("explain.remedy."+remedy))
		if got := msg.New("en").S(verdict); !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q in it", remedy, got, want)
		}
	}
}
