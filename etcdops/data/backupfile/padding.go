package backupfile

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"errors"
	"io"
	"math"

	"github.com/klauspost/compress/gzip"

	"github.com/novatui/novatui/etcdops/data/boltformat"
)

// padded is a decoder whose input may end in zeros, as a tape or dd conv=sync leaves it.
type padded struct{ decoder, input io.Reader }

func (p padded) Read(buffer []byte) (int, error) {
	n, err := p.decoder.Read(buffer)
	if !errors.Is(err, errNoMoreStreams) {
		return n, err
	}
	for rest := make([]byte, 4096); ; {
		size, err := p.input.Read(rest)
		if len(bytes.TrimRight(rest[:size], "\x00")) > 0 {
			return n, &UnreadableError{Cause: CauseDataAfter}
		}
		if err != nil {
			return n, err
		}
	}
}

var errNoMoreStreams = errors.New("no compressed stream follows")

// NewGzipReader decompresses a file as gzip does, which ignores zeros at its end.
func NewGzipReader(r io.Reader) (io.Reader, error) {
	input := bufio.NewReader(r)
	decoder, err := openGzip(input)
	if err != nil {
		return nil, err
	}
	return padded{decoder, input}, nil
}

// gzipMembers reads member by member, because the library takes short padding for a truncated header.
type gzipMembers struct {
	member *gzip.Reader
	input  *bufio.Reader
}

func openGzip(r io.Reader) (io.ReadCloser, error) {
	input := bufio.NewReader(r) // This is r itself where that is buffered.
	member, err := gzip.NewReader(input)
	if err != nil {
		return nil, classify(err)
	}
	return io.NopCloser(gzipMembers{member, input}), nil
}

func (g gzipMembers) Read(p []byte) (n int, err error) {
	for n == 0 && err == nil && len(p) > 0 {
		g.member.Multistream(false)
		if n, err = g.member.Read(p); errors.Is(err, io.EOF) {
			err = g.openNext()
		}
	}
	return n, err
}

func (g gzipMembers) openNext() error {
	next, err := g.input.Peek(1)
	if err != nil {
		return err //nolint:wrapcheck // io.EOF must stay bare.
	}
	if next[0] != 0x1f {
		return errNoMoreStreams
	}
	if err := g.member.Reset(g.input); err != nil {
		return classify(err)
	}
	return nil
}

// maxPadding bounds the search for the end of the data in a file that ends in zeros.
const maxPadding = 64 << 20

// measureWithoutZeros returns the size of a file without the zeros at its end.
func measureWithoutZeros(file io.ReaderAt, size int64) int64 {
	buffer := make([]byte, 32<<10)
	for end := size; end > max(0, size-maxPadding); {
		start := max(0, end-int64(len(buffer)))
		chunk := buffer[:end-start]
		if n, _ := file.ReadAt(chunk, start); n < len(chunk) {
			break
		}
		if data := bytes.TrimRight(chunk, "\x00"); len(data) > 0 {
			return start + int64(len(data))
		}
		end = start
	}
	return size
}

// DetectTrailingZeros returns an error if a plain snapshot has its correct checksum, and then zeros. etcd looks for the
// checksum at the very end.
func DetectTrailingZeros(file io.ReaderAt, size int64) *UnreadableError {
	const block = 512
	dataEnd := measureWithoutZeros(file, size)
	pagesEnd := dataEnd / block * block
	end := pagesEnd + sha256.Size
	if dataEnd > end || end >= size || !hasChecksumAt(file, pagesEnd) {
		return nil
	}
	return &UnreadableError{Cause: CauseZerosAfter, Offset: end}
}

// DetectAppended returns an error if other data follows the correct checksum of a plain snapshot.
func DetectAppended(file io.ReaderAt, size int64) *UnreadableError {
	meta := boltformat.FindMeta(readHead(file), 0)
	if !meta.IsValid() {
		return nil
	}
	pages := meta.HighWater()
	if pages > math.MaxInt32 {
		return nil
	}
	pagesEnd := int64(pages) * int64(meta.PageSize())
	if pagesEnd+sha256.Size >= size || !hasChecksumAt(file, pagesEnd) {
		return nil
	}
	return &UnreadableError{Cause: CauseAppended, Offset: pagesEnd + sha256.Size}
}

// hasChecksumAt reports whether the SHA-256 of what precedes an offset can be read there.
func hasChecksumAt(file io.ReaderAt, offset int64) bool {
	sum, stored := sha256.New(), make([]byte, sha256.Size)
	_, sumErr := io.Copy(sum, io.NewSectionReader(file, 0, offset))
	n, _ := file.ReadAt(stored, offset) // A part of it does not match.
	return sumErr == nil && bytes.Equal(sum.Sum(nil), stored[:n])
}

// HidesWrongChecksum reports whether a wrong checksum and then zeros follow the last page of a snapshot. Padded to whole
// blocks, it has the size of a database without a checksum.
func HidesWrongChecksum(file io.ReaderAt, size int64) bool {
	head := readHead(file)
	meta := boltformat.FindMeta(head, 0)
	if !meta.IsValid() {
		return false
	}
	// A snapshot has the same tree in both meta pages.
	second, pages := boltformat.FindMeta(head, int(meta.PageSize())), meta.HighWater()
	if !second.IsValid() || second.Root() != meta.Root() || pages > math.MaxInt32 {
		return false
	}
	pagesEnd := int64(pages) * int64(meta.PageSize())
	next := readHead(io.NewSectionReader(file, pagesEnd, size-pagesEnd))
	const shortest = sha256.Size - 3 // A checksum may end in zeros.
	if n := len(bytes.TrimRight(next, "\x00")); n < shortest || n > sha256.Size || len(next) < sha256.Size {
		return false
	}
	// A member's file may have a page there that was never committed.
	return boltformat.Page(next).ID() != pages && !hasChecksumAt(file, pagesEnd)
}
