package unitfile

import (
	"testing"
	"time"
)

func TestSpans(t *testing.T) {
	for text, want := range map[string]time.Duration{
		"2": 2 * time.Second, "10s": 10 * time.Second, "1min 30s": 90 * time.Second, "100ms": 100 * time.Millisecond,
		"1h": time.Hour, "1.5s": 1500 * time.Millisecond, "infinity": 0,
	} {
		if got, err := ParseSpan(text); err != nil || got != want {
			t.Errorf("%q: %v %v", text, got, err)
		}
	}
	for _, text := range []string{"", "soon", "5 parsecs", "-1"} {
		if got, err := ParseSpan(text); err == nil {
			t.Errorf("%q: %v", text, got)
		}
	}
	if got := FormatSpan(90*time.Second + 500*time.Millisecond); got != "1min 30s 500ms" {
		t.Error(got)
	}
}
