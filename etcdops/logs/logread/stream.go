package logread

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops/logs/etcdlog"
	"github.com/novatui/novatui/etcdops/logs/logsource"
)

const (
	// chunkBytes is the size of the parts in which a longer line is read.
	chunkBytes = 64 << 10
	// maxPrettyLines bounds a JSON record that stands over several lines.
	maxPrettyLines = 64
)

// Origin is what is known of an input before it is read.
type Origin struct {
	File, Pod string
	// Program has written all lines that name no other. It is empty if it is not known.
	Program logsource.Speaker
	// IsOutput says that this is what a command printed. It has no damage to mend, and its order is no history.
	IsOutput bool
}

// reader takes the lines of one input.
type reader struct {
	origin    Origin
	text      Text
	part      *part
	unrelated buffer
	isDump    bool
	pretty    prettyRecord
}

// prettyRecord is a JSON record over several lines, as far as it has come.
type prettyRecord struct {
	text          []byte
	number, lines int
}

// Read reads an input once, in bounded memory. An error that is a msg.Error says what is wrong with its format.
func Read(from io.Reader, origin Origin) (*Text, error) {
	r := &reader{origin: origin}
	r.beginPart(Source{Pod: origin.Pod, Program: origin.Program})
	from, err := etcdlog.Open(from)
	isRead := false
	if err == nil && !origin.IsOutput {
		from, isRead, err = r.readWhole(from)
	}
	if err == nil && !isRead {
		err = r.readStream(from)
	}
	if err != nil {
		return nil, err //nolint:wrapcheck // The caller adds the name.
	}
	r.endPretty()
	r.endPart()
	r.finish()
	return &r.text, nil
}

func (r *reader) readStream(from io.Reader) error {
	lines := bufio.NewReaderSize(from, chunkBytes)
	for n := 1; ; {
		b, err := lines.ReadSlice('\n')
		r.addLine(n, b)
		switch {
		case err == nil:
			n++
		case errors.Is(err, io.EOF):
			r.text.Lines += n
			return nil
		case !errors.Is(err, bufio.ErrBufferFull):
			return err //nolint:wrapcheck // The caller adds the name.
		}
	}
}

// addLine takes one line, or a part of a very long one.
func (r *reader) addLine(n int, b []byte) {
	if len(bytes.TrimSpace(b)) > 0 && !r.readMark(b) && !r.gatherPretty(n, b) {
		r.route(n, b)
	}
}

// gatherPretty reports whether a line is part of a JSON record that stands over several.
func (r *reader) gatherPretty(n int, b []byte) bool {
	p := &r.pretty
	if p.text == nil && (b[0] != '{' || len(bytes.TrimSpace(b)) != 1) {
		return false
	}
	if p.text == nil {
		*p = prettyRecord{text: []byte{'{'}, number: n}
		return true
	}
	if p.lines++; p.lines < 3 && listKind.Match(b) {
		p.text, r.part.isInList = nil, true
		return true
	}
	if p.text = append(append(p.text, ' '), bytes.TrimSpace(b)...); b[0] == '}' || p.lines >= maxPrettyLines {
		r.endPretty()
	}
	return true
}

func (r *reader) endPretty() {
	if b := r.pretty.text; b != nil {
		r.pretty.text = nil
		r.route(r.pretty.number, b)
	}
}

// route keeps a line with its speaker. etcd's JSON records take a way without allocations: long logs consist of them.
func (r *reader) route(n int, b []byte) {
	p := r.part
	switch {
	case p.isUnrelated || isOfOtherContainer(b):
		if !r.isDump {
			r.unrelated.add(n, b, new(logsource.Tracker).Next(string(b)))
		}
	case p.tracker.SkipEtcd(b):
		r.keepEtcd(n, b)
	case etcdlog.MayCarry(b) && r.routeCarried(n, b):
	default:
		before := *p.tracker
		l := p.tracker.Next(string(b))
		if isAboutOthers(l) {
			*p.tracker = before
			r.unrelated.add(n, b, l)
			return
		}
		r.countLine(l.Speaker)
		p.lines.add(n, b, l)
	}
}

// keepEtcd keeps what may be several records that were pasted onto one line.
func (r *reader) keepEtcd(n int, b []byte) {
	r.countLine(logsource.Etcd)
	for len(b) > 0 {
		end := len(b)
		if at := bytes.Index(b, []byte(`}{"`)); at > 0 {
			end = at + 1
		}
		r.part.lines.add(n, b[:end], logsource.Line{Speaker: logsource.Etcd, Subject: logsource.Etcd})
		b = b[end:]
	}
}

// routeCarried routes the lines inside a collector's record. It is false for a line that is none.
func (r *reader) routeCarried(n int, b []byte) bool {
	if !logsource.CarriesForeign(b) {
		if b[0] != '{' && !bytes.Contains(b, []byte(`msg="{\"`)) {
			return false
		}
		r.keepEtcd(n, b) // Unwrapping every record would cost more than all else, so only those that are kept are.
		return true
	}
	text := etcdlog.Carried(string(b))
	if len(text) >= len(b) {
		return false
	}
	for line := range strings.Lines(text) {
		r.route(n, []byte(line))
	}
	return true
}

func (r *reader) countLine(by logsource.Speaker) {
	at := slices.IndexFunc(r.text.Speakers, func(v Voice) bool { return v.Speaker == by })
	if at < 0 {
		at, r.text.Speakers = len(r.text.Speakers), append(r.text.Speakers, Voice{Speaker: by})
	}
	r.text.Speakers[at].Lines++
}

// finish finds the ends of the faults, once all sources are known.
func (r *reader) finish() {
	for _, s := range r.text.Sources {
		if s.trace(); r.origin.IsOutput {
			for _, e := range s.Entries {
				e.End = nil
			}
		}
	}
	if r.isDump {
		r.text.Sources = joinContainers(r.text.Sources)
		endAcrossSources(r.text.Sources)
	} else if entries := r.unrelated.listEntries(r.origin.File); len(entries) > 0 {
		s := &Source{Files: []string{r.origin.File}, Entries: entries, IsUnrelated: true}
		s.trace()
		r.text.Sources = append(r.text.Sources, s)
	}
}
