package etcdlog

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"errors"
	"io"
	"slices"
	"strings"
)

// Record is a line of a log, with the number of the line of the file in which it begins.
type Record struct {
	N    int
	Text string // without its line break
}

// IsExport reports whether a long text that begins so is a table or one JSON document, which
// Unpack reads as a whole. Where each line is a record of its own, Carried is enough.
func IsExport(head []byte) bool {
	first, _, _ := bytes.Cut(head, []byte("\n"))
	if isOwn(string(first)) || Carried(string(first)) != string(first) {
		return false
	}
	if _, ok := findTable(head); ok {
		return true
	}
	head = bytes.TrimLeft(head, " \t\r\n")
	if len(head) == 0 || head[0] != '[' && head[0] != '{' {
		return false
	}
	var record json.RawMessage // which ends within the head, unless it is all there is
	return errors.Is(json.NewDecoder(bytes.NewReader(head)).Decode(&record), io.ErrUnexpectedEOF)
}

// Unpack returns the lines of a log that were exported as a table or as one JSON document, as
// Kibana, Grafana, CloudWatch and Excel do, the oldest first. It is false for a text that is
// neither, whose lines are those of the log.
func Unpack(data []byte) ([]Record, bool) {
	var x export
	ok := document(data, &x)
	if !ok {
		t, isTable := findTable(data)
		ok = isTable && t.read(data, &x)
	}
	return x.records(), ok && len(x.entries) > 0
}

// export are the entries of an exported log, in its order.
type export struct{ entries []entry }

// entry is what was logged at once.
type entry struct {
	lines []Record
	when  string // a text with the time
}

// add adds the lines of a message, which may carry them in a record once more. about is what
// else is told of it.
func (x *export) add(n int, text, about string) {
	e := entry{when: about}
	for line := range strings.Lines(Carried(text)) {
		if line = strings.TrimRight(line, "\r\n"); line != "" {
			e.lines = append(e.lines, Record{n, line})
		}
	}
	if len(e.lines) == 0 {
		return
	}
	if first := e.lines[0].Text; momentOf(first).text != "" {
		e.when = first
	}
	x.entries = append(x.entries, e)
}

// records are the lines of all entries, the oldest first.
func (x *export) records() []Record {
	if NewestFirst(func(yield func(string) bool) {
		for _, e := range x.entries {
			if !yield(e.when) {
				return
			}
		}
	}) {
		slices.Reverse(x.entries)
	}
	var all []Record
	for _, e := range x.entries {
		all = append(all, e.lines...)
	}
	return all
}

// headRows is how many rows may stand above the names of the columns: titles and blank ones.
const headRows = 20

// table is how a table has the lines of a log.
type table struct {
	comma  rune
	names  []string // of the columns; nil where it has none
	column int      // that of the lines
}

// findTable looks for the column of the lines: by its name, else by records of etcd in quotes.
func findTable(data []byte) (table, bool) {
	data = data[:min(len(data), maxLineBytes)]
	var best table
	for _, comma := range ",;\t|" {
		rows := reader(data, comma)
		for range headRows {
			row, err := rows.Read()
			if err != nil {
				break
			}
			at, named := columnOf(row)
			if !named {
				at = slices.IndexFunc(row, func(cell string) bool { return isRecord(cell) })
			}
			if at < 0 || len(row) < 2 && !named {
				continue
			}
			t := table{comma: comma, column: at}
			if named {
				if next, err := rows.Read(); err != nil || len(next) != len(row) || len(row) == 1 && !quotedNext(data, rows.InputOffset(), next[0]) {
					continue
				}
				t.names = row
			}
			if best.comma == 0 || len(t.names) > len(best.names) {
				best = t
			}
			break
		}
	}
	return best, best.comma != 0
}

// isRecord reports whether a cell is a whole record of etcd, or one that carries it.
func isRecord(cell string) bool {
	return strings.HasPrefix(cell, "{") && json.Valid([]byte(cell)) && (isOwn(cell) || Carried(cell) != cell)
}

// quotedNext reports whether the row that ends at an offset was a text in quotes. A table of one
// column is told by them from a log.
func quotedNext(data []byte, end int64, cell string) bool {
	return cell != "" && bytes.HasSuffix(bytes.TrimRight(data[:end], "\r\n"), []byte(`"`)) && !strings.HasSuffix(cell, `"`)
}

func reader(data []byte, comma rune) *csv.Reader {
	r := csv.NewReader(bytes.NewReader(data))
	r.Comma, r.FieldsPerRecord, r.LazyQuotes = comma, -1, true
	return r
}

// columnNames are what the column of the lines is called, the surest name first.
var columnNames = []string{"message", "msg", "line", "log", "_source", "_raw", "textpayload", "body", "content", "text", "сообщение", "строка", "лог", "текст"}

// nameOf is the name of a column without what Elasticsearch and CloudWatch put before it.
func nameOf(cell string) string {
	name := strings.ToLower(strings.TrimSpace(cell))
	for _, before := range []string{"@", "_source.", "fields.", "json."} {
		name = strings.TrimPrefix(name, before)
	}
	return name
}

