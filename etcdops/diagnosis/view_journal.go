package diagnosis

import (
	"slices"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/etcdlog"
)

// A run is what one etcd process wrote from its start to its end, with what
// systemd said about it.
type run struct {
	pid    int
	lines  []etcdlog.Line
	served int  // index of the line that says it serves clients; -1
	loaded bool // it read its data and found them whole
	spoke  bool // etcd itself wrote at least one line
	banner bool // etcd introduced itself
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
func readJournal(journal []etcdops.LogLine) []etcdlog.Line {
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

// splitRuns cuts a journal into the processes that wrote it: a new pid, etcd's
// first words, or systemd saying that it starts the unit begin a new one.
func splitRuns(lines []etcdlog.Line) []run {
	var runs []run
	cur := run{served: -1}
	for _, l := range lines {
		if cur.endsBefore(l) && len(cur.lines) > 0 {
			runs = append(runs, cur)
			cur = run{served: -1}
		}
		cur.take(l)
	}
	if len(cur.lines) > 0 {
		runs = append(runs, cur)
	}
	return runs
}

// endsBefore reports whether a line belongs to another process than the run's.
func (r *run) endsBefore(l etcdlog.Line) bool {
	switch {
	case l.Origin == etcdlog.Systemd:
		return l.StartsUnit()
	case l.Origin != etcdlog.Etcd:
		return false
	case l.PID != 0 && r.pid != 0:
		return l.PID != r.pid
	}
	return l.PID == 0 && r.banner && l.IsBanner()
}

// take adds a line and what it says about the run.
func (r *run) take(l etcdlog.Line) {
	if l.Origin == etcdlog.Etcd {
		r.spoke = true
		if r.pid == 0 {
			r.pid = l.PID
		}
		r.banner = r.banner || l.IsBanner()
		if l.HasServed() {
			r.served = len(r.lines)
		}
		r.loaded = r.loaded || l.HasLoaded()
	}
	r.lines = append(r.lines, l)
}

// current keeps the runs of the trouble that is on now. What lies before a pause that no
// restart loop makes is history too.
func current(runs []run) []run {
	first, last := etcdlog.Current(runs, func(r run) bool { return r.spoke }, func(r run) bool { return r.served >= 0 })
	for i := last; i > first; i-- {
		if apart(runs[i-1], runs[i]) {
			first = i
		}
	}
	return runs[first:]
}
