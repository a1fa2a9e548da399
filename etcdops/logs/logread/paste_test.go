package logread

import (
	"strings"
	"testing"

	"github.com/novatui/novatui/test/testkit/logtest"
)

// TestMendLeavesLogsAlone: a text in order is read line by line.
func TestMendLeavesLogsAlone(t *testing.T) {
	for _, s := range logtest.Samples(t) {
		for i, r := range mend(linesOf(strings.Join(s.Lines, "\n"))) {
			if r.N != i+1 || r.Text != s.Lines[i] {
				t.Errorf("%s: line %d became %q", s.Name, r.N, r.Text)
				break
			}
		}
	}
}