func columnOf(row []string) (int, bool) {
	if momentOf(strings.Join(row, " ")).text != "" { // a line of a log, which may have such words too
		return -1, false
	}
	for _, name := range columnNames {
		if at := slices.IndexFunc(row, func(cell string) bool { return nameOf(cell) == name }); at >= 0 {
			return at, true
		}
	}
	return -1, false
}

// read reads the rows. It is false where they are no table after all.
func (t table) read(data []byte, into *export) bool {
	rows := reader(data, t.comma)
	below := t.names == nil
	for {
		row, err := rows.Read()
		switch {
		case err == io.EOF:
			return true
		case err != nil:
			return false
		case !below || slices.Equal(row, t.names): // titles, and the names, which joined tables repeat
			below = below || slices.Equal(row, t.names)
			continue
		case t.column >= len(row):
			continue
		}
		n, _ := rows.FieldPos(t.column)
		into.add(n, t.line(row), strings.Join(row, " "))
	}
}

// line is the line of a row. Where the table has etcd's own fields in columns, they are put
// together again.
func (t table) line(row []string) string {
	text := row[t.column]
	if t.names == nil || isWhole(text) || !slices.ContainsFunc(t.names, func(s string) bool { return slices.Contains([]string{"level", "error", "caller"}, nameOf(s)) }) {
		return text
	}
	var b strings.Builder
	for i, cell := range row {
		if i >= len(t.names) || cell == "" || cell == "-" {
			continue
		}
		name := nameOf(t.names[i])
		if i == t.column {
			name = "msg"
		}
		key, _ := json.Marshal(name) // a string always becomes JSON
		value, _ := json.Marshal(cell)
		b.WriteString(map[bool]string{true: "{", false: ","}[b.Len() == 0])
		b.Write(key)
		b.WriteByte(':')
		b.Write(value)
	}
	return b.String() + "}"
}

// document reads a JSON document that has the lines somewhere in it. One record a line is no
// document: those are read line by line.
func document(data []byte, into *export) bool {
	start := len(data) - len(bytes.TrimLeft(data, " \t\r\n"))
	first, _, _ := bytes.Cut(data[start:], []byte("\n"))
	if len(first) == 0 || first[0] != '[' && first[0] != '{' || isOwn(string(first)) || Carried(string(first)) != string(first) {
		return false
	}
	// Behind a record there may be plain lines, which are part of no document.
	for all := json.NewDecoder(bytes.NewReader(data[start:])); ; {
		var value json.RawMessage
		err := all.Decode(&value)
		if err == io.EOF || errors.Is(err, io.ErrUnexpectedEOF) { // the latter: it was cut off
			break
		}
		if err != nil {
			return false
		}
	}
	d := walker{text: string(data), line: 1, found: into}
	for at := start; at < len(d.text); at = skipSpace(d.text, at) {
		end := d.walk(at, 0)
		if end <= at {
			break
		}
		at = end
	}
	return true
}

// walker finds the lines of a log in a JSON document, in its order.
type walker struct {
	text  string
	seen  int // up to here line breaks are counted
	line  int
	found *export
}

// maxDepth is how deep a document may lie in itself.
const maxDepth = 8

// walk reads the value that begins at a place and returns where it ends.
func (d *walker) walk(at, depth int) int {
	if d.text[at] == '"' {
		_, end := readString(d.text, at)
		return end
	}
	value, end := readBare(d.text, at)
	if depth > maxDepth || value == "" || value[0] != '{' && value[0] != '[' {
		return end
	}
	if line, ok := lineOf(value); ok {
		d.line += strings.Count(d.text[d.seen:at], "\n")
		d.seen = at
		d.found.add(d.line, line, value[:min(len(value), 200)])
		return end
	}
	if value[0] == '{' {
		eachField(d.text, at, func(f field) {
			if c := d.text[f.at]; c == '{' || c == '[' {
				d.walk(f.at, depth+1)
			}
		})
		return end
	}
	for i := skipSpace(d.text, at+1); i < end-1; i = skipSpace(d.text, i) {
		next := d.walk(i, depth+1)
		if next <= i {
			break
		}
		if i = skipSpace(d.text, next); i < end && d.text[i] == ',' {
			i++
		}
	}
	return end
}

// lineOf is the line that a value of a document holds: a record, a field of CloudWatch Logs
// Insights, or a time and a line, as Loki answers.
func lineOf(value string) (string, bool) {
	if value[0] == '{' {
		if line, ok := lineIn(value, 1); ok {
			var flat bytes.Buffer
			if json.Compact(&flat, []byte(line)) == nil {
				line = flat.String()
			}
			return line, true
		}
		var cell struct{ Field, Value string }
		if len(value) < maxLineBytes && json.Unmarshal([]byte(value), &cell) == nil && cell.Field == "@message" {
			return cell.Value, true
		}
		return "", false
	}
	var pair []string
	if len(value) < maxLineBytes && json.Unmarshal([]byte(value), &pair) == nil && len(pair) == 2 && len(strings.Trim(pair[0], "0123456789")) == 0 && len(pair[0]) > 12 {
		return pair[1], true
	}
	return "", false
}
