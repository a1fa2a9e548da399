package text

import (
	"math/rand/v2"
	"strings"
	"testing"
	"time"
)

func TestAgeAtMostIsTheLeastBound(t *testing.T) {
	p, random := New("en"), rand.New(rand.NewPCG(1, 2)) //nolint:gosec // The cases must repeat.
	for range 2000 {
		d := time.Duration(random.Int64N(int64(time.Second) << random.IntN(20)))
		said := p.AgeAtMost(d)
		bound, err := time.ParseDuration(strings.Replace(said, "d", "h", 1))
		if strings.HasSuffix(said, "d") {
			bound *= 24
		}
		if err != nil || bound < d || bound > d+d/2+time.Second {
			t.Fatalf("%s is at most %q: %v", d, said, err)
		}
	}
}
