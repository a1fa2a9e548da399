package nodeops

import (
	"testing"

	"github.com/novatui/novatui/assets/msg"
)

func TestSizesHaveTheUnitsOfTheTables(t *testing.T) {
	for size, want := range map[int64]string{-1: "0 Б", 999: "999 Б", 5_882_000: "5,9 МБ", 9_960_000: "10 МБ", 31e6: "31 МБ", 999_600_000: "1,0 ГБ"} {
		if got := msg.New("ru").S(SizeText(size)); got != want {
			t.Errorf("%d bytes are %q, want %q", size, got, want)
		}
	}
}
