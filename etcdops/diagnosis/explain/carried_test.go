package explain

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/test/testkit/labtest"
	"github.com/novatui/novatui/test/testkit/logtest"
)

// carriers are the ways in which a log reaches the one who reads it. The time of an entry grows
// by a second a line, since that is all that some of them keep of the order.
var carriers = map[string]func(lines []string) string{
	"Kibana's records": each(func(i int, l string) string {
		return object("_index", "logs", "_source", map[string]any{"@timestamp": at(i), "message": l})
	}),
	"Kibana's fields": each(func(i int, l string) string {
		return object("fields", map[string]any{"message": []string{l}, "@timestamp": []string{at(i)}})
	}),
	"Filebeat": each(func(i int, l string) string {
		return object("@timestamp", at(i), "log", map[string]any{"file": map[string]any{"path": "/var/log/x"}, "offset": i}, "message", l)
	}),
	"an answer of a search": func(lines []string) string {
		return pretty(map[string]any{"took": 3, "hits": map[string]any{"total": len(lines), "hits": entries(lines, func(i int, l string) any {
			return map[string]any{"_source": map[string]any{"message": l, "@timestamp": at(i)}}
		})}})
	},
	"Kibana's table, newest first": func(lines []string) string {
		return table(',', [][]string{{"@timestamp", "kubernetes.pod.name", "message"}}, backwards(rows(lines, func(i int, l string) []string {
			return []string{fmt.Sprintf("Nov 21, 2026 @ %02d:%02d:%02d.001", 8+i/3600, i/60%60, i%60), "etcd-m2", l}
		})))
	},
	"Grafana's text, newest first": func(lines []string) string {
		return strings.Join(backwards(rows(lines, func(i int, l string) string { return at(i) + "\t" + l })), "\n")
	},
	"Grafana's table": func(lines []string) string {
		return table(',', [][]string{{"Date", "Line", "tsNs", "labels", "id"}}, rows(lines, func(i int, l string) []string {
			return []string{at(i), l, "1763713555000000000", `{"app":"etcd"}`, fmt.Sprint(i)}
		}))
	},
	"Loki's answer": func(lines []string) string {
		return pretty(map[string]any{"status": "success", "data": map[string]any{"resultType": "streams", "result": []any{map[string]any{"stream": map[string]any{"app": "etcd"}, "values": backwards(entries(lines, func(i int, l string) any {
			return []string{fmt.Sprint(1763713555000000000 + int64(i)*1e9), l}
		}))}}}})
	},
	"CloudWatch's table": func(lines []string) string {
		return table(',', [][]string{{"timestamp", "message"}}, rows(lines, func(i int, l string) []string { return []string{fmt.Sprint(1763713555000 + i*1000), l} }))
	},
	"CloudWatch's events": func(lines []string) string {
		return pretty(map[string]any{"events": entries(lines, func(i int, l string) any {
			return map[string]any{"timestamp": 1763713555000 + i*1000, "message": l, "ingestionTime": 1}
		}), "nextForwardToken": "f/1"})
	},
	"CloudWatch's insights": func(lines []string) string {
		return pretty(map[string]any{"results": backwards(entries(lines, func(i int, l string) any {
			return []map[string]string{{"field": "@timestamp", "value": strings.Replace(at(i), "T", " ", 1)}, {"field": "@message", "value": l}}
		}))})
	},
	"Excel, semicolons": func(lines []string) string {
		return "\ufeff" + strings.ReplaceAll(table(';', [][]string{{"Logs of the masters", "", ""}, {"", "", ""}, {"Time", "Host", "Message"}}, rows(lines, func(i int, l string) []string {
			return []string{fmt.Sprintf("21.11.2026 %d:%02d", 8+i/3600, i/60%60), "master-2", l}
		})), "\n", "\r\n")
	},
	"Excel, Unicode text": func(lines []string) string {
		var b strings.Builder
		for _, u := range utf16.Encode([]rune("\ufeff" + table('\t', [][]string{{"Время", "Сообщение"}}, rows(lines, func(i int, l string) []string { return []string{at(i), l} })))) {
			b.Write([]byte{byte(u), byte(u >> 8)}) //nolint:gosec // the halves of a unit
		}
		return b.String()
	},
	"journalctl -o json": each(func(i int, l string) string {
		return object("__REALTIME_TIMESTAMP", fmt.Sprint(1763713555000000+i*1000000), "_PID", "12", "SYSLOG_IDENTIFIER", "etcd", "MESSAGE", l)
	}),
	"journalctl -o json-pretty": each(func(i int, l string) string {
		return strings.TrimSpace(pretty(map[string]any{"__REALTIME_TIMESTAMP": fmt.Sprint(1763713555000000 + i*1000000), "_PID": "12", "SYSLOG_IDENTIFIER": "etcd", "MESSAGE": l}))
	}),
	"docker": each(func(i int, l string) string { return object("log", l+"\n", "stream", "stderr", "time", at(i)) }),
	"k0s": each(func(i int, l string) string {
		return "Nov 21 08:00:00 m2 k0s[7]: time=" + quote(at(i)) + " level=info msg=" + quote(l) + " component=etcd stream=stderr"
	}),
	"a chat that joined lines": func(lines []string) string { return strings.Join(lines, " ") },
	"the newest first":         func(lines []string) string { return strings.Join(backwards(lines), "\n") + "\n" },
	"gzip": func(lines []string) string {
		return packed(lines, func(b *bytes.Buffer) packer { return gzip.NewWriter(b) })
	},
	"zstd": func(lines []string) string {
		return packed(lines, func(b *bytes.Buffer) packer { w, _ := zstd.NewWriter(b); return w })
	},
}

