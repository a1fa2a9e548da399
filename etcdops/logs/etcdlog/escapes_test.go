package etcdlog

import (
	"io"
	"regexp"
	"strings"
	"testing"
	"testing/iotest"
)

func FuzzColourless(f *testing.F) {
	f.Add("permission \x1b[01;31m\x1b[Kdenied\x1b[m\x1b[K\n")
	f.Add("cut \x1b[01;\nnext line, \x1bM and \x1b[3\x1b[0m the end\x1b[")
	f.Add("\x1b[38:5:196mdenied\x1b(B\x1b[m")
	sequence := regexp.MustCompile(`\x1b([\[(][0-?]*[^\n\x1b]?)?`)
	f.Fuzz(func(t *testing.T, s string) {
		if strings.IndexFunc(s, func(r rune) bool { return r > '~' }) >= 0 {
			return // The expression counts characters, and the reader bytes.
		}
		want := sequence.ReplaceAllString(s, "")
		got, err := io.ReadAll(&colourless{from: iotest.OneByteReader(strings.NewReader(s))})
		if err != nil || string(got) != want || stripEscapes(s) != want {
			t.Errorf("%q: read %q (%v) and stripped %q, want %q", s, got, err, stripEscapes(s), want)
		}
	})
}
