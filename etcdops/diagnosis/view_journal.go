package diagnosis

import (
	"slices"
	"time"

	"github.com/novatui/novatui/etcdops/logs/etcdlog"
	"github.com/novatui/novatui/etcdops/logs/logread"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// A run is what one etcd process wrote from its start to its end, with what
// systemd said about it.
type run struct {
	*logread.Process
	lines  []etcdlog.Line
	served int // index of the line that says it serves clients; -1
}

// pause is longer than any restart loop waits, and about as long as a person
// takes between two tries.
const pause = 10 * time.Minute

// apart reports whether a longer time passed between two runs.
func apart(a, b run) bool {
	end, begin := a.lines[len(a.lines)-1].Time, b.lines[0].Time
	return !end.IsZero() && !begin.IsZero() && begin.Sub(end) > pause
}

// readJournal parses a journal and puts it into the order in which it
// happened: lines may come shuffled, but each knows its time and number.
func readJournal(journal []nodeops.LogLine) []etcdlog.Line {
	lines := make([]etcdlog.Line, 0, len(journal))
	for _, l := range journal {
		lines = append(lines, etcdlog.Parse(l))
	}
	slices.SortStableFunc(lines, func(a, b etcdlog.Line) int { return a.N - b.N })
	for i := range lines {
		// A line without a time (a panic's) happened when the one before it did.
		if lines[i].Time.IsZero() && i > 0 {
			lines[i].Time = lines[i-1].Time
		}
	}
	slices.SortStableFunc(lines, func(a, b etcdlog.Line) int { return a.Time.Compare(b.Time) })
	return lines
}

// splitRuns cuts a journal into the processes that wrote it.
func splitRuns(lines []etcdlog.Line) (runs []run) {
	for _, p := range logread.ReadJournal(lines).Processes {
		if len(p.Entries) > 0 {
			before := p.Entries[0].Place - 1
			runs = append(runs, run{Process: p, lines: lines[before : before+len(p.Entries)], served: max(p.Served-before, 0) - 1})
		}
	}
	return runs
}

// current keeps the runs of the trouble that is on now. What lies before a pause that no
// restart loop makes is history too.
func current(runs []run) []run {
	first, last := etcdlog.Current(runs, func(r run) bool { return r.HasSpoken }, func(r run) bool { return r.served >= 0 })
	for i := last; i > first; i-- {
		if apart(runs[i-1], runs[i]) {
			first = i
		}
	}
	return runs[first:]
}
