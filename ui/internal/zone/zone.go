// Package zone marks the parts of a screen that the mouse can select. A mark is an escape sequence without width, so it
// survives padding, cutting and joining; the root model takes the marks out of the finished frame.
package zone

import (
	"strconv"
	"strings"

	"github.com/charmbracelet/x/ansi"
)

// Kind is what a zone stands for.
type Kind string

// The kinds of zones.
const (
	// Key is a label in the footer or a tab. Its name is the action.
	Key Kind = "key"
	// Row is an entry of a screen's main list, and Option one of its second list.
	Row    Kind = "row"
	Option Kind = "option"
	// Member is a member's row, card or pane.
	Member Kind = "member"
	// Command is text to paste. While one is on the screen, the terminal keeps the mouse for selecting.
	Command Kind = "command"
)

// Target identifies a zone. A screen receives it as a message when it is clicked.
type Target struct {
	Kind  Kind
	Index int
	Name  string
}

// The marks are application program commands, which no terminal prints.
const (
	opening = "\x1b_"
	closing = "\x1b\\"
)

// Mark returns s as the zone t. Zones do not nest.
func (t Target) Mark(s string) string {
	return opening + string(t.Kind) + " " + strconv.Itoa(t.Index) + " " + t.Name + closing + s + opening + closing
}

// MarkAll marks each of lines, in place.
func (t Target) MarkAll(lines []string) []string {
	for i, line := range lines {
		lines[i] = t.Mark(line)
	}
	return lines
}

type area struct {
	Target
	y, from, to int
}

// Map has the positions of the zones of a frame.
type Map []area

// Extract removes the marks from lines, and returns where they were.
func Extract(lines []string) Map {
	var areas Map
	for y, line := range lines {
		parts := strings.Split(line, opening)
		plain, open := parts[0], false
		for _, part := range parts[1:] {
			mark, rest, _ := strings.Cut(part, closing)
			x := ansi.StringWidth(plain)
			if open {
				areas[len(areas)-1].to = x
			}
			fields := strings.SplitN(mark, " ", 3)
			if open = len(fields) == 3; open {
				index, _ := strconv.Atoi(fields[1]) // Mark wrote it.
				areas = append(areas, area{Target{Kind(fields[0]), index, fields[2]}, y, x, x})
			}
			plain += rest
		}
		lines[y] = plain
	}
	return areas
}

// Find returns the zone at a cell.
func (m Map) Find(x, y int) (Target, bool) {
	for _, a := range m {
		if a.y == y && a.from <= x && x < a.to {
			return a.Target, true
		}
	}
	return Target{}, false
}

// Has reports whether the frame has a zone of a kind.
func (m Map) Has(kind Kind) bool {
	for _, a := range m {
		if a.Kind == kind {
			return true
		}
	}
	return false
}
