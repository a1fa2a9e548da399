package journal

import (
	"strings"
	"testing"
	"time"
)

func TestJournalIsBounded(t *testing.T) {
	j := New("h", "m", "b", 0)
	long := strings.Repeat("x", 40<<10)
	for range 3000 {
		j.Add(Entry{Message: long})
	}
	entries, _ := j.ReadSince(0)
	if j.bytes > maxBytes || len(entries) == 0 || entries[len(entries)-1].Seq != 3000 {
		t.Errorf("%d entries, %d bytes", len(entries), j.bytes)
	}
	for range maxEntries * 2 {
		j.Add(Entry{Message: "x"})
	}
	if entries, _ = j.ReadSince(0); len(entries) != maxEntries {
		t.Errorf("%d entries", len(entries))
	}
}

func TestJournalTimeStamps(t *testing.T) {
	now := time.Date(2026, 11, 21, 3, 4, 5, 0, time.Local)
	for text, want := range map[string]time.Time{
		"now": now, "today": time.Date(2026, 11, 21, 0, 0, 0, 0, time.Local), "-5min": now.Add(-5 * time.Minute),
		"2 hours ago": now.Add(-2 * time.Hour), "2026-11-20 10:00:00": time.Date(2026, 11, 20, 10, 0, 0, 0, time.Local),
		"02:00": time.Date(2026, 11, 21, 2, 0, 0, 0, time.Local), "@1700000000.5": time.UnixMicro(1700000000500000),
		"2026-11-20 10:00:00 UTC": time.Date(2026, 11, 20, 10, 0, 0, 0, time.UTC),
	} {
		if got, err := parseStamp(text, now); err != nil || !got.Equal(want) {
			t.Errorf("%q: %v %v, want %v", text, got, err, want)
		}
	}
}
