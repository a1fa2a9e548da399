// Package logread reads logs as a history, for explain, diagnose --from and the live diagnosis. It splits an input into
// its sources, gives each line a speaker, a subject and a time, and finds the line that ends each fault. What a fault
// means is left to the rules.
package logread

import (
	"slices"
	"time"

	"github.com/novatui/novatui/etcdops/logs/etcdlog"
	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/etcdops/logs/logsource"
)

// Text is one input, read.
type Text struct {
	// Sources are in the order of their first lines.
	Sources []*Source
	// Speakers are in the order of their first lines.
	Speakers []Voice
	Lines    int
	// IsCut says that a pager has cut the lines.
	IsCut bool
}

// Voice is a program, with the number of its lines.
type Voice struct {
	Speaker logsource.Speaker
	Lines   int
}

// Source is the log of one pod, host or member, or all of an input that names none.
type Source struct {
	// Files are oldest first.
	Files []string
	// Namespace, Pod and Host are known as far as the input names them.
	Namespace, Pod, Host string
	// Program is the one whose log this is by its name, and otherwise empty.
	Program logsource.Speaker
	Member  Member
	// IsMixed says that the lines of several members alternate, and nothing tells whose each one is.
	IsMixed bool
	// IsDumped says that a tool has collected the log with others, so that nobody has picked its lines.
	IsDumped bool
	// IsUnrelated says that the lines are of or about other pods and processes. A dump has no such source.
	IsUnrelated bool
	Entries     []*Entry
	// Processes are the lives of etcd, oldest first. Each entry is in one, whoever wrote it.
	Processes []*Process
}

// Member is how etcd introduces itself last.
type Member struct{ Name, ID, Version, PeerURL string }

// Entry is a line. In a long log it also stands for the lines like it that were left out before it.
type Entry struct {
	logsource.Line
	// Parsed has the level, the fields and a text that is safe to show.
	Parsed etcdlog.Line
	Text   string
	File   string
	// Number is that of the line in its file, and Place that of the entry in its source. Both begin at 1.
	Number, Place int
	Count         int
	// Time is zero if neither this line nor one before it has any, and lies in the year 0 if the format has no year.
	Time time.Time
	// End is the line that shows that this one is over. It is nil while nothing does.
	End *Entry
	// HasFaded says that no success ends the line: the program has gone on until End without repeating it.
	HasFaded bool
	// IsFallout says that the line is a result of its program's shutdown, and so no reason for it.
	IsFallout bool

	lower    string // the message and the error
	isTimed  bool   // the time is the line's own
	command  int    // how many shell commands precede it
	about    []subject
	succeeds []subject
	proof    logrules.Proof // of a success
}

// IsOver reports whether the line tells of the past.
func (e *Entry) IsOver() bool { return e.End != nil }

// HasEtcd reports whether etcd's server has written some of the lines.
func (s *Source) HasEtcd() bool {
	return !s.IsUnrelated && (s.Program == logsource.Etcd || slices.ContainsFunc(s.Entries, (*Entry).isOfServer))
}

// wholeLines is more than people pick from a log.
const wholeLines = 40

// IsWhole reports whether nobody has picked the lines: they are from a dump, or are many and show a successful start.
func (s *Source) IsWhole() bool { return s.IsDumped || len(s.Entries) >= wholeLines && s.hasStarted() }

func (s *Source) hasStarted() bool {
	return slices.ContainsFunc(s.Entries, func(e *Entry) bool {
		return slices.ContainsFunc(e.succeeds, func(of subject) bool { return of.kind == ofProgram })
	})
}

// FindEnd returns the last time that has a date.
func (s *Source) FindEnd() time.Time {
	for _, e := range slices.Backward(s.Entries) {
		if !e.Parsed.Time.IsZero() {
			return e.Parsed.Time
		}
	}
	return time.Time{}
}

// Join makes one source of the consecutive parts of a log, such as its rotated files. It takes over their entries.
func Join(parts []*Source) *Source {
	joined := *parts[len(parts)-1]
	if len(parts) == 1 {
		return &joined
	}
	joined.Files, joined.Entries = nil, nil
	for _, part := range parts {
		joined.Files, joined.Entries = append(joined.Files, part.Files...), append(joined.Entries, part.Entries...)
		joined.IsMixed = joined.IsMixed || part.IsMixed
	}
	joined.Files = slices.Compact(joined.Files)
	joined.trace()
	return &joined
}

// ReadJournal reads the log of one member, whose lines are parsed and in order.
func ReadJournal(lines []etcdlog.Line) *Source {
	s := &Source{Program: logsource.Etcd}
	for _, l := range lines {
		by := logsource.Speaker(l.Origin)
		e := &Entry{Line: logsource.Line{Speaker: by, Subject: by, Message: l.Msg}, Parsed: l, Text: l.Text, Number: l.N, Count: 1}
		e.Time, e.isTimed = l.Time, !l.Time.IsZero()
		e.classify()
		s.Entries = append(s.Entries, e)
	}
	s.trace()
	return s
}

// trace puts the entries into their processes, and finds their ends.
func (s *Source) trace() {
	for i, e := range s.Entries {
		if e.Place = i + 1; !e.isTimed && i > 0 {
			e.Time = s.Entries[i-1].Time
		}
	}
	s.splitProcesses()
	s.markFallout()
	s.endBySuccess()
	s.endByRestart()
	s.reopenLoop()
	s.endByFading()
	s.endStalls()
}

// ListSpeakers returns a voice for each entry.
func (s *Source) ListSpeakers() (voices []Voice) {
	for _, e := range s.Entries {
		voices = append(voices, Voice{e.Speaker, e.Count})
	}
	return voices
}
