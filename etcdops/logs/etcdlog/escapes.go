package etcdlog

import (
	"bufio"
	"bytes"
	"errors"
	"strings"

	"github.com/charmbracelet/x/ansi"
)

// stripEscapes removes the colours of a terminal from a line. Loggers and compose leave them in what is copied from one.
func stripEscapes(line string) string {
	if !strings.Contains(line, "\x1b") {
		return line
	}
	// An unfinished sequence would take the line's end with it, and a byte of a legacy encoding can begin one.
	text := strings.TrimRight(line, "\r\n")
	return ansi.Strip(strings.ToValidUTF8(text, "\uFFFD")) + line[len(text):]
}

// colourless reads a text without its colours. They have to go before anything is looked for in it, because grep puts
// them into the middle of the very words that matter.
type colourless struct {
	lines *bufio.Reader
	rest  []byte // of the current line
	err   error
}

func (r *colourless) Read(p []byte) (int, error) {
	for len(r.rest) == 0 {
		if r.err != nil && !errors.Is(r.err, bufio.ErrBufferFull) {
			return 0, r.err
		}
		if r.rest, r.err = r.lines.ReadSlice('\n'); bytes.IndexByte(r.rest, '\x1b') >= 0 {
			r.rest = []byte(stripEscapes(string(r.rest)))
		}
	}
	n := copy(p, r.rest)
	r.rest = r.rest[n:]
	return n, nil
}
