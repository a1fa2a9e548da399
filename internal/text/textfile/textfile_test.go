package textfile

import (
	"errors"
	"io"
	"math/rand/v2"
	"strings"
	"testing"
	"testing/iotest"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"

	"github.com/novatui/novatui/assets/msg"
)

func TestEveryEncodingGivesTheSameText(t *testing.T) {
	encodings := []encoding.Encoding{
		unicode.UTF8, unicode.UTF8BOM,
		unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), unicode.UTF16(unicode.BigEndian, unicode.UseBOM),
	}
	random, letters := rand.New(rand.NewPCG(1, 2)), []rune("ab: {\n\tЖ€😀")
	for range 50 {
		text := []rune("# ")
		for range random.IntN(5000) {
			text = append(text, letters[random.IntN(len(letters))])
		}
		for _, e := range encodings {
			for _, newline := range []string{"\n", "\r\n", "\r"} {
				file, err := e.NewEncoder().String(strings.ReplaceAll(string(text), "\n", newline))
				if got := Decode([]byte(file)); err != nil || string(got) != string(text) {
					t.Fatalf("%v with %q: got %.40q, want %.40q; %v", e, newline, got, string(text), err)
				}
			}
		}
	}
}

func TestReadErrorIsNotTakenForTheEnd(t *testing.T) {
	for _, head := range []string{"", "text", "\xff\xfea\x00b\x00"} {
		_, err := io.ReadAll(NewReader(io.MultiReader(strings.NewReader(head), iotest.ErrReader(io.ErrUnexpectedEOF))))
		if !errors.Is(err, io.ErrUnexpectedEOF) {
			t.Errorf("after %q: %v", head, err)
		}
	}
}

func TestFindInvalidLine(t *testing.T) {
	for text, want := range map[string]int{"": 0, "a\nЖ\n": 0, "a\n\xc6\xf3\xea\n": 2} {
		if got := FindInvalidLine(Decode([]byte(text))); got != want {
			t.Errorf("%q: line %d, want %d", text, got, want)
		}
	}
}

func TestReadNamesWhatItRefuses(t *testing.T) {
	for file, want := range map[string]string{
		"a\x00:\x00 \x00b\x00\n\x00":      "textfile.utf-16",
		"\x00a\x00:\x00 \x00b\x00\n":      "textfile.utf-16",
		"\n```yaml\na: b\n```\n":          "textfile.fence",
		"\ufeff\ufeffa:\u00a0b\u200b\r\n": "",
	} {
		text, err := Read([]byte(file))
		if why, _ := errors.AsType[msg.Error](err); why.Msg.ID != want || err == nil && string(text) != "a: b\n" {
			t.Errorf("%q: %q, %v; want %q", file, text, err, want)
		}
	}
}
