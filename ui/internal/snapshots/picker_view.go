package snapshots

import (
	"errors"
	"io/fs"
	"slices"

	"github.com/novatui/novatui/app/backend/snapshotview"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/internal/zone"
	"github.com/novatui/novatui/ui/theme"
)

func (p *picker) Lines(w, h int) []string {
	t, inner := p.s.T, w-widget.PanelFrame
	status := p.renderStatus(w)
	status = status[:min(len(status), h/3)]
	label := t.S(theme.Dim, p.s.P.T("ui.picker.path")) + "  "
	rows := p.listRows()
	const borders, pathAndRule = 2, 2
	p.page = max(1, h-len(status)-borders-pathAndRule)
	panel := widget.Panel{
		Title: p.s.P.S(p.About()), Focused: true, Note: t.S(theme.Dim, formatPosition(p.at, len(rows), p.page)+p.s.P.T("ui.picker.hint")),
		Lines: []string{label + p.path.View(t.Glyph(theme.Caret), inner-text.Width(label)), t.Line(inner)},
	}
	top := findTop(p.at, len(rows), p.page)
	for i := top; i < min(len(rows), top+p.page); i++ {
		panel.Lines = append(panel.Lines, widget.ListRow(t, zone.Target{Kind: zone.Row, Index: i}, i == p.at, p.formatRow(rows[i], inner-2), inner))
	}
	switch {
	case p.listJob != nil:
		panel.Lines = append(panel.Lines, t.Status(theme.Busy, theme.Accent, p.s.P.S(p.listJob.label)))
	case p.listErr != nil:
		panel.Lines = append(panel.Lines, t.Status(theme.Caution, theme.Warn, p.s.P.S(explainListError(p.listErr))))
	case len(rows) == 0:
		panel.Lines = append(panel.Lines, t.S(theme.Dim, p.s.P.T("ui.picker.no-match")))
	}
	return slices.Concat(panel.Render(t, w, h-len(status)), status)
}

func explainListError(err error) msg.Msg {
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return msg.M("ui.picker.absent")
	case errors.Is(err, fs.ErrPermission):
		return msg.M("ui.picker.denied")
	}
	return explainError(err)
}

// formatRow returns an entry in w cells. A long name keeps its end, which has the time of a backup.
func (p *picker) formatRow(e snapshotview.Entry, w int) string {
	const sizeWidth, minName = 10, 40
	t := p.s.T
	switch {
	case e.Name == "":
		return t.S(theme.Strong, p.s.P.T("ui.picker.newest"))
	case e.IsDir:
		return t.S(theme.Accent, text.End(text.Clean(e.Name)+"/", w))
	}
	details := text.Right(p.s.P.Bytes(e.Size), sizeWidth)
	if modified := "  " + e.Modified.In(p.s.Now().Location()).Format("2006-01-02 15:04"); w-sizeWidth-len(modified) >= minName {
		details += modified
	}
	return widget.Spread(text.End(text.Clean(e.Name), w-text.Width(details)-2), t.S(theme.Dim, details), w)
}

// renderStatus returns the lines below the list: the planning, why it failed, or else what can be chosen.
func (p *picker) renderStatus(w int) []string {
	if j := p.planJob; j != nil {
		return []string{text.Cut(p.s.T.Status(theme.Busy, theme.Accent, p.s.P.S(j.label)+" "+p.s.P.Duration(p.s.Now().Sub(j.started))), w)}
	}
	if p.planErr != nil {
		return renderBlocks(p.s.Kit, describeError(p.planErr), w)
	}
	return renderBlocks(p.s.Kit, []block{{token: theme.Dim, text: msg.M("ui.picker.sources")}}, w)
}
