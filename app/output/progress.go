package output

import (
	"fmt"
	"os"
	"strings"

	"golang.org/x/term"
)

// ProgressBar is a line of Stderr that is redrawn. Nothing is printed unless that is a terminal.
type ProgressBar struct {
	terminal *os.File
	label    string
	percent  int
}

// NewProgressBar returns a bar that appears with its first update.
func (c Console) NewProgressBar(label string) *ProgressBar {
	bar := &ProgressBar{label: label, percent: -1}
	if file, ok := c.Stderr.(*os.File); ok && term.IsTerminal(int(file.Fd())) {
		bar.terminal = file
	}
	return bar
}

// Update draws the bar, if it has changed.
func (b *ProgressBar) Update(done, total uint64) {
	const cells = 25
	percent := int(min(done*100/max(total, 1), 100)) //nolint:gosec // It is at most 100.
	if b.terminal == nil || percent == b.percent {
		return
	}
	b.percent = percent
	fmt.Fprintf(b.terminal, "\r%s [%-*s] %3d%%", b.label, cells, strings.Repeat("#", percent*cells/100), percent)
}

// Close ends the bar's line.
func (b *ProgressBar) Close() {
	if b.percent >= 0 {
		fmt.Fprintln(b.terminal)
	}
}
