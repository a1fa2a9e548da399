package widget

import (
	"math"
	"strings"

	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/theme"
)

// Gauge returns w cells that are filled to value out of limit. Anything above zero fills a cell, and only the limit
// fills all.
func Gauge(t *theme.Theme, token theme.Token, value, limit int64, w int) string {
	w = max(0, w)
	filled := 0
	switch {
	case value <= 0 || limit <= 0:
	case value >= limit:
		filled = w
	default:
		filled = max(0, min(w-1, int(math.Ceil(float64(value)/float64(limit)*float64(w)))))
	}
	return t.S(token, strings.Repeat("■", filled)) + t.S(theme.Dim, strings.Repeat("·", w-filled))
}

var eighths = []rune(" ▁▂▃▄▅▆▇█")

// Chart returns the last w values as columns of h lines, the newest on the right. A column is full at top. NaN, which
// stands for a value that was not measured, leaves a gap; zero does not. With h of 1 it is a sparkline.
func Chart(t *theme.Theme, token theme.Token, values []float64, top float64, w, h int) []string {
	w = max(0, w)
	values = values[max(0, len(values)-w):]
	lines := make([]string, max(0, h))
	for y := range lines {
		var b strings.Builder
		for _, v := range values {
			height := 0
			if !math.IsNaN(v) {
				height = max(1, int(math.Round(min(1, max(0, v)/max(top, math.SmallestNonzeroFloat64))*float64(8*h))))
			}
			b.WriteRune(eighths[max(0, min(8, height-8*(h-1-y)))])
		}
		lines[y] = text.Spaces(w-len(values)) + t.S(token, b.String())
	}
	return lines
}
