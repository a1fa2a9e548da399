package untrusted

import (
	"strings"
	"testing"
	"unicode/utf8"
)

func FuzzTruncate(f *testing.F) {
	for limit := range uint8(12) {
		f.Add("aя€😀b", limit)
		f.Add("\x80\x80\x80\x80\x80\x80\x80", limit)
	}
	f.Fuzz(func(t *testing.T, s string, small uint8) {
		limit := int(small)
		got := Truncate(s, limit)
		if len(s) <= limit {
			if got != s {
				t.Fatalf("Truncate(%q, %d) = %q, want it unchanged", s, limit, got)
			}
			return
		}
		kept, marked := strings.CutSuffix(got, Ellipsis)
		if !marked || !strings.HasPrefix(s, kept) || len(kept) > limit || len(kept) <= limit-utf8.UTFMax {
			t.Errorf("Truncate(%q, %d) = %q, want the longest prefix that fits, and an ellipsis", s, limit, got)
		}
		if !utf8.ValidString(s) {
			return
		}
		if !utf8.ValidString(got) {
			t.Errorf("Truncate(%q, %d) = %q splits a character", s, limit, got)
		}
		want := s
		if runes := []rune(s); len(runes) > limit {
			want = string(runes[:limit]) + Ellipsis
		}
		if got := TruncateRunes(s, limit); got != want {
			t.Errorf("TruncateRunes(%q, %d) = %q, want %q", s, limit, got, want)
		}
	})
}
