package main

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
)

// printer turns the events of a call back into what go test prints without -v: a line for a package that has passed,
// and the output of the tests that have not.
type printer struct {
	out io.Writer
	// title replaces the name of the package in its line.
	title string
	// onlyFailures leaves that line out.
	onlyFailures bool
	// held is the output of the tests that are still running or have failed.
	held []event
	// lastSkip is the last line of a top-level test that was skipped.
	lastSkip string
}

func (p *printer) printLine(line []byte) {
	var e event
	switch err := json.Unmarshal(line, &e); {
	case err != nil: // go's own complaints
		fmt.Fprintf(p.out, "%s", line)
	case e.Action == "build-output":
		fmt.Fprint(p.out, e.Output)
	case e.Action == "output" && !strings.HasPrefix(e.Output, "=== "):
		p.held = append(p.held, e)
	case e.isEnd() && e.Test == "":
		p.printPackage(e)
	case e.isEnd() && status(e.Action) != failed:
		lines := p.takeOutput(func(held event) bool { return held.Package == e.Package && held.Test == e.Test })
		if status(e.Action) == skipped && !strings.Contains(e.Test, "/") && len(lines) > 1 {
			p.lastSkip = strings.TrimSpace(lines[len(lines)-2])
		}
	}
}

func (p *printer) printPackage(end event) {
	lines := p.takeOutput(func(held event) bool { return held.Package == end.Package })
	switch {
	case status(end.Action) == failed:
		fmt.Fprint(p.out, strings.Join(lines, ""))
	case p.onlyFailures:
	case p.title != "" && p.lastSkip != "":
		fmt.Fprintf(p.out, "skip\t%s\t%s\n", p.title, p.lastSkip)
	case p.title != "":
		fmt.Fprintf(p.out, "ok  \t%s\t%.3fs\n", p.title, end.Elapsed)
	case len(lines) > 0:
		fmt.Fprint(p.out, lines[len(lines)-1])
	}
}

// printHeld prints what a call has left that did not reach its end.
func (p *printer) printHeld() {
	fmt.Fprint(p.out, strings.Join(p.takeOutput(func(event) bool { return true }), ""))
}

func (p *printer) takeOutput(isWanted func(event) bool) (lines []string) {
	p.held = slices.DeleteFunc(p.held, func(e event) bool {
		if isWanted(e) {
			lines = append(lines, e.Output)
		}
		return isWanted(e)
	})
	return lines
}

// lockedWriter lets the calls that run side by side print to one place.
type lockedWriter struct {
	mu sync.Mutex
	to io.Writer
}

func (w *lockedWriter) Write(p []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.to.Write(p)
}
