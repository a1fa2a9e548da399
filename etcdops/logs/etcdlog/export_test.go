package etcdlog

import (
	"archive/tar"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/klauspost/compress/gzip"
	"github.com/mholt/archives"

	"github.com/novatui/novatui/assets/msg"
)

// TestUnpack: the lines of an export, each with the number of the line of the file that has it.
func TestUnpack(t *testing.T) {
	for _, c := range []struct {
		name, in string
		want     []Record
	}{
		{"a line with breaks in its cell", "time;message\n2026-11-21 08:00:01;\"panic: x\n\ngoroutine 1 [running]:\"\n2026-11-21 08:00:02;\"a \"\"b\"\" c\"\n",
			[]Record{{2, "panic: x"}, {2, "goroutine 1 [running]:"}, {5, `a "b" c`}}},
		{"one column", "message\n\"a, b\"\n\"c, d\"\n", []Record{{2, "a, b"}, {3, "c, d"}}},
		{"no names", "m2,\"{\"\"level\"\":\"\"info\"\",\"\"msg\"\":\"\"a\"\"}\"\nm2,\"{\"\"level\"\":\"\"info\"\",\"\"msg\"\":\"\"b\"\"}\"\n",
			[]Record{{1, `{"level":"info","msg":"a"}`}, {2, `{"level":"info","msg":"b"}`}}},
		{"joined tables", "sep=,\nhost,message\nm2,a\nhost,message\nm2,b\n", []Record{{3, "a"}, {5, "b"}}},
		{"Kibana's time, newest first", "@timestamp,message\n\"Nov 21, 2026 @ 10:00:00.000\",b\n\"Nov 21, 2026 @ 09:59:59.000\",a\n", []Record{{3, "a"}, {2, "b"}}},
		{"Excel's time, newest first", "time;message\n21.11.2026 10:00;b\n21.11.2026 9:59;a\n", []Record{{3, "a"}, {2, "b"}}},
		{"a document that was cut off", "{\"events\":[\n{\"message\":\"a\"},\n{\"message\":\"b\"},\n{\"mess", []Record{{2, "a"}, {3, "b"}}},
		{"fields in columns", "level,msg,error\nfatal,discovery failed,\"bind: \"\"x\"\"\"\n", []Record{{2, `{"level":"fatal","msg":"discovery failed","error":"bind: \"x\""}`}}},
		{"etcd's own", `{"level":"info","ts":"2026-11-21T08:00:01Z","msg":"a, b","n":1}` + "\n" + `{"level":"info","msg":"b"}`, nil},
		{"plain lines behind a record", "{\"time\":\"x\",\"level\":\"INFO\",\"msg\":\"a\"}\npanic: b\n", nil},
		{"a log that speaks of a message", "2026-11-21 08:00:01.000001 I | etcdserver: a message, message, line\nx, y, z\n", nil},
		{"nothing", "", nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got, ok := Unpack([]byte(c.in)); ok != (c.want != nil) || ok && !slices.Equal(got, c.want) {
				t.Errorf("got  %+v\nwant %+v", got, c.want)
			}
		})
	}
}

func TestNewestFirst(t *testing.T) {
	for _, c := range []struct {
		lines string
		want  bool
	}{
		{"Nov 21 08:00:02 m2 etcd[1]: b\nNov 21 08:00:01 m2 etcd[1]: a", true},
		{"Nov  9 08:00:02 m2 etcd[1]: a\nNov 10 08:00:01 m2 etcd[1]: b", false},
		{`{"ts":"2026-11-21T08:00:01.002Z"}` + "\n" + `{"ts":"2026-11-21T08:00:01.001Z"}`, false}, // two that were written at once
		{"1763713556000,b\n1763713555000,a", true},
		{"no time\nat all", false},
	} {
		if got := NewestFirst(strings.SplitSeq(c.lines, "\n")); got != c.want {
			t.Errorf("%v for\n%s", got, c.lines)
		}
	}
}

// TestOpen: what is packed is read, and what holds no text is refused with the way to its log.
func TestOpen(t *testing.T) {
	const line = "panic: failed to open database\n"
	bz2, err := base64.StdEncoding.DecodeString("QlpoOTFBWSZTWZUv5ngAAA1ZgAAQQAAAED8lzAAgADFMABNChiepp6CArDvZqGiTN31KAGy10uE+LuSKcKEhKl/M8A==")
	if err != nil {
		t.Fatal(err)
	}
	var b strings.Builder
	w := gzip.NewWriter(&b)
	for i := range 5000 {
		_, _ = fmt.Fprint(w, i, line) // into memory
	}
	var compressed, archive strings.Builder
	xz, err := archives.Xz{}.OpenWriter(&compressed)
	if err != nil {
		t.Fatal(err)
	}
	_, err = io.WriteString(xz, line)
	if err := errors.Join(err, xz.Close(), w.Close(), tar.NewWriter(&archive).WriteHeader(&tar.Header{Name: "etcd.log"})); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ name, in, refused string }{
		{"plain", line, ""},
		{"a mark of UTF-8", "\ufeff" + line, ""},
		{"bzip2", string(bz2), ""},
		{"lines of an old Mac", strings.ReplaceAll(line+line, "\n", "\r"), "explain.file.cr"},
		{"UTF-16 without a mark", strings.Join(strings.Split(line, ""), "\x00"), "textfile.utf-16"},
		{"cut off", b.String()[:b.Len()/2], "explain.file.damaged"},
		{"hardly begun", b.String()[:5], "explain.file.damaged"},
		{"xz", compressed.String(), ""},
		{"a workbook", "PK\x03\x04\x14\x00", "explain.file.zip"},
		{"a binary journal", "LPKSHHRH\x00", "explain.file.journal"},
		{"tar", archive.String(), "explain.file.tar"},
	} {
		t.Run(c.name, func(t *testing.T) {
			r, err := Open(strings.NewReader(c.in))
			var text []byte
			if err == nil {
				text, err = io.ReadAll(r)
			}
			var why msg.Error
			if errors.As(err, &why) != (c.refused != "") || why.Msg.ID != c.refused || c.refused == "" && string(text) != line {
				t.Errorf("%q, %v", text, err)
			}
		})
	}
}

// TestUnpackedIsBounded: a small file can hold endlessly much.
func TestUnpackedIsBounded(t *testing.T) {
	_, err := io.Copy(io.Discard, &bounded{strings.NewReader(strings.Repeat("x", 100)), 99})
	var why msg.Error
	if !errors.As(err, &why) || why.Msg.ID != "explain.file.large" {
		t.Error(err)
	}
}

// terminal gives a text up to each end that is typed.
type terminal []string

func (t *terminal) Read(p []byte) (int, error) {
	if len(*t) == 0 {
		panic("asked again behind the end")
	}
	text := (*t)[0]
	*t = (*t)[1:]
	if text == "" {
		return 0, io.EOF
	}
	return copy(p, text), nil
}

// TestOpenEndsOnce: one Ctrl-D ends what is typed.
func TestOpenEndsOnce(t *testing.T) {
	r, err := Open(&terminal{"panic: x\n", "y\n", ""})
	if err != nil {
		t.Fatal(err)
	}
	if text, err := io.ReadAll(r); string(text) != "panic: x\ny\n" || err != nil {
		t.Errorf("%q, %v", text, err)
	}
}
