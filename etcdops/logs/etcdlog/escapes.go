package etcdlog

import (
	"bytes"
	"io"
	"strings"
)

// escapeState is how far into a terminal's escape sequence a text has come.
type escapeState uint8

const (
	inText escapeState = iota
	afterEscape
	inParameters
)

// strip removes escape sequences from b in place, and returns how many bytes are left. A sequence may continue in the
// next call, but not on the next line.
func (s *escapeState) strip(b []byte) int {
	if *s == inText && bytes.IndexByte(b, '\x1b') < 0 {
		return len(b)
	}
	n := 0
	for _, c := range b {
		switch {
		case c == '\x1b':
			*s = afterEscape
		case *s == afterEscape && (c == '[' || c == '('): // With "(", tput sgr0 selects the default character set.
			*s = inParameters
		case *s == inParameters && c >= '0' && c <= '?':
		case *s == inParameters && c != '\n': // The letter that ends the sequence.
			*s = inText
		default:
			*s, b[n] = inText, c
			n++
		}
	}
	return n
}

// stripEscapes removes the colours of a terminal, which loggers and compose leave in what is copied from one.
func stripEscapes(s string) string {
	if !strings.Contains(s, "\x1b") {
		return s
	}
	state, b := inText, []byte(s)
	return string(b[:state.strip(b)])
}

// colourless reads a text without its colours. They have to go before anything is looked for in it, because grep puts
// them into the middle of the very words that matter.
type colourless struct {
	from  io.Reader
	state escapeState
}

func (r *colourless) Read(p []byte) (int, error) {
	for {
		read, err := r.from.Read(p)
		if n := r.state.strip(p[:read]); n > 0 || read == 0 || err != nil {
			return n, err //nolint:wrapcheck // io.EOF must come as it is
		}
	}
}
