package main

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// frame is a screen and when it appeared.
type frame struct {
	screen string
	at     time.Duration
}

// animate returns an SVG that plays frames in a loop of the given length. A row is drawn once and shown whenever a
// frame has it, which keeps the file small. A viewer without animation shows the first frame.
func animate(frames []frame, length time.Duration, at size) string {
	var order []string
	drawn := make([][]string, len(frames))
	for i, f := range frames {
		drawn[i] = drawRows(f.screen)
		for _, row := range drawn[i] {
			if row != "" && !slices.Contains(order, row) {
				order = append(order, row)
			}
		}
	}
	var body strings.Builder
	for _, row := range order {
		var values, times []string
		for i, f := range frames {
			value := "hidden"
			if slices.Contains(drawn[i], row) {
				value = "visible"
			}
			if i == 0 || value != values[len(values)-1] {
				values, times = append(values, value), append(times, fmt.Sprintf("%.4f", (f.at-frames[0].at).Seconds()/length.Seconds()))
			}
		}
		fmt.Fprintf(&body, `<g visibility="%s"><animate attributeName="visibility" calcMode="discrete" values="%s" keyTimes="%s" dur="%.1fs" repeatCount="indefinite"/>`+"\n%s</g>\n",
			values[0], strings.Join(values, ";"), strings.Join(times, ";"), length.Seconds(), row)
	}
	return wrapDocument(body.String(), at)
}
