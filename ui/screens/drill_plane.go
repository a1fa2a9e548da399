package screens

import (
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/theme"
)

// renderObservations shows a trainee a node's control plane, with the last errors of each part in at most some lines.
func renderObservations(p widget.Painter, all []etcdops.Observation, w, errors, linesEach int) (lines []string) {
	const nameWidth, indent = 24, 4
	for _, o := range all {
		mark := p.FormatMark(theme.OK, theme.Good)
		if !o.IsUp {
			mark = p.FormatMark(theme.Fail, theme.Bad)
		}
		lines = append(lines, text.Cut(mark+text.Left(text.Clean(o.Name), nameWidth)+" "+text.Clean(p.P.S(o.State)), w))
		for _, e := range o.Errors[max(0, len(o.Errors)-errors):] {
			if e != "" {
				lines = append(lines, widget.Indent(p.Style(theme.Command, text.WrapMax(text.Clean(text.Compact(e)), w-indent, linesEach)), indent)...)
			}
		}
	}
	return lines
}

// fitObservations gives the errors the lines that the parts leave.
func fitObservations(p widget.Painter, all []etcdops.Observation, w, h int) (lines []string) {
	for _, size := range [][2]int{{3, 3}, {1, 3}, {1, 2}, {1, 1}, {0, 1}} {
		if lines = renderObservations(p, all, w, size[0], size[1]); len(lines) <= h {
			break
		}
	}
	return p.Shorten(lines, h)
}
