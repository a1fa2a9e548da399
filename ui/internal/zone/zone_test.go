package zone

import (
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"

	"github.com/novatui/novatui/internal/text"
)

// TestMarksSurviveCutting: wherever a line is cut, every visible cell of a zone leads to it, and no mark is left over.
func TestMarksSurviveCutting(t *testing.T) {
	dice := rand.New(rand.NewPCG(1, 2)) //nolint:gosec // test data
	letters := []string{"a", "я", "世"}
	for range 500 {
		var marked, plain string
		var want []int // the zone of each cell, -1 for none
		for i := range 4 {
			gap, word := text.Spaces(dice.IntN(3)), strings.Repeat(letters[dice.IntN(len(letters))], 1+dice.IntN(5))
			marked, plain = marked+gap+Target{Kind: Row, Index: i}.Mark("\x1b[1m"+word+"\x1b[m"), plain+gap+word
			for x := range text.Width(gap + word) {
				want = append(want, map[bool]int{true: -1, false: i}[x < len(gap)])
			}
		}
		w := 3 + dice.IntN(40)
		lines := []string{text.Cut(marked, w)}
		zones := Extract(lines)
		if strings.Contains(lines[0], opening) || ansi.Strip(lines[0]) != text.Cut(plain, w) {
			t.Fatalf("%q at %d became %q", plain, w, lines[0])
		}
		for x := range min(len(want), w-2) { // The ellipsis may take the last two cells.
			if got, found := zones.Find(x, 0); found != (want[x] >= 0) || found && got.Index != want[x] {
				t.Fatalf("%q at %d: cell %d is %+v, want %d", plain, w, x, got, want[x])
			}
		}
	}
}
