// Package planterms words the terms of a plan: its source, its preflight checks, and what it loses and keeps. Several
// screens show them, and they must read the same on each.
package planterms

import (
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows/engine"
)

// View is a plan that is about to be run, by novatui or by hand.
type View struct {
	widget.Painter
	Plan engine.Plan
	// Source is the snapshot that the plan restores. It has no Path if there is none.
	Source nodeops.Snapshot
}

const (
	// MaxTextWidth is the longest line of the terms that is still easy to read.
	MaxTextWidth = 118
	// minPathWidth is the least of a snapshot's path that is worth showing beside the title.
	minPathWidth = 24
)

// RenderTitle returns the plan's title and its source, on one line if both fit.
func (v View) RenderTitle(w int) []string {
	title := v.P.S(v.Plan.Title)
	lines := v.Style(theme.Strong, text.WrapMax(title, w, 2))
	if v.Source.Path == "" {
		return lines
	}
	node, facts := v.FormatSourceNode(), v.describeSource()
	pathWidth := w - text.Width(node+facts)
	if beside := pathWidth - text.Width(title) - 2; beside >= minPathWidth && len(lines) == 1 {
		return []string{lines[0] + "  " + node + text.End(text.Clean(v.Source.Path), beside) + facts}
	}
	// Names of snapshots differ at their end.
	return append(lines, text.Cut(node+text.End(text.Clean(v.Source.Path), max(pathWidth, minPathWidth/2))+facts, w))
}

// FormatSourceNode returns what precedes the source's path.
func (v View) FormatSourceNode() string {
	if v.Source.Node == etcdops.LocalNode {
		return v.P.T("ui.plan.source.local") + ": "
	}
	return text.Clean(v.Source.Node) + ":"
}

// describeSource returns the result of the snapshot's checksum and its revision, each after a separator.
func (v View) describeSource() string {
	separator := v.T.S(theme.Dim, " · ")
	checksum := v.T.Status(theme.Unknown, theme.Warn, v.P.T("ui.plan.source.unknown"))
	switch v.Source.Hash {
	case nodeops.HashOK:
		checksum = v.T.Status(theme.Done, theme.Good, v.P.T("ui.plan.source.verified"))
	case nodeops.HashBad:
		checksum = v.T.Status(theme.Fail, theme.Bad, v.P.T("ui.plan.source.bad"))
	case nodeops.HashMissing:
		checksum = v.T.Status(theme.Caution, theme.Warn, v.P.T("ui.plan.source.missing"))
	}
	if v.Source.Revision == 0 {
		return separator + checksum
	}
	return separator + v.P.T("ui.plan.source.revision", "revision", v.Source.Revision) + separator + checksum
}

// RenderNote returns a message in full behind its mark. Only blocks and losses are coloured throughout.
func (v View) RenderNote(mark theme.Mark, token theme.Token, m msg.Msg, w int) []string {
	body := theme.Plain
	if token == theme.Bad {
		body = token
	}
	if m.Zero() {
		return nil
	}
	lead := v.FormatMark(mark, token)
	return widget.Hang(lead, v.WrapText(body, capitalize(v.P.Whole(m), m), w-text.Width(lead)))
}

// RenderNotes returns each message behind the same mark.
func (v View) RenderNotes(mark theme.Mark, token theme.Token, messages []msg.Msg, w int) (lines []string) {
	for _, m := range messages {
		lines = append(lines, v.RenderNote(mark, token, m, w)...)
	}
	return lines
}
