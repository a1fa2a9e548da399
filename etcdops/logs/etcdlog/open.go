package etcdlog

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"regexp"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/backupfile"
	"github.com/novatui/novatui/internal/text/textfile"
)

// maxUnpacked is how much a packed log may hold: a small file can hold endlessly much.
const maxUnpacked = 2 << 30

// headBytes is how much of a file tells what it is.
const headBytes = 64 << 10

// refused are the files that hold logs, but are no text and no format of backupfile, by their first bytes.
var refused = map[string]string{
	"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1": "explain.file.zip", // a workbook of Excel up to 2003
	"7z\xbc\xaf\x27\x1c":               "explain.file.zip",
	"LPKSHHRH":                         "explain.file.journal",
}

// Open reads a log as UTF-8 text. It decompresses it, converts UTF-16, and removes colour codes. A msg.Error names a
// file that cannot be read so, and says how to get its log.
func Open(r io.Reader) (io.Reader, error) {
	content, head := peek(&lasting{from: r})
	if format, _ := backupfile.FindFormat(head); format.Compression != nil {
		decoder, err := format.Compression.OpenReader(content)
		if err != nil {
			return nil, damaged(err)
		}
		content, head = peek(&lasting{from: &bounded{decoder, maxUnpacked}})
	}
	if err := checkText(head); err != nil {
		return nil, err
	}
	return &colourless{lines: bufio.NewReaderSize(textfile.NewReader(content), headBytes)}, nil
}

func peek(r io.Reader) (all io.Reader, head []byte) {
	buffered := bufio.NewReaderSize(r, headBytes)
	head, _ = buffered.Peek(headBytes) // Reading meets an error again.
	return buffered, head
}

// endsLinesWithCR matches a text of several lines that has no LF.
var endsLinesWithCR = regexp.MustCompile(`^[^\n\x00]*\r[^\r\n\x00][^\n\x00]*$`)

// checkText returns why a file with this beginning is not read as a log.
func checkText(head []byte) error {
	for magic, id := range refused {
		if bytes.HasPrefix(head, []byte(magic)) {
			return msg.Error{Msg: msg.M(id)}
		}
	}
	switch format, _ := backupfile.FindFormat(head); {
	case format.Name == backupfile.Tar:
		return msg.Error{Msg: msg.M("explain.file.tar")}
	case format.Name == backupfile.Zip:
		return msg.Error{Msg: msg.M("explain.file.zip")}
	case bytes.IndexByte(head, '\n') < 0 && endsLinesWithCR.Match(head):
		return msg.Error{Msg: msg.M("explain.file.cr")}
	}
	return textfile.CheckEncoding(head)
}

// lasting does not ask again behind the end: a terminal would go on, and wait for a second Ctrl-D.
type lasting struct {
	from io.Reader
	err  error
}

func (l *lasting) Read(p []byte) (n int, err error) {
	if l.err == nil {
		n, l.err = l.from.Read(p)
	}
	return n, l.err
}

// damaged says that a packed file cannot be unpacked.
func damaged(err error) error {
	return msg.Error{Msg: msg.M("explain.file.damaged", "error", err.Error())}
}

// bounded reads so many unpacked bytes and refuses more.
type bounded struct {
	from io.Reader
	left int64
}

func (b *bounded) Read(p []byte) (int, error) {
	n, err := b.from.Read(p)
	if b.left -= int64(n); b.left < 0 {
		return 0, msg.Error{Msg: msg.M("explain.file.large", "most", maxUnpacked>>30)}
	}
	if err != nil && !errors.Is(err, io.EOF) {
		return n, damaged(err)
	}
	return n, err //nolint:wrapcheck // io.EOF must come as it is
}
