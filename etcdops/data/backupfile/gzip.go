package backupfile

import (
	"bufio"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
)

// NewGzipReader decompresses a file as gzip does, which reads all its members and ignores zeros at its end.
func NewGzipReader(r io.Reader) (io.Reader, error) {
	input := bufio.NewReader(r)
	member, err := gzip.NewReader(input)
	if err != nil {
		return nil, fmt.Errorf("reading the header: %w", err)
	}
	return gzipMembers{member, input}, nil
}

// gzipMembers reads member by member, because the library takes padding for a broken header.
type gzipMembers struct {
	member *gzip.Reader
	input  *bufio.Reader
}

func (g gzipMembers) Read(p []byte) (int, error) {
	g.member.Multistream(false)
	n, err := g.member.Read(p)
	if errors.Is(err, io.EOF) {
		err = g.openNext()
	}
	return n, err
}

// openNext begins the next member, or returns io.EOF if only zeros follow.
func (g gzipMembers) openNext() error {
	if next, err := g.input.Peek(1); err == nil && next[0] != 0 {
		if err := g.member.Reset(g.input); err != nil {
			return classify(err)
		}
		return nil
	}
	for {
		b, err := g.input.ReadByte()
		if err != nil {
			return err //nolint:wrapcheck // io.EOF must stay bare.
		}
		if b != 0 {
			return &UnreadableError{Cause: CauseDataAfter}
		}
	}
}
