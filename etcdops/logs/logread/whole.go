package logread

import (
	"bytes"
	"io"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/logs/etcdlog"
)

// maxWhole bounds a text that cannot be read line by line.
const maxWhole = 64 << 20

// readWhole reads what cannot be read line by line: a short text, whose lines may have been
// damaged when it was copied, an exported log, and a log that begins with its newest line. Of
// any other text it returns the stream.
func (r *reader) readWhole(from io.Reader) (rest io.Reader, whole bool, err error) {
	text, err := io.ReadAll(io.LimitReader(from, maxPaste+1))
	if err != nil {
		return nil, false, err //nolint:wrapcheck // the caller adds the text's name
	}
	short := len(text) <= maxPaste
	if !short {
		exported := etcdlog.IsExport(text)
		if !exported && !etcdlog.NewestFirst(strings.Lines(string(text))) {
			return io.MultiReader(bytes.NewReader(text), from), false, nil
		}
		var more bytes.Buffer
		if _, err := more.ReadFrom(io.LimitReader(from, int64(maxWhole+1-len(text)))); err != nil {
			return nil, false, err //nolint:wrapcheck // as above
		}
		if text = append(text, more.Bytes()...); len(text) > maxWhole {
			id := map[bool]string{true: "explain.file.export-large", false: "explain.file.reversed-large"}[exported]
			return nil, false, msg.Error{Msg: msg.M(id, "most", maxWhole>>20)}
		}
	}
	r.text.Lines += 1 + bytes.Count(text, []byte("\n"))
	records, exported := etcdlog.Unpack(text)
	if !exported {
		records = linesOf(string(text))
	}
	if short {
		records, r.text.IsCut = removePager(records)
		records = mend(unwrapAnsible(records))
	}
	if !exported {
		records = unwrapped(records)
	}
	// An export knows its order; the times of its records may lie outside of them.
	if !exported && etcdlog.NewestFirst(func(yield func(string) bool) {
		for _, l := range records {
			if !yield(l.Text) {
				return
			}
		}
	}) {
		slices.Reverse(records)
	}
	for _, l := range records {
		for part := range slices.Chunk([]byte(l.Text), chunkBytes) {
			r.addLine(l.N, part)
		}
	}
	return nil, true, nil
}

// linesOf are the lines of a text as they stand.
func linesOf(text string) []etcdlog.Record {
	var all []etcdlog.Record
	for line := range strings.Lines(text) {
		all = append(all, etcdlog.Record{N: len(all) + 1, Text: strings.TrimRight(line, "\n")})
	}
	return all
}

// unwrapped are the lines that records of a collector carry, and all others as they are.
func unwrapped(lines []etcdlog.Record) []etcdlog.Record {
	all := make([]etcdlog.Record, 0, len(lines))
	for _, l := range lines {
		if !etcdlog.MayCarry([]byte(l.Text)) {
			all = append(all, l)
			continue
		}
		for line := range strings.Lines(etcdlog.Carried(l.Text)) {
			all = append(all, etcdlog.Record{N: l.N, Text: line})
		}
	}
	return all
}
