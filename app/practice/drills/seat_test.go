package drills

import (
	"strings"
	"testing"
)

// TestSeen: what a wizard tells is taken as far as it can be true.
func TestSeen(t *testing.T) {
	s, err := ParseSeen([]byte(`{"place":"nowhere","attempt":{"hints":-3},"keys":["a","` + strings.Repeat("x", 99) + `","enter"]}`))
	if err != nil || s.Place != PlaceStarts || s.Attempt.Hints != 0 || strings.Join(s.Keys, " ") != "a enter" {
		t.Errorf("%+v %v", s, err)
	}
	if s, err := ParseSeen([]byte(`{"keys":["a"` + strings.Repeat(`,"b"`, 99) + `]}`)); err != nil || len(s.Keys) != MostKeys {
		t.Errorf("%d keys, %v", len(s.Keys), err)
	}
	for _, bad := range []string{"", "{", `{"place":1}`, `{"place":"` + strings.Repeat("x", MostSeat) + `"}`} {
		if s, err := ParseSeen([]byte(bad)); err == nil || s.Place != "" {
			t.Errorf("%.20q is taken for %+v", bad, s)
		}
		if w, err := ParseWord([]byte(bad)); bad != `{"place":1}` && (err == nil || w != (Word{})) {
			t.Errorf("%.20q is taken for %+v", bad, w)
		}
	}
}
