package dashboard

import (
	"cmp"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/theme"
)

// Ranking is the live data by one attribute, the largest first. Title is a message ID.
type Ranking struct {
	Title string
	Rows  []RankedRow
}

// RankedRow is a kind, a namespace, a field manager or an object.
type RankedRow struct {
	kubeobject.Share
	// Largest are those of the database's largest objects that belong to it.
	Largest []kubeobject.Weight
}

// ListRankings returns the rankings by kind, by namespace, by field manager and by object.
func ListRankings(u etcdops.UsageFacts) []Ranking {
	rank := func(title string, shares []kubeobject.Share, name func(kubeobject.Weight) string) Ranking {
		rows := make([]RankedRow, len(shares))
		for i, share := range shares {
			rows[i].Share = share
			for _, object := range u.Largest {
				if name(object) == share.Name {
					rows[i].Largest = append(rows[i].Largest, object)
				}
			}
		}
		slices.SortStableFunc(rows, func(a, b RankedRow) int { return cmp.Compare(b.Bytes, a.Bytes) })
		return Ranking{title, rows}
	}
	largest := Ranking{Title: "ui.space.largest"}
	for i, object := range u.Largest {
		// The name comes first, because a narrow panel cuts the end.
		name := strings.TrimPrefix(object.Namespace+"/"+object.Name, "/") + " " + object.Kind
		largest.Rows = append(largest.Rows, RankedRow{kubeobject.Share{Name: name, Objects: 1, Bytes: object.Bytes}, u.Largest[i : i+1]})
	}
	return []Ranking{
		rank("ui.space.kinds", u.Kinds, func(o kubeobject.Weight) string { return o.Kind }),
		rank("ui.space.namespaces", u.Namespaces, func(o kubeobject.Weight) string { return o.Namespace }),
		rank("ui.space.writers", u.Writers, func(o kubeobject.Weight) string { return o.Writer }),
		largest,
	}
}

func convertRows(rows []RankedRow) []bar {
	bars := make([]bar, len(rows))
	for i, row := range rows {
		bars[i] = bar{text.Clean(row.Name), row.Bytes, theme.Accent}
	}
	return bars
}

// RenderRankedRow returns all that is known of a row, in lines of at most w cells.
func (r Renderer) RenderRankedRow(row RankedRow, w int) []string {
	total := msg.M("quota.db.share", "n", row.Objects, "size", r.P.Bytes(row.Bytes), "churns", row.HistoryBytes > 0, "history", r.P.Bytes(row.HistoryBytes))
	var largest []string
	for _, object := range row.Largest {
		line := r.P.T("ui.space.object", "object", object.String(), "writer", object.Writer)
		largest = append(largest, widget.Hang(text.Right(r.P.Bytes(object.Bytes), valueWidth)+"  ", text.Wrap(line, w-valueWidth-2))...)
	}
	if len(largest) > 0 {
		largest = slices.Insert(largest, 0, r.Say(theme.Dim, "ui.space.largest"))
	}
	return widget.JoinBlocks(r.Wrap(theme.Strong, total, w), largest)
}
