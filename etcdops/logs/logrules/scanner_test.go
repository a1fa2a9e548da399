package logrules

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// TestScanner compares the automaton with a plain search.
func TestScanner(t *testing.T) {
	rng := rand.New(rand.NewPCG(3, 4))
	word := func(n int) string {
		b := make([]byte, 1+rng.IntN(n))
		for i := range b {
			b[i] = "abcAB -"[rng.IntN(7)]
		}
		return string(b)
	}
	for range 300 {
		var literals []string
		for range 1 + rng.IntN(12) {
			if w := strings.ToLower(word(5)); !slices.Contains(literals, w) {
				literals = append(literals, w)
			}
		}
		s := NewScanner(literals)
		for range 20 {
			text := word(40)
			var set Literals
			found := s.Scan([]byte(text), &set)
			any := false
			for _, lit := range literals {
				one := s.Set(lit)
				want := strings.Contains(strings.ToLower(text), lit)
				any = any || want
				if set.Meets(&one) != want {
					t.Fatalf("%q in %q: %v", lit, text, set.Meets(&one))
				}
			}
			if found != any {
				t.Fatalf("%q: found %v", text, found)
			}
		}
	}
}
