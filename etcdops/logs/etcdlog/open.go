package etcdlog

import (
	"bufio"
	"bytes"
	"compress/bzip2"
	"errors"
	"io"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"

	"github.com/novatui/novatui/assets/msg"
)

// maxUnpacked is how much a packed log may hold: a small file can hold endlessly much.
const maxUnpacked = 2 << 30

// maxWindow bounds the memory that a zstd file may ask for.
const maxWindow = 128 << 20

// headBytes is how much of a file tells what it is: the mark of a tar archive stands last.
const headBytes = 262

// refused are files that hold logs and that are not read, by the bytes that they have at a place.
var refused = []struct {
	at    int
	mark  string
	known string
}{
	{0, "\xfd7zXZ\x00", "explain.file.xz"},
	{0, "PK\x03\x04", "explain.file.zip"},
	{0, "\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1", "explain.file.zip"}, // a workbook of Excel up to 2003
	{0, "7z\xbc\xaf\x27\x1c", "explain.file.zip"},
	{0, "LPKSHHRH", "explain.file.journal"},
	{257, "ustar", "explain.file.tar"},
}

// Open reads a log as UTF-8 text. It unpacks what logrotate and people pack logs with, reads
// the encodings of Windows, and removes colour codes. A msg.Error names a file that holds no text,
// and how its log is had.
func Open(r io.Reader) (io.Reader, error) {
	br := bufio.NewReaderSize(&lasting{from: r}, 64<<10)
	head, _ := br.Peek(headBytes) // what is wrong with the file, its reader is told
	packed := true
	var from io.Reader
	var err error
	switch {
	case bytes.HasPrefix(head, []byte("\x1f\x8b")):
		from, err = gzip.NewReader(br)
	case bytes.HasPrefix(head, []byte("BZh")):
		from = bzip2.NewReader(br)
	case bytes.HasPrefix(head, []byte("\x28\xb5\x2f\xfd")):
		from, err = zstd.NewReader(br, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(maxWindow))
	default:
		from, packed = br, false
	}
	if err != nil {
		return nil, damaged(err)
	}
	if packed {
		br = bufio.NewReaderSize(&bounded{from, maxUnpacked}, 64<<10)
		head, _ = br.Peek(headBytes)
	}
	for _, f := range refused {
		if len(head) > f.at && bytes.HasPrefix(head[f.at:], []byte(f.mark)) {
			return nil, msg.Error{Msg: msg.M(f.known)}
		}
	}
	br = bufio.NewReaderSize(DecodeUTF16(br), lookBytes)
	if head, _ = br.Peek(lookBytes); bytes.IndexByte(head, '\n') < 0 && bytes.IndexByte(head, '\r') >= 0 {
		return &colourless{from: &oldLines{br}}, nil
	}
	return &colourless{from: br}, nil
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

// lookBytes is how much of a text tells how its lines end.
const lookBytes = 64 << 10

// oldLines reads lines that end as those of old Macs did, and as some spreadsheets still save them.
type oldLines struct{ io.Reader }

func (r *oldLines) Read(p []byte) (int, error) {
	n, err := r.Reader.Read(p)
	for i, c := range p[:n] {
		if c == '\r' {
			p[i] = '\n'
		}
	}
	return n, err //nolint:wrapcheck // it is the reader's own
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
