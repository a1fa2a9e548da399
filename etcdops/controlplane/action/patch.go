package action

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/controlplane/change"
)

// Undoing is the edits that a Patch undoes in a file.
type Undoing struct {
	Source change.Source `json:"source"`
	From   string        `json:"from,omitempty"`
	Basis  change.Basis  `json:"basis"`
	Edits  []change.Edit `json:"edits"`
	// Removes says that the file itself is the edit.
	Removes bool `json:"removes,omitempty"`
}

// DescribeSource names the version that the file goes back to.
func (u Undoing) DescribeSource() msg.Msg {
	return change.File{Source: u.Source, From: u.From}.DescribeSource()
}

// FormatPieces returns what fix-file.sh puts the new file together from.
func (u Undoing) FormatPieces() []string {
	var splices []change.Splice
	for _, e := range u.Edits {
		splices = append(splices, e.Splices...)
	}
	slices.SortStableFunc(splices, func(a, b change.Splice) int {
		return cmp.Or(cmp.Compare(a.Cut.Start, b.Cut.Start), cmp.Compare(a.Cut.End, b.Cut.End))
	})
	var pieces []string
	addSpan := func(of string, s change.Span) {
		switch {
		case s.Start == s.End, of == "f" && u.Basis.Sum == "":
		case s.End == change.End:
			pieces = append(pieces, of+":"+strconv.Itoa(s.Start)+":end")
		default:
			pieces = append(pieces, of+":"+strconv.Itoa(s.Start)+":"+strconv.Itoa(s.End))
		}
	}
	next := 0
	for _, s := range splices {
		addSpan("f", change.Span{Start: next, End: s.Cut.Start})
		if addSpan("r", s.Copy); s.Text != "" {
			pieces = append(pieces, "t:"+s.Text)
		}
		next = s.Cut.End
	}
	addSpan("f", change.Span{Start: next, End: change.End})
	return pieces
}
