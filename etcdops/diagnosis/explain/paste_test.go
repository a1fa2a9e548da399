package explain

import (
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops/logs/logrules"
)

// fromPDF is a journal as it comes out of a printed document: backquotes for
// quotes, braces with backslashes, lines broken at a width wherever it falls, the
// next record in the middle of a line, and every record cut off by the pager.
const fromPDF = "admin@cp-2:~$ journalctl -u etcd\n\n" +
	"Feb 02 11:40:07 cp-2.example.org etcd[3120]: \\\n" +
	"\\{``level``:``info``, ``ts``:``2026-02-\n02T11:40:07.100000+0300``, ``caller``:``embed/etcd.go:310``, ``msg``:``star\n" +
	"ting an etcd server``, ``etcd-version``:``3.5.16``, ``git-s> Feb 02 11:40:07\n" +
	"cp-2.example.org etcd[3120]: \\\n" +
	"\\{``level``:``panic``, ``ts``:``2026-02-\n02T11:40:07.200000+0300``, ``caller``:``backend/backend.go:190``, ``msg``:``failed to o\n" +
	"pen database``, ``path``:``/var/lib/etcd/mem> Feb 02 11:40:07 cp-\n" +
	"2.example.org etcd[3120]: panic: failed to open database Feb 02\n" +
	"11:40:07 cp-2.example.org etcd[3120]: goroutine 98 [running]:\n" +
	"Feb 02 11:40:07 cp-2.example.org etcd[3120]:\n" +
	"go.uber.org/zap/zapcore.(*CheckedEntry).Write(0xc0001, \\{0xc0002,\n0x2, 0x2})\n"

// TestExplainDamagedPastes: what people copy out of documents, chats and
// terminals is understood as the journal itself would be.
func TestExplainDamagedPastes(t *testing.T) {
	const broken = `{"level":"panic","ts":"2026-02-02T11:40:07Z","caller":"backend/backend.go:190","msg":"failed to open database","path":"/var/lib/etcd/member/snap/db","error":"invalid database"}`
	wrapped := func(width int, s string) string {
		var b strings.Builder
		for len(s) > width {
			b.WriteString(s[:width] + "\n")
			s = s[width:]
		}
		return b.String() + s + "\n"
	}
	curly := strings.NewReplacer(`{"`, `{“`, `":"`, `”:“`, `","`, `”,“`, `"}`, `”}`).Replace(broken)
	for _, c := range []struct {
		name, text, cause string
		sure              string
		remedy            logrules.Remedy
	}{
		{"out of a document", fromPDF, "db-corrupt", "possible", logrules.UnsafeToAct},
		{"the bare line", "panic: failed to open database", "db-corrupt", "possible", logrules.UnsafeToAct},
		{"the bare line, quoted in a chat", "> «panic: failed to open database»", "db-corrupt", "possible", logrules.UnsafeToAct},
		{"the bare line, broken", "Feb 02 11:40:07 cp-2 etcd[31]: panic: failed to open\n  database\n", "db-corrupt", "possible", logrules.UnsafeToAct},
		{"cut within the reason", broken[:strings.Index(broken, "invalid")] + "open /var/lib/etc", "db-corrupt", "possible", logrules.UnsafeToAct},
		{"typographic quotes", curly, "db-corrupt", "certain", logrules.Rejoin},
		{"as a string", strings.ReplaceAll(broken, `"`, `\"`), "db-corrupt", "certain", logrules.Rejoin},
		{"hard spaces", strings.ReplaceAll(broken, " ", "\u00a0"), "db-corrupt", "certain", logrules.Rejoin},
		{"a narrow terminal", wrapped(40, "Feb 02 11:40:07 cp-2 etcd[31]: "+broken), "db-corrupt", "certain", logrules.Rejoin},
		{"a narrower one", wrapped(23, broken), "db-corrupt", "certain", logrules.Rejoin},
		{"a panic in one line", "2026-02-02 11:40:07.200000 I | etcdmain: etcd Version: 3.3.13 2026-02-02 11:40:07.300000 C | etcdmain: failed to open database goroutine 1 [running]: main.main()", "db-corrupt", "possible", logrules.UnsafeToAct},
		{"all in one line", "Feb 02 11:40:07 cp-2 etcd[31]: {\"level\":\"info\",\"msg\":\"opening\"} Feb 02 11:40:07 cp-2 etcd[31]: " + broken, "db-corrupt", "certain", logrules.Rejoin},
		{"the same words, another reason", wrapped(60, strings.Replace(broken, "invalid database", "open /var/lib/etcd/member/snap/db: permission denied", 1)), "permission", "certain", logrules.FixCause},
	} {
		t.Run(c.name, func(t *testing.T) {
			x, err := Texts(Input{Log: []Text{{"log", strings.NewReader(c.text)}}, Members: 3, Down: 1})
			if err != nil {
				t.Fatal(err)
			}
			if got := x.Causes[0]; got.ID != c.cause || string(got.Confidence) != c.sure || x.Remedy != c.remedy {
				t.Errorf("%s (%s), %s: %+v", got.ID, got.Confidence, x.Remedy, got.Evidence)
			}
		})
	}
}

func TestRetypedLinesAreRead(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"this server is not a member of the etcd cluster.\nFound [oak-1a=https://10.5.0.11:2380], expect: oak-1a=https://10.5.0.21:2380": "is now 10.5.0.21",
		"rejected connection from “10.5.0.12:4410” (tls: “10.5.0.12” does not match any of DNSNames [“oak-2”])":                          "host (10.5.0.12)",
		"failed to get etcd status for\n  https://10.5.0.12:2379: context deadline exceeded":                                             "a listed etcd member",
	} {
		if got := render(explainPaste(t, text), "en"); !strings.Contains(got, want) {
			t.Errorf("%s: %q is missing in\n%s", text, want, got)
		}
	}
}
