package timeline

import (
	"cmp"
	"slices"
	"time"

	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/theme"
)

// Snapshot is a point on the timeline of a Reach.
type Snapshot struct {
	Taken time.Time
	// Written is the time of its file, if Taken is only the earliest time at which it can have been taken.
	Written time.Time
	// Continued means that the WALs lead from it to the last write.
	Continued bool
	Selected  bool
}

// Reach is the snapshots, and the span in which the WALs can restore any point in time.
type Reach struct {
	T         *theme.Theme
	P         *text.Printer
	Now       time.Time
	Snapshots []Snapshot
}

var (
	continued = cell{"◆", theme.Good}
	alone     = cell{"○", theme.Plain}
)

// FindStart returns the time of the oldest snapshot that the WALs continue; false if there is none.
func (r Reach) FindStart() (start time.Time, found bool) {
	for _, s := range r.Snapshots {
		if at := cmp.Or(s.Written, s.Taken); s.Continued && (!found || at.Before(start)) {
			start, found = at, true
		}
	}
	return start, found
}

// Render returns the line and its labels in w cells, or nothing without a snapshot.
func (r Reach) Render(w int) []string {
	if len(r.Snapshots) == 0 || w < 20 {
		return nil
	}
	a := axis{r.Now.Add(-minSpan), r.Now, w}
	for _, s := range r.Snapshots {
		if s.Taken.Before(a.start) {
			a.start = s.Taken
		}
	}
	cells, labels := slices.Repeat([]cell{unknown}, w), []rune(text.Spaces(w))
	if start, found := r.FindStart(); found {
		for x := a.locate(start); x < w; x++ {
			cells[x] = running
		}
	}
	format := func(t time.Time) string { return t.In(r.Now.Location()).Format("01-02 15:04") }
	for _, s := range r.Snapshots {
		if x := a.locate(s.Taken); s.Continued {
			cells[x] = continued
		} else if cells[x] != continued {
			cells[x] = alone
		}
		if s.Selected {
			a.placeLabel(labels, s.Taken, "▲", format(s.Taken))
		}
	}
	a.placeLabel(labels, a.end, "", r.P.T("ui.snapshots.timeline.now"))
	a.placeLabel(labels, a.start, "", format(a.start))
	return []string{renderCells(r.T, cells), r.T.S(theme.Dim, string(labels))}
}
