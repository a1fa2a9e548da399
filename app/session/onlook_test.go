package session

import (
	"strings"
	"testing"
)

// TestLogLinesAreWhole however they are cut up on the way, clean, and never endless.
func TestLogLinesAreWhole(t *testing.T) {
	var got []string
	l := &LineSplitter{To: func(lines []string) { got = append(got, lines...) }}
	for _, part := range []string{"one\ntw", "o\n\x1b[2J", "three\n", strings.Repeat("x", 3*logLongLine), "\nend\n"} {
		if n, err := l.Write([]byte(part)); n != len(part) || err != nil {
			t.Fatal(n, err)
		}
	}
	if len(got) != 5 || got[0] != "one" || got[1] != "two" || strings.Contains(got[2], "\x1b") || len(got[3]) != logLongLine || got[4] != "end" {
		t.Errorf("%d lines: %.40q", len(got), got)
	}
}
