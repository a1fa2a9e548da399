package baseline

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/controlplane/change"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// recorded is a line of the record's index: a file as it was while its program worked.
type recorded struct {
	entry
	served time.Time
	// sum is noSum for a binary.
	sum    string
	access change.Access
}

const noSum = "-"

var (
	validSum    = regexp.MustCompile(`^[0-9a-f]{64}$`)
	validAccess = regexp.MustCompile(`^\d{1,10}:\d{1,10} [0-7]{1,4}$`)
)

func (r recorded) String() string {
	return fmt.Sprintf("%d %s %s %s", r.served.Unix(), r.sum, r.access, r.entry)
}

func parseRecorded(line string) (recorded, bool) {
	fields := strings.SplitN(line, " ", 5)
	if len(fields) < 5 || fields[1] != noSum && !validSum.MatchString(fields[1]) || !validAccess.MatchString(fields[2]+" "+fields[3]) {
		return recorded{}, false
	}
	e, ok := parseEntry(fields[4])
	return recorded{e, parseTime(fields[0]), fields[1], change.Access{Owner: fields[2], Mode: fields[3]}}, ok
}

func (s *Survey) findRecorded(e entry) (recorded, bool) {
	return lists.Find(s.record, func(r recorded) bool { return r.program == e.program && r.path == e.path })
}

// Describe says whether the node has a record.
func (s *Survey) Describe() change.Baseline {
	var last time.Time
	for _, r := range s.record {
		if r.program != change.Host && r.served.After(last) {
			last = r.served
		}
	}
	described := change.Baseline{IsCompared: true, Recorded: s.toOperatorTime(last)}
	for _, e := range s.entries {
		isRecorded := slices.ContainsFunc(s.record, func(r recorded) bool { return r.program == e.program })
		if !isRecorded && e.program != change.Host && s.files[e.path].access != (change.Access{}) {
			described.Unrecorded = lists.AppendNew(described.Unrecorded, e.program)
		}
	}
	return described
}

// locateCopy returns where the record has the content of a file, or would have it.
func (s *Survey) locateCopy(r recorded) string {
	return s.node.Host.Root + script.Dir + "/baseline/files/" + r.sum
}

// SettleTime is how long a program must have run before its files count as working. Most that fail do so at once.
const SettleTime = 30 * time.Second

// Record writes the node's record. The caller has seen the node serve. A program that has not been shown to work with
// all its files keeps its earlier entries.
func (s *Survey) Record(ctx context.Context, conn remote.Conn) error {
	index := s.buildIndex()
	if len(index) == 0 {
		return nil
	}
	c := script.Command("baseline-record.sh", remote.Change, scriptTimeout, msg.M("change.command.record"), s.node.Host.Root)
	c.Quiet = true
	for _, r := range index {
		c.Stdin += r.String() + "\n"
	}
	result, err := conn.Run(ctx, c, remote.Streams{})
	if err = cmp.Or(err, result.Check(s.node.Host.Node, c)); err != nil {
		return fmt.Errorf("recording the control plane's files: %w", err)
	}
	return nil
}

func (s *Survey) buildIndex() []recorded {
	var index []recorded
	for _, e := range s.entries {
		f := s.files[e.path]
		r := recorded{e, s.now, cmp.Or(f.sum, noSum), f.access}
		if e.kind == config && f.text == nil {
			r.kind = private
		}
		switch earlier, has := s.findRecorded(e); {
		case !s.hasProven(e.program):
		case s.isUnread(e.program, f): // a credential or a binary
			if has {
				index = append(index, earlier)
			}
		case f.access != change.Access{}:
			index = append(index, r)
		}
	}
	index = append(index, slices.DeleteFunc(slices.Clone(s.record), func(r recorded) bool { return s.hasProven(r.program) })...)
	return index[:min(len(index), maxEntries)]
}

// hasProven reports whether a program has worked for a while with its config files as they are now. The kubelet reads a
// manifest at once, so one that was only touched is as good as before.
func (s *Survey) hasProven(program string) bool {
	started, runs := s.started[program]
	if program != change.Host && (!runs || s.now.Sub(started) < SettleTime) {
		return false
	}
	return !slices.ContainsFunc(s.listAllEntries(), func(e entry) bool {
		earlier, has := s.findRecorded(e)
		f := s.files[e.path]
		// When exactly a file was deleted is unknown, and so is whether the program has started since.
		isGone := has && !s.missing[e.path].IsZero() && started.Before(earlier.served)
		return e.program == program && e.kind == config && (isGone || s.isUnread(program, f) && f.sum != earlier.sum)
	})
}

// listAllEntries returns the files that the programs read now, and those that they read when they were recorded.
func (s *Survey) listAllEntries() []entry {
	entries := slices.Clone(s.entries)
	for _, r := range s.record {
		if !slices.ContainsFunc(entries, func(e entry) bool { return e.program == r.program && e.path == r.path }) {
			entries = append(entries, r.entry)
		}
	}
	return entries
}
