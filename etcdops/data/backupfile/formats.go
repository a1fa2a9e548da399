package backupfile

import (
	"archive/tar"
	"bytes"
	"compress/bzip2"
	"errors"
	"io"

	"github.com/klauspost/compress/zlib"
	"github.com/klauspost/compress/zstd"
	"github.com/pierrec/lz4/v4"
	"github.com/ulikunitz/xz"
	"github.com/ulikunitz/xz/lzma"

	"github.com/novatui/novatui/etcdops/data/boltformat"
)

const (
	metaBytes = boltformat.HeaderSize + boltformat.MetaSize
	// headBytes reaches the second meta page of any database.
	headBytes = boltformat.MaxPageSize + metaBytes
)

// maxWindow bounds the memory of a decoder. zstd and xz need no more at their highest presets.
const maxWindow = 128 << 20

var errLargeWindow = errors.New("the dictionary is too large")

// codec is a compression format.
type codec struct {
	extension string
	magics    []string
	// weakMagic is set where other files begin with the same bytes by chance.
	weakMagic bool
	open      openFunc
}

var codecs = []codec{
	{extension: "gz", magics: []string{"\x1f\x8b\x08"}, open: openGzip},
	// pzstd begins with a skippable frame.
	{extension: "zst", magics: []string{"\x28\xb5\x2f\xfd", "\x50\x2a\x4d\x18"}, open: allowPadding(4, openZstd)},
	{extension: "xz", magics: []string{"\xfd7zXZ\x00"}, open: openPaddedXZ},
	{extension: "bz2", magics: []string{"BZh"}, open: allowPadding(2, openBzip2)},
	{extension: "lz4", magics: []string{"\x04\x22\x4d\x18"}, open: allowPadding(4, openLZ4)},
	// The legacy format has no end mark.
	{extension: "lz4", magics: []string{"\x02\x21\x4c\x18"}, open: openLZ4},
	{extension: "zlib", magics: []string{"\x78\x01", "\x78\x5e", "\x78\x9c", "\x78\xda"}, weakMagic: true, open: zlib.NewReader},
}

func codecOf(head []byte) (codec, bool) {
	for _, c := range codecs {
		if hasAnyPrefix(head, c.magics...) {
			return c, true
		}
	}
	return codec{}, false
}

func hasAnyPrefix(head []byte, prefixes ...string) bool {
	for _, prefix := range prefixes {
		if bytes.HasPrefix(head, []byte(prefix)) {
			return true
		}
	}
	return false
}

func openBzip2(r io.Reader) (io.ReadCloser, error) { return io.NopCloser(bzip2.NewReader(r)), nil }

func openLZ4(r io.Reader) (io.ReadCloser, error) { return io.NopCloser(lz4.NewReader(r)), nil }

func openZstd(r io.Reader) (io.ReadCloser, error) {
	decoder, err := zstd.NewReader(r, zstd.WithDecoderConcurrency(1), zstd.WithDecoderLowmem(true), zstd.WithDecoderMaxWindow(maxWindow))
	if err != nil {
		return nil, classify(err)
	}
	return decoder.IOReadCloser(), nil
}

// openXZ checks the dictionary size in the first block header itself, because the library allocates whatever it says.
func openXZ(r io.Reader) (io.ReadCloser, error) {
	const streamHeader, lzma2Filter = 12, "\x21\x01"
	head := make([]byte, 32)
	if _, err := io.ReadFull(r, head); err != nil {
		return nil, err
	}
	if _, properties, found := bytes.Cut(head[streamHeader:], []byte(lzma2Filter)); found && len(properties) > 0 {
		if size, err := lzma.DecodeDictCap(properties[0]); err == nil && size > maxWindow {
			return nil, errLargeWindow
		}
	}
	decoder, err := xz.NewReader(io.MultiReader(bytes.NewReader(head), r))
	if err != nil {
		return nil, classify(err)
	}
	return io.NopCloser(decoder), nil
}

func needsLargeWindow(err error) bool {
	return errors.Is(err, errLargeWindow) || errors.Is(err, zstd.ErrWindowSizeExceeded) || errors.Is(err, zstd.ErrDecoderSizeExceeded)
}

func isZip(head []byte) bool { return hasAnyPrefix(head, "PK\x03\x04") }

// isTar goes by the checksum of the first header, because the oldest format has no magic. archive/tar reads a blank
// checksum as 0 and also accepts the sum of signed bytes, which is 0 for about one bbolt meta page in 1,200.
func isTar(head []byte) bool {
	const checksumStart, checksumEnd = 148, 156
	if len(head) < checksumEnd || !bytes.ContainsAny(head[checksumStart:checksumEnd], "01234567") {
		return false
	}
	_, err := tar.NewReader(bytes.NewReader(head)).Next()
	return err == nil
}

// isDatabase reports whether either of the first two pages is a meta page of bbolt.
func isDatabase(head []byte) bool {
	if boltformat.FindMeta(head, 0).HasMagic() {
		return true
	}
	for size := boltformat.MinPageSize; size <= boltformat.MaxPageSize; size *= 2 {
		second := boltformat.FindMeta(head, size)
		if second.HasMagic() && boltformat.Page(head[size:]).ID() == 1 && int(second.PageSize()) == size {
			return true
		}
	}
	return false
}

// IsPacked reports whether a file begins as an archive or as compressed data does.
func IsPacked(file io.ReaderAt) bool {
	head := readHead(file)
	c, compressed := codecOf(head)
	return compressed && !c.weakMagic || isZip(head) || isTar(head)
}

func readHead(file io.ReaderAt) []byte {
	head := make([]byte, headBytes)
	n, _ := file.ReadAt(head, 0) // what was read counts
	return head[:n]
}