type packer interface {
	Write([]byte) (int, error)
	Close() error
}

func packed(lines []string, pack func(*bytes.Buffer) packer) string {
	var b bytes.Buffer
	w := pack(&b)
	_, _ = w.Write([]byte(strings.Join(lines, "\n"))) // into memory
	_ = w.Close()
	return b.String()
}

func at(i int) string { return fmt.Sprintf("2026-11-21T%02d:%02d:%02d.001Z", 8+i/3600, i/60%60, i%60) }

func rows[T any](lines []string, row func(int, string) T) (all []T) {
	for i, l := range lines {
		all = append(all, row(i, l))
	}
	return all
}

func entries(lines []string, entry func(int, string) any) []any { return rows(lines, entry) }

func backwards[T any](list []T) []T {
	list = slices.Clone(list)
	slices.Reverse(list)
	return list
}

func each(line func(int, string) string) func([]string) string {
	return func(lines []string) string { return strings.Join(rows(lines, line), "\n") + "\n" }
}

func object(pairs ...any) string {
	all := map[string]any{}
	for i := 0; i < len(pairs); i += 2 {
		all[pairs[i].(string)] = pairs[i+1]
	}
	b, _ := json.Marshal(all) // of texts and numbers
	return string(b)
}

func pretty(v any) string {
	b, _ := json.MarshalIndent(v, "", "  ") // as above
	return string(b) + "\n"
}

func table(comma rune, head, body [][]string) string {
	var b strings.Builder
	w := csv.NewWriter(&b)
	w.Comma = comma
	_ = w.WriteAll(append(head, body...)) // into memory
	return b.String()
}

// TestExplainWhateverCarriesIt: an exported, joined, packed or reversed log says what it says
// as a plain file.
func TestExplainWhateverCarriesIt(t *testing.T) {
	names := slices.Sorted(maps.Keys(carriers))
	for i, s := range logtest.Samples(t) {
		lines := slices.DeleteFunc(slices.Clone(s.Lines), func(l string) bool { return strings.TrimSpace(l) == "" })
		ask := func(text string) Answer {
			x, err := Texts(Input{Log: []Text{{"log", strings.NewReader(text)}}, Members: 3, Down: 1})
			if err != nil {
				t.Fatal(err)
			}
			return x
		}
		want := ask(strings.Join(lines, "\n"))
		for j, name := range names {
			if (i+j)%4 != 0 && !labtest.Full() {
				continue
			}
			got := ask(carriers[name](lines))
			if got.Remedy != want.Remedy || got.Causes[0].ID != want.Causes[0].ID || got.Causes[0].Confidence != want.Causes[0].Confidence {
				t.Errorf("%s, %s: %s (%s), %s; as a file %s (%s), %s", s.Name, name, got.Causes[0].ID, got.Causes[0].Confidence, got.Remedy,
					want.Causes[0].ID, want.Causes[0].Confidence, want.Remedy)
			}
		}
	}
}

// TestExplainLongExports: the same where the text is longer than a damaged paste can be, and the
// number of the line is that of the file.
func TestExplainLongExports(t *testing.T) {
	lines := make([]string, 4000)
	for i := range lines {
		lines[i] = fmt.Sprintf(`{"level":"info","ts":%q,"caller":"mvcc/index.go:214","msg":"compact tree index","revision":%d}`, at(i), i)
	}
	lines = append(lines, fmt.Sprintf(`{"level":"panic","ts":%q,"msg":"failed to open database","error":"invalid database"}`, at(len(lines))))
	last := len(lines)
	for name, line := range map[string]int{
		"Kibana's records": last, "docker": last, "k0s": last, "gzip": last, "CloudWatch's table": last + 1,
		"the newest first": 1, "Grafana's text, newest first": 1, "Kibana's table, newest first": 2,
	} {
		x, err := Texts(Input{Log: []Text{{"log", strings.NewReader(carriers[name](lines))}}, Members: 3, Down: 1})
		if err != nil {
			t.Fatal(name, err)
		}
		if c := x.Causes[0]; c.ID != "db-corrupt" || c.Evidence[0].Line != line || !strings.HasSuffix(c.Evidence[0].Text, lines[last-1]) {
			t.Errorf("%s: %s %+v", name, c.ID, c.Evidence[0])
		}
	}
}

// endless repeats a text.
type endless struct {
	text string
	at   int
}

func (e *endless) Read(p []byte) (int, error) {
	n := copy(p, e.text[e.at:])
	e.at = (e.at + n) % len(e.text)
	return n, nil
}

// TestExplainRefusesEndlessExports: what is read as a whole has a limit, and the refusal says
// what to do instead.
func TestExplainRefusesEndlessExports(t *testing.T) {
	for id, text := range map[string]string{
		"explain.file.export-large":   "time,message\n" + strings.Repeat("x,\"a long line of a log\"\n", 5000),
		"explain.file.reversed-large": strings.Join(backwards(rows(make([]string, 3000), func(i int, _ string) string { return at(i) + " m2 etcd[1]: a long line of a log" })), "\n") + "\n",
	} {
		_, err := Texts(Input{Log: []Text{{"big.log", io.MultiReader(strings.NewReader(text), &endless{text: text})}}})
		var why msg.Error
		if !errors.As(err, &why) || why.Msg.ID != "explain.file" || why.Msg.Args["why"].(msg.Msg).ID != id || !strings.Contains(why.Error(), "big.log") {
			t.Errorf("%s: %v", id, err)
		}
	}
}
